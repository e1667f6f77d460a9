//! The coordinator of one transaction: collects votes, logs one decision and broadcasts it.
//!
//! Invariant (all rules on): the phase only advances, NONE → PREPARING → COMMIT or ABORT → DONE.
//! Each phase is durable before any message reveals it, and each phase in progress has an alarm set
//! for recovery.
//!
//! Votes are not durable. A crash before the decision loses them: the transaction aborts when
//! the alarm fires, unless a client retries first and triggers a new vote. With the rules off,
//! this is the paper's coordinator, where a response is tied to the call that awaits it. A vote
//! or ACK then counts only for the attempt (`Flight`) that requested it, and a crash ends every
//! attempt.
//!
//! Three-phase commit (`precommit`) and Paxos Commit (`acceptors`) differ in how they get from
//! the votes to the decision. After the decision, all three protocols share the same code.

use super::message::{Answer, Message, NoVoteReason, Vote};
use super::{Decision, Grant, Legs, Termination, TwoPhaseRules, VOTE_WITHIN_MS, backoff_ms};
use crate::ids::{Name, NodeId, ObjectKind, VoteWithinMs};
use crate::machine::{Effect, Effects, Machine};
use crate::sorted::SortedMap;
use crate::trace::{Code, DecidedBy, TraceKind, decided};

mod acceptors;
mod by_hand;
mod flight;
mod phase_two;
mod precommit;
mod record;
mod request;
#[cfg(test)]
mod tests;

use flight::{Finishing, Flight};
pub use record::{Phase, TxnLeg, TxnRecord};
pub use request::{ForgetTxn, Recover, ResolveLeg, Run, TxnInput, TxnReply, WriteOff};

/// The coordinator's state machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TxnCoordinator {
    record: TxnRecord,
    rules: TwoPhaseRules,
    /// In-flight attempts, by attempt number. Lost in a crash.
    flights: SortedMap<u64, Flight>,
}

/// The output of one step, which `step` turns into effects.
#[derive(Default)]
struct Output {
    reply: Option<TxnReply>,
    /// The attempt whose outcome the caller waits for.
    waits_for: Option<u64>,
    /// Responses to waiting callers, by attempt.
    waiter_replies: Vec<(u64, TxnReply)>,
    events: Vec<(TraceKind, Option<DecidedBy>)>,
    /// Whether to discard the messages still waiting in the outbox.
    clears_outbox: bool,
    /// Messages to participants, by account name.
    to_participants: Vec<(Name, Message)>,
    /// Messages to acceptors, by name.
    to_acceptors: Vec<(Name, Message)>,
    /// An input to handle in a later step, after other I/O.
    deferred: Option<TxnInput>,
}

impl Output {
    fn record(&mut self, kind: TraceKind, decided_by: Option<DecidedBy>) {
        self.events.push((kind, decided_by));
    }
}

impl Machine for TxnCoordinator {
    type Record = TxnRecord;
    type Rules = TwoPhaseRules;
    type Memory = SortedMap<u64, Flight>;
    type Input = TxnInput;
    type Reply = TxnReply;

    const KIND: ObjectKind = ObjectKind::Transaction;
    const HAS_ALARM: bool = true;

    fn restore(record: Option<TxnRecord>, rules: TwoPhaseRules) -> Self {
        Self { record: record.unwrap_or_default(), rules, flights: SortedMap::new() }
    }

    fn after_loss(rules: TwoPhaseRules, _n_losses: u64) -> TxnRecord {
        TxnRecord { is_lost: rules.notice_lost_log, ..TxnRecord::default() }
    }

    fn follow_clock(&mut self, by_ms: i64) -> bool {
        let TxnRecord { next_attempt_at_ms, since_ms, .. } = &mut self.record;
        for at_ms in next_attempt_at_ms.iter_mut().chain([since_ms]) {
            *at_ms = at_ms.saturating_add_signed(by_ms);
        }
        self.record.phase != Phase::None
    }

    fn record(&self) -> &TxnRecord {
        &self.record
    }

    fn memory(&self) -> SortedMap<u64, Flight> {
        self.flights.clone()
    }

    fn restore_memory(&mut self, memory: SortedMap<u64, Flight>) {
        self.flights = memory;
    }

    fn rules(&self) -> TwoPhaseRules {
        self.rules
    }

    fn set_rules(&mut self, rules: TwoPhaseRules) {
        self.rules = rules;
    }

    fn tick() -> TxnInput {
        TxnInput::Tick
    }

