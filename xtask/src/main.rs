//! `cargo xtask`: all of the project's build automation.
//!
//! Every command works in a clean clone with rustup, Node, npm and Git, and skips steps whose
//! inputs have not changed.
#![expect(clippy::print_stdout, reason = "a command line tool: standard output is its interface")]

mod bench;
mod build;
mod cli;
mod dev;
mod differential;
mod environment;
mod fingerprint;
mod images;
mod install;
mod launch;
mod parallel;
mod process;
mod progress;
mod project;
mod release;
mod report;
mod runtime;
mod setup;
mod smoke;
mod test;
mod version;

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
    if cli.version {
        println!("fencepost {}", version::label(&Project::locate()?));
        return Ok(());
    }
    let Some(command) = cli.command else { return Ok(Cli::command().print_help()?) };
    let project = &Project::locate()?;
    match command {
        Command::Dev { watch, port, release } => {
            dev::dev(project, Profile::from_release_flag(release), port, watch)
        }
        Command::Build { release } => build::build(project, Profile::from_release_flag(release)),
        Command::Test(options) => test::run(project, &options),
        Command::Package { branch, repository } => {
            package::package(project, branch.as_deref(), repository.as_deref())
        }
        Command::Deploy(rest) => deploy::deploy(project, &rest.args),
        Command::WranglerDeploy(rest) => deploy::with_wrangler(project, &rest.args),
        Command::Remove { name, dry_run, yes } => deploy::remove(project, &name, dry_run, yes),
        Command::Wrangler(rest) => deploy::wrangler(project, &rest.args),
        Command::Trial(rest) => package::run(project, "trial", &rest.args),
        Command::Init(rest) => package::run_from_source(project, "init", &rest.args),
        Command::Exercise(rest) => package::run(project, "exercise", &rest.args),
        Command::Check(rest) => package::run(project, "check", &rest.args),
        Command::Smoke(options) => smoke::run(project, &options),
        Command::Differential(options) => differential::run(project, &options),
        Command::Bench(options) => bench::run(project, &options),
        Command::Images { names } => images::generate(project, &names),
        Command::Publish { folder } => build::publish::write(project, &folder),
    }
}
