//! Scripted and random schedules for two-phase commit, under the published and the repaired rules.
//!
//! A prefix such as `k1` or `p3` names the failure case in `lessons/cases.toml`.

use protocol::control::{Control, Crash};
use protocol::invariant::Invariant;
use protocol::object::{Reply, Request};
use protocol::rules::Preset;
use protocol::trace::{CrashPoint, DeliveryMode, TraceKind};
use protocol::transaction::account::AccountReply;
use protocol::transaction::coordinator::TxnReply;

use Preset::{Published, Repaired};

use crate::bank::{Bank, body, node};

const ALL: [&str; 3] = ["account/a", "account/b", "transaction/t"];

/// Delivers both PREPAREs, which leaves both votes held.
fn deliver_prepares(bank: &mut Bank, txn: &str) {
    bank.deliver(&[&format!("{txn} > a: PREPARE -$50"), &format!("{txn} > b: PREPARE +$50")]);
}

#[test]
fn transfer_commits_or_aborts_and_empties_the_outbox() {
    for preset in [Published, Repaired] {
        let mut bank = Bank::with_auto_delivery(preset);
        let run = bank.run("t", "a-30 b+30");
        assert_eq!(bank.outcome(run), "pending");
        bank.world.advance(1_000);
        assert_eq!(bank.outcome(run), "committed");
        assert_eq!((bank.balances(), bank.phase("t")), ([70, 130, 100], "done_commit"));
        let run = bank.run("t2", "a-71 b+71");
        bank.world.advance(1_000);
        let Reply::Transaction(TxnReply::Aborted { reason, .. }) = bank.reply(run) else {
            panic!("an overdraft must abort")
        };
        assert_eq!(reason, "insufficient_funds: a");
        assert_eq!((bank.balances(), bank.phase("t2")), ([70, 130, 100], "done_abort"));
        assert_eq!(bank.violations(), []);
        assert!(bank.world.outbox(&node("transaction/t")).is_empty());
    }
}

// ---- the coordinator (K1 to K12) -------------------------------------------------------

/// Sets up K1: the client receives `committed`, then retries before `b` has received COMMIT.
fn setup_k1(preset: Preset) -> (Bank, [protocol::sim::Ticket; 2]) {
    let mut bank = Bank::new(preset);
    let first = bank.run("t", "a-50 b+50");
    deliver_prepares(&mut bank, "t");
    bank.deliver(&["a > t: YES", "b > t: YES", "t > a: COMMIT", "a > t: ACK commit · applied"]);
    bank.lose("t > b: COMMIT");
    let second = bank.run("t", "a-50 b+50");
    (bank, [first, second])
}

#[test]
fn k1_retry_after_commit_decides_again_unless_repaired() {
    let (mut bank, [first, second]) = setup_k1(Published);
    bank.deliver(&["t > a: PREPARE -$50", "a > t: YES"]);
    bank.fail("t > b: PREPARE +$50");
    bank.world.advance(30);
    bank.deliver(&[
        "t > b: ABORT",
        "b > t: ACK abort · applied",
        "t > a: ABORT",
        "a > t: NACK abort · committed",
    ]);
    assert_eq!([bank.outcome(first), bank.outcome(second)], ["committed", "aborted"]);
    assert_eq!((bank.phase("t"), bank.holds("t")), ("done_abort", ["committed", "aborted"]));
    assert_eq!(bank.balances(), [50, 100, 100]);
    let expected = [
        Invariant::Agreement,
        Invariant::Stability,
        Invariant::MoneyConserved,
        Invariant::SameOutcomeTold,
    ];
    assert_eq!(bank.violations(), expected);

    let (mut bank, [first, second]) = setup_k1(Repaired);
    assert_eq!([bank.outcome(first), bank.outcome(second)], ["committed", "committed"]);
    bank.heal(&ALL);
    assert_eq!((bank.phase("t"), bank.balances()), ("done_commit", [50, 150, 100]));
    assert_eq!(bank.violations(), []);
}

