//! Builds the wasm bundles with cargo, wasm-bindgen, wasm-opt and esbuild.
//!
//! There are two: the app, and the model checker's Web Worker (`searcher`). `player.js` runs the
//! app's wasm in Node, for the command-line package.
//!
//! The output goes to `.fencepost/<profile>/page/`. `assets.rs` adds the content hashes.

use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::{fs, iter};

use anyhow::{Context as _, Result};

use crate::build::{chunks, worker};
use crate::fingerprint::{Fingerprint, MANIFESTS, Stamp};
use crate::install;
use crate::parallel::in_parallel;
use crate::progress;
use crate::project::{Profile, Project};
use crate::setup::tools;

/// The boot scripts.
pub(super) const SCRIPTS: &str = "frontend/site/scripts";
const XZ: &str = "xtask/src/build/xz.mjs";

const SOURCES: &[&str] = &[
    "frontend/Cargo.toml",
    "frontend/build.rs",
    "frontend/core/Cargo.toml",
    "frontend/core/src",
    "frontend/site/templates/partials/not_found.html",
    "frontend/src",
    "lessons/Cargo.toml",
    "lessons/challenges/models",
    "lessons/function",
    "lessons/scenes",
    "lessons/script",
    "lessons/src",
    "worker/protocol",
    "worker/room",
    "model-checker",
    SCRIPTS,
    XZ,
];

/// The esbuild options for each platform.
const BROWSER: [&str; 2] = ["--platform=browser", "--alias:chunk-source=./fetch_chunk.js"];
const NODE: [&str; 2] = ["--platform=node", "--alias:chunk-source=./read_chunk.js"];

/// Each boot script, its output name and its platform.
const ENTRIES: [(&str, &str, [&str; 2]); 3] = [
    ("boot.js", "app.js", BROWSER),
    ("boot_searcher.js", "searcher.js", BROWSER),
    ("boot_player.js", "player.js", NODE),
];
/// The scripts that the boot scripts import.
const IMPORTS: [&str; 8] = [
    "shell.js",
    "load_editor.js",
    "prefetch.js",
    "translation.js",
    "mirror.js",
    "presenting.js",
    "fetch_chunk.js",
    "read_chunk.js",
];

/// Cargo's output, before it is turned into bundles.
pub(crate) struct Compiled {
    stamp: Stamp,
    /// The folder of the wasm modules, or `None` if the bundles are up to date.
    folder: Option<PathBuf>,
}

/// Runs cargo if the sources changed. This step needs neither Node nor the build tools.
pub(crate) fn compile(project: &Project, profile: Profile) -> Result<Compiled> {
    let digest = Fingerprint::new(concat!(file!(), " 12"))
        .inputs(project, MANIFESTS)?
        .inputs(project, SOURCES)?
        .text(profile.name())
        .finish();
    let stamp = Stamp::new(project, &format!("page-{}", profile.name()), digest);
    let label = format!("page ({})", profile.name());
    if stamp.is_fresh(&output(project, profile).join("app.wasm")) {
        progress::unchanged(&label);
        return Ok(Compiled { stamp, folder: None });
    }
    Ok(Compiled { stamp, folder: Some(run_cargo(project, profile, &label)?) })
}

fn output(project: &Project, profile: Profile) -> PathBuf {
    project.scratch(profile.name()).join("page")
}

/// Writes the bundles, and returns their folder.
pub(crate) fn finish(project: &Project, profile: Profile, compiled: Compiled) -> Result<PathBuf> {
    let output = output(project, profile);
    let Compiled { stamp, folder: Some(compiled) } = compiled else { return Ok(output) };
    let staging = project.scratch(profile.name()).join("page-staging");
    for folder in [&staging, &output] {
        install::remove(folder)?;
        fs::create_dir_all(folder)
            .with_context(|| format!("cannot create {}", folder.display()))?;
    }
    let mut app = compiled.join("frontend.wasm");
    if profile == Profile::Release {
        chunks::split(project, &app, &staging)?;
        app = staging.join("app.wasm");
    }
    let mut files: Vec<_> =
        chunks::files(&staging)?.into_iter().map(|file| (file.clone(), file)).collect();
    for (name, wasm) in [("app", app), ("searcher", compiled.join("searcher.wasm"))] {
        bind(project, profile, name, &wasm, &staging)?;
        files.push((format!("{name}_bg.wasm"), format!("{name}.wasm")));
    }
    // wasm-opt uses one core, so two threads share the files.
    let queue = Mutex::new(files);
    let next = || queue.lock().ok()?.pop();
    let work = || {
        iter::from_fn(next).try_for_each(|(from, to)| match profile {
            Profile::Dev => Ok(fs::rename(staging.join(from), output.join(to))?),
            Profile::Release => optimize(project, &to, &staging.join(from), &output.join(&to)),
        })
    };
    in_parallel(work, work)?;
    compress(project, profile, &output)?;
    bundle_scripts(project, profile, &staging, &output)?;
    stamp.write()?;
    Ok(output)
}