    fn forced_tick() -> TxnInput {
        TxnInput::Recover
    }

    fn waits_for_messages(&self) -> bool {
        matches!(self.record.phase, Phase::Preparing | Phase::Precommit)
    }

    fn delivery_resumed() -> Option<TxnInput> {
        Some(TxnInput::DeliveryResumed)
    }

    fn received(from: &NodeId, message: Message) -> Option<TxnInput> {
        match from {
            NodeId::Object(ObjectKind::Account, name) => {
                Some(TxnInput::Received(name.clone(), message))
            }
            NodeId::Object(ObjectKind::Acceptor, name) => {
                Some(TxnInput::Message(name.clone(), message))
            }
            _ => None,
        }
    }

    fn undelivered(to: &NodeId, message: &Message, _reason: &str) -> Option<TxnInput> {
        let NodeId::Object(ObjectKind::Account, name) = to else { return None };
        Some(TxnInput::Undelivered(name.clone(), message.clone()))
    }

    fn step(&mut self, now_ms: u64, input: TxnInput, effects: &mut Effects<Self>) {
        let before = self.record.clone();
        let mut out = Output::default();
        self.handle_input(now_ms, input, &mut out);
        if self.record != before {
            effects.push(Effect::Persist(self.record.clone()));
        }
        effects.extend(out.reply.map(Effect::Reply));
        effects.extend(out.waits_for.map(Effect::Await));
        effects
            .extend(out.waiter_replies.into_iter().map(|(key, reply)| Effect::Answer(key, reply)));
        effects
            .extend(out.events.into_iter().map(|(kind, decided_by)| Effect::Log(kind, decided_by)));
        effects.extend(out.clears_outbox.then_some(Effect::Withdraw));
        effects.extend(out.to_participants.into_iter().map(|(account, message)| Effect::Send {
            to: NodeId::Object(ObjectKind::Account, account),
            message,
        }));
        effects.extend(out.to_acceptors.into_iter().map(|(acceptor, message)| Effect::Send {
            to: NodeId::Object(ObjectKind::Acceptor, acceptor),
            message,
        }));
        effects.extend(out.deferred.map(Effect::Defer));
    }

    fn next_deadline(&self) -> Option<u64> {
        self.record.next_attempt_at_ms
    }

    fn is_over(&self) -> bool {
        self.record.phase.is_over()
    }

    fn timeout_reply(&self, now_ms: u64) -> Option<TxnReply> {
        let age_ms = now_ms.saturating_sub(self.record.since_ms);
        Some(self.outcome().unwrap_or(TxnReply::InDoubt { age_ms }))
    }
}

impl TxnCoordinator {
    fn handle_input(&mut self, now_ms: u64, input: TxnInput, out: &mut Output) {
        match input {
            TxnInput::Run(run) => self.run(now_ms, &run, out),
            TxnInput::Recover => self.recover(now_ms, out),
            TxnInput::Resolve(resolve) => self.resolve(resolve, out),
            TxnInput::WriteOff(write_off) => self.write_off(now_ms, write_off, out),
            TxnInput::Forget => self.forget(out),
            TxnInput::Received(account, message) => {
                self.handle_participant_message(now_ms, account, message, out)
            }
            TxnInput::Message(acceptor, message) => {
                self.handle_acceptor_message(now_ms, acceptor, message, out)
            }
            TxnInput::Undelivered(account, message) => {
                self.handle_undelivered(now_ms, &account, &message, out);
            }
            TxnInput::Announce { attempt, decision } => {
                self.announce(now_ms, attempt, decision, out);
            }
            TxnInput::MarkDone { decision } => self.mark_done(decision, out),
            TxnInput::DeliveryResumed => self.restart_timeout(now_ms),
            TxnInput::Tick => {
                if self.record.next_attempt_at_ms.is_some_and(|at_ms| at_ms <= now_ms) {
                    self.run_recovery(now_ms, out);
                }
            }
        }
    }

    /// Restarts the vote timeout when manual delivery ends, so held votes have time to arrive.
    fn restart_timeout(&mut self, now_ms: u64) {
        let until_ms = now_ms + VOTE_WITHIN_MS;
        if self.waits_for_messages() {
            let deadline_ms = &mut self.record.next_attempt_at_ms;
            *deadline_ms = deadline_ms.map(|at_ms| at_ms.max(until_ms));
        }
    }

