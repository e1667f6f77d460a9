//! Transaction invariants: atomic commitment and conservation of money.

use super::Invariant;
use crate::ids::{Name, NodeId, ObjectKind};
use crate::sorted::{SortedMap, SortedSet};
use crate::trace::{Code, ObjectRecord, Storage, TraceEvent, TraceKind};
use crate::transaction::Decision;
use crate::transaction::message::Answer;

mod stall;

/// A violated invariant and its description.
pub(super) type Finding = (Invariant, String);

/// Each transaction's state, reconstructed from the log.
#[derive(Clone, Debug, Default)]
pub(super) struct Transactions {
    by_name: SortedMap<Name, Transaction>,
}

#[derive(Clone, Debug, Default)]
struct Transaction {
    /// The legs in the latest epoch. The log has none if a client coordinates the transaction.
    legs: Vec<(Name, i64)>,
    /// The amount that each participant last prepared.
    prepared: SortedMap<Name, i64>,
    /// The participants that are in doubt.
    in_doubt: SortedSet<Name>,
    committed: SortedMap<Name, i64>,
    aborted: SortedSet<Name>,
    /// The participants that voted yes, and had no record of that when COMMIT arrived.
    forgetful: SortedSet<Name>,
    decision: Option<Decision>,
    /// The outcomes that callers have received.
    reported_outcomes: Vec<Code>,
    done: bool,
    /// Whether a violation of agreement has been reported for the current decision.
    is_split: bool,
    /// Whether a violation of money conservation has been reported.
    has_lost_money: bool,
    /// Whether the coordinator has finished or has an alarm set.
    can_progress: bool,
    traffic: stall::Traffic,
}

impl Transactions {
    pub(super) fn observe(&mut self, event: &TraceEvent) -> Vec<Finding> {
        let mut findings = match &event.node {
            NodeId::Object(ObjectKind::Account, account) => {
                self.observe_participant(account, &event.kind)
            }
            NodeId::Object(ObjectKind::Transaction, name) => {
                let transaction = self.by_name.entry(name.clone()).or_default();
                if let Some(ObjectRecord::Transaction(record)) = &event.record {
                    transaction.can_progress =
                        record.phase.is_over() || record.next_attempt_at_ms.is_some();
                }
                transaction.observe_coordinator(name, &event.kind)
            }
            _ => Vec::new(),
        };
        findings.extend(self.check_stall(event));
        findings
    }

    fn observe_participant(&mut self, account: &Name, kind: &TraceKind) -> Vec<Finding> {
        let (name, decision) = match kind {
            TraceKind::Crashed { storage: Some(Storage::Lost), .. } => {
                // The participant has lost its reservations.
                for transaction in self.by_name.values_mut() {
                    transaction.in_doubt.remove(account);
                }
                return Vec::new();
            }
            TraceKind::Prepared { transaction, delta, .. } => {
                let txn = self.by_name.entry(transaction.clone()).or_default();
                return txn.prepare(transaction, account, *delta);
            }
            TraceKind::DecisionRefused { transaction, answer: Answer::Unknown, .. }
                if let Some(txn) = self.by_name.get_mut(transaction)
                    && txn.prepared.contains_key(account) =>
            {
                txn.forgetful.insert(account.clone());
                return Vec::from_iter(txn.check_conservation(transaction));
            }
            TraceKind::HoldCommitted { transaction, .. } => (transaction, Decision::Commit),
            TraceKind::HoldAborted { transaction, .. }
            | TraceKind::TombstoneLeft { transaction } => (transaction, Decision::Abort),
            _ => return Vec::new(),
        };
        let txn = self.by_name.entry(name.clone()).or_default();
        txn.in_doubt.remove(account);
        let mut findings = Vec::new();
        match (decision, kind) {
            (Decision::Commit, TraceKind::HoldCommitted { delta, balance, .. }) => {
                txn.committed.insert(account.clone(), *delta);
                findings.extend(txn.check_amount(name, account, *delta));
                if *balance < 0 {
                    let sentence = format!(
                        "Account `{account}` is overdrawn by ${} after transaction `{name}`.",
                        balance.unsigned_abs()
                    );
                    findings.push((Invariant::NoOverdraft, sentence));
                }
            }
            _ => {
                txn.aborted.insert(account.clone());
            }
        }
        findings.extend(txn.check_agreement(name));
        findings.extend(txn.check_conservation(name));
        findings
    }
}

impl Transaction {
    fn prepare(&mut self, name: &Name, account: &Name, delta: i64) -> Vec<Finding> {
        self.prepared.insert(account.clone(), delta);
        let is_over = self.committed.contains_key(account) || self.aborted.contains(account);
        if is_over {
            return Vec::new();
        }
        self.in_doubt.insert(account.clone());
        if !self.done {
            return Vec::new();
        }
        let sentence = format!(
            "Participant `{account}` prepared transaction `{name}`, which has already ended."
        );
        vec![(Invariant::NothingLeftPrepared, sentence)]
    }

