//! The recipes that the sandbox links, and their guarantees.

use crate::engine::running::Guard;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(test, derive(strum::VariantArray))]
pub(crate) enum Recipe {
    CompareAndSwap,
    IdempotencyKeys,
    OneObject,
    FencedRedisLock,
}

impl Recipe {
    pub(crate) fn url(self) -> &'static str {
        match self {
            Self::CompareAndSwap => "/in-our-system/compare-and-swap",
            Self::IdempotencyKeys => "/in-our-system/one-statement",
            Self::OneObject => "/in-our-system/durable-object",
            Self::FencedRedisLock => "/in-our-system/redis-lock",
        }
    }
}

/// The advice for a design in which no pause can lose a write.
pub(crate) struct Guarantee {
    /// Why it works, and on what condition.
    pub advice: &'static str,
    pub recipe: Recipe,
}

impl Guarantee {
    /// `None` if the design relies on its lock alone.
    pub(crate) fn of(guard: Guard) -> Option<Self> {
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
