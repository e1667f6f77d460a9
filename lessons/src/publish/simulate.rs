//! Runs a script that has no lesson text, such as an experiment, in the simulator.

use std::rc::Rc;

use crate::runner::{Runner, StepReport};
use crate::script::parse;
use crate::sim_driver::{SimDriver, block_on};

pub(super) const START_MS: u64 = 1_700_000_000_000;

/// Returns the script's errors and failed assertions, each prefixed with `name`.
pub(super) fn problems(name: &str, text: &str) -> Vec<String> {
    let script = match parse(text) {
        Ok(script) => script,
        Err(error) => return vec![format!("{name}: {error}")],
    };
    let driver = Rc::new(SimDriver::new(START_MS, script.preset(script.default_variant())));
    match block_on(Runner::new(script, driver).run_to_end()) {
        Ok(reports) => {
            let failed = reports.iter().flat_map(StepReport::checks).filter(|check| !check.met);
            failed.map(|check| format!("{name}: {check}")).collect()
        }
        Err(error) => vec![format!("{name}: {error}")],
    }
}
