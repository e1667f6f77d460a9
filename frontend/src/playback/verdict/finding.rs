//! Names the damage of an invariant violation, and finds the object that suffered it.

use protocol::ids::{Label, Name, NodeId, ObjectKind};
use protocol::invariant::{Invariant, Violation};
use protocol::trace::{TraceEvent, TraceKind, sender_of};
use protocol::transaction::Decision;
use protocol::transaction::account::Account;

use super::remember;
use crate::playback::emphasis::{Consequence, Tone};
use crate::playback::{Snapshot, State};
use crate::wording::{dollars, signed_dollars, stored_value};

/// The recent writes and payments, which say what a violation destroyed or repeated.
#[derive(Clone, Debug, Default)]
pub(super) struct Effects {
    writes: Vec<Write>,
    payments: Vec<Payment>,
}

#[derive(Clone, Debug)]
struct Write {
    resource: NodeId,
    key: Label,
    writer: Option<Label>,
    value: i64,
    /// The change in dollars, if the key holds money and had a value.
    change: Option<i64>,
}

/// One participant's part of a transaction.
#[derive(Clone, Debug)]
struct Payment {
    account: NodeId,
    transaction: Name,
    delta: i64,
    /// Whether it was prepared with a stale fencing token.
    is_stale: bool,
    is_committed: bool,
}

fn harm(node: &NodeId, label: Option<String>, short_label: &'static str) -> Consequence {
    let label = label.unwrap_or_else(|| short_label.to_owned());
    Consequence::new(node.clone(), Tone::Harm, label, short_label)
}

fn stuck_money(account: &NodeId, delta: i64) -> Consequence {
    harm(account, Some(dollars(delta.abs()) + " stuck after the end"), "money stuck")
}

/// The harm to each participant that is still in doubt when `event` ends its transaction.
pub(super) fn stranded(
    invariant: Invariant,
    event: &TraceEvent,
    snapshot: &Snapshot,
) -> Vec<Consequence> {
    let is_end = matches!(event.kind, TraceKind::TransactionDone { .. });
    if invariant != Invariant::NothingLeftPrepared || !is_end {
        return Vec::new();
    }
    let harmed = snapshot.objects.iter().filter_map(|object| {
        let mut holds = object.record_of::<Account>()?.in_doubt();
        let (_, hold) = holds.find(|(name, _)| name.as_str() == event.node.name())?;
        Some(stuck_money(&object.node, hold.delta))
    });
    harmed.collect()
}

impl Effects {
    /// Records a write or a payment. Returns the harm if a stale payment has just committed.
    pub(super) fn observe(
        &mut self,
        event: &TraceEvent,
        violations: &[Violation],
    ) -> Option<Consequence> {
        match &event.kind {
            TraceKind::WriteApplied { .. } => {
                let write = self.write_of(event)?;
                remember(&mut self.writes, write);
            }
            TraceKind::Prepared { transaction, delta, .. } => {
                let payment = Payment {
                    account: event.node.clone(),
                    transaction: transaction.clone(),
                    delta: *delta,
                    is_stale: violations
                        .iter()
                        .any(|one| one.invariant == Invariant::NoOlderEffect),
                    is_committed: false,
                };
                remember(&mut self.payments, payment);
            }
            TraceKind::HoldCommitted { transaction, delta, .. } => {
                let own = |payment: &Payment| payment.account == event.node;
                let mut earlier = self.payments.iter().filter(|payment| payment.is_committed);
                let is_repeat = earlier.any(|payment| own(payment) && payment.delta == *delta);
                let mut latest = self.payments.iter_mut().rev();
                let payment = latest.find(|one| own(one) && one.transaction == *transaction)?;
                payment.is_committed = true;
                let label = match (is_repeat, *delta > 0) {
                    (true, true) => "paid twice",
                    (true, false) => "charged twice",
                    (false, _) => "stale transfer",
                };
                return payment.is_stale.then(|| harm(&event.node, None, label));
            }
            _ => {}
        }
        None
    }

