//! Phase two: broadcasts the decision, and retries with backoff until all participants ACK.

use super::{
    Answer, Decision, Finishing, Flight, Message, Name, NoVoteReason, Output, Phase, TraceKind,
    TxnCoordinator, TxnInput, TxnLeg, Vote, backoff_ms, decided,
};

impl TxnCoordinator {
    pub(super) fn handle_participant_message(
        &mut self,
        now_ms: u64,
        account: Name,
        message: Message,
        out: &mut Output,
    ) {
        match message {
            Message::Vote { leg, attempt, vote, .. } => {
                self.handle_vote(now_ms, &account, (attempt, leg), vote, out);
            }
            Message::Ack { decision, attempt, answer } => {
                self.handle_ack(now_ms, &account, attempt, (decision, answer), out);
            }
            Message::Inquire { fence } => self.answer_inquiry(account, fence, out),
            Message::Resolved { decision, answer } => {
                self.handle_resolved(&account, decision, answer, out);
            }
            Message::Precommitted { attempt } => {
                self.handle_precommitted(now_ms, &account, attempt, out);
            }
            Message::StateReport { standing, .. } => {
                self.handle_state_report(now_ms, &account, standing, out);
            }
            // The other messages are meant for participants or acceptors.
            _ => {}
        }
    }

    /// Handles a failed call. A failed PREPARE counts as a no vote; ABORT will clean up (N6).
    pub(super) fn handle_undelivered(
        &mut self,
        now_ms: u64,
        account: &Name,
        message: &Message,
        out: &mut Output,
    ) {
        match message {
            Message::Prepare { .. } if self.has_acceptors() => {
                // The acceptors may have this participant's vote anyway, so ask them.
                self.ensure_ballot(out);
            }
            Message::Precommit { attempt, .. } => {
                self.handle_precommitted(now_ms, account, *attempt, out);
            }
            Message::Prepare { leg, attempt, .. } => {
                let vote = Vote::No(NoVoteReason::Unreachable);
                self.handle_vote(now_ms, account, (*attempt, *leg), vote, out);
            }
            Message::Commit { attempt, .. } | Message::Abort { attempt, .. } => {
                let error = format!("{account} could not be reached");
                self.record.set_error(account, error);
                self.set_missing(account, true);
                if self.any_response_is_ack() {
                    self.handle_untyped_ack(now_ms, *attempt, account, None, out);
                } else {
                    self.remove_outstanding(*attempt, account);
                }
            }
            _ => {}
        }
    }

    /// Answers an in-doubt participant from the log. An inquiry never triggers a decision (FC-20).
    /// An empty log means ABORT (presumed abort), because PREPARING is durable before any PREPARE
    /// is sent. A forgotten transaction also means ABORT: every participant acknowledged it, so one
    /// that still asks must have received a late PREPARE. If the log was lost, the coordinator can
    /// presume nothing.
    fn answer_inquiry(&mut self, account: Name, fence: u64, out: &mut Output) {
        let decision = match self.record.phase {
            _ if self.record.is_lost => None,
            _ if self.record.forgotten => Some(Decision::Abort),
            Phase::None => Some(Decision::Abort),
            phase => phase.decision(),
        };
        let fence = fence.max(self.record.fence);
        let kind = TraceKind::InquiryAnswered { account: account.clone(), decision };
        out.record(kind, decided!("status"));
        out.to_participants
            .push((account, Message::Status { decision, fence, is_lost: self.record.is_lost }));
    }

    // ---- the alarm ---------------------------------------------------------------------

    /// Increments the coordinator's epoch, which fences off its earlier attempts.
    pub(super) fn raise_fence(&mut self) {
        if self.rules.raise_fence {
            self.record.fence += 1;
        }
    }

    /// Whether only an operator can proceed: the outcome is mixed and no ACKs are outstanding.
    pub(super) fn needs_operator(&self) -> bool {
        self.record.is_mixed() && self.record.n_pending() == 0
    }

