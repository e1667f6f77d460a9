//! Termination protocols: how a participant finishes when the coordinator stops responding.
//!
//! The participant first asks the coordinator. If there is no response by the next alarm, the next
//! step depends on the protocol. In three-phase commit, it decides from its own state and that of
//! the other participants. In Paxos Commit, it leads a [`Ballot`]. In two-phase commit, it is
//! blocked and can only keep asking.
//!
//! Invariant: in Paxos Commit, a participant votes once, and persists its vote before sending it to
//! any acceptor.

use serde::{Deserialize, Serialize};

use super::{
    Account, Decision, Hold, HoldState, Message, Name, Output, Termination, TraceKind, Vote,
    backoff_ms, decided,
};
use crate::ids::{NodeId, ObjectKind};
use crate::sorted::SortedMap;
use crate::trace::Verb;
use crate::transaction::ballot::{self, Ballot};
use crate::transaction::message::{Accepted, Votes};
use crate::transaction::three_phase::{self, ParticipantState};

/// A participant's in-memory view of a transaction since it voted yes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TerminationState {
    /// Whether an inquiry to the coordinator is still unanswered.
    has_asked: bool,
    /// Three-phase commit: the states reported by the other participants.
    others: SortedMap<Name, ParticipantState>,
    /// Paxos Commit: the ballot that this participant is leading.
    ballot: Option<Ballot>,
}

impl Hold {
    fn standing(&self) -> ParticipantState {
        match self.state {
            HoldState::Prepared if self.is_precommitted => ParticipantState::Precommitted,
            HoldState::Prepared => ParticipantState::Prepared,
            HoldState::Committed => ParticipantState::Committed,
            HoldState::Aborted => ParticipantState::Aborted,
        }
    }
}

impl Account {
    /// Starts tracking a newly prepared transaction for the termination protocol.
    pub(super) fn start_watch(&mut self, txn: &Name, termination: Option<Termination>) {
        let Some(hold) = self.record.holds.get_mut(txn) else { return };
        if termination.is_none() || hold.state != HoldState::Prepared || hold.termination.is_some()
        {
            return;
        }
        hold.termination = termination;
        if self.record.n_losses > 0 {
            // After storage loss, the participant may have forgotten earlier messages.
            return;
        }
        self.watches.insert(txn.clone(), TerminationState::default());
    }

    /// Logs that a message was ignored after storage loss. The participant may have voted on the
    /// transaction before the loss, and reporting "unknown" would be treated as a no vote.
    pub(super) fn ignore_after_loss(&self, operation: Verb, out: &mut Output) {
        let n_losses = self.record.n_losses;
        let kind = TraceKind::LossNoticed { n_losses, operation, lease: None };
        out.events.push((kind, decided!("notice_lost_storage")));
    }

    /// Sends the participant's vote to the acceptors as ballot 0.
    pub(super) fn propose_vote(
        &mut self,
        txn: Name,
        (leg, vote): (u64, Vote),
        termination: Termination,
        had_voted: bool,
        out: &mut Output,
    ) {
        let own_name =
            usize::try_from(leg).ok().and_then(|leg| termination.accounts.get(leg)).cloned();
        let Some(own_name) = own_name else { return };
        // Persist a no vote as a tombstone, so that a retry cannot turn it into a yes.
        self.record.holds.entry(txn.clone()).or_insert_with(|| Hold::tombstone(0));
        let voted_yes =
            self.record.holds.get(&txn).is_some_and(|hold| hold.state == HoldState::Prepared);
        if had_voted && !voted_yes {
            return;
        }
        let vote = if voted_yes { Vote::Yes } else { vote };
        let votes = Votes::from([(own_name, vote)]);
        for acceptor in &termination.acceptors {
            let (transaction, votes) = (Some(txn.clone()), votes.clone());
            let accept = Message::Accept { transaction, ballot: 0, votes };
            out.to_others.push((NodeId::Object(ObjectKind::Acceptor, acceptor.clone()), accept));
        }
        self.start_watch(&txn, Some(termination));
    }

