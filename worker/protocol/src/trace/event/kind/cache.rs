//! The events of a cache.

use super::Role::{Other, Read, Rejection, Update};
use super::{Code, Facts, TraceKind, Verb};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* cache {
            /// A client read a key. `value` is null if it is missing.
            KeyRead {
                key: Label,
                value: Option<String>,
            },
            /// A client changed a key. `value` is null if it is gone, and `ttl_ms` is its time left.
            KeyChanged {
                operation: Verb,
                key: Label,
                value: Option<String>,
                ttl_ms: Option<u64>,
            },
            /// A command has left a key as it was.
            KeyUnchanged {
                operation: Verb,
                /// `unchanged`, `invalid` or `full`.
                outcome: Code,
                key: Label,
                value: Option<String>,
            },
            /// A key has expired, or was evicted.
            KeyRemoved {
                key: Label,
                is_eviction: bool,
            },
        }}
    };
}
pub(super) use events;

pub(super) fn facts(event: &TraceKind) -> Facts<'_> {
    use TraceKind::*;
    match event {
        KeyRead { key, .. } => Facts::of(&Verb::Get).with(Read, &Code::Value).about(key),
        KeyChanged { operation, key, .. } => {
            Facts::of(operation).with(Update, &Code::Applied).about(key)
        }
        KeyUnchanged { operation, outcome, key, .. } => {
            let role = if *outcome == Code::Unchanged { Other } else { Rejection };
            Facts::of(operation).with(role, outcome).about(key)
        }
        KeyRemoved { key, .. } => Facts { role: Update, ..Facts::SPONTANEOUS }.about(key),
        _ => Facts::NONE,
    }
}
