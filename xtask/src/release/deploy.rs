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
/// The settings that Wrangler has too.
const SHARED_SETTINGS: &[&str] = &["name", "domain"];
/// Flags without a value that both the package and Wrangler accept.
const SHARED_SWITCHES: &[&str] = &["--dry-run", "--temporary", "--help", "-h"];

/// The rest of `deploy --help`.
pub(crate) fn help() -> String {
    format!(
        "Settings (see docs/deployment.md): --{}\n\
         Add --dry-run to show what would change, or --temporary for a one-hour account.\n\
         `deploy -- ARGS` runs plain `wrangler deploy ARGS`, with no guards.",
        SETTINGS.join(", --")
    )
}

/// Whether the arguments of `deploy` are Wrangler's.
///
/// Version 0.1.0 passed all arguments to Wrangler, with or without `--`. Those commands must keep
/// working, so the package gets only the ones that it accepts too, and those with a newer setting.
pub(crate) fn is_for_wrangler(args: &[String]) -> bool {
    match args {
        [first, rest @ ..] if first == "--" => !rest.is_empty(),
        _ => !args.iter().any(|arg| is_package_only(arg)) && !are_shared(args),
    }
}

fn is_package_only(arg: &str) -> bool {
    let flag = arg.split('=').next().and_then(|flag| flag.strip_prefix("--")).unwrap_or_default();
    SETTINGS.contains(&flag.trim_start_matches("no-")) && !SHARED_SETTINGS.contains(&flag)
}

fn are_shared(args: &[String]) -> bool {
    let mut args = args.iter().map(String::as_str).filter(|arg| !SHARED_SWITCHES.contains(arg));
    let mut seen = Vec::new();
    while let Some(arg) = args.next() {
        let (flag, value) = arg.split_once('=').unwrap_or_else(|| (arg, args.next().unwrap_or("")));
        let flag = flag.strip_prefix("--").unwrap_or_default();
        // Only Wrangler accepts several domains, or a name with an underscore.
        if !SHARED_SETTINGS.contains(&flag) || seen.contains(&flag) || value.contains('_') {
            return false;
        }
        seen.push(flag);
    }
    true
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
pub(crate) fn remove(project: &Project, name: &str, dry_run: bool) -> Result<()> {
    setup::ensure(project)?;
    let mut command = project.command("node");
    command.args(["cli/fencepost.mjs", "remove", &format!("--name={name}")]);
    run("the removal", command.args(dry_run.then_some("--dry-run")))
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrangler_gets_the_released_commands_that_the_package_would_reject() {
        for (line, expected) in [
            ("--name x --minify", true),
            ("--keep-vars --domain=a.test", true),
            ("--domain a.test --domain b.test", true),
            ("--domain a.test b.test", true),
            ("--name my_lab", true),
            ("--name x --dry-run=false", true),
            ("worker/build/index.js --name x", true),
            ("--", false),
            ("--name", false),
            ("--name=x --dry-run --domain a.test", false),
            ("--no-domain", false),
            ("--name x --new-access-code", false),
            // Wrangler must not see the access code, which it could log.
            ("--minify --access-code=open-sesame", false),
        ] {
            let args: Vec<String> = line.split(' ').map(String::from).collect();
            assert_eq!(is_for_wrangler(&args), expected, "{line}");
        }
    }
}
