//! The subset of the Kubernetes API server that leader election needs: a store for Lease objects.
//!
//! Candidates elect the leader using their own clocks. A candidate that sees a lease unchanged for
//! its full duration writes its own identity into it. The server's clock plays no part. The Worker
//! translates these responses to the Kubernetes wire format.
//!
//! Invariant (all rules on): an update applies only if it is based on the stored version. All
//! leases share one counter, so a version is never reused, even after a lease is deleted.

use serde::Serialize;
use strum::IntoStaticStr;

use crate::ids::ObjectKind;
use crate::json::{DeserializeTagged, macro_rules_derive};
use crate::machine::{Effect, Effects, Machine};
use crate::rules::switches;
use crate::trace::{DecidedBy, TraceKind, decided};

mod record;
mod request;
#[cfg(test)]
mod tests;

pub use record::{ApiserverRecord, Leader, Lease, LeaseSpec};
pub(crate) use request::name_error;
pub use request::{DeleteLease, GetLease, LEASE_NAME_LENGTH_MAX, ListLeases, PutLease};

/// The maximum number of leases per server.
pub const LEASES_MAX: usize = 64;
/// The name of the server that leader election clients reach. Scripts can use other names.
pub const NAME: &str = "kubernetes";

/// The archive key of the lease that was deleted at `version`. Keys sort by version. The entry is
/// `[version, lease]` as JSON, from which a watch reports the deletion.
pub fn tombstone_key(version: u64) -> String {
    format!("{version:020}")
}

switches! {
    /// The API server's safety rules.
    ApiserverRules {
        /// An update must carry the current version (optimistic concurrency control). Off: two
        /// candidates that read the same expired lease both acquire it.
        check_version: true,
    }
}

/// An input to the server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ApiserverInput {
    /// Reads a lease.
    Get(GetLease),
    /// Lists leases.
    List(ListLeases),
    /// Creates or updates a lease.
    Put(PutLease),
    /// Deletes a lease.
    Delete(DeleteLease),
    /// The alarm fired. A no-op, because the server has no deadlines.
    Tick,
}

/// A response from the server.
#[macro_rules_derive(DeserializeTagged!)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum ApiserverReply {
    /// The lease was found.
    Found {
        /// The stored lease.
        lease: Box<Lease>,
    },
    /// The list of leases.
    Listed {
        /// The latest resource version assigned.
        version: u64,
        /// The leases, sorted by namespace and name.
        leases: Vec<Lease>,
    },
    /// The lease does not exist.
    Missing,
    /// The lease was created or updated.
    Stored {
        /// The stored lease.
        lease: Box<Lease>,
        /// Whether this request created the lease.
        is_new: bool,
    },
    /// A lease with this name already exists.
    Exists,
    /// The lease has changed since the version in the request.
    Conflict {
        /// The current version.
        current: u64,
    },
    /// The update is missing the resource version that it is based on.
    VersionNeeded,
    /// The lease was deleted.
    Deleted,
    /// The server has reached its limit of leases.
    Full {
        /// The maximum number of leases.
        leases_max: u64,
    },
}

/// The API server's state machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ApiServer {
    record: ApiserverRecord,
    rules: ApiserverRules,
}

impl Machine for ApiServer {
    type Record = ApiserverRecord;
    type Rules = ApiserverRules;
    type Memory = ();
    type Input = ApiserverInput;
    type Reply = ApiserverReply;

    const KIND: ObjectKind = ObjectKind::Apiserver;
    const HAS_ALARM: bool = false;

    fn restore(record: Option<ApiserverRecord>, rules: ApiserverRules) -> Self {
        Self { record: record.unwrap_or_default(), rules }
    }

    fn record(&self) -> &ApiserverRecord {
        &self.record
    }

    fn rules(&self) -> ApiserverRules {
        self.rules
    }

    fn set_rules(&mut self, rules: ApiserverRules) {
        self.rules = rules;
    }

    fn tick() -> ApiserverInput {
        ApiserverInput::Tick
    }

    fn step(&mut self, now_ms: u64, input: ApiserverInput, effects: &mut Effects<Self>) {
        let reply = match input {
            // Reads are not logged: clients poll every few seconds and would flood the event log.
            ApiserverInput::Get(GetLease { namespace, name }) => {
                let lease = self.record.lease(&namespace, &name).cloned();
                lease.map_or(ApiserverReply::Missing, |lease| ApiserverReply::Found {
                    lease: Box::new(lease),
                })
            }
            ApiserverInput::List(ListLeases { namespace }) => {
                let is_in_namespace = |lease: &&Lease| {
                    namespace.as_ref().is_none_or(|wanted| *wanted == lease.namespace)
                };
                let leases = self.record.leases.iter().filter(is_in_namespace).cloned().collect();
                ApiserverReply::Listed { version: self.record.version, leases }
            }
            ApiserverInput::Put(put) => self.put(now_ms, put, effects),
            ApiserverInput::Delete(delete) => self.delete(&delete, effects),
            ApiserverInput::Tick => return,
        };
        effects.push(Effect::Reply(reply));
    }

