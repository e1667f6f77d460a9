//! `cargo xtask package`: creates an npm archive that needs only Node to serve the app.
//!
//! The package is not published. Always run it by path or URL: the bare name would resolve to a
//! third party's package on npm.

use std::path::{Path, PathBuf};
use std::process::Stdio;

use anyhow::{Context as _, Result};

use crate::build;
use crate::progress;
use crate::project::{Profile, Project};
use crate::release::branch;
use crate::setup;

pub(crate) fn package(
    project: &Project,
    branch: Option<&str>,
    repository: Option<&str>,
) -> Result<()> {
    build::build(project, Profile::Release)?;
    let folder = assemble(project, Profile::Release)?;
    if let Some(branch) = branch {
        let mut command = project.command("node");
        command.arg(project.path("xtask/src/release/button.mjs")).arg(&folder).args(repository);
        progress::run(project, "files for the Deploy to Cloudflare button", &mut command)?;
        return branch::commit(project, &folder, branch);
    }
    let archive = pack(project, &folder)?;
    let name = archive.file_name().unwrap_or_default().to_string_lossy();
    progress::line(&format!("{}\nnpx ./{name}", archive.display()));
    Ok(())
}

/// Runs one of the package's commands, such as `trial`, without creating an archive.
pub(crate) fn run(project: &Project, name: &str, args: &[String]) -> Result<()> {
    build::build(project, Profile::Release)?;
    run_cli(project, &assemble(project, Profile::Release)?, name, args)
}

/// Runs a command that needs no build.
pub(crate) fn run_from_source(project: &Project, name: &str, args: &[String]) -> Result<()> {
    setup::ensure(project)?;
    run_cli(project, &project.path("cli"), name, args)
}

fn run_cli(project: &Project, folder: &Path, name: &str, args: &[String]) -> Result<()> {
    let mut command = project.command_with_shell_settings("node");
    command.arg(folder.join("fencepost.mjs")).arg(name).args(args);
    command.env("FENCEPOST_CALLED_AS", "cargo xtask");
    let status = command.current_dir(std::env::current_dir()?).status();
    // The exit code carries the verdict.
    std::process::exit(status.context("could not run node")?.code().unwrap_or(3))
}

/// Collects the build and its launcher in a folder, and returns the path.
pub(crate) fn assemble(project: &Project, profile: Profile) -> Result<PathBuf> {
    build::checker::compile(project)?;
    let folder = project.scratch("package");
    let mut command = project.command("node");
    command.arg(project.path("xtask/src/release/assemble.mjs")).args([
        project.worker_build(profile),
        project.dist(profile),
        project.scratch(profile.name()).join("page"),
        folder.clone(),
    ]);
    progress::run(project, "package", &mut command)?;
    Ok(folder)
}

/// Writes the archive and returns its path.
pub(crate) fn pack(project: &Project, folder: &Path) -> Result<PathBuf> {
    let mut command = project.command("node");
    command.arg(project.path("xtask/src/release/pack.mjs")).arg(folder).arg(project.path(""));
    let output = command.stderr(Stdio::inherit()).output().context("could not run node")?;
    let name = String::from_utf8(output.stdout)?;
    let name = name.trim();
    anyhow::ensure!(output.status.success() && !name.is_empty(), "could not pack the folder");
    Ok(project.path(name))
}