/// Sets up K2: `b` prepares but its vote is lost, so the coordinator aborts. The client retries.
fn setup_k2(preset: Preset) -> (Bank, [protocol::sim::Ticket; 2]) {
    let mut bank = Bank::new(preset);
    let first = bank.run("t", "a-50 b+50");
    bank.deliver(&["t > a: PREPARE -$50", "a > t: YES"]);
    bank.crash("account/b", CrashPoint::AfterPersist, false);
    bank.deliver(&["t > b: PREPARE +$50"]);
    bank.lose("t > a: ABORT");
    bank.lose("t > b: ABORT");
    let second = bank.run("t", "a-50 b+50");
    (bank, [first, second])
}

#[test]
fn k2_retry_commits_an_aborted_transfer_unless_repaired() {
    let (mut bank, [first, second]) = setup_k2(Published);
    deliver_prepares(&mut bank, "t");
    bank.deliver(&["a > t: YES", "b > t: YES @2"]);
    assert_eq!([bank.outcome(first), bank.outcome(second)], ["aborted", "committed"]);
    bank.deliver(&["t > a: COMMIT", "t > b: COMMIT"]);
    assert_eq!(bank.balances(), [50, 150, 100]);
    assert_eq!(bank.violations(), [Invariant::Stability, Invariant::SameOutcomeTold]);

    let (mut bank, [first, second]) = setup_k2(Repaired);
    assert_eq!([bank.outcome(first), bank.outcome(second)], ["aborted", "aborted"]);
    bank.heal(&ALL);
    assert_eq!((bank.phase("t"), bank.balances()), ("done_abort", [100, 100, 100]));
    assert_eq!(bank.violations(), []);
}

#[test]
fn k3_concurrent_runs_decide_differently_unless_repaired() {
    let mut bank = Bank::new(Published);
    let first = bank.run("t", "a-50 b+50");
    let second = bank.run("t", "a-50 b+50");
    deliver_prepares(&mut bank, "t");
    bank.deliver(&["a > t: YES", "b > t: YES", "t > a: COMMIT", "a > t: ACK commit · applied"]);
    bank.deliver(&["t > a: PREPARE -$50", "a > t: YES"]);
    bank.fail("t > b: PREPARE +$50");
    bank.world.advance(30);
    bank.deliver(&["t > b: ABORT", "t > b: COMMIT", "t > a: ABORT"]);
    bank.deliver(&[
        "b > t: ACK abort · applied",
        "b > t: NACK commit · aborted",
        "a > t: NACK abort · committed",
    ]);
    assert_eq!([bank.outcome(first), bank.outcome(second)], ["committed", "aborted"]);
    assert_eq!((bank.phase("t"), bank.holds("t")), ("done_abort", ["committed", "aborted"]));
    let expected = [
        Invariant::Agreement,
        Invariant::Stability,
        Invariant::MoneyConserved,
        Invariant::SameOutcomeTold,
    ];
    assert_eq!(bank.violations(), expected);

    let mut bank = Bank::new(Repaired);
    let first = bank.run("t", "a-50 b+50");
    let second = bank.run("t", "a-50 b+50");
    deliver_prepares(&mut bank, "t");
    assert_eq!(bank.world.outbox(&node("transaction/t")), [], "both runs share one prepare phase");
    bank.deliver(&["a > t: YES", "b > t: YES"]);
    assert_eq!([bank.outcome(first), bank.outcome(second)], ["committed", "committed"]);
    bank.heal(&ALL);
    assert_eq!((bank.violations(), bank.balances()), (vec![], [50, 150, 100]));
}

