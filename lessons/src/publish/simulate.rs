//! Runs scripts in the simulator at build time.

use std::rc::Rc;

use protocol::trace::TraceEvent;

use script::runner::{Runner, StepReport};
use script::sim_driver::{SimDriver, block_on};
use script::{Script, ScriptError};

pub(super) const START_MS: u64 = 1_700_000_000_000;

/// Returns the errors and failed assertions of every variant, each prefixed with `name`.
pub(super) fn problems(name: &str, parsed: Result<Script, ScriptError>) -> Vec<String> {
    let script = match parsed {
        Ok(script) => script,
        Err(error) => return vec![format!("{name}: {error}")],
    };
    let mut variants: Vec<_> = script.variants.iter().map(|variant| variant.id.as_str()).collect();
    if variants.is_empty() {
        variants.push("");
    }
    let run = |variant: &str| {
        let driver = Rc::new(SimDriver::new(START_MS, script.preset(variant)));
        match block_on(Runner::new(script.clone(), variant, driver).run_to_end()) {
            Ok(reports) => {
                let failed = reports.iter().flat_map(StepReport::checks).filter(|check| !check.met);
                failed.map(|check| format!("{name}: {check}")).collect()
            }
            Err(error) => vec![format!("{name}: {error}")],
        }
    };
    variants.into_iter().flat_map(run).collect()
}

/// The log of a variant, with a pause after each step. As for a reader, messages that are in flight
/// then arrive within their own step.
pub fn run_at_reading_pace(script: &Script, variant: &str) -> Result<Vec<TraceEvent>, String> {
    const PAUSE_MS: u64 = 200;
    let driver = Rc::new(SimDriver::new(START_MS, script.preset(variant)));
    let mut runner = Runner::new(script.clone(), variant, Rc::clone(&driver));
    while block_on(runner.run_step()).map_err(|error| error.to_string())?.is_some() {
        block_on(runner.idle(PAUSE_MS)).map_err(|error| error.to_string())?;
    }
    Ok(driver.world().log().to_vec())
}