    /// Performs the second of two writes that should be atomic. With `atomic_phase_and_alarm` off,
    /// it runs after other I/O, so a crash can lose it.
    fn apply_or_defer(&mut self, now_ms: u64, input: TxnInput, out: &mut Output) {
        if self.rules.atomic_phase_and_alarm {
            self.handle_input(now_ms, input, out);
        } else {
            out.deferred = Some(input);
        }
    }

    /// The logged phase that later attempts must respect. `None` with `write_once_decision` off,
    /// except in 3PC and Paxos Commit, where the participants may have decided on their own.
    fn binding_phase(&self) -> Option<Phase> {
        let is_bound = self.rules.write_once_decision || self.record.termination.is_some();
        is_bound.then_some(self.record.phase)
    }

    // ---- phase one ---------------------------------------------------------------------

    fn run(&mut self, now_ms: u64, run: &Run, out: &mut Output) {
        if let Some(reply) = self
            .check_legs(&run.legs, out)
            .or_else(|| self.check_lease(run, out))
            .or_else(|| self.check_protocol(run, out))
        {
            out.reply = Some(reply);
            return;
        }
        match (self.binding_phase(), self.record.phase) {
            (_, Phase::DoneCommit | Phase::DoneAbort) => self.replay_outcome(out),
            (Some(Phase::Commit | Phase::Abort), _) => {
                self.replay_outcome(out);
                self.run_recovery(now_ms, out);
            }
            (Some(Phase::Preparing | Phase::Precommit), _) => self.join(now_ms, out),
            _ => self.begin(now_ms, run, out),
        }
    }

    /// Rejects a run that lists an account twice, or whose legs differ from the logged ones.
    fn check_legs(&self, legs: &Legs, out: &mut Output) -> Option<TxnReply> {
        let legs = legs.as_slice();
        let duplicate = legs.iter().enumerate().find_map(|(index, leg)| {
            legs[..index].iter().any(|other| other.account == leg.account).then_some(&leg.account)
        });
        if let (true, Some(account)) = (self.rules.reject_duplicate_legs, duplicate) {
            let reason = format!("{account} has two legs: combine them into one");
            let outcome = Code::Refused;
            let kind = TraceKind::RunRefused { outcome, reason: reason.clone() };
            out.record(kind, decided!("reject_duplicate_legs"));
            return Some(TxnReply::Refused { reason });
        }
        let difference = self.record.difference(legs)?;
        if self.record.phase == Phase::None || !self.rules.compare_legs {
            return None;
        }
        let outcome = Code::Conflict;
        let kind = TraceKind::RunRefused { outcome, reason: difference.clone() };
        out.record(kind, decided!("compare_legs"));
        Some(TxnReply::Conflict { difference })
    }

    /// Rejects a run after log loss, or under a different lease. A retry may omit the lease.
    fn check_lease(&self, run: &Run, out: &mut Output) -> Option<TxnReply> {
        if self.record.is_lost {
            let reason = "the coordinator's log is lost, so the transaction may have run: check \
                          the participants and manually resolve any that are in doubt";
            let (outcome, reason) = (Code::Refused, reason.to_owned());
            let kind = TraceKind::RunRefused { outcome, reason: reason.clone() };
            out.record(kind, decided!("notice_lost_log"));
            return Some(TxnReply::Refused { reason });
        }
        let requested = run.lease.as_ref()?;
        let logged = self.record.under.as_ref().map(|grant| &grant.lease);
        if self.record.phase == Phase::None || !self.rules.compare_legs || logged == Some(requested)
        {
            return None;
        }
        let logged = logged.map_or("no lease".to_owned(), |lease| format!("lease {lease}"));
        let difference = format!("the log has {logged} but the request has lease {requested}");
        let outcome = Code::Conflict;
        let kind = TraceKind::RunRefused { outcome, reason: difference.clone() };
        out.record(kind, decided!("compare_legs"));
        Some(TxnReply::Conflict { difference })
    }

    /// Rejects a retry that asks for a different commit protocol. A retry may omit the protocol.
    fn check_protocol(&self, run: &Run, out: &mut Output) -> Option<TxnReply> {
        let requested = run.termination()?;
        let logged = self.record.termination.as_ref();
        let acceptors =
            |config: Option<&Termination>| config.map(|config| config.acceptors.clone());
        let is_same = acceptors(logged) == acceptors(Some(&requested));
        if self.record.phase == Phase::None || !self.rules.compare_legs || is_same {
            return None;
        }
        let protocol = |config: Option<&Termination>| match config {
            None => "two-phase commit".to_owned(),
            Some(config) if !config.is_paxos() => "three-phase commit".to_owned(),
            Some(config) => {
                let names: Vec<_> = config.acceptors.iter().map(Name::as_str).collect();
                format!("Paxos Commit with {}", names.join(", "))
            }
        };
        let (logged, requested) = (protocol(logged), protocol(Some(&requested)));
        let difference = format!("the log has {logged} but the request has {requested}");
        let outcome = Code::Conflict;
        let kind = TraceKind::RunRefused { outcome, reason: difference.clone() };
        out.record(kind, decided!("compare_legs"));
        Some(TxnReply::Conflict { difference })
    }

