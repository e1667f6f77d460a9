//! Tests a single coordinator, one message at a time.

use std::assert_matches;

use super::*;
use crate::rules::Rules;
use crate::table::Tabled as _;
use crate::transaction::Leg;

struct Harness {
    coordinator: TxnCoordinator,
    now_ms: u64,
    sent: Vec<String>,
    replies: Vec<TxnReply>,
    n_mixed_found: usize,
}

fn name(text: &str) -> Name {
    text.try_into().expect("a name")
}

fn run_input(legs: &[(&str, i64)]) -> TxnInput {
    let leg = |(account, delta): &(&str, i64)| Leg {
        account: name(account),
        delta: (*delta).try_into().expect("a delta"),
    };
    let legs: Vec<_> = legs.iter().map(leg).collect();
    let legs = legs.try_into().expect("legs that sum to 0");
    TxnInput::Run(Run::new(legs))
}

impl Harness {
    fn new(rules: TwoPhaseRules) -> Self {
        let coordinator = TxnCoordinator::restore(None, rules);
        Self { coordinator, now_ms: 1_000, sent: Vec::new(), replies: Vec::new(), n_mixed_found: 0 }
    }

    /// Runs one step, and then any steps that it defers.
    fn step(&mut self, input: TxnInput) {
        let mut inputs = vec![input];
        while let Some(input) = inputs.pop() {
            let before = self.coordinator.record().clone();
            let mut effects = Effects::<TxnCoordinator>::new();
            self.coordinator.step(self.now_ms, input, &mut effects);
            let persists = matches!(effects.first(), Some(Effect::Persist(_)));
            assert_eq!(
                persists,
                before != *self.coordinator.record(),
                "a change is persisted first"
            );
            for effect in effects {
                match effect {
                    Effect::Send { to, message } => {
                        self.sent.push(format!("{}: {message}", to.name()));
                    }
                    Effect::Reply(reply) | Effect::Answer(_, reply) => self.replies.push(reply),
                    Effect::Defer(input) | Effect::DeferFor(_, input) => inputs.push(input),
                    Effect::Log(TraceKind::MixedFound { .. }, _) => self.n_mixed_found += 1,
                    Effect::Persist(_)
                    | Effect::Log(..)
                    | Effect::Archive { .. }
                    | Effect::Withdraw
                    | Effect::Await(_) => {}
                }
            }
        }
    }

    fn run(&mut self) {
        self.step(run_input(&[("a", -30), ("b", 30)]));
    }

    fn vote(&mut self, account: &str, attempt: u64, vote: Vote) {
        let leg = u64::from(account == "b");
        let message = Message::Vote { leg, fence: 1, attempt, vote };
        self.step(TxnInput::Received(name(account), message));
    }

    fn ack(&mut self, account: &str, decision: Decision, answer: Answer) {
        let attempt = self.coordinator.record().attempts;
        let message = Message::Ack { decision, attempt, answer };
        self.step(TxnInput::Received(name(account), message));
    }

    fn sent(&mut self) -> Vec<String> {
        std::mem::take(&mut self.sent)
    }

    fn phase(&self) -> Phase {
        self.coordinator.record().phase
    }

    /// A coordinator that has logged and sent COMMIT, and has no ACKs yet.
    fn committed(rules: TwoPhaseRules) -> Self {
        let mut harness = Self::new(rules);
        harness.run();
        harness.vote("a", 1, Vote::Yes);
        harness.vote("b", 1, Vote::Yes);
        assert_eq!(harness.phase(), Phase::Commit);
        harness.sent();
        harness
    }
}

fn repaired() -> TwoPhaseRules {
    TwoPhaseRules::repaired()
}

fn published() -> TwoPhaseRules {
    TwoPhaseRules::published()
}

