//! The events of a shard.

use super::Role::{Duplicate, Other, Rejection, Update};
use super::{Code, Facts, TraceKind, Verb};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* shard {
            /// The operation has a sequence number but is not applied yet (`atomic_apply` off).
            OperationNumbered {
                number: u64,
                summary: String,
            },
            OperationApplied {
                number: u64,
                /// The key that changed.
                key: Label,
                summary: String,
                #[serde(skip_serializing_if = "Option::is_none")]
                op_id: Option<Label>,
            },
            OperationRepeated {
                op_id: Label,
                number: u64,
            },
            OperationConflicted {
                op_id: Label,
            },
            /// A client's operation arrived out of order or twice.
            OperationMisplaced {
                client: Label,
                summary: String,
                /// The operation's `seq`.
                position: u64,
                expected: u64,
            },
            /// The shard rejected an operation with `wrong_epoch` or `sealed`.
            OperationRefused {
                outcome: Code,
                presented_epoch: u64,
                current_epoch: u64,
            },
            /// The shard started a job of `n` operations that take `each_ms` each.
            WorkBegun {
                key: Label,
                n: i64,
                each_ms: u64,
            },
            WorkDone {
                key: Label,
                n: i64,
                took_ms: u64,
            },
            ShardSealed {
                map_epoch: u64,
                number: u64,
            },
            ShardOpened {
                map_epoch: u64,
            },
        }}
    };
}
pub(super) use events;

pub(super) fn facts(event: &TraceKind) -> Facts<'_> {
    use TraceKind::*;
    match event {
        OperationNumbered { .. } => Facts::of(&Verb::Apply),
        OperationApplied { key, .. } => {
            Facts::of(&Verb::Apply).with(Update, &Code::Applied).about(key)
        }
        OperationRepeated { .. } => Facts::of(&Verb::Apply).with(Duplicate, &Code::Duplicate),
        OperationConflicted { .. } => Facts::of(&Verb::Apply).with(Rejection, &Code::Conflict),
        OperationMisplaced { .. } => Facts::of(&Verb::Apply).with(Rejection, &Code::Gap),
        OperationRefused { outcome, .. } => Facts::of(&Verb::Apply).with(Rejection, outcome),
        WorkBegun { .. } => Facts::of(&Verb::Work),
        WorkDone { .. } => Facts::INCIDENTAL,
        ShardSealed { .. } => Facts::of(&Verb::Seal).with(Other, &Code::Sealed),
        ShardOpened { .. } => Facts::of(&Verb::Open).with(Other, &Code::Opened),
        _ => Facts::NONE,
    }
}