    /// Notes that the coordinator is alive but undecided, which postpones termination.
    pub(super) fn postpone_termination(&mut self, txn: &Name) {
        if let Some(watch) = self.watches.get_mut(txn) {
            watch.has_asked = false;
        }
    }

    /// Handles PRECOMMIT in three-phase commit: all participants voted yes.
    pub(super) fn precommit(&mut self, now_ms: u64, txn: Name, attempt: u64, out: &mut Output) {
        let Some(hold) = self.record.holds.get_mut(&txn) else { return };
        if hold.state != HoldState::Prepared {
            // The participant has already decided, so report its outcome to the coordinator.
            let report =
                Message::StateReport { transaction: txn.clone(), standing: hold.standing() };
            out.to_coordinators.push((txn, report));
            return;
        }
        if !hold.is_precommitted {
            hold.is_precommitted = true;
            hold.inquire_at_ms = Some(now_ms + backoff_ms(2));
            out.events.push((TraceKind::Precommitted { transaction: txn.clone() }, None));
        }
        self.postpone_termination(&txn);
        out.to_coordinators.push((txn, Message::Precommitted { attempt }));
    }

    // ---- timeouts ----------------------------------------------------------------------

    /// Whether an inquiry went unanswered, so that termination may begin. In 3PC, this is false
    /// after a crash, because the others may have decided while this participant was down.
    pub(super) fn is_coordinator_silent(&self, txn: &Name) -> bool {
        self.watches.get(txn).is_some_and(|watch| watch.has_asked)
    }

    /// Marks an inquiry as pending. In 3PC, also asks the other participants for their state.
    pub(super) fn prepare_termination(&mut self, txn: &Name, out: &mut Output) {
        let Some(hold) = self.record.holds.get(txn) else { return };
        let Some(termination) = &hold.termination else { return };
        if termination.is_paxos() {
            // Paxos Commit can continue after a crash, because the acceptors have the votes.
            self.watches.entry(txn.clone()).or_default().has_asked = true;
            return;
        }
        if let Some(watch) = self.watches.get_mut(txn) {
            watch.has_asked = true;
        }
        for (leg, account) in (0..).zip(&termination.accounts) {
            if leg != hold.leg {
                let request = Message::StateRequest { transaction: Some(txn.clone()) };
                let account = NodeId::Object(ObjectKind::Account, account.clone());
                out.to_others.push((account, request));
            }
        }
    }

    /// Runs the termination protocol to finish without the coordinator.
    pub(super) fn run_termination(&mut self, txn: &Name, out: &mut Output) {
        let Some(hold) = self.record.holds.get(txn) else { return };
        let (Some(termination), Some(watch)) = (&hold.termination, self.watches.get(txn)) else {
            return;
        };
        if termination.is_paxos() {
            let next = Ballot::new(ballot::next_number(hold.ballot, hold.leg + 1));
            self.lead_ballot(txn, next, out);
            return;
        }
        let states = || watch.others.values().copied().chain([hold.standing()]);
        let was_precommitted = states().any(|state| state == ParticipantState::Precommitted);
        let (transaction, decision) = (txn.clone(), three_phase::outcome(states()));
        let kind = TraceKind::DecidedAlone { transaction, decision, was_precommitted };
        out.events.push((kind, decided!("three_phase")));
        self.end_hold(txn, decision, out);
    }

    /// Starts leading the ballot `next`: sends phase 1a to every acceptor.
    fn lead_ballot(&mut self, txn: &Name, next: Ballot, out: &mut Output) {
        let (hold, watch) = (self.record.holds.get_mut(txn), self.watches.get_mut(txn));
        let (Some(hold), Some(watch)) = (hold, watch) else { return };
        hold.ballot = next.number();
        let kind = TraceKind::BallotBegun { transaction: Some(txn.clone()), ballot: hold.ballot };
        out.events.push((kind, decided!("acceptors")));
        let acceptors = hold.termination.iter().flat_map(|termination| &termination.acceptors);
        broadcast(acceptors, &next.phase_1a(Some(txn.clone())), out);
        watch.ballot = Some(next);
    }

    // ---- incoming messages -------------------------------------------------------------