    /// Runs recovery. Triggered by the alarm, a client's retry or an operator.
    pub(super) fn run_recovery(&mut self, now_ms: u64, out: &mut Output) {
        let phase = self.record.phase;
        let is_in_progress = phase != Phase::None && !phase.is_over();
        if !is_in_progress || self.needs_operator() {
            self.record.next_attempt_at_ms = None;
            return;
        }
        // Abandon attempts started by earlier alarms. This attempt resends their messages.
        self.flights.retain(|_, flight| {
            flight.finishing.as_ref().is_none_or(|finishing| !finishing.by_alarm)
        });
        self.raise_fence();
        self.record.attempts += 1;
        self.record.n_retries += 1;
        let (attempt, fence) = (self.record.attempts, self.record.fence);
        let phase_name = phase.as_str().to_owned();
        out.record(
            TraceKind::RecoveryStarted { phase: phase_name, attempt, fence },
            decided!("raise_fence"),
        );
        self.record.next_attempt_at_ms = Some(now_ms + backoff_ms(self.record.n_retries + 2));
        match phase.decision() {
            Some(decision) => self.send_decision(now_ms, attempt, decision, out),
            None if self.has_acceptors() => self.lead_ballot(out),
            None if phase == Phase::Precommit => self.resume_precommit(now_ms, out),
            None if self.rules.alarm_records_abort_first => {
                self.record.reason = Some(NoVoteReason::VoteDeadline.as_str().to_owned());
                self.record_decision(now_ms, attempt, Decision::Abort, out);
            }
            None => self.send_decision(now_ms, attempt, Decision::Abort, out),
        }
    }

    /// Sends the decision to every participant that has not acknowledged it.
    pub(super) fn send_decision(
        &mut self,
        now_ms: u64,
        attempt: u64,
        decision: Decision,
        out: &mut Output,
    ) {
        let by_alarm = !self.flights.contains_key(&attempt);
        let fence = self.flights.get(&attempt).map_or(self.record.fence, |flight| flight.fence);
        let is_unacked = |name: &&Name| !self.record.acked.contains(*name);
        let is_recipient = |leg: &&TxnLeg| !leg.mixed && leg.written_off.is_none();
        let accounts = self.record.legs.iter().filter(is_recipient).map(|leg| &leg.account);
        let outstanding: Vec<Name> = accounts.filter(is_unacked).cloned().collect();
        for account in &outstanding {
            let message = match decision {
                Decision::Commit => Message::Commit { fence, attempt },
                Decision::Abort => Message::Abort { fence, attempt },
            };
            out.to_participants.push((account.clone(), message));
        }
        let is_settled = outstanding.is_empty();
        let acked = self.record.acked.clone();
        let finishing = Some(Finishing { decision, outstanding, acked, by_alarm });
        let flight = self.flights.entry(attempt).or_insert_with(|| Flight::voting(fence));
        flight.finishing = finishing;
        if is_settled {
            self.flights.remove(&attempt);
            self.complete_if_all_acked(now_ms, decision, out);
        }
    }

    // ---- acknowledgments ---------------------------------------------------------------

    /// Whether any awaited response counts as an ACK, even a rejection (P3, P4).
    pub(super) fn any_response_is_ack(&self) -> bool {
        !self.rules.typed_acks
    }

    fn handle_ack(
        &mut self,
        now_ms: u64,
        account: &Name,
        attempt: u64,
        (decision, answer): (Decision, Answer),
        out: &mut Output,
    ) {
        if self.any_response_is_ack() {
            self.handle_untyped_ack(now_ms, attempt, account, Some(answer), out);
            return;
        }
        let flight = self.flights.get(&attempt).and_then(|flight| flight.finishing.as_ref());
        let expected = flight.map(|finishing| finishing.decision).or(self.record.phase.decision());
        let is_leg = self.record.legs.iter().any(|leg| leg.account == *account);
        if expected != Some(decision) || !is_leg || self.record.acked.contains(account) {
            return;
        }
        self.remove_outstanding(attempt, account);
        self.set_missing(account, answer == Answer::Unknown && decision == Decision::Commit);
        if answer.acknowledges(decision) {
            self.record.acked.insert(account.clone());
            self.record_ack(account, decision, answer, out);
            // The transaction may already be complete if a written-off participant has returned.
            if !self.record.phase.is_over() {
                self.complete_if_all_acked(now_ms, decision, out);
            }
        } else {
            self.record_rejection(account, decision, answer, out);
        }
    }

    /// Records whether the participant was unreachable or had no record of the transaction.
    fn set_missing(&mut self, account: &Name, is_missing: bool) {
        if let Some(leg) = self.record.legs.iter_mut().find(|leg| leg.account == *account) {
            leg.is_missing = is_missing;
        }
    }

