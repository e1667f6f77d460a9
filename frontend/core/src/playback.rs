//! A lab's event log, and the lab's state at any position in it.
//!
//! A [`Playback`] is append-only. Every view is a function of the log and a cursor: `cursor` events
//! have happened, and event `cursor - 1` is the current one. [`Playback::snapshot_at`] replays from
//! the nearest checkpoint, so seeking applies fewer than [`CHECKPOINT_EVERY`] events, however long
//! the log is.
//!
//! This module has no reactive types, no clock and no protocol logic. It only folds events.

use std::sync::Arc;

use protocol::ids::{Label, NodeId, ObjectKind};
use protocol::invariant::{Checkers, Invariant, RuleHistory, Violation};
use protocol::rules::{Preset, RulesUpdate};
use protocol::trace::{TraceEvent, TraceKind};
use script::{ClientCommand, Command, Script};

pub mod call;
pub(crate) mod cause;
mod client;
mod consequences;
mod emphasis;
pub mod explanation;
pub(crate) mod history;
mod host_state;
mod entry;
mod fold;
pub(crate) mod intervals;
mod lookup;
pub mod money;
mod names;
mod object;
mod own_script;
mod pace;
pub mod snapshot;
mod staging;
mod status;
mod steps;
mod timing;
mod tracker;
pub(crate) mod trip;
pub mod transfer;
pub mod verdict;

pub use client::{Activity, Client};
pub use emphasis::{Consequence, Emphasis, Tone};
pub use host_state::HostState;
pub(crate) use host_state::{is_partition, is_storage_loss};
pub use money::Money;
pub use names::{Badge, Names};
pub use object::{Lease, Object, Resource, State, Transaction};
pub use protocol::trace::Code;
pub use snapshot::Snapshot;
pub use status::Status;
pub use steps::{EDITED_ID_PREFIX, RESENDER};

use consequences::Consequences;
use entry::Entry;
use intervals::Intervals;
pub use steps::StepSpan;
use timing::Timing;
use tracker::Tracker;
use trip::{Fate, Loss, Trip};
use verdict::Findings;

/// The number of events between checkpoints.
pub(crate) const CHECKPOINT_EVERY: usize = 64;

/// An append-only event log with checkpoints for seeking.
#[derive(Clone, Debug)]
pub struct Playback {
    entries: Vec<Entry>,
    checkpoints: Vec<Snapshot>,
    latest: Snapshot,
    timings: Vec<Timing>,
    tracker: Tracker,
    steps: Vec<StepSpan>,
    intervals: Intervals,
    checkers: Checkers,
    /// The checkers' violations, without a reordering that another one says more about.
    violations: Vec<Violation>,
    findings: Findings,
    consequences: Consequences,
    relevant_invariants: Vec<(Invariant, usize)>,
}

impl Default for Playback {
    fn default() -> Self {
        Self::new(Preset::Repaired)
    }
}

impl Playback {
    /// Creates an empty log for a lab whose objects start with `preset`'s rules.
    pub fn new(preset: Preset) -> Self {
        let empty = Snapshot::new(preset);
        Self {
            entries: Vec::new(),
            checkpoints: vec![empty.clone()],
            latest: empty,
            timings: Vec::new(),
            tracker: Tracker::default(),
            steps: Vec::new(),
            intervals: Intervals::default(),
            checkers: Checkers::new(),
            violations: Vec::new(),
            findings: Findings::default(),
            consequences: Consequences::default(),
            relevant_invariants: Vec::new(),
        }
    }

    /// Creates an empty log whose initial snapshot has the variant's clients, objects and rules.
    pub fn for_script(script: &Script, variant: &str) -> Self {
        let mut log = Self::new(script.preset(variant));
        log.checkers =
            Checkers::with(&script.named_invariants(variant)).with_judge(script.judge(variant));
        let lines = script.setup.iter().chain(script.steps_of(variant).flat_map(|it| &it.lines));
        for line in lines.filter(|line| line.only.includes(variant)) {
            if let Command::Client { action, .. } = &line.command
                && let ClientCommand::Write { resource, is_conditional: true, .. } = action
            {
                log.latest.compared.push(NodeId::Object(ObjectKind::Resource, resource.clone()));
            }
        }
        log.with_cast(&script.declarations.objects)
            .with_clients(&script.declarations.clients)
            .with_objects(script.initial_objects(variant))
            .with_rules(script.initial_rules(variant))
            .with_host_groups(script.colocations_of(variant))
    }