    fn next_deadline(&self) -> Option<u64> {
        None
    }
}

impl ApiServer {
    fn put(&mut self, now_ms: u64, put: PutLease, effects: &mut Effects<Self>) -> ApiserverReply {
        let old = self.record.lease(&put.namespace, &put.name).cloned();
        if let Err((reply, decided_by)) = self.admit(old.as_ref(), &put) {
            effects.push(Effect::Log(rejection_event(old.as_ref(), &put, &reply), decided_by));
            return reply;
        }
        if old.is_none() && self.record.leases.len() >= LEASES_MAX {
            return ApiserverReply::Full { leases_max: LEASES_MAX as u64 };
        }
        let is_new = old.is_none();
        let mut lease =
            old.clone().unwrap_or_else(|| Lease::new(&put, self.record.version + 1, now_ms));
        (lease.spec, lease.labels, lease.annotations) = (*put.spec, put.labels, put.annotations);
        // As in Kubernetes, a no-op update writes nothing and keeps the version.
        if old.as_ref() == Some(&lease) {
            return ApiserverReply::Stored { lease: Box::new(lease), is_new };
        }
        self.record.version += 1;
        lease.version = self.record.version;
        let previous_holder = old.as_ref().and_then(Lease::holder);
        let since = self.record.record_leader(previous_holder, &lease);
        self.record.store(lease.clone());
        let stored = TraceKind::ElectionStored {
            lease: lease.full_name(),
            holder: lease.holder().map(ToOwned::to_owned),
            version: lease.version,
            since,
            lasts_ms: lease.duration_ms(),
            transitions: u64::from(lease.spec.lease_transitions.unwrap_or(0)),
        };
        effects.push(Effect::Persist(self.record.clone()));
        effects.push(Effect::Log(stored, decided!("check_version")));
        ApiserverReply::Stored { lease: Box::new(lease), is_new }
    }

    /// Checks a write's version precondition, as the real API server does.
    fn admit(
        &self,
        old: Option<&Lease>,
        put: &PutLease,
    ) -> Result<(), (ApiserverReply, Option<DecidedBy>)> {
        let Some(old) = old else { return Ok(()) };
        let base_version = put.version.map(crate::ids::Count::get);
        if base_version == Some(0) {
            return Err((ApiserverReply::Exists, decided!("one_of_each_name")));
        }
        if !self.rules.check_version || base_version == Some(old.version) {
            return Ok(());
        }
        Err(match base_version {
            None => (ApiserverReply::VersionNeeded, decided!("check_version")),
            Some(_) => {
                (ApiserverReply::Conflict { current: old.version }, decided!("check_version"))
            }
        })
    }

    fn delete(&mut self, delete: &DeleteLease, effects: &mut Effects<Self>) -> ApiserverReply {
        let DeleteLease { namespace, name, version } = delete;
        let Some(old) = self.record.lease(namespace, name).cloned() else {
            return ApiserverReply::Missing;
        };
        if version.is_some_and(|version| version.get() != old.version) && self.rules.check_version {
            return ApiserverReply::Conflict { current: old.version };
        }
        self.record.version += 1;
        self.record.leases.retain(|lease| *lease != old);
        let deleted = TraceKind::ElectionDeleted { lease: old.full_name() };
        effects.push(Effect::Persist(self.record.clone()));
        let entry = serde_json::to_string(&(self.record.version, old)).unwrap_or_default();
        effects.push(Effect::Archive { key: tombstone_key(self.record.version), entry });
        effects.push(Effect::Log(deleted, None));
        ApiserverReply::Deleted
    }
}

fn rejection_event(old: Option<&Lease>, put: &PutLease, reply: &ApiserverReply) -> TraceKind {
    let outcome: &'static str = reply.into();
    TraceKind::ElectionRefused {
        lease: record::full_name(&put.namespace, &put.name),
        candidate: put.spec.holder_identity.clone().filter(|holder| !holder.is_empty()),
        leader: old.and_then(Lease::holder).map(ToOwned::to_owned),
        presented: put.version.map_or(0, crate::ids::Count::get),
        current: old.map_or(0, |old| old.version),
        outcome: outcome.into(),
    }
}
