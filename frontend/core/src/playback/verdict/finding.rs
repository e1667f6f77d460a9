//! Finds the damage of each invariant violation, and the object that suffered it.

use protocol::ids::{FencingToken, Name, NodeId, ObjectKind};
use protocol::invariant::{Breach, Checkers, Invariant, StatedRule, Violation, WriteEffect};
use protocol::sorted::SortedMap;
use protocol::trace::field::REVISION;
use protocol::trace::{TraceEvent, TraceKind};
use protocol::transaction::Decision;
use protocol::transaction::account::{Account, HoldState};

use crate::playback::transfer::{coordinator, stalled_coordinator};
use crate::playback::{Snapshot, State};
use crate::wording::literal;

/// What a violation did to one object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The index of the event that did the damage.
    pub index: usize,
    /// The index of the event that violated the invariant. It differs only for a stale transfer,
    /// which is a violation when it is prepared, and does its damage when it commits.
    pub violated_at: usize,
    pub node: NodeId,
    pub invariant: Invariant,
    pub damage: Damage,
    /// The checker's description of the violation.
    pub sentence: String,
}

/// A kind of damage. Amounts are in dollars, and a leg's debit is negative.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Damage {
    /// One of the script's own rules is false.
    BrokenRule(Box<(StatedRule, Breach)>),
    TokenReused(FencingToken),
    TwoHolders,
    TwoLeaders,
    /// A stale write, a lost update or a duplicate. One write can be all three.
    Write(Box<WriteEffect>),
    StaleTransfer,
    /// A stale transfer has committed a leg that the account had already applied.
    RepeatedLeg(i64),
    RepeatedOperation,
    OutOfOrder,
    /// A client's older write was applied after its newer one.
    Reordered,
    TwoWriters,
    DecidedAlone(Decision),
    Disagreement,
    InvalidCommit,
    ReversedTo(Decision),
    /// A leg stays prepared after its transaction has ended.
    StuckLeg(i64),
    LeftReservation,
    NoRecovery,
    OverdrawnBy(i64),
    /// A participant did not apply its leg of a transaction that another committed.
    UnmatchedLeg(i64),
    TotalChanged,
    TwoOutcomes,
    DelaySkipped,
    GrantedTwice,
    LateGrant,
    QueueSkipped,
    WaiterGone,
    StaleRead,
    RetryRejected,
    ValueLost,
    OutOfSequence,
    WrongResult,
}

impl Finding {
    /// The effect of the write that did the damage, if a write did it.
    pub(crate) fn write(&self) -> Option<&WriteEffect> {
        match &self.damage {
            Damage::Write(write) => Some(write),
            _ => None,
        }
    }

    /// The script's own rule, if that is what is broken.
    pub(crate) fn broken_rule(&self) -> Option<&(StatedRule, Breach)> {
        if let Damage::BrokenRule(broken) = &self.damage { Some(broken) } else { None }
    }

    /// See [`Checkers::stands_after`].
    pub(in crate::playback) fn stands_after(&self, checkers: &Checkers, n_events: usize) -> bool {
        self.broken_rule().is_none_or(|(_, breach)| checkers.stands_after(breach, n_events))
    }

    /// Whether a write has violated an invariant, and left its value no worse than it was.
    pub(crate) fn is_harmless(&self) -> bool {
        self.write().is_some_and(WriteEffect::is_harmless)
    }

    /// Whether a write has replaced an equal value of a key that is no balance. The log doesn't show
    /// if that value is a flag, which is then right, or a counter.
    pub(crate) fn is_ambiguous(&self) -> bool {
        self.write()
            .is_some_and(|it| it.keeps_value() && it.books.is_none() && it.original.is_none())
    }

    /// One event can violate several invariants. The most concrete damage is the most severe.
    pub(crate) fn severity(&self) -> u8 {
        use Invariant::*;
        // A rule counts writes only to recognize a lost update, whose own finding has the amount.
        let counts_writes =
            |rule: &StatedRule| rule.fields().iter().any(|(_, key)| key.as_str() == REVISION);
        match self.invariant {
            _ if self.broken_rule().is_some_and(|(rule, _)| counts_writes(rule)) => 0,
            NoOlderEffect | Agreement | OneShardPerKey => 1,
            MoneyConserved | Stability => 3,
            StatedRules => 4,
            _ => 2,
        }
    }
}

