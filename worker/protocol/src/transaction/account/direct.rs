//! Requests from a coordinator that is a client's own code.
//!
//! They run the handlers of the coordinator's messages, and get a response instead of a message. An
//! account can't call a client, so it never inquires, and stays in doubt until the next request.

use super::{Account, AccountReply, Answer, Decision, EndHold, Output, PrepareHold, Vote};

/// Below every epoch of a coordinator object, so that a client can't end that object's holds.
const EPOCH: u64 = 0;

impl Account {
    pub(super) fn handle_prepare_request(
        &mut self,
        now_ms: u64,
        PrepareHold { transaction, delta }: &PrepareHold,
        out: &mut Output,
    ) -> AccountReply {
        let vote = self.prepare(now_ms, transaction, (0, delta.get()), EPOCH, None, out);
        if let Some(hold) = self.record.holds.get_mut(transaction).filter(|it| it.fence == EPOCH) {
            hold.inquire_at_ms = None;
        }
        match vote {
            Vote::Yes => AccountReply::Prepared { available: self.available() },
            Vote::No(reason) => AccountReply::No { reason },
        }
    }

    pub(super) fn handle_decision_request(
        &mut self,
        EndHold { transaction }: &EndHold,
        decision: Decision,
        out: &mut Output,
    ) -> AccountReply {
        let answer = self.apply_decision(transaction, decision, EPOCH, out);
        let balance = self.record.balance.unwrap_or(0);
        match (answer, decision) {
            (Answer::Applied, _) | (Answer::Unknown, Decision::Abort) => {
                AccountReply::Applied { balance }
            }
            (Answer::Already, _) => AccountReply::Duplicate { balance },
            (Answer::Unknown, Decision::Commit) => AccountReply::Unknown,
            (Answer::Aborted, _) => AccountReply::Aborted,
            (Answer::Committed, _) => AccountReply::Committed,
            (Answer::Stale, _) => AccountReply::Stale,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::{AccountInput, AccountRecord, Message, NoVoteReason};
    use super::*;
    use crate::ids::Name;
    use crate::machine::Machine as _;
    use crate::machine::scripted::restore_and_step;
    use crate::rules::Rules as _;
    use crate::transaction::TwoPhaseRules;

    fn rent() -> Name {
        "rent".try_into().unwrap()
    }

    fn prepare(delta: i64) -> AccountInput {
        AccountInput::Prepare(PrepareHold { transaction: rent(), delta: delta.try_into().unwrap() })
    }

    fn end(decision: Decision) -> AccountInput {
        AccountInput::Decide(EndHold { transaction: rent() }, decision)
    }

    fn opened() -> AccountRecord {
        AccountRecord { balance: Some(100), ..AccountRecord::default() }
    }

    /// Fails if a step sends a message.
    fn replies(record: &mut AccountRecord, inputs: Vec<AccountInput>) -> Vec<AccountReply> {
        let reply =
            |input| restore_and_step::<Account>(record, TwoPhaseRules::repaired(), 5, input).0;
        inputs.into_iter().filter_map(reply).collect()
    }

    #[test]
    fn a_commit_moves_the_money_once_and_is_final() {
        let [commit, abort] = [Decision::Commit, Decision::Abort].map(end);
        let inputs =
            vec![commit.clone(), prepare(-30), commit.clone(), commit, abort, prepare(-30)];
        assert_eq!(
            replies(&mut opened(), inputs),
            [
                AccountReply::Unknown,
                AccountReply::Prepared { available: 70 },
                AccountReply::Applied { balance: 70 },
                AccountReply::Duplicate { balance: 70 },
                AccountReply::Committed,
                AccountReply::No { reason: NoVoteReason::AlreadyCommitted },
            ]
        );
    }

    #[test]
    fn an_early_abort_rejects_a_late_prepare() {
        let inputs = vec![end(Decision::Abort), prepare(-30), end(Decision::Commit)];
        assert_eq!(
            replies(&mut opened(), inputs),
            [
                AccountReply::Applied { balance: 100 },
                AccountReply::No { reason: NoVoteReason::AlreadyAborted },
                AccountReply::Aborted,
            ]
        );
    }

    #[test]
    fn an_account_in_doubt_sets_no_alarm_and_sends_no_inquiry() {
        let mut record = opened();
        replies(&mut record, vec![prepare(-30), AccountInput::InquireNow]);
        assert_eq!(record.in_doubt().count(), 1);
        assert_eq!(Account::restore(Some(record), TwoPhaseRules::repaired()).next_deadline(), None);
    }

    #[test]
    fn a_client_cannot_end_the_hold_of_a_coordinator_object() {
        let mut account = Account::restore(Some(opened()), TwoPhaseRules::repaired());
        let (under, termination) = (None, None);
        let message =
            Message::Prepare { leg: 0, delta: -30, fence: 1, attempt: 1, under, termination };
        account.step(5, AccountInput::Received(rent(), message), &mut Vec::new());
        let mut record = account.record().clone();
        let found =
            replies(&mut record, vec![prepare(-30), end(Decision::Commit), end(Decision::Abort)]);
        assert_eq!(
            found,
            [
                AccountReply::No { reason: NoVoteReason::StaleCoordinator },
                AccountReply::Stale,
                AccountReply::Stale
            ]
        );
        assert_eq!(record, *account.record());
    }
}
