//! The built-in invariants, with their names and definitions.

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr, VariantArray};

use crate::trace::TraceKind;

/// A property checked against the event log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum Invariant {
    /// Every [`StatedRule`](super::StatedRule) of the script holds.
    StatedRules,
    /// Each grant has a higher fencing token than the previous one.
    TokensRise,
    /// A lock has at most one holder whose grant has not expired.
    OneHolder,
    /// Writes to a key are applied in token order.
    EffectsInTokenOrder,
    /// No write with a stale token is applied after a newer holder has accessed the resource.
    NoOlderEffect,
    /// A client that has read a key never overwrites a value it has not seen.
    NoLostUpdate,
    /// Each idempotency key (`write_id`) is applied at most once.
    OneEffectPerWriteId,
    /// Operations are applied in order, one per sequence number.
    OneOperationPerNumber,
    /// Each operation id is applied at most once.
    OneEffectPerOpId,
    /// A client's older write to a key is never applied after its newer one.
    NoReorderedWrite,
    /// A key has one shard at a time.
    OneShardPerKey,
    /// AC1: all participants reach the same outcome.
    Agreement,
    /// AC2: a transaction commits only if every participant has prepared.
    Validity,
    /// AC3: a decision does not change.
    Stability,
    /// AC4, as far as a log can show it: a finished transaction leaves no reservations.
    NothingLeftPrepared,
    /// AC5, as far as a log can show it: every in-doubt participant will learn the decision.
    NobodyStuck,
    /// No account falls below zero.
    NoOverdraft,
    /// Debits and credits sum to zero.
    MoneyConserved,
    /// Every caller receives the same outcome.
    SameOutcomeTold,
    // The rest are checked on request.
    /// After a lease expires, no other client is granted it during the holder's lock delay.
    LockDelayKept,
    /// A request ID leads to at most one grant, however often it is delivered.
    OneGrantPerRequest,
    /// No request is granted after its own deadline.
    NoLateGrant,
    /// No request is granted ahead of an earlier one that is still waiting.
    FirstComeFirstServed,
    /// No client is granted the lease after its wait has expired.
    NoGrantToExpiredWaiter,
    /// Once a newer holder has claimed, read or written, no read under an older grant is served.
    NoOlderRead,
    /// The retry of an applied write is never rejected.
    OutcomeLearnt,
    /// A write that passes the token check also stores its value.
    AllOrNothing,
    /// The writes under one grant are applied in the order of their sequence numbers.
    WritesInSequence,
    /// A `committed` response is about the legs that the client sent.
    ResultMatchesRequest,
}

