//! The account: a participant that reserves funds, votes, and waits for the decision.
//!
//! Invariant (all rules on): reservations never exceed the balance, and each transaction has one
//! outcome here. After voting yes, the participant never decides unilaterally. It asks the
//! coordinator, or an operator makes a heuristic decision and any mismatch is recorded.
//!
//! With three-phase commit or Paxos Commit, a participant can finish without the coordinator: see
//! the termination protocols in `alone`.
//!
//! Reads are not isolated. Between the commits of two legs, a reader can see money missing (N11).
//! [`crate::invariant`] accounts for money in flight.

use super::message::{Answer, Message, NoVoteReason, Vote};
use super::{Decision, Grant, Reason, Termination, TwoPhaseRules, backoff_ms};
use crate::fence::SCOPES_MAX;
use crate::idempotency::MapArchive;
use crate::ids::{MAX_SAFE_INTEGER, Name, NodeId, ObjectKind, Value};
use crate::machine::{Effect, Effects, Machine};
use crate::sorted::SortedMap;
use crate::trace::{DecidedBy, TraceKind, Verb, decided};

mod alone;
mod by_hand;
mod direct;
mod lease;
mod record;
mod request;
#[cfg(test)]
mod tests;

use alone::TerminationState;
pub use record::{AccountRecord, Heuristic, Hold, HoldState};
pub use request::{AccountInput, AccountReply, EndHold, OpenAccount, PrepareHold, ResolveHold};

/// The maximum number of in-doubt or heuristically resolved holds per account. At the limit, the
/// participant votes no on new transactions.
pub const HOLDS_MAX: usize = 64;

/// How many completed holds the record keeps. Older ones are archived, at the cost of one row each,
/// and loaded on demand.
const COMPLETED_MAX: usize = 64;

/// How long a completed hold is kept after FORGET, in ms. This outlasts message delays, but a
/// message that is held manually for longer finds no record (P9).
pub const RETENTION_MS: u64 = 60_000;

impl AccountRecord {
    /// The total of prepared debits, which are reserved but not yet applied.
    pub fn reserved(&self) -> i64 {
        let prepared = self.holds.values().filter(|hold| hold.state == HoldState::Prepared);
        prepared.map(|hold| hold.delta.min(0)).sum::<i64>().saturating_neg()
    }

    /// The balance minus reserved funds. Prepared credits do not count, because their transactions
    /// may still abort (P1).
    pub fn available(&self) -> i64 {
        self.balance.unwrap_or(0).saturating_sub(self.reserved())
    }

    /// The prepared transactions that await a decision.
    pub fn in_doubt(&self) -> impl Iterator<Item = (&Name, &Hold)> {
        self.holds.iter().filter(|(_, hold)| hold.state == HoldState::Prepared)
    }
}

/// The participant's state machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Account {
    record: AccountRecord,
    rules: TwoPhaseRules,
    /// Termination protocol state, by transaction. Lost in a crash.
    watches: SortedMap<Name, TerminationState>,
    /// Archived holds of completed transactions.
    archive: MapArchive<Hold>,
}

/// The output of one step, which `step` turns into effects.
#[derive(Default)]
struct Output {
    reply: Option<AccountReply>,
    events: Vec<(TraceKind, Option<DecidedBy>)>,
    /// Messages to coordinators, by transaction name.
    to_coordinators: Vec<(Name, Message)>,
    /// Messages to other participants and to acceptors.
    to_others: Vec<(NodeId, Message)>,
}

impl Machine for Account {
    type Record = AccountRecord;
    type Rules = TwoPhaseRules;
    type Memory = SortedMap<Name, TerminationState>;
    type Input = AccountInput;
    type Reply = AccountReply;

    const KIND: ObjectKind = ObjectKind::Account;
    const HAS_ALARM: bool = true;

    fn restore(record: Option<AccountRecord>, rules: TwoPhaseRules) -> Self {
        let record = record.unwrap_or_default();
        Self { record, rules, watches: SortedMap::new(), archive: MapArchive::default() }
    }

