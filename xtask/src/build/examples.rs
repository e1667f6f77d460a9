//! Writes the reference Workers with `fencepost init`, and builds them for their test suite.
//!
//! The projects go below the repository root, so they use its npm packages without an install.

use std::path::Path;
use std::process::Command;

use anyhow::Result;

use crate::build::worker;
use crate::install;
use crate::progress;
use crate::project::{Profile, Project};

pub(crate) const LANGUAGES: [&str; 2] = ["typescript", "rust"];

/// Builds one project, and returns the folder of its tests.
pub(crate) fn compile(project: &Project, profile: Profile, language: &str) -> Result<String> {
    let folder = project.scratch("examples").join(language);
    install::remove(&folder)?;
    let mut init = project.command("node");
    init.arg(project.path("cli/fencepost.mjs")).args(["init", language]).arg(&folder);
    progress::run(project, &format!("{language} example: init"), &mut init)?;

    let mut build = match language {
        "rust" => rust(project, profile, &folder)?,
        _ => typescript(project, &folder),
    };
    progress::run(project, &format!("{language} example: build"), &mut build)?;
    Ok(folder.join("tests").display().to_string())
}

/// Compiles the workspace's copy of the crate together with the product, so that cargo selects the
/// same features and reuses the compiled dependencies.
fn rust(project: &Project, profile: Profile, folder: &Path) -> Result<Command> {
    let mut command = worker::worker_build(project, profile, &folder.join("build"))?;
    command
        .current_dir(project.path("lessons/examples/rust"))
        .args(["--no-opt", "--", "--package", "coordination"])
        .args(worker::WASM_PACKAGES);
    Ok(command)
}

fn typescript(project: &Project, folder: &Path) -> Command {
    let mut command = project.wrangler();
    command.current_dir(folder).args(["deploy", "--dry-run", "--outdir", "build"]);
    command
}
