//! An object's state at one position in the log.
//!
//! Most of it is in the durable record, which [`HostState`] holds for every kind of object.
//! [`State`] adds what the record omits or reports too late.

use protocol::ids::{NodeId, ObjectKind};
use protocol::object::ObjectType;
use protocol::rules::{Preset, RuleValue, RulesUpdate};
use protocol::trace::{ObjectRecord, TraceEvent};

use super::entry::Entry;
use super::host_state::{HostState, RuleList};

mod acceptor;
mod database;
mod lease;
mod resource;
mod server;
mod shard;
mod transaction;

pub(crate) use acceptor::Acceptor;
use database::Database;
pub use lease::Lease;
pub use resource::Resource;
use server::Server;
pub(crate) use shard::Shard;
pub use transaction::Transaction;

/// A Durable Object in a snapshot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Object {
    pub node: NodeId,
    /// The kind in `node`.
    pub kind: ObjectKind,
    /// The state common to all kinds.
    pub host: HostState,
    /// The state specific to this kind.
    pub state: State,
    /// The recipients of outgoing messages that a crash has kept from being sent.
    pub unsent: Vec<NodeId>,
}

/// The kind-specific part of an object's state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum State {
    /// A lease authority.
    Lease(Lease),
    /// A fenced resource.
    Resource(Resource),
    /// A shard coordinator.
    Shard(Shard),
    /// A transaction coordinator.
    Transaction(Transaction),
    /// A Paxos Commit acceptor.
    Acceptor(Acceptor),
    /// A lock server.
    Server(Server),
    /// A database.
    Database(Database),
    /// A kind whose whole state is in its record.
    RecordOnly,
}

impl Object {
    /// Creates an object with `preset`'s rules.
    pub(super) fn new(node: NodeId, kind: ObjectKind, preset: Preset) -> Self {
        Self::with_rules(node, kind, preset_rules(kind, preset))
    }

    fn with_rules(node: NodeId, kind: ObjectKind, rules: RuleList) -> Self {
        let state = match kind {
            ObjectKind::Lease => State::Lease(Lease::default()),
            ObjectKind::Resource => State::Resource(Resource::new(&rules)),
            ObjectKind::Shard => State::Shard(Shard::default()),
            ObjectKind::Transaction => State::Transaction(Transaction::default()),
            ObjectKind::Acceptor => State::Acceptor(Acceptor::default()),
            ObjectKind::Server => State::Server(Server::default()),
            ObjectKind::Database => State::Database(Database::default()),
            _ => State::RecordOnly,
        };
        Self { node, kind, host: HostState::new(rules), state, unsent: Vec::new() }
    }

    /// Resets the object to its initial state, with `update` applied to its rules.
    pub(super) fn reset_with_rules(&mut self, update: &RulesUpdate) {
        let preset = update.preset.map(|preset| preset_rules(self.kind, preset));
        let mut rules = preset.unwrap_or_else(|| self.host.rules.to_vec());
        for (rule, value) in &mut rules {
            if let Some(set) = update.set.get(rule) {
                value.clone_from(set);
            }
        }
        *self = Self::with_rules(self.node.clone(), self.kind, rules);
    }

    /// Whether the boolean rule named `rule` is enabled.
    pub fn is_on(&self, rule: &str) -> bool {
        let on =
            |(name, value): &(String, RuleValue)| name == rule && *value == RuleValue::Switch(true);
        self.host.rules.iter().any(on)
    }

    /// Whether this is a coordinator whose transaction has ended.
    pub(crate) fn is_finished(&self) -> bool {
        matches!(&self.state, State::Transaction(transaction) if transaction.phase.is_over())
    }

    /// The durable record, once there is one.
    pub fn record(&self) -> Option<&ObjectRecord> {
        self.host.record.as_deref()
    }

    /// The durable record, if the object runs state machine `M`.
    pub fn record_of<M: ObjectType>(&self) -> Option<&M::Record> {
        self.record().and_then(M::record_of)
    }

    /// Applies an event that this object emitted.
    pub(super) fn apply(&mut self, index: usize, entry: &Entry) {
        let offset_before_ms = self.host.clock_offset_ms;
        self.host.apply(index, entry);
        self.state.apply(index, &entry.event, offset_before_ms);
        if let Some(record) = entry.record.as_deref() {
            self.state.restore(record, self.host.clock_offset_ms);
        }
    }
}

impl State {
    fn apply(&mut self, index: usize, event: &TraceEvent, offset_before_ms: i64) {
        match self {
            Self::Lease(lease) => lease.apply(&event.kind, offset_before_ms),
            Self::Resource(resource) => resource.apply(index, event),
            Self::Shard(shard) => shard.apply(event),
            Self::Transaction(transaction) => transaction.apply(&event.kind),
            Self::Acceptor(acceptor) => acceptor.apply(&event.kind),
            Self::Server(server) => server.apply(event),
            Self::Database(database) => database.apply(index, event),
            Self::RecordOnly => {}
        }
    }

    /// Copies the persisted state from `record`.
    fn restore(&mut self, record: &ObjectRecord, clock_offset_ms: i64) {
        match (self, record) {
            (Self::Lease(lease), ObjectRecord::Lease(record)) => {
                lease.restore(record, clock_offset_ms);
            }
            (Self::Resource(resource), ObjectRecord::Resource(record)) => resource.restore(record),
            (Self::Shard(shard), ObjectRecord::Shard(record)) => shard.restore(record),
            (Self::Transaction(transaction), ObjectRecord::Transaction(record)) => {
                transaction.record.clone_from(record);
            }
            // Other kinds need only the record, which `HostState` holds. An object never writes a
            // record of another kind.
            _ => {}
        }
    }
}

fn preset_rules(kind: ObjectKind, preset: Preset) -> RuleList {
    let rules = protocol::object::rules(kind, preset).into_iter();
    rules.map(|(name, value)| (name.to_owned(), value)).collect()
}
