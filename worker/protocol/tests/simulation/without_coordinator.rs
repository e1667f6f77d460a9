//! Scripted schedules for three-phase commit and Paxos Commit, which test how participants finish a
//! transaction when the coordinator does not respond.

use protocol::control::Control;
use protocol::invariant::Invariant;
use protocol::object::{Reply, Request};
use protocol::rules::Preset;
use protocol::sim::Ticket;
use protocol::trace::{CrashPoint, DeliveryMode, TraceKind};
use protocol::transaction::acceptor::AcceptorReply;

use crate::bank::{Bank, body};

const THREE_PHASE: &str = r#","three_phase":true"#;
const PAXOS: &str = r#","acceptors":["x","y","z"]"#;
const TXN: &str = "transaction/t";
const PARTICIPANTS: [&str; 2] = ["account/a", "account/b"];
const ACCEPTORS: [&str; 3] = ["acceptor/x", "acceptor/y", "acceptor/z"];

/// Messages are delivered automatically. Alarms fire only when the test fires them.
fn bank() -> Bank {
    let mut bank = Bank::with_auto_delivery(Preset::Repaired);
    [TXN, PARTICIPANTS[0], PARTICIPANTS[1]].iter().for_each(|node| bank.suppress_alarm(node));
    bank
}

fn run(bank: &mut Bank, extra_fields: &str) -> Ticket {
    let run = bank.run_with("t", "a-30 b+30", extra_fields);
    bank.world.advance(1_000);
    run
}

/// Fires a participant's alarm twice: first it inquires, then it starts the termination protocol.
fn time_out_participant(bank: &mut Bank, account: &str) {
    for _ in 0..2 {
        bank.fire_alarm(account);
        bank.world.advance(1_000);
    }
}

/// Restarts a node and fires its alarm, which starts recovery.
fn recover(bank: &mut Bank, node: &str) {
    bank.control(node, Control::Restart);
    bank.world.advance(1_000);
    bank.fire_alarm(node);
    bank.world.advance(1_000);
}

fn assert_final_state(bank: &Bank, phase: &str, holds: &str, balances: [i64; 3]) {
    assert_eq!((bank.phase("t"), bank.holds("t")), (phase, [holds, holds]));
    assert_eq!((bank.balances(), bank.violations()), (balances, Vec::new()));
}

#[test]
fn both_protocols_commit_and_abort_without_faults() {
    for extra_fields in [THREE_PHASE, PAXOS] {
        let mut bank = bank();
        let first = run(&mut bank, extra_fields);
        assert_eq!(bank.outcome(first), "committed", "{extra_fields}");
        assert_final_state(&bank, "done_commit", "committed", [70, 130, 100]);
        let overdraft = bank.run_with("t2", "a-71 b+71", extra_fields);
        bank.world.advance(1_000);
        assert_eq!(bank.outcome(overdraft), "aborted", "{extra_fields}");
        assert_eq!((bank.phase("t2"), bank.balances()), ("done_abort", [70, 130, 100]));
        assert_eq!(bank.violations(), []);
        let retry = run(&mut bank, "");
        assert_eq!(bank.outcome(retry), "committed", "a retry may omit the protocol");
    }
    let mut bank = bank();
    run(&mut bank, THREE_PHASE);
    let other = run(&mut bank, PAXOS);
    assert_eq!(bank.outcome(other), "conflict");
}

// ---- three-phase commit ----------------------------------------------------------------

#[test]
fn three_phase_participants_agree_after_a_coordinator_crash() {
    let cases = [
        (CrashPoint::AfterNthVote, "aborted", [100, 100, 100], "done_abort"),
        (CrashPoint::BeforeDecision, "committed", [70, 130, 100], "done_commit"),
        (CrashPoint::AfterDecision, "committed", [70, 130, 100], "done_commit"),
    ];
    for (at, holds, balances, phase) in cases {
        let mut bank = bank();
        bank.crash(TXN, at, true);
        run(&mut bank, THREE_PHASE);
        assert_eq!(bank.holds("t"), ["prepared", "prepared"]);
        PARTICIPANTS.iter().for_each(|account| time_out_participant(&mut bank, account));
        assert_eq!((bank.holds("t"), bank.balances()), ([holds, holds], balances), "{at:?}");
        recover(&mut bank, TXN);
        assert_final_state(&bank, phase, holds, balances);
    }
}

