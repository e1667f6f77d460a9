//! Heuristic decisions: an operator resolves an in-doubt participant.
//!
//! Invariant: a hold still has exactly one outcome. A later decision from the coordinator moves no
//! money. If it differs, the outcome is reported as mixed.

use super::{
    Account, AccountReply, Answer, Decision, Heuristic, HoldState, Name, Output, Reason,
    ResolveHold, TraceKind, decided,
};

impl Account {
    /// Handles a heuristic decision that an operator sent directly to the account.
    pub(super) fn handle_resolve_request(
        &mut self,
        resolve: ResolveHold,
        out: &mut Output,
    ) -> AccountReply {
        let ResolveHold { transaction, decision, reason } = resolve;
        let answer = self.resolve(&transaction, decision, &reason, out);
        let balance = self.record.balance.unwrap_or(0);
        match answer {
            Answer::Applied => AccountReply::Resolved { balance },
            Answer::Already => AccountReply::Already { balance },
            Answer::Aborted => AccountReply::Conflict { decision: Decision::Abort },
            Answer::Committed => AccountReply::Conflict { decision: Decision::Commit },
            Answer::Unknown | Answer::Stale => AccountReply::Unknown,
        }
    }

    /// Applies a heuristic decision to a hold, and records it with the operator's reason.
    pub(super) fn resolve(
        &mut self,
        txn: &Name,
        decision: Decision,
        reason: &Reason,
        out: &mut Output,
    ) -> Answer {
        let Some(hold) = self.record.holds.get_mut(txn) else { return Answer::Unknown };
        match (hold.state, decision) {
            (HoldState::Prepared, _) => {}
            (HoldState::Committed, Decision::Commit) | (HoldState::Aborted, Decision::Abort) => {
                return Answer::Already;
            }
            (HoldState::Committed, Decision::Abort) => return Answer::Committed,
            (HoldState::Aborted, Decision::Commit) => return Answer::Aborted,
        }
        let reason = reason.as_str().to_owned();
        hold.heuristic = Some(Heuristic { decision, reason: reason.clone(), mixed: false });
        let kind = TraceKind::HoldResolved { transaction: txn.clone(), decision, reason };
        out.events.push((kind, decided!("by_hand")));
        self.end_hold(txn, decision, out);
        Answer::Applied
    }

    /// Flags a mixed outcome if the coordinator contradicts an earlier heuristic decision.
    pub(super) fn check_heuristic(&mut self, txn: &Name, decision: Decision, out: &mut Output) {
        let Some(hold) = self.record.holds.get_mut(txn) else { return };
        let Some(heuristic) = &mut hold.heuristic else { return };
        if heuristic.decision == decision || heuristic.mixed {
            return;
        }
        heuristic.mixed = true;
        let (heuristic_decision, transaction) = (heuristic.decision, Some(txn.clone()));
        let kind =
            TraceKind::MixedFound { transaction, account: None, decision, heuristic_decision };
        out.events.push((kind, decided!("by_hand")));
    }
}
