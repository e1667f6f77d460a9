//! How a lab stands at one point of its log.
//!
//! Times are in ms since 1970 by the real clock: what an object keeps by its own moved
//! clock has been put right by its offset, so that it can be compared with the time of
//! an event.

use std::sync::Arc;

use protocol::apiserver::ApiServer;
use protocol::ids::{Label, NodeId};
use protocol::rules::Preset;
use protocol::server::LockServer;
use protocol::trace::{TraceEvent, TraceKind};

use super::client::{Belief, Client, Majority};
use super::lookup::position;
use super::message::Message;
use super::object::{Lease, Object, State};

/// How a lab stands.
#[derive(Clone, Debug, PartialEq)]
pub struct Snapshot {
    /// How many events have happened.
    pub cursor: usize,
    /// The time of the last of them, which never runs backwards.
    pub at_ms: u64,
    /// The event to look at.
    pub spotlight: Option<Arc<TraceEvent>>,
    /// Clients in the order in which they appeared.
    pub clients: Vec<Client>,
    /// Objects in the order in which they were added. They are copied on write, so checkpoints share
    /// the objects that did not change.
    pub objects: Vec<Arc<Object>>,
    /// Objects that run on one machine, as the lesson has it.
    pub machines: Vec<Vec<NodeId>>,
    /// Messages under way, and the last finished one between each two nodes.
    pub messages: Vec<Message>,
    /// What the spotlighted event broke, one sentence each.
    pub broken: Vec<String>,
    pub(super) preset: Preset,
    /// The objects that have crashed and not restarted.
    pub(super) crashed: Vec<NodeId>,
    /// Somebody has asked for something: what is set up before is no event to look at.
    pub(super) has_begun: bool,
    /// What all accounts were opened with, together.
    pub(super) opened_with: i64,
}

/// Of the transactions that are over, so many are worth a place.
const OVER_SHOWN: usize = 3;

impl Snapshot {
    /// What there is to see among many: of the transactions that are over, only the last ones.
    pub fn latest(&self) -> Self {
        let is_over = |object: &Object| matches!(&object.state, State::Transaction(transaction) if transaction.phase.is_over());
        let n_over = self.objects.iter().filter(|object| is_over(object)).count();
        let mut n_to_hide = n_over.saturating_sub(OVER_SHOWN);
        let mut latest = self.clone();
        latest.objects.retain(|object| {
            if n_to_hide == 0 || !is_over(object) {
                return true;
            }
            n_to_hide -= 1;
            latest.messages.retain(|one| one.from != object.node && one.to != object.node);
            false
        });
        latest
    }

    /// Nothing has happened.
    pub(super) fn new(preset: Preset) -> Self {
        Self {
            cursor: 0,
            at_ms: 0,
            spotlight: None,
            clients: Vec::new(),
            objects: Vec::new(),
            machines: Vec::new(),
            messages: Vec::new(),
            broken: Vec::new(),
            preset,
            crashed: Vec::new(),
            has_begun: false,
            opened_with: 0,
        }
    }

    /// Whether somebody has asked for something, or a step has begun.
    pub fn has_begun(&self) -> bool {
        self.has_begun
    }

    /// The lease authorities.
    pub fn leases(&self) -> impl Iterator<Item = &Lease> {
        self.objects.iter().filter_map(|object| lease_of(object))
    }

    /// The object with this node.
    pub fn object(&self, node: &NodeId) -> Option<&Object> {
        Some(&self.objects[position(&self.objects, |object| object.node == *node)?])
    }

    /// The object with this node, copied first if another scene shares it.
    pub(super) fn object_mut(&mut self, node: &NodeId) -> Option<&mut Object> {
        let index = position(&self.objects, |object| object.node == *node)?;
        Some(Arc::make_mut(&mut self.objects[index]))
    }

    /// The lease with this node.
    pub fn lease(&self, node: &NodeId) -> Option<&Lease> {
        lease_of(self.object(node)?)
    }

    /// The client with this node.
    pub fn client(&self, node: &NodeId) -> Option<&Client> {
        self.clients.iter().find(|client| client.node == *node)
    }

    /// Whether what a client believes is so, at this time.
    pub fn is_true(&self, client: &NodeId, belief: &Belief, now_ms: u64) -> bool {
        if let Some(server) = self.object(&belief.lease).and_then(Object::record_of::<ApiServer>) {
            // Nobody grants it: it is true for as long as its own name stands there, and its time runs.
            let leads = server.leads(client.name(), belief.token.get());
            return leads && now_ms <= belief.until_ms;
        }
        self.lease(&belief.lease).is_some_and(|lease| {
            lease.token == belief.token.get()
                && lease.holder_at(now_ms).is_some_and(|holder| holder.as_str() == client.name())
        })
    }

    /// Whether most lock servers keep their lock for this value, each by its own clock.
    pub fn has_majority(&self, majority: &Majority, now_ms: u64) -> bool {
        let holds = |object: &&Arc<Object>| {
            let clock_ms = now_ms.saturating_add_signed(object.condition.clock_offset_ms);
            let record = object.record_of::<LockServer>();
            let held = record.and_then(|record| record.held_at(clock_ms));
            held.is_some_and(|held| held.value == majority.value)
        };
        self.objects.iter().filter(holds).count() as u64 * 2 > majority.n_servers
    }

    /// The message that the spotlighted event belongs to.
    pub fn spotlit_message(&self) -> Option<&Message> {
        let id = self.spotlight.as_ref()?.request.as_ref()?;
        self.messages.iter().find(|message| message.id == *id)
    }

    /// Whether the spotlighted event is the one with which this message arrived.
    pub fn is_arrival_of(&self, message: &Message) -> bool {
        message.arrived_at.is_some_and(|arrived| arrived + 1 == self.cursor)
    }

    /// The nodes that the spotlighted event concerns; empty when it concerns all.
    pub fn spotlit_nodes(&self) -> Vec<NodeId> {
        let Some(event) = &self.spotlight else { return Vec::new() };
        if event.node == NodeId::Lab {
            return Vec::new();
        }
        let mut nodes = vec![event.node.clone()];
        if let Some(message) = self.spotlit_message() {
            nodes.extend([message.from.clone(), message.to.clone()]);
        }
        nodes.extend(names_in(event));
        nodes.dedup();
        nodes
    }
}

fn lease_of(object: &Object) -> Option<&Lease> {
    if let State::Lease(lease) = &object.state { Some(lease) } else { None }
}

/// The clients that an event at an object names.
fn names_in(event: &TraceEvent) -> Vec<NodeId> {
    let holder: Option<&Label> = match &event.kind {
        TraceKind::LeaseGranted { holder, .. }
        | TraceKind::LeaseRenewed { holder, .. }
        | TraceKind::LeaseExpired { holder, .. }
        | TraceKind::LeaseReleased { holder, .. }
        | TraceKind::WaiterQueued { holder, .. }
        | TraceKind::WaiterTimedOut { holder } => Some(holder),
        _ => None,
    };
    holder.map(|holder| NodeId::Client(holder.clone())).into_iter().collect()
}
