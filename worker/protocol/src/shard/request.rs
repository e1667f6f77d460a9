//! Requests and responses of a shard.
//!
//! The types in [`crate::ids`] validate each field during deserialization. The state machine
//! decides whether the shard still serves the key.

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize};
use strum::IntoStaticStr;

use super::Work;
use crate::ids::{Count, Label, Value};
use crate::json::{DeserializeTagged, macro_rules_derive};
use crate::sorted::SortedMap;

/// One operation on the shard's state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "type", rename_all = "snake_case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Op {
    /// Sets a key.
    Put {
        /// The key.
        key: Label,
        /// The value to store.
        value: Value,
    },
    /// Adds to a key, which starts at 0. Not idempotent: a duplicate changes the result.
    Add {
        /// The key.
        key: Label,
        /// The amount to add.
        amount: Value,
    },
}

/// Deserializes through a flat struct. Serde's derived code for tagged enums loses the field path,
/// so its errors could not name the invalid field.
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

    /// A one-line description: `put a = 5`, `add a + 5`. Stored and compared to detect retries, so
    /// the format must not change.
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
    /// The operation to apply.
    pub op: Op,
    /// Idempotency key: a retry with the same ID is not applied again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub op_id: Option<Label>,
    /// The epoch of the caller's shard map. Defaults to 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub map_epoch: Option<Count>,
    /// The client's name. Required with `seq`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client: Option<Label>,
    /// The operation's sequence number for this client, starting at 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seq: Option<Count>,
}

/// Seals the shard against new operations, so that its keys can be migrated (A6).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Seal {
    /// The epoch of the new shard map, which no longer includes this shard.
    pub map_epoch: Count,
}

/// An applied operation, migrated along with the shard's keys.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct MovedOperation {
    /// The sequence number on the original shard.
    pub seq: u64,
    /// A one-line description: `add stock + -30`.
    pub summary: String,
    /// The key's value after the operation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<i64>,
}

/// Opens the shard under a shard map.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Open {
    /// The map's epoch. Rejected if lower than the shard's current epoch.
    pub map_epoch: Count,
    /// State copied from a sealed shard. Overwrites existing keys, unless the shard is already open
    /// at this epoch.
    #[serde(default, skip_serializing_if = "SortedMap::is_empty")]
    pub state: SortedMap<Label, Value>,
    /// The `seq` that each client sends next, copied from a sealed shard.
    #[serde(default, skip_serializing_if = "SortedMap::is_empty")]
    pub sequences: SortedMap<Label, Count>,
    /// Recent operations by `op_id`, copied from a sealed shard so that retries are deduplicated
    /// here. Send retries of older operations to the sealed shard, which still has them.
    #[serde(default, skip_serializing_if = "SortedMap::is_empty")]
    pub operations: SortedMap<Label, MovedOperation>,
    /// The `n_losses` value from a `storage_lost` response. Send it once you have the latest shard
    /// map and the state to restore.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after_loss: Option<Count>,
}

/// An input to the shard.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ShardInput {
    /// Applies an operation.
    Apply(Apply),
    /// The second half of an operation, with `atomic_apply` off.
    StoreOperation {
        /// The assigned sequence number.
        number: u64,
        /// The operation.
        apply: Apply,
    },
    /// Runs simulated load.
    Work(Work),
    /// Continues the job with this ID.
    GoOn(u64),
    /// Seals the shard.
    Seal(Seal),
    /// Opens the shard.
    Open(Open),
    /// The alarm fired. A no-op, because the shard has no deadlines.
    Tick,
}

/// A response from the shard.
#[macro_rules_derive(DeserializeTagged!)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum ShardReply {
    /// The operation was applied.
    Applied {
        /// The sequence number that the shard assigned.
        seq: u64,
        /// The key's new value.
        value: i64,
    },
    /// An operation with this `op_id` was already applied. Nothing was changed.
    Duplicate {
        /// The original operation's sequence number.
        seq: u64,
        /// The key's value after the original operation. Absent if an earlier release applied it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        value: Option<i64>,
    },
    /// This `op_id` was already used for a different operation.
    Conflict {
        /// The reused idempotency key.
        op_id: Label,
    },
    /// The caller's map epoch does not match the shard's.
    WrongEpoch {
        /// The shard's map epoch.
        current: u64,
    },
    /// The shard is sealed: its keys have moved or are moving. Copy `state` to the new shard.
    Sealed {
        /// The epoch at which the shard was sealed.
        map_epoch: u64,
        /// The last sequence number assigned.
        seq: u64,
        /// The final state. Returned only by `seal`.
        #[serde(default, skip_serializing_if = "SortedMap::is_empty")]
        state: SortedMap<String, i64>,
        /// Each client's next `seq`. Returned only by `seal`.
        #[serde(default, skip_serializing_if = "SortedMap::is_empty")]
        sequences: SortedMap<String, u64>,
        /// Recent operations by `op_id`. Returned only by `seal`.
        #[serde(default, skip_serializing_if = "SortedMap::is_empty")]
        operations: SortedMap<String, MovedOperation>,
    },
    /// The shard lost its storage and no longer knows which keys it serves. Nothing was changed.
    StorageLost {
        /// The number of storage losses. Send it as `after_loss` when you reopen the shard.
        n_losses: u64,
    },
    /// The job has started and continues in the background.
    Begun,
    /// The job is queued behind other jobs.
    Queued {
        /// The number of operations ahead of this job.
        n_before: i64,
    },
    /// The job queue is full.
    Busy {
        /// The maximum number of jobs.
        jobs_max: u64,
    },
    /// The shard is open under this shard map.
    Opened {
        /// The map's epoch.
        map_epoch: u64,
    },
    /// The result would be outside JavaScript's safe integer range. Nothing was changed.
    OutOfRange {
        /// The key's unchanged value.
        value: i64,
        /// The smallest value that a key can have.
        min: i64,
        /// The largest value that a key can have.
        max: i64,
    },
    /// The operation is out of sequence: an earlier one from this client is missing, or this one
    /// was already applied.
    Gap {
        /// The next expected `seq`.
        expected: u64,
    },
    /// The Durable Object has reached its limit of idempotency keys and rejected this new one.
    /// Existing keys still work.
    TooManyIds {
        /// The maximum number of idempotency keys.
        ids_max: u64,
    },
    /// The shard has reached its limit of keys or clients.
    Full {
        /// The limit that was reached.
        keys_max: u64,
    },
}
