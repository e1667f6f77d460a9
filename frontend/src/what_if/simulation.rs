//! Runs scripts in the simulator at once, and writes scripts whose clients react to responses.

use std::fmt::Write as _;
use std::rc::Rc;

use futures_util::FutureExt as _;
use lessons::runner::Runner;
use lessons::script::{Script, parse, parse_command};
use lessons::sim_driver::SimDriver;
use protocol::trace::TraceEvent;

use crate::playback::Playback;
use crate::session::empty_playback;

/// Runs are compared by their request IDs, which contain the start time.
const START_MS: u64 = 1_000_000;
/// A script may wait for a response that never comes, while alarms keep the simulator busy.
const TICKS_MAX: u64 = 20_000;

fn start(script: Script) -> (Runner<SimDriver>, Rc<SimDriver>) {
    let driver = SimDriver::new(START_MS, script.preset(script.default_variant()));
    let driver = Rc::new(driver.with_tick_limit(TICKS_MAX));
    (Runner::new(script, Rc::clone(&driver)), driver)
}

/// The log of the script's default variant. `None` if a command or an assertion fails.
pub(crate) fn simulate(script: &Script) -> Option<Playback> {
    let (mut runner, driver) = start(script.clone());
    let steps = runner.run_to_end().now_or_never()?.ok()?;
    let mut log = empty_playback(script, script.default_variant());
    driver.world().log().iter().for_each(|event| log.push(event.clone()));
    steps.iter().all(|step| step.is_as_expected()).then_some(log)
}

/// Appends commands to a script's only step, and runs each at once. A script has no branches, so this
/// is how it gets a retry exactly where a request was rejected.
pub(super) struct ScriptWriter {
    text: String,
    runner: Runner<SimDriver>,
    driver: Rc<SimDriver>,
}

impl ScriptWriter {
    /// `head` is a script that ends with a `step` line.
    pub(super) fn new(head: String) -> Result<Self, String> {
        let (runner, driver) = start(parse(&head).map_err(|error| error.to_string())?);
        Ok(Self { text: head + "\n", runner, driver })
    }

    /// Runs a command, and returns its outcome. A command that gets no response has an empty one.
    pub(super) fn run(&mut self, line: &str) -> Result<&'static str, String> {
        let command = parse_command(&self.runner.script().cast, line);
        let report = self.runner.perform(command.map_err(|error| error.to_string())?);
        let report = report.now_or_never().ok_or_else(|| format!("`{line}` never finishes"))?;
        let outcome = report.map_err(|error| error.to_string())?.outcome;
        let _ = writeln!(self.text, "{line}");
        Ok(outcome.map_or("", |outcome| outcome.word()))
    }

    /// Like [`Self::run`], and asserts the outcome, so that a live run reports any difference.
    pub(super) fn request(&mut self, line: &str) -> Result<&'static str, String> {
        let outcome = self.run(line)?;
        let _ = writeln!(self.text, "-> {outcome}");
        Ok(outcome)
    }

    pub(super) fn has_logged(&self, matches: impl Fn(&TraceEvent) -> bool) -> bool {
        self.driver.world().log().iter().any(matches)
    }

    pub(super) fn finish(self) -> Result<Script, String> {
        // Line numbers in errors refer to the script as the editor prints it.
        let script = parse(&self.text).and_then(|script| parse(&script.to_string()));
        script.map_err(|error| error.to_string())
    }
}
