//! Requests and responses of the lease authority.
//!
//! The types in [`crate::ids`] validate each field during deserialization. The state machine
//! decides whether to grant the request.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use crate::ids::{FencingToken, Label, TimestampMs, TtlMs, WaitMs};
use crate::json::{DeserializeTagged, macro_rules_derive};
#[cfg(feature = "schema")]
use crate::transaction::REASON_LENGTH_MAX;

/// Acquires the lease.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Acquire {
    /// The client's name.
    pub holder: Label,
    /// Distinguishes processes that share a holder name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nonce: Option<Label>,
    /// The lease's time to live (TTL), in ms.
    pub ttl_ms: TtlMs,
    /// Idempotency key: a retry with the same ID does not create a second grant. Use a new ID for
    /// each acquisition.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request_id: Option<Label>,
    /// How long to wait in the queue, in ms. Requires `request_id`: poll with the same ID to get
    /// the outcome.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wait_ms: Option<WaitMs>,
    /// The request's deadline, by the authority's clock. The lease is not granted after it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub not_after_ms: Option<TimestampMs>,
    /// If this lease expires, block new grants for this many ms so that in-flight writes can drain.
    /// This makes stale writes less likely but does not prevent them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lock_delay_ms: Option<WaitMs>,
}

/// Cancels a queued request. If it has been granted in the meantime, releases the lease.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Leave {
    /// The ID of the request to cancel.
    pub request_id: Label,
    /// The client that sent the request. If set, a request still in flight is canceled too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub holder: Option<Label>,
    /// Distinguishes processes that share a holder name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nonce: Option<Label>,
}

/// Renews the lease.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Renew {
    /// The client's name.
    pub holder: Label,
    /// Distinguishes processes that share a holder name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nonce: Option<Label>,
    /// The fencing token of the grant to renew.
    pub token: FencingToken,
    /// The minimum TTL, in ms from now. A renewal never shortens the lease.
    pub ttl_ms: TtlMs,
    /// Idempotency key, used only with `renew_proves_grant` off. Otherwise a renewal keeps its
    /// token, so it is safe to repeat.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request_id: Option<Label>,
}

/// Releases the lease.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Release {
    /// The fencing token of the grant to release. A stale token has no effect.
    pub token: FencingToken,
}

/// Revokes the lease from its holder.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ForceRelease {
    /// The fencing token of the grant to revoke. Prevents revoking a newer grant by accident.
    // Case FC-26.
    pub token: FencingToken,
    /// The reason to record in the event log: 1 to 200 characters.
    #[cfg_attr(feature = "schema", schemars(length(min = 1, max = REASON_LENGTH_MAX)))]
    pub reason: String,
}

/// An input to the lease authority.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum LeaseInput {
    /// Acquires the lease.
    Acquire(Acquire),
    /// Renews the lease.
    Renew(Renew),
    /// Cancels a queued request.
    Leave(Leave),
    /// Releases the lease.
    Release(Release),
    /// Revokes the lease from its holder.
    ForceRelease(ForceRelease),
    /// The alarm fired.
    Tick,
}

/// A response from the lease authority.
#[macro_rules_derive(DeserializeTagged!)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum LeaseReply {
    /// The lease was granted.
    Granted {
        /// The fencing token. Send it with every write.
        token: FencingToken,
        /// The TTL remaining at the time of the response, in ms. Count it from when you *sent* the
        /// request, on a monotonic clock.
        ttl_ms: u64,
        /// The expiry time by the authority's clock. Do not compare it with your own clock.
        expires_at_ms: u64,
    },
    /// The lease is already held, or the previous holder's lock delay is in progress.
    Refused {
        /// The current holder, or the previous one during a lock delay.
        holder: Label,
        /// The time remaining by the authority's clock, in ms.
        remaining_ms: u64,
        /// True if the lease has expired and its lock delay is in progress.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        lock_delay: bool,
    },
    /// The request is queued. Poll with the same `request_id`.
    Queued {
        /// The position in the queue; 1 is next.
        position: u64,
    },
    /// The wait timed out or was canceled, or the request arrived after its `not_after_ms`.
    Timeout,
    /// The request is no longer queued and does not hold the lease.
    Left,
    /// The renewal was rejected: the grant was superseded, has expired, or belongs to another
    /// holder.
    Lost {
        /// The highest fencing token ever granted.
        current_token: FencingToken,
    },
    /// The lease was released. It is now free, or granted to the next client in the queue.
    Released,
    /// The token does not match the current grant. Nothing was changed.
    NotHolder {
        /// The highest fencing token ever granted.
        current_token: FencingToken,
    },
    /// This `request_id` was already used for a different request.
    Conflict {
        /// The reused request ID.
        request_id: Label,
    },
    /// The range of fencing tokens is exhausted.
    Exhausted,
    /// The Durable Object has reached its limit of idempotency keys and rejected this new one.
    /// Existing keys still work.
    TooManyIds {
        /// The maximum number of idempotency keys.
        ids_max: u64,
    },
}
