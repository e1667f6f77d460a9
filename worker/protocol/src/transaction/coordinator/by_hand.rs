//! Operator commands: recover, resolve, write off and forget.

use super::{
    Answer, Decision, Message, Name, Output, Phase, ResolveLeg, TraceKind, TxnCoordinator,
    TxnReply, WriteOff, decided,
};

impl TxnCoordinator {
    /// Runs recovery through the alarm's code path, so it can decide only what the alarm could.
    pub(super) fn recover(&mut self, now_ms: u64, out: &mut Output) {
        let phase = self.record.phase;
        out.reply = Some(match phase {
            Phase::None if self.record.is_lost => rejection("the coordinator's log is lost"),
            Phase::None => rejection("no run of this transaction is logged"),
            Phase::DoneCommit | Phase::DoneAbort => self.outcome_or_rejection(),
            Phase::Commit | Phase::Abort if self.needs_operator() => self.outcome_or_rejection(),
            Phase::Preparing | Phase::Precommit | Phase::Commit | Phase::Abort => {
                self.run_recovery(now_ms, out);
                TxnReply::Recovering { attempt: self.record.attempts }
            }
        });
    }

    fn outcome_or_rejection(&self) -> TxnReply {
        self.outcome().unwrap_or_else(|| rejection("no decision yet"))
    }

    /// Forwards an operator's heuristic decision to one participant. The coordinator's decision
    /// does not change. If the two differ, the outcome is reported as mixed.
    pub(super) fn resolve(&mut self, resolve: ResolveLeg, out: &mut Output) {
        let ResolveLeg { account, decision, reason } = resolve;
        if !self.record.legs.iter().any(|leg| leg.account == account) {
            out.reply = Some(TxnReply::Refused { reason: format!("{account} has no leg here") });
            return;
        }
        let kind = TraceKind::ResolveSent {
            account: account.clone(),
            decision,
            reason: reason.as_str().to_owned(),
        };
        out.record(kind, decided!("by_hand"));
        out.to_participants.push((account.clone(), Message::Resolve { decision, reason }));
        out.reply = Some(TxnReply::Resolving { account });
    }

    /// Stops waiting for a permanently lost participant. A participant that can still acknowledge
    /// cannot be written off: the coordinator keeps retrying.
    pub(super) fn write_off(&mut self, now_ms: u64, write_off: WriteOff, out: &mut Output) {
        let WriteOff { account, reason } = write_off;
        let (decision, has_acked) =
            (self.record.phase.decision(), self.record.acked.contains(&account));
        let leg = self.record.legs.iter_mut().find(|leg| leg.account == account);
        let error = match (decision, leg) {
            (_, None) => format!("{account} has no leg here"),
            (None, _) => "no decision yet: recover the transaction first".to_owned(),
            (_, Some(_)) if has_acked => format!("{account} has acknowledged the decision"),
            (_, Some(leg)) if leg.mixed => {
                format!("{account} applied the opposite decision: reconcile it, then call forget")
            }
            (_, Some(leg)) if !leg.is_missing => {
                format!("{account} may still be reachable: call recover and check its response")
            }
            (Some(decision), Some(leg)) => {
                let reason = reason.as_str().to_owned();
                leg.written_off = Some(reason.clone());
                let kind = TraceKind::WrittenOff { account: account.clone(), decision, reason };
                out.record(kind, decided!("by_hand"));
                out.reply = Some(TxnReply::WrittenOff { account });
                self.complete_if_all_acked(now_ms, decision, out);
                return;
            }
        };
        out.reply = Some(TxnReply::Refused { reason: error });
    }

    /// Handles a participant's response to a heuristic decision.
    pub(super) fn handle_resolved(
        &mut self,
        account: &Name,
        decision: Decision,
        answer: Answer,
        out: &mut Output,
    ) {
        let Some(leg) = self.record.legs.iter_mut().find(|leg| leg.account == *account) else {
            return;
        };
        if answer == Answer::Applied {
            leg.heuristic_decision = Some(decision);
        } else {
            let error = format!("{account} responded to manual {decision}: {}", answer.as_str());
            self.record.set_error(account, error);
        }
        self.check_heuristic(account, answer.final_outcome(decision), out);
    }

    /// Compares a heuristic decision with the coordinator's, whichever came first. If they differ,
    /// sends the participant one STATUS so that it records the mismatch too. No ACK is needed.
    pub(super) fn check_heuristic(
        &mut self,
        account: &Name,
        heuristic: Option<Decision>,
        out: &mut Output,
    ) {
        let Some(decision) = self.record.phase.decision() else { return };
        let differs = heuristic == Some(decision.opposite()) && !self.any_response_is_ack();
        if differs && self.record_mixed(account, decision, out) {
            let (decision, fence) = (Some(decision), self.record.fence);
            let status = Message::Status { decision, fence, is_lost: false };
            out.to_participants.push((account.clone(), status));
        }
    }

    /// Tells the participants and acceptors that they may discard a completed transaction.
    pub(super) fn forget(&mut self, out: &mut Output) {
        let n_pending = self.record.n_pending();
        let is_complete = match self.record.phase {
            Phase::DoneCommit | Phase::DoneAbort => true,
            // All participants have responded, but the outcome is mixed. By calling `forget`, the
            // operator confirms that it has been reviewed.
            Phase::Commit | Phase::Abort => n_pending == 0,
            Phase::None | Phase::Preparing | Phase::Precommit => false,
        };
        if !is_complete {
            let reason = match self.record.phase {
                Phase::None => "no run of this transaction is logged".to_owned(),
                Phase::Preparing | Phase::Precommit => {
                    "no decision yet: wait, or recover the transaction".to_owned()
                }
                _ => format!("still waiting for an ACK from {n_pending} of the participants"),
            };
            out.record(TraceKind::ForgetRefused { reason: reason.clone() }, decided!("forget"));
            out.reply = Some(TxnReply::Refused { reason });
            return;
        }
        // Discard waiting messages. A duplicate PREPARE that arrives after the participant has
        // forgotten the transaction would start it again (P9).
        out.clears_outbox = true;
        if !self.record.forgotten {
            self.record.forgotten = true;
            self.record.next_attempt_at_ms = None;
            out.record(TraceKind::TransactionForgotten, decided!("forget"));
        }
        let accounts = self.record.legs.iter().map(|leg| leg.account.clone());
        out.to_participants.extend(accounts.map(|account| (account, Message::Forget)));
        self.broadcast_to_acceptors(&Message::Forget, out);
        out.reply = Some(TxnReply::Forgotten);
    }
}

fn rejection(reason: &str) -> TxnReply {
    TxnReply::Refused { reason: reason.to_owned() }
}