    /// Describes a violation by `event`, which must not have been observed yet.
    pub(super) fn harm(
        &self,
        invariant: Invariant,
        event: &TraceEvent,
        snapshot: &Snapshot,
    ) -> Consequence {
        use Invariant::*;
        let (label, short_label) = match (invariant, &event.kind) {
            (TokensRise, TraceKind::LeaseGranted { token, .. }) => {
                (Some(format!("token {token} issued again")), "token reused")
            }
            (OneHolder, TraceKind::ElectionStored { .. }) => (None, "two leaders"),
            (TokensRise | OneHolder, _) => (None, "two holders"),
            (NoOlderEffect, TraceKind::Prepared { .. }) => (None, "stale transfer"),
            (NoOlderEffect, _) => (Some("stale write accepted".to_owned()), "stale write"),
            (NoLostUpdate | EffectsInTokenOrder, _) => (self.lost_write(event), "update lost"),
            (OneEffectPerWriteId | OneEffectPerOpId, _) => {
                let change = self.write_of(event).and_then(|write| write.change);
                let label = change.map(|change| match change {
                    0 => "same value written twice".to_owned(),
                    _ => signed_dollars(change) + " applied twice",
                });
                (label, "applied twice")
            }
            (OneOperationPerNumber, _) => (Some("applied out of order".to_owned()), "out of order"),
            (OneShardPerKey, _) => (Some("two writers for one key".to_owned()), "two writers"),
            (Agreement, TraceKind::HoldCommitted { .. }) => (None, "committed alone"),
            (Agreement, TraceKind::HoldAborted { .. } | TraceKind::TombstoneLeft { .. }) => {
                (None, "aborted alone")
            }
            (Agreement, _) => (Some("participants disagree".to_owned()), "disagreement"),
            (Validity, _) => (None, "invalid commit"),
            (Stability, TraceKind::DecisionRecorded { decision, .. }) => (
                Some(
                    "decision reversed to ".to_owned() + &decision.to_string().to_ascii_uppercase(),
                ),
                "reversed",
            ),
            (Stability, _) => (Some("decision reversed".to_owned()), "reversed"),
            (NothingLeftPrepared, TraceKind::Prepared { delta, .. }) => {
                return stuck_money(&event.node, *delta);
            }
            (NothingLeftPrepared, _) => (Some("left a reservation".to_owned()), "money stuck"),
            (NobodyStuck, _) => (Some("no alarm, no recovery".to_owned()), "no recovery"),
            (NoOverdraft, TraceKind::HoldCommitted { balance, .. }) => {
                (Some(format!("overdrawn by {}", dollars(-balance))), "overdrawn")
            }
            (NoOverdraft, _) => (None, "overdrawn"),
            (MoneyConserved, _) => match self.unmatched_leg(event, snapshot) {
                Some(consequence) => return consequence,
                None => (None, "total changed"),
            },
            (SameOutcomeTold, _) => (Some("gave opposite outcomes".to_owned()), "two outcomes"),
        };
        Consequence {
            lost: self.lost_value(invariant, event),
            ..harm(&event.node, label, short_label)
        }
    }

    /// The value that `event` replaced.
    fn lost_value(&self, invariant: Invariant, event: &TraceEvent) -> Option<String> {
        match (&event.kind, invariant) {
            (TraceKind::WriteApplied { key, .. }, _) => {
                let lost = self.last_write(&event.node, key)?;
                let writer =
                    lost.writer.as_ref().map_or(String::new(), |name| format!(", from {name}"));
                Some(format!("was {}{writer}", stored_value(key.as_str(), lost.value)))
            }
            (
                TraceKind::DecisionRecorded { decision, .. }
                | TraceKind::TransactionDone { decision },
                Invariant::Stability,
            ) => Some(
                if *decision == Decision::Abort { "was COMMIT" } else { "was ABORT" }.to_owned(),
            ),
            _ => None,
        }
    }

    fn last_write(&self, resource: &NodeId, key: &Label) -> Option<&Write> {
        self.writes.iter().rev().find(|write| write.resource == *resource && write.key == *key)
    }

    fn write_of(&self, event: &TraceEvent) -> Option<Write> {
        let TraceKind::WriteApplied { key, value, .. } = &event.kind else { return None };
        // Only a change to a balance is a credit or a debit.
        let previous = self.last_write(&event.node, key).filter(|_| key.as_str() == "balance");
        Some(Write {
            resource: event.node.clone(),
            key: key.clone(),
            writer: event.request.as_ref().and_then(sender_of),
            value: *value,
            change: previous.map(|previous| value - previous.value),
        })
    }

    /// Names the write that `event` overwrote.
    fn lost_write(&self, event: &TraceEvent) -> Option<String> {
        let TraceKind::WriteApplied { key, .. } = &event.kind else { return None };
        let lost = self.last_write(&event.node, key)?;
        let what = match lost.change.unwrap_or(0) {
            0 => "write".to_owned(),
            change @ 1.. => dollars(change),
            change => dollars(-change) + " debit",
        };
        Some(format!("{}'s {what} is lost", lost.writer.as_ref()?))
    }

    /// Finds the participant that did not apply its part of a transaction that others committed.
    fn unmatched_leg(&self, event: &TraceEvent, snapshot: &Snapshot) -> Option<Consequence> {
        let (name, committing) = match (&event.kind, &event.node) {
            (TraceKind::HoldCommitted { transaction, .. }, node) => (transaction, Some(node)),
            (TraceKind::HoldAborted { transaction, .. }, _)
            | (TraceKind::TombstoneLeft { transaction }, _)
            | (_, NodeId::Object(_, transaction)) => (transaction, None),
            _ => return None,
        };
        let coordinator =
            snapshot.object(&NodeId::Object(ObjectKind::Transaction, name.clone()))?;
        let State::Transaction(transaction) = &coordinator.state else { return None };
        transaction.legs.iter().find_map(|leg| {
            let account = NodeId::Object(ObjectKind::Account, leg.account.clone());
            let is_applied = |payment: &Payment| {
                payment.is_committed && payment.account == account && payment.transaction == *name
            };
            if committing == Some(&account) || self.payments.iter().any(is_applied) {
                return None;
            }
            let amount = dollars(leg.delta.abs());
            Some(match leg.delta > 0 {
                true => harm(&account, Some(amount + " never credited"), "never paid"),
                false => harm(&account, Some(amount + " never debited"), "never debited"),
            })
        })
    }
}
