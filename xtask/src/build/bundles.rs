//! Builds the wasm bundles with cargo, wasm-bindgen, wasm-opt and esbuild.
//!
//! There are four: the home page, the full app, the model checker's Web Worker (`searcher`), and
//! the script runner that tests a deployment from Node (`player`).
//!
//! Each produces `NAME.wasm` and `NAME.js` in `.fencepost/<profile>/page/`. `assets.rs` adds the
//! content hashes.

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

/// Each bundle's cargo binary, output name, boot script and platform.
const BUNDLES: [(&str, &str, &str, &str); 4] = [
    ("home", "home", "boot_home.js", "browser"),
    ("frontend", "app", "boot.js", "browser"),
    ("searcher", "searcher", "boot_searcher.js", "browser"),
    ("player", "player", "boot_player.js", "node"),
];

/// Compiles the bundles if their sources changed, and returns the output folder.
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
            // Function names are 40% of a development build, and static assets are limited to 25
            // MiB each. Panics still report their location.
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
    // Run in parallel: each bundle occupies one core for up to 15 s.
    thread::scope(|scope| {
        BUNDLES
            .map(|spec| scope.spawn(move || finish(spec)))
            .into_iter()
            .try_for_each(|one| one.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })?;
    stamp.write()?;
    Ok(output)
}

/// Returns the folder that contains the compiled binaries.
fn run_cargo(project: &Project, profile: Profile, label: &str) -> Result<PathBuf> {
    const TARGET: &str = "wasm32-unknown-unknown";
    let mut command = project.cargo();
    command.args(["build", "--target", TARGET, "--profile", profile.cargo()]);
    command.args(worker::WASM_PACKAGES);
    progress::run(project, &format!("{label}: cargo build"), &mut command)?;
    Ok(project.target()?.join(TARGET).join(profile.cargo()))
}

fn optimize(project: &Project, label: &str, input: &Path, output: &Path) -> Result<()> {
    let mut command = project.command(project.node_bin("wasm-opt"));
    // Higher levels compress worse and take twice as long: the home bundle measured 349 kB after
    // Brotli with `-Os`, and 346 kB with `-O1`.
    command.arg("-O1").arg(input).arg("-o").arg(output);
    progress::run(project, &format!("{label}: wasm-opt"), &mut command)?;
    Ok(())
}

/// Bundles the wasm-bindgen glue, its snippets and the boot script into one file.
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
        // The home bundle imports this at run time.
        .arg("--external:/app.js")
        .arg(format!("--outfile={}", output.display()));
    if profile == Profile::Release {
        command.arg("--minify");
    }
    progress::run(project, &format!("{label}: bundle"), &mut command)?;
    Ok(())
}
