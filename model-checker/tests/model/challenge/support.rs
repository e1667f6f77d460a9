//! Opens attempts, and runs their scripts in the simulator.

use std::rc::Rc;

use model_checker::challenge::{Attempt, View, fixes};
use protocol::rules::Preset;
use protocol::trace::TraceEvent;
use script::runner::{Runner, StepReport};
use script::sim_driver::{SimDriver, block_on};
use script::{Command, parse};

/// Splits moves as a link joins them: `a.expire.b`.
pub fn ids(moves: &str) -> Vec<String> {
    moves.split_terminator('.').map(str::to_owned).collect()
}

#[track_caller]
pub fn attempt(slug: &str, fix: Option<&str>, moves: &[String]) -> Attempt {
    Attempt::new(slug, fix, moves).unwrap_or_else(|error| panic!("{slug} {fix:?}: {error}"))
}

pub fn shortest_win(slug: &str) -> Vec<String> {
    attempt(slug, None, &[]).advice().win.unwrap_or_else(|| panic!("{slug} has no win"))
}

/// `None` for the original code, then each fix.
pub fn variants(slug: &str) -> impl Iterator<Item = Option<&'static str>> {
    [None].into_iter().chain(fixes(slug).unwrap().into_iter().map(Some))
}

/// Runs a view's script, asserts that the simulator agrees with it, and returns the event log.
#[track_caller]
pub fn simulate(view: &View) -> Vec<TraceEvent> {
    let text = &view.replay.script;
    let script = parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    let driver = Rc::new(SimDriver::new(1_700_000_000_000, Preset::Repaired));
    let mut runner = Runner::new(script, "", Rc::clone(&driver));
    let reports = block_on(async {
        // Runs the setup, even if there are no steps.
        runner.perform(Command::Wait(0)).await?;
        runner.run_to_end().await
    });
    let reports = reports.unwrap_or_else(|error| panic!("{error}\n{text}"));
    if let Some(check) = reports.iter().flat_map(StepReport::checks).find(|check| !check.met) {
        panic!("{check}\n{text}");
    }
    driver.world().log().to_vec()
}