/// Runs 3PC until `a` has received PRECOMMIT and the PRECOMMIT to `b` is lost.
fn precommitted_at_a_only() -> Bank {
    let mut bank = bank();
    bank.world.set_delivery(DeliveryMode::Manual);
    run(&mut bank, THREE_PHASE);
    bank.deliver(&["t > a: PREPARE -$30", "t > b: PREPARE +$30", "a > t: YES", "b > t: YES"]);
    bank.deliver(&["t > a: PRECOMMIT"]);
    bank.lose("t > b: PRECOMMIT");
    bank
}

#[test]
fn three_phase_participant_learns_the_outcome_from_a_peer() {
    let mut bank = precommitted_at_a_only();
    bank.crash(TXN, CrashPoint::Now, true);
    bank.world.set_delivery(DeliveryMode::Auto);
    time_out_participant(&mut bank, "account/b");
    assert_eq!(bank.holds("t"), ["prepared", "committed"]);
    // `a` crashes after voting. The others may have decided meanwhile, so it only inquires.
    bank.crash("account/a", CrashPoint::Now, false);
    bank.fire_alarm("account/a");
    bank.world.advance(1_000);
    assert_eq!(bank.holds("t"), ["committed", "committed"]);
    recover(&mut bank, TXN);
    assert_final_state(&bank, "done_commit", "committed", [70, 130, 100]);
}

#[test]
fn three_phase_commit_violates_agreement_under_a_partition() {
    let mut bank = precommitted_at_a_only();
    // The coordinator assumes that `b` has crashed, and `b` assumes that all the others have.
    bank.deliver(&["a > t: ACK precommit"]);
    bank.fire_alarm(TXN);
    bank.deliver(&["t > a: COMMIT", "a > t: ACK commit · applied"]);
    bank.lose("t > b: COMMIT");
    bank.fire_alarm("account/b");
    bank.lose("b > t: INQUIRE");
    bank.lose("b > a: STATE?");
    bank.fire_alarm("account/b");
    assert_eq!((bank.holds("t"), bank.balances()), (["committed", "aborted"], [70, 100, 100]));
    assert_eq!(bank.violations(), [Invariant::Agreement, Invariant::MoneyConserved]);
}

// ---- Paxos Commit ----------------------------------------------------------------------

#[test]
fn paxos_participants_commit_while_the_coordinator_is_down() {
    for (failed_acceptor, at) in [
        (None, CrashPoint::BeforeDecision),
        (None, CrashPoint::AfterDecision),
        (Some(ACCEPTORS[1]), CrashPoint::BeforeDecision),
    ] {
        let mut bank = bank();
        bank.crash(TXN, at, true);
        run(&mut bank, PAXOS);
        if let Some(acceptor) = failed_acceptor {
            bank.crash(acceptor, CrashPoint::Now, true);
        }
        assert_eq!(bank.holds("t"), ["prepared", "prepared"]);
        PARTICIPANTS.iter().for_each(|account| time_out_participant(&mut bank, account));
        assert_eq!(
            (bank.holds("t"), bank.balances()),
            (["committed"; 2], [70, 130, 100]),
            "{at:?}"
        );
        recover(&mut bank, TXN);
        assert_final_state(&bank, "done_commit", "committed", [70, 130, 100]);
    }
}

#[test]
fn paxos_coordinator_recovers_votes_from_the_acceptors() {
    let mut bank = bank();
    bank.crash(TXN, CrashPoint::BeforeDecision, true);
    run(&mut bank, PAXOS);
    recover(&mut bank, TXN);
    assert_final_state(&bank, "done_commit", "committed", [70, 130, 100]);
}

#[test]
fn paxos_participants_block_without_a_majority_of_acceptors() {
    let mut bank = bank();
    bank.crash(TXN, CrashPoint::BeforeDecision, true);
    run(&mut bank, PAXOS);
    ACCEPTORS[1..].iter().for_each(|acceptor| bank.crash(acceptor, CrashPoint::Now, true));
    PARTICIPANTS.iter().for_each(|account| time_out_participant(&mut bank, account));
    assert_eq!(bank.holds("t"), ["prepared", "prepared"]);
    bank.control(ACCEPTORS[2], Control::Restart);
    PARTICIPANTS.iter().for_each(|account| time_out_participant(&mut bank, account));
    assert_eq!(bank.holds("t"), ["committed", "committed"]);
}

