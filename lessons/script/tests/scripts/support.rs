//! Runs a whole script in the simulator.

use std::rc::Rc;

use script::parse;
use script::runner::{RunError, Runner};
use script::sim_driver::{SimDriver, block_on};

/// Panics at an assertion that is not met.
pub(crate) fn run(text: &str) -> Result<Rc<SimDriver>, RunError> {
    let script = parse(text).unwrap_or_else(|error| panic!("{error}"));
    let driver = Rc::new(SimDriver::new(1_000_000, script.preset("")));
    for report in block_on(Runner::new(script, "", Rc::clone(&driver)).run_to_end())? {
        report.checks().for_each(|check| assert!(check.met, "{check}\n{text}"));
    }
    Ok(driver)
}

pub(crate) fn assert_met(text: &str) {
    run(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
}
