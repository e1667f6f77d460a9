//! Transaction invariants: atomic commitment and conservation of money.

use std::collections::{BTreeMap, BTreeSet};

use super::Invariant;
use crate::ids::{Name, NodeId, ObjectKind};
use crate::trace::{ObjectRecord, Storage, TraceEvent, TraceKind};
use crate::transaction::Decision;

/// A violated invariant and its description.
pub(super) type Broken = (Invariant, String);

/// Each transaction's state, reconstructed from the log.
#[derive(Clone, Debug, Default)]
pub(super) struct Transactions {
    known: BTreeMap<Name, Transaction>,
}

#[derive(Clone, Debug, Default)]
struct Transaction {
    /// The legs in the latest epoch.
    legs: Vec<(Name, i64)>,
    /// The amount that each participant last prepared.
    prepared: BTreeMap<Name, i64>,
    /// The participants that are in doubt.
    waiting: BTreeSet<Name>,
    committed: BTreeMap<Name, i64>,
    aborted: BTreeSet<Name>,
    decision: Option<Decision>,
    told: BTreeSet<String>,
    done: bool,
    is_split: bool,
    has_lost_money: bool,
    /// Whether the coordinator has finished or has an alarm set.
    goes_on: bool,
}

impl Transactions {
    pub(super) fn observe(&mut self, event: &TraceEvent) -> Vec<Broken> {
        match &event.node {
            NodeId::Object(ObjectKind::Account, account) => self.at_account(account, &event.kind),
            NodeId::Object(ObjectKind::Transaction, name) => {
                let transaction = self.known.entry(name.clone()).or_default();
                if let Some(ObjectRecord::Transaction(record)) = &event.record {
                    transaction.goes_on =
                        record.phase.is_over() || record.next_attempt_at_ms.is_some();
                }
                transaction.at_coordinator(name, &event.kind)
            }
            _ => Vec::new(),
        }
    }

    fn at_account(&mut self, account: &Name, kind: &TraceKind) -> Vec<Broken> {
        let (name, decision) = match kind {
            TraceKind::Crashed { storage: Some(Storage::Lost), .. } => {
                // The participant has lost its reservations.
                for transaction in self.known.values_mut() {
                    transaction.waiting.remove(account);
                }
                return Vec::new();
            }
            TraceKind::Prepared { transaction, delta, .. } => {
                let txn = self.known.entry(transaction.clone()).or_default();
                return txn.prepare(transaction, account, *delta);
            }
            TraceKind::HoldCommitted { transaction, .. } => (transaction, Decision::Commit),
            TraceKind::HoldAborted { transaction, .. }
            | TraceKind::TombstoneLeft { transaction } => (transaction, Decision::Abort),
            _ => return Vec::new(),
        };
        let txn = self.known.entry(name.clone()).or_default();
        txn.waiting.remove(account);
        let mut broken = Vec::new();
        match (decision, kind) {
            (Decision::Commit, TraceKind::HoldCommitted { delta, balance, .. }) => {
                txn.committed.insert(account.clone(), *delta);
                broken.extend(txn.other_leg(name, account, *delta));
                if *balance < 0 {
                    let sentence = format!(
                        "Account `{account}` is overdrawn by ${} after transaction `{name}`.",
                        balance.unsigned_abs()
                    );
                    broken.push((Invariant::NoOverdraft, sentence));
                }
            }
            _ => {
                txn.aborted.insert(account.clone());
            }
        }
        broken.extend(txn.split(name));
        broken.extend(txn.lost_money(name));
        broken
    }
}

impl Transaction {
    fn prepare(&mut self, name: &Name, account: &Name, delta: i64) -> Vec<Broken> {
        self.prepared.insert(account.clone(), delta);
        let is_over = self.committed.contains_key(account) || self.aborted.contains(account);
        if is_over {
            return Vec::new();
        }
        self.waiting.insert(account.clone());
        if !self.done {
            return Vec::new();
        }
        let sentence = format!(
            "Participant `{account}` prepared transaction `{name}`, which has already ended."
        );
        vec![(Invariant::NothingLeftPrepared, sentence)]
    }

