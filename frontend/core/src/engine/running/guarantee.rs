//! What a design guarantees, and the recipe that builds it.

use super::Guard;
use crate::engine::recipe::Recipe;

/// The advice for a design in which no pause can lose a write.
pub(super) struct Guarantee {
    /// Why it works, and on what condition.
    pub advice: &'static str,
    pub recipe: Recipe,
}

impl Guarantee {
    /// `None` if the design relies on its lock alone.
    pub(super) fn of(guard: Guard) -> Option<Self> {
        Some(match guard {
            Guard::Lock | Guard::Watchdog | Guard::Check => return None,
            Guard::OneObject => Self {
                advice: "The object adds each amount in one step, so no read goes stale. One SQL \
                         statement that adds the amount does the same.",
                recipe: Recipe::OneObject,
            },
            Guard::CompareAndSwap => Self {
                advice: "Compare-and-swap doesn't depend on the lock, and for one row it is the \
                         smallest change.",
                recipe: Recipe::CompareAndSwap,
            },
            Guard::Fencing => Self {
                advice: "The fence stops every write that would erase a newer holder's update, \
                         provided that no token is issued twice.",
                recipe: Recipe::FencedRedisLock,
            },
        })
    }
}