#[test]
fn k4_alarm_aborts_without_logging_the_decision_unless_repaired() {
    let mut bank = Bank::new(Published);
    let first = bank.run("t", "a-50 b+50");
    bank.fail("t > a: PREPARE -$50");
    bank.fail("t > b: PREPARE +$50");
    bank.world.advance(30);
    bank.fail("t > a: ABORT");
    bank.fail("t > b: ABORT");
    let second = bank.run("t", "a-50 b+50");
    deliver_prepares(&mut bank, "t");
    bank.deliver(&["a > t: YES"]);
    bank.fire_alarm("transaction/t");
    bank.deliver(&["t > a: ABORT", "t > b: ABORT"]);
    bank.deliver(&["a > t: ACK abort · applied", "b > t: ACK abort · applied"]);
    assert_eq!((bank.phase("t"), bank.outcome(second)), ("done_abort", "pending".to_owned()));
    bank.deliver(&["b > t: YES"]);
    bank.world.advance(60);
    assert_eq!([bank.outcome(first), bank.outcome(second)], ["aborted", "committed"]);
    assert_eq!((bank.phase("t"), bank.balances()), ("done_commit", [100, 100, 100]));
    let expected = [Invariant::Agreement, Invariant::Stability, Invariant::SameOutcomeTold];
    assert_eq!(bank.violations(), expected);

    let mut bank = Bank::new(Repaired);
    let run = bank.run("t", "a-50 b+50");
    deliver_prepares(&mut bank, "t");
    bank.deliver(&["a > t: YES"]);
    bank.fire_alarm("transaction/t");
    assert_eq!((bank.outcome(run), bank.phase("t")), ("aborted".to_owned(), "abort"));
    bank.deliver(&["b > t: YES"]);
    assert_eq!(bank.phase("t"), "abort", "a late vote changes nothing");
    bank.heal(&ALL);
    assert_eq!((bank.phase("t"), bank.balances()), ("done_abort", [100, 100, 100]));
    assert_eq!(bank.violations(), []);
}

/// Sets up K5: both participants acknowledge, and the coordinator crashes before logging DONE.
fn setup_k5(preset: Preset) -> Bank {
    let mut bank = Bank::new(preset);
    bank.crash("transaction/t", CrashPoint::BeforeDone, false);
    bank.run("t", "a-50 b+50");
    deliver_prepares(&mut bank, "t");
    bank.deliver(&["a > t: YES", "b > t: YES", "t > a: COMMIT", "t > b: COMMIT"]);
    bank.deliver(&["a > t: ACK commit · applied", "b > t: ACK commit · applied"]);
    bank
}

#[test]
fn k5_crash_before_done_reopens_the_decision_unless_repaired() {
    let mut bank = setup_k5(Published);
    assert_eq!((bank.phase("t"), bank.txn("t").next_attempt_at_ms), ("commit", None));
    let run = bank.run("t", "a-50 b+50");
    bank.deliver(&["t > a: PREPARE -$50", "a > t: YES"]);
    bank.fail("t > b: PREPARE +$50");
    bank.world.advance(60);
    assert_eq!((bank.outcome(run), bank.phase("t")), ("aborted".to_owned(), "done_abort"));
    assert_eq!(bank.balances(), [50, 150, 100], "the money moved despite the abort");
    assert_eq!(
        bank.violations(),
        [Invariant::Agreement, Invariant::Stability, Invariant::SameOutcomeTold]
    );

    let mut bank = setup_k5(Repaired);
    assert!(bank.txn("t").next_attempt_at_ms.is_some(), "the alarm stays set until DONE");
    let run = bank.run("t", "a-50 b+50");
    assert_eq!(bank.outcome(run), "committed");
    bank.heal(&ALL);
    assert_eq!((bank.phase("t"), bank.violations()), ("done_commit", vec![]));
}

#[test]
fn k6_crash_while_preparing_blocks_participants_unless_repaired() {
    for (preset, phase, holds, expected) in [
        (Published, "preparing", ["prepared", "prepared"], vec![Invariant::NobodyStuck]),
        (Repaired, "done_abort", ["aborted", "aborted"], vec![]),
    ] {
        let mut bank = Bank::new(preset);
        let run = bank.run("t", "a-50 b+50");
        deliver_prepares(&mut bank, "t");
        bank.crash("transaction/t", CrashPoint::Now, false);
        assert_eq!(bank.outcome(run), "crashed");
        bank.heal(&ALL);
        assert_eq!((bank.phase("t"), bank.holds("t")), (phase, holds), "{preset:?}");
        assert_eq!(bank.violations(), expected);
        let recover = bank.submit("transaction/t", Request::Recover(body("{}")));
        assert!(["recovering", "aborted"].contains(&&*bank.outcome(recover)));
        bank.world.advance(10_000);
        assert_eq!(
            bank.holds("t"),
            ["aborted", "aborted"],
            "manual recovery aborts under both presets"
        );
    }
}