/// The findings of a log so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct Findings {
    all: Vec<Finding>,
    /// The position of the finding for each stale leg, by account and transaction.
    stale_legs: SortedMap<(NodeId, Name), usize>,
}

impl Findings {
    /// All findings, in log order.
    pub(crate) fn all(&self) -> &[Finding] {
        &self.all
    }

    /// Observes the event at `index` and its `violations`. `snapshot` already includes the event.
    pub(crate) fn observe(
        &mut self,
        index: usize,
        event: &TraceEvent,
        violations: &[Violation],
        checkers: &Checkers,
        snapshot: &Snapshot,
    ) {
        for Violation { invariant, sentence, breach, .. } in violations {
            let mut damaged = match checkers.latest_write() {
                _ if let Some(breach) = breach => {
                    let rule = &checkers.stated_rules()[breach.position].rule;
                    let own = rule.fields().into_iter().map(|(object, _)| object);
                    let object = own.min_by_key(|it| **it != event.node).unwrap_or(&event.node);
                    let broken = Box::new((rule.clone(), breach.clone()));
                    vec![(object.clone(), Damage::BrokenRule(broken))]
                }
                Some(write) if !invariant.is_opt_in() => {
                    vec![(event.node.clone(), Damage::Write(Box::new(write.clone())))]
                }
                _ => vec![damage(*invariant, event, snapshot)],
            };
            damaged.extend(stranded(*invariant, event, snapshot));
            self.all.extend(damaged.into_iter().map(|(node, damage)| Finding {
                index,
                violated_at: index,
                node,
                invariant: *invariant,
                damage,
                sentence: if breach.is_some() { literal(sentence) } else { sentence.clone() },
            }));
            if let (Invariant::NoOlderEffect, TraceKind::Prepared { transaction, .. }) =
                (invariant, &event.kind)
            {
                self.stale_legs
                    .insert((event.node.clone(), transaction.clone()), self.all.len() - 1);
            }
        }
        if let TraceKind::HoldCommitted { transaction, delta, .. } = &event.kind
            && let Some(position) =
                self.stale_legs.remove(&(event.node.clone(), transaction.clone()))
        {
            let is_repeat = committed_legs(snapshot, &event.node)
                .any(|(other, other_delta)| other != transaction && other_delta == *delta);
            let damage =
                if is_repeat { Damage::RepeatedLeg(*delta) } else { Damage::StaleTransfer };
            self.all.push(Finding { index, damage, ..self.all[position].clone() });
        }
    }
}

/// The transaction that an event is about.
pub(crate) fn transaction_of(event: &TraceEvent) -> Option<&Name> {
    match (&event.kind, &event.node) {
        (_, NodeId::Object(ObjectKind::Transaction, transaction))
        | (
            TraceKind::Prepared { transaction, .. }
            | TraceKind::PrepareRefused { transaction, .. }
            | TraceKind::HoldCommitted { transaction, .. }
            | TraceKind::HoldAborted { transaction, .. }
            | TraceKind::HoldResolved { transaction, .. }
            | TraceKind::TombstoneLeft { transaction }
            | TraceKind::DecisionRefused { transaction, .. }
            | TraceKind::DecidedAlone { transaction, .. }
            | TraceKind::OutcomeLearned { transaction: Some(transaction), .. },
            _,
        ) => Some(transaction),
        _ => None,
    }
}

