//! The recipes that the sandbox links.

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
