//! A seeded random number generator (SplitMix64). A seed means the same script on every platform.

use std::cell::RefCell;

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng as _, SeedableRng as _};

pub(super) struct Random(RefCell<SplitMix64>);

impl Random {
    pub(super) fn new(seed: u64) -> Self {
        Self(RefCell::new(SplitMix64::seed_from_u64(seed)))
    }

    /// A number from 0 to `n - 1`.
    pub(super) fn below(&self, n: u64) -> u64 {
        self.0.borrow_mut().next_u64() % n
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
