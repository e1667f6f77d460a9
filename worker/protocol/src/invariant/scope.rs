//! Which kinds of object each invariant is checked on, and whether a log has any.

use super::{Checkers, Invariant};
use crate::ids::ObjectKind::{
    self, Account, Apiserver, Cache, Database, Lease, Provider, Resource, Server, Shard,
    Transaction,
};

impl Invariant {
    /// The kinds of object whose events the checker reads. It says nothing about any other kind.
    pub fn checked_kinds(self) -> &'static [ObjectKind] {
        match self {
            Self::TokensRise
            | Self::LockDelayKept
            | Self::OneGrantPerRequest
            | Self::NoLateGrant
            | Self::FirstComeFirstServed
            | Self::NoGrantToExpiredWaiter => &[Lease],
            Self::StatedRules => &[Resource, Shard, Account, Provider, Database, Cache],
            Self::OneHolder => &[Lease, Server, Apiserver],
            Self::EffectsInTokenOrder
            | Self::NoLostUpdate
            | Self::OneEffectPerWriteId
            | Self::NoOlderRead
            | Self::OutcomeLearnt
            | Self::AllOrNothing
            | Self::WritesInSequence => &[Resource],
            Self::NoOlderEffect => &[Resource, Account],
            Self::NoReorderedWrite => &[Resource, Shard],
            Self::OneOperationPerNumber | Self::OneEffectPerOpId | Self::OneShardPerKey => &[Shard],
            Self::Agreement
            | Self::Validity
            | Self::NothingLeftPrepared
            | Self::NobodyStuck
            | Self::MoneyConserved => &[Account, Transaction],
            Self::Stability | Self::SameOutcomeTold | Self::ResultMatchesRequest => &[Transaction],
            Self::NoOverdraft => &[Account],
        }
    }

    /// The events that the checker needs, as a noun phrase: `a grant by a lease authority`.
    pub fn checked_from(self) -> &'static str {
        match self {
            Self::TokensRise
            | Self::LockDelayKept
            | Self::OneGrantPerRequest
            | Self::NoLateGrant
            | Self::FirstComeFirstServed
            | Self::NoGrantToExpiredWaiter => "a grant by a lock service",
            Self::StatedRules => "a `rule` line",
            Self::OneHolder => "a grant by a lock service, a Redlock majority or an election",
            Self::EffectsInTokenOrder
            | Self::NoLostUpdate
            | Self::NoOlderRead
            | Self::AllOrNothing
            | Self::WritesInSequence => "a read or write at a resource",
            Self::NoOlderEffect => "a read or write at a resource, or a transfer under a lease",
            Self::OneEffectPerWriteId | Self::OutcomeLearnt => "a write with an idempotency key",
            Self::OneOperationPerNumber | Self::OneShardPerKey => "an operation at a shard",
            Self::OneEffectPerOpId => "a shard operation with an ID",
            Self::NoReorderedWrite => "a write at a resource, or an operation at a shard",
            Self::Agreement
            | Self::Validity
            | Self::Stability
            | Self::NothingLeftPrepared
            | Self::NobodyStuck
            | Self::MoneyConserved
            | Self::SameOutcomeTold
            | Self::ResultMatchesRequest => "a transaction",
            Self::NoOverdraft => "an open account",
        }
    }
}

impl Checkers {
    /// Whether the log so far has an event that `invariant` applies to. If not, the absence of a
    /// violation does not mean that it holds.
    pub fn has_checked(&self, invariant: Invariant) -> bool {
        self.relevant.contains(&invariant)
    }
}
