//! Finds a node in a list that is in order of creation.

/// The index of the only item that matches.
///
/// A lab can have hundreds of finished coordinators. The nodes in use are usually the oldest or the
/// newest, so the search moves inward from both ends.
pub(super) fn position<T>(items: &[T], matches: impl Fn(&T) -> bool) -> Option<usize> {
    for front in 0..items.len().div_ceil(2) {
        for index in [front, items.len() - 1 - front] {
            if matches(&items[index]) {
                return Some(index);
            }
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_item_is_found_at_any_length() {
        for len in 0..6 {
            let items: Vec<usize> = (0..len).collect();
            for wanted in 0..=len {
                let found = position(&items, |item| *item == wanted);
                assert_eq!(found, (wanted < len).then_some(wanted));
            }
        }
    }
}
