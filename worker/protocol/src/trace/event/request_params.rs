//! The parameters of a logged request, as structured data.

use serde::{Deserialize, Serialize};

use crate::fence::Change;
use crate::ids::{FencingToken, Label};
use crate::shard::Op;
use crate::transaction::Legs;

/// The request parameters that diagrams, explanations and invariant checkers use.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RequestParams {
    /// The fencing token.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<FencingToken>,
    /// The key to read or write.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<Label>,
    /// The value to write, or the amount of a provider's effect or of a PREPARE.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<i64>,
    /// The value that identifies an attempt to lock a server.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lock_value: Option<Label>,
    /// The shard operation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub op: Option<Op>,
    /// The transaction's legs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub legs: Option<Legs>,
    /// The idempotency key: the `request_id`, `write_id`, `op_id` or `idempotency_key`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<Label>,
    /// The write's sequence number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seq: Option<u64>,
    /// How long the client is willing to wait for the lease.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wait_ms: Option<u64>,
    /// The deadline for the grant.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub not_after_ms: Option<u64>,
    /// The name of a provider's effect.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub action: Option<Label>,
    /// The ID of the draft to confirm or retrieve.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub draft: Option<u64>,
    /// The change to a row.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub change: Option<Change>,
}
