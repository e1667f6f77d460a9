//! Runs the transfer demo's script, one step per button.
//!
//! The opening picture is the start of the first step, recorded from the simulator, so no lab
//! exists until the first button is pressed. That button runs the step in a lab, and playback
//! continues from the same point.
//!
//! Invariant: a step counts as finished only if all of its assertions passed.

use std::rc::Rc;

use frontend_core::playback::Playback;
use leptos::prelude::*;
use lessons::runner::{Check, Runner};
use lessons::script::{self, Script};
use protocol::trace::{TraceEvent, TraceKind};
use wasm_bindgen_futures::spawn_local;

use crate::client::lab_view::{LabError, LabView, PRESET};
use crate::client::live::LabDriver;
use crate::client::simulated;
use crate::pages::home::steps::Position;
use crate::session::Mode;

/// Scales the delay between events relative to a lesson. Lower is faster.
const PACE: f64 = 0.55;

/// The demo's reactive state. Cheap to copy.
#[derive(Clone, Copy)]
pub(super) struct TransferRun {
    pub(super) lab_view: LabView,
    pub(super) position: RwSignal<Position>,
    /// The runner between steps. A running step owns it.
    runner: StoredValue<Option<Runner<LabDriver>>, LocalStorage>,
}

impl TransferRun {
    pub(super) fn new() -> Self {
        let lab_view = LabView::new(empty_log());
        lab_view.pace.set(PACE);
        let position = RwSignal::new(Position::Ready(0));
        let run = Self { lab_view, position, runner: StoredValue::new_local(None) };
        run.restart();
        run
    }

    /// Leaves the lab and shows the opening state.
    pub(super) fn restart(self) {
        self.position.set(Position::Ready(0));
        self.runner.set_value(None);
        let generation = self.lab_view.reset(empty_log());
        spawn_local(async move {
            let driver = Rc::new(LabDriver::simulated(simulated::lab, PRESET));
            let result =
                run_checked_step(&mut Runner::new(demo_script(), Rc::clone(&driver))).await;
            if !self.lab_view.is_current(generation) {
                return;
            }
            let mut events = driver.log().after(0);
            events.truncate(opening_length(&events));
            self.lab_view.show_recording(events);
            self.lab_view.skip();
            self.lab_view.lab_error.set(result.err());
        });
    }

    /// Runs the step at `index`. The first step also creates the lab.
    pub(super) fn run_step(self, index: usize) {
        self.position.set(Position::Running(index));
        let runner = self.runner.try_update_value(Option::take).flatten();
        let generation = self.lab_view.generation();
        spawn_local(async move {
            match runner {
                Some(runner) => self.advance(runner, index, generation).await,
                None => self.start(generation).await,
            }
        });
    }

    /// Creates a lab, runs the first step in it, and plays that step from the opening picture.
    async fn start(self, generation: u32) {
        let Some((driver, mode)) = self.lab_view.create_lab(generation).await else { return };
        let mut runner = Runner::new(demo_script(), Rc::clone(&driver));
        if let Err(error) = run_checked_step(&mut runner).await {
            return self.fail(0, generation, error);
        }
        if !self.lab_view.is_current(generation) {
            return;
        }
        // Replace the recording synchronously, and keep the notice of a fallback to the simulator.
        let opening = opening_length(&driver.log().after(0));
        self.lab_view.detach(Mode::Starting);
        let generation = self.lab_view.replace_log(empty_log());
        self.lab_view.attach(driver, mode);
        self.lab_view.jump(opening);
        self.lab_view.follow();
        self.finish_step(runner, 0, generation).await;
    }

    async fn advance(self, mut runner: Runner<LabDriver>, index: usize, generation: u32) {
        match run_checked_step(&mut runner).await {
            Ok(()) => self.finish_step(runner, index, generation).await,
            Err(error) => self.fail(index, generation, error),
        }
    }

    /// Waits for the diagram to show the whole step, then offers the next one.
    async fn finish_step(self, runner: Runner<LabDriver>, index: usize, generation: u32) {
        self.lab_view.catch_up().await;
        self.lab_view.wait_for_arrival().await;
        if self.lab_view.is_current(generation) {
            self.position.set(match runner.next_step() {
                Some(_) => Position::Ready(index + 1),
                None => Position::Ended(index + 1),
            });
            self.runner.set_value(Some(runner));
        }
    }

    fn fail(self, index: usize, generation: u32, error: LabError) {
        if self.lab_view.is_current(generation) {
            self.position.set(Position::Ended(index));
            self.lab_view.lab_error.set(Some(error));
        }
    }
}

fn demo_script() -> Script {
    script::parse(include_str!("script.txt")).expect("a test parses the script")
}

fn empty_log() -> Playback {
    Playback::for_script(&demo_script(), "")
}

/// The number of events in the opening picture, which ends when the coordinator starts to prepare.
fn opening_length(events: &[TraceEvent]) -> usize {
    let starts = |event: &TraceEvent| matches!(event.kind, TraceKind::PreparingRecorded { .. });
    events.iter().position(starts).map_or(0, |index| index + 1)
}

/// Runs the next step. An assertion that fails is an error.
async fn run_checked_step(runner: &mut Runner<LabDriver>) -> Result<(), LabError> {
    let report = runner.run_step().await.map_err(|error| LabError::Failed(error.problem))?;
    let report = report.unwrap_or_default();
    let failed = report.checks().find(|check| !check.met);
    failed.map_or(Ok(()), |Check { expected, found, .. }| {
        Err(LabError::Unexpected(format!("Expected `{expected}`, but found `{found}`.")))
    })
}

#[cfg(test)]
mod tests {
    use lessons::sim_driver::{SimDriver, block_on};

    use super::*;
    use crate::pages::home::transfer::STEPS;

    #[test]
    fn script_passes_its_assertions_and_has_a_step_for_each_button() {
        let script = demo_script();
        let titles: Vec<_> = script.steps.iter().map(|step| step.title.as_str()).collect();
        assert_eq!(titles, STEPS.map(|(label, _)| label));
        let mut runner = Runner::new(script, Rc::new(SimDriver::new(0, PRESET)));
        for report in block_on(runner.run_to_end()).expect("the simulated lab is reachable") {
            assert!(report.is_as_expected(), "{report:?}");
        }
    }
}
