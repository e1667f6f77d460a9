//! Runs a script in its own session and derives per-step measurements from the event log.

use frontend_core::playback::Playback;
use frontend_core::session::machine::{Intent, Role, Runtime};
use frontend_core::session::record::Record;
use leptos::prelude::*;
use protocol::trace::TraceEvent;
use script::{Script, Step};

use crate::session::Session;

/// A run that is independent of the lesson's run. This is a cheap, copyable handle.
#[derive(Clone, Copy)]
pub(crate) struct MeasuredRun {
    steps: StoredValue<Vec<Step>>,
    /// The session that runs the script.
    pub(crate) session: Session,
    /// Whether the run has been started.
    pub(crate) has_started: RwSignal<bool>,
}

impl MeasuredRun {
    pub(crate) fn new(script: Script) -> Self {
        let steps = StoredValue::new(script.steps.clone());
        Self {
            steps,
            session: Session::new(Role::Learner, script),
            has_started: RwSignal::new(false),
        }
    }

    /// Runs all steps of the script.
    pub(crate) fn start(self) {
        self.has_started.set(true);
        let record = Record::after("", self.steps.with_value(Vec::len));
        self.session.open(record, Runtime::Live, Intent::Run);
    }

    /// Applies `compute` to the log so far, and again after each new event.
    pub(crate) fn measure<T: PartialEq + Send + Sync + 'static>(
        self,
        compute: fn(&[Step], &Playback) -> Vec<T>,
    ) -> Memo<Vec<T>> {
        Memo::new(move |_| {
            self.steps.with_value(|steps| self.session.playback.with(|log| compute(steps, log)))
        })
    }
}

/// Pairs each event with the index of its step. Skips events that belong to none of `steps`.
pub(crate) fn by_step<'a>(
    steps: &'a [Step],
    log: &'a Playback,
) -> impl Iterator<Item = (usize, &'a TraceEvent)> {
    let mut current = None;
    log.events().filter_map(move |event| {
        if let Some(id) = event.kind.step() {
            current = steps.iter().position(|step| step.id == id);
        }
        current.map(|index| (index, event))
    })
}
