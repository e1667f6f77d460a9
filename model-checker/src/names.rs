//! Stable names for invariants. Links and search requests use them, so that labels can change.

/// Pairs of label and stable name, for the invariants where the two differ.
const STABLE_NAMES: &[(&str, &str)] = &[
    ("termination", "nobody is stuck"),
    ("no orphaned reservations", "nothing held after the end"),
    ("consistent responses", "same outcome told"),
    ("response matches the decision", "told what is decided"),
    ("result matches the request", "told of its own legs"),
    ("monotonic tokens", "tokens rise"),
    ("mutual exclusion", "one holder, by the lease's clock"),
    ("lock delay respected", "the lock delay is kept"),
    ("no grant to expired waiters", "no grant to the gone"),
    ("no stale grant responses", "granted means held"),
    ("no alarm loop", "the alarm rests"),
    ("writes in token order", "each key in token order"),
    ("no stale writes", "no older effect"),
    ("no stale reads", "no older read"),
    ("no lost updates", "no lost update"),
    ("no duplicate writes", "one effect per write"),
    ("retries report the outcome", "the outcome is learnt"),
    ("atomic writes", "all or nothing"),
];

/// Returns the stable name for a label. Any other text, including a stable name, is unchanged.
pub fn stable_name(label: &str) -> &str {
    STABLE_NAMES.iter().find(|(candidate, _)| *candidate == label).map_or(label, |(_, name)| name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{Property as _, always};

    #[test]
    fn every_entry_has_the_current_label_of_an_invariant() {
        let lease =
            always::<crate::lease::property::LeaseProperty>().map(|property| property.label());
        let labels: Vec<_> = always().map(crate::TransferProperty::label).chain(lease).collect();
        for (label, _) in STABLE_NAMES {
            assert!(labels.contains(label), "{label}");
        }
    }
}
