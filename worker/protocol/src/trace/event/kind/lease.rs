//! The events of a lease authority.

use super::Role::{Incidental, Other, Rejection, Repeat};
use super::{Code, Facts, GrantedBy, TraceKind, Verb};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* lease {
            LeaseGranted {
                holder: Label,
                #[serde(skip_serializing_if = "Option::is_none")]
                nonce: Option<Label>,
                token: FencingToken,
                ttl_ms: u64,
                /// The expiry time by the authority's clock.
                expires_at_ms: u64,
                /// The time of the grant by the authority's clock.
                clock_ms: u64,
                by: GrantedBy,
            },
            LeaseRenewed {
                holder: Label,
                token: FencingToken,
                expires_at_ms: u64,
                clock_ms: u64,
            },
            LeaseRefused {
                candidate: Label,
                holder: Label,
                remaining_ms: u64,
                /// Whether the lease has expired and its lock delay is in progress.
                #[serde(default, skip_serializing_if = "core::ops::Not::not")]
                has_lapsed: bool,
            },
            LeaseExpired {
                holder: Label,
                token: FencingToken,
                clock_ms: u64,
            },
            LeaseReleased {
                holder: Label,
                token: FencingToken,
                /// The operator's reason, if the release was forced.
                #[serde(skip_serializing_if = "Option::is_none")]
                forced: Option<String>,
            },
            ReleaseRefused {
                presented: FencingToken,
                current: FencingToken,
            },
            /// The authority received a duplicate of a successful release.
            ReleaseRepeated {
                token: FencingToken,
            },
            /// A lease with a lock delay expired. New grants are blocked until `until_ms`.
            LockDelayBegun {
                holder: Label,
                /// The end of the delay by the authority's clock.
                until_ms: u64,
            },
            RenewalRefused {
                presented: FencingToken,
                current: FencingToken,
            },
            WaiterQueued {
                holder: Label,
                position: u64,
                deadline_ms: u64,
            },
            WaiterTimedOut {
                holder: Label,
            },
            /// A client canceled its request for the lease.
            WaiterLeft {
                holder: Label,
            },
            /// A duplicate request received the original response.
            RequestRepeated {
                request_id: Label,
            },
            /// A request arrived after its `not_after_ms` deadline.
            RequestExpired {
                holder: Label,
                /// The requested TTL.
                ttl_ms: u64,
                not_after_ms: u64,
                clock_ms: u64,
            },
            /// A `request_id` was reused for a different request.
            RequestConflicted {
                request_id: Label,
            },
            /// The range of fencing tokens is exhausted.
            TokensExhausted,
        }}
    };
}
pub(super) use events;

pub(super) fn facts(event: &TraceKind) -> Facts<'_> {
    use TraceKind::*;
    match event {
        LeaseGranted { by: GrantedBy::Queue, .. } => {
            Facts { role: Incidental, ..Facts::of(&Verb::Acquire) }
        }
        LeaseGranted { .. } => Facts::of(&Verb::Acquire).with(Other, &Code::Granted),
        LeaseRefused { .. } => Facts::of(&Verb::Acquire).with(Rejection, &Code::Refused),
        WaiterQueued { .. } => Facts::of(&Verb::Acquire).with(Other, &Code::Queued),
        RequestRepeated { .. } => Facts { role: Repeat, ..Facts::of(&Verb::Acquire) },
        RequestExpired { .. } => Facts::of(&Verb::Acquire).with(Rejection, &Code::Timeout),
        RequestConflicted { .. } => Facts::of(&Verb::Acquire).with(Rejection, &Code::Conflict),
        TokensExhausted => Facts::of(&Verb::Acquire).with(Rejection, &Code::Exhausted),
        LeaseRenewed { .. } => Facts::of(&Verb::Renew).with(Other, &Code::Granted),
        RenewalRefused { .. } => Facts::of(&Verb::Renew).with(Rejection, &Code::Lost),
        LeaseReleased { .. } => Facts::of(&Verb::Release).with(Other, &Code::Released),
        ReleaseRepeated { .. } => Facts::of(&Verb::Release).with(Repeat, &Code::Released),
        ReleaseRefused { .. } => Facts::of(&Verb::Release).with(Rejection, &Code::NotHolder),
        WaiterLeft { .. } => Facts::of(&Verb::Leave).with(Other, &Code::Left),
        LeaseExpired { .. } | LockDelayBegun { .. } | WaiterTimedOut { .. } => Facts::INCIDENTAL,
        _ => Facts::NONE,
    }
}