#[test]
fn unanimous_yes_commits_and_completes_after_all_acks() {
    for rules in [published(), repaired()] {
        let mut harness = Harness::new(rules);
        harness.run();
        assert_eq!(harness.sent(), ["a: PREPARE -$30", "b: PREPARE +$30"]);
        assert_eq!(harness.coordinator.next_deadline().is_some(), rules.alarm_with_preparing);
        harness.vote("a", 1, Vote::Yes);
        assert_eq!((harness.sent(), harness.replies.len()), (vec![], 0));
        harness.vote("b", 1, Vote::Yes);
        assert_eq!(harness.sent(), ["a: COMMIT", "b: COMMIT"]);
        assert_eq!(
            harness.replies,
            [TxnReply::Committed { n_pending: 2, mixed: vec![], written_off: vec![] }]
        );
        harness.ack("a", Decision::Commit, Answer::Applied);
        harness.ack("b", Decision::Commit, Answer::Already);
        assert_eq!(
            (harness.phase(), harness.coordinator.next_deadline()),
            (Phase::DoneCommit, None)
        );
        assert!(harness.coordinator.flights.is_empty());
    }
}

#[test]
fn no_vote_or_undelivered_prepare_aborts() {
    for rules in [published(), repaired()] {
        let mut harness = Harness::new(rules);
        harness.run();
        harness.vote("a", 1, Vote::No(NoVoteReason::InsufficientFunds));
        harness.vote("b", 1, Vote::Yes);
        let reason = "insufficient_funds: a".to_owned();
        assert_eq!(harness.replies, [TxnReply::Aborted { reason, mixed: vec![] }]);
        let mut harness = Harness::new(rules);
        harness.run();
        harness.vote("a", 1, Vote::Yes);
        let failed = Message::Prepare {
            leg: 1,
            delta: 30,
            fence: 1,
            attempt: 1,
            under: None,
            termination: None,
        };
        harness.step(TxnInput::Undelivered(name("b"), failed));
        assert_eq!(
            harness.replies,
            [TxnReply::Aborted { reason: "unreachable: b".to_owned(), mixed: vec![] }]
        );
        harness.ack("a", Decision::Abort, Answer::Applied);
        harness.ack("b", Decision::Abort, Answer::Unknown);
        assert_eq!(harness.phase(), Phase::DoneAbort);
    }
}

#[test]
fn vote_counts_once_and_only_for_its_attempt_and_leg() {
    let mut harness = Harness::new(repaired());
    harness.run();
    harness.vote("a", 1, Vote::Yes);
    harness.vote("a", 1, Vote::Yes);
    harness.vote("b", 2, Vote::Yes);
    let from_non_participant = Message::Vote { leg: 1, fence: 1, attempt: 1, vote: Vote::Yes };
    harness.step(TxnInput::Received(name("z"), from_non_participant));
    assert_eq!(harness.phase(), Phase::Preparing);
    harness.vote("b", 1, Vote::Yes);
    assert_eq!(harness.phase(), Phase::Commit);
}

#[test]
fn crash_loses_votes_and_a_retry_starts_a_new_attempt() {
    let mut harness = Harness::new(repaired());
    harness.run();
    harness.vote("a", 1, Vote::Yes);
    let record = harness.coordinator.record().clone();
    harness.coordinator = TxnCoordinator::restore(Some(record), repaired());
    harness.sent();
    harness.vote("b", 1, Vote::Yes);
    assert_eq!(harness.phase(), Phase::Preparing, "the crash ended the attempt");
    harness.run();
    assert_eq!(
        harness.sent(),
        ["a: PREPARE -$30", "b: PREPARE +$30"],
        "a new attempt resends PREPARE"
    );
    assert_eq!((harness.coordinator.record().fence, harness.coordinator.record().attempts), (2, 2));
    harness.vote("a", 2, Vote::Yes);
    harness.vote("b", 2, Vote::Yes);
    assert_eq!(
        harness.replies,
        [TxnReply::Committed { n_pending: 2, mixed: vec![], written_off: vec![] }]
    );
}

