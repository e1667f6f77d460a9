//! The state from which experiments are planned.

use std::sync::Arc;

use lessons::lesson::{Lesson, Map, Picture, StepFocus};
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{DeliveryMode, ExperimentKind, TraceKind};
use script::{Colocation, Command, Script};

use super::experiment::{SideEffect, is_declared};
use super::routine::Routine;
use super::{Experiment, WAIT_MAX_MS};
use crate::engine::job::Operation;
use crate::engine::job::controller::TTL_MS;
use crate::engine::job::{Place, is_model_of};
use crate::playback::{Activity, Client, Code, Object, Playback, Snapshot};

/// A lab after its latest event.
#[derive(Clone)]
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
    /// The client's function that the lesson has shown most recently.
    listed: Option<Routine>,
    /// Whether that function is the one in the variant's model.
    runs_listed: bool,
    /// The open step, if the lab is a lesson's.
    step: Option<StepFocus>,
}

impl<'a> Lab<'a> {
    /// Whether the clients run jobs that do more than the course's update of a balance.
    pub(super) fn has_own_jobs(&self) -> bool {
        self.script.has_jobs(self.variant) && self.listed.is_none()
    }

    /// `step` is the ID of the open step.
    pub fn new(
        log: &'a Playback,
        script: &'a Script,
        variant: &'a str,
        lesson: &Lesson,
        step: Option<&str>,
        now_ms: u64,
    ) -> Self {
        let state = log.snapshot_at(log.len());
        let mut staged = state.clone();
        let steps = lesson.focus_of(variant);
        log.stage(&mut staged, step, &steps);
        let position = steps.iter().position(|it| Some(it.step.as_str()) == step).unwrap_or(0);
        let shown = (1..=position + 1).rev().flat_map(|step| lesson.listings_at(variant, step));
        let is_own = |listing: &&_| is_model_of(listing, script, variant);
        let mut listings = shown.chain(lesson.listings.iter().filter(is_own));
        let found = listings.find_map(|it| Some((Routine::of_listing(it)?, is_own(&it))));
        let (runs_listed, listed) = (matches!(found, Some((_, true))), found.map(|it| it.0));
        let step = steps.into_iter().nth(position).filter(|_| !variant.is_empty());
        Self {
            log,
            script,
            variant,
            state,
            now_ms,
            shows_anatomy: lesson.shows_anatomy,
            staged,
            listed,
            runs_listed,
            step,
        }
    }

    /// The lab as it would be if these nodes had no faults, and nothing else had changed.
    pub(super) fn without_faults_of(&self, nodes: &[&NodeId]) -> Self {
        let mut lab = self.clone();
        for snapshot in [&mut lab.state, &mut lab.staged] {
            for client in snapshot.clients.iter_mut().filter(|it| nodes.contains(&&it.node)) {
                client.activity = Activity::Idle;
            }
            for object in snapshot.objects.iter_mut().filter(|it| nodes.contains(&&it.node)) {
                let host = &mut Arc::make_mut(object).host;
                (host.crashed, host.faults) = (None, Vec::new());
            }
        }
        lab
    }

    pub(super) fn is_lesson(&self) -> bool {
        self.step.is_some()
    }

    pub(super) fn map(&self) -> Option<&Map> {
        match self.step.as_ref()?.picture.as_ref()? {
            Picture::Map(map) => Some(map),
            _ => None,
        }
    }

    fn fits_map(&self, node: &NodeId) -> bool {
        self.map().is_none_or(|map| map.places.iter().any(|place| place.node == *node))
    }

    /// Whether the lesson's clients could run `experiment`, and its map could show it.
    pub(super) fn can_host(&self, experiment: &Experiment) -> bool {
        // A slide shows code that the lab doesn't run yet.
        let is_scripted =
            self.step.as_ref().is_some_and(|step| step.has_scripted_clients || step.is_slide());
        let mut objects = experiment.actors.iter().filter(|node| !node.is_client());
        // A crash point would take down one object of a shared node, and spare the others.
        let fits = |node| self.fits_map(node) && self.shared_node(node).is_none();
        // In a lesson, only the learner ends a pause.
        let resumes = experiment.side_effects.iter().any(|it| matches!(it, SideEffect::Resumes(_)));
        (!is_scripted || experiment.actors.is_empty())
            && objects.all(fits)
            && !(resumes && self.is_lesson())
    }

    fn shared_node(&self, object: &NodeId) -> Option<&Colocation> {
        let mut all = self.script.colocations.iter().filter(|it| it.only.includes(self.variant));
        all.find(|machine| self.is_lesson() && machine.objects.contains(object))
    }

    /// The name of what crashes and restarts together with `object`, and its objects.
    pub(super) fn failure_domain(&self, object: &Object) -> (String, Vec<NodeId>) {
        match self.shared_node(&object.node) {
            Some(machine) => ("the shared node".to_owned(), machine.objects.clone()),
            None => (self.name(&object.node), vec![object.node.clone()]),
        }
    }

    /// The TTL of a lock that is not meant to expire. On real time, it must outlast the user's reading.
    pub(super) fn ttl_ms(&self) -> u64 {
        if self.script.holds_time { TTL_MS } else { 3_600_000 }
    }

    /// Whether a lock with this much time left will expire by itself during an experiment.
    pub(super) fn expires_soon(&self, left_ms: u64) -> bool {
        !self.script.holds_time && left_ms <= WAIT_MAX_MS
    }

