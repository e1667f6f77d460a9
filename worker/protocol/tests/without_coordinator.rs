//! Three-phase commit and Paxos Commit in the simulated lab, with every message in our hands: what
//! the accounts do when their coordinator is silent.
#![allow(unreachable_pub, dead_code, reason = "a test binary exports nothing")]

#[path = "two_phase/bank.rs"]
mod bank;

use bank::{Bank, body};
use protocol::control::Control;
use protocol::invariant::Invariant;
use protocol::object::{Reply, Request};
use protocol::rules::Preset;
use protocol::sim::Ticket;
use protocol::trace::{CrashPoint, DeliveryMode, TraceKind};
use protocol::transaction::acceptor::AcceptorReply;

const THREE_PHASE: &str = r#","three_phase":true"#;
const PAXOS: &str = r#","acceptors":["x","y","z"]"#;
const TXN: &str = "transaction/t";
const BOTH: [&str; 2] = ["account/a", "account/b"];
const ACCEPTORS: [&str; 3] = ["acceptor/x", "acceptor/y", "acceptor/z"];

/// Messages leave at once, and no alarm rings but by hand.
fn bank() -> Bank {
    let mut bank = Bank::opened(Preset::Repaired);
    [TXN, BOTH[0], BOTH[1]].iter().for_each(|node| bank.suppress(node));
    bank
}

fn run(bank: &mut Bank, more: &str) -> Ticket {
    let run = bank.run_by("t", "a-30 b+30", more);
    bank.world.advance(1_000);
    run
}

/// The account asks, hears nothing, and its patience ends.
fn ring_twice(bank: &mut Bank, account: &str) {
    for _ in 0..2 {
        bank.ring(account);
        bank.world.advance(1_000);
    }
}

fn come_back(bank: &mut Bank, node: &str) {
    bank.control(node, Control::Restart);
    bank.world.advance(1_000);
    bank.ring(node);
    bank.world.advance(1_000);
}

fn assert_ends(bank: &Bank, phase: &str, holds: &str, balances: [i64; 3]) {
    assert_eq!((bank.phase("t"), bank.holds("t")), (phase, [holds, holds]));
    assert_eq!((bank.balances(), bank.broken()), (balances, Vec::new()));
}

#[test]
fn both_commit_and_abort_when_nothing_fails() {
    for more in [THREE_PHASE, PAXOS] {
        let mut bank = bank();
        let first = run(&mut bank, more);
        assert_eq!(bank.told(first), "committed", "{more}");
        assert_ends(&bank, "done_commit", "committed", [70, 130, 100]);
        let too_much = bank.run_by("t2", "a-71 b+71", more);
        bank.world.advance(1_000);
        assert_eq!(bank.told(too_much), "aborted", "{more}");
        assert_eq!((bank.phase("t2"), bank.balances()), ("done_abort", [70, 130, 100]));
        assert_eq!(bank.broken(), []);
        let again = run(&mut bank, "");
        assert_eq!(bank.told(again), "committed", "whoever asks again need not say how");
    }
    let mut bank = bank();
    run(&mut bank, THREE_PHASE);
    let other = run(&mut bank, PAXOS);
    assert_eq!(bank.told(other), "conflict");
}

// ---- three-phase commit ----------------------------------------------------------------

#[test]
fn in_three_phases_the_accounts_end_it_alike_when_the_coordinator_crashes() {
    let moments = [
        (CrashPoint::AfterNthVote, "aborted", [100, 100, 100], "done_abort"),
        (CrashPoint::BeforeDecision, "committed", [70, 130, 100], "done_commit"),
        (CrashPoint::AfterDecision, "committed", [70, 130, 100], "done_commit"),
    ];
    for (at, holds, balances, phase) in moments {
        let mut bank = bank();
        bank.crash(TXN, at, true);
        run(&mut bank, THREE_PHASE);
        assert_eq!(bank.holds("t"), ["prepared", "prepared"]);
        BOTH.iter().for_each(|account| ring_twice(&mut bank, account));
        assert_eq!((bank.holds("t"), bank.balances()), ([holds, holds], balances), "{at:?}");
        come_back(&mut bank, TXN);
        assert_ends(&bank, phase, holds, balances);
    }
}