    /// The initial rules of the lab's objects.
    pub fn preset(&self) -> Preset {
        self.latest.preset
    }

    /// Announces the objects that a scenario will use, which decides how they are named.
    pub fn with_cast(mut self, objects: &[NodeId]) -> Self {
        self.latest.emphasis.names.declare(objects);
        self.checkpoints = vec![self.latest.clone()];
        self
    }

    /// The names, without those that a lesson gives in its steps.
    pub fn names(&self) -> &Names {
        &self.latest.emphasis.names
    }

    /// Adds clients to the initial snapshot, in the given order.
    pub fn with_clients(mut self, clients: &[Label]) -> Self {
        for name in clients {
            self.latest.add_client(NodeId::Client(name.clone()));
        }
        self.checkpoints = vec![self.latest.clone()];
        self
    }

    /// Applies rule updates to the initial snapshot, so that the diagram is correct before the
    /// script's setup has run.
    pub(crate) fn with_rules<'a>(
        mut self,
        rules: impl IntoIterator<Item = (&'a NodeId, &'a RulesUpdate)>,
    ) -> Self {
        for (node, update) in rules {
            if let Some(object) = self.latest.object_mut(node) {
                object.reset_with_rules(update);
            }
        }
        self.checkpoints = vec![self.latest.clone()];
        self
    }

    /// Adds objects to the initial snapshot.
    pub(crate) fn with_objects<'a>(
        mut self,
        objects: impl IntoIterator<Item = &'a NodeId>,
    ) -> Self {
        for object in objects {
            self.latest.add_object(object);
        }
        self.checkpoints = vec![self.latest.clone()];
        self
    }

    /// Sets the groups of objects that share a host.
    pub(crate) fn with_host_groups<'a>(
        mut self,
        groups: impl Iterator<Item = &'a [NodeId]>,
    ) -> Self {
        self.latest.host_groups = groups.map(<[NodeId]>::to_vec).collect();
        self.checkpoints = vec![self.latest.clone()];
        self
    }

    /// Adds a node to every snapshot, as if it had been declared from the start.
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

    /// Builds a playback from a complete log.
    pub(crate) fn from_events(
        preset: Preset,
        events: impl IntoIterator<Item = TraceEvent>,
    ) -> Self {
        let mut playback = Self::new(preset);
        events.into_iter().for_each(|event| playback.push(event));
        playback
    }

    /// A copy that has only the first `n_events`.
    pub fn prefix(&self, n_events: usize) -> Self {
        self.prefix_checking(n_events, self.requested_invariants())
    }

    /// The invariants that are checked only because the script names them.
    pub(crate) fn requested_invariants(&self) -> &[Invariant] {
        self.checkers.requested()
    }

    /// The same run, as if its script had named these `invariants`.
    pub(crate) fn checking(self, invariants: &[Invariant]) -> Self {
        let is_changed = invariants.iter().any(|it| it.is_on_request());
        if is_changed { self.prefix_checking(self.len(), invariants) } else { self }
    }

    fn prefix_checking(&self, n_events: usize, invariants: &[Invariant]) -> Self {
        let initial = self.checkpoints[0].clone();
        let mut prefix =
            Self { checkpoints: vec![initial.clone()], latest: initial, ..Self::default() };
        prefix.checkers = Checkers::with(invariants).with_judge(self.checkers.judge());
        self.entries.iter().take(n_events).for_each(|entry| prefix.push(Arc::clone(&entry.event)));
        prefix
    }

    /// Appends the next event of the log.
    pub fn push(&mut self, event: impl Into<Arc<TraceEvent>>) {
        let event = event.into();
        let trip = self.tracker.observe(&self.entries, &self.latest, &event);
        let entry = Entry::new(event, trip);
        self.latest.apply(&entry);
        steps::observe(&mut self.steps, self.entries.len(), &entry.event);
        self.observe(&entry);
        self.entries.push(entry);
        if self.entries.len().is_multiple_of(CHECKPOINT_EVERY) {
            self.checkpoints.push(self.latest.clone());
        }
    }

    /// Updates everything that is derived from the log. `self.latest` already includes `event`.
    fn observe(&mut self, entry: &Entry) {
        let (position, event) = (self.entries.len(), entry.event.as_ref());
        self.timings.push(Timing::of(event, &self.latest));
        self.intervals.observe(position, event, &self.latest);
        let n_earlier = self.violations.len();
        self.check_invariants(event);
        let violations = &self.violations[n_earlier..];
        self.findings.observe(position, event, violations, &self.checkers, &self.latest);
        let findings = self.findings.all();
        self.consequences.observe(position, event, findings, &self.checkers, &self.latest);
        let violated = violations.iter().map(|violation| violation.invariant);
        for invariant in violated.chain(self.checkers.relevant()).chain(self.checkers.suspects()) {
            if !self.relevant_invariants.iter().any(|(known, _)| *known == invariant) {
                self.relevant_invariants.push((invariant, position));
                self.relevant_invariants.sort_unstable();
            }
        }
    }

    fn check_invariants(&mut self, event: &TraceEvent) {
        let n_earlier = self.checkers.violations().len();
        self.checkers.observe(event);
        let found = &self.checkers.violations()[n_earlier..];
        let is_alone = found.iter().filter(|it| it.breach.is_none()).count() == 1;
        let shown =
            found.iter().filter(|it| is_alone || it.invariant != Invariant::NoReorderedWrite);
        self.violations.extend(shown.cloned());
    }

    /// The judge of this log.
    pub(crate) fn checkers(&self) -> &Checkers {
        &self.checkers
    }

    /// Whether a client has updated a value again after a lost response, without an idempotency key.
    pub(crate) fn has_possible_retry(&self) -> bool {
        self.checkers.suspects().next().is_some()
    }

    /// The number of events, which is also the largest cursor.
    #[allow(clippy::len_without_is_empty, reason = "callers use it as a cursor")]
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// The event at a zero-based index.
    pub fn event(&self, index: usize) -> Option<&TraceEvent> {
        self.entries.get(index).map(|entry| entry.event.as_ref())
    }

    /// The event at an index that was taken from this log.
    pub fn at(&self, index: usize) -> &TraceEvent {
        &self.entries[index].event
    }

    /// The last match before the event at `index`, at the same node.
    pub(crate) fn previous(
        &self,
        index: usize,
        matches: impl Fn(&TraceKind) -> bool,
    ) -> Option<usize> {
        (0..index)
            .rfind(|at| self.at(*at).node == self.at(index).node && matches(&self.at(*at).kind))
    }

    /// Whether the event at `index` drops a message because its sender has forgotten the transaction.
    pub(crate) fn is_withdrawal(&self, index: usize) -> bool {
        self.trip(index).is_some_and(|trip| trip.fate == Fate::Lost(index, Loss::Withdrawn))
    }

    /// The copy of a message that the event at `index` belongs to, as it stands after that event.
    pub(crate) fn trip(&self, index: usize) -> Option<&Trip> {
        self.entries.get(index)?.trip.as_ref()
    }

    /// Like [`Self::event`], but returns a shared pointer.
    pub(crate) fn shared_event(&self, index: usize) -> Option<Arc<TraceEvent>> {
        self.entries.get(index).map(|entry| entry.event.clone())
    }

    /// All events in order.
    pub fn events(&self) -> impl DoubleEndedIterator<Item = &TraceEvent> + ExactSizeIterator {
        self.entries.iter().map(|entry| entry.event.as_ref())
    }

    /// The index of the event with sequence number `seq`.
    pub fn index_of_seq(&self, seq: u64) -> Option<usize> {
        self.entries.binary_search_by_key(&seq, |entry| entry.event.seq).ok()
    }

    /// The lab's state after the first `cursor` events.
    pub fn snapshot_at(&self, cursor: usize) -> Snapshot {
        let cursor = cursor.min(self.entries.len());
        let mut snapshot = self.fold_to(cursor);
        let verdict = self.verdict(cursor);
        snapshot.emphasis.consequences = self.consequences(&verdict);
        snapshot.emphasis.verdict_start = verdict.events.start;
        snapshot.emphasis.unbalanced_earlier = self.unbalanced_earlier(&verdict);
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

    /// The diagram's bars, and the events that raised a fence.
    pub(crate) fn intervals(&self) -> &Intervals {
        &self.intervals
    }

    /// All invariant violations, in log order.
    pub fn violations(&self) -> &[Violation] {
        &self.violations
    }

    /// The rules that the run's script has stated.
    pub(crate) fn stated_rules(&self) -> &[RuleHistory] {
        self.checkers.stated_rules()
    }

    /// Whether the event with sequence number `seq` violated an invariant.
    pub fn has_violation_at(&self, seq: u64) -> bool {
        self.violations().binary_search_by_key(&seq, |violation| violation.seq).is_ok()
    }

    /// Whether the event is a rejection or violates an invariant. Lessons highlight these events.
    pub fn is_decisive(&self, index: usize) -> bool {
        self.event(index).is_some_and(|event| {
            event.kind.rejection().is_some() || self.has_violation_at(event.seq)
        })
    }

    /// Where playback pauses after playing to `cursor`.
    ///
    /// Pauses on the last decisive event if only its reply and `BeliefLost` events follow it.
    /// Otherwise returns `cursor`.
    pub fn pause_position(&self, cursor: usize) -> usize {
        let mut replied_to = None;
        for n in (1..=cursor.min(self.len())).rev() {
            let Some(event) = self.event(n - 1) else { break };
            if self.is_decisive(n - 1) {
                let is_same_request =
                    replied_to.is_none_or(|request| event.request.as_ref() == Some(request));
                return if is_same_request { n } else { cursor };
            }
            match (&event.kind, &event.request) {
                (TraceKind::BeliefLost { .. }, _) => {}
                (TraceKind::ReplyReceived { .. }, Some(request)) if replied_to.is_none() => {
                    replied_to = Some(request);
                }
                _ => break,
            }
        }
        cursor
    }

    /// The cursor after the response, if `cursor` is between a request's effect and its response.
    /// The diagram has then drawn the whole call, so the caller's line has run, and a job has moved on.
    pub fn after_response(&self, cursor: usize) -> usize {
        let effect = cursor.checked_sub(1).and_then(|index| self.event(index));
        let request = effect.filter(|it| !it.node.is_client()).and_then(|it| it.request.as_ref());
        let is_response = self.event(cursor).is_some_and(|next| {
            matches!(next.kind, TraceKind::ReplyReceived { .. }) && next.request.as_ref() == request
        });
        let cursor = cursor + usize::from(is_response);
        self.after_job_move(cursor).unwrap_or(cursor)
    }

    /// The cursor after the move that a job makes on the response before `cursor`, if there is one.
    fn after_job_move(&self, cursor: usize) -> Option<usize> {
        let is_belief = |index: &usize| {
            matches!(
                self.at(*index).kind,
                TraceKind::BeliefGained { .. } | TraceKind::BeliefLost { .. }
            )
        };
        let previous = (0..cursor.min(self.len())).rfind(|index| !is_belief(index))?;
        let next = (cursor..self.len()).find(|index| !is_belief(index))?;
        let is_move = matches!(&self.at(next).kind, TraceKind::JobMoved { state, .. } if state.input.is_some());
        (is_move && matches!(self.at(previous).kind, TraceKind::ReplyReceived { .. }))
            .then_some(next + 1)
    }

    /// The invariants that apply to this log, in [`Invariant::ALL`] order, each with the index of
    /// the first relevant event.
    pub fn relevant_invariants(&self) -> Vec<(Invariant, usize)> {
        self.relevant_invariants.clone()
    }
}

#[cfg(test)]
mod tests;