    fn replay_outcome(&self, out: &mut Output) {
        let Some(reply) = self.outcome() else { return };
        let decided_by = match self.binding_phase() {
            Some(_) => decided!("write_once_decision"),
            // A completed transaction is final under any rules.
            None => decided!("decision"),
        };
        out.record(outcome_event(&reply), decided_by);
        out.reply = Some(reply);
    }

    /// The response for the logged decision; `None` if undecided.
    fn outcome(&self) -> Option<TxnReply> {
        self.record.phase.decision().map(|decision| self.reply_for(decision))
    }

    fn reply_for(&self, decision: Decision) -> TxnReply {
        let mixed = self.record.mixed().map(|leg| leg.account.clone()).collect();
        match decision {
            Decision::Commit => {
                let (n_pending, written_off) = (self.record.n_pending(), self.record.written_off());
                TxnReply::Committed { n_pending, mixed, written_off }
            }
            Decision::Abort => {
                let reason = self.record.reason.clone().unwrap_or_else(|| "recovery".to_owned());
                TxnReply::Aborted { reason, mixed }
            }
        }
    }

    /// Logs PREPARING and starts the vote.
    fn begin(&mut self, now_ms: u64, run: &Run, out: &mut Output) {
        self.record.begin(run.legs.as_slice(), now_ms);
        let grant = run.lease.clone().zip(run.token);
        self.record.under = grant.map(|(lease, token)| Grant { lease, token });
        self.record.termination = run.termination();
        if self.rules.alarm_with_preparing {
            let within_ms = run.vote_within_ms.map_or(VOTE_WITHIN_MS, VoteWithinMs::get);
            self.record.next_attempt_at_ms = Some(now_ms + within_ms);
        }
        let legs = run.legs.as_slice().to_vec();
        let kind = TraceKind::PreparingRecorded {
            legs,
            fence: self.record.fence,
            alarm_at_ms: self.record.next_attempt_at_ms,
        };
        out.record(kind, decided!("alarm_with_preparing"));
        self.send_prepares(out);
    }

    /// Handles a retry: joins the attempt in progress, or starts a new one after a crash.
    fn join(&mut self, now_ms: u64, out: &mut Output) {
        let in_progress = self.flights.iter().find(|(_, flight)| flight.is_voting());
        if let Some((attempt, _)) = in_progress {
            out.waits_for = Some(*attempt);
            return;
        }
        if self.record.phase == Phase::Precommit {
            // Voting is over, so run recovery to learn the outcome.
            self.run_recovery(now_ms, out);
            out.waits_for = Some(self.record.attempts);
            return;
        }
        self.raise_fence();
        let (phase, attempt) = (self.record.phase.as_str().to_owned(), self.record.attempts + 1);
        let kind = TraceKind::RecoveryStarted { phase, attempt, fence: self.record.fence };
        out.record(kind, decided!("raise_fence"));
        if self.record.next_attempt_at_ms.is_none() && self.rules.alarm_with_preparing {
            self.record.next_attempt_at_ms = Some(now_ms + VOTE_WITHIN_MS);
        }
        self.send_prepares(out);
    }

    /// Starts a new attempt: sends PREPARE for every leg.
    fn send_prepares(&mut self, out: &mut Output) {
        self.record.attempts += 1;
        let (attempt, fence) = (self.record.attempts, self.record.fence);
        for (leg, TxnLeg { account, delta, .. }) in (0..).zip(&self.record.legs) {
            let under = self.record.under.clone();
            let termination = self.record.termination.clone();
            let delta = *delta;
            let prepare = Message::Prepare { leg, delta, fence, attempt, under, termination };
            out.to_participants.push((account.clone(), prepare));
        }
        self.flights.insert(attempt, Flight::voting(fence));
        out.waits_for = Some(attempt);
    }

