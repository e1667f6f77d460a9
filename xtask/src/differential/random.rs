//! A seeded random number generator (SplitMix64). A seed means the same script on every platform.

use std::cell::Cell;

pub(super) struct Random(Cell<u64>);

impl Random {
    pub(super) fn new(seed: u64) -> Self {
        Self(Cell::new(seed))
    }

    /// A number from 0 to `n - 1`.
    pub(super) fn below(&self, n: u64) -> u64 {
        self.0.update(|state| state.wrapping_add(0x9e37_79b9_7f4a_7c15));
        let mut bits = self.0.get();
        bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (bits ^ (bits >> 31)) % n
    }

    pub(super) fn one_in(&self, n: u64) -> bool {
        self.below(n) == 0
    }

    /// One of `items`, or `None` if there are none.
    pub(super) fn pick<T>(&self, items: impl IntoIterator<Item = T>) -> Option<T> {
        let items: Vec<T> = items.into_iter().collect();
        let index = self.below(items.len().max(1) as u64);
        items.into_iter().nth(index as usize)
    }

    /// Replaces each `{a|b|c}` in `template` with one of its alternatives.
    pub(super) fn expand(&self, template: &str) -> String {
        let mut text = template.to_owned();
        while let Some((before, rest)) = text.rsplit_once('{') {
            let (choices, after) = rest.split_once('}').expect("a template closes its braces");
            text = format!("{before}{}{after}", self.pick(choices.split('|')).unwrap_or_default());
        }
        text
    }
}
