//! Validated wire types for names, numbers and node IDs.
//!
//! Invariant: a value of one of these types is valid. Deserialization rejects anything else, so a
//! state machine never sees a fraction, a negative token, a number that JavaScript would round, or
//! an object name that another caller would spell differently (case A5: `"7"`, `"07"` and `" 7"`
//! would be three writers).

use core::fmt;

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

mod name;
mod number;

pub use name::{BadName, Label, Name};
pub use number::{
    Amount, Count, FencingToken, OffsetMs, OperationCount, OperationMs, OutOfRange, TimestampMs,
    TtlMs, Value, VoteWithinMs, WaitMs,
};

/// The largest integer that JSON and JavaScript carry without rounding: 2^53 − 1.
pub const MAX_SAFE_INTEGER: u64 = (1 << 53) - 1;

/// Length limit of every name and label, in characters.
pub const NAME_LENGTH_MAX: usize = 64;

/// The kind of Durable Object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum ObjectKind {
    /// A lease authority, which grants one lease and issues its fencing tokens.
    Lease,
    /// A key-value store that checks fencing tokens.
    Resource,
    /// The single writer of one shard.
    Shard,
    /// A participant that holds a balance and reserves funds while in doubt.
    Account,
    /// The coordinator of one transaction.
    Transaction,
    /// One of the independent lock servers in a quorum lock.
    Server,
    /// A Paxos Commit acceptor, which stores votes.
    Acceptor,
    /// A Kubernetes API server, which stores Leases for leader election.
    Apiserver,
    /// A third party's API, such as a payment processor, which takes no fencing tokens.
    Provider,
    /// A few SQL tables, which behave like PostgreSQL at `READ COMMITTED`.
    Database,
    /// Strings by key, which behave like Redis.
    Cache,
}

impl ObjectKind {
    /// Every kind, in display order.
    pub const ALL: [Self; 11] = [
        Self::Lease,
        Self::Resource,
        Self::Shard,
        Self::Account,
        Self::Transaction,
        Self::Server,
        Self::Acceptor,
        Self::Apiserver,
        Self::Provider,
        Self::Database,
        Self::Cache,
    ];

    /// The singular name, used in node IDs and in `/objects/{kind}/…`.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// The plural name, used in `/api/labs/{lab}/{plural}/{name}`.
    pub const fn plural(self) -> &'static str {
        match self {
            Self::Lease => "leases",
            Self::Resource => "resources",
            Self::Shard => "shards",
            Self::Account => "accounts",
            Self::Transaction => "transactions",
            Self::Server => "servers",
            Self::Acceptor => "acceptors",
            Self::Apiserver => "apiservers",
            Self::Provider => "providers",
            Self::Database => "databases",
            Self::Cache => "caches",
        }
    }

    /// The Durable Object class that `wrangler.toml` binds for this kind.
    pub const fn class_name(self) -> &'static str {
        match self {
            Self::Lease => "LeaseAuthority",
            Self::Resource => "FencedResource",
            Self::Shard => "ShardCoordinator",
            Self::Account => "Account",
            Self::Transaction => "TxnCoordinator",
            Self::Server => "LockServer",
            Self::Acceptor => "Acceptor",
            Self::Apiserver => "ApiServer",
            Self::Provider => "Provider",
            Self::Database => "Database",
            Self::Cache => "KeyValueCache",
        }
    }

    /// Parses a kind's singular or plural name.
    pub fn from_word(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.as_str() == name || kind.plural() == name)
    }
}

/// A node's ID, such as `lab`, `client/A` or `lease/orders`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(with = "String"))]
pub enum NodeId {
    /// The lab itself.
    Lab,
    /// A client, by the name it uses as a holder.
    Client(Label),
    /// One of the lab's objects.
    Object(ObjectKind, Name),
}

impl NodeId {
    /// The part after the slash, or `lab`.
    pub fn name(&self) -> &str {
        match self {
            Self::Lab => "lab",
            Self::Client(label) => label.as_str(),
            Self::Object(_, name) => name.as_str(),
        }
    }

    /// The object's kind, when it is an object.
    pub fn object_kind(&self) -> Option<ObjectKind> {
        match self {
            Self::Object(kind, _) => Some(*kind),
            _ => None,
        }
    }

    /// Whether this is a client.
    pub fn is_client(&self) -> bool {
        matches!(self, Self::Client(_))
    }
}

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Lab => f.write_str("lab"),
            Self::Client(label) => write!(f, "client/{label}"),
            Self::Object(kind, name) => write!(f, "{}/{name}", kind.as_str()),
        }
    }
}

impl From<NodeId> for String {
    fn from(node: NodeId) -> Self {
        node.to_string()
    }
}

impl TryFrom<String> for NodeId {
    type Error = BadName;

    fn try_from(text: String) -> Result<Self, BadName> {
        let bad = || BadName {
            given: text.chars().take(80).collect(),
            allowed: "lab, client/NAME, lease/NAME, resource/NAME, shard/NAME, account/NAME, \
                      transaction/NAME, server/NAME, acceptor/NAME, apiserver/NAME, provider/NAME, \
                      database/NAME, cache/NAME",
        };
        if text == "lab" {
            return Ok(Self::Lab);
        }
        let (kind, name) = text.split_once('/').ok_or_else(bad)?;
        if kind == "client" {
            return Ok(Self::Client(name.try_into()?));
        }
        let kind: ObjectKind = kind.parse().map_err(|_| bad())?;
        Ok(Self::Object(kind, name.try_into()?))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn node_ids_round_trip_through_text() {
        for text in [
            "lab",
            "client/A",
            "lease/orders",
            "resource/ledger",
            "shard/7",
            "account/a",
            "transaction/t1",
        ] {
            let node = NodeId::try_from(text.to_owned()).expect(text);
            assert_eq!(node.to_string(), text);
        }
        assert!(NodeId::try_from("lease/Orders".to_owned()).is_err());
        assert!(NodeId::try_from("account".to_owned()).is_err());
    }
}
