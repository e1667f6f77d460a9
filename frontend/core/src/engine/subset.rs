//! Finds the items that a result depends on.

/// Leaves out, in order, each item without which the others still `suffice`.
pub(crate) fn minimal<T: Copy>(all: &[T], suffice: impl Fn(&[T]) -> bool) -> Vec<T> {
    let mut kept = Vec::new();
    for (index, item) in all.iter().enumerate() {
        if !suffice(&[&kept[..], &all[index + 1..]].concat()) {
            kept.push(*item);
        }
    }
    kept
}
