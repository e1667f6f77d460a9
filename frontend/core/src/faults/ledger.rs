//! A holder's requests to a resource. As in a real client, each write is computed from a read.

use lessons::script::{Term, Value};
use protocol::fence::{FencedResource, Guard, Store};
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::TraceKind;

use super::lab::is_healthy;
use super::{Experiment, Lab};
use crate::playback::{Object, Resource, State};
use crate::wording::is_money;

/// The first value of a key that has none.
const OPENING_VALUE: i64 = 100;
const DEPOSIT: i64 = 20;
const DEBIT: i64 = -5;

/// The key that a resource's card shows, under one lease.
pub(super) struct Ledger<'a> {
    lab: &'a Lab<'a>,
    node: NodeId,
    /// `None` if the experiment must add the resource.
    object: Option<(&'a Object, &'a Resource)>,
    key: &'a str,
    lease: &'a NodeId,
}

impl<'a> Ledger<'a> {
    /// Returns `None` if a fault affects the resource, or if it would reject a claim.
    pub(super) fn existing(
        lab: &'a Lab<'a>,
        object: &'a Object,
        lease: &'a NodeId,
    ) -> Option<Self> {
        let State::Resource(state) = &object.state else { return None };
        let record = object.record_of::<FencedResource>();
        let awaits_recovery =
            record.is_some_and(|record| record.n_losses > 0 && record.marks.is_empty());
        let key = state.last_write.as_ref().map_or("balance", |(key, _)| key);
        let ledger =
            Self { lab, node: object.node.clone(), object: Some((object, state)), key, lease };
        (is_healthy(object) && !awaits_recovery).then_some(ledger)
    }

    pub(super) fn added(lab: &'a Lab<'a>, lease: &'a NodeId) -> Option<Self> {
        let names = ["ledger", "store", "books"].map(String::from);
        let node = lab.new_object(ObjectKind::Resource, names)?;
        Some(Self { lab, node, object: None, key: "balance", lease })
    }

    fn stored(&self) -> Option<i64> {
        let (_, state) = self.object?;
        state.values.iter().find(|stored| stored.key == self.key).map(|stored| stored.value)
    }

    fn guard(&self) -> Guard {
        self.object.map_or(Guard::AtLeast, |(_, state)| state.guard)
    }

    /// Whether the resource would accept a read and a write with `token`.
    pub(super) fn admits(&self, token: u64) -> bool {
        let Some((object, state)) = self.object else { return true };
        let scopes = [format!("lease/{}", self.lease.name()), format!("key/{}", self.key)];
        let mut fences = state.fences.iter().filter(|fence| scopes.contains(&fence.scope));
        fences.all(|fence| match state.guard {
            Guard::None if !object.is_on("fence_reads") => true,
            Guard::Strict => token > fence.high_water_mark,
            _ => token >= fence.high_water_mark,
        })
    }

    /// Whether the key's first value would use up a token, because each allows only one write.
    pub(super) fn opening_spends_token(&self) -> bool {
        self.guard() == Guard::Strict && self.stored().is_none()
    }

    /// Does what a correct holder does before it computes a write: it claims if it must, and reads.
    pub(super) fn read(&self, experiment: &mut Experiment, holder: &NodeId) {
        let (name, key, lease) = (self.node.name(), self.key, self.lease_option());
        if self.guard() == Guard::Claimed {
            experiment.require(holder, format!("claim {name}{lease}"), "claimed");
        }
        if self.stored().is_none() && !std::mem::replace(&mut experiment.has_opened_ledger, true) {
            if self.object.is_none() {
                experiment.nodes.push(self.node.clone());
                experiment.push(format!("rules {name} repaired guard=at_least fence_reads=off"));
            }
            let opening = format!("write {name} {key}={OPENING_VALUE}{lease}");
            experiment.require(holder, opening, "applied");
        }
        experiment.require(holder, format!("read {name} {key}{lease}"), "value");
    }

    /// The value that `client` has read, if it has sent no write since.
    pub(super) fn pending_read(&self, client: &NodeId) -> Option<i64> {
        let mut reads = self.lab.state.client(client)?.reads.iter();
        // A script remembers one value per key, whichever resource it came from.
        let read =
            reads.rfind(|read| read.key == self.key).filter(|read| read.resource == self.node)?;
        let later = self.lab.log.slice(read.index..self.lab.log.len());
        let is_spent = later.filter(|event| event.node == *client).any(|event| match &event.kind {
            TraceKind::RequestSent { to, operation, .. } => {
                *to == self.node && operation == "write"
            }
            TraceKind::ReplyDropped { from } => *from == self.node,
            _ => false,
        });
        read.value.filter(|_| !is_spent)
    }

    /// The write of a holder that has just read.
    pub(super) fn deposit(&self, holder: &NodeId) -> String {
        self.write(holder, self.stored(), DEPOSIT)
    }

    /// The write of a client that read `value` before it lost the lease. Without a value, it reads in
    /// the same experiment.
    pub(super) fn late_debit(&self, client: &NodeId, value: Option<i64>) -> String {
        self.write(client, value.or(self.stored()), DEBIT)
    }

    fn write(&self, client: &NodeId, read: Option<i64>, amount: i64) -> String {
        let (name, key, lease) = (self.node.name(), self.key, self.lease_option());
        let change = if is_money(key) { amount } else { 1 };
        let operand = format!("{}.{key}", client.name());
        // An expression cannot name a client or a key that contains a hyphen.
        let value = match Value::parse(&operand).as_ref().map(|value| &value.terms[..]) {
            Ok([(_, Term::Read(_, parsed))]) if parsed.as_str() == key => {
                format!("{operand}{change:+}")
            }
            _ => (read.unwrap_or(OPENING_VALUE) + change).to_string(),
        };
        // A bucket checks no token, so its clients rely on conditional writes.
        let is_bucket = self.object.is_some_and(|(_, state)| state.store == Store::Bucket);
        format!("write {name} {key}={value}{lease}{}", if is_bucket { " if=read" } else { "" })
    }

    /// Names the lease, unless it is the script's only one.
    fn lease_option(&self) -> String {
        match self.lab.script.cast.only_lease() {
            Some(_) => String::new(),
            None => format!(" lease={}", self.lease.name()),
        }
    }
}