#[test]
fn k7_crash_after_the_decision_leaves_it_undelivered_unless_repaired() {
    for (preset, phase, balances) in
        [(Published, "commit", [100, 100, 100]), (Repaired, "done_commit", [50, 150, 100])]
    {
        let mut bank = Bank::new(preset);
        bank.crash("transaction/t", CrashPoint::AfterDecision, false);
        let run = bank.run("t", "a-50 b+50");
        deliver_prepares(&mut bank, "t");
        bank.deliver(&["a > t: YES", "b > t: YES"]);
        assert_eq!(bank.outcome(run), "crashed");
        bank.heal(&ALL);
        assert_eq!((bank.phase("t"), bank.balances()), (phase, balances), "{preset:?}");
    }
}

#[test]
fn k9_duplicate_account_creates_money_unless_repaired() {
    let mut bank = Bank::with_auto_delivery(Published);
    let run = bank.run("t", "a-50 a-30 b+80");
    bank.world.advance(30_000);
    assert_eq!((bank.outcome(run), bank.phase("t")), ("committed".to_owned(), "commit"));
    assert_eq!(bank.balances(), [50, 180, 100], "$30 was created");
    assert!(bank.txn("t").next_attempt_at_ms.is_some(), "the coordinator retries forever");
    assert_eq!(bank.violations(), [Invariant::Validity, Invariant::MoneyConserved]);

    let mut bank = Bank::with_auto_delivery(Repaired);
    let run = bank.run("t", "a-50 a-30 b+80");
    assert_eq!(bank.outcome(run), "refused");
    assert_eq!(bank.txn("t"), Default::default(), "nothing was written");
}

#[test]
fn k10_reused_name_reports_a_false_commit_unless_repaired() {
    for (preset, outcome) in [(Published, "committed"), (Repaired, "conflict")] {
        let mut bank = Bank::with_auto_delivery(preset);
        bank.run("t", "a-10 b+10");
        bank.world.advance(1_000);
        let other = bank.run("t", "a-90 b+90");
        assert_eq!((bank.outcome(other), bank.balances()), (outcome.to_owned(), [90, 110, 100]));
        if let Reply::Transaction(TxnReply::Conflict { difference }) = bank.reply(other) {
            assert_eq!(difference, "the log has a -10 but the request has a -90");
        }
    }
}

#[test]
fn k11_superseded_run_overwrites_commit_with_abort() {
    let mut bank = Bank::new(Published);
    let first = bank.run("t", "a-50 b+50");
    let second = bank.run("t", "a-50 b+50");
    bank.deliver(&["t > b: PREPARE +$50", "b > t: YES"]);
    bank.deliver(&["t > a: PREPARE -$50 @2", "t > b: PREPARE +$50"]);
    bank.deliver(&["a > t: YES", "b > t: YES"]);
    assert_eq!(bank.outcome(second), "committed");
    bank.deliver(&["t > a: PREPARE -$50", "a > t: NO · stale coordinator"]);
    bank.world.advance(30);
    assert_eq!(bank.outcome(first), "aborted");
    bank.deliver(&["t > a: ABORT", "a > t: NACK abort · stale"]);
    assert_eq!(bank.phase("t"), "abort");
    assert_eq!(bank.violations(), [Invariant::Stability, Invariant::SameOutcomeTold]);
}

