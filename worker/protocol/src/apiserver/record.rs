//! The API server's durable state: Lease objects and the history of leaders.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::PutLease;
use crate::ids::Label;
use crate::table::{
    Cell,
    ColumnType::{Integer, Text},
    Rows, TableSchema, Tabled,
};

/// How many recent leader changes are kept, to look up versions used as fencing tokens.
const LEADERS_MAX: usize = 64;

/// The lease duration that leader election clients use by default.
const DEFAULT_DURATION_S: u32 = 15;

/// The `spec` of a Kubernetes Lease.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LeaseSpec {
    /// The leader's identity; empty or absent if there is no leader.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub holder_identity: Option<String>,
    /// How long the lease lasts after a renewal, measured on each candidate's own clock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lease_duration_seconds: Option<u32>,
    /// When the lease was acquired, by the holder's clock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub acquire_time: Option<String>,
    /// When the lease was last renewed, by the holder's clock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub renew_time: Option<String>,
    /// The number of leader changes, maintained by the candidates.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lease_transitions: Option<u32>,
    /// Used by coordinated leader election. Stored but not interpreted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub strategy: Option<String>,
    /// Used by coordinated leader election. Stored but not interpreted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub preferred_holder: Option<String>,
}

/// A Kubernetes Lease object.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Lease {
    /// The lease's namespace.
    pub namespace: String,
    /// The lease's name.
    pub name: String,
    /// The resource version, which increases with each change.
    pub version: u64,
    /// The resource version at creation.
    pub made_version: u64,
    /// The creation time, by the server's clock.
    pub made_at_ms: u64,
    /// The fields that candidates write.
    pub spec: LeaseSpec,
    /// Kubernetes metadata. Stored but not interpreted.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, String>,
    /// Kubernetes metadata. Stored but not interpreted.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub annotations: BTreeMap<String, String>,
}

impl Lease {
    pub(super) fn new(put: &PutLease, made_version: u64, made_at_ms: u64) -> Self {
        let (namespace, name) = (put.namespace.clone(), put.name.clone());
        Self { namespace, name, made_version, made_at_ms, ..Self::default() }
    }

    /// The leader's identity, if there is a leader.
    pub fn holder(&self) -> Option<&str> {
        self.spec.holder_identity.as_deref().filter(|holder| !holder.is_empty())
    }

    /// The lease duration, in ms. If the spec omits it, assumes that the client uses the default.
    pub fn duration_ms(&self) -> u64 {
        u64::from(self.spec.lease_duration_seconds.unwrap_or(DEFAULT_DURATION_S)) * 1_000
    }

    /// `jobs`, or with its namespace `kube-system/jobs`.
    pub fn full_name(&self) -> String {
        full_name(&self.namespace, &self.name)
    }
}

pub(super) fn full_name(namespace: &str, name: &str) -> String {
    if namespace == "default" { name.to_owned() } else { format!("{namespace}/{name}") }
}

/// The start of a leader's term.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Leader {
    /// The resource version at which the term began.
    pub since: u64,
    /// The lease's full name.
    pub lease: String,
    /// The leader's identity.
    pub holder: String,
}

/// The durable state, which survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ApiserverRecord {
    /// The latest resource version assigned.
    pub version: u64,
    /// The leases, sorted by namespace and name.
    pub leases: Vec<Lease>,
    /// Recent leaders, oldest first.
    pub leaders: Vec<Leader>,
}

impl ApiserverRecord {
    /// Looks up a lease.
    pub fn lease(&self, namespace: &str, name: &str) -> Option<&Lease> {
        self.leases.iter().find(|lease| lease.namespace == namespace && lease.name == name)
    }

    /// Whether the client called `name` in the event log became leader at version `since` and still
    /// leads.
    pub fn leads(&self, name: &str, since: u64) -> bool {
        let Some(leader) = self.leaders.iter().find(|term| term.since == since) else {
            return false;
        };
        let lease = self.leases.iter().find(|lease| lease.full_name() == leader.lease);
        let latest = self.leaders.iter().rev().find(|term| term.lease == leader.lease);
        latest == Some(leader)
            && lease.and_then(Lease::holder) == Some(&*leader.holder)
            && Label::short_for(&leader.holder).is_some_and(|short| short.as_str() == name)
    }

