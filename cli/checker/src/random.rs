//! Seeded randomness. SplitMix64 gives the same sequence on every platform and in every release.

use crate::time::{DAY, HOUR, MINUTE, Millis, SECOND};

/// Spaced roughly geometrically, so that each time scale is equally likely.
const DURATIONS: [Millis; 20] = [
    10,
    30,
    300,
    SECOND,
    2 * SECOND,
    4 * SECOND,
    7 * SECOND,
    12 * SECOND,
    20 * SECOND,
    MINUTE,
    2 * MINUTE,
    5 * MINUTE,
    12 * MINUTE,
    29 * MINUTE,
    50 * MINUTE,
    80 * MINUTE,
    3 * HOUR,
    25 * HOUR,
    8 * DAY,
    45 * DAY,
];

#[derive(Clone)]
pub(crate) struct Random(u64);

impl Random {
    pub(crate) fn new(seed: u64) -> Self {
        Self(seed)
    }

    /// A number from 0 to `bound - 1`.
    pub(crate) fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((mixed ^ (mixed >> 31)) % bound as u64) as usize
    }

    pub(crate) fn one_in(&mut self, odds: usize) -> bool {
        self.below(odds) == 0
    }

    pub(crate) fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())].clone()
    }

    pub(crate) fn shuffle<T>(&mut self, items: &mut [T]) {
        for index in 1..items.len() {
            items.swap(index, self.below(index + 1));
        }
    }

    pub(crate) fn duration(&mut self, shortest: Millis, longest: Millis) -> Millis {
        let start = DURATIONS.partition_point(|&duration| duration < shortest);
        let end = DURATIONS.partition_point(|&duration| duration <= longest);
        self.pick(&DURATIONS[start..end])
    }

    /// How many items to go back in a list. The latest is the most likely.
    pub(crate) fn recency(&mut self) -> usize {
        self.pick(&[0, 0, 0, 0, 0, 1, 1, 2, 4])
    }
}