#[test]
fn alarm_resends_the_decision_with_backoff() {
    let mut harness = Harness::committed(repaired());
    let mut delays = Vec::new();
    for _ in 0..7 {
        let at_ms = harness.coordinator.next_deadline().expect("a retry is scheduled");
        delays.push(at_ms - harness.now_ms);
        harness.step(TxnInput::Tick);
        assert_eq!(harness.sent(), [""; 0], "an early alarm sends nothing");
        harness.now_ms = at_ms;
        harness.step(TxnInput::Tick);
        assert_eq!(harness.sent(), ["a: COMMIT", "b: COMMIT"]);
    }
    assert_eq!(delays, [2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000]);
    assert_eq!(harness.coordinator.record().fence, 8, "each recovery increments the epoch");
    harness.ack("a", Decision::Commit, Answer::Applied);
    harness.step(TxnInput::Recover);
    assert_eq!(harness.sent(), ["b: COMMIT"], "only to participants without an ACK");
}

#[test]
fn only_a_confirming_response_counts_as_an_ack() {
    let cases = [
        (Answer::Applied, true, false),
        (Answer::Already, true, false),
        (Answer::Unknown, false, false),
        (Answer::Stale, false, false),
        (Answer::Aborted, false, true),
        (Answer::Committed, false, false),
    ];
    for (answer, is_done, is_mixed) in cases {
        let mut harness = Harness::committed(repaired());
        harness.ack("a", Decision::Commit, Answer::Applied);
        harness.ack("b", Decision::Commit, answer);
        let record = harness.coordinator.record();
        assert_eq!(record.phase == Phase::DoneCommit, is_done, "{answer:?}");
        assert_eq!(record.is_mixed(), is_mixed, "{answer:?}");
        assert_eq!(record.next_attempt_at_ms.is_none(), is_done || is_mixed, "{answer:?}");
        harness.replies.clear();
        harness.run();
        let [TxnReply::Committed { mixed, .. }] = &harness.replies[..] else {
            panic!("{:?}", harness.replies)
        };
        assert_eq!(mixed[..] == [name("b")], is_mixed, "{answer:?}: a retry reports the mixed leg");

        let mut harness = Harness::committed(published());
        harness.ack("a", Decision::Commit, Answer::Applied);
        harness.ack("b", Decision::Commit, answer);
        assert_eq!(harness.phase(), Phase::DoneCommit, "P3, P4: any response counts as an ACK");
    }
}

#[test]
fn conflicting_heuristic_decision_is_reported_as_mixed_immediately() {
    let resolved = |harness: &mut Harness, decision, answer| {
        let message = Message::Resolved { decision, answer };
        harness.step(TxnInput::Received(name("b"), message));
    };
    let a_votes_no = |harness: &mut Harness| {
        harness.vote("a", 1, Vote::No(NoVoteReason::InsufficientFunds));
        harness.vote("b", 1, Vote::Yes);
    };
    let reason = "insufficient_funds: a".to_owned();
    let mixed_abort = TxnReply::Aborted { reason, mixed: vec![name("b")] };
    for is_decided_first in [true, false] {
        let mut harness = Harness::new(repaired());
        harness.run();
        if is_decided_first {
            a_votes_no(&mut harness);
            assert_eq!(harness.sent().last().expect("an ABORT in flight"), "b: ABORT");
        }
        resolved(&mut harness, Decision::Commit, Answer::Applied);
        if !is_decided_first {
            a_votes_no(&mut harness);
        }
        assert_eq!(harness.sent().iter().filter(|sent| *sent == "b: STATUS abort").count(), 1);
        harness.run();
        assert_eq!(harness.replies.last(), Some(&mixed_abort));
        harness.ack("a", Decision::Abort, Answer::Applied);
        harness.ack("b", Decision::Abort, Answer::Committed);
        assert_eq!(harness.n_mixed_found, 1, "the delayed ABORT is not reported again");
        harness.now_ms += 60_000;
        harness.step(TxnInput::Tick);
        assert_eq!((harness.phase(), harness.coordinator.next_deadline()), (Phase::Abort, None));
    }
    for (decision, answer, is_mixed) in [
        (Decision::Commit, Answer::Already, true),
        (Decision::Abort, Answer::Committed, true),
        (Decision::Abort, Answer::Applied, false),
        (Decision::Commit, Answer::Aborted, false),
        (Decision::Commit, Answer::Unknown, false),
    ] {
        let mut harness = Harness::new(repaired());
        harness.run();
        a_votes_no(&mut harness);
        resolved(&mut harness, decision, answer);
        assert_eq!(harness.coordinator.record().is_mixed(), is_mixed, "{decision}: {answer:?}");
    }
}

