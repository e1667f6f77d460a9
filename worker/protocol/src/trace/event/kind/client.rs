//! The events of a client.

use super::{Facts, TraceKind};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* client {
            /// A client sent a request. `summary` is a one-line description for display.
            RequestSent {
                to: NodeId,
                operation: Verb,
                summary: String,
                /// The request's main parameters. Absent in logs from earlier releases.
                #[serde(rename = "asked", default, deserialize_with = "crate::json::default_if_null")]
                params: Box<RequestParams>,
                /// Present if a function has sent it.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                basis: Option<Box<Basis>>,
            },
            /// The network dropped the request.
            RequestDropped {
                to: NodeId,
            },
            /// The network delayed the request.
            RequestDelayed {
                to: NodeId,
                delay_ms: u64,
            },
            /// The network duplicated the request.
            RequestDuplicated {
                to: NodeId,
            },
            /// The network holds the request, so its client times out. If it holds only a duplicate, the
            /// client gets the original's response. `body` is the request's JSON.
            RequestHeld {
                to: NodeId,
                is_duplicate: bool,
                body: String,
            },
            /// The network delivers the request that it has held. No client waits for the response.
            RequestReleased {
                to: NodeId,
            },
            /// The client received the response.
            ReplyReceived {
                from: NodeId,
                outcome: Code,
                summary: String,
                /// The version of the Kubernetes Lease in the response.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                lease_version: Option<u64>,
            },
            /// The network dropped the response.
            ReplyDropped {
                from: NodeId,
            },
            /// The request failed because the object crashed, is down or is unreachable.
            ReplyFailed {
                from: NodeId,
                reason: Code,
            },
            /// The client paused, as in a long garbage collection.
            ClientPaused,
            /// The client resumed, unaware that time had passed.
            ClientResumed {
                paused_ms: u64,
            },
            /// The client has taken a step of its job. `condition` is that of the `if` under which it has then
            /// returned, or set out to start over, as its code has it.
            JobMoved {
                turn: JobTurn,
                condition: Option<String>,
                state: Box<JobState>,
            },
            /// The client believes that it holds the lease until `until_ms`, by its own clock.
            BeliefGained {
                lease: NodeId,
                token: FencingToken,
                until_ms: u64,
            },
            /// The client no longer believes that it holds the lease. `reason` is `released`, `lost` or
            /// `deadline`.
            BeliefLost {
                lease: NodeId,
                token: FencingToken,
                reason: Code,
            },
            /// The client locked a majority of the lock servers and believes that it holds the lock.
            MajorityGained {
                /// The unique value that the client chose for this attempt.
                value: Label,
                n_locked: u64,
                n_servers: u64,
                /// The deadline by the client's clock.
                until_ms: u64,
            },
            /// The client did not reach a majority within the TTL, and releases the locks that it acquired.
            MajorityMissed {
                value: Label,
                n_locked: u64,
                n_servers: u64,
            },
            /// The client skipped a request because its lease had expired by its own clock.
            ClientRefrained {
                summary: String,
            },
        }}
    };
}
pub(super) use events;

/// No object has a part in any of them.
pub(super) fn facts(_: &TraceKind) -> Facts<'_> {
    Facts::NONE
}