    fn at_coordinator(&mut self, name: &Name, kind: &TraceKind) -> Vec<Broken> {
        match kind {
            TraceKind::PreparingRecorded { legs, .. } => {
                self.legs = legs.iter().map(|leg| (leg.account.clone(), leg.delta.get())).collect();
                self.done = false;
                Vec::new()
            }
            TraceKind::DecisionRecorded { decision, .. } => self.decide(name, *decision),
            TraceKind::TransactionDone { decision } => {
                let mut broken = self.change(name, *decision);
                self.done = true;
                if let Some(account) = self.waiting.first() {
                    let sentence = format!(
                        "Transaction `{name}` has ended, but participant `{account}` is still \
                         prepared."
                    );
                    broken.push((Invariant::NothingLeftPrepared, sentence));
                }
                broken.extend(self.split(name));
                broken.extend(self.lost_money(name));
                broken
            }
            TraceKind::Crashed { .. } if !self.goes_on && !self.waiting.is_empty() => {
                let stuck: Vec<&str> = self.waiting.iter().map(Name::as_str).collect();
                let (role, stuck) = (
                    if stuck.len() == 1 { "participant" } else { "participants" },
                    stuck.join("` and `"),
                );
                let sentence = format!(
                    "Coordinator `{name}` crashed with no alarm set, leaving {role} \
                     `{stuck}` in doubt with no automatic recovery."
                );
                vec![(Invariant::NobodyStuck, sentence)]
            }
            TraceKind::OutcomeTold { outcome } => {
                let is_other = self.told.iter().any(|other| other != outcome);
                if !self.told.insert(outcome.clone()) || !is_other {
                    return Vec::new();
                }
                let sentence =
                    format!("Two requests for transaction `{name}` got opposite outcomes.");
                vec![(Invariant::SameOutcomeTold, sentence)]
            }
            _ => Vec::new(),
        }
    }

    fn decide(&mut self, name: &Name, decision: Decision) -> Vec<Broken> {
        let mut broken = self.change(name, decision);
        let has_not_prepared =
            |(account, delta): &&(Name, i64)| self.prepared.get(account) != Some(delta);
        if let (Decision::Commit, Some((account, delta))) =
            (decision, self.legs.iter().find(has_not_prepared))
        {
            let sentence = format!(
                "Transaction `{name}` committed, but participant `{account}` never prepared {}.",
                signed_dollars(*delta)
            );
            broken.push((Invariant::Validity, sentence));
        }
        broken.extend(self.split(name));
        broken
    }

    /// Records a decision and checks stability.
    fn change(&mut self, name: &Name, decision: Decision) -> Vec<Broken> {
        let before = self.decision.replace(decision);
        let Some(before) = before.filter(|before| *before != decision) else { return Vec::new() };
        self.is_split = false;
        let sentence =
            format!("The decision on transaction `{name}` changed from {before} to {decision}.");
        vec![(Invariant::Stability, sentence)]
    }

    /// Checks agreement among the participants and with the coordinator.
    fn split(&mut self, name: &Name) -> Option<Broken> {
        let committed = self.committed.keys().next();
        let aborted = self.aborted.first();
        let sentence = match (committed, aborted, self.decision) {
            (Some(one), Some(other), _) => format!(
                "Participant `{one}` committed transaction `{name}`, but `{other}` aborted it."
            ),
            (Some(one), None, Some(Decision::Abort)) => {
                format!(
                    "Participant `{one}` committed transaction `{name}`, but the decision is \
                     ABORT."
                )
            }
            (None, Some(one), Some(Decision::Commit)) => {
                format!(
                    "Participant `{one}` aborted transaction `{name}`, but the decision is \
                     COMMIT."
                )
            }
            _ => return None,
        };
        if std::mem::replace(&mut self.is_split, true) {
            return None;
        }
        Some((Invariant::Agreement, sentence))
    }

    fn other_leg(&self, name: &Name, account: &Name, delta: i64) -> Option<Broken> {
        let own = self.legs.iter().filter(|(other, _)| other == account);
        let meant: i64 = own.map(|(_, delta)| delta).sum();
        let sentence = format!(
            "Participant `{account}` applied {}, but transaction `{name}` specifies {}.",
            signed_dollars(delta),
            signed_dollars(meant)
        );
        (meant != delta).then_some((Invariant::Validity, sentence))
    }

    /// Checks that money is conserved, once every leg has finished.
    fn lost_money(&mut self, name: &Name) -> Option<Broken> {
        let has_ended =
            |account: &Name| self.committed.contains_key(account) || self.aborted.contains(account);
        let is_over = self.done || self.legs.iter().all(|(account, _)| has_ended(account));
        let sum: i64 = self.committed.values().sum();
        if !is_over || sum == 0 || self.has_lost_money {
            return None;
        }
        self.has_lost_money = true;
        let sentence = if sum < 0 {
            format!("Transaction `{name}` debited ${} with no matching credit.", -sum)
        } else {
            format!("Transaction `{name}` credited ${sum} with no matching debit.")
        };
        Some((Invariant::MoneyConserved, sentence))
    }
}

/// A credit or debit: `+$30`, `-$10`.
fn signed_dollars(delta: i64) -> String {
    format!("{}${}", if delta < 0 { "-" } else { "+" }, delta.unsigned_abs())
}