/// The damage of a violation that a write's effect on the ledger does not describe.
fn damage(invariant: Invariant, event: &TraceEvent, snapshot: &Snapshot) -> (NodeId, Damage) {
    use Invariant::*;
    let damage = match (invariant, &event.kind) {
        (TokensRise, TraceKind::LeaseGranted { token, .. }) => Damage::TokenReused(*token),
        (OneHolder, TraceKind::ElectionStored { .. }) => Damage::TwoLeaders,
        (TokensRise | OneHolder, _) => Damage::TwoHolders,
        (NoOlderEffect | NoLostUpdate | EffectsInTokenOrder, _) => Damage::StaleTransfer,
        (OneEffectPerWriteId | OneEffectPerOpId, _) => Damage::RepeatedOperation,
        (OneOperationPerNumber, _) => Damage::OutOfOrder,
        (NoReorderedWrite, _) => Damage::Reordered,
        (OneShardPerKey, _) => Damage::TwoWriters,
        (Agreement, TraceKind::HoldCommitted { .. }) => Damage::DecidedAlone(Decision::Commit),
        (Agreement, TraceKind::HoldAborted { .. } | TraceKind::TombstoneLeft { .. }) => {
            Damage::DecidedAlone(Decision::Abort)
        }
        (
            Stability,
            TraceKind::DecisionRecorded { decision, .. } | TraceKind::TransactionDone { decision },
        ) => Damage::ReversedTo(*decision),
        (Agreement | Stability, _) => Damage::Disagreement,
        (Validity, _) => Damage::InvalidCommit,
        (NothingLeftPrepared, TraceKind::Prepared { delta, .. }) => Damage::StuckLeg(*delta),
        (NothingLeftPrepared, _) => Damage::LeftReservation,
        (NobodyStuck, _) => return (stalled_coordinator(event).clone(), Damage::NoRecovery),
        (NoOverdraft, TraceKind::HoldCommitted { balance, .. }) => Damage::OverdrawnBy(-balance),
        (NoOverdraft | MoneyConserved | StatedRules, _) => match unmatched_leg(event, snapshot) {
            Some(unmatched) => return unmatched,
            None => Damage::TotalChanged,
        },
        (SameOutcomeTold, _) => Damage::TwoOutcomes,
        (LockDelayKept, _) => Damage::DelaySkipped,
        (OneGrantPerRequest, _) => Damage::GrantedTwice,
        (NoLateGrant, _) => Damage::LateGrant,
        (FirstComeFirstServed, _) => Damage::QueueSkipped,
        (NoGrantToExpiredWaiter, _) => Damage::WaiterGone,
        (NoOlderRead, _) => Damage::StaleRead,
        (OutcomeLearnt, _) => Damage::RetryRejected,
        (AllOrNothing, _) => Damage::ValueLost,
        (WritesInSequence, _) => Damage::OutOfSequence,
        (ResultMatchesRequest, _) => Damage::WrongResult,
    };
    (event.node.clone(), damage)
}

/// The participants that are still in doubt when `event` ends their transaction.
fn stranded(
    invariant: Invariant,
    event: &TraceEvent,
    snapshot: &Snapshot,
) -> Vec<(NodeId, Damage)> {
    let is_end = matches!(event.kind, TraceKind::TransactionDone { .. });
    if invariant != Invariant::NothingLeftPrepared || !is_end {
        return Vec::new();
    }
    let stranded = snapshot.objects.iter().filter_map(|object| {
        let mut holds = object.record_of::<Account>()?.in_doubt();
        let (_, hold) = holds.find(|(name, _)| name.as_str() == event.node.name())?;
        Some((object.node.clone(), Damage::StuckLeg(hold.delta)))
    });
    stranded.collect()
}

/// Each transaction that `account` has committed and still remembers, with its leg.
fn committed_legs<'a>(
    snapshot: &'a Snapshot,
    account: &NodeId,
) -> impl Iterator<Item = (&'a Name, i64)> {
    let record = snapshot.object(account).and_then(|object| object.record_of::<Account>());
    let holds = record.into_iter().flat_map(|record| &record.holds);
    holds
        .filter(|(_, hold)| hold.state == HoldState::Committed)
        .map(|(name, hold)| (name, hold.delta))
}

/// Finds the participant that did not apply its part of a transaction that others committed.
fn unmatched_leg(event: &TraceEvent, snapshot: &Snapshot) -> Option<(NodeId, Damage)> {
    let name = transaction_of(event)?;
    let coordinator = snapshot.object(&coordinator(name))?;
    let State::Transaction(transaction) = &coordinator.state else { return None };
    transaction.legs.iter().find_map(|leg| {
        let account = NodeId::Object(ObjectKind::Account, leg.account.clone());
        // The record that shows a commit can come with a later event.
        let is_applied = event.node == account
            && matches!(event.kind, TraceKind::HoldCommitted { .. })
            || committed_legs(snapshot, &account).any(|(other, _)| other == name);
        (!is_applied).then_some((account, Damage::UnmatchedLeg(leg.delta)))
    })
}
