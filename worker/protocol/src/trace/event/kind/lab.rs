//! The events of the lab.

use super::{Facts, TraceKind};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* lab {
            LabCreated,
            ObjectAdded {
                object_kind: ObjectKind,
                name: String,
            },
            /// The script states a rule about its stored values.
            RuleStated {
                rule: StatedRule,
            },
            /// The script names the values of a key, in every object.
            ValuesNamed {
                key: Label,
                /// The names of 0, 1 and so on. A key without a value counts as the first.
                names: Vec<Label>,
            },
            /// The script's last step has finished. It is logged only if a rule applies at the end.
            RunEnded,
            /// An annotation, such as a comment or the start of a lesson step.
            Noted(Note),
        }}
    };
}
pub(super) use events;

/// No object has a part in any of them.
pub(super) fn facts(_: &TraceKind) -> Facts<'_> {
    Facts::NONE
}
