//! `cargo xtask`: the only build logic of the project.
//!
//! Invariant: every command works from a clean clone on a machine with rustup,
//! Node, npm and Git, and does no work twice: a step whose inputs have not
//! changed is skipped.
//!
//! It holds no protocol rule and nothing that ships to a visitor.
#![expect(clippy::print_stdout, reason = "a command line tool: standard output is its interface")]

mod args;
mod bench;
mod build;
mod dev;
mod fingerprint;
mod install;
mod moved;
mod process;
mod progress;
mod project;
mod release;
mod report;
mod setup;
mod smoke;
mod test;
mod text;

use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Result, bail};

use crate::args::Args;
use crate::project::{Profile, Project};

const USAGE: &str = "\
cargo xtask <command>

  dev [--watch] [--port N] [--release]
                      set up what is missing, build, serve on http://127.0.0.1:8787
  build [--release]   build the page and the Worker
  test [--only STAGE[,STAGE]] [--test PART-OF-ITS-NAME] [--dev]
                      every test, in order; --dev tests the development build
  package [--branch NAME]
                      an npm archive that serves it all with Node alone, or a branch of the same
  deploy [-- ARGS]    a release build on your Cloudflare account, tried with a lesson; with ARGS
                      only `wrangler deploy ARGS`
  wrangler ARGS       the project's own wrangler, for `login` or `delete`
  trial TASK -- COMMAND
                      your program, while its requests go wrong; `trial` alone says what the tasks are
  smoke URL [--lesson NAME | --script FILE] [--think SECONDS]
                      run every lesson's script, or your own, against a running deployment
  bench [ARGS]        measure the release build beside a floor and a rival";

fn main() -> ExitCode {
    process::end_children_on_interrupt();
    match run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            progress::line(&format!("error: {error:#}"));
            ExitCode::FAILURE
        }
    }
}

fn run() -> Result<()> {
    let mut args = Args::from_env();
    let project = Project::locate()?;
    match args.command().as_deref() {
        Some("dev") => {
            let watch = args.flag("--watch");
            let profile = Profile::from_release_flag(args.flag("--release"));
            let port = args.number("--port")?.unwrap_or(dev::server::PORT);
            args.finish()?;
            dev::dev(&project, profile, port, watch)
        }
        Some("build") => {
            let profile = Profile::from_release_flag(args.flag("--release"));
            args.finish()?;
            build::build(&project, profile)
        }
        Some("test") => {
            let only = args.value("--only")?;
            let filter = args.value("--test")?;
            let profile = Profile::from_release_flag(!args.flag("--dev"));
            args.finish()?;
            test::test(&project, profile, only.as_deref(), filter.as_deref())
        }
        Some("package") => {
            let branch = args.value("--branch")?;
            args.finish()?;
            release::package::package(&project, branch.as_deref())
        }
        Some("trial") => release::package::trial(&project, &args.rest()),
        Some("deploy") => release::deploy::deploy(&project, &args.rest()),
        Some("wrangler") => release::deploy::wrangler(&project, &args.rest()),
        Some("smoke") => {
            let Some(url) = args.command() else {
                bail!("smoke needs the address of a deployment, e.g. http://127.0.0.1:8787");
            };
            let think_s = args.number("--think")?.unwrap_or(0);
            let (lesson, script) = (args.value("--lesson")?, args.value("--script")?);
            args.finish()?;
            let asked = match (&lesson, &script) {
                (None, None) => smoke::Asked::Everything,
                (Some(lesson), None) => smoke::Asked::Lesson(lesson),
                (None, Some(file)) => smoke::Asked::Script(file),
                (Some(_), Some(_)) => bail!("--lesson and --script are two things: use one"),
            };
            if smoke::tls::is_needed(&url) {
                return smoke::tls::run(&project, &url, think_s, asked);
            }
            smoke::run(&url, Duration::from_secs(think_s.into()), asked)
        }
        Some("bench") => bench::run(&project, &args.rest()),
        // Called by the build in a fresh process, see publish.rs.
        Some("publish") => {
            let Some(folder) = args.command() else {
                bail!("publish needs a folder to write to");
            };
            build::publish::write(folder.as_ref())
        }
        Some("help" | "--help" | "-h") | None => {
            println!("{USAGE}");
            Ok(())
        }
        Some(other) => bail!("there is no command `{other}`\n\n{USAGE}"),
    }
}