    /// The lease's leader at `version`, if known. The namespace in `lease` is optional.
    pub fn leader_at(&self, lease: &str, version: u64) -> Option<&Leader> {
        let is_for_lease =
            |term: &&Leader| term.lease == lease || term.lease.rsplit('/').next() == Some(lease);
        let latest =
            self.leaders.iter().rev().filter(is_for_lease).find(|term| term.since <= version);
        latest.filter(|_| version <= self.version)
    }

    /// Records a leader change, if any. Returns the version at which the holder's term began, or 0
    /// if there is no holder.
    pub(super) fn record_leader(&mut self, previous_holder: Option<&str>, lease: &Lease) -> u64 {
        let Some(holder) = lease.holder() else { return 0 };
        let name = lease.full_name();
        let latest = self.leaders.iter().rev().find(|term| term.lease == name);
        if let Some(latest) = latest.filter(|_| previous_holder == Some(holder)) {
            return latest.since;
        }
        let leader = Leader { since: lease.version, lease: name, holder: holder.to_owned() };
        self.leaders.push(leader);
        if self.leaders.len() > LEADERS_MAX {
            self.leaders.remove(0);
        }
        lease.version
    }

    pub(super) fn store(&mut self, lease: Lease) {
        let key = |lease: &Lease| (lease.namespace.clone(), lease.name.clone());
        match self.leases.binary_search_by_key(&key(&lease), key) {
            Ok(index) => self.leases[index] = lease,
            Err(index) => self.leases.insert(index, lease),
        }
    }
}

/// Stores a nested value as JSON in one cell.
fn json<T: Serialize>(value: &T) -> Cell {
    serde_json::to_string(value).map_or(Cell::Null, Cell::Text)
}

fn from_json<T: Default + for<'a> Deserialize<'a>>(cell: &Cell) -> T {
    cell.as_text().and_then(|text| crate::json::from_str(text).ok()).unwrap_or_default()
}

impl Tabled for ApiserverRecord {
    const SCHEMA: &'static [TableSchema] = &[
        TableSchema { name: "apiserver", columns: &[("id", Integer), ("version", Integer)] },
        TableSchema {
            name: "leases",
            columns: &[
                ("made_version", Integer),
                ("namespace", Text),
                ("name", Text),
                ("version", Integer),
                ("made_at_ms", Integer),
                ("spec", Text),
                ("labels", Text),
                ("annotations", Text),
            ],
        },
        TableSchema {
            name: "leaders",
            columns: &[("since", Integer), ("lease", Text), ("holder", Text)],
        },
    ];

    fn to_rows(&self) -> Vec<Rows> {
        let mut leases: Rows = Vec::new();
        for lease in &self.leases {
            let maps = [&lease.labels, &lease.annotations];
            let [labels, annotations] =
                maps.map(|map| if map.is_empty() { Cell::Null } else { json(map) });
            leases.push(vec![
                lease.made_version.into(),
                lease.namespace.as_str().into(),
                lease.name.as_str().into(),
                lease.version.into(),
                lease.made_at_ms.into(),
                json(&lease.spec),
                labels,
                annotations,
            ]);
        }
        // Rows are ordered by their key, the first cell.
        leases.sort_by_key(|row| row[0].as_u64());
        let leader = |leader: &Leader| {
            vec![leader.since.into(), leader.lease.as_str().into(), leader.holder.as_str().into()]
        };
        vec![
            vec![vec![0_u64.into(), self.version.into()]],
            leases,
            self.leaders.iter().map(leader).collect(),
        ]
    }

    fn from_rows(tables: &[Rows]) -> Option<Self> {
        let [server, leases, leaders] = tables else { return None };
        let text = |cell: &Cell| cell.as_text().unwrap_or_default().to_owned();
        let mut record = Self { version: server.first()?[1].as_u64(), ..Self::default() };
        for row in leases {
            record.store(Lease {
                made_version: row[0].as_u64(),
                namespace: text(&row[1]),
                name: text(&row[2]),
                version: row[3].as_u64(),
                made_at_ms: row[4].as_u64(),
                spec: from_json(&row[5]),
                labels: from_json(&row[6]),
                annotations: from_json(&row[7]),
            });
        }
        let leaders = leaders.iter().map(|row| Leader {
            since: row[0].as_u64(),
            lease: text(&row[1]),
            holder: text(&row[2]),
        });
        record.leaders = leaders.collect();
        Some(record)
    }
}
