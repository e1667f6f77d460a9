//! The pages' wasm: cargo, wasm-bindgen, wasm-opt, one bundled script.
//!
//! Four programs: the first page alone, every page, the searcher that one page loads when
//! somebody searches, and the player that tries a deployment from Node.
//!
//! Invariant: what comes out is two files with plain names for each, `app.wasm`
//! and `app.js`, in `.fencepost/<profile>/page/`. Names with hashes, and all else
//! that the pages are made of, are pages.rs.

use std::fs;
use std::path::{Path, PathBuf};
use std::thread;

use anyhow::{Context as _, Result};

use crate::build::worker;
use crate::fingerprint::{Fingerprint, MANIFESTS, Stamp};
use crate::install;
use crate::progress;
use crate::project::{Profile, Project};
use crate::setup::tools;

/// The boot scripts.
pub(super) const SCRIPTS: &str = "frontend/site/scripts";

const SOURCES: &[&str] = &[
    "frontend/Cargo.toml",
    "frontend/src",
    "lessons",
    "worker/protocol",
    "worker/search",
    SCRIPTS,
];

/// What is built: the name of the binary, of its files, how it starts, and where it runs.
const PROGRAMS: [(&str, &str, &str, &str); 4] = [
    ("home", "home", "boot_home.js", "browser"),
    ("frontend", "app", "boot.js", "browser"),
    ("searcher", "searcher", "boot_searcher.js", "browser"),
    ("player", "player", "boot_player.js", "node"),
];

/// Compiles the page if its sources have changed; the folder with both files.
pub(crate) fn compile(project: &Project, profile: Profile) -> Result<PathBuf> {
    let output = project.scratch(profile.name()).join("page");
    let digest = Fingerprint::new(concat!(file!(), " 7"))
        .inputs(project, MANIFESTS)?
        .inputs(project, SOURCES)?
        .text(profile.cargo())
        .finish();
    let stamp = Stamp::new(project, &format!("page-{}", profile.name()), digest);
    let label = format!("page ({})", profile.cargo());
    if stamp.is_fresh(&output.join("app.wasm")) {
        progress::unchanged(&label);
        return Ok(output);
    }

    let compiled = run_cargo(project, profile, &label)?;
    let wasm_bindgen = tools::WASM_BINDGEN.ensure(project)?;
    fs::create_dir_all(&output).with_context(|| format!("cannot create {}", output.display()))?;
    let finish = &|(binary, name, boot, platform): (&str, &str, &str, &str)| {
        let label = format!("{label}: {name}");
        let bound = project.scratch(profile.name()).join(format!("{name}-bindgen"));
        install::remove(&bound)?;
        let mut command = project.command(&wasm_bindgen);
        command
            // The names of functions are two fifths of a development build, and the runtime serves no
            // file of more than 25 MiB. A panic says where it was without them.
            .args([
                "--target",
                "web",
                "--no-typescript",
                "--remove-name-section",
                "--out-name",
                name,
            ])
            .arg("--out-dir")
            .arg(&bound)
            .arg(compiled.join(format!("{binary}.wasm")));
        progress::run(project, &format!("{label}: wasm-bindgen"), &mut command)?;

        let bound_wasm = bound.join(format!("{name}_bg.wasm"));
        let wasm = output.join(format!("{name}.wasm"));
        match profile {
            Profile::Dev => {
                fs::copy(&bound_wasm, &wasm)?;
            }
            Profile::Release => optimize(project, &label, &bound_wasm, &wasm)?,
        }
        let entry = bound.join("boot.js");
        fs::copy(project.path(SCRIPTS).join(boot), &entry)?;
        fs::copy(project.path(SCRIPTS).join("shell.js"), bound.join("shell.js"))?;
        let platform = format!("--platform={platform}");
        bundle(project, profile, &label, (&entry, &platform), &output.join(format!("{name}.js")))
    };
    // All at once: each keeps one core busy for up to a quarter of a minute.
    thread::scope(|scope| {
        PROGRAMS
            .map(|program| scope.spawn(move || finish(program)))
            .into_iter()
            .try_for_each(|one| one.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })?;
    stamp.write()?;
    Ok(output)
}

/// The folder with the binaries.
fn run_cargo(project: &Project, profile: Profile, label: &str) -> Result<PathBuf> {
    const TARGET: &str = "wasm32-unknown-unknown";
    let mut command = project.cargo();
    command.args(["build", "--target", TARGET, "--profile", profile.cargo()]);
    command.args(worker::WITH_THE_PAGE);
    progress::run(project, &format!("{label}: cargo build"), &mut command)?;
    Ok(project.target()?.join(TARGET).join(profile.cargo()))
}

fn optimize(project: &Project, label: &str, input: &Path, output: &Path) -> Result<()> {
    let mut command = project.command(project.node_bin("wasm-opt"));
    // More makes it smaller, and its brotli larger: 349 kB of the first page with `-Os` instead
    // of 346, in twice the time.
    command.arg("-O1").arg(input).arg("-o").arg(output);
    progress::run(project, &format!("{label}: wasm-opt"), &mut command)?;
    Ok(())
}

/// wasm-bindgen's script, the snippets it imports and our start, in one file.
fn bundle(
    project: &Project,
    profile: Profile,
    label: &str,
    (entry, platform): (&Path, &str),
    output: &Path,
) -> Result<()> {
    let mut command = project.command(project.node_bin("esbuild"));
    command
        .arg(entry)
        .arg(platform)
        .args(["--bundle", "--format=esm", "--target=es2022"])
        .args(["--log-level=warning", "--legal-comments=none"])
        // The first page's program hands over to it.
        .arg("--external:/app.js")
        .arg(format!("--outfile={}", output.display()));
    if profile == Profile::Release {
        command.arg("--minify");
    }
    progress::run(project, &format!("{label}: bundle"), &mut command)?;
    Ok(())
}
