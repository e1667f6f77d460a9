//! The lab behind a challenge's diagram.
//!
//! Each attempt's script is simulated from the start on a virtual clock, so nothing happens between
//! moves, however long the learner thinks. A win then runs on Durable Objects in the background,
//! and their log replaces the simulated one.

use std::rc::Rc;

use frontend_core::playback::Playback;
use frontend_core::recovery::{Failure, Recovery};
use frontend_core::simulation::Simulation;
use futures_util::TryFutureExt as _;
use leptos::prelude::*;
use protocol::invariant::Invariant;
use script::Script;
use script::runner::Runner;
use wasm_bindgen_futures::spawn_local;

use crate::client::api::ApiError;
use crate::client::lab_view::{LabView, Mode};
use crate::client::live::LabDriver;
use crate::inspector::dock::initial_pane;

/// A single move plays faster than a lesson's step, to keep up with the learner's clicks.
const MOVE_PACE: f64 = 0.5;

/// The state of a win's run on Durable Objects.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum LiveRun {
    NotStarted,
    Running,
    /// The live run met the script's assertions and violated the same invariants.
    Confirmed,
    /// The live run finished with a different result.
    Diverged,
    /// No lab was available.
    Unavailable(ApiError),
    /// The run stopped for this reason.
    Stopped(String),
}

#[derive(Clone, Copy)]
pub(super) struct Lab {
    pub(super) view: LabView,
    pub(super) live_run: RwSignal<LiveRun>,
    /// The ID of the dock's open tab.
    pub(super) pane: RwSignal<&'static str>,
    /// The index of each step's first event.
    step_starts: Memo<Vec<usize>>,
    script: StoredValue<Script>,
}

impl Lab {
    pub(super) fn new() -> Self {
        let view = LabView::new(Playback::default());
        let step_starts = Memo::new(move |_| {
            let log = view.playback.read();
            let markers = log.events().enumerate().filter(|(_, event)| event.kind.step().is_some());
            markers.map(|(index, _)| index).collect::<Vec<_>>()
        });
        Self {
            view,
            live_run: RwSignal::new(LiveRun::NotStarted),
            pane: initial_pane(),
            step_starts,
            script: StoredValue::new(Script::default()),
        }
    }

    /// Shows a simulated run of the script. Animates the steps after the first `n_seen`, or none.
    pub(super) fn simulate(self, text: &str, n_seen: Option<usize>) -> Result<(), String> {
        let script = script::parse(text).map_err(|error| error.to_string())?;
        let mut simulation = Simulation::new(script.clone(), js_sys::Date::now() as u64);
        let result = simulation.run_to_end();
        self.view.reset(Playback::for_script(&script, script.default_variant()));
        self.view.show_recording(simulation.events().into_iter().map(Into::into).collect());
        self.view.mode.set(Mode::Simulated);
        self.live_run.set(LiveRun::NotStarted);
        self.script.set_value(script);
        self.play_from(n_seen.unwrap_or(usize::MAX));
        result.map(drop).map_err(|error| error.to_string())
    }

    /// Animates the run from a zero-based step. Jumps to the end if there is no such step.
    pub(super) fn play_from(self, step: usize) {
        let starts = self.step_starts.get_untracked();
        let Some(start) = starts.get(step) else { return self.view.jump_to_end(usize::MAX) };
        self.view.pace.set(if step == 0 && starts.len() > 1 { 1.0 } else { MOVE_PACE });
        self.view.jump(start + 1);
        self.view.follow();
    }

    /// Animates one zero-based step.
    pub(super) fn play_step(self, step: usize) {
        let starts = self.step_starts.get_untracked();
        let Some(start) = starts.get(step) else { return };
        self.view.jump(start + 1);
        self.view.play_to(starts.get(step + 1).copied().unwrap_or(usize::MAX));
    }

    /// Shows the first `n_events` events, and stops there.
    pub(super) fn seek(self, n_events: usize) {
        self.view.jump(n_events);
        // Wakes a live run that is waiting for the animation to end.
        self.view.play_to(n_events);
    }

    /// The zero-based step at the cursor, or `None` before the first.
    pub(super) fn current_step(self) -> Option<usize> {
        let cursor = self.view.cursor.get();
        self.step_starts.read().iter().rposition(|start| *start < cursor)
    }

    /// Runs the simulated script on Durable Objects. The next move cancels the run.
    pub(super) fn run_live(self) {
        let (script, generation) = (self.script.get_value(), self.view.generation());
        self.live_run.set(LiveRun::Running);
        spawn_local(async move {
            let finished = self.run_script(&script, generation).await;
            // Let the simulated damage play out first.
            self.view.wait_for_arrival().await;
            if !self.view.is_current(generation) {
                return;
            }
            let outcome = finished.map_or_else(|failed| failed, |run| self.show_live(&script, run));
            self.live_run.set(outcome);
        });
    }

    async fn run_script(self, script: &Script, generation: u32) -> Result<Finished, LiveRun> {
        let preset = script.preset(script.default_variant());
        let mut recovery = Recovery::default();
        while self.view.is_current(generation) {
            let (driver, lab) = LabDriver::create(preset).await.map_err(LiveRun::Unavailable)?;
            let driver = Rc::new(driver);
            let steps = self.run_steps(script, &driver, generation).map_err(Failure::Unavailable);
            match driver.until_failure(steps).await {
                Ok(is_as_expected) => return Ok(Finished { lab, driver, is_as_expected }),
                Err(failure) => recovery.try_new_lab(failure).map_err(LiveRun::Stopped)?,
            }
        }
        Err(LiveRun::NotStarted)
    }

    /// Returns whether the run met the script's assertions.
    async fn run_steps(
        self,
        script: &Script,
        driver: &Rc<LabDriver>,
        generation: u32,
    ) -> Result<bool, String> {
        let mut runner = Runner::new(script.clone(), "", Rc::clone(driver));
        let mut is_as_expected = true;
        while self.view.is_current(generation)
            && let Some(report) = runner.run_step().await.map_err(|error| error.problem)?
        {
            is_as_expected &= report.is_as_expected();
        }
        driver.catch_up().await?;
        Ok(is_as_expected)
    }

    fn show_live(self, script: &Script, run: Finished) -> LiveRun {
        let simulated = self.violated();
        self.view.reset(Playback::for_script(script, script.default_variant()));
        self.view.attach(run.driver, Mode::Live(run.lab));
        self.view.skip();
        let is_same = run.is_as_expected && self.violated() == simulated;
        if is_same { LiveRun::Confirmed } else { LiveRun::Diverged }
    }

    /// The invariants that the whole run violates. "Blocked" is left out: it depends on how long
    /// the run took.
    fn violated(self) -> Vec<Invariant> {
        let log = self.view.playback.read_untracked();
        let is_violated = |invariant: &Invariant| {
            *invariant != Invariant::NobodyStuck
                && log.violations().iter().any(|violation| violation.invariant == *invariant)
        };
        Invariant::ALL.iter().copied().filter(is_violated).collect()
    }
}

/// A script's run on Durable Objects.
struct Finished {
    lab: String,
    driver: Rc<LabDriver>,
    is_as_expected: bool,
}
