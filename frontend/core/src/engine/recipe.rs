//! The recipes that the sandbox links, the kind of damage that each prevents, and its guarantee.

use protocol::ids::ObjectKind;
use protocol::invariant::Invariant;

use crate::engine::program::{Line, Program};
use crate::playback::Playback;

/// In order of precedence, for a run with several kinds of damage: a wrong balance comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[cfg_attr(test, derive(strum::VariantArray))]
pub(crate) enum Recipe {
    CompareAndSwap,
    IdempotencyKeys,
    OneTransaction,
    OneObject,
    FencedRedisLock,
    FencedLease,
}

impl Recipe {
    /// The recipe that fits the damage in `log`, if there is any.
    pub(crate) fn for_damage(log: &Playback) -> Option<Self> {
        use Invariant::*;
        let has_redis = log.events().any(|it| it.node.object_kind() == Some(ObjectKind::Server));
        let fence = if has_redis { Self::FencedRedisLock } else { Self::FencedLease };
        let verdict = log.verdict_on(0..log.len());
        let recipes = verdict.findings().map(|finding| match finding.invariant {
            NoLostUpdate | NoReorderedWrite => Self::CompareAndSwap,
            OneEffectPerWriteId | OneEffectPerOpId => Self::IdempotencyKeys,
            TokensRise | OneHolder | EffectsInTokenOrder | NoOlderEffect => fence,
            OneOperationPerNumber | OneShardPerKey => Self::OneObject,
            Agreement | Validity | Stability | NothingLeftPrepared | NobodyStuck | NoOverdraft
            | MoneyConserved | SameOutcomeTold => Self::OneTransaction,
        });
        recipes.min()
    }

    pub(crate) fn url(self) -> &'static str {
        match self {
            Self::CompareAndSwap => "/in-our-system/compare-and-swap",
            Self::IdempotencyKeys | Self::OneTransaction => "/in-our-system/one-statement",
            Self::OneObject => "/in-our-system/durable-object",
            Self::FencedRedisLock => "/in-our-system/redis-lock",
            Self::FencedLease => "/in-our-system/fenced-lease",
        }
    }

    /// Names the fix, and says how it works.
    pub(crate) fn suggestion(self) -> &'static str {
        match self {
            Self::CompareAndSwap => {
                "To prevent a lost update, let one SQL statement add the amount. If the client must \
                 compute the value, use compare-and-swap: a write fails if the row's version has changed."
            }
            Self::IdempotencyKeys => {
                "To make retries safe, use idempotency keys: every attempt carries the same key, \
                 which is stored atomically with the write."
            }
            Self::OneTransaction => {
                "If the accounts can share a database, use one local transaction instead of \
                 two-phase commit."
            }
            Self::OneObject => {
                "To give each key a single writer, send all of its operations to one Durable Object."
            }
            Self::FencedRedisLock | Self::FencedLease => {
                "To stop a former holder, use fencing tokens that never repeat: each holder claims the \
                 row with its token before it reads, and the database rejects older ones."
            }
        }
    }
}

/// The advice for a program in which no pause can lose a write.
pub(crate) struct Guarantee {
    /// Why it works, and on what condition.
    pub advice: &'static str,
    pub recipe: Recipe,
}

impl Guarantee {
    /// `None` if the program relies on its lock alone.
    pub(crate) fn of(program: &Program) -> Option<Self> {
        if program.position(Line::Add).is_some() {
            Some(Self {
                advice: "The object adds each amount in one step, so no read goes stale. One SQL \
                         statement that adds the amount does the same.",
                recipe: Recipe::OneObject,
            })
        } else if program.sends_version {
            Some(Self {
                advice: "Compare-and-swap doesn't depend on the lock, and for one row it is the \
                         smallest change.",
                recipe: Recipe::CompareAndSwap,
            })
        } else if program.sends_token && program.position(Line::Claim).is_some() {
            Some(Self {
                advice: "The fence stops every write that would erase a newer holder's update, \
                         provided that no token is issued twice.",
                recipe: Recipe::FencedRedisLock,
            })
        } else {
            None
        }
    }
}
