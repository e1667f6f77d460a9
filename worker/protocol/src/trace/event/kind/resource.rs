//! The events of a fenced resource.

use super::Role::{Duplicate, Other, Read, Rejection, Update};
use super::{Code, Facts, TraceKind, Verb};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* resource {
            Claimed {
                lease: Label,
                token: FencingToken,
                /// True if no lease in this lab has a record of the token. The claim still succeeds,
                /// because the fencing check does not consult the lease authority.
                #[serde(default, skip_serializing_if = "core::ops::Not::not")]
                is_unknown: bool,
            },
            ClaimRefused {
                lease: Label,
                presented: FencingToken,
                high_water_mark: FencingToken,
            },
            /// The write passed the fencing check, but its value is not stored yet (`atomic_write` off).
            WriteAdmitted {
                lease: Label,
                token: FencingToken,
                key: Label,
                value: i64,
            },
            WriteApplied {
                lease: Label,
                token: FencingToken,
                key: Label,
                value: i64,
                /// The key's new version.
                version: u64,
                #[serde(skip_serializing_if = "Option::is_none")]
                write_id: Option<Label>,
            },
            /// A duplicate write received the original result.
            WriteRepeated {
                write_id: Label,
                key: Label,
            },
            /// A `write_id` was reused for a different write.
            WriteConflicted {
                write_id: Label,
                key: Label,
            },
            WriteRefused {
                lease: Label,
                key: Label,
                value: i64,
                presented: FencingToken,
                high_water_mark: FencingToken,
                /// `fenced`, `not_claimed`, `gap` or `changed`.
                outcome: Code,
                /// The key's unchanged value.
                #[serde(skip_serializing_if = "Option::is_none")]
                kept: Option<i64>,
                /// For `gap` and `changed`: the request's sequence number or version, and the one that the
                /// resource required. Absent for an external store, and in logs from earlier releases.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                compared: Option<(u64, u64)>,
            },
            ValueRead {
                #[serde(skip_serializing_if = "Option::is_none")]
                lease: Option<Label>,
                #[serde(skip_serializing_if = "Option::is_none")]
                token: Option<FencingToken>,
                key: Label,
                #[serde(skip_serializing_if = "Option::is_none")]
                value: Option<i64>,
                version: u64,
            },
            ReadRefused {
                lease: Label,
                key: Label,
                presented: FencingToken,
                high_water_mark: FencingToken,
            },
            /// A client read the row. `columns` is absent if the row does not exist.
            RowSelected {
                statement: Box<RowStatement>,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                columns: Option<Columns>,
            },
            /// A client changed the row. `before` is absent for an insert, and `after` for a delete.
            RowModified {
                statement: Box<RowStatement>,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                before: Option<Columns>,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                after: Option<Columns>,
            },
            /// The resource rejected a `select` or a `modify`.
            RowRejected {
                statement: Box<RowStatement>,
                /// `unmatched`, `not_found`, `exists`, `invalid`, `fenced` or `not_claimed`.
                outcome: Code,
                /// For `unmatched`: the first filter that is false.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                filter: Option<Filter>,
                /// For `fenced`: the high-water mark. For `not_claimed`: the latest claim's token.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                fence: Option<FencingToken>,
                /// For `invalid`: the response's `reason`.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                reason: Option<String>,
                /// The unchanged row, if it exists.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                columns: Option<Columns>,
            },

            /// A request to an external store failed.
            StoreFailed {
                reason: String,
            },
        }}
    };
}
pub(super) use events;

pub(super) fn facts(event: &TraceKind) -> Facts<'_> {
    use TraceKind::*;
    match event {
        Claimed { .. } => Facts::of(&Verb::Claim).with(Other, &Code::Claimed),
        ClaimRefused { .. } => Facts::of(&Verb::Claim).with(Rejection, &Code::Fenced),
        WriteAdmitted { .. } => Facts::of(&Verb::Write),
        WriteApplied { key, .. } => Facts::of(&Verb::Write).with(Update, &Code::Applied).about(key),
        WriteRepeated { key, .. } => {
            Facts::of(&Verb::Write).with(Duplicate, &Code::Duplicate).about(key)
        }
        WriteConflicted { .. } => Facts::of(&Verb::Write).with(Rejection, &Code::Conflict),
        WriteRefused { key, outcome, .. } => {
            Facts::of(&Verb::Write).with(Rejection, outcome).about(key)
        }
        ValueRead { key, .. } => Facts::of(&Verb::Read).with(Read, &Code::Value).about(key),
        ReadRefused { .. } => Facts::of(&Verb::Read).with(Rejection, &Code::Fenced),
        RowSelected { .. } => Facts::of(&Verb::Select).with(Read, &Code::Selected),
        RowModified { .. } => Facts::of(&Verb::Modify).with(Update, &Code::Modified),
        RowRejected { statement, outcome, .. } => {
            let operation = if statement.change.is_some() { &Verb::Modify } else { &Verb::Select };
            Facts::of(operation).with(Rejection, outcome)
        }
        // A failure of the store is not a rejection.
        StoreFailed { .. } => Facts::NONE,
        _ => Facts::NONE,
    }
}
