//! What is asked of a shard, and what it answers.
//!
//! Invariant: a request that can be read is valid, since its parts are of the types of
//! [`crate::ids`]. Whether the shard still serves its key is the machine's matter.

use std::collections::BTreeMap;

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize};
use strum::IntoStaticStr;

use super::Work;
use crate::ids::{Count, Label, Value};

/// One operation on the shard's state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "type", rename_all = "snake_case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Op {
    /// Sets a key.
    Put {
        /// Where.
        key: Label,
        /// What.
        value: Value,
    },
    /// Adds to a key, which starts at 0. Not idempotent: done twice, it shows.
    Add {
        /// Where.
        key: Label,
        /// How much.
        amount: Value,
    },
}

/// Read as one object with all members. The reader that serde would derive looks for the type
/// first and then no longer knows where it is, so that a refusal could not name the member.
impl<'de> Deserialize<'de> for Op {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        #[serde(rename_all = "snake_case")]
        enum Type {
            Put,
            Add,
        }

        #[derive(Deserialize)]
        #[serde(deny_unknown_fields)]
        struct Members {
            r#type: Type,
            key: Label,
            value: Option<Value>,
            amount: Option<Value>,
        }

        let Members { r#type, key, value, amount } = Members::deserialize(deserializer)?;
        match (r#type, value, amount) {
            (Type::Put, Some(value), None) => Ok(Self::Put { key, value }),
            (Type::Add, None, Some(amount)) => Ok(Self::Add { key, amount }),
            (Type::Put, None, _) => Err(D::Error::missing_field("value")),
            (Type::Add, _, None) => Err(D::Error::missing_field("amount")),
            (Type::Put, ..) => Err(D::Error::custom("`amount`: not valid in `put`: use `value`")),
            (Type::Add, ..) => Err(D::Error::custom("`value`: not valid in `add`: use `amount`")),
        }
    }
}

impl Op {
    pub(super) fn key(&self) -> &Label {
        match self {
            Self::Put { key, .. } | Self::Add { key, .. } => key,
        }
    }

    /// One line: `put a = 5`, `add a + 5`.
    pub fn summary(&self) -> String {
        match self {
            Self::Put { key, value } => format!("put {key} = {value}"),
            Self::Add { key, amount } => format!("add {key} + {amount}"),
        }
    }
}

/// Applies an operation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Apply {
    /// What to do.
    pub op: Op,
    /// Names it, so that it can be sent again without a second effect.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub op_id: Option<Label>,
    /// The epoch of the caller's map of keys to shards. Absent counts as 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub map_epoch: Option<Count>,
    /// Who sends it. Needed with `seq`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client: Option<Label>,
    /// The position among this client's operations, from 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seq: Option<Count>,
}

/// Stops the shard, so that its keys can move (A6).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Seal {
    /// The epoch of the map that no longer names this shard.
    pub map_epoch: Count,
}

/// An operation that a shard has applied, as it hands it on with its keys.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct MovedOperation {
    /// Its number there.
    pub seq: u64,
    /// What it did, in one line: `add stock + -30`.
    pub summary: String,
    /// What the key had then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<i64>,
}

/// Opens the shard under a map.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Open {
    /// The epoch of that map; lower than the shard's is refused.
    pub map_epoch: Count,
    /// State copied from a sealed shard; keys already here are overwritten, unless the shard
    /// is open under that map already.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub state: BTreeMap<Label, Value>,
    /// The `seq` that each client sends next, copied from a sealed shard.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub sequences: BTreeMap<Label, Count>,
    /// Its latest operations by their `op_id`, copied from a sealed shard: so that one which is sent
    /// again is not applied here once more. Older ones it still knows: send them there.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub operations: BTreeMap<Label, MovedOperation>,
    /// The number that came with `storage_lost`, once you have the newest map and what is to be stored
    /// here again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after_loss: Option<Count>,
}

/// What can be asked of the shard.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ShardInput {
    /// Applies an operation.
    Apply(Apply),
    /// The second half of it, with `atomic_apply` off.
    StoreOperation {
        /// The number it was given.
        number: u64,
        /// The operation.
        apply: Apply,
    },
    /// Keeps the shard busy.
    Work(Work),
    /// The time has come for this job to go on.
    GoOn(u64),
    /// Stops the shard.
    Seal(Seal),
    /// Opens the shard.
    Open(Open),
    /// Time has passed. The shard has no deadlines; this changes nothing.
    Tick,
}

/// What the shard answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum ShardReply {
    /// Done.
    Applied {
        /// Its number in the shard's order.
        seq: u64,
        /// The key's value now.
        value: i64,
    },
    /// Done before; nothing was done now.
    Duplicate {
        /// Its number.
        seq: u64,
        /// The key's value then. Of what an earlier release has applied it is not known.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        value: Option<i64>,
    },
    /// This `op_id` was used for another operation.
    Conflict {
        /// The operation id.
        op_id: Label,
    },
    /// The caller's map is not the shard's.
    WrongEpoch {
        /// The shard's.
        current: u64,
    },
    /// The shard's keys have moved, or are moving. The state is what to copy.
    Sealed {
        /// The epoch under which it was sealed.
        map_epoch: u64,
        /// The last number.
        seq: u64,
        /// The state at the seal; only to the caller that sealed it.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        state: BTreeMap<String, i64>,
        /// The `seq` that each client sends next; only to the caller that sealed it.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        sequences: BTreeMap<String, u64>,
        /// The latest operations, by their ids; only to the caller that sealed it.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        operations: BTreeMap<String, MovedOperation>,
    },
    /// What was stored here is lost, and with it which keys it serves. Nothing was done.
    StorageLost {
        /// For the how-many-eth time: show it as `after_loss` when you open the shard again.
        n_losses: u64,
    },
    /// The shard works on it now, and goes on by itself.
    Begun,
    /// The shard does one thing after the other, and this is not the first.
    Queued {
        /// How many operations come before.
        n_before: i64,
    },
    /// So much waits already that nothing more is taken.
    Busy {
        /// How much may wait.
        jobs_max: u64,
    },
    /// The shard serves this map.
    Opened {
        /// Its epoch.
        map_epoch: u64,
    },
    /// The sum would be a number that JSON and JavaScript round. Nothing was done.
    OutOfRange {
        /// The key's value, as it was.
        value: i64,
        /// The smallest value that a key can have.
        min: i64,
        /// The largest one.
        max: i64,
    },
    /// An earlier operation of this client is missing, or this one was applied already.
    Gap {
        /// The `seq` to send.
        expected: u64,
    },
    /// The object has taken as many ids as it may: this one is new. Those it has taken it still
    /// knows.
    TooManyIds {
        /// How many.
        ids_max: u64,
    },
    /// The shard holds as many keys as it may.
    Full {
        /// How many keys.
        keys_max: u64,
    },
}
