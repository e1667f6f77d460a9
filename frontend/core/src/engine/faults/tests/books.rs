//! The oracle's own bookkeeping. It shares no code with the invariant checkers or the verdict.
//!
//! Each deposit or debit that a store accepted counts once. The sum is compared with the balances
//! in the simulator's storage.

use std::collections::{BTreeMap, BTreeSet};

use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::sim::World;
use protocol::trace::{Code, ObjectRecord, TraceEvent, TraceKind, Verb};
use protocol::transaction::Decision;
use script::runner::experiment::is_user_action;

const KEY: &str = "balance";

/// The balance that a client last saw at a ledger.
#[derive(Clone, Copy)]
struct Seen {
    balance: i64,
    /// The index in `Books::writes` of the write that stored it.
    write: Option<usize>,
    /// The part of it that retries added.
    duplicated: i64,
    /// Whether the client has sent no other write since it read this.
    is_fresh_read: bool,
}

#[derive(Default)]
pub(super) struct Books {
    /// What each ledger should store.
    pub(super) ledgers: BTreeMap<NodeId, i64>,
    /// How many writes changed a balance without a read before them.
    pub(super) n_blind_writes: usize,
    /// The money that retries added and later writes erased.
    pub(super) erased_duplicates: i64,
    /// The lost money that came back, because a stale write was computed from before its loss.
    pub(super) restored: i64,
    /// Each write's basis and its own deposit, and each ledger's latest write.
    writes: Vec<(Option<usize>, i64)>,
    latest: BTreeMap<NodeId, usize>,
    /// The part of each stored balance that retries added.
    duplicated: BTreeMap<NodeId, i64>,
    seen: BTreeMap<(NodeId, NodeId), Seen>,
    /// Each request's client, and what the client had seen when it sent the request.
    requests: BTreeMap<String, (NodeId, Option<Seen>)>,
    counted_keys: BTreeSet<String>,
    /// Whether the current step loses a response, and whether it has done so.
    loses_response: bool,
    is_retrying: bool,
    opening_total: i64,
    accounts: BTreeSet<NodeId>,
    /// Each transfer's legs by account, with the outcome if the account has one.
    legs: BTreeMap<Name, BTreeMap<NodeId, (i64, Option<Decision>)>>,
    decisions: BTreeMap<String, Decision>,
}

impl Books {
    pub(super) fn of(log: &[TraceEvent]) -> Self {
        let mut books = Self::default();
        for event in log {
            books.enter_ledger_event(event);
            books.enter_transfer_event(event);
        }
        books
    }

    fn enter_ledger_event(&mut self, event: &TraceEvent) {
        if event.kind.step().is_some() {
            // A lesson's own client retries in a later step.
            let is_scripted = event.kind.step().is_some_and(|id| !is_user_action(id));
            self.loses_response = is_scripted || event.kind.step_outcome() == Some("lost_response");
            self.is_retrying &= is_scripted;
        }
        let (node, Some(id)) = (event.node.clone(), &event.request) else { return };
        let request = self.requests.get(id.as_str()).cloned();
        match (&event.kind, request) {
            (TraceKind::RequestSent { to, operation, .. }, _) => {
                let seen = self.seen.get_mut(&(node.clone(), to.clone()));
                self.requests.insert(id.to_string(), (node, seen.as_deref().copied()));
                if let Some(seen) = seen.filter(|_| operation == Verb::Write) {
                    seen.is_fresh_read = false;
                }
            }
            (TraceKind::ReplyDropped { from }, Some((client, _))) => {
                let has_written =
                    self.seen.get(&(client, from.clone())).is_some_and(|it| !it.is_fresh_read);
                self.is_retrying = self.loses_response && has_written;
            }
            (TraceKind::ReplyReceived { outcome: Code::Applied | Code::Duplicate, .. }, _) => {
                self.is_retrying = false;
            }
            (TraceKind::ValueRead { key, value, .. }, Some((client, _))) if key.as_str() == KEY => {
                let duplicated = self.duplicated.get(&node).copied().unwrap_or(0);
                let seen = Seen {
                    balance: value.unwrap_or(0),
                    write: self.latest.get(&node).copied(),
                    duplicated,
                    is_fresh_read: true,
                };
                self.seen.insert((client, node), seen);
            }
            (TraceKind::WriteApplied { key, value, write_id, .. }, Some((client, seen)))
                if key.as_str() == KEY =>
            {
                let is_counted = match write_id {
                    Some(key) => !self.counted_keys.insert(key.to_string()),
                    None => self.is_retrying,
                };
                let kept = seen.map_or(0, |seen| seen.duplicated);
                let duplicated =
                    kept + seen.filter(|_| is_counted).map_or(0, |it| value - it.balance);
                self.erased_duplicates +=
                    self.duplicated.insert(node.clone(), duplicated).unwrap_or(0) - kept;
                let deposit = seen.filter(|_| !is_counted).map_or(0, |it| value - it.balance);
                let write = Some(self.enter_write(&node, seen.and_then(|it| it.write), deposit));
                let written = Seen { balance: *value, write, duplicated, is_fresh_read: false };
                self.seen.insert((client, node.clone()), written);
                if is_counted {
                    return;
                }
                let before = self.ledgers.get(&node).copied();
                let is_blind = before.is_some() && !seen.is_some_and(|seen| seen.is_fresh_read);
                self.n_blind_writes += usize::from(is_blind);
                // A client that has seen no balance sets one.
                let deposited = |(before, seen): (i64, Seen)| before + value - seen.balance;
                self.ledgers.insert(node, before.zip(seen).map_or(*value, deposited));
            }
            _ => {}
        }
    }