    fn observe_coordinator(&mut self, name: &Name, kind: &TraceKind) -> Vec<Finding> {
        match kind {
            TraceKind::PreparingRecorded { legs, .. } => {
                self.legs = legs.iter().map(|leg| (leg.account.clone(), leg.delta.get())).collect();
                self.done = false;
                Vec::new()
            }
            TraceKind::DecisionRecorded { decision, .. } => self.decide(name, *decision),
            TraceKind::TransactionDone { decision } => {
                let mut findings = self.record_decision(name, *decision);
                self.done = true;
                if let Some(account) = self.in_doubt.first() {
                    let sentence = format!(
                        "Transaction `{name}` has ended, but participant `{account}` is still \
                         prepared."
                    );
                    findings.push((Invariant::NothingLeftPrepared, sentence));
                }
                findings.extend(self.check_agreement(name));
                findings.extend(self.check_conservation(name));
                findings
            }
            TraceKind::Crashed { storage, .. }
                if !self.can_progress && !self.in_doubt.is_empty() =>
            {
                self.traffic.is_reported = true;
                let stuck: Vec<&str> = self.in_doubt.iter().map(Name::as_str).collect();
                let (role, stuck) = (
                    if stuck.len() == 1 { "participant" } else { "participants" },
                    stuck.join("` and `"),
                );
                let cause =
                    if storage.is_some() { "lost its log" } else { "crashed with no alarm set" };
                let sentence = format!(
                    "Coordinator `{name}` {cause}, leaving {role} \
                     `{stuck}` in doubt with no automatic recovery."
                );
                vec![(Invariant::NobodyStuck, sentence)]
            }
            TraceKind::OutcomeTold { outcome } => {
                if self.reported_outcomes.contains(outcome) {
                    return Vec::new();
                }
                self.reported_outcomes.push(outcome.clone());
                if self.reported_outcomes.len() == 1 {
                    return Vec::new();
                }
                let sentence =
                    format!("Two requests for transaction `{name}` got opposite outcomes.");
                vec![(Invariant::SameOutcomeTold, sentence)]
            }
            _ => Vec::new(),
        }
    }

    fn decide(&mut self, name: &Name, decision: Decision) -> Vec<Finding> {
        let mut findings = self.record_decision(name, decision);
        let has_not_prepared =
            |(account, delta): &&(Name, i64)| self.prepared.get(account) != Some(delta);
        if let (Decision::Commit, Some((account, delta))) =
            (decision, self.legs.iter().find(has_not_prepared))
        {
            let sentence = format!(
                "Transaction `{name}` committed, but participant `{account}` never prepared {}.",
                signed_dollars(*delta)
            );
            findings.push((Invariant::Validity, sentence));
        }
        findings.extend(self.check_agreement(name));
        findings
    }

    /// Records a decision and checks stability.
    fn record_decision(&mut self, name: &Name, decision: Decision) -> Vec<Finding> {
        let before = self.decision.replace(decision);
        let Some(before) = before.filter(|before| *before != decision) else { return Vec::new() };
        self.is_split = false;
        let sentence =
            format!("The decision on transaction `{name}` changed from {before} to {decision}.");
        vec![(Invariant::Stability, sentence)]
    }

    /// Checks agreement among the participants and with the coordinator.
    fn check_agreement(&mut self, name: &Name) -> Option<Finding> {
        let committed = self.committed.keys().next();
        let aborted = self.aborted.first();
        let sentence = match (committed, aborted, self.decision) {
            (Some(account), Some(other), _) => format!(
                "Participant `{account}` committed transaction `{name}`, but `{other}` aborted it."
            ),
            (Some(account), None, Some(Decision::Abort)) => {
                format!(
                    "Participant `{account}` committed transaction `{name}`, but the decision is \
                     ABORT."
                )
            }
            (None, Some(account), Some(Decision::Commit)) => {
                format!(
                    "Participant `{account}` aborted transaction `{name}`, but the decision is \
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

    /// Checks that a participant applied the amount that the transaction specifies.
    fn check_amount(&self, name: &Name, account: &Name, delta: i64) -> Option<Finding> {
        let own = self.legs.iter().filter(|(other, _)| other == account);
        let expected: i64 = own.map(|(_, delta)| delta).sum();
        let sentence = format!(
            "Participant `{account}` applied {}, but transaction `{name}` specifies {}.",
            signed_dollars(delta),
            signed_dollars(expected)
        );
        (!self.legs.is_empty() && expected != delta).then_some((Invariant::Validity, sentence))
    }

    /// Checks that money is conserved, once every leg has finished.
    fn check_conservation(&mut self, name: &Name) -> Option<Finding> {
        let has_ended = |account: &Name| {
            self.committed.contains_key(account)
                || self.aborted.contains(account)
                || self.forgetful.contains(account)
        };
        let have_ended = match self.legs.is_empty() {
            // A client may still prepare another leg, unless it has aborted one.
            true => self.in_doubt.is_empty() && !self.aborted.is_empty(),
            false => self.legs.iter().all(|(account, _)| has_ended(account)),
        };
        let is_over = self.done || have_ended;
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