/// `a` knows that both have said yes, `b` does not, and the coordinator is gone.
fn one_knows() -> Bank {
    let mut bank = bank();
    bank.world.set_delivery(DeliveryMode::Manual);
    run(&mut bank, THREE_PHASE);
    bank.deliver(&["t > a: PREPARE -$30", "t > b: PREPARE +$30", "a > t: YES", "b > t: YES"]);
    bank.deliver(&["t > a: PRECOMMIT"]);
    bank.lose("t > b: PRECOMMIT");
    bank
}

#[test]
fn in_three_phases_whoever_does_not_know_asks_whoever_does() {
    let mut bank = one_knows();
    bank.crash(TXN, CrashPoint::Now, true);
    bank.world.set_delivery(DeliveryMode::Auto);
    ring_twice(&mut bank, "account/b");
    assert_eq!(bank.holds("t"), ["prepared", "committed"]);
    // It has crashed since its vote: the others may have decided, so it asks and no more.
    bank.crash("account/a", CrashPoint::Now, false);
    bank.ring("account/a");
    bank.world.advance(1_000);
    assert_eq!(bank.holds("t"), ["committed", "committed"]);
    come_back(&mut bank, TXN);
    assert_ends(&bank, "done_commit", "committed", [70, 130, 100]);
}

#[test]
fn in_three_phases_a_line_that_is_cut_splits_the_transfer() {
    let mut bank = one_knows();
    // The coordinator takes the silence of `b` for a crash, and `b` that of everybody else.
    bank.deliver(&["a > t: ACK precommit"]);
    bank.ring(TXN);
    bank.deliver(&["t > a: COMMIT", "a > t: ACK commit · applied"]);
    bank.lose("t > b: COMMIT");
    bank.ring("account/b");
    bank.lose("b > t: INQUIRE");
    bank.lose("b > a: STATE?");
    bank.ring("account/b");
    assert_eq!((bank.holds("t"), bank.balances()), (["committed", "aborted"], [70, 100, 100]));
    assert_eq!(bank.broken(), [Invariant::Agreement, Invariant::MoneyConserved]);
}

// ---- Paxos Commit ----------------------------------------------------------------------

#[test]
fn with_acceptors_the_accounts_end_it_while_the_coordinator_is_gone() {
    for (gone, at) in [
        (None, CrashPoint::BeforeDecision),
        (None, CrashPoint::AfterDecision),
        (Some(ACCEPTORS[1]), CrashPoint::BeforeDecision),
    ] {
        let mut bank = bank();
        bank.crash(TXN, at, true);
        run(&mut bank, PAXOS);
        if let Some(acceptor) = gone {
            bank.crash(acceptor, CrashPoint::Now, true);
        }
        assert_eq!(bank.holds("t"), ["prepared", "prepared"]);
        BOTH.iter().for_each(|account| ring_twice(&mut bank, account));
        assert_eq!(
            (bank.holds("t"), bank.balances()),
            (["committed"; 2], [70, 130, 100]),
            "{at:?}"
        );
        come_back(&mut bank, TXN);
        assert_ends(&bank, "done_commit", "committed", [70, 130, 100]);
    }
}

#[test]
fn with_acceptors_a_coordinator_that_has_lost_its_votes_finds_them() {
    let mut bank = bank();
    bank.crash(TXN, CrashPoint::BeforeDecision, true);
    run(&mut bank, PAXOS);
    come_back(&mut bank, TXN);
    assert_ends(&bank, "done_commit", "committed", [70, 130, 100]);
}

#[test]
fn without_a_majority_of_acceptors_nobody_guesses() {
    let mut bank = bank();
    bank.crash(TXN, CrashPoint::BeforeDecision, true);
    run(&mut bank, PAXOS);
    ACCEPTORS[1..].iter().for_each(|acceptor| bank.crash(acceptor, CrashPoint::Now, true));
    BOTH.iter().for_each(|account| ring_twice(&mut bank, account));
    assert_eq!(bank.holds("t"), ["prepared", "prepared"]);
    bank.control(ACCEPTORS[2], Control::Restart);
    BOTH.iter().for_each(|account| ring_twice(&mut bank, account));
    assert_eq!(bank.holds("t"), ["committed", "committed"]);
}

