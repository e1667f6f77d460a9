//! The events of an API server.

use super::Role::{Other, Rejection};
use super::{Code, Facts, TraceKind, Verb};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* apiserver {
            /// A candidate acquired, renewed or released a Kubernetes Lease.
            ElectionStored {
                /// The Lease's qualified name, such as `jobs` or `kube-system/jobs`.
                lease: String,
                /// The leader's full identity.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                holder: Option<String>,
                version: u64,
                /// The resource version at which this leader's term began.
                since: u64,
                /// The lease duration, which the leader measures on its own clock.
                lasts_ms: u64,
                /// The number of leader changes, as reported by the candidates.
                transitions: u64,
            },
            /// An update was rejected because it was not based on the stored version.
            ElectionRefused {
                lease: String,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                candidate: Option<String>,
                #[serde(default, skip_serializing_if = "Option::is_none")]
                leader: Option<String>,
                presented: u64,
                current: u64,
                /// `conflict`, `exists` or `version_needed`.
                outcome: Code,
            },
            ElectionDeleted {
                lease: String,
            },
        }}
    };
}
pub(super) use events;

pub(super) fn facts(event: &TraceKind) -> Facts<'_> {
    use TraceKind::*;
    match event {
        ElectionStored { .. } => Facts::of(&Verb::Put).with(Other, &Code::Stored),
        ElectionRefused { outcome, .. } => Facts::of(&Verb::Put).with(Rejection, outcome),
        ElectionDeleted { .. } => Facts::of(&Verb::Delete).with(Other, &Code::Deleted),
        _ => Facts::NONE,
    }
}
