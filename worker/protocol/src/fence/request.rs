//! Requests and responses of a fenced resource.
//!
//! The types in [`crate::ids`] validate each field during deserialization. The state machine
//! decides whether the fencing token is stale.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::outside::{Statement, StoreResponse};
use super::{Columns, Modify, Select, WriteOperation};
use crate::ids::{Count, FencingToken, Label, Name, Value};
use crate::json::{DeserializeTagged, macro_rules_derive};

/// Raises the high-water mark before the holder's first read or write.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Claim {
    /// The lease that the caller holds.
    pub lease: Name,
    /// The grant's fencing token, at least 1.
    pub token: FencingToken,
    /// The `n_losses` value from a `storage_lost` response. Reacquire the lease before sending it,
    /// so that grants from before the loss are fenced off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after_loss: Option<Count>,
}

/// Stores a value.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Write {
    /// The lease under which the caller writes.
    pub lease: Name,
    /// The grant's fencing token.
    pub token: FencingToken,
    /// The key.
    pub key: Label,
    /// The value to store.
    pub value: Value,
    /// Idempotency key: a retry with the same ID is not applied again. Without it, retrying after a
    /// lost response can apply the write twice. Derive it from the ID of the work, and keep it
    /// after a rejection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub write_id: Option<Label>,
    /// What the write does, such as `refund 20`. A retry must repeat it instead of `value`,
    /// `if_version` and `seq`, so a job that rereads and recomputes gets `duplicate`. Requires
    /// `write_id`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub operation: Option<WriteOperation>,
    /// The write's sequence number within this grant, starting at 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seq: Option<Count>,
    /// Write only if the key still has the version that you read; 0 for a key that was never
    /// written. Without it, the write can cause a lost update.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub if_version: Option<Count>,
}

impl Write {
    /// A write without any of the optional fields.
    pub fn new(lease: Name, token: FencingToken, key: Label, value: Value) -> Self {
        Self {
            lease,
            token,
            key,
            value,
            write_id: None,
            operation: None,
            seq: None,
            if_version: None,
        }
    }
}

/// Reads a value.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Read {
    /// The lease under which the caller reads. Send `lease` and `token` together, or neither.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lease: Option<Name>,
    /// The grant's fencing token.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<FencingToken>,
    /// The key.
    pub key: Label,
}

/// An input to the fenced resource.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum FenceInput {
    /// Raises the high-water mark.
    Claim(Claim),
    /// Stores a value.
    Write(Write),
    /// Reads a value.
    Read(Read),
    /// Reads the row.
    Select(Select),
    /// Changes the row.
    Modify(Modify),
    /// The second half of a write, with `atomic_write` off.
    StorePayload(Write),
    /// A request to an external store, with its response once that has arrived.
    External(Statement, Option<StoreResponse>),
    /// The alarm fired. A no-op, because the resource has no deadlines.
    Tick,
}

/// A response from the fenced resource.
#[macro_rules_derive(DeserializeTagged!)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum FenceReply {
    /// The claim succeeded. Older grants are now fenced off.
    Claimed {
        /// The grant's fencing token.
        token: FencingToken,
    },
    /// The write was applied.
    Applied {
        /// The key's version: its write count, or a content hash in a bucket.
        version: u64,
    },
    /// A write with this `write_id` was already applied. Nothing was changed.
    Duplicate {
        /// The result of the original write.
        first: FirstWrite,
    },
    /// The fencing token was rejected by the comparison with the high-water mark.
    Fenced {
        /// The fencing token in the request.
        presented: FencingToken,
        /// The highest fencing token accepted.
        high_water_mark: FencingToken,
    },
    /// Claim the resource with this token before writing.
    NotClaimed {
        /// The fencing token in the request.
        presented: FencingToken,
        /// The fencing token of the latest claim; 0 if there is none.
        claimed: FencingToken,
    },
    /// The write is out of sequence: an earlier one is missing, or this one was already applied.
    Gap {
        /// The next expected `seq`.
        expected: u64,
    },
    /// The key's version does not match `if_version`. Read the key again.
    Changed {
        /// The current version.
        version: u64,
    },
    /// The value of the key.
    Value {
        /// The value, or `null` if the key was never written.
        value: Option<i64>,
        /// The key's version: its write count, or a content hash in a bucket.
        version: u64,
        /// The fencing token of the last write.
        token: FencingToken,
    },
    /// The result of `select`.
    Selected {
        /// The row, or `null` if it does not exist.
        columns: Option<Columns>,
    },
    /// The row was changed.
    Modified {
        /// The row after the change, or `null` if it was deleted.
        columns: Option<Columns>,
    },
    /// A filter is false. Nothing was changed.
    Unmatched,
    /// The row does not exist. Nothing was changed.
    NotFound,
    /// The row to insert already exists. Nothing was changed.
    Exists,
    /// The statement does not fit the row's columns or their types. Nothing was changed.
    Invalid {
        /// The cause and the next step.
        reason: String,
    },
    /// This `write_id` was already used for a different write.
    Conflict {
        /// The write's idempotency key.
        write_id: Label,
    },
    /// The Durable Object has reached its limit of idempotency keys and rejected this new one.
    /// Existing keys still work.
    TooManyIds {
        /// The maximum number of idempotency keys.
        ids_max: u64,
    },
    /// The resource lost its storage, including its high-water marks. Nothing was changed.
    StorageLost {
        /// The number of storage losses. Reacquire the lease, then claim with this as `after_loss`.
        n_losses: u64,
    },
    /// The external store was unavailable or did not report the outcome. The write may or may not
    /// have been applied.
    NoStore {
        /// The cause and the next step.
        reason: String,
    },
    /// The resource has reached its limit of keys or fences.
    Full {
        /// The maximum number of keys or fences.
        keys_max: u64,
    },
}

/// The result of a write when it was first applied.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct FirstWrite {
    /// The version that the write created.
    pub version: u64,
    /// The write's fencing token.
    pub token: FencingToken,
}
