//! `cargo xtask`: the only build logic of the project.
//!
//! Invariant: every command works from a clean clone on a machine with rustup,
//! Node, npm and Git, and does no work twice: a step whose inputs have not
//! changed is skipped.
//!
//! It holds no protocol rule and nothing that ships to a visitor.
#![expect(clippy::print_stdout, reason = "a command line tool: standard output is its interface")]

mod bench;
mod build;
mod cli;
mod dev;
mod fingerprint;
mod install;
mod process;
mod progress;
mod project;
mod release;
mod report;
mod runtime;
mod setup;
mod smoke;
mod test;

use std::process::ExitCode;

use anyhow::Result;
use clap::CommandFactory as _;

use crate::cli::{Cli, Command};
use crate::project::{Profile, Project};
use crate::release::{deploy, package};

fn main() -> ExitCode {
    let cli = match Cli::from_args(std::env::args().collect()) {
        Ok(cli) => cli,
        Err(error) => {
            _ = error.print();
            // Usage errors exit with 1 like all other errors, not with clap's default of 2.
            return ExitCode::from(u8::from(error.use_stderr()));
        }
    };
    process::end_children_on_interrupt();
    match run(cli) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            progress::line(&format!("error: {error:#}"));
            ExitCode::FAILURE
        }
    }
}

fn run(cli: Cli) -> Result<()> {
    let Some(command) = cli.command else { return Ok(Cli::command().print_help()?) };
    let project = &Project::locate()?;
    match command {
        Command::Dev { watch, port, release } => {
            dev::dev(project, Profile::from_release_flag(release), port, watch)
        }
        Command::Build { release } => build::build(project, Profile::from_release_flag(release)),
        Command::Test { only, test, dev } => {
            test::test(project, Profile::from_release_flag(!dev), only.as_deref(), test.as_deref())
        }
        Command::Package { branch } => package::package(project, branch.as_deref()),
        Command::Deploy(rest) => deploy::deploy(project, &rest.args),
        Command::Wrangler(rest) => deploy::wrangler(project, &rest.args),
        Command::Trial(rest) => package::trial(project, &rest.args),
        Command::Smoke(options) => smoke::run(project, &options),
        Command::Bench(options) => bench::run(project, &options),
        Command::Publish { folder } => build::publish::write(project, &folder),
    }
}