    fn after_loss(rules: TwoPhaseRules, n_losses: u64) -> AccountRecord {
        let n_losses = if rules.notice_lost_storage { n_losses } else { 0 };
        AccountRecord { n_losses, ..AccountRecord::default() }
    }

    fn follow_clock(&mut self, by_ms: i64) -> bool {
        for hold in self.record.holds.values_mut() {
            let times = hold.inquire_at_ms.iter_mut().chain(&mut hold.forget_at_ms);
            for at_ms in times.chain([&mut hold.since_ms]) {
                *at_ms = at_ms.saturating_add_signed(by_ms);
            }
        }
        !self.record.holds.is_empty()
    }

    fn record(&self) -> &AccountRecord {
        &self.record
    }

    fn memory(&self) -> SortedMap<Name, TerminationState> {
        self.watches.clone()
    }

    fn restore_memory(&mut self, memory: SortedMap<Name, TerminationState>) {
        self.watches = memory;
    }

    fn rules(&self) -> TwoPhaseRules {
        self.rules
    }

    fn set_rules(&mut self, rules: TwoPhaseRules) {
        self.rules = rules;
    }

    fn archive_key(&self, input: &AccountInput) -> Option<String> {
        let transaction = match input {
            // FORGET does not apply to archived holds, so skip the lookup.
            AccountInput::Received(_, Message::Forget) => return None,
            AccountInput::Received(transaction, _) => transaction.clone(),
            AccountInput::Message(from, message) => message.transaction(from)?,
            AccountInput::Resolve(ResolveHold { transaction, .. })
            | AccountInput::Prepare(PrepareHold { transaction, .. })
            | AccountInput::Decide(EndHold { transaction }, _) => transaction.clone(),
            _ => return None,
        };
        self.archive.missing(&self.record.holds, &transaction)
    }

    fn load_archived(&mut self, entry: &str) {
        self.archive.load_archived(entry);
    }

    fn tick() -> AccountInput {
        AccountInput::Tick
    }

    fn forced_tick() -> AccountInput {
        AccountInput::InquireNow
    }

    fn received(from: &NodeId, message: Message) -> Option<AccountInput> {
        match (from, message) {
            (_, message @ Message::StateRequest { .. }) => {
                Some(AccountInput::Message(from.clone(), message))
            }
            (NodeId::Object(ObjectKind::Transaction, name), message) => {
                Some(AccountInput::Received(name.clone(), message))
            }
            (NodeId::Object(..), message) => Some(AccountInput::Message(from.clone(), message)),
            _ => None,
        }
    }

    fn undelivered(to: &NodeId, message: &Message, _reason: &str) -> Option<AccountInput> {
        let NodeId::Object(ObjectKind::Transaction, name) = to else { return None };
        matches!(message, Message::Inquire { .. }).then(|| AccountInput::Undelivered(name.clone()))
    }