impl Invariant {
    /// All invariants, in display order.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// The script keyword: `no_older_effect`.
    pub fn keyword(self) -> &'static str {
        self.into()
    }

    /// The label shown in the UI.
    pub fn label(self) -> &'static str {
        match self {
            Self::StatedRules => "the script's rules",
            Self::TokensRise => "monotonic tokens",
            Self::OneHolder => "mutual exclusion",
            Self::EffectsInTokenOrder => "writes in token order",
            Self::NoOlderEffect => "no stale writes",
            Self::NoLostUpdate => "no lost updates",
            Self::OneEffectPerWriteId => "no duplicate writes",
            Self::OneOperationPerNumber => "operations in sequence",
            Self::OneEffectPerOpId => "no duplicate operations",
            Self::NoReorderedWrite => "no reordered writes",
            Self::OneShardPerKey => "one shard per key",
            Self::Agreement => "agreement",
            Self::Validity => "validity",
            Self::Stability => "stability",
            Self::NothingLeftPrepared => "no orphaned reservations",
            Self::NobodyStuck => "termination",
            Self::NoOverdraft => "no overdraft",
            Self::MoneyConserved => "money conserved",
            Self::SameOutcomeTold => "consistent responses",
            Self::LockDelayKept => "lock delay respected",
            Self::OneGrantPerRequest => "one grant per request",
            Self::NoLateGrant => "no late grant",
            Self::FirstComeFirstServed => "first come, first served",
            Self::NoGrantToExpiredWaiter => "no grant to expired waiters",
            Self::NoOlderRead => "no stale reads",
            Self::OutcomeLearnt => "retries report the outcome",
            Self::AllOrNothing => "atomic writes",
            Self::WritesInSequence => "writes in sequence",
            Self::ResultMatchesRequest => "result matches the request",
        }
    }

    /// A one-sentence definition.
    pub fn explanation(self) -> &'static str {
        match self {
            Self::StatedRules => "The stored values satisfy every rule that the script states.",
            Self::TokensRise => "Each grant has a higher fencing token than all earlier grants.",
            Self::OneHolder => {
                "At most one client holds a lock that has not expired. A lease expires by its \
                 authority's clock, and a Redlock or a leader's term after its TTL."
            }
            Self::EffectsInTokenOrder => "Writes to each key are applied in token order.",
            Self::NoOlderEffect => {
                "Once a newer holder has claimed, read or written, no write with an older \
                 grant is applied."
            }
            Self::NoLostUpdate => {
                "A client that has read a key never overwrites a value it has not seen."
            }
            Self::OneEffectPerWriteId => {
                "Writes with the same idempotency key are applied only once."
            }
            Self::OneOperationPerNumber => {
                "Each operation has its own sequence number and is applied in that order, \
                 without gaps."
            }
            Self::OneEffectPerOpId => "Operations with the same ID are applied only once.",
            Self::NoReorderedWrite => {
                "A client's older write to a key is never applied on top of its newer one."
            }
            Self::OneShardPerKey => {
                "No two shards of a shard map serve the same key at the same time, and a sealed \
                 shard never writes."
            }
            Self::Agreement => "Either all participants commit a transaction or none do.",
            Self::Validity => {
                "A transaction commits only if every participant has prepared its part."
            }
            Self::Stability => "A decision never changes once it is made.",
            Self::NothingLeftPrepared => {
                "After a transaction ends, no participant still has a reservation for it."
            }
            Self::NobodyStuck => {
                "Every in-doubt participant eventually learns the outcome. A coordinator \
                 violates this if it crashes or a message is lost mid-transaction, with no alarm to \
                 start recovery."
            }
            Self::NoOverdraft => "No balance falls below $0.",
            Self::MoneyConserved => {
                "Once every participant has finished a transaction, its debits equal its \
                 credits."
            }
            Self::SameOutcomeTold => "Every client gets the same outcome for a transaction.",
            Self::LockDelayKept => {
                "After a lease expires, no other client is granted it during the \
                 holder's lock delay."
            }
            Self::OneGrantPerRequest => {
                "A request ID leads to at most one grant, however often it is delivered."
            }
            Self::NoLateGrant => "No request is granted after its own deadline.",
            Self::FirstComeFirstServed => {
                "No request is granted ahead of an earlier one that is still waiting."
            }
            Self::NoGrantToExpiredWaiter => {
                "No client is granted the lease after its wait has expired."
            }
            Self::NoOlderRead => {
                "Once a newer holder has claimed, read or written, no read under an older \
                 grant is served."
            }
            Self::OutcomeLearnt => "The retry of an applied write is never rejected.",
            Self::AllOrNothing => "A write that passes the token check also stores its value.",
            Self::WritesInSequence => {
                "The writes under one grant are applied in the order of their sequence numbers."
            }
            Self::ResultMatchesRequest => {
                "A client is told that its transfer committed only if the committed legs are \
                 the ones that it sent."
            }
        }
    }

    /// Whether `expect all invariants hold` and a page's list of invariants leave this one out. No
    /// rule keeps writes in order unless the client numbers them, so a script must ask for it by
    /// name. A page still reports a violation.
    pub fn is_opt_in(self) -> bool {
        self == Self::NoReorderedWrite || self.is_on_request()
    }

    /// Whether this event makes the invariant relevant.
    pub(super) fn is_relevant_to(self, kind: &TraceKind) -> bool {
        match self {
            Self::StatedRules => matches!(kind, TraceKind::RuleStated { .. }),
            Self::TokensRise
            | Self::LockDelayKept
            | Self::OneGrantPerRequest
            | Self::NoLateGrant
            | Self::FirstComeFirstServed
            | Self::NoGrantToExpiredWaiter => matches!(kind, TraceKind::LeaseGranted { .. }),
            Self::OneHolder => matches!(
                kind,
                TraceKind::LeaseGranted { .. }
                    | TraceKind::MajorityGained { .. }
                    | TraceKind::ElectionStored { .. }
            ),
            Self::NoOlderEffect if matches!(kind, TraceKind::Prepared { under: Some(_), .. }) => {
                true
            }
            Self::EffectsInTokenOrder
            | Self::NoOlderEffect
            | Self::NoLostUpdate
            | Self::NoOlderRead
            | Self::AllOrNothing
            | Self::WritesInSequence => matches!(
                kind,
                TraceKind::WriteApplied { .. }
                    | TraceKind::WriteRefused { .. }
                    | TraceKind::ValueRead { .. }
            ),
            Self::OneEffectPerWriteId | Self::OutcomeLearnt => {
                matches!(kind, TraceKind::WriteApplied { write_id: Some(_), .. })
            }
            Self::NoReorderedWrite => {
                matches!(kind, TraceKind::WriteApplied { .. } | TraceKind::OperationApplied { .. })
            }
            Self::OneShardPerKey if matches!(kind, TraceKind::WorkDone { .. }) => true,
            Self::OneOperationPerNumber | Self::OneShardPerKey => {
                matches!(
                    kind,
                    TraceKind::OperationApplied { .. } | TraceKind::OperationNumbered { .. }
                )
            }
            Self::OneEffectPerOpId => {
                matches!(kind, TraceKind::OperationApplied { op_id: Some(_), .. })
            }
            Self::Agreement
            | Self::Validity
            | Self::Stability
            | Self::NothingLeftPrepared
            | Self::NobodyStuck
            | Self::MoneyConserved
            | Self::SameOutcomeTold
            | Self::ResultMatchesRequest => matches!(kind, TraceKind::PreparingRecorded { .. }),
            Self::NoOverdraft => matches!(kind, TraceKind::AccountOpened { .. }),
        }
    }
}
