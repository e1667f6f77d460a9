//! The log of a lab, and what it looks like at any point of it.
//!
//! A [`Playback`] only grows. Every picture of the page is a function of it and a
//! cursor: `cursor` events have happened, and event `cursor - 1` is the one to look
//! at. [`Playback::scene_at`] starts from the nearest checkpoint, so that any cursor of
//! a log of ten thousand events is reached within [`CHECKPOINT_EVERY`] steps.
//!
//! Plain Rust: no reactive types, no clock. It knows no protocol rule; it repeats what
//! the events say.

use std::sync::Arc;

use protocol::ids::{Label, NodeId};
use protocol::invariant::{Checkers, Invariant, Violation};
use protocol::rules::{Preset, RulesUpdate};
use protocol::trace::{TraceEvent, TraceKind};

mod call;
mod client;
mod host_state;
mod entry;
mod fold;
mod rpc;
mod lookup;
pub mod message;
pub mod money;
mod object;
mod key_event;
pub mod rejection;
pub mod snapshot;
mod status;
pub mod tracks;

pub use client::{Activity, Client};
pub use host_state::Condition;
pub use message::{Message, Phase};
pub use money::Money;
pub use object::{Fence, Lease, Object, Resource, Shard, State, Transaction};
pub use snapshot::Snapshot;
pub use status::Status;

use entry::Entry;
use rejection::refusal;
use tracks::Tracks;

/// How many events lie between two checkpoints.
pub const CHECKPOINT_EVERY: usize = 64;

type Observe = fn(&mut Playback, &TraceEvent);

/// A log that grows, with what is needed to jump about in it.
#[derive(Clone, Debug)]
pub struct Playback {
    entries: Vec<Entry>,
    checkpoints: Vec<Snapshot>,
    latest: Snapshot,
    tracks: Tracks,
    /// Writes the tracks and checks the promises; nothing on a page that shows neither, and does
    /// not load that code.
    observe: Option<Observe>,
    checkers: Checkers,
    concerned: Vec<(Invariant, usize)>,
}

impl Default for Playback {
    fn default() -> Self {
        Self::new(Preset::Repaired)
    }
}

impl Playback {
    /// An empty log of a lab whose objects start with these rules.
    pub fn new(preset: Preset) -> Self {
        Self { observe: Some(Self::observe), ..Self::of_the_stage(preset) }
    }

    /// The same for a page that shows the stage, and neither lanes nor promises.
    pub fn of_the_stage(preset: Preset) -> Self {
        let empty = Snapshot::new(preset);
        Self {
            entries: Vec::new(),
            checkpoints: vec![empty.clone()],
            latest: empty,
            tracks: Tracks::default(),
            observe: None,
            checkers: Checkers::new(),
            concerned: Vec::new(),
        }
    }

    /// The rules that its lab's objects start with.
    pub fn preset(&self) -> Preset {
        self.latest.preset
    }

    /// The same with these clients on the stage, in this order, before they have done
    /// anything.
    pub fn with_clients(mut self, clients: &[Label]) -> Self {
        for name in clients {
            self.latest.add_client(NodeId::Client(name.clone()));
        }
        self.checkpoints = vec![self.latest.clone()];
        self
    }

