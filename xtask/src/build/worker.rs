//! Builds the Worker with worker-build, supplying the tools that it would otherwise download.
//!
//! Invariant: the output is installed by a rename, so a partial build never runs.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context as _, Result};

use crate::fingerprint::{Fingerprint, MANIFESTS, Stamp};
use crate::install;
use crate::progress;
use crate::project::{Profile, Project};
use crate::setup::tools;
use crate::version;

const SOURCES: &[&str] = &["worker/src", "worker/Cargo.toml", "worker/protocol", "worker/room"];

/// Compiling both packages together unifies their features, so they share dependencies. This saves
/// one minute on a first development build, and three on a release build.
pub(crate) const WASM_PACKAGES: [&str; 4] =
    ["--package", "fencepost-worker", "--package", "frontend"];

/// A staged Worker.
pub(crate) struct Built {
    stamp: Stamp,
    /// The staging folder, or `None` if the installed Worker is up to date.
    next: Option<std::path::PathBuf>,
}

impl Built {
    pub(crate) fn digest(&self) -> &str {
        self.stamp.digest()
    }

    pub(crate) fn is_new(&self) -> bool {
        self.next.is_some()
    }

    /// Replaces the installed Worker, and updates its commit even if the code is unchanged.
    pub(crate) fn install(self, project: &Project, profile: Profile) -> Result<()> {
        if let Some(next) = self.next {
            install::folder(project, &next, &project.worker_build(profile))?;
            self.stamp.write()?;
        }
        version::stamp_worker(project, &project.worker_build(profile).join("index.js"))
    }
}

/// Builds the Worker if its sources have changed.
pub(crate) fn compile(project: &Project, profile: Profile) -> Result<Built> {
    let digest = Fingerprint::new(concat!(file!(), " 5"))
        .inputs(project, MANIFESTS)?
        .inputs(project, SOURCES)?
        .text(profile.name())
        .finish();
    let stamp = Stamp::new(project, &format!("worker-{}", profile.name()), digest);
    let label = format!("worker ({})", profile.name());
    if stamp.is_fresh(&project.worker_build(profile).join("index.js")) {
        progress::unchanged(&label);
        return Ok(Built { stamp, next: None });
    }

    let next = project.scratch(profile.name()).join("worker-next");
    install::remove(&next)?;
    fs::create_dir_all(&next).with_context(|| format!("cannot create {}", next.display()))?;
    let mut command = worker_build(project, profile, &next)?;
    command.current_dir(project.path("worker"));
    if profile == Profile::Dev {
        command.arg("--no-opt");
    }
    command.arg("--").args(WASM_PACKAGES);
    progress::run(project, &format!("{label}: worker-build"), &mut command)?;
    if profile == Profile::Release {
        strip_names(project, &next.join("index_bg.wasm"))?;
    }
    add_entry(project, &next)?;
    Ok(Built { stamp, next: Some(next) })
}

/// A worker-build command that writes to `output`.
pub(super) fn worker_build(project: &Project, profile: Profile, output: &Path) -> Result<Command> {
    let mut command = project.command(tools::worker_build(project)?);
    project.set_for_wasm(&mut command, profile);
    command
        .env("WASM_BINDGEN_BIN", tools::wasm_bindgen(project)?)
        .env("WASM_OPT_BIN", project.node_bin("wasm-opt"))
        .args(match profile {
            Profile::Dev => &["--dev"][..],
            Profile::Release => &["--profile", "release"],
        })
        .arg("--out-dir")
        .arg(output);
    Ok(command)
}

/// Removes the function names, which worker-build always keeps. They are over a quarter of the
/// compressed upload. Panics still report their location.
fn strip_names(project: &Project, wasm: &Path) -> Result<()> {
    let mut command = project.command(project.node_bin("wasm-opt"));
    command.arg("--strip-debug").arg(wasm).arg("-o").arg(wasm);
    progress::run(project, "worker: strip names", &mut command)?;
    Ok(())
}

/// Bundles `entry.js` with worker-build's modules, because Wrangler uploads only one script and the
/// wasm.
fn add_entry(project: &Project, folder: &Path) -> Result<()> {
    fs::rename(folder.join("index.js"), folder.join("program.js"))?;
    fs::copy(project.path("worker/src/entry.js"), folder.join("entry.js"))?;
    fs::copy(project.path("worker/src/runtime/text_decoder.js"), folder.join("text_decoder.js"))?;
    let mut command = project.command(project.node_bin("esbuild"));
    command
        .current_dir(folder)
        .args(["entry.js", "--bundle", "--format=esm", "--outfile=index.js", "--log-level=warning"])
        .args(["--external:cloudflare:workers", "--external:./index_bg.wasm"])
        .args(["--external:node:buffer", "--inject:./text_decoder.js"]);
    progress::run(project, "worker: entry", &mut command)?;
    for part in ["entry.js", "text_decoder.js", "program.js", "index_bg.js"] {
        fs::remove_file(folder.join(part))?;
    }
    install::remove(&folder.join("snippets"))?;
    install::remove(&folder.join("worker"))
}
