//! A script that is played to be counted: what its log says of each step.

use leptos::prelude::*;
use lessons::script::{Script, Step};
use protocol::trace::TraceEvent;

use crate::playback::Playback;
use crate::session::Session;
use crate::session::open::Start;

/// A run of its own, beside the lesson's; cheap to copy.
#[derive(Clone, Copy)]
pub(crate) struct Counted {
    steps: StoredValue<Vec<Step>>,
    /// How it goes.
    pub(crate) session: Session,
    /// Whether somebody has asked for it.
    pub(crate) has_begun: RwSignal<bool>,
}

impl Counted {
    pub(crate) fn new(script: Script) -> Self {
        let steps = StoredValue::new(script.steps.clone());
        Self { steps, session: Session::new("", script), has_begun: RwSignal::new(false) }
    }

    /// Plays all of it.
    pub(crate) fn begin(self) {
        self.has_begun.set(true);
        let up_to = self.steps.with_value(Vec::len);
        self.session.start(Start { up_to, ..Start::default() });
    }

    /// What `count` makes of the log so far, anew with each event.
    pub(crate) fn count<T: PartialEq + Send + Sync + 'static>(
        self,
        count: fn(&[Step], &Playback) -> Vec<T>,
    ) -> Memo<Vec<T>> {
        Memo::new(move |_| {
            self.steps.with_value(|steps| self.session.playback.with(|log| count(steps, log)))
        })
    }
}

/// The events of the steps, each with the place of its step.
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
