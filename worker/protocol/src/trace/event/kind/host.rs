//! The events of any object.

use super::Role::Rejection;
use super::{Code, Facts, TraceKind};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* host {
            /// The object cannot handle the request safely because it lost its storage.
            LossNoticed {
                n_losses: u64,
                /// The requested operation, such as `claim` or `apply`.
                operation: Verb,
                /// The lease named in the request.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                lease: Option<Label>,
            },
            /// The object will crash when it reaches this crash point.
            CrashArmed {
                at: CrashPoint,
                stays_down: bool,
            },
            Crashed {
                at: CrashPoint,
                stays_down: bool,
                incarnation: u64,
                /// Present if the crash also erased the object's storage.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                storage: Option<Storage>,
            },
            Restarted {
                incarnation: u64,
            },
            RulesChanged {
                /// All rules, with their new values.
                rules: Vec<(String, RuleValue)>,
                /// The names of the rules that changed.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                changed: Option<Vec<String>>,
            },
            ClockSet {
                offset_ms: i64,
            },
            FaultsSet {
                faults: Vec<String>,
                /// The active faults as structured data. Absent in logs from earlier releases.
                #[serde(default)]
                in_force: Vec<Fault>,
            },
            AlarmSuppressed,
            AlarmResumed,
            /// The alarm fired. `forced` is true if it was fired manually.
            AlarmFired {
                forced: bool,
            },
        }}
    };
}
pub(super) use events;

pub(super) fn facts(event: &TraceKind) -> Facts<'_> {
    use TraceKind::*;
    match event {
        LossNoticed { operation, .. } => Facts::of(operation).with(Rejection, &Code::StorageLost),
        Crashed { .. } | Restarted { .. } | AlarmFired { .. } | FaultsSet { .. } => {
            Facts::INCIDENTAL
        }
        _ => Facts::NONE,
    }
}
