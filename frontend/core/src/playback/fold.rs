//! Applies one event to a snapshot.

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{TraceEvent, TraceKind};

use super::client::{Activity, Belief, Client, Majority, ReadValue};
use super::entry::Entry;
use super::message::{Message, Phase};
use super::object::Object;
use super::rejection::rejection_outcome;
use super::snapshot::Snapshot;

/// A client's outcome for a rejected request. The transaction itself may well have committed.
const RETRY_REJECTED: &str = "retry rejected";

impl Snapshot {
    /// Advances the snapshot by one event.
    pub(super) fn apply(&mut self, entry: &Entry) {
        let event = &entry.event;
        let index = self.cursor;
        self.cursor += 1;
        self.at_ms = self.at_ms.max(event.at_ms);
        let begins_step = event.kind.step().is_some();
        self.has_begun |= begins_step || matches!(event.kind, TraceKind::RequestSent { .. });
        // A step marker has nothing to show, so the previous event stays highlighted.
        if !begins_step {
            self.spotlight = self.has_begun.then(|| event.clone());
        }
        self.messages.retain(|message| !is_stale(message, index));
        if let TraceKind::AccountOpened { balance } = event.kind {
            self.opening_total += balance;
        }
        match &event.node {
            NodeId::Lab => self.apply_lab(event),
            NodeId::Client(_) => self.apply_client(index, event),
            NodeId::Object(..) => {
                self.apply_object(index, entry);
                let is_handled = self.apply_untraced_call(index, event);
                if !is_handled && !self.apply_rpc(index, event) {
                    self.apply_arrival(index, event);
                }
                self.update_unsent();
            }
        }
    }