    fn handle_vote(
        &mut self,
        now_ms: u64,
        account: &Name,
        (attempt, leg): (u64, u64),
        vote: Vote,
        out: &mut Output,
    ) {
        let is_senders_leg = |logged: &TxnLeg| logged.account == *account;
        let is_valid_leg = usize::try_from(leg)
            .is_ok_and(|index| self.record.legs.get(index).is_some_and(is_senders_leg));
        let n_legs = self.record.legs.len();
        let flight = self.flights.get_mut(&attempt).filter(|flight| flight.counts_votes());
        let Some(flight) = flight.filter(|flight| is_valid_leg && !flight.votes.contains_key(&leg))
        else {
            // Ignore a duplicate vote, or one that arrives after the decision or a crash.
            let kind = TraceKind::VoteIgnored { account: account.clone(), vote };
            out.record(kind, None);
            return;
        };
        flight.votes.insert(leg, vote);
        let n_votes = flight.votes.len();
        let kind = TraceKind::VoteReceived {
            account: account.clone(),
            vote,
            n_votes: n_votes as u64,
            n_legs: n_legs as u64,
        };
        out.record(kind, None);
        if n_votes == n_legs {
            self.decide(now_ms, attempt, out);
        }
    }

    /// Decides once all votes are in: commits if every vote is yes, and aborts otherwise.
    fn decide(&mut self, now_ms: u64, attempt: u64, out: &mut Output) {
        if self.binding_phase().is_some_and(|phase| phase != Phase::Preparing) {
            // The votes arrived too late: the alarm has already decided.
            self.flights.remove(&attempt);
            if let Some(reply) = self.outcome() {
                out.record(outcome_event(&reply), decided!("write_once_decision"));
                out.waiter_replies.push((attempt, reply));
            }
            return;
        }
        let Some(flight) = self.flights.get(&attempt) else { return };
        let no_vote = flight.votes.iter().find_map(|(leg, vote)| match vote {
            Vote::No(reason) => Some((*leg, *reason)),
            Vote::Yes => None,
        });
        let Some((leg, reason)) = no_vote else {
            if self.is_three_phase() {
                self.precommit(now_ms, attempt, out);
            } else {
                self.record_decision(now_ms, attempt, Decision::Commit, out);
            }
            return;
        };
        let account = usize::try_from(leg).ok().and_then(|index| self.record.legs.get(index));
        let voter = account.map_or("", |leg| leg.account.as_str());
        self.record.reason = Some(format!("{}: {voter}", reason.as_str()));
        self.record_decision(now_ms, attempt, Decision::Abort, out);
    }

    /// Logs the decision. This write is the commit point.
    fn record_decision(&mut self, now_ms: u64, attempt: u64, decision: Decision, out: &mut Output) {
        self.record.phase = match decision {
            Decision::Commit => Phase::Commit,
            Decision::Abort => Phase::Abort,
        };
        let reason = match decision {
            Decision::Commit => None,
            Decision::Abort => self.record.reason.clone(),
        };
        let kind = TraceKind::DecisionRecorded { decision, reason, fence: self.record.fence };
        out.record(kind, decided!("decision"));
        for TxnLeg { account, heuristic_decision, .. } in self.record.legs.clone() {
            self.check_heuristic(&account, heuristic_decision, out);
        }
        self.apply_or_defer(now_ms, TxnInput::Announce { attempt, decision }, out);
    }

    /// Sends the decision to waiting clients and the participants, now that it is logged.
    fn announce(&mut self, now_ms: u64, attempt: u64, decision: Decision, out: &mut Output) {
        self.record.n_retries = 0;
        self.record.next_attempt_at_ms = Some(now_ms + backoff_ms(2));
        let reply = self.reply_for(decision);
        let waiting_attempt = |(other, flight): (&u64, &Flight)| {
            let is_bound = self.binding_phase().is_some() || *other == attempt;
            (flight.is_voting() && is_bound).then_some(*other)
        };
        let waiting: Vec<u64> = self.flights.iter().filter_map(waiting_attempt).collect();
        for key in waiting {
            if key != attempt {
                self.flights.remove(&key);
            }
            out.record(outcome_event(&reply), None);
            out.waiter_replies.push((key, reply.clone()));
        }
        self.send_decision(now_ms, attempt, decision, out);
    }
}

/// The event for reporting an outcome to a client.
fn outcome_event(reply: &TxnReply) -> TraceKind {
    let outcome = match reply {
        TxnReply::Committed { .. } => Code::Committed,
        TxnReply::Aborted { .. } => Code::Aborted,
        _ => Code::InDoubt,
    };
    TraceKind::OutcomeTold { outcome }
}
