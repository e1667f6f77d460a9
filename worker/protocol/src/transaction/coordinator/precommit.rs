//! The coordinator's side of three-phase commit: PRECOMMIT announces that all votes were yes.
//!
//! Invariant: COMMIT is logged only after every participant has acknowledged PRECOMMIT or timed
//! out, which 3PC treats as a crash. A coordinator that restarts in this phase asks the
//! participants instead of deciding from its log, because they may have decided without it.

use super::flight::Stage;
use super::{Decision, Flight, Message, Name, Output, Phase, TraceKind, TxnCoordinator};
use super::{backoff_ms, decided};
use crate::sorted::SortedSet;
use crate::transaction::three_phase::{self, ParticipantState};

impl TxnCoordinator {
    pub(super) fn is_three_phase(&self) -> bool {
        self.record.termination.as_ref().is_some_and(|termination| !termination.is_paxos())
    }

    pub(super) fn precommit(&mut self, now_ms: u64, attempt: u64, out: &mut Output) {
        self.record.phase = Phase::Precommit;
        self.record.next_attempt_at_ms = Some(now_ms + backoff_ms(2));
        let fence = self.record.fence;
        out.record(TraceKind::PrecommitRecorded { fence }, decided!("three_phase"));
        let accounts: SortedSet<Name> =
            self.record.legs.iter().map(|leg| leg.account.clone()).collect();
        let precommit = Message::Precommit { fence, attempt };
        out.to_participants
            .extend(accounts.iter().map(|account| (account.clone(), precommit.clone())));
        if let Some(flight) = self.flights.get_mut(&attempt) {
            flight.stage = Stage::Precommits(accounts);
        }
    }

    /// Handles an ACK of PRECOMMIT, or an unreachable participant, which is presumed crashed.
    pub(super) fn handle_precommitted(
        &mut self,
        now_ms: u64,
        account: &Name,
        attempt: u64,
        out: &mut Output,
    ) {
        let flight = self.flights.get_mut(&attempt).filter(|flight| flight.is_voting());
        let Some(Stage::Precommits(pending)) = flight.map(|flight| &mut flight.stage) else {
            return;
        };
        pending.remove(account);
        if pending.is_empty() && self.record.phase == Phase::Precommit {
            self.record_decision(now_ms, attempt, Decision::Commit, out);
        }
    }

    /// On a PRECOMMIT timeout, commits. After a restart, asks the participants for their state.
    pub(super) fn resume_precommit(&mut self, now_ms: u64, out: &mut Output) {
        let is_waiting = |flight: &Flight| matches!(flight.stage, Stage::Precommits(_));
        let waiting = self.flights.iter().find(|(_, flight)| is_waiting(flight));
        if let Some(attempt) = waiting.map(|(attempt, _)| *attempt) {
            self.record_decision(now_ms, attempt, Decision::Commit, out);
            return;
        }
        let mut flight = Flight::voting(self.record.fence);
        flight.stage = Stage::Reports([].into());
        self.flights.insert(self.record.attempts, flight);
        let request = Message::StateRequest { transaction: None };
        let accounts = self.record.legs.iter().map(|leg| leg.account.clone());
        out.to_participants.extend(accounts.map(|account| (account, request.clone())));
    }

    /// Handles a state report. If any participant has decided, adopts that decision.
    pub(super) fn handle_state_report(
        &mut self,
        now_ms: u64,
        account: &Name,
        state: ParticipantState,
        out: &mut Output,
    ) {
        if !matches!(self.record.phase, Phase::Preparing | Phase::Precommit) {
            return;
        }
        let n_accounts = self.record.legs.len();
        let reports = self.flights.iter_mut().rev().find_map(|(attempt, flight)| {
            if let Stage::Reports(reports) = &mut flight.stage {
                Some((*attempt, reports))
            } else {
                None
            }
        });
        let (attempt, decision) = match reports {
            Some((attempt, reports)) => {
                reports.insert(account.clone(), state);
                let has_all_reports = reports.len() == n_accounts;
                let outcome = three_phase::outcome(reports.values().copied());
                (attempt, state.decision().or(has_all_reports.then_some(outcome)))
            }
            None => (self.record.attempts, state.decision()),
        };
        if let Some(decision) = decision {
            self.record_decision(now_ms, attempt, decision, out);
        }
    }
}