#[test]
fn k12_unresponsive_participant_blocks_the_decision_unless_repaired() {
    let mut bank = Bank::new(Repaired);
    let run = bank.run("t", "a-50 b+50");
    bank.deliver(&["t > a: PREPARE -$50", "a > t: YES"]);
    bank.lose("t > b: PREPARE +$50");
    bank.world.advance(5_000);
    assert_eq!(bank.outcome(run), "pending", "manual delivery suspends the vote deadline");
    bank.fire_alarm("transaction/t");
    assert_eq!(bank.outcome(run), "aborted");
    let Reply::Transaction(TxnReply::Aborted { reason, .. }) = bank.reply(run) else { panic!() };
    assert_eq!(reason, "vote_deadline");
    bank.deliver(&["t > a: ABORT", "a > t: ACK abort · applied"]);
    assert_eq!(bank.txn("t").acked.len(), 1, "recorded although `b` has not responded");

    let mut bank = Bank::new(Published);
    let run = bank.run("t", "a-50 b+50");
    bank.deliver(&["t > a: PREPARE -$50", "a > t: YES"]);
    bank.lose("t > b: PREPARE +$50");
    bank.heal(&ALL);
    assert_eq!((bank.outcome(run), bank.phase("t")), ("in_doubt".to_owned(), "preparing"));
}

// ---- the participant (P1 to P9) --------------------------------------------------------

#[test]
fn p1_concurrent_transfers_overdraw_an_account_unless_repaired() {
    for (preset, second, balances) in
        [(Published, "committed", [-60, 180, 180]), (Repaired, "aborted", [20, 180, 100])]
    {
        let mut bank = Bank::new(preset);
        let run = bank.run("t", "a-80 b+80");
        let other = bank.run("t2", "a-80 c+80");
        bank.deliver(&["t > a: PREPARE -$80", "t2 > a: PREPARE -$80"]);
        bank.world.set_delivery(DeliveryMode::Auto);
        bank.world.advance(20_000);
        assert_eq!([bank.outcome(run), bank.outcome(other)], ["committed", second]);
        assert_eq!(bank.balances(), balances);
        let overdraft = bank.violations() == [Invariant::NoOverdraft];
        assert_eq!(overdraft, preset == Published, "{:?}", bank.violations());
    }
}

#[test]
fn p1_prepared_credit_cannot_be_spent() {
    let mut bank = Bank::new(Repaired);
    bank.run("t", "a-80 b+80");
    bank.deliver(&["t > b: PREPARE +$80"]);
    let other = bank.run("t2", "b-150 c+150");
    bank.deliver(&["t2 > b: PREPARE -$150", "b > t2: NO · insufficient funds"]);
    bank.deliver(&["t2 > c: PREPARE +$150", "c > t2: YES"]);
    assert_eq!(bank.outcome(other), "aborted");
}

#[test]
fn p2_delayed_abort_undoes_a_later_prepare() {
    let mut bank = Bank::new(Published);
    bank.run("t", "a-50 b+50");
    bank.deliver(&["t > a: PREPARE -$50", "a > t: YES"]);
    bank.fail("t > b: PREPARE +$50");
    bank.world.advance(30);
    bank.lose("t > b: ABORT");
    let second = bank.run("t", "a-50 b+50");
    deliver_prepares(&mut bank, "t");
    bank.deliver(&["a > t: YES", "b > t: YES", "t > b: COMMIT", "b > t: ACK commit · applied"]);
    bank.deliver(&["t > a: ABORT", "t > a: COMMIT", "a > t: NACK commit · aborted"]);
    assert_eq!((bank.outcome(second), bank.phase("t")), ("committed".to_owned(), "done_commit"));
    assert_eq!(bank.balances(), [100, 150, 100]);
    assert!(bank.violations().contains(&Invariant::MoneyConserved));
}

/// Sets up P3: after COMMIT is logged, an operator makes a heuristic decision to abort at `b`.
fn setup_p3(preset: Preset) -> Bank {
    let mut bank = Bank::new(preset);
    bank.run("t", "a-50 b+50");
    deliver_prepares(&mut bank, "t");
    bank.deliver(&["a > t: YES", "b > t: YES"]);
    let resolve = r#"{"transaction":"t","decision":"abort","reason":"the bank called"}"#;
    let resolved = bank.submit("account/b", Request::ResolveHold(body(resolve)));
    assert_eq!(bank.reply(resolved), Reply::Account(AccountReply::Resolved { balance: 100 }));
    bank.deliver(&["t > a: COMMIT", "t > b: COMMIT"]);
    bank.deliver(&["a > t: ACK commit · applied", "b > t: NACK commit · aborted"]);
    bank
}

