//! The one judge of an event log, for a script's assertions, the pages, the exports and the goals. It
//! checks the built-in invariants and a script's own rules, and says what each write did to its value.
//!
//! A checker reports the exact event that violates its invariant, then continues, so that learners
//! can explore past a violation.
//!
//! Checkers see only effects. They do not know which rules are enabled.

use std::sync::Arc;

use crate::ids::{Label, NodeId};
use crate::sorted::{SortedMap, SortedSet};
use crate::trace::{ObjectRecord, Storage, TraceEvent, TraceKind, ValueNames};

mod accesses;
mod catalog;
mod coverage;
mod grants;
mod history;
mod holders;
mod ledger;
mod order;
mod register;
mod retries;
mod scope;
mod stated;
mod transactions;
mod updates;

pub use catalog::Invariant;
pub use coverage::{Coverage, token};
pub use ledger::{Books, Update, WriteEffect};
use register::Lineage;
pub use retries::is_unkeyed;
pub use stated::{
    Breach, Comparison, Condition, Field, Judge, RULES_MAX, RuleCode, RuleHistory, RuleTerm,
    StatedRule,
};

/// An invariant violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The violated invariant.
    pub invariant: Invariant,
    /// The sequence number of the violating event.
    pub seq: u64,
    /// What happened, in one sentence.
    pub sentence: String,
    /// For [`Invariant::StatedRules`], the rule and its values.
    pub breach: Option<Breach>,
}

/// Checks all invariants incrementally.
#[derive(Clone, Debug, Default)]
pub struct Checkers {
    violations: Vec<Violation>,
    relevant: SortedSet<Invariant>,
    leases: SortedMap<NodeId, Lease>,
    /// The highest token that has written each key.
    write_tokens: SortedMap<(NodeId, Label), u64>,
    /// The idempotency keys that each object has applied.
    applied_ids: SortedSet<(NodeId, Label)>,
    /// Each shard's highest sequence number.
    numbers: SortedMap<NodeId, u64>,
    /// The shards that have written each key, with the latest last.
    shards_of_key: SortedMap<Label, Vec<NodeId>>,
    /// The shards that have been opened or sealed under a shard map.
    mapped: SortedSet<NodeId>,
    sealed: SortedSet<NodeId>,
    history: history::History,
    holders: holders::Holders,
    order: order::Order,
    stated: stated::StatedRules,
    checks: coverage::Checks,
    retries: retries::Retries,
    ledgers: ledger::Ledgers,
    latest_write: Option<WriteEffect>,
    n_events: usize,
    transactions: transactions::Transactions,
    updates: updates::Updates,
    value_names: ValueNames,
}

#[derive(Clone, Debug, Default)]
struct Lease {
    token: u64,
    holder: Option<(Label, Option<Label>)>,
    expires_at_ms: u64,
}

impl Checkers {
    /// Creates checkers for an empty log.
    pub fn new() -> Self {
        Self::default()
    }

    /// Also judges the rules of a model.
    pub fn with_judge(mut self, judge: Option<Arc<dyn Judge>>) -> Self {
        self.stated.judge = judge;
        self
    }

    /// What judges the rules of a model.
    pub fn judge(&self) -> Option<Arc<dyn Judge>> {
        self.stated.judge.clone()
    }

    /// The violations so far, in log order.
    pub fn violations(&self) -> &[Violation] {
        &self.violations
    }

