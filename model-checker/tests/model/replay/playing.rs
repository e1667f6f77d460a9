//! Runs scripts in the simulator.

use std::rc::Rc;

use protocol::rules::Preset;
use script::parse;
use script::runner::{RunError, Runner, StepReport};
use script::sim_driver::{SimDriver, block_on};

/// Runs a script. Returns a parse error, a run error or the first failed assertion as text.
pub fn run_script(text: &str) -> Result<(), String> {
    let parsed = parse(text).map_err(|error| error.to_string())?;
    let driver = Rc::new(SimDriver::new(1_700_000_000_000, Preset::Repaired));
    let mut runner = Runner::new(parsed, "", driver);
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

/// Runs a script. On failure, panics with the error and the whole script.
#[track_caller]
pub fn assert_script_passes(text: &str) {
    if let Err(problem) = run_script(text) {
        panic!("{problem}\n{text}");
    }
}