    fn step(&mut self, now_ms: u64, input: AccountInput, effects: &mut Effects<Self>) {
        let before = self.record.clone();
        self.archive.restore_fetched(&mut self.record.holds);
        let mut out = Output::default();
        match input {
            AccountInput::Open(open) => self.open(&open, &mut out),
            AccountInput::Claim(claim) => out.reply = Some(self.claim(&claim, &mut out)),
            AccountInput::Resolve(resolve) => {
                out.reply = Some(self.handle_resolve_request(resolve, &mut out));
            }
            AccountInput::Prepare(prepare) => {
                out.reply = Some(self.handle_prepare_request(now_ms, &prepare, &mut out));
            }
            AccountInput::Decide(end, decision) => {
                out.reply = Some(self.handle_decision_request(&end, decision, &mut out));
            }
            AccountInput::Received(txn, message) => {
                self.handle_coordinator_message(now_ms, txn, message, &mut out)
            }
            AccountInput::Message(from, message) => self.handle_message(from, message, &mut out),
            AccountInput::Undelivered(txn) => {
                if let Some(hold) = self.record.holds.get_mut(&txn) {
                    hold.last_error = Some("the coordinator could not be reached".to_owned());
                }
            }
            AccountInput::Tick => self.tick_holds(now_ms, now_ms, &mut out),
            AccountInput::InquireNow => self.tick_holds(now_ms, u64::MAX, &mut out),
        }
        let age = |hold: &Hold| hold.is_complete().then_some(hold.since_ms);
        self.archive.evict_excess(&mut self.record.holds, COMPLETED_MAX, age);
        if self.record != before {
            effects.push(Effect::Persist(self.record.clone()));
        }
        let evicted = self.archive.take_evicted().into_iter();
        effects.extend(evicted.map(|(key, entry)| Effect::Archive { key, entry }));
        effects.extend(out.reply.map(Effect::Reply));
        effects
            .extend(out.events.into_iter().map(|(kind, decided_by)| Effect::Log(kind, decided_by)));
        effects.extend(out.to_coordinators.into_iter().map(|(txn, message)| Effect::Send {
            to: NodeId::Object(ObjectKind::Transaction, txn),
            message,
        }));
        let to_others = out.to_others.into_iter();
        effects.extend(to_others.map(|(to, message)| Effect::Send { to, message }));
    }

    fn next_deadline(&self) -> Option<u64> {
        let times = |hold: &Hold| [self.inquiry_due(hold), hold.forget_at_ms];
        self.record.holds.values().flat_map(times).flatten().min()
    }
}

impl Account {
    fn open(&mut self, open: &OpenAccount, out: &mut Output) {
        if let Some(balance) = self.record.balance {
            out.reply = Some(AccountReply::Already { balance });
            return;
        }
        let balance = open.balance.get() as i64;
        self.record.balance = Some(balance);
        out.events.push((TraceKind::AccountOpened { balance }, None));
        out.reply = Some(AccountReply::Opened { balance });
    }

    fn handle_coordinator_message(
        &mut self,
        now_ms: u64,
        txn: Name,
        message: Message,
        out: &mut Output,
    ) {
        match message {
            Message::Prepare { leg, delta, fence, attempt, under, termination } => {
                let had_voted = self.record.holds.contains_key(&txn);
                let is_paxos = termination.as_ref().is_some_and(Termination::is_paxos);
                if is_paxos && !had_voted && self.record.n_losses > 0 {
                    // A vote may have been lost with storage. Never vote twice; silence means no.
                    self.ignore_after_loss(Verb::Prepare, out);
                    return;
                }
                let vote = self.prepare(now_ms, &txn, (leg, delta), fence, under, out);
                match termination {
                    Some(termination) if termination.is_paxos() => {
                        self.propose_vote(txn, (leg, vote), termination, had_voted, out);
                    }
                    termination => {
                        self.start_watch(&txn, termination);
                        out.to_coordinators
                            .push((txn, Message::Vote { leg, fence, attempt, vote }));
                    }
                }
            }
            Message::Precommit { attempt, .. } => self.precommit(now_ms, txn, attempt, out),
            Message::Commit { fence, attempt } => {
                self.acknowledge(txn, Decision::Commit, (fence, attempt), out);
            }
            Message::Abort { fence, attempt } => {
                self.acknowledge(txn, Decision::Abort, (fence, attempt), out);
            }
            Message::Status { decision: Some(decision), fence, .. } => {
                self.acknowledge(txn, decision, (fence, 0), out);
            }
            Message::Status { decision: None, is_lost, .. } => {
                if let Some(hold) = self.record.holds.get_mut(&txn) {
                    let error = match is_lost {
                        true => "the coordinator's log is lost: an operator must decide",
                        false => "the coordinator has not decided",
                    };
                    hold.last_error = Some(error.to_owned());
                }
                if !is_lost {
                    self.postpone_termination(&txn);
                }
            }
            Message::Resolve { decision, reason } => {
                let answer = self.resolve(&txn, decision, &reason, out);
                out.to_coordinators.push((txn, Message::Resolved { decision, answer }));
            }
            Message::Forget => {
                if let Some(hold) = self.record.holds.get_mut(&txn)
                    && hold.state != HoldState::Prepared
                {
                    hold.forget_at_ms.get_or_insert(now_ms + RETENTION_MS);
                }
            }
            // The other messages are meant for other roles, or are handled by `handle_message`.
            _ => {}
        }
    }

