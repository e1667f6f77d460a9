//! The one judge of an event log, for a script's assertions, the pages, the exports and the goals. It
//! checks the built-in invariants and a script's own rules, and says what each write did to its value.
//!
//! A checker reports the exact event that violates its invariant, then continues, so that learners
//! can explore past a violation.
//!
//! Checkers see only effects. They do not know which rules are enabled.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr, VariantArray};

use crate::ids::{Label, NodeId};
use crate::trace::{ObjectRecord, Storage, TraceEvent, TraceKind};
use crate::transaction::Grant;

mod accesses;
mod coverage;
mod grants;
mod history;
mod ledger;
mod retries;
mod scope;
mod holders;
mod order;
mod register;
mod stated;
mod transactions;
mod updates;

pub use coverage::{Coverage, token};
pub use ledger::{Books, Update, WriteEffect};
use register::Lineage;
pub use retries::is_unkeyed;
pub use stated::{Breach, Comparison, Field, RULES_MAX, RuleHistory, RuleTerm, StatedRule};

/// A property checked against the event log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum Invariant {
    /// Every [`StatedRule`] of the script holds.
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
                "No two shards serve the same key at the same time, and a sealed shard never writes."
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
    fn is_relevant_to(self, kind: &TraceKind) -> bool {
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

impl Violation {
    /// Whether it still counts after `n_events`. A rule for the end of a run is judged again if the
    /// run goes on.
    pub fn stands_after(&self, n_events: usize) -> bool {
        self.breach.as_ref().and_then(|it| it.outdated_at).is_none_or(|at| at >= n_events)
    }
}

/// Checks all invariants incrementally.
#[derive(Clone, Debug, Default)]
pub struct Checkers {
    violations: Vec<Violation>,
    relevant: BTreeSet<Invariant>,
    leases: BTreeMap<NodeId, Lease>,
    /// The highest token that has written each key.
    write_tokens: BTreeMap<(NodeId, Label), u64>,
    /// The highest token that has accessed each object, per lease.
    access_tokens: BTreeMap<(NodeId, Label), u64>,
    /// The idempotency keys that each object has applied.
    applied_ids: BTreeSet<(NodeId, Label)>,
    /// Each shard's highest sequence number.
    numbers: BTreeMap<NodeId, u64>,
    shard_of_key: BTreeMap<Label, NodeId>,
    sealed: BTreeSet<NodeId>,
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

    /// The positions of the at-end rules whose last result the latest event has outdated.
    pub fn outdated_rules(&self) -> &[usize] {
        &self.stated.outdated
    }

    /// Checks the next event.
    pub fn observe(&mut self, event: &TraceEvent) {
        self.checks.observe(self.n_events, event);
        let lost_update = self.updates.observe(event);
        self.check_retry(event);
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
            TraceKind::Claimed { lease, token, .. } => {
                self.record_access(event, lease, token.get())
            }
            TraceKind::WriteAdmitted { lease, token, .. } => {
                self.record_access(event, lease, token.get())
            }
            TraceKind::Prepared { under: Some(grant), .. } => self.observe_prepare(event, grant),
            TraceKind::ValueRead { lease: Some(lease), token: Some(token), .. } => {
                self.record_access(event, lease, token.get())
            }
            TraceKind::WriteApplied { .. } => self.observe_write(event),
            TraceKind::ShardSealed { .. } => {
                self.sealed.insert(event.node.clone());
            }
            TraceKind::ShardOpened { .. } => {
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
    fn check_retry(&mut self, event: &TraceEvent) {
        let retry = self.retries.observe(self.n_events, event);
        let lineage = self.updates.lineage.as_ref();
        self.latest_write = self.ledgers.observe(self.n_events, event, lineage, retry);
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
        let breaches = self.stated.observe(self.n_events, event);
        for position in &self.stated.outdated {
            let mut earlier = self.violations.iter_mut().filter_map(|it| it.breach.as_mut());
            if let Some(last) = earlier.rfind(|it| it.position == *position) {
                last.outdated_at.get_or_insert(self.n_events);
            }
        }
        for breach in breaches {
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

    fn record_access(&mut self, event: &TraceEvent, lease: &Label, token: u64) {
        let highest = self.access_tokens.entry((event.node.clone(), lease.clone())).or_default();
        *highest = token.max(*highest);
    }

    /// Preparing a transfer under a lease counts as a write by the holder.
    fn observe_prepare(&mut self, event: &TraceEvent, grant: &Grant) {
        let lease = Label::from(&grant.lease);
        let token = grant.token.get();
        let highest =
            self.access_tokens.get(&(event.node.clone(), lease.clone())).copied().unwrap_or(0);
        if token < highest {
            let sentence = format!(
                "A transfer was prepared with stale token {token} after token {highest} was \
                 already in use."
            );
            self.report(Invariant::NoOlderEffect, event, sentence);
        }
        self.record_access(event, &lease, token);
    }

    fn observe_write(&mut self, event: &TraceEvent) {
        let TraceKind::WriteApplied { lease, token, key, write_id, .. } = &event.kind else {
            return;
        };
        let last = self.write_tokens.entry((event.node.clone(), key.clone())).or_default();
        let before = *last;
        *last = token.get().max(before);
        // An experiment's program sends token 0 if it has none.
        let has_token = token.get() > 0 || self.retries.experiment.is_none();
        if has_token && token.get() < before {
            let sentence =
                format!("A write with token {token} was applied after one with token {before}.");
            self.report(Invariant::EffectsInTokenOrder, event, sentence);
        }
        let highest =
            self.access_tokens.get(&(event.node.clone(), lease.clone())).copied().unwrap_or(0);
        // A recovered write may have preceded the newer holder's claim.
        if has_token && token.get() < highest && !event.is_recovered_write() {
            let sentence = format!(
                "A write with stale token {token} was applied after token {highest} was \
                 already in use."
            );
            self.report(Invariant::NoOlderEffect, event, sentence);
        }
        self.record_access(event, lease, token.get());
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

    fn check_shard_of_key(&mut self, event: &TraceEvent, key: &Label) {
        self.check_seal(event, key);
        let other = self.shard_of_key.insert(key.clone(), event.node.clone());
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
