//! The events of a provider.

use super::Role::{Duplicate, Other, Read, Rejection, Update};
use super::{Code, Facts, TraceKind, Verb};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* provider {
            /// A call, or the first confirmation of `draft`, had its effect.
            EffectPerformed {
                action: Label,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                amount: Option<i64>,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                idempotency_key: Option<Label>,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                draft: Option<u64>,
                /// How often this action has happened, including this time.
                count: u64,
                /// The sum of this action's amounts, including this one.
                total: i64,
                /// Whether the draft had been processing. The event then belongs to no request.
                #[serde(default, skip_serializing_if = "core::ops::Not::not")]
                is_settlement: bool,
            },
            /// The provider recognized the idempotency key or the draft, and repeated only its response.
            EffectReplayed {
                action: Label,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                amount: Option<i64>,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                idempotency_key: Option<Label>,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                draft: Option<u64>,
                /// The `count` of the first response.
                count: u64,
            },
            /// The provider rejected a request.
            EffectRefused {
                operation: Verb,
                /// `conflict`, `unknown`, `in_progress` or `full`.
                outcome: Code,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                action: Option<Label>,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                amount: Option<i64>,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                idempotency_key: Option<Label>,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                draft: Option<u64>,
            },
            DraftCreated {
                draft: u64,
                action: Label,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                amount: Option<i64>,
            },
            /// The provider accepted a confirmation, and settles it 10 minutes later.
            DraftProcessing {
                draft: u64,
                settlement: Settlement,
            },
            /// A draft's processing ended without an effect, so it requires confirmation again.
            DraftFailed {
                draft: u64,
            },
            DraftRetrieved {
                draft: u64,
                status: DraftStatus,
            },
            EffectsCounted {
                action: Label,
                count: u64,
            },
            /// An idempotency key expired, 24 hours after its first use.
            KeyForgotten {
                idempotency_key: Label,
            },
        }}
    };
}
pub(super) use events;

pub(super) fn facts(event: &TraceKind) -> Facts<'_> {
    use TraceKind::*;
    let call =
        |draft: &Option<u64>| Facts::of(if draft.is_some() { &Verb::Confirm } else { &Verb::Call });
    match event {
        EffectPerformed { action, is_settlement: true, .. } => {
            Facts::SPONTANEOUS.with(Update, &Code::Applied).about(action)
        }
        EffectPerformed { action, draft, .. } => {
            call(draft).with(Update, &Code::Applied).about(action)
        }
        EffectReplayed { action, draft, .. } => {
            call(draft).with(Duplicate, &Code::Duplicate).about(action)
        }
        EffectRefused { operation, outcome, .. } => Facts::of(operation).with(Rejection, outcome),
        DraftCreated { .. } => Facts::of(&Verb::Create).with(Other, &Code::Created),
        DraftProcessing { .. } => Facts::of(&Verb::Confirm).with(Other, &Code::Processing),
        DraftFailed { .. } => Facts::SPONTANEOUS,
        DraftRetrieved { .. } => Facts::of(&Verb::Retrieve).with(Read, &Code::Retrieved),
        EffectsCounted { action, .. } => {
            Facts::of(&Verb::Count).with(Read, &Code::Counted).about(action)
        }
        KeyForgotten { .. } => Facts::INCIDENTAL,
        _ => Facts::NONE,
    }
}