#[test]
fn p3_nack_counts_as_an_ack_unless_repaired() {
    let bank = setup_p3(Published);
    assert_eq!((bank.phase("t"), bank.balances()), ("done_commit", [50, 100, 100]));

    let mut bank = setup_p3(Repaired);
    assert_eq!((bank.phase("t"), bank.txn("t").is_mixed()), ("commit", true), "never done");
    let hold = bank.account("b").holds["t".try_into().as_ref().expect("a name")].clone();
    let heuristic = hold.heuristic.expect("a heuristic decision");
    assert_eq!((heuristic.reason.as_str(), heuristic.mixed), ("the bank called", true));
    bank.heal(&ALL);
    assert_eq!((bank.phase("t"), bank.txn("t").next_attempt_at_ms), ("commit", None));
    assert_eq!(bank.violations(), [Invariant::Agreement, Invariant::MoneyConserved]);
    let forget = bank.submit("transaction/t", Request::Forget(body("{}")));
    assert_eq!(bank.outcome(forget), "forgotten", "forgetting closes the incident");
}

#[test]
fn p7_transfer_to_an_unopened_account_aborts() {
    for preset in [Published, Repaired] {
        let mut bank = Bank::with_auto_delivery(preset);
        let run = bank.run("t", "a-50 z+50");
        bank.world.advance(1_000);
        let Reply::Transaction(TxnReply::Aborted { reason, .. }) = bank.reply(run) else {
            panic!()
        };
        assert_eq!((reason.as_str(), bank.balances()), ("not_opened: z", [100, 100, 100]));
    }
}

#[test]
fn p8_in_doubt_participant_asks_the_coordinator() {
    let mut bank = Bank::with_auto_delivery(Repaired);
    bank.crash("transaction/t", CrashPoint::AfterDecision, true);
    bank.run("t", "a-30 b+30");
    bank.world.advance(20_000);
    assert_eq!(bank.holds("t"), ["prepared", "prepared"]);
    let account = bank.account("a");
    assert_eq!((account.reserved(), account.available(), account.balance), (30, 70, Some(100)));
    let (txn, hold) = account.in_doubt().next().expect("in doubt");
    assert_eq!((txn.as_str(), hold.n_inquiries), ("t", 2));
    assert_eq!(hold.last_error.as_deref(), Some("the coordinator could not be reached"));
    let other = bank.run("t2", "a-80 c+80");
    bank.world.advance(1_000);
    assert_eq!(bank.outcome(other), "aborted", "only $70 is available");
    bank.suppress_alarm("transaction/t");
    bank.control("transaction/t", Control::Restart);
    bank.world.advance(3_000);
    assert_eq!(bank.balances(), [70, 130, 100], "resolved by the outbox or an inquiry");
    bank.heal(&ALL);
    assert_eq!((bank.phase("t"), bank.violations()), ("done_commit", vec![]));
}

#[test]
fn p8_inquiry_does_not_force_a_decision() {
    let mut bank = Bank::new(Repaired);
    bank.suppress_alarm("transaction/t");
    bank.run("t", "a-50 b+50");
    bank.deliver(&["t > a: PREPARE -$50"]);
    bank.world.advance(3_000);
    bank.deliver(&["a > t: INQUIRE", "t > a: STATUS undecided"]);
    assert_eq!((bank.phase("t"), bank.holds("t")), ("preparing", ["prepared", "-"]));
    let error = bank.account("a").holds.values().next().and_then(|hold| hold.last_error.clone());
    assert_eq!(error.as_deref(), Some("the coordinator has not decided"));
}