    fn apply_lab(&mut self, event: &TraceEvent) {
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
            self.objects.push(Object::new(node.clone(), *kind, self.preset).into());
        }
    }

    fn client_mut(&mut self, node: &NodeId) -> &mut Client {
        let position = self.clients.iter().position(|client| client.node == *node);
        let position = position.unwrap_or_else(|| {
            self.add_client(node.clone());
            self.clients.len() - 1
        });
        &mut self.clients[position]
    }

    pub(super) fn add_client(&mut self, node: NodeId) {
        self.clients.push(Client::new(node));
    }

    fn apply_client(&mut self, index: usize, event: &TraceEvent) {
        let node = &event.node;
        let at_ms = event.at_ms;
        let client = self.client_mut(node);
        match &event.kind {
            TraceKind::RequestSent { to, asked, .. } => {
                client.activity = Activity::Waiting { on: to.clone() };
                let token = asked.as_ref().and_then(|params| params.token);
                client.sent_token = token.filter(|token| token.get() > 0).or(client.sent_token);
            }
            TraceKind::ReplyReceived { from, outcome, .. }
            | TraceKind::ReplyFailed { from, reason: outcome } => {
                client.activity = Activity::Idle;
                if from.object_kind() == Some(ObjectKind::Transaction) {
                    let has_reply = matches!(event.kind, TraceKind::ReplyReceived { .. });
                    let outcome = match (has_reply, outcome.as_str()) {
                        (false, _) => "unknown".to_owned(),
                        (true, "refused") => RETRY_REJECTED.to_owned(),
                        (true, outcome) => outcome.replace('_', " "),
                    };
                    client.record_outcome(from, outcome, index);
                }
            }
            TraceKind::ClientPaused => client.activity = Activity::Paused { since_ms: at_ms },
            TraceKind::ClientResumed { .. } => client.activity = Activity::Idle,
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
            TraceKind::BeliefLost { lease, reason, .. } => {
                // Under its next lease, the client would seem to have read these values again.
                if reason == "released" {
                    client.reads.clear();
                }
                client.beliefs.retain(|belief| belief.lease != *lease);
            }
            _ => {}
        }
        self.apply_lock_response(index, event);
        self.apply_message(index, event);
        self.update_activity(node);
    }

    /// With a single lock server, its response tells the client whether it has the lock. Only a Redlock
    /// client logs that conclusion.
    fn apply_lock_response(&mut self, index: usize, event: &TraceEvent) {
        let TraceKind::ReplyReceived { from, outcome, .. } = &event.kind else { return };
        let mut servers = self.objects.iter().filter(|object| object.kind == ObjectKind::Server);
        let (Some(server), None) = (servers.next(), servers.next()) else { return };
        let majority = match outcome.as_str() {
            _ if server.node != *from => return,
            "locked" => server.lock_of(event.node.name()).map(|value| Majority {
                value: value.clone(),
                n_locked: 1,
                n_servers: 1,
                index,
            }),
            "unlocked" | "not_yours" => None,
            _ => return,
        };
        self.client_mut(&event.node).majority = majority;
    }

    /// Marks an idle client as waiting if it has a request in flight, as it may after a pause or
    /// after another request has ended.
    fn update_activity(&mut self, node: &NodeId) {
        let open = self.messages.iter().find(|message| message.from == *node && !message.is_over());
        let on = open.map(|message| message.to.clone());
        let client = self.client_mut(node);
        if let (Activity::Idle, Some(on)) = (&client.activity, on) {
            client.activity = Activity::Waiting { on };
        }
    }

    fn apply_message(&mut self, index: usize, event: &TraceEvent) {
        let Some(id) = &event.request else { return };
        if let TraceKind::RequestSent { to, operation, .. } = &event.kind {
            self.add_object(to);
            let route = (event.node.clone(), to.clone());
            let sent = Message::sent(id.clone(), route, operation, index);
            self.add_message(Message {
                params: event.kind.request_params().unwrap_or_default(),
                ..sent
            });
            return;
        }
        let Some(message) = self.messages.iter_mut().find(|message| message.id == *id) else {
            return;
        };
        message.changed_at = index;
        match &event.kind {
            TraceKind::RequestDropped { .. } => message.phase = Phase::RequestLost,
            TraceKind::RequestDelayed { delay_ms, .. } => message.phase = Phase::Delayed(*delay_ms),
            TraceKind::ReplyDropped { .. } => message.phase = Phase::ReplyLost,
            TraceKind::ReplyFailed { reason, .. } => message.phase = Phase::Failed(reason.clone()),
            TraceKind::ReplyReceived { outcome, .. } => {
                message.phase = Phase::Answered(outcome.clone());
            }
            _ => {}
        }
    }

    /// Adds a message, replacing finished ones with the same sender and recipient.
    pub(super) fn add_message(&mut self, message: Message) {
        self.messages.retain(|existing| {
            let is_same_route = existing.from == message.from && existing.to == message.to;
            existing.id != message.id && !(existing.is_over() && is_same_route)
        });
        self.messages.push(message);
    }

    /// Updates the request that caused an object's event.
    fn apply_arrival(&mut self, index: usize, event: &TraceEvent) {
        let Some(id) = &event.request else { return };
        let Some(message) = self.messages.iter_mut().find(|message| message.id == *id) else {
            return;
        };
        message.changed_at = index;
        match rejection_outcome(&event.kind) {
            Some(outcome) => {
                message.rejected = true;
                message.phase = Phase::Rejected(outcome);
            }
            // An object may keep working after it has replied. The request stays finished.
            None if matches!(message.phase, Phase::Rejected(_) | Phase::Answered(_)) => {}
            None => message.phase = Phase::Handled,
        }
        let sender = message.from.clone();
        match &event.kind {
            TraceKind::ValueRead { key, value, version, .. } => {
                let resource = event.node.clone();
                let (key, value, version) = (key.to_string(), *value, *version);
                let reads = &mut self.client_mut(&sender).reads;
                reads.retain(|read| read.key != key || read.resource != resource);
                reads.push(ReadValue { resource, key, value, version, index });
            }
            // Playback pauses here, with the rejection drawn as if it had reached the client.
            TraceKind::RunRefused { .. } => {
                let label = RETRY_REJECTED.to_owned();
                self.client_mut(&sender).record_outcome(&event.node, label, index);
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

/// A finished message stays visible for this many events.
const LINGER_EVENTS: usize = 8;

fn is_stale(message: &Message, index: usize) -> bool {
    message.is_over() && index.saturating_sub(message.changed_at) > LINGER_EVENTS
}