    // ---- phase one ---------------------------------------------------------------------

    /// Votes on a PREPARE. `terms` is the leg's index and its delta.
    fn prepare(
        &mut self,
        now_ms: u64,
        txn: &Name,
        terms: (u64, i64),
        fence: u64,
        grant: Option<Grant>,
        out: &mut Output,
    ) -> Vote {
        let (leg, delta) = terms;
        let (vote, decided_by) = match self.record.holds.get(txn).cloned() {
            Some(hold) => self.prepare_retry(txn, &hold, terms, fence),
            None => match grant.clone().and_then(|grant| self.check_grant(grant)) {
                Some((reason, decided_by)) => (Vote::No(reason), decided_by),
                None => self.prepare_first(now_ms, txn, terms, fence),
            },
        };
        let kind = match vote {
            Vote::Yes => TraceKind::Prepared {
                transaction: txn.clone(),
                leg,
                delta,
                available: self.available(),
                under: grant,
            },
            Vote::No(reason) => TraceKind::PrepareRefused {
                transaction: txn.clone(),
                leg,
                delta,
                reason: reason.into(),
                available: self.available(),
                under: grant,
            },
        };
        out.events.push((kind, decided_by));
        vote
    }

    /// The funds that a PREPARE can use. With `reserve_holds` off, this is the whole balance.
    fn available(&self) -> i64 {
        match self.rules.reserve_holds {
            true => self.record.available(),
            false => self.record.balance.unwrap_or(0),
        }
    }

    /// Votes on a PREPARE for a transaction that already has a hold here.
    fn prepare_retry(
        &mut self,
        txn: &Name,
        hold: &Hold,
        terms: (u64, i64),
        fence: u64,
    ) -> (Vote, Option<DecidedBy>) {
        if fence < hold.fence {
            return (Vote::No(NoVoteReason::StaleCoordinator), decided!("fence"));
        }
        if hold.state == HoldState::Aborted {
            return (Vote::No(NoVoteReason::AlreadyAborted), decided!("tombstone"));
        }
        if self.rules.compare_legs {
            if terms != (hold.leg, hold.delta) {
                return (Vote::No(NoVoteReason::OtherLeg), decided!("compare_legs"));
            }
            if hold.state == HoldState::Committed {
                return (Vote::No(NoVoteReason::AlreadyCommitted), decided!("compare_legs"));
            }
        }
        self.raise_fence(txn, fence);
        (Vote::Yes, decided!("prepared_before"))
    }

    /// Votes on a new transaction. A yes vote reserves the funds.
    fn prepare_first(
        &mut self,
        now_ms: u64,
        txn: &Name,
        terms: (u64, i64),
        fence: u64,
    ) -> (Vote, Option<DecidedBy>) {
        let (leg, delta) = terms;
        if self.record.balance.is_none() {
            return (Vote::No(NoVoteReason::NotOpened), decided!("opened"));
        }
        if self.is_full() || !self.fits_safe_range(delta) {
            return (Vote::No(NoVoteReason::Full), decided!("safe_range"));
        }
        let available = self.available();
        // The account may have been overdrawn before the rule was turned on. Accept credits anyway,
        // because they reduce the overdraft.
        let has_funds = available + delta >= 0 || (self.rules.reserve_holds && delta >= 0);
        let state = if has_funds { HoldState::Prepared } else { HoldState::Aborted };
        let hold = Hold {
            state,
            leg,
            delta,
            fence,
            since_ms: now_ms,
            n_inquiries: 0,
            inquire_at_ms: has_funds.then(|| now_ms + backoff_ms(2)),
            last_error: None,
            heuristic: None,
            forget_at_ms: None,
            termination: None,
            is_precommitted: false,
            ballot: 0,
        };
        self.record.holds.insert(txn.clone(), hold);
        if has_funds {
            return (Vote::Yes, decided!("reserve_holds"));
        }
        let is_reserved = self.record.balance.unwrap_or(0) + delta >= 0;
        let decided_by = if is_reserved { decided!("reserve_holds") } else { decided!("balance") };
        (Vote::No(NoVoteReason::InsufficientFunds), decided_by)
    }