    /// The objects that have a place in the diagram, including those of the scenario's later steps.
    pub(super) fn placed(&self, kind: ObjectKind) -> impl Iterator<Item = &Object> {
        self.staged.objects.iter().map(AsRef::as_ref).filter(move |object| object.kind == kind)
    }

    /// The objects that the diagram draws.
    pub(super) fn shown(&self) -> impl Iterator<Item = &Object> {
        self.staged.objects.iter().map(AsRef::as_ref).filter(|object: &&Object| {
            !self.staged.emphasis.upcoming.contains(&object.node)
                && self.fits_map(&object.node)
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

    /// A client other than `except`: a running one, or else a paused one, or else a new one
    /// in the sandbox.
    pub(super) fn client(&self, except: Option<&NodeId>) -> Option<NodeId> {
        self.client_where(|client| Some(client) != except)
    }

    /// Like [`Self::client`], among the clients that `fits` accepts.
    pub(super) fn client_where(&self, fits: impl Fn(&NodeId) -> bool) -> Option<NodeId> {
        let others = self.clients().filter(|client| fits(&client.node));
        if let Some(client) = others.min_by_key(|client| client.is_paused()) {
            return Some(client.node.clone());
        }
        // A lesson's story has no room for a stranger.
        if self.is_lesson() {
            return None;
        }
        let names = ('A'..='Z').map(String::from).filter(|name| self.is_free(name));
        names.filter_map(|name| name.try_into().ok().map(NodeId::Client)).find(fits)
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
        !is_declared(&self.script.declarations, name)
            && self.nodes().all(|node| node.name() != name)
    }

    fn nodes(&self) -> impl Iterator<Item = &NodeId> {
        let objects = self.state.objects.iter().map(|object| &object.node);
        self.clients().map(|client| &client.node).chain(objects)
    }

    /// The requests of the code that the lesson shows, if they include this one.
    pub(super) fn listed_with(&self, stage: Operation) -> Option<&Routine> {
        self.listed.as_ref().filter(|routine| routine.stages.contains(&stage))
    }

    /// The client's place in the code that the lesson shows, if it runs that code as its job.
    pub(super) fn job_of(&self, client: &NodeId) -> Option<Place<'a>> {
        let interpreter = self.script.interpreter(self.variant, client.name())?;
        self.runs_listed.then(|| Place::after(interpreter, self.log.slice(0..self.log.len())))
    }

    /// The next request of the job that `client` is in the middle of.
    pub(super) fn job_stage(&self, client: &NodeId) -> Option<Operation> {
        let (_, call) = self.job_of(client).filter(|it| it.is_working)?.next?;
        Operation::sending(&call.as_str().into())
    }

    /// The commands of `client` in the script's steps that have yet to run. In a lesson, those of the
    /// earlier steps follow, latest step first, so that a client keeps its role.
    pub(super) fn nearest_commands(&self, client: &NodeId) -> impl Iterator<Item = &Command> {
        let has_run = |id: &str| self.log.steps().iter().any(|span| span.id == id);
        let (earlier, later): (Vec<_>, Vec<_>) =
            self.script.steps_of(self.variant).partition(|step| has_run(&step.id));
        let steps = later.into_iter().chain(earlier.into_iter().rev().filter(|_| self.is_lesson()));
        let lines = steps.flat_map(|step| &step.lines).filter(|it| it.only.includes(self.variant));
        lines.map(|line| &line.command).filter(move |command| {
            matches!(command, Command::Client { client: own, .. } | Command::Job(own, _)
                if own.as_str() == client.name())
        })
    }

    /// The last request of `routine` that `client` has sent to one of `objects`, and whether a response
    /// has said that it succeeded.
    pub(super) fn last_request(
        &self,
        client: &NodeId,
        routine: &Routine,
        objects: &[&NodeId],
    ) -> Option<(Operation, bool)> {
        // The setup and earlier scenarios ran other code.
        let events = self.log.slice(self.staged.emphasis.scenario_start..self.log.len());
        let mut accepted = Vec::new();
        for event in events.rev().filter(|event| event.node == *client) {
            if let TraceKind::RequestSent { to, operation, .. } = &event.kind
                && let Some(stage) = Operation::sending(operation)
                && objects.contains(&to)
                && routine.stages.contains(&stage)
            {
                return Some((stage, accepted.contains(&&event.request)));
            }
            accepted.extend(Code::of(&event.kind).is_success().then_some(&event.request));
        }
        None
    }

    /// An experiment without commands.
    pub(super) fn begin(&self) -> Experiment {
        let paused = self.clients().filter(|client| client.is_paused());
        Experiment {
            key: format!("k{}", self.log.steps().len() + 1),
            ttl_ms: self.ttl_ms(),
            has_messages: !self.script.holds_time
                || self.placed(ObjectKind::Account).next().is_some(),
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
        let (name, nodes) = self.failure_domain(object);
        for node in
            nodes.iter().filter(|it| self.state.object(it).is_none_or(|it| !it.host.is_down()))
        {
            experiment.push(format!("crash {} at now and stay down", node.name()));
        }
        let title = format!("Crash {name}");
        experiment
            .promising(ExperimentKind::Crash, title, "It keeps its storage and loses its memory.")
            .on_card()
    }
}

pub(super) fn is_healthy(object: &Object) -> bool {
    !object.host.is_down() && !object.host.will_crash && !has_lasting_fault(object)
}

/// The log does not say when a fault with a count ends, so such a fault is assumed to be used up.
pub(super) fn has_lasting_fault(object: &Object) -> bool {
    object.host.faults.iter().any(|fault| fault.times.is_none())
}
