//! Runs a script in the simulator at once, and gives up on one that would never end.

use std::fmt;
use std::pin::pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use protocol::trace::TraceEvent;
use script::Script;
use script::runner::{Runner, StepReport};
use script::sim_driver::SimDriver;

use crate::playback::{Playback, Snapshot};

/// A script may wait for a response that never comes, while alarms keep the simulator busy.
const TICKS_MAX: u64 = 20_000;
/// The start of a run whose time of day is never shown.
pub(crate) const START_MS: u64 = 1_000_000;

/// One variant of a script, in a lab of its own.
pub struct Simulation {
    runner: Runner<SimDriver>,
    driver: Rc<SimDriver>,
    variant: String,
}

/// The end of a simulated run, as a diagram shows it.
#[derive(Clone)]
pub struct Preview {
    pub log: Playback,
    pub snapshot: Snapshot,
    pub caption: String,
}

#[derive(Debug, PartialEq, Eq)]
pub enum SimulationError {
    /// A command failed with this message.
    Failed(String),
    NeverEnds,
}

impl fmt::Display for SimulationError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Failed(message) => message,
            Self::NeverEnds => "the simulation stopped because the script was still waiting",
        })
    }
}

impl Simulation {
    /// Prepares the default variant. The lab's clock starts at `start_ms`.
    pub fn new(script: Script, start_ms: u64) -> Self {
        let variant = script.default_variant().to_owned();
        Self::of_variant(script, variant, start_ms)
    }

    pub(crate) fn of_variant(script: Script, variant: String, start_ms: u64) -> Self {
        let driver = SimDriver::new(start_ms, script.preset(&variant));
        let driver = Rc::new(driver.with_tick_limit(TICKS_MAX));
        Self { runner: Runner::new(script, &variant, Rc::clone(&driver)), driver, variant }
    }

    /// Runs `work` to its end. The simulator advances its own clock, so one poll is enough.
    pub fn run<T, E: fmt::Display>(
        &mut self,
        work: impl AsyncFnOnce(&mut Runner<SimDriver>) -> Result<T, E>,
    ) -> Result<T, SimulationError> {
        match pin!(work(&mut self.runner)).poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(result) => result.map_err(|it| SimulationError::Failed(it.to_string())),
            Poll::Pending => Err(SimulationError::NeverEnds),
        }
    }

    pub fn run_to_end(&mut self) -> Result<Vec<StepReport>, SimulationError> {
        self.run(async |runner| runner.run_to_end().await)
    }

    pub(crate) fn script(&self) -> &Script {
        self.runner.script()
    }

    /// The events so far, also after an error.
    pub fn events(&self) -> Vec<TraceEvent> {
        self.driver.world().log().to_vec()
    }

    pub(crate) fn playback(&self) -> Playback {
        let mut log = Playback::for_script(self.script(), &self.variant);
        self.events().into_iter().for_each(|event| log.push(event));
        log
    }
}

#[cfg(test)]
mod tests {
    use script::{Command, parse};

    use super::*;

    #[test]
    fn a_run_that_never_ends_is_an_error_and_keeps_its_log() {
        let script = parse("clients A\nlease job\nstep s \"S\"\nA acquire job ttl=1s").unwrap();
        let mut simulation = Simulation::new(script, 0);
        simulation.run_to_end().unwrap();
        let result = simulation.run(async |runner| {
            while runner.perform(Command::Wait(1)).await.is_ok() {}
            Err::<(), _>("a wait failed")
        });
        assert_eq!(result, Err(SimulationError::NeverEnds));
        assert!(simulation.events().iter().any(|event| event.kind.tag() == "lease_granted"));
    }
}
