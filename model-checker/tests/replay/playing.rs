//! A script, played in the simulator.

use std::rc::Rc;

use lessons::runner::{RunError, Runner, StepReport};
use lessons::script::parse;
use lessons::sim_driver::{SimDriver, block_on};
use protocol::rules::Preset;

/// Runs it; how it differs from what it says, if it does.
pub fn play(text: &str) -> Result<(), String> {
    let parsed = parse(text).map_err(|error| error.to_string())?;
    let driver = Rc::new(SimDriver::new(1_700_000_000_000, Preset::Repaired));
    let mut runner = Runner::new(parsed, driver);
    let reports: Result<Vec<StepReport>, RunError> = block_on(async {
        let mut reports = Vec::new();
        while let Some(report) = runner.run_step().await? {
            reports.push(report);
        }
        Ok(reports)
    });
    let reports = reports.map_err(|error| error.to_string())?;
    let mut checks = reports.iter().flat_map(StepReport::checks);
    match checks.find(|check| !check.met) {
        Some(check) => {
            Err(format!("line {}: expected {}, found {}", check.line, check.expected, check.found))
        }
        None => Ok(()),
    }
}

/// Runs it, and shows all of it when it differs.
#[track_caller]
pub fn must_play(text: &str) {
    if let Err(problem) = play(text) {
        panic!("{problem}\n{text}");
    }
}