#[test]
fn p9_only_a_finished_transaction_can_be_forgotten() {
    let mut bank = Bank::new(Repaired);
    bank.run("t", "a-50 b+50");
    let forget = bank.submit("transaction/t", Request::Forget(body("{}")));
    let Reply::Transaction(TxnReply::Refused { reason }) = bank.reply(forget) else { panic!() };
    assert_eq!(reason, "no decision yet: wait, or recover the transaction");
    bank.heal(&ALL);
    let forget = bank.submit("transaction/t", Request::Forget(body("{}")));
    assert_eq!(bank.outcome(forget), "forgotten");
    bank.world.advance(1_000);
    assert_eq!(bank.holds("t"), ["committed", "committed"], "holds are kept for a grace period");
    bank.world.advance(61_000);
    assert_eq!(bank.holds("t"), ["-", "-"]);
    let retry = bank.run("t", "a-50 b+50");
    assert_eq!((bank.outcome(retry), bank.balances()), ("committed".to_owned(), [50, 150, 100]));
}

#[test]
fn p9_forgetting_a_transaction_discards_its_held_duplicates() {
    let mut bank = Bank::new(Repaired);
    bank.run("t", "a-30 b+30");
    bank.duplicate("t > a: PREPARE -$30");
    bank.deliver(&["t > a: PREPARE -$30", "t > b: PREPARE +$30", "a > t: YES", "b > t: YES"]);
    bank.duplicate("t > a: COMMIT");
    bank.deliver(&["t > a: COMMIT", "t > b: COMMIT"]);
    bank.deliver(&["a > t: ACK commit · applied", "b > t: ACK commit · applied"]);
    let forget = bank.submit("transaction/t", Request::Forget(body("{}")));
    assert_eq!(bank.outcome(forget), "forgotten");
    bank.deliver(&["t > a: FORGET", "t > b: FORGET"]);
    bank.world.advance(61_000);
    assert_eq!(bank.holds("t"), ["-", "-"], "both holds are deleted");
    bank.world.set_delivery(DeliveryMode::Auto);
    bank.world.advance(5_000);
    assert_eq!((bank.balances(), bank.violations()), ([70, 130, 100], vec![]), "paid once");
}

#[test]
fn crash_before_the_response_logs_no_reported_outcome() {
    for (at, n_votes) in [(CrashPoint::AfterDecision, 2), (CrashPoint::BeforeDecision, 2)] {
        let mut bank = Bank::with_auto_delivery(Repaired);
        let crash = Crash::new(at, true);
        bank.control("transaction/t", Control::Crash(crash));
        let run = bank.run("t", "a-30 b+30");
        bank.world.advance(500);
        assert_eq!(bank.outcome(run), "crashed");
        let count = |predicate: fn(&TraceKind) -> bool| {
            bank.world.log().iter().filter(|event| predicate(&event.kind)).count()
        };
        assert_eq!(count(|kind| matches!(kind, TraceKind::OutcomeTold { .. })), 0, "{at:?}");
        assert_eq!(count(|kind| matches!(kind, TraceKind::VoteReceived { .. })), n_votes, "{at:?}");
        bank.heal(&ALL);
        assert_eq!(bank.violations(), vec![], "{at:?}");
    }
}

#[test]
fn n7_tombstone_rejects_a_prepare_that_arrives_after_abort() {
    for (tombstone, holds) in [(true, ["aborted", "aborted"]), (false, ["prepared", "aborted"])] {
        let mut bank = Bank::new(Published);
        bank.set_rule("account/a", "abort_tombstone", tombstone);
        bank.run("t", "a-50 b+50");
        bank.duplicate("t > a: PREPARE -$50");
        bank.fail("t > a: PREPARE -$50");
        bank.deliver(&["t > b: PREPARE +$50", "b > t: YES"]);
        bank.deliver(&["t > a: ABORT", "a > t: ACK abort · unknown"]);
        bank.deliver(&["t > b: ABORT", "b > t: ACK abort · applied"]);
        assert_eq!(bank.phase("t"), "done_abort");
        bank.deliver(&["t > a: PREPARE -$50"]);
        assert_eq!(bank.holds("t"), holds);
        let is_left_prepared = bank.violations() == [Invariant::NothingLeftPrepared];
        assert_eq!(is_left_prepared, !tombstone, "{:?}", bank.violations());
    }
}

// ---- crashes and faults ----------------------------------------------------------------

