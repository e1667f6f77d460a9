//! `cargo xtask deploy`: a release build, put on Cloudflare as the package does it, or with
//! arguments for wrangler by `wrangler deploy` alone. `cargo xtask wrangler`: all else that
//! wrangler does, with the version and the configuration of this project.
//!
//! Invariant: only a release build that was made now is deployed. Wrangler asks
//! for what it needs (an account, a login) by itself, so it gets the terminal.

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

/// What the tests run, with `--dry-run`: everything but the upload.
pub(crate) fn command(project: &Project) -> Command {
    let mut command = project.wrangler();
    command.arg("deploy").arg("--config").arg(project.path("worker/wrangler.toml"));
    command
}
