//! Seeded randomness. SplitMix64 gives the same sequence on every platform and in every release.

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng as _, SeedableRng as _};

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
pub(crate) struct Random(SplitMix64);

impl Random {
    pub(crate) fn new(seed: u64) -> Self {
        Self(SplitMix64::seed_from_u64(seed))
    }

    /// A number from 0 to `bound - 1`.
    pub(crate) fn below(&mut self, bound: usize) -> usize {
        (self.0.next_u64() % bound as u64) as usize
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_seed_keeps_its_sequence() {
        let mut random = Random::new(7);
        assert_eq!([(); 4].map(|()| random.below(1000)), [487, 804, 346, 203]);
    }
}
