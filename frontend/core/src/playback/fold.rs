//! Applies one event to a snapshot.

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::JobTurn;
use protocol::trace::{TraceEvent, TraceKind, Verb};

use super::Code;
use super::client::{Activity, Belief, Client, Majority, ReadValue};
use super::entry::Entry;
use super::object::Object;
use super::snapshot::Snapshot;
use super::trip::{Fate, Trip};

/// A client's outcome for a rejected request. The transaction itself may well have committed.
const RETRY_REJECTED: &str = "retry rejected";

impl Snapshot {
    /// Advances the snapshot by one event.
    pub(super) fn apply(&mut self, entry: &Entry) {
        let event = &entry.event;
        let index = self.cursor;
        self.cursor += 1;
        self.skip_ms = self.clocks.observe(event);
        if self.skip_ms.is_some() {
            self.spotlight = Some(event.clone());
        }
        // A marker has no real timestamp, and changes nothing but its clock.
        if event.kind.is_time_marker() {
            return;
        }
        self.at_ms = self.at_ms.max(event.at_ms);
        if super::steps::is_edited(event) {
            self.resent_at = Some(index);
        }
        let begins_step = event.kind.step().is_some();
        self.has_begun |= begins_step || matches!(event.kind, TraceKind::RequestSent { .. });
        // A step marker has nothing to show, so the previous event stays highlighted.
        if !begins_step {
            self.spotlight = self.has_begun.then(|| event.clone());
        }
        if let Some(trip) = &entry.trip {
            self.add_object(&event.node);
            self.apply_trip(trip);
        }
        if let TraceKind::AccountOpened { balance } = event.kind {
            self.opening_total += balance;
        }
        match &event.node {
            NodeId::Lab => self.apply_lab(event),
            NodeId::Client(_) => self.apply_client(index, event),
            NodeId::Object(..) => {
                self.apply_object(index, entry);
                let message = entry.trip.as_ref().map(|trip| &trip.message);
                if message.is_none_or(|message| message.is_untraced) {
                    self.apply_untraced_call(event);
                }
                if let Some(sender) = message.and_then(|message| message.client()) {
                    self.apply_result(index, event, sender);
                }
                self.update_unsent();
            }
        }
    }

    fn apply_lab(&mut self, event: &TraceEvent) {
        self.emphasis.names.observe_values(&event.kind);
        if let TraceKind::ObjectAdded { object_kind, name } = &event.kind
            && let Ok(name) = name.as_str().try_into()
        {
            self.add_object(&NodeId::Object(*object_kind, name));
        }
    }

    pub(super) fn add_object(&mut self, node: &NodeId) {
        if let NodeId::Object(kind, _) = node
            && self.object(node).is_none()
        {
            self.emphasis.names.add(node);
            self.objects.push(Object::new(node.clone(), *kind, self.preset).into());
        }
    }

    pub(super) fn client_mut(&mut self, node: &NodeId) -> &mut Client {
        let position = self.clients.iter().position(|client| client.node == *node);
        let position = position.unwrap_or_else(|| {
            self.add_client(node.clone());
            self.clients.len() - 1
        });
        &mut self.clients[position]
    }

    pub(super) fn add_client(&mut self, node: NodeId) {
        self.emphasis.names.add(&node);
        self.clients.push(Client::new(node));
    }

    fn apply_client(&mut self, index: usize, event: &TraceEvent) {
        let node = &event.node;
        let at_ms = event.at_ms;
        let client = self.client_mut(node);
        client.has_new_grant = matches!(event.kind, TraceKind::ReplyReceived { .. })
            && Code::of(&event.kind) == Code::Granted;
        match &event.kind {
            TraceKind::RequestSent { to, params, operation, .. } => {
                // Under its next lease, the client would seem to have read these values again.
                if operation == Verb::Release {
                    client.reads.clear();
                }
                client.activity = Activity::Waiting { on: to.clone() };
                client.is_down = false;
                client.has_given_up &= operation != Verb::Acquire;
                client.sent_token =
                    params.token.filter(|token| token.get() > 0).or(client.sent_token);
            }
            TraceKind::ReplyReceived { from, outcome, .. }
            | TraceKind::ReplyFailed { from, reason: outcome } => {
                client.activity = Activity::Idle;
                let has_reply = matches!(event.kind, TraceKind::ReplyReceived { .. });
                client.receive(event.request.as_ref().filter(|_| has_reply));
                if from.object_kind() == Some(ObjectKind::Transaction) {
                    let outcome = match (has_reply, Code::of(&event.kind)) {
                        (false, _) => "no result".to_owned(),
                        (true, Code::Refused) => RETRY_REJECTED.to_owned(),
                        (true, _) => outcome.label(),
                    };
                    client.record_outcome(from, outcome, index);
                }
            }
            TraceKind::ClientPaused => client.activity = Activity::Paused { since_ms: at_ms },
            TraceKind::ClientResumed { .. } => client.activity = Activity::Idle,
            TraceKind::JobMoved { turn, state, .. } => {
                client.job = Some((**state).clone());
                client.is_down = *turn == JobTurn::Crashes;
                match turn {
                    JobTurn::Begins | JobTurn::Retries => client.reads.clear(),
                    JobTurn::Crashes => {
                        (client.beliefs, client.reads, client.majority) = Default::default();
                    }
                    JobTurn::Continues | JobTurn::Stops => {}
                }
            }
            TraceKind::ClockSet { offset_ms } => client.clock_offset_ms = *offset_ms,
            TraceKind::BeliefGained { lease, token, until_ms } => {
                client.sent_token = None;
                client.beliefs.retain(|belief| belief.lease != *lease);
                client.beliefs.push(Belief {
                    lease: lease.clone(),
                    token: *token,
                    until_ms: *until_ms,
                    gained_ms: at_ms,
                });
            }
            TraceKind::MajorityGained { value, n_locked, n_servers, .. } => {
                let (value, n_locked, n_servers) = (value.clone(), *n_locked, *n_servers);
                client.majority = Some(Majority { value, n_locked, n_servers, index });
            }
            TraceKind::MajorityMissed { .. } => client.majority = None,
            TraceKind::BeliefLost { lease, .. } => {
                client.has_given_up = true;
                client.beliefs.retain(|belief| belief.lease != *lease);
            }
            _ => {}
        }
        self.apply_lock_response(index, event);
        self.update_activity(node);
    }

