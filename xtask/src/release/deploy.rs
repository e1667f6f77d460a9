//! `cargo xtask deploy`, `remove` and `wrangler`.
//!
//! `deploy` and `remove` run the package's commands, with their guards. `deploy -- ARGS` and
//! `wrangler` run the pinned Wrangler directly. All inherit the terminal, to prompt for a login.

use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, bail};

use crate::build;
use crate::progress;
use crate::project::{Profile, Project};
use crate::release::package;
use crate::setup;

/// The package's flags that choose or configure a deployment.
const SETTINGS: &[&str] = &[
    "name",
    "domain",
    "access-code",
    "new-access-code",
    "budget",
    "guest-budget",
    "bucket",
    "logs",
];

/// The rest of `deploy --help`.
pub(crate) fn help() -> String {
    format!(
        "Settings (see docs/deployment.md): --{}\n\
         Add --dry-run to show what would change, or --temporary for a one-hour account.\n\
         `deploy -- ARGS` runs plain `wrangler deploy ARGS`, without the name check or the smoke test.",
        SETTINGS.join(", --")
    )
}

pub(crate) fn deploy(project: &Project, args: &[String]) -> Result<()> {
    build::build(project, Profile::Release)?;
    let cli = package::assemble(project, Profile::Release)?.join("fencepost.mjs");
    let mut command = project.command("node");
    command.env("FENCEPOST_CALLED_AS", "cargo xtask");
    run("the deployment", command.arg(cli).arg("deploy").args(args))
}

pub(crate) fn with_wrangler(project: &Project, args: &[String]) -> Result<()> {
    progress::line(
        "warning: plain `wrangler deploy` overwrites any Worker with the same name, and resets \
         the settings that are in wrangler.toml",
    );
    build::build(project, Profile::Release)?;
    run("the deployment", command(project).args(args))
}

/// Runs the CLI from its sources, because removing needs no build.
pub(crate) fn remove(project: &Project, name: &str, dry_run: bool, yes: bool) -> Result<()> {
    setup::ensure(project)?;
    let mut command = project.command("node");
    command.args(["cli/fencepost.mjs", "remove", &format!("--name={name}")]);
    command.env("FENCEPOST_CALLED_AS", "cargo xtask");
    command.args(dry_run.then_some("--dry-run")).args(yes.then_some("--yes"));
    run("the removal", &mut command)
}

pub(crate) fn wrangler(project: &Project, args: &[String]) -> Result<()> {
    setup::ensure(project)?;
    let mut command = project.wrangler();
    let has_config = args.iter().any(|arg| arg == "-c" || arg.starts_with("--config"));
    if !has_config {
        command.arg("--config").arg(project.path("worker/wrangler.toml"));
    }
    run(&format!("wrangler {}", args.join(" ")), command.args(args))
}

fn run(what: &str, command: &mut Command) -> Result<()> {
    if !command.stdin(Stdio::inherit()).status().context("could not run node")?.success() {
        bail!("{what} failed; see the output above");
    }
    Ok(())
}

/// The `wrangler deploy` command. Tests add `--dry-run`.
pub(crate) fn command(project: &Project) -> Command {
    let mut command = project.wrangler();
    command.arg("deploy").arg("--config").arg(project.path("worker/wrangler.toml"));
    command
}
