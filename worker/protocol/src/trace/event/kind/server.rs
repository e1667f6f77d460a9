//! The events of a lock server.

use super::Role::{Other, Rejection};
use super::{Code, Facts, TraceKind, Verb};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* server {
            Locked {
                value: Label,
                ttl_ms: u64,
                /// The expiry time by the server's clock.
                expires_at_ms: u64,
            },
            LockRefused {
                value: Label,
                remaining_ms: u64,
            },
            Unlocked {
                /// The value of the released lock.
                value: Label,
                /// The value in the request.
                presented: Label,
            },
            UnlockRefused {
                presented: Label,
            },
        }}
    };
}
pub(super) use events;

pub(super) fn facts(event: &TraceKind) -> Facts<'_> {
    use TraceKind::*;
    match event {
        Locked { .. } => Facts::of(&Verb::Lock).with(Other, &Code::Locked),
        LockRefused { .. } => Facts::of(&Verb::Lock).with(Rejection, &Code::Taken),
        Unlocked { .. } => Facts::of(&Verb::Unlock).with(Other, &Code::Unlocked),
        UnlockRefused { .. } => Facts::of(&Verb::Unlock).with(Rejection, &Code::NotYours),
        _ => Facts::NONE,
    }
}