    fn record_ack(&mut self, account: &Name, decision: Decision, answer: Answer, out: &mut Output) {
        let kind = TraceKind::AckReceived {
            account: account.clone(),
            decision,
            answer,
            n_acked: self.record.acked.len() as u64,
            n_legs: self.record.legs.len() as u64,
        };
        out.record(kind, decided!("typed_acks"));
    }

    /// Records a rejection. Retries cannot fix a participant with the opposite outcome (FC-10).
    fn record_rejection(
        &mut self,
        account: &Name,
        decision: Decision,
        answer: Answer,
        out: &mut Output,
    ) {
        let error = format!("{account} responded to {decision} with {}", answer.as_str());
        self.record.set_error(account, error);
        if answer.contradicts(decision) {
            self.record_mixed(account, decision, out);
        }
    }

    /// Records a mixed outcome: the participant applied the opposite of the decision. Returns true
    /// only the first time that this is reported for the leg.
    pub(super) fn record_mixed(
        &mut self,
        account: &Name,
        decision: Decision,
        out: &mut Output,
    ) -> bool {
        let mut legs = self.record.legs.iter_mut();
        let Some(leg) = legs.find(|leg| leg.account == *account && !leg.mixed) else {
            return false;
        };
        leg.mixed = true;
        let (transaction, account) = (None, Some(account.clone()));
        let heuristic_decision = decision.opposite();
        let kind = TraceKind::MixedFound { transaction, account, decision, heuristic_decision };
        out.record(kind, decided!("typed_acks"));
        if self.record.n_pending() == 0 {
            // Nothing is left to retry. An operator must reconcile the outcome.
            self.record.next_attempt_at_ms = None;
        }
        true
    }

    fn remove_outstanding(&mut self, attempt: u64, account: &Name) {
        let Some(flight) = self.flights.get_mut(&attempt) else { return };
        let Some(finishing) = &mut flight.finishing else { return };
        finishing.outstanding.retain(|name| name != account);
        if finishing.outstanding.is_empty() {
            self.flights.remove(&attempt);
        }
    }

    /// Handles a response or a failure as the paper does: awaits all participants, then overwrites
    /// the stored set of ACKs, losing any that a concurrent attempt wrote.
    fn handle_untyped_ack(
        &mut self,
        now_ms: u64,
        attempt: u64,
        account: &Name,
        answer: Option<Answer>,
        out: &mut Output,
    ) {
        let Some(flight) = self.flights.get_mut(&attempt) else { return };
        let Some(finishing) = &mut flight.finishing else { return };
        let Some(index) = finishing.outstanding.iter().position(|name| name == account) else {
            return;
        };
        finishing.outstanding.remove(index);
        let decision = finishing.decision;
        if let Some(answer) = answer {
            finishing.acked.insert(account.clone());
            let kind = TraceKind::AckReceived {
                account: account.clone(),
                decision,
                answer,
                n_acked: finishing.acked.len() as u64,
                n_legs: self.record.legs.len() as u64,
            };
            out.record(kind, decided!("typed_acks"));
        }
        if !finishing.outstanding.is_empty() {
            return;
        }
        self.record.acked = finishing.acked.clone();
        self.flights.remove(&attempt);
        self.complete_if_all_acked(now_ms, decision, out);
    }

    /// Clears the alarm and logs DONE if every leg is acknowledged or written off.
    pub(super) fn complete_if_all_acked(
        &mut self,
        now_ms: u64,
        decision: Decision,
        out: &mut Output,
    ) {
        // If an account has two legs, the set of ACKs is always one short (K9).
        if self.record.acked.len() + self.record.written_off().len() != self.record.legs.len() {
            return;
        }

        self.record.next_attempt_at_ms = None;
        self.apply_or_defer(now_ms, TxnInput::MarkDone { decision }, out);
    }

    pub(super) fn mark_done(&mut self, decision: Decision, out: &mut Output) {
        self.record.phase = match decision {
            Decision::Commit => Phase::DoneCommit,
            Decision::Abort => Phase::DoneAbort,
        };
        out.record(TraceKind::TransactionDone { decision }, decided!("atomic_phase_and_alarm"));
    }
}
