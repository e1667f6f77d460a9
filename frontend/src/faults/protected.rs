//! The work that a holder does under a lease: a write to a resource, or else a transfer.

use protocol::fence::Guard;
use protocol::ids::{NodeId, ObjectKind};

use super::lab::is_healthy;
use super::transfer::Transfer;
use super::{Experiment, Lab};
use crate::playback::{ReadValue, Resource, State};
use crate::wording::is_money;

/// Stands in for the value of a key that has none.
const INITIAL_VALUE: i64 = 100;

/// What a lease protects.
pub(super) enum Protected<'a> {
    /// A resource has no state if the experiment must add it.
    Resource(NodeId, Option<&'a Resource>),
    Accounts(Transfer<'a>),
}

impl<'a> Protected<'a> {
    /// Returns `None` if a fault affects the resource.
    pub(super) fn find(lab: &'a Lab<'a>) -> Option<Self> {
        if let Some(object) = lab.placed(ObjectKind::Resource).next() {
            let State::Resource(state) = &object.state else { return None };
            return is_healthy(object).then(|| Self::Resource(object.node.clone(), Some(state)));
        }
        if lab.placed(ObjectKind::Account).nth(1).is_some() {
            return Transfer::new(lab).map(Self::Accounts);
        }
        let names = ["ledger", "store", "books"].map(String::from);
        Some(Self::Resource(lab.new_object(ObjectKind::Resource, names)?, None))
    }

    /// Has the current holder of `lease` do its work.
    pub(super) fn update(
        &self,
        lab: &Lab<'_>,
        experiment: &mut Experiment,
        holder: &NodeId,
        lease: &NodeId,
    ) -> Option<()> {
        match self {
            Self::Resource(node, state) => {
                let write = Write::new(lab, node, *state, lease);
                write.prepare(lab, experiment, holder);
                experiment.send(holder, write.fresh());
                Some(())
            }
            Self::Accounts(transfer) => transfer.run_under(experiment, holder, lease),
        }
    }

    /// Ends `experiment` with the work of a client that has lost `lease`.
    pub(super) fn update_late(
        &self,
        lab: &Lab<'_>,
        mut experiment: Experiment,
        client: &NodeId,
        lease: &NodeId,
        description: String,
    ) -> Option<Experiment> {
        let title = match self {
            Self::Resource(node, state) => {
                experiment.send(client, Write::new(lab, node, *state, lease).stale(lab, client));
                "Write with a stale token"
            }
            Self::Accounts(transfer) => {
                transfer.run_under(&mut experiment, client, lease)?;
                "Transfer with a stale token"
            }
        };
        Some(experiment.titled(title, description))
    }
}

/// A write to the key that the resource's card shows.
pub(super) struct Write<'a> {
    node: &'a NodeId,
    state: Option<&'a Resource>,
    key: &'a str,
    value: i64,
    /// Names the lease, if the script has several.
    lease_option: String,
}

impl<'a> Write<'a> {
    pub(super) fn new(
        lab: &Lab<'_>,
        node: &'a NodeId,
        state: Option<&'a Resource>,
        lease: &NodeId,
    ) -> Self {
        let key =
            state.and_then(|state| state.last_write.as_ref()).map_or("balance", |(key, _)| key);
        let stored = state.and_then(|state| state.values.iter().find(|stored| stored.key == key));
        let lease_option = match lab.script.cast.only_lease() {
            Some(_) => String::new(),
            None => format!(" lease={}", lease.name()),
        };
        Self {
            node,
            state,
            key,
            value: stored.map_or(INITIAL_VALUE, |stored| stored.value),
            lease_option,
        }
    }

    /// Does what a correct holder does before it writes.
    pub(super) fn prepare(&self, lab: &Lab<'_>, experiment: &mut Experiment, holder: &NodeId) {
        let Self { node, key, lease_option, .. } = self;
        let name = node.name();
        match self.state {
            None => {
                experiment.nodes.push((*node).clone());
                experiment
                    .commands
                    .insert(0, format!("rules {name} repaired guard=at_least fence_reads=off"));
            }
            Some(state) if state.guard == Guard::Claimed => {
                experiment.send(holder, format!("claim {name}{lease_option}"));
            }
            Some(_) => {}
        }
        // After an old read, a write without a new one would be a lost update.
        if self.last_read(lab, holder).is_some() {
            experiment.send(holder, format!("read {name} {key}{lease_option}"));
        }
    }

    fn last_read<'b>(&self, lab: &'b Lab<'_>, client: &NodeId) -> Option<&'b ReadValue> {
        let mut reads = lab.state.client(client)?.reads.iter();
        reads.find(|read| read.resource == *self.node && read.key == self.key)
    }

    /// The current holder's request.
    pub(super) fn fresh(&self) -> String {
        self.request(self.value + if is_money(self.key) { 20 } else { 1 })
    }

    /// A stale holder's request, which is based on an older value.
    fn stale(&self, lab: &Lab<'_>, client: &NodeId) -> String {
        let old = self.last_read(lab, client).and_then(|read| read.value);
        self.request((old.unwrap_or(self.value.min(INITIAL_VALUE)) - 5).max(0))
    }

    fn request(&self, value: i64) -> String {
        format!("write {} {}={value}{}", self.node.name(), self.key, self.lease_option)
    }
}