#[test]
fn mixed_outcome_stays_in_doubt_until_forget() {
    let mut harness = Harness::committed(repaired());
    let n_in_doubt = |harness: &Harness| harness.coordinator.record().in_doubt().count();
    harness.ack("b", Decision::Commit, Answer::Aborted);
    harness.step(TxnInput::Recover);
    assert_eq!(
        harness.replies.pop(),
        Some(TxnReply::Recovering { attempt: 2 }),
        "a has not acknowledged"
    );
    harness.ack("a", Decision::Commit, Answer::Applied);
    let before = harness.coordinator.record().clone();
    harness.step(TxnInput::Recover);
    let outcome = TxnReply::Committed { n_pending: 0, mixed: vec![name("b")], written_off: vec![] };
    assert_eq!((harness.replies.pop(), harness.coordinator.record()), (Some(outcome), &before));
    assert_eq!(n_in_doubt(&harness), 1);
    harness.step(TxnInput::Forget);
    assert_eq!(n_in_doubt(&harness), 0);
}

#[test]
fn inquiry_is_answered_without_changing_the_log() {
    let inquire = |harness: &mut Harness| {
        let before = harness.coordinator.record().clone();
        harness.step(TxnInput::Received(name("a"), Message::Inquire { fence: 1 }));
        assert_eq!(*harness.coordinator.record(), before, "FC-20: an inquiry is read-only");
        harness.sent().pop().expect("a response")
    };
    let mut harness = Harness::new(repaired());
    assert_eq!(inquire(&mut harness), "a: STATUS abort", "presumed abort");
    harness.run();
    assert_eq!(inquire(&mut harness), "a: STATUS undecided");
    let mut harness = Harness::committed(repaired());
    assert_eq!(inquire(&mut harness), "a: STATUS commit");
    harness.ack("a", Decision::Commit, Answer::Applied);
    harness.ack("b", Decision::Commit, Answer::Applied);
    assert_eq!(inquire(&mut harness), "a: STATUS commit");
    harness.step(TxnInput::Forget);
    harness.sent();
    assert_eq!(
        inquire(&mut harness),
        "a: STATUS abort",
        "a forgotten transaction is presumed aborted"
    );
}

#[test]
fn invalid_requests_are_rejected_without_side_effects() {
    let mut harness = Harness::new(repaired());
    let resolve = || {
        let reason = "why not".to_owned().try_into().expect("a reason");
        TxnInput::Resolve(ResolveLeg { account: name("z"), decision: Decision::Abort, reason })
    };
    for input in [
        run_input(&[("a", -50), ("a", -30), ("b", 80)]),
        TxnInput::Recover,
        TxnInput::Forget,
        resolve(),
    ] {
        harness.step(input);
        assert_eq!(*harness.coordinator.record(), TxnRecord::default());
        assert_matches!(harness.replies.pop(), Some(TxnReply::Refused { .. }));
    }
    let mut harness = Harness::committed(repaired());
    harness.replies.clear();
    for (legs, difference) in [
        (&[("a", -31), ("b", 31)][..], "the log has a -30 but the request has a -31"),
        (&[("b", 30), ("c", -30)], "the log has a -30 but the request has c -30"),
        (&[("a", -30), ("b", 30), ("c", 5), ("d", -5)], "the log has 2 legs but the request has 4"),
    ] {
        harness.step(run_input(legs));
        let difference = difference.to_owned();
        assert_eq!(harness.replies.pop(), Some(TxnReply::Conflict { difference }));
        assert_eq!(harness.sent(), [""; 0]);
    }
}