    /// Handles a termination protocol message.
    pub(super) fn handle_message(&mut self, from: NodeId, message: Message, out: &mut Output) {
        let Some(transaction) = message.transaction(&from) else { return };
        match message {
            Message::StateRequest { .. }
                if self.record.n_losses > 0 && !self.record.holds.contains_key(&transaction) =>
            {
                self.ignore_after_loss(Verb::StateRequest, out);
            }
            Message::StateRequest { .. } => {
                let hold = self.record.holds.get(&transaction);
                let standing = hold.map_or(ParticipantState::Unknown, Hold::standing);
                out.to_others.push((from, Message::StateReport { transaction, standing }));
            }
            Message::StateReport { standing, .. } => {
                self.handle_state_report(&from, &transaction, standing, out);
            }
            Message::Promise { ballot, votes, .. } => {
                self.handle_promise(&from, &transaction, (ballot, votes), out);
            }
            Message::Accepted { ballot, .. } => {
                self.handle_accepted(&from, &transaction, ballot, out);
            }
            Message::Outvoted { ballot, .. } => {
                let Some(hold) = self.record.holds.get_mut(&transaction) else { return };
                hold.ballot = hold.ballot.max(ballot);
                let slot = hold.leg + 1;
                let current = self.current_ballot(&from, &transaction);
                let next = current.and_then(|(.., current)| current.retry_after(ballot, slot));
                if let Some(next) = next {
                    self.lead_ballot(&transaction, next, out);
                }
            }
            _ => {}
        }
    }

    fn handle_state_report(
        &mut self,
        from: &NodeId,
        txn: &Name,
        standing: ParticipantState,
        out: &mut Output,
    ) {
        let NodeId::Object(ObjectKind::Account, account) = from else { return };
        let is_in_doubt = |hold: &Hold| hold.state == HoldState::Prepared;
        if !self.record.holds.get(txn).is_some_and(is_in_doubt) {
            return;
        }
        if let Some(decision) = standing.decision() {
            self.end_hold(txn, decision, out);
        } else if let Some(watch) = self.watches.get_mut(txn) {
            watch.others.insert(account.clone(), standing);
        }
    }

    /// The sending acceptor, and the ballot this participant leads for an in-doubt transaction.
    fn current_ballot<'a>(
        &'a mut self,
        from: &NodeId,
        txn: &Name,
    ) -> Option<(Name, &'a Termination, &'a mut Ballot)> {
        let NodeId::Object(ObjectKind::Acceptor, acceptor) = from else { return None };
        let hold = self.record.holds.get(txn).filter(|hold| hold.state == HoldState::Prepared)?;
        let ballot = self.watches.get_mut(txn)?.ballot.as_mut()?;
        Some((acceptor.clone(), hold.termination.as_ref()?, ballot))
    }

    fn handle_promise(
        &mut self,
        from: &NodeId,
        txn: &Name,
        (number, votes): (u64, SortedMap<Name, Accepted>),
        out: &mut Output,
    ) {
        let Some((acceptor, termination, current)) = self.current_ballot(from, txn) else { return };
        let Some(votes) = current.handle_promise(termination, acceptor, number, votes) else {
            return;
        };
        let accept = Message::Accept { transaction: Some(txn.clone()), ballot: number, votes };
        broadcast(&termination.acceptors, &accept, out);
    }

    fn handle_accepted(&mut self, from: &NodeId, txn: &Name, number: u64, out: &mut Output) {
        let Some((acceptor, termination, current)) = self.current_ballot(from, txn) else { return };
        let Some(votes) = current.handle_accepted(termination, acceptor, number) else { return };
        let decision: Decision = ballot::outcome(votes);
        let kind =
            TraceKind::OutcomeLearned { transaction: Some(txn.clone()), ballot: number, decision };
        out.events.push((kind, decided!("acceptors")));
        self.end_hold(txn, decision, out);
    }
}

fn broadcast<'a>(
    acceptors: impl IntoIterator<Item = &'a Name>,
    message: &Message,
    out: &mut Output,
) {
    let to = |acceptor: &Name| NodeId::Object(ObjectKind::Acceptor, acceptor.clone());
    out.to_others.extend(acceptors.into_iter().map(|acceptor| (to(acceptor), message.clone())));
}