    /// With a single lock server, its response tells the client whether it has the lock. Only a Redlock
    /// client logs that conclusion.
    fn apply_lock_response(&mut self, index: usize, event: &TraceEvent) {
        let TraceKind::ReplyReceived { from, .. } = &event.kind else { return };
        let mut servers = self.objects.iter().filter(|object| object.kind == ObjectKind::Server);
        let (Some(server), None) = (servers.next(), servers.next()) else { return };
        let majority = match Code::of(&event.kind) {
            _ if server.node != *from => return,
            Code::Locked => server.lock_of(event.node.name()).map(|value| Majority {
                value: value.clone(),
                n_locked: 1,
                n_servers: 1,
                index,
            }),
            Code::Unlocked | Code::NotYours => None,
            _ => return,
        };
        self.client_mut(&event.node).majority = majority;
    }

    /// Marks an idle client as waiting if it has a request in flight, as it may after a pause or
    /// after another request has ended.
    fn update_activity(&mut self, node: &NodeId) {
        let on = self.open_trips_from(node).next().map(|trip| trip.message.to.clone());
        let client = self.client_mut(node);
        if let (Activity::Idle, Some(on)) = (&client.activity, on) {
            client.activity = Activity::Waiting { on };
        }
    }

    /// The open trips that `node` has not given up on.
    pub(crate) fn open_trips_from(&self, node: &NodeId) -> impl Iterator<Item = &Trip> {
        let awaited = self.open_trips.iter().filter(|trip| !trip.is_abandoned);
        awaited.filter(move |trip| trip.message.from.as_ref() == Some(node))
    }

    fn apply_trip(&mut self, trip: &Trip) {
        self.add_object(&trip.message.to);
        // A message also replaces an earlier one with its ID, whose end the log cannot show.
        let is_same = |open: &Trip| open.copy == trip.copy && open.message.id == trip.message.id;
        match self.open_trips.iter_mut().find(|open| is_same(open)) {
            Some(open) => *open = trip.clone(),
            None => self.open_trips.push(trip.clone()),
        }
        self.open_trips.retain(Trip::is_open);
    }

    /// Records the messages still in each crashed object's outbox. They are sent on restart.
    fn update_unsent(&mut self) {
        for node in self.crashed.clone() {
            let is_due = |trip: &&Trip| trip.fate == Fate::InTransit && !trip.is_delayed;
            let due = self.open_trips_from(&node).filter(is_due);
            let unsent = due.map(|trip| trip.message.to.clone()).collect();
            if let Some(object) = self.object_mut(&node) {
                object.unsent = unsent;
            }
        }
    }

    /// Updates the client whose request caused an object's event.
    fn apply_result(&mut self, index: usize, event: &TraceEvent, sender: &NodeId) {
        match &event.kind {
            TraceKind::ValueRead { key, value, version, .. } => {
                let resource = event.node.clone();
                let (key, value, version) = (key.to_string(), *value, *version);
                let read = ReadValue { resource, key, value, version, index };
                let client = self.client_mut(sender);
                client.pending_read = event.request.clone().zip(Some(read));
                if client.is_untraced {
                    client.receive(event.request.as_ref());
                }
            }
            TraceKind::WriteRefused { .. }
                if Code::of(&event.kind) == Code::Changed
                    && !self.compared.contains(&event.node) =>
            {
                self.compared.push(event.node.clone());
            }
            // A client that has given up its lock is no stale holder while it waits for the response.
            TraceKind::LeaseReleased { token, .. } => {
                let beliefs = &mut self.client_mut(sender).beliefs;
                beliefs.retain(|belief| (&belief.lease, belief.token) != (&event.node, *token));
            }
            TraceKind::Unlocked { .. } => {
                let majority = self.client_mut(sender).majority.take();
                self.client_mut(sender).majority =
                    majority.filter(|own| self.has_majority(own, self.at_ms));
            }
            // Playback pauses here, with the rejection drawn as if it had reached the client.
            TraceKind::RunRefused { .. } => {
                let label = RETRY_REJECTED.to_owned();
                self.client_mut(sender).record_outcome(&event.node, label, index);
            }
            _ => {}
        }
    }

    fn apply_object(&mut self, index: usize, entry: &Entry) {
        let node = &entry.event.node;
        self.add_object(node);
        let Some(object) = self.object_mut(node) else { return };
        object.apply(index, entry);
        if object.host.crashed.is_none() {
            object.unsent.clear();
            self.crashed.retain(|crashed| crashed != node);
        } else if !self.crashed.contains(node) {
            self.crashed.push(node.clone());
        }
    }
}