    fn is_full(&self) -> bool {
        self.record.holds.values().filter(|hold| !hold.is_complete()).count() >= HOLDS_MAX
    }

    /// Whether the balance stays a safe integer even if every prepared credit commits.
    fn fits_safe_range(&self, delta: i64) -> bool {
        let credits: i128 =
            self.record.in_doubt().map(|(_, hold)| i128::from(hold.delta.max(0))).sum();
        let max_balance =
            i128::from(self.record.balance.unwrap_or(0)) + credits + i128::from(delta.max(0));
        max_balance <= i128::from(MAX_SAFE_INTEGER)
    }

    /// Raises the coordinator epoch stored in the hold, so that older epochs are rejected.
    fn raise_fence(&mut self, txn: &Name, fence: u64) {
        if let (true, Some(hold)) = (self.rules.raise_fence, self.record.holds.get_mut(txn)) {
            hold.fence = hold.fence.max(fence);
        }
    }

    // ---- phase two ---------------------------------------------------------------------

    /// Applies the coordinator's decision if possible, and responds with the result.
    fn acknowledge(
        &mut self,
        txn: Name,
        decision: Decision,
        (fence, attempt): (u64, u64),
        out: &mut Output,
    ) {
        let answer = self.apply_decision(&txn, decision, fence, out);
        self.check_heuristic(&txn, decision, out);
        out.to_coordinators.push((txn, Message::Ack { decision, attempt, answer }));
    }

    fn apply_decision(
        &mut self,
        txn: &Name,
        decision: Decision,
        fence: u64,
        out: &mut Output,
    ) -> Answer {
        match decision {
            Decision::Commit => self.commit(txn, fence, out),
            Decision::Abort => self.abort(txn, fence, out),
        }
    }

    fn commit(&mut self, txn: &Name, fence: u64, out: &mut Output) -> Answer {
        let rejection = |answer: Answer| TraceKind::DecisionRefused {
            transaction: txn.clone(),
            decision: Decision::Commit,
            answer,
        };
        let Some(hold) = self.record.holds.get(txn) else {
            out.events.push((rejection(Answer::Unknown), decided!("ended")));
            return Answer::Unknown;
        };
        let answer = match hold.state {
            HoldState::Committed => return Answer::Already,
            HoldState::Aborted => Answer::Aborted,
            HoldState::Prepared if fence < hold.fence => Answer::Stale,
            HoldState::Prepared => Answer::Applied,
        };
        if answer == Answer::Applied {
            self.raise_fence(txn, fence);
            self.end_hold(txn, Decision::Commit, out);
        } else {
            out.events.push((rejection(answer), rejected_by(answer)));
        }
        answer
    }

    fn abort(&mut self, txn: &Name, fence: u64, out: &mut Output) -> Answer {
        let Some(hold) = self.record.holds.get(txn) else {
            self.leave_tombstone(txn, fence, out);
            return Answer::Unknown;
        };
        let answer = match hold.state {
            _ if fence < hold.fence => Answer::Stale,
            HoldState::Aborted => return Answer::Already,
            HoldState::Committed => Answer::Committed,
            HoldState::Prepared => Answer::Applied,
        };
        if answer == Answer::Applied {
            self.raise_fence(txn, fence);
            self.end_hold(txn, Decision::Abort, out);
        } else {
            let transaction = txn.clone();
            let decision = Decision::Abort;
            let kind = TraceKind::DecisionRefused { transaction, decision, answer };
            out.events.push((kind, rejected_by(answer)));
        }
        answer
    }

