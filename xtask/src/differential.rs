//! `cargo xtask differential`: runs generated scripts in the simulator and on the Worker, and
//! compares the outcome of every command and the state after every step.
//!
//! No result depends on real latency. The generator keeps only steps that mean the same under very
//! different simulated latencies, and after each step the live run waits for the expected state.

mod generate;
mod grammar;
mod observe;
mod random;
mod simulation;
#[cfg(test)]
mod tests;

use std::rc::Rc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use script::Command;
use script::runner::Runner;
use script::sim_driver::block_on;

use crate::project::{Profile, Project};
use crate::runtime::TestServer;
use crate::smoke::driver::HttpDriver;
use crate::smoke::lab::Lab;
use crate::smoke::{FAIL, OK};
use crate::{build, progress};
use generate::{Generated, SCRIPTS_FOR_COVERAGE, Step, generate};
use observe::{State, perform};

const THREADS: usize = 3;
/// How long a step's effects may take to reach the log before they count as missing.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_MS: u64 = 20;
/// The runtime rounds its clock, so a delay can end slightly early.
const TIMER_SLACK_MS: u64 = 20;

#[derive(clap::Args)]
pub(crate) struct Options {
    /// A running server with an R2 bucket [default: start a local one]
    #[arg(conflicts_with = "dev")]
    url: Option<String>,
    /// The seed of the first script
    #[arg(long, default_value_t = 0)]
    seed: u32,
    /// How many scripts to run; the default covers every command and fault
    #[arg(long, default_value_t = SCRIPTS_FOR_COVERAGE, value_parser = clap::value_parser!(u32).range(1..))]
    scripts: u32,
    /// Run the development build on the local runtime
    #[arg(long)]
    dev: bool,
}

pub(crate) fn run(project: &Project, options: &Options) -> Result<()> {
    if let Some(url) = &options.url {
        return run_against(url.trim_end_matches('/'), options);
    }
    let profile = Profile::from_release_flag(!options.dev);
    build::prepare(project, profile)?.install(project, profile)?;
    let server = TestServer::start(project, profile)?;
    run_against(server.url(), options)
}

fn run_against(url: &str, options: &Options) -> Result<()> {
    let (first, n_scripts) = (u64::from(options.seed), u64::from(options.scripts));
    let (next_seed, n_failed) = (AtomicU64::new(first), AtomicU64::new(0));
    let run_seeds = || {
        let seeds = std::iter::repeat_with(|| next_seed.fetch_add(1, Ordering::Relaxed));
        for seed in seeds.take_while(|seed| *seed < first + n_scripts) {
            let script = generate(seed);
            match compare(url, &script) {
                Ok(()) => progress::line(&format!("{OK}seed {seed}: {} steps", script.steps.len())),
                Err(error) => {
                    n_failed.fetch_add(1, Ordering::Relaxed);
                    let details = format!("{error:#}").replace('\n', "\n      ");
                    progress::line(&format!("{FAIL}seed {seed}\n      {details}"));
                }
            }
        }
    };
    thread::scope(|scope| (0..THREADS).for_each(|_| drop(scope.spawn(run_seeds))));
    let n_failed = n_failed.into_inner();
    progress::line(&format!("{} passed, {n_failed} failed", n_scripts - n_failed));
    ensure!(
        n_failed == 0,
        "the simulator and the Worker disagree; to run one script: \
         cargo xtask differential --scripts 1 --seed SEED"
    );
    Ok(())
}

/// Runs the script in a new lab. The error shows the script up to the first difference.
fn compare(url: &str, script: &Generated) -> Result<()> {
    let lab = Lab::create(url, script.preset, None)?;
    let driver = Rc::new(HttpDriver::new(lab.clone()));
    let runner = Runner::new(script.declarations.clone(), "", Rc::clone(&driver));
    let mut live = LiveRun { lab: lab.clone(), runner, driver, state: State::default() };
    let compared = script.steps.iter().enumerate().try_for_each(|(index, step)| {
        block_on(live.compare(step)).with_context(|| script.text(index + 1))
    });
    compared.and(lab.delete())
}

struct LiveRun {
    lab: Lab,
    runner: Runner<HttpDriver>,
    driver: Rc<HttpDriver>,
    state: State,
}

impl LiveRun {
    async fn compare(&mut self, step: &Step) -> Result<()> {
        for (command, simulated) in step.commands.iter().zip(&step.results) {
            let live = perform(&mut self.runner, &*self.driver, command).await?;
            ensure!(
                live.outcome == simulated.outcome,
                "the outcomes differ\nsimulated: {}\nlive:      {}",
                simulated.outcome,
                live.outcome
            );
            // The simulated run has no latency, so its requests wait only for injected delays.
            let is_request = matches!(command, Command::Client { .. });
            ensure!(
                !is_request || live.took_ms + TIMER_SLACK_MS >= simulated.took_ms,
                "the request took {} ms in the simulator, but only {} ms live",
                simulated.took_ms,
                live.took_ms
            );
        }
        self.await_state(&step.state).await
    }

    async fn await_state(&mut self, simulated: &State) -> Result<()> {
        let started_at = Instant::now();
        loop {
            let events = self.lab.log_after(self.state.last_seq())?;
            self.state.extend(&events);
            let differences = simulated.differences(&self.state);
            if differences.is_empty() {
                return Ok(());
            }
            if self.state.has_event_beyond(simulated) || started_at.elapsed() > SETTLE_TIMEOUT {
                bail!("the states differ (simulated, live)\n{}", differences.join("\n"));
            }
            // The runner sends and receives started requests only while it runs a command.
            self.runner.perform(Command::Wait(POLL_MS)).await?;
        }
    }
}