    /// The same with its objects under these rules: what will be set up is on the stage already.
    pub fn with_rules<'a>(
        mut self,
        rules: impl IntoIterator<Item = (&'a NodeId, &'a RulesUpdate)>,
    ) -> Self {
        for (node, update) in rules {
            if let Some(object) = self.latest.object_mut(node) {
                object.set_up(update);
            }
        }
        self.checkpoints = vec![self.latest.clone()];
        self
    }

    /// The same with these objects beside them.
    pub fn with_objects<'a>(mut self, objects: impl IntoIterator<Item = &'a NodeId>) -> Self {
        for object in objects {
            self.latest.add_object(object);
        }
        self.checkpoints = vec![self.latest.clone()];
        self
    }

    /// The same with these objects on one machine each time.
    pub fn with_machines<'a>(mut self, machines: impl Iterator<Item = &'a [NodeId]>) -> Self {
        self.latest.machines = machines.map(<[NodeId]>::to_vec).collect();
        self.checkpoints = vec![self.latest.clone()];
        self
    }

    /// Somebody or something more takes part, and is on the stage as if it always had been.
    pub fn declare(&mut self, node: &NodeId) {
        for snapshot in self.checkpoints.iter_mut().chain([&mut self.latest]) {
            match node {
                NodeId::Client(_) if snapshot.client(node).is_none() => {
                    snapshot.add_client(node.clone())
                }
                NodeId::Client(_) | NodeId::Lab => {}
                NodeId::Object(..) => snapshot.add_object(node),
            }
        }
    }

    /// A whole log at once.
    #[cfg(test)]
    pub fn of(preset: Preset, events: impl IntoIterator<Item = TraceEvent>) -> Self {
        let mut playback = Self::new(preset);
        events.into_iter().for_each(|event| playback.push(event));
        playback
    }

    /// Appends the next event of the log.
    pub fn push(&mut self, event: impl Into<Arc<TraceEvent>>) {
        let entry = Entry::from(event.into());
        self.latest.apply(&entry);
        if let Some(observe) = self.observe {
            observe(self, &entry.event);
        }
        self.entries.push(entry);
        if self.entries.len().is_multiple_of(CHECKPOINT_EVERY) {
            self.checkpoints.push(self.latest.clone());
        }
    }

    /// Takes note of the next event, which the latest scene has in it already.
    fn observe(&mut self, event: &TraceEvent) {
        let position = self.entries.len();
        self.tracks.observe(position, event, &self.latest);
        self.checkers.observe(event);
        for invariant in self.checkers.concerned() {
            if !self.concerned.iter().any(|(known, _)| *known == invariant) {
                self.concerned.push((invariant, position));
            }
        }
    }

    /// How many events there are; also the last cursor.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// The event at this position, from 0.
    pub fn event(&self, index: usize) -> Option<&TraceEvent> {
        self.entries.get(index).map(|entry| entry.event.as_ref())
    }

    /// The same, to keep.
    pub fn shared_event(&self, index: usize) -> Option<Arc<TraceEvent>> {
        self.entries.get(index).map(|entry| entry.event.clone())
    }

    /// All events in order.
    pub fn events(&self) -> impl DoubleEndedIterator<Item = &TraceEvent> + ExactSizeIterator {
        self.entries.iter().map(|entry| entry.event.as_ref())
    }

    /// The position of the event with this number, if it is in the log.
    pub fn index_of_seq(&self, seq: u64) -> Option<usize> {
        self.entries.binary_search_by_key(&seq, |entry| entry.event.seq).ok()
    }

    /// How things stand after the first `cursor` events.
    pub fn snapshot_at(&self, cursor: usize) -> Snapshot {
        let cursor = cursor.min(self.entries.len());
        let mut snapshot = self.fold_to(cursor);
        let seq = snapshot.spotlight.as_ref().map(|event| event.seq);
        let broken = self.violations().iter().filter(|broken| Some(broken.seq) == seq);
        snapshot.broken = broken.map(|broken| broken.sentence.clone()).collect();
        snapshot
    }

    fn fold_to(&self, cursor: usize) -> Snapshot {
        if cursor == self.entries.len() {
            return self.latest.clone();
        }
        let nearest = (cursor / CHECKPOINT_EVERY).min(self.checkpoints.len() - 1);
        let mut snapshot = self.checkpoints[nearest].clone();
        for entry in &self.entries[nearest * CHECKPOINT_EVERY..cursor] {
            snapshot.apply(entry);
        }
        snapshot
    }

    /// What the lanes show.
    pub fn tracks(&self) -> &Tracks {
        &self.tracks
    }

    /// Everything broken, in the order of the log.
    pub fn violations(&self) -> &[Violation] {
        self.checkers.violations()
    }

    /// Whether the event with this number broke something.
    pub fn is_broken_at(&self, seq: u64) -> bool {
        self.violations().binary_search_by_key(&seq, |broken| broken.seq).is_ok()
    }

    /// Whether the event refuses something, or breaks an invariant: what a lesson is about.
    pub fn is_decisive(&self, index: usize) -> bool {
        self.event(index)
            .is_some_and(|event| refusal(&event.kind).is_some() || self.is_broken_at(event.seq))
    }

    /// Where to come to rest when everything up to `cursor` has been shown: on the refusal,
    /// or on the damage, if all that followed is its reply and a belief given up for it.
    pub fn rest(&self, cursor: usize) -> usize {
        let mut echoed = None;
        for n in (1..=cursor.min(self.len())).rev() {
            let Some(event) = self.event(n - 1) else { break };
            if self.is_decisive(n - 1) {
                let is_its_own =
                    echoed.is_none_or(|request| event.request.as_ref() == Some(request));
                return if is_its_own { n } else { cursor };
            }
            match (&event.kind, &event.request) {
                (TraceKind::BeliefLost { .. }, _) => {}
                (TraceKind::ReplyReceived { .. }, Some(request)) if echoed.is_none() => {
                    echoed = Some(request);
                }
                _ => break,
            }
        }
        cursor
    }

    /// The invariants that the log is about, each with the position of the first event
    /// that concerns it, in the order of [`Invariant::ALL`].
    pub fn concerned(&self) -> Vec<(Invariant, usize)> {
        let mut concerned = self.concerned.clone();
        concerned.sort_by_key(|(invariant, _)| *invariant);
        concerned
    }

    /// When the log began, in ms since 1970; 0 for an empty one.
    pub fn start_ms(&self) -> u64 {
        self.entries.first().map_or(0, |entry| entry.event.at_ms)
    }
}

#[cfg(test)]
mod tests;