/// Runs wasm-bindgen, which writes `NAME.js` and `NAME_bg.wasm` to `folder`.
fn bind(project: &Project, profile: Profile, name: &str, wasm: &Path, folder: &Path) -> Result<()> {
    let mut command = project.command(tools::wasm_bindgen(project)?);
    command
        .args(["--target", "web", "--no-typescript", "--out-name", name])
        // Function names are 40% of a development build. Panics still report their location.
        // In a release, wasm-opt needs them, and then removes them.
        .args((profile == Profile::Dev).then_some("--remove-name-section"))
        .arg("--no-demangle")
        // Chunks import the function table and the stack pointer.
        .args((profile == Profile::Release).then_some("--keep-lld-exports"))
        .arg("--out-dir")
        .arg(folder)
        .arg(wasm);
    progress::run(project, &format!("{name}: wasm-bindgen"), &mut command)?;
    Ok(())
}

/// Returns the folder that contains the compiled binaries.
fn run_cargo(project: &Project, profile: Profile, label: &str) -> Result<PathBuf> {
    const TARGET: &str = "wasm32-unknown-unknown";
    let mut command = project.cargo();
    command.args(["build", "--target", TARGET, "--profile", profile.name()]);
    command.args(worker::WASM_PACKAGES);
    project.set_for_wasm(&mut command, profile);
    progress::run(project, &format!("{label}: cargo build"), &mut command)?;
    Ok(project.target()?.join(TARGET).join(profile.cargo_folder()))
}

fn optimize(project: &Project, label: &str, input: &Path, output: &Path) -> Result<()> {
    let mut command = project.command(project.node_bin("wasm-opt"));
    // Higher levels take longer and compress no better. The stack grows down toward address 0, so
    // only an overflow reaches the first KiB.
    command.args(["-O1", "--low-memory-unused"]).arg(input).arg("-o").arg(output);
    // This puts the instances of a generic function within one gzip window.
    command.arg("--reorder-functions-by-name");
    // Browsers ignore these sections, and every chunk has a copy.
    command.args(["--strip-producers", "--strip-target-features"]);
    progress::run(project, &format!("{label}: wasm-opt"), &mut command)?;
    Ok(())
}

/// Writes a compressed copy of each of the app's files. See `fetch_chunk.js`.
fn compress(project: &Project, profile: Profile, folder: &Path) -> Result<()> {
    let mut command = project.command(if profile == Profile::Dev { "gzip" } else { "node" });
    match profile {
        Profile::Dev => command.args(["-1", "--keep", "--no-name"]),
        Profile::Release => command.arg(project.path(XZ)),
    };
    command.current_dir(folder).arg("app.wasm").args(chunks::files(folder)?);
    progress::run(project, "app: compress", &mut command)?;
    Ok(())
}

/// Reads the compressed copy of one of the app's files in `folder`.
pub(super) fn read_compressed(folder: &Path, file: &str, profile: Profile) -> Result<Vec<u8>> {
    let extension = if profile == Profile::Dev { "gz" } else { "xz" };
    let path = folder.join(format!("{file}.{extension}"));
    fs::read(&path).with_context(|| format!("cannot read {}", path.display()))
}

/// Bundles each boot script with the generated scripts in `staging`.
fn bundle_scripts(
    project: &Project,
    profile: Profile,
    staging: &Path,
    output: &Path,
) -> Result<()> {
    for script in IMPORTS.into_iter().chain(ENTRIES.map(|(boot, ..)| boot)) {
        fs::copy(project.path(SCRIPTS).join(script), staging.join(script))?;
    }
    for (boot, name, platform) in ENTRIES {
        let mut command = project.command(project.node_bin("esbuild"));
        command
            .current_dir(staging)
            .args([boot, "--bundle", "--format=esm", super::assets::BROWSER_TARGET])
            .args(["--log-level=warning", "--legal-comments=eof"])
            .args(platform)
            .arg(format!("--define:IS_DEV={}", profile == Profile::Dev))
            .args((profile == Profile::Release).then_some("--minify"))
            .arg(format!("--outfile={}", output.join(name).display()));
        progress::run(project, &format!("{name}: bundle"), &mut command)?;
    }
    Ok(())
}
