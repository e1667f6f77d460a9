//! An object of the lab as it stands at one point of the log.
//!
//! Most of what is shown of an object is in its durable record, which [`Condition`] keeps for
//! every kind. [`State`] is for what a record does not say, or says too late.

use protocol::ids::{NodeId, ObjectKind};
use protocol::object::Addressed;
use protocol::rules::{Preset, RuleValue, RulesUpdate};
use protocol::trace::{ObjectRecord, TraceEvent};

use super::entry::Entry;
use super::host_state::{Condition, RuleList};

mod acceptor;
mod lease;
mod resource;
mod shard;
mod transaction;

pub use acceptor::Acceptor;
pub use lease::Lease;
pub use resource::{Fence, Resource};
pub use shard::Shard;
pub use transaction::Transaction;

/// An object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Object {
    /// Its node.
    pub node: NodeId,
    /// Its kind, which the node says too.
    pub kind: ObjectKind,
    /// What every object has.
    pub condition: Condition,
    /// What is special to its kind.
    pub state: State,
    /// To whom letters are written that its crash has kept from leaving.
    pub unsent: Vec<NodeId>,
}

/// What is shown of an object apart from its condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum State {
    /// Of a lease authority.
    Lease(Lease),
    /// Of a fenced resource.
    Resource(Resource),
    /// Of a shard coordinator.
    Shard(Shard),
    /// Of a transaction's coordinator.
    Transaction(Transaction),
    /// Of an acceptor.
    Acceptor(Acceptor),
    /// Nothing that is not in the record.
    Recorded,
}

impl Object {
    /// A new object of this kind with the rules that a lab starts with.
    pub(super) fn new(node: NodeId, kind: ObjectKind, preset: Preset) -> Self {
        Self::under(node, kind, rules_of(kind, preset))
    }

    fn under(node: NodeId, kind: ObjectKind, rules: RuleList) -> Self {
        let state = match kind {
            ObjectKind::Lease => State::Lease(Lease::default()),
            ObjectKind::Resource => State::Resource(Resource::new(&rules)),
            ObjectKind::Shard => State::Shard(Shard::default()),
            ObjectKind::Transaction => State::Transaction(Transaction::default()),
            ObjectKind::Acceptor => State::Acceptor(Acceptor::default()),
            _ => State::Recorded,
        };
        Self { node, kind, condition: Condition::new(rules), state, unsent: Vec::new() }
    }

    /// A new one under other rules.
    pub(super) fn set_up(&mut self, update: &RulesUpdate) {
        let preset = update.preset.map(|preset| rules_of(self.kind, preset));
        let mut rules = preset.unwrap_or_else(|| self.condition.rules.to_vec());
        for (rule, value) in &mut rules {
            if let Some(set) = update.set.get(rule) {
                value.clone_from(set);
            }
        }
        *self = Self::under(self.node.clone(), self.kind, rules);
    }

    /// Whether a switch among its rules is on.
    pub fn is_on(&self, rule: &str) -> bool {
        let on =
            |(name, value): &(String, RuleValue)| name == rule && *value == RuleValue::Switch(true);
        self.condition.rules.iter().any(on)
    }

    /// The durable record, once there is one.
    pub fn record(&self) -> Option<&ObjectRecord> {
        self.condition.record.as_deref()
    }

    /// The same, of an object that runs this machine.
    pub fn record_of<M: Addressed>(&self) -> Option<&M::Record> {
        self.record().and_then(M::record_of)
    }

    /// Takes the next event at this object.
    pub(super) fn apply(&mut self, index: usize, entry: &Entry) {
        let offset_before_ms = self.condition.clock_offset_ms;
        self.condition.apply(index, entry);
        self.state.apply(index, &entry.event, offset_before_ms);
        if let Some(record) = entry.record.as_deref() {
            self.state.restore(record, self.condition.clock_offset_ms);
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
            Self::Recorded => {}
        }
    }

    /// Takes over what has been stored.
    fn restore(&mut self, record: &ObjectRecord, clock_offset_ms: i64) {
        match (self, record) {
            (Self::Lease(lease), ObjectRecord::Lease(record)) => {
                lease.restore(record, clock_offset_ms);
            }
            (Self::Resource(resource), ObjectRecord::Resource(record)) => resource.restore(record),
            (Self::Shard(shard), ObjectRecord::Shard(record)) => shard.restore(record),
            (Self::Transaction(own), ObjectRecord::Transaction(record)) => {
                own.record.clone_from(record);
            }
            // Nothing besides the record, which [`Condition`] has: an object writes records of
            // its own kind only.
            _ => {}
        }
    }
}

fn rules_of(kind: ObjectKind, preset: Preset) -> RuleList {
    let rules = protocol::object::rules(kind, preset).into_iter();
    rules.map(|(name, value)| (name.to_owned(), value)).collect()
}