#[test]
fn paxos_acceptors_reject_a_vote_after_a_higher_ballot() {
    let mut bank = bank();
    bank.world.set_delivery(DeliveryMode::Manual);
    run(&mut bank, PAXOS);
    bank.deliver(&["t > a: PREPARE -$30"]);
    for acceptor in ["x", "y", "z"] {
        bank.deliver(&[&format!("a > {acceptor}: ACCEPT a yes")]);
    }
    bank.crash(TXN, CrashPoint::Now, true);
    time_out_participant(&mut bank, "account/a");
    bank.deliver(&["a > x: BALLOT 18", "x > a: PROMISE · a yes"]);
    bank.deliver(&["a > y: BALLOT 18", "y > a: PROMISE · a yes"]);
    // No acceptor in the majority has a vote from `b`, so the ballot fixes that vote as no.
    bank.deliver(&["a > x: ACCEPT a yes, b no · ballot 18", "x > a: ACCEPTED a yes, b no"]);
    bank.deliver(&["a > y: ACCEPT a yes, b no · ballot 18", "y > a: ACCEPTED a yes, b no"]);
    assert_eq!(bank.holds("t"), ["aborted", "-"]);
    // `b` then receives the delayed PREPARE and votes yes.
    bank.world.set_delivery(DeliveryMode::Auto);
    bank.control(TXN, Control::Restart);
    bank.world.advance(2_000);
    bank.fire_alarm(TXN);
    bank.world.advance(2_000);
    assert_eq!((bank.phase("t"), bank.holds("t")), ("done_abort", ["aborted", "aborted"]));
    assert!(bank.count(|kind| matches!(kind, TraceKind::BallotRefused { .. })) > 0);
    assert_eq!((bank.balances(), bank.violations()), ([100, 100, 100], Vec::new()));
}

#[test]
fn paxos_acceptors_decide_the_outcome_after_a_failed_prepare() {
    // `b` prepares and crashes before responding, so the coordinator sees only a failed call.
    let mut bank = bank();
    bank.crash("account/b", CrashPoint::AfterPersist, false);
    let run = run(&mut bank, PAXOS);
    let outcome = bank.outcome(run);
    bank.world.advance(5_000);
    PARTICIPANTS.iter().for_each(|account| time_out_participant(&mut bank, account));
    assert!(["committed", "aborted"].contains(&outcome.as_str()), "{outcome}");
    assert_eq!(bank.holds("t"), [outcome.as_str(); 2]);
    assert_eq!(bank.violations(), []);
}

#[test]
fn paxos_participant_does_not_vote_again_on_a_retry() {
    let mut bank = bank();
    let votes = |bank: &mut Bank, acceptor: &str| {
        let read = Request::ReadVotes(body(r#"{"transaction":"t"}"#));
        let ticket = bank.submit(acceptor, read);
        bank.world.advance(10);
        match bank.reply(ticket) {
            Reply::Acceptor(AcceptorReply::Kept { votes, .. }) => votes.len(),
            other => panic!("{other:?}"),
        }
    };
    run(&mut bank, PAXOS);
    assert_eq!(votes(&mut bank, "acceptor/x"), 2);
    let accepted = |bank: &Bank| bank.count(|kind| matches!(kind, TraceKind::VotesAccepted { .. }));
    let before = accepted(&bank);
    // The participants have finished. A second PREPARE could only produce a conflicting vote.
    bank.world.set_delivery(DeliveryMode::Manual);
    let second = bank.run_with("t", "a-30 b+30", PAXOS);
    bank.world.advance(1_000);
    assert_eq!((bank.outcome(second).as_str(), accepted(&bank)), ("committed", before));
}

/// Verifies the message counts in the lesson on consensus.
#[test]
fn each_protocol_sends_the_documented_number_of_messages() {
    for (extra_fields, n_messages) in [("", 8), (THREE_PHASE, 12), (PAXOS, 18)] {
        let mut bank = bank();
        run(&mut bank, extra_fields);
        assert_eq!(bank.phase("t"), "done_commit");
        assert_eq!(bank.count(|kind| matches!(kind, TraceKind::MessageSent { .. })), n_messages);
    }
}
