//! `cargo xtask deploy` and `cargo xtask wrangler`.
//!
//! `deploy` always builds a release first. It then runs the package's deploy command, or plain
//! `wrangler deploy` if given arguments. `wrangler` runs the pinned Wrangler with this project's
//! configuration. Both inherit the terminal, so that Wrangler can prompt for a login.

use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, bail};

use crate::build;
use crate::progress;
use crate::project::{Profile, Project};
use crate::release::package;
use crate::setup;

pub(crate) fn deploy(project: &Project, args: &[String]) -> Result<()> {
    build::build(project, Profile::Release)?;
    let mut deploy = if args.is_empty() {
        let mut deploy = project.command("node");
        let folder = package::assemble(project, Profile::Release)?;
        deploy.arg(folder.join("fencepost.mjs")).arg("deploy");
        deploy
    } else {
        progress::line("  wrangler deploy");
        let mut deploy = command(project);
        deploy.args(args);
        deploy
    };
    if !deploy.stdin(Stdio::inherit()).status().context("could not run node")?.success() {
        bail!("the deployment failed; see the output above");
    }
    Ok(())
}

pub(crate) fn wrangler(project: &Project, args: &[String]) -> Result<()> {
    setup::ensure(project)?;
    let mut command = project.wrangler();
    let has_config = args.iter().any(|arg| arg == "-c" || arg.starts_with("--config"));
    if !has_config {
        command.arg("--config").arg(project.path("worker/wrangler.toml"));
    }
    let status = command.args(args).stdin(Stdio::inherit()).status();
    if !status.context("could not run node")?.success() {
        bail!("wrangler {} failed; see the output above", args.join(" "));
    }
    Ok(())
}

/// The `wrangler deploy` command. Tests add `--dry-run`.
pub(crate) fn command(project: &Project) -> Command {
    let mut command = project.wrangler();
    command.arg("deploy").arg("--config").arg(project.path("worker/wrangler.toml"));
    command
}