    /// The invariants relevant to the log so far, in the order of [`Invariant::ALL`], without the
    /// [opt-in](Invariant::is_opt_in) ones.
    pub fn relevant(&self) -> impl Iterator<Item = Invariant> + '_ {
        self.relevant.iter().copied().filter(|invariant| !invariant.is_opt_in())
    }

    /// The effect of the write that the latest event applied, if it applied one.
    pub fn latest_write(&self) -> Option<&WriteEffect> {
        self.latest_write.as_ref()
    }

    /// Each resource whose balance is wrong after `n_events`, with the money that it has too much, or
    /// too little if negative.
    pub fn imbalances(&self, n_events: usize) -> Vec<(NodeId, i64)> {
        self.ledgers.imbalances(n_events)
    }

    /// The rules that the script has stated.
    pub fn stated_rules(&self) -> &[RuleHistory] {
        &self.stated.all
    }

    /// Whether a rule's breach still counts after `n_events`. A rule for the end of a run is judged
    /// again if the run goes on.
    pub fn stands_after(&self, breach: &Breach, n_events: usize) -> bool {
        let outdated_at = &self.stated.all[breach.position].outdated_at;
        let next = outdated_at.partition_point(|index| *index <= breach.index);
        outdated_at.get(next).is_none_or(|index| *index >= n_events)
    }

    /// Checks the next event.
    pub fn observe(&mut self, event: &TraceEvent) {
        self.value_names.observe(&event.kind);
        let is_state = match &event.kind {
            TraceKind::WriteApplied { key, .. } | TraceKind::OperationApplied { key, .. } => {
                self.value_names.has(key.as_str())
            }
            _ => false,
        };
        self.checks.observe(self.n_events, event, is_state);
        let mut lost_update = self.updates.observe(event);
        self.check_retry(event, is_state);
        // Two writes of one state lose nothing, whereas two writes of one count lose an increment.
        if is_state && self.latest_write.as_ref().is_some_and(WriteEffect::keeps_value) {
            lost_update = None;
        }
        let all = Invariant::ALL.iter().copied();
        self.relevant.extend(all.filter(|invariant| invariant.is_relevant_to(&event.kind)));
        for (invariant, sentence) in self.transactions.observe(event) {
            self.report(invariant, event, sentence);
        }
        if let Some(sentence) = self.holders.observe(event) {
            self.report(Invariant::OneHolder, event, sentence);
        }
        match &event.kind {
            TraceKind::LeaseExpired { .. } | TraceKind::LeaseReleased { .. } => {
                self.leases.entry(event.node.clone()).or_default().holder = None;
            }
            TraceKind::Crashed { storage: Some(Storage::Lost), .. } => {
                self.observe_storage_loss(event)
            }
            TraceKind::ClockSet { .. } => {
                // The lease keeps its remaining time, so its expiry moves with the clock.
                if let Some(ObjectRecord::Lease(record)) = &event.record {
                    let lease = self.leases.entry(event.node.clone()).or_default();
                    lease.expires_at_ms = record.expires_at_ms;
                }
            }
            TraceKind::LeaseGranted { .. } => self.observe_grant(event),
            TraceKind::LeaseRenewed { expires_at_ms, .. } => {
                self.leases.entry(event.node.clone()).or_default().expires_at_ms = *expires_at_ms;
            }
            TraceKind::WriteApplied { .. } => self.observe_write(event),
            TraceKind::ShardSealed { .. } => {
                self.mapped.insert(event.node.clone());
                self.sealed.insert(event.node.clone());
            }
            TraceKind::ShardOpened { .. } => {
                self.mapped.insert(event.node.clone());
                self.sealed.remove(&event.node);
            }
            TraceKind::OperationApplied { .. } => self.observe_operation(event),
            TraceKind::WorkDone { key, .. } => self.check_shard_of_key(event, key),
            _ => {}
        }
        self.check_history(event);
        if let Some(sentence) = lost_update {
            self.report(Invariant::NoLostUpdate, event, sentence);
        }
        if let Some(sentence) = self.order.observe(event) {
            self.report(Invariant::NoReorderedWrite, event, sentence);
        }
        self.check_stated_rules(event);
        self.n_events += 1;
    }

    /// Enters a write in the books, and reports it if it is a retry that now counts twice.
    fn check_retry(&mut self, event: &TraceEvent, is_state: bool) {
        let retry = self.retries.observe(self.n_events, event);
        let lineage = self.updates.lineage.as_ref();
        self.latest_write = self.ledgers.observe(self.n_events, event, lineage, retry, is_state);
        // A shard adds every retry. At a resource, a retry can also replace its first attempt.
        let (invariant, noun) = match &self.latest_write {
            _ if !retry.is_some_and(|it| it.is_certain) => return,
            Some(write) if write.original.is_none() => return,
            Some(_) => (Invariant::OneEffectPerWriteId, "write"),
            None => (Invariant::OneEffectPerOpId, "operation"),
        };
        self.report(invariant, event, format!("A retried {noun} was applied twice."));
    }

    fn check_stated_rules(&mut self, event: &TraceEvent) {
        for breach in self.stated.observe(self.n_events, event) {
            let title = &self.stated.all[breach.position].rule.title;
            let (invariant, sentence) =
                (Invariant::StatedRules, format!("The rule “{title}” is broken."));
            self.violations.push(Violation {
                invariant,
                seq: event.seq,
                sentence,
                breach: Some(breach),
            });
        }
    }

    fn report(&mut self, invariant: Invariant, event: &TraceEvent, sentence: String) {
        self.relevant.insert(invariant);
        self.violations.push(Violation { invariant, seq: event.seq, sentence, breach: None });
    }

    /// Handles storage loss. Earlier responses still bind the object: it must not reuse a number or
    /// accept a stale token.
    fn observe_storage_loss(&mut self, event: &TraceEvent) {
        let node = &event.node;
        self.applied_ids.retain(|(at, _)| at != node);
        if let Some(lease) = self.leases.get_mut(node) {
            lease.holder = None;
        }
        if let Some(ObjectRecord::Shard(record)) = &event.record {
            let number = self.numbers.entry(node.clone()).or_default();
            *number = record.number.max(*number);
            if record.sealed {
                self.sealed.insert(node.clone());
            } else {
                self.sealed.remove(node);
            }
        }
    }

    fn observe_grant(&mut self, event: &TraceEvent) {
        let TraceKind::LeaseGranted { holder, nonce, token, expires_at_ms, clock_ms, .. } =
            &event.kind
        else {
            return;
        };
        let lease = self.leases.entry(event.node.clone()).or_default();
        let before = lease.clone();
        *lease = Lease {
            token: token.get().max(before.token),
            holder: Some((holder.clone(), nonce.clone())),
            expires_at_ms: *expires_at_ms,
        };
        if token.get() <= before.token {
            let sentence = format!(
                "Client {holder} was granted token {token}, but token {} had already been \
                 issued.",
                before.token
            );
            self.report(Invariant::TokensRise, event, sentence);
        }
        let Some((other, other_nonce)) = before.holder else { return };
        let is_other = other != *holder || other_nonce != *nonce;
        if is_other && before.expires_at_ms > *clock_ms {
            let who = if other == *holder {
                format!("a second process named {holder}")
            } else {
                holder.to_string()
            };
            let left_ms = before.expires_at_ms - clock_ms;
            let sentence = format!(
                "The lease was granted to {who} while {other}'s grant still had {left_ms} \
                     ms left."
            );
            self.report(Invariant::OneHolder, event, sentence);
        }
    }

    /// An experiment's program writes with token 0 if it has none.
    fn sends_no_token(&self, event: &TraceEvent) -> bool {
        matches!(&event.kind, TraceKind::WriteApplied { token, .. } if token.get() == 0)
            && self.retries.experiment.is_some()
    }

    fn observe_write(&mut self, event: &TraceEvent) {
        let TraceKind::WriteApplied { token, key, write_id, .. } = &event.kind else {
            return;
        };
        let last = self.write_tokens.entry((event.node.clone(), key.clone())).or_default();
        let before = *last;
        *last = token.get().max(before);
        if token.get() < before && !self.sends_no_token(event) {
            let sentence =
                format!("A write with token {token} was applied after one with token {before}.");
            self.report(Invariant::EffectsInTokenOrder, event, sentence);
        }
        if let Some(write_id) = write_id
            && !self.applied_ids.insert((event.node.clone(), write_id.clone()))
        {
            let sentence = format!("Write `{write_id}` was applied twice.");
            self.report(Invariant::OneEffectPerWriteId, event, sentence);
        }
    }

    /// A seal hands the shard's keys over, so a later write never reaches their new shard.
    fn check_seal(&mut self, event: &TraceEvent, key: &Label) {
        if self.sealed.contains(&event.node) {
            let shard = event.node.name();
            let sentence = format!("Shard `{shard}` wrote key `{key}` after it was sealed.");
            self.report(Invariant::OneShardPerKey, event, sentence);
        }
    }

    fn observe_operation(&mut self, event: &TraceEvent) {
        let TraceKind::OperationApplied { number, key, op_id, .. } = &event.kind else { return };
        let last = self.numbers.entry(event.node.clone()).or_default();
        let before = *last;
        *last = (*number).max(before);
        if *number != before + 1 {
            let sentence = if *number > before {
                format!("Operation {number} was applied before operation {}.", before + 1)
            } else {
                format!("Operation {number} was applied after operation {before}.")
            };
            self.report(Invariant::OneOperationPerNumber, event, sentence);
        }
        if let Some(op_id) = op_id
            && !self.applied_ids.insert((event.node.clone(), op_id.clone()))
        {
            let sentence = format!("Operation `{op_id}` was applied twice.");
            self.report(Invariant::OneEffectPerOpId, event, sentence);
        }
        self.check_shard_of_key(event, key);
    }

    /// Only a shard map makes two shards parts of one key space. Without one, a key that has the same
    /// name in both is two keys.
    fn check_shard_of_key(&mut self, event: &TraceEvent, key: &Label) {
        self.check_seal(event, key);
        let writers = self.shards_of_key.entry(key.clone()).or_default();
        let shares_map =
            |other: &&NodeId| self.mapped.contains(other) || self.mapped.contains(&event.node);
        let other = writers.iter().rfind(|it| **it == event.node || shares_map(it)).cloned();
        writers.retain(|writer| *writer != event.node);
        writers.push(event.node.clone());
        if let Some(other) =
            other.filter(|other| *other != event.node && !self.sealed.contains(other))
        {
            let sentence = format!(
                "Shard `{}` wrote key `{key}`, which shard `{}` still serves.",
                event.node.name(),
                other.name()
            );
            self.report(Invariant::OneShardPerKey, event, sentence);
        }
    }
}

/// Returns all violations in a log.
pub fn check(log: &[TraceEvent]) -> Vec<Violation> {
    let mut checkers = Checkers::new();
    log.iter().for_each(|event| checkers.observe(event));
    checkers.violations
}