#[test]
fn every_crash_point_recovers_to_a_single_outcome() {
    let points = CrashPoint::ALL.iter().copied().filter(|at| *at != CrashPoint::Now);
    for at in points {
        for n in 1..=2 {
            for stay_down in [false, true] {
                let mut bank = Bank::with_auto_delivery(Repaired);
                let n = at.is_counted().then_some(n);
                bank.control(
                    "transaction/t",
                    Control::Crash(Crash { n, ..Crash::new(at, stay_down) }),
                );
                bank.run("t", "a-30 b+30");
                bank.world.advance(4_000);
                assert_eq!(
                    bank.count(|kind| matches!(kind, TraceKind::Crashed { .. })),
                    1,
                    "{at:?} is reached"
                );
                bank.heal(&ALL);
                let retry = bank.run("t", "a-30 b+30");
                bank.world.advance(10_000);
                let balances = match &*bank.outcome(retry) {
                    "committed" => [70, 130, 100],
                    "aborted" => [100, 100, 100],
                    other => panic!("{at:?}: {other}"),
                };
                assert_eq!(bank.balances(), balances, "{at:?} {n:?} {stay_down}");
                let is_finished = ["done_commit", "done_abort"].contains(&bank.phase("t"));
                assert!(is_finished && !bank.holds("t").contains(&"prepared"), "{at:?}");
                assert_eq!(bank.violations(), [], "{at:?} {n:?} {stay_down}");
            }
        }
    }
}

// ---- random schedules ------------------------------------------------------------------

const N_SEEDS: u64 = 500;

/// Returns whether any account is still in doubt, and the sum of all balances.
fn in_doubt_and_total(bank: &Bank) -> (bool, i64) {
    let accounts = ["a", "b", "c"].map(|name| bank.account(name));
    let is_in_doubt = accounts.iter().any(|account| account.in_doubt().next().is_some());
    (is_in_doubt, accounts.iter().filter_map(|account| account.balance).sum())
}

#[test]
fn repaired_rules_are_safe_and_terminate_under_random_schedules() {
    let (mut n_done, mut n_committed, mut n_crashes, mut n_lost) = (0, 0, 0, 0);
    for seed in 0..N_SEEDS {
        let bank = crate::random_transfers::run(seed, Repaired);
        assert_eq!(bank.violations(), [], "seed {seed}");
        assert_eq!(in_doubt_and_total(&bank), (false, 300), "seed {seed}");
        n_done += bank.count(|kind| matches!(kind, TraceKind::TransactionDone { .. }));
        n_committed += bank.count(|kind| matches!(kind, TraceKind::HoldCommitted { .. }));
        n_crashes += bank.count(|kind| matches!(kind, TraceKind::Crashed { .. }));
        n_lost += bank.count(|kind| matches!(kind, TraceKind::MessageDropped { .. }));
    }
    let counts = [n_done, n_committed, n_crashes, n_lost];
    let enough = counts.iter().all(|n| *n as u64 > N_SEEDS / 2);
    assert!(enough, "done, committed, crashes, lost: {counts:?}");
}

#[test]
fn published_rules_violate_invariants_under_random_schedules() {
    let mut violations = std::collections::BTreeSet::new();
    let mut n_in_doubt = 0;
    for seed in 0..N_SEEDS {
        let bank = crate::random_transfers::run(seed, Published);
        violations.extend(bank.violations());
        n_in_doubt += u64::from(in_doubt_and_total(&bank).0);
    }
    let expected = [
        Invariant::Agreement,
        Invariant::Stability,
        Invariant::NothingLeftPrepared,
        Invariant::NobodyStuck,
        Invariant::NoOverdraft,
        Invariant::MoneyConserved,
        Invariant::SameOutcomeTold,
    ];
    assert_eq!(violations, expected.into());
    assert!(n_in_doubt > N_SEEDS / 10, "in doubt forever: {n_in_doubt}");
}

#[test]
fn same_seed_produces_same_log() {
    let (first, second) =
        (crate::random_transfers::run(7, Repaired), crate::random_transfers::run(7, Repaired));
    assert!(first.world.log() == second.world.log());
    assert!(first.world.log() != crate::random_transfers::run(8, Repaired).world.log());
}