#[test]
fn retry_may_reorder_the_legs() {
    let reordered = || run_input(&[("b", 30), ("a", -30)]);
    let mut harness = Harness::committed(repaired());
    harness.replies.clear();
    harness.step(reordered());
    assert_eq!(
        harness.replies.pop(),
        Some(TxnReply::Committed { n_pending: 2, mixed: vec![], written_off: vec![] })
    );
    // Even if every run decides again, the legs keep their original order.
    let mut harness = Harness::new(TwoPhaseRules { write_once_decision: false, ..repaired() });
    harness.run();
    harness.step(reordered());
    let accounts: Vec<_> =
        harness.coordinator.record().legs.iter().map(|leg| leg.account.as_str()).collect();
    assert_eq!(accounts, ["a", "b"]);
}

#[test]
fn timed_out_caller_gets_the_current_status() {
    let mut harness = Harness::new(repaired());
    harness.run();
    assert_eq!(harness.coordinator.timeout_reply(3_500), Some(TxnReply::InDoubt { age_ms: 2_500 }));
    let harness = Harness::committed(repaired());
    assert_eq!(
        harness.coordinator.timeout_reply(9_000),
        Some(TxnReply::Committed { n_pending: 2, mixed: vec![], written_off: vec![] })
    );
}

#[test]
fn record_round_trips_through_rows() {
    use crate::table::Tabled;
    let mut harness = Harness::committed(repaired());
    harness.ack("a", Decision::Commit, Answer::Applied);
    let partly_acked = harness.coordinator.record().clone();
    harness.ack("b", Decision::Commit, Answer::Aborted);
    let resolved = Message::Resolved { decision: Decision::Abort, answer: Answer::Applied };
    harness.step(TxnInput::Received(name("b"), resolved));
    for record in [TxnRecord::default(), partly_acked, harness.coordinator.record().clone()] {
        assert_eq!(TxnRecord::from_rows(&record.to_rows()), Some(record));
    }
}

fn write_off(account: &str) -> TxnInput {
    let reason = "its disk is lost".to_owned().try_into().expect("a reason");
    TxnInput::WriteOff(WriteOff { account: name(account), reason })
}

#[test]
fn only_a_missing_participant_can_be_written_off() {
    let mut harness = Harness::committed(repaired());
    harness.replies.clear();
    harness.step(write_off("b"));
    let Some(TxnReply::Refused { reason }) = harness.replies.pop() else {
        panic!("expected a rejection")
    };
    assert!(reason.contains("may still be reachable"), "{reason}");
    harness.ack("a", Decision::Commit, Answer::Applied);
    harness.ack("b", Decision::Commit, Answer::Unknown);
    assert_eq!(harness.phase(), Phase::Commit);
    harness.step(write_off("b"));
    assert_eq!(harness.replies.pop(), Some(TxnReply::WrittenOff { account: name("b") }));
    assert_eq!(harness.phase(), Phase::DoneCommit);
    assert_eq!(
        TxnRecord::from_rows(&harness.coordinator.record().to_rows()).as_ref(),
        Some(harness.coordinator.record())
    );
    harness.run();
    let written_off = vec![name("b")];
    let committed = TxnReply::Committed { n_pending: 0, mixed: vec![], written_off };
    assert_eq!(harness.replies.pop(), Some(committed));
    // If the written-off participant returns, its ACK counts.
    harness.ack("b", Decision::Commit, Answer::Applied);
    assert_eq!(
        (harness.phase(), harness.coordinator.record().written_off()),
        (Phase::DoneCommit, vec![])
    );
    harness.step(write_off("a"));
    assert_matches!(harness.replies.pop(), Some(TxnReply::Refused { .. }));
}