#[test]
fn a_vote_that_comes_after_a_ballot_is_too_late() {
    let mut bank = bank();
    bank.world.set_delivery(DeliveryMode::Manual);
    run(&mut bank, PAXOS);
    bank.deliver(&["t > a: PREPARE -$30"]);
    for acceptor in ["x", "y", "z"] {
        bank.deliver(&[&format!("a > {acceptor}: ACCEPT a yes")]);
    }
    bank.crash(TXN, CrashPoint::Now, true);
    ring_twice(&mut bank, "account/a");
    bank.deliver(&["a > x: BALLOT 18", "x > a: PROMISE · a yes"]);
    bank.deliver(&["a > y: BALLOT 18", "y > a: PROMISE · a yes"]);
    // Nobody has heard of `b`, so its vote is No from here on.
    bank.deliver(&["a > x: ACCEPT a yes, b no · ballot 18", "x > a: ACCEPTED a yes, b no"]);
    bank.deliver(&["a > y: ACCEPT a yes, b no · ballot 18", "y > a: ACCEPTED a yes, b no"]);
    assert_eq!(bank.holds("t"), ["aborted", "-"]);
    // Its prepare still comes, and it says yes.
    bank.world.set_delivery(DeliveryMode::Auto);
    bank.control(TXN, Control::Restart);
    bank.world.advance(2_000);
    bank.ring(TXN);
    bank.world.advance(2_000);
    assert_eq!((bank.phase("t"), bank.holds("t")), ("done_abort", ["aborted", "aborted"]));
    assert!(bank.count(|kind| matches!(kind, TraceKind::BallotRefused { .. })) > 0);
    assert_eq!((bank.balances(), bank.broken()), ([100, 100, 100], Vec::new()));
}

#[test]
fn a_prepare_that_fails_leaves_the_outcome_to_the_acceptors() {
    // The account does its part and the answer is lost: to the coordinator it was never asked.
    let mut bank = bank();
    bank.crash("account/b", CrashPoint::AfterPersist, false);
    let run = run(&mut bank, PAXOS);
    let outcome = bank.told(run);
    bank.world.advance(5_000);
    BOTH.iter().for_each(|account| ring_twice(&mut bank, account));
    assert!(["committed", "aborted"].contains(&outcome.as_str()), "{outcome}");
    assert_eq!(bank.holds("t"), [outcome.as_str(); 2]);
    assert_eq!(bank.broken(), []);
}

#[test]
fn an_account_votes_once() {
    let mut bank = bank();
    let votes = |bank: &mut Bank, acceptor: &str| {
        let read = Request::ReadVotes(body(r#"{"transaction":"t"}"#));
        let asked = bank.ask(acceptor, read);
        bank.world.advance(10);
        match bank.reply(asked) {
            Reply::Acceptor(AcceptorReply::Kept { votes, .. }) => votes.len(),
            other => panic!("{other:?}"),
        }
    };
    run(&mut bank, PAXOS);
    assert_eq!(votes(&mut bank, "acceptor/x"), 2);
    let accepted = |bank: &Bank| bank.count(|kind| matches!(kind, TraceKind::VotesAccepted { .. }));
    let before = accepted(&bank);
    // Its part is done: asked again, it could only say what it has not voted.
    bank.world.set_delivery(DeliveryMode::Manual);
    let second = bank.run_by("t", "a-30 b+30", PAXOS);
    bank.world.advance(1_000);
    assert_eq!((bank.told(second).as_str(), accepted(&bank)), ("committed", before));
}

/// The figures of the lesson about consensus.
#[test]
fn what_a_transfer_between_two_accounts_costs_in_messages() {
    for (more, n_messages) in [("", 8), (THREE_PHASE, 12), (PAXOS, 18)] {
        let mut bank = bank();
        run(&mut bank, more);
        assert_eq!(bank.phase("t"), "done_commit");
        assert_eq!(bank.count(|kind| matches!(kind, TraceKind::MessageSent { .. })), n_messages);
    }
}
