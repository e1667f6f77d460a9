//! The state from which experiments are planned.

use lessons::focus::Focus;
use lessons::script::{Declarations, Script};
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{DeliveryMode, TraceKind};

use super::Experiment;
use crate::playback::verdict::Promise;
use crate::playback::{Client, Object, Playback, Snapshot};

/// A lab after its latest event.
pub struct Lab<'a> {
    pub(super) log: &'a Playback,
    pub(super) script: &'a Script,
    pub(super) variant: &'a str,
    pub(super) state: Snapshot,
    pub(super) now_ms: u64,
    /// Whether the diagram shows the inside of one shard, and so can draw only its crashes.
    pub(super) shows_anatomy: bool,
    /// What the diagram draws. A lesson's other objects belong to its other steps.
    staged: Snapshot,
}

impl<'a> Lab<'a> {
    /// `step` is the ID of the open step.
    pub fn new(
        log: &'a Playback,
        script: &'a Script,
        variant: &'a str,
        focus: &Focus,
        step: Option<&str>,
        now_ms: u64,
    ) -> Self {
        let state = log.snapshot_at(log.len());
        let mut staged = state.clone();
        log.stage(&mut staged, step, &focus.steps_of(variant));
        Self { log, script, variant, state, now_ms, shows_anatomy: focus.shows_anatomy, staged }
    }

    /// The objects that have a place in the diagram, including those of the scenario's later steps.
    pub(super) fn placed(&self, kind: ObjectKind) -> impl Iterator<Item = &Object> {
        self.staged.objects.iter().map(AsRef::as_ref).filter(move |object| object.kind == kind)
    }

    /// The objects that the diagram draws.
    pub(super) fn shown(&self) -> impl Iterator<Item = &Object> {
        self.staged.objects.iter().map(AsRef::as_ref).filter(|object: &&Object| {
            !self.staged.emphasis.upcoming.contains(&object.node)
                && (!self.shows_anatomy || object.kind == ObjectKind::Shard)
        })
    }

    /// The drawn objects of one kind that no fault affects.
    pub(super) fn healthy(&self, kind: ObjectKind) -> impl Iterator<Item = &Object> {
        self.shown().filter(move |object| object.kind == kind && is_healthy(object))
    }

    /// The clients that commands can control.
    pub(super) fn clients(&self) -> impl Iterator<Item = &Client> {
        self.state.clients.iter().filter(|client| !client.is_untraced)
    }

    /// A client other than `except`: a running one, or else a paused one, or else a new one.
    pub(super) fn client(&self, except: Option<&NodeId>) -> Option<NodeId> {
        let others = self.clients().filter(|client| Some(&client.node) != except);
        if let Some(client) = others.min_by_key(|client| client.is_paused()) {
            return Some(client.node.clone());
        }
        let is_free = |name: &String| self.is_free(name) && except.map(NodeId::name) != Some(name);
        Some(NodeId::Client(('A'..='Z').map(String::from).find(is_free)?.try_into().ok()?))
    }

    /// A new object with the first of `names` that is free.
    pub(super) fn new_object(
        &self,
        kind: ObjectKind,
        names: impl IntoIterator<Item = String>,
    ) -> Option<NodeId> {
        Some(NodeId::Object(
            kind,
            names.into_iter().find(|name| self.is_free(name))?.try_into().ok()?,
        ))
    }

    /// A node as the diagram names it, for a sentence.
    pub(super) fn name(&self, node: &NodeId) -> String {
        self.staged.emphasis.names.phrase(node)
    }

    fn is_free(&self, name: &str) -> bool {
        !is_declared(&self.script.cast, name) && self.nodes().all(|node| node.name() != name)
    }

    fn nodes(&self) -> impl Iterator<Item = &NodeId> {
        let objects = self.state.objects.iter().map(|object| &object.node);
        self.clients().map(|client| &client.node).chain(objects)
    }

    /// An idempotency key that no earlier experiment has used.
    pub(super) fn new_key(&self) -> String {
        format!("k{}", self.log.steps().len() + 1)
    }

    /// An experiment without commands.
    pub(super) fn begin(&self) -> Experiment {
        let paused = self.clients().filter(|client| client.is_paused());
        Experiment {
            nodes: self.nodes().cloned().collect(),
            paused: paused.map(|client| client.node.clone()).collect(),
            ..Experiment::default()
        }
    }

    /// Whether messages between objects wait for the learner to deliver them.
    pub(super) fn is_delivery_manual(&self) -> bool {
        let mode = self.log.events().rev().find_map(|event| match event.kind {
            TraceKind::DeliverySet { mode } => Some(mode),
            _ => None,
        });
        mode == Some(DeliveryMode::Manual)
    }

    /// Switches manual delivery off, which sends the messages that it holds.
    pub(super) fn deliver_held_messages(&self, experiment: &mut Experiment) {
        if self.is_delivery_manual() {
            experiment.push("delivery auto".to_owned());
            experiment.settle();
        }
    }

    /// Crashes an object, which stays down.
    pub(super) fn crash(&self, object: &Object) -> Experiment {
        let mut experiment = self.begin();
        experiment.push(format!("crash {} at now and stay down", object.node.name()));
        let title = format!("Crash {}", self.name(&object.node));
        experiment.promising(Promise::Crash, title, "It keeps its storage and loses its memory.")
    }
}

pub(super) fn is_healthy(object: &Object) -> bool {
    !object.host.is_down() && !object.host.will_crash && !has_lasting_fault(object)
}

/// The log does not say when a fault with a count ends, so such a fault is assumed to be used up.
pub(super) fn has_lasting_fault(object: &Object) -> bool {
    object.host.faults.iter().any(|fault| fault.times.is_none())
}

pub(super) fn is_declared(declared: &Declarations, name: &str) -> bool {
    declared.clients.iter().any(|client| client.as_str() == name)
        || declared.objects.iter().any(|object| object.name() == name)
}