    /// Records an ABORT for an unknown transaction. Without this tombstone, a delayed PREPARE would
    /// reserve funds for a transaction that has already aborted (N7).
    fn leave_tombstone(&mut self, txn: &Name, fence: u64, out: &mut Output) {
        if !self.rules.abort_tombstone {
            return;
        }
        self.record.holds.insert(txn.clone(), Hold::tombstone(fence));
        let kind = TraceKind::TombstoneLeft { transaction: txn.clone() };
        out.events.push((kind, decided!("abort_tombstone")));
    }

    /// Commits or aborts a prepared hold. The outcome is final.
    fn end_hold(&mut self, txn: &Name, decision: Decision, out: &mut Output) {
        self.watches.remove(txn);
        let Some(hold) = self.record.holds.get_mut(txn) else { return };
        let delta = hold.delta;
        hold.inquire_at_ms = None;
        hold.last_error = None;
        let transaction = txn.clone();
        let kind = match decision {
            Decision::Commit => {
                hold.state = HoldState::Committed;
                let balance = self.record.balance.unwrap_or(0) + delta;
                self.record.balance = Some(balance);
                TraceKind::HoldCommitted { transaction, delta, balance }
            }
            Decision::Abort => {
                hold.state = HoldState::Aborted;
                TraceKind::HoldAborted { transaction, delta, available: self.available() }
            }
        };
        out.events.push((kind, None));
    }

    // ---- in doubt ----------------------------------------------------------------------

    /// When to ask for the decision next; `None` if the participant only waits (P8).
    fn inquiry_due(&self, hold: &Hold) -> Option<u64> {
        let inquires = self.rules.ask_coordinator || hold.termination.is_some();
        if inquires { hold.inquire_at_ms } else { None }
    }

    /// Discards holds whose retention has ended, and follows up on those due by `due_by_ms`.
    fn tick_holds(&mut self, now_ms: u64, due_by_ms: u64, out: &mut Output) {
        let is_expired = |hold: &Hold| hold.forget_at_ms.is_some_and(|at_ms| at_ms <= now_ms);
        self.record.holds.retain(|_, hold| !is_expired(hold));
        let is_due = |hold: &Hold| self.inquiry_due(hold).is_some_and(|at_ms| at_ms <= due_by_ms);
        let due: Vec<_> = self
            .record
            .in_doubt()
            .filter(|(_, hold)| is_due(hold))
            .map(|(txn, _)| txn.clone())
            .collect();
        for txn in due {
            let Some(hold) = self.record.holds.get_mut(&txn) else { continue };
            hold.n_inquiries += 1;
            // Exponential backoff (4x). A restarted coordinator resends its decision anyway, and
            // each inquiry counts against the free plan's quota.
            hold.inquire_at_ms = Some(now_ms + backoff_ms(2 * hold.n_inquiries + 2));
            let fence = hold.fence;
            let in_doubt_ms = now_ms.saturating_sub(hold.since_ms);
            if self.is_coordinator_silent(&txn) {
                self.run_termination(&txn, out);
                continue;
            }
            let kind = TraceKind::DecisionInquired { transaction: txn.clone(), in_doubt_ms };
            out.events.push((kind, decided!("ask_coordinator")));
            self.prepare_termination(&txn, out);
            out.to_coordinators.push((txn, Message::Inquire { fence }));
        }
    }
}

/// Checks that a PREPARE's numbers are safe integers, because network input is untrusted.
pub(crate) fn is_safe(message: &Message) -> bool {
    match message {
        Message::Prepare { leg, delta, fence, attempt, .. } => {
            Value::try_from(*delta).is_ok()
                && [leg, fence, attempt].iter().all(|number| **number <= MAX_SAFE_INTEGER)
        }
        _ => true,
    }
}

/// The rule that caused a decision to be rejected.
fn rejected_by(answer: Answer) -> Option<DecidedBy> {
    if answer == Answer::Stale { decided!("fence") } else { decided!("ended") }
}