    fn enter_write(&mut self, ledger: &NodeId, basis: Option<usize>, deposit: i64) -> usize {
        let index = self.writes.len();
        let replaced = self.latest.insert(ledger.clone(), index);
        let ancestors = |last| std::iter::successors(last, |it: &usize| self.writes[*it].0);
        let back = ancestors(basis).filter(|it| ancestors(replaced).all(|kept| kept != *it));
        self.restored += back.map(|it| self.writes[it].1).sum::<i64>();
        self.writes.push((basis, deposit));
        index
    }

    fn enter_transfer_event(&mut self, event: &TraceEvent) {
        let (transaction, leg) = match &event.kind {
            TraceKind::AccountOpened { balance } => {
                self.opening_total += balance;
                self.accounts.insert(event.node.clone());
                return;
            }
            TraceKind::DecisionRecorded { decision, .. } => {
                self.decisions.insert(event.node.name().to_owned(), *decision);
                return;
            }
            TraceKind::Prepared { transaction, delta, .. } => (transaction, (*delta, None)),
            TraceKind::HoldCommitted { transaction, delta, .. } => {
                (transaction, (*delta, Some(Decision::Commit)))
            }
            TraceKind::HoldAborted { transaction, delta, .. } => {
                (transaction, (*delta, Some(Decision::Abort)))
            }
            _ => return,
        };
        let legs = self.legs.entry(transaction.clone()).or_default();
        // A repeated PREPARE does not reopen a finished leg.
        if legs.get(&event.node).is_none_or(|(_, outcome)| outcome.is_none()) {
            legs.insert(event.node.clone(), leg);
        }
    }

    /// How much more `ledger` stores than it should.
    pub(super) fn surplus_at(&self, ledger: &NodeId, world: &World) -> i64 {
        let (Some(expected), Some(ObjectRecord::Resource(record))) =
            (self.ledgers.get(ledger), world.record(ledger))
        else {
            return 0;
        };
        // An external store's values are not in the record.
        let is_write = |event: &&TraceEvent| event.node == *ledger;
        let last_write = || {
            world.log().iter().rev().filter(is_write).find_map(|event| match &event.kind {
                TraceKind::WriteApplied { key, value, .. } if key.as_str() == KEY => Some(*value),
                _ => None,
            })
        };
        record.values.get(KEY).map(|stored| stored.value).or_else(last_write).unwrap() - expected
    }

    /// How much more the accounts store than they opened with. Money in doubt is pending.
    pub(super) fn surplus_in_accounts(&self, world: &World) -> i64 {
        let stored = self.accounts.iter().map(|account| match world.record(account) {
            Some(ObjectRecord::Account(record)) => record.balance.unwrap_or(0),
            _ => panic!("{account} has no record"),
        });
        let pending = self.legs.iter().flat_map(|(transaction, legs)| {
            let is_committed = self.decisions.get(transaction.as_str()) == Some(&Decision::Commit)
                || legs.values().any(|(_, outcome)| *outcome == Some(Decision::Commit));
            let in_doubt = legs.values().filter(move |leg| is_committed && leg.1.is_none());
            in_doubt.map(|(delta, _)| delta)
        });
        stored.sum::<i64>() + pending.sum::<i64>() - self.opening_total
    }

    /// The sum of the applied legs of each transfer that no account is in doubt about, unless it is 0.
    pub(super) fn unbalanced_transfers(&self) -> BTreeMap<&Name, i64> {
        let finished =
            self.legs.iter().filter(|(_, legs)| legs.values().all(|leg| leg.1.is_some()));
        let sums = finished.map(|(transaction, legs)| {
            let applied = legs.values().filter(|leg| leg.1 == Some(Decision::Commit));
            (transaction, applied.map(|(delta, _)| delta).sum())
        });
        sums.filter(|(_, sum)| *sum != 0).collect()
    }
}

/// Whether an object of this kind stores money.
pub(super) fn stores_money(node: &NodeId) -> bool {
    matches!(node.object_kind(), Some(ObjectKind::Resource | ObjectKind::Account))
}
