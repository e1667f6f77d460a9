//! What the rows say after particular faults.

use crate::playback::Snapshot;
use protocol::host::Envelope;
use protocol::rules::Preset;
use script::parse;

use crate::analysis::explain::caption;
use crate::analysis::narration::sentence_in_log;
use crate::diagram::layout::grid::tests::{all_rows, assert_in_order, check, visible_rows};
use crate::playback::Playback;
use crate::testing::test_logs::{TestLab, acquire, label, lesson, node, play, write};

const LEASE: &str = "clients A B C\nlease orders\nresource ledger other\nrules ledger guard=none\n";
const BANK: &str = "clients A\naccount alice bob\ntransaction t u\n\
    A open alice balance=100\nA open bob balance=100\n";

fn run(declarations: &str, lines: &str) -> Playback {
    let log = play(parse(&format!("{declarations}step one \"One\"\n{lines}")).unwrap(), "");
    (0..=log.len()).for_each(|cursor| check(&log, &log.snapshot_at(cursor), lines));
    log
}

fn rows(log: &Playback) -> Vec<String> {
    all_rows(log, &log.snapshot_at(log.len())).into_iter().map(|entry| entry.text).collect()
}

#[test]
fn a_forced_release_shows_how_the_holder_lost_its_lease() {
    let log = run(
        LEASE,
        "A acquire orders ttl=1h\nA write ledger balance=100\nA read ledger balance\n\
         B force-release orders token=1 reason=\"stuck\"\nC acquire orders ttl=1h\n\
         C write ledger balance=120\nA write ledger balance=95",
    );
    let visible = visible_rows(&log, &log.snapshot_at(log.len()));
    assert_in_order(
        &visible,
        &["B to orders: force release", "orders: A loses the lease", "ledger: C's"],
    );
}

#[test]
fn a_failed_renewal_and_the_expiry_are_shown_and_a_later_pause_is_not_blamed() {
    let log = run(
        LEASE,
        "A acquire orders ttl=1s\nA write ledger balance=100\nA read ledger balance\n\
         unreachable orders renew times=1\nA renew orders ttl=1s\nwait until orders expires\n\
         B acquire orders ttl=1h\nB write ledger balance=120\npause A\nresume A\n\
         A write ledger balance=95",
    );
    let visible = visible_rows(&log, &log.snapshot_at(log.len()));
    let renewal = "A to orders: renew · token 1 fails: unreachable";
    assert_in_order(&visible, &[renewal, "orders: A's lease expires after 1 s", "A: pauses"]);
    assert!(!caption::of_events(&log, log.names(), 0..log.len()).unwrap().contains("pause"));
}

#[test]
fn a_delayed_request_shows_its_departure_and_its_arrival() {
    let log =
        run(LEASE, "A acquire orders ttl=1h\ndelay request from A 2s\nA write ledger balance=5");
    let write = "write $5 · token 1";
    assert_in_order(
        &rows(&log),
        &[&format!("A to ledger: {write} sent"), "2 s later", "A to ledger: late write"],
    );
}

#[test]
fn a_duplicated_request_arrives_twice() {
    let log =
        run(LEASE, "A acquire orders ttl=1h\nduplicate request from A\nA write ledger balance=5");
    assert_in_order(&rows(&log), &["A to ledger: write $5", "A to ledger: duplicate write $5"]);
}

#[test]
fn a_read_that_raises_the_fence_is_one_request() {
    let setup = "clients A\nlease orders\nresource ledger\nrules ledger repaired fence_reads=on\n";
    let rows = rows(&run(setup, "A acquire orders ttl=1h\nA read ledger balance"));
    let reads: Vec<_> = rows.iter().filter(|row| row.contains("read")).collect();
    assert_eq!(reads, ["A to Ledger: read: balance is not set; fence rises to 1"]);
}

#[test]
fn a_held_message_that_is_overtaken_shows_its_departure() {
    let log = lesson("two-accounts-one-decision", "no-tombstone");
    let expected = [
        "Coordinator 2 to Bob: PREPARE -$20 sent",
        "Coordinator 2: logs ABORT",
        "Coordinator 2 to Bob: late PREPARE",
        "Bob to Coordinator 2: NO",
    ];
    assert_in_order(&rows(&log), &expected);
}

#[test]
fn each_copy_of_a_held_message_has_its_own_row() {
    let log =
        run(BANK, "hold t commit to=bob\nA run t alice-5 bob+5\nduplicate waiting t commit to=bob");
    let rows = super::rows(&log, &log.snapshot_at(log.len()), 0);
    let mut numbers: Vec<_> = rows.iter().filter_map(super::Row::held).collect();
    numbers.dedup();
    assert_eq!(numbers.len(), 2);
}

#[test]
fn forgetting_withdraws_a_held_message() {
    let log = run(BANK, "hold t prepare to=alice\nA run t alice-5 bob+5\nwait 1s\nA forget t");
    assert_in_order(&rows(&log), &["Coordinator to Alice: PREPARE -$5 · epoch 1 is withdrawn"]);
    let dropped = log.events().position(|event| event.kind.tag() == "message_dropped").unwrap();
    assert!(
        sentence_in_log(&log, log.names(), dropped)
            .starts_with("Forgetting the transaction withdraws")
    );
}

#[test]
fn inquiries_merge_and_never_push_out_the_crash() {
    let log = run(BANK, "crash t at after_decision and stay down\nA run t alice-5 bob+5\nwait 60s");
    let visible = visible_rows(&log, &log.snapshot_at(log.len()));
    assert_in_order(
        &visible,
        &["Coordinator to Alice: PREPARE", "Coordinator: logs COMMIT", "Coordinator: crashes"],
    );
    let inquiries: Vec<_> = visible.iter().filter(|row| row.contains("INQUIRE")).collect();
    assert!(inquiries.len() == 2 && inquiries.iter().all(|row| row.contains('×')), "{visible:#?}");
}

#[test]
fn an_outcome_leaves_a_coordinator_before_its_crash() {
    let log = run(
        BANK,
        "crash t at after_nth_ack n=1 and stay down\nstart A run t alice-5 bob+5\nwait 1s\nfinish A",
    );
    assert_in_order(
        &rows(&log),
        &["Coordinator: logs COMMIT", "Coordinator to A: committed", "Coordinator: crashes"],
    );
}

#[test]
fn a_server_restarts_before_it_grants_a_lock() {
    let log = run("clients A\nserver one two three\n", "crash two\nA redlock ttl=1h");
    assert_in_order(&rows(&log), &["two: crashes", "two: restarts", "A to one, two, three: lock"]);
}

#[test]
fn inquiries_take_one_row_per_participant_across_steps_and_other_traffic() {
    let log = run(
        BANK,
        "crash t at after_decision and stay down\nA run t alice-5 bob+5\nwait 9s\n\
         step two \"Two\"\nwait 9s\nA run u alice-5 bob+5\nwait 60s",
    );
    let rows = rows(&log);
    assert_eq!(rows.iter().filter(|row| row.contains("INQUIRE")).count(), 2, "{rows:#?}");
}

#[test]
fn a_vote_travels_from_its_participant() {
    let rows = rows(&run(BANK, "A run t alice-5 bob+5"));
    let votes: Vec<_> = rows.iter().filter(|row| row.contains("YES")).collect();
    assert_eq!(votes, ["Alice to Coordinator: YES", "Bob to Coordinator: YES"]);
}

#[test]
fn compare_and_swap_shows_versions() {
    let log = run(
        "clients A B\nresource row\nrules row published guard=none check_version=on\n",
        "B write row balance=100\nA read row balance\nB write row balance=120\n\
         A write row balance=95 if=read",
    );
    let expected = [
        "A to row: read: $100 · version 1",
        "B to row: write $120: now version 2",
        "row to A: rejected: the version is now 2",
    ];
    assert_in_order(&rows(&log), &expected);
}

#[test]
fn a_step_without_events_keeps_the_rows_of_the_step_before() {
    let log = lesson("the-coordinator-dies", "decided");
    let visible = visible_rows(&log, &log.snapshot_at(log.len()));
    assert_in_order(
        &visible,
        &["Coordinator: crashes", "Coordinator: restarts", "Coordinator to Bob: COMMIT"],
    );
}

#[test]
fn a_partition_of_one_message_begins_when_it_stops_one() {
    let log = lesson("where-consensus-is-the-answer", "told");
    let expected = [
        "Coordinator to Bob: PREPARE",
        "Coordinator: logs PRECOMMIT",
        "Bob: partitioned",
        "Coordinator to Bob: PRECOMMIT fails",
    ];
    assert_in_order(&rows(&log), &expected);
}

#[test]
fn a_client_that_logs_nothing_has_arrows() {
    let mut lab = TestLab::new(Preset::Repaired);
    for (number, to, request) in
        [(1, "lease/orders", acquire("A", 5_000)), (2, "resource/ledger", write("balance", 5, 1))]
    {
        let envelope = Envelope {
            request: Some(label(&format!("A.1.{number}"))),
            is_untraced: true,
            ..Envelope::default()
        };
        lab.world.submit(&node(to), &envelope, request);
    }
    let log = Playback::from_events(Preset::Repaired, lab.world.log().to_vec());
    check(&log, &log.snapshot_at(log.len()), "untraced");
    assert_in_order(
        &rows(&log),
        &["A to orders: acquire: token 1", "A to ledger: write $5 · token 1"],
    );
}

#[test]
fn a_participant_that_votes_again_after_committing_is_not_labeled_in_doubt() {
    let log = lesson("the-decision-you-make-twice", "published");
    let rows = super::rows(&log, &log.snapshot_at(log.len()), 0);
    let alice = node("account/alice");
    let votes =
        rows.iter().filter(|row| row.is_accepted_prepare() && row.nodes().contains(&&alice));
    assert_eq!(votes.map(|row| row.begins_doubt).collect::<Vec<_>>(), [true, false]);
}

#[test]
fn a_participant_whose_state_is_hidden_is_not_labeled_in_doubt() {
    let log = lesson("the-decision-you-make-twice", "published");
    let (alice, mut snapshot) = (node("account/alice"), log.snapshot_at(log.len()));
    let is_labeled = |snapshot: &Snapshot| {
        let rows = super::rows(&log, snapshot, 0);
        rows.iter().any(|row| row.begins_doubt && row.nodes().contains(&&alice))
    };
    snapshot.emphasis.seen_by = Some(alice.clone());
    assert!(is_labeled(&snapshot));
    let rows = super::rows(&log, &snapshot, 0);
    let coordinator = rows.iter().find(|row| row.begins_doubt).map(|row| row.nodes()[0].clone());
    snapshot.emphasis.seen_by = coordinator;
    assert_ne!(snapshot.emphasis.seen_by, Some(alice.clone()));
    assert!(!is_labeled(&snapshot));
}

#[test]
fn a_long_setup_starts_out_of_view_and_never_shrinks() {
    let calls = "A acquire orders ttl=1h\nA write ledger balance=1\nA release orders\n".repeat(4);
    let log = run(&format!("{LEASE}{calls}"), "pause A");
    assert_eq!(visible_rows(&log, &log.snapshot_at(log.len())), ["A: pauses"]);
}

#[test]
fn the_end_of_a_batch_with_a_key_is_not_another_request() {
    let log = run(
        "clients A B\nshard s\n",
        "A work s key=k n=5 each_ms=100 op_id=a\nB work s key=k n=5 each_ms=100 op_id=b\nwait 2s",
    );
    let rows = rows(&log);
    assert_in_order(&rows, &["A to s", "B to s", "s: 5 done", "s: 5 done"]);
    assert!(!rows.concat().contains("duplicate"), "{rows:#?}");
}

#[test]
fn an_update_that_fails_shows_its_idempotency_key() {
    let text = "clients A\nshard s\ncrash s at before_persist\nA apply s n+=1 id=k7";
    let log = play(parse(text).unwrap(), "");
    let snapshot = log.snapshot_at(log.len());
    let rows = super::rows(&log, &snapshot, 0);
    let labels = (0..rows.len()).map(|position| super::labels::label(&rows, position, &snapshot));
    assert_eq!(labels.filter(|label| label.contains("ID k7")).count(), 1);
}

#[test]
fn a_request_that_timed_out_is_in_flight_until_it_arrives() {
    let header = "clients A\nprovider stripe\n";
    let held = "hold request from A\nA charge stripe amount=49\nA count stripe\n";
    let log = run(header, held);
    assert_in_order(
        &rows(&log),
        &["A to stripe: charge $49 times out, still in flight", "A to stripe: count"],
    );
    let last = log.snapshot_at(log.len());
    assert_eq!(crate::kinds::client::awaited(&last.clients[0], &last), None);
    let late = rows(&run(header, &format!("{held}deliver request from A")));
    let labels =
        ["charge $49 times out", "count", "late charge $49"].map(|it| format!("A to stripe: {it}"));
    assert_in_order(&late, &labels.each_ref().map(String::as_str));
    assert!(!late.concat().contains("in flight"), "{late:?}");
}

#[test]
fn a_held_duplicate_arrives_after_later_requests() {
    let header = "clients A\nresource db\n";
    let held = "hold duplicate from A\nA write db n=1\nA write db n=2\n";
    assert!(rows(&run(header, held)).concat().contains("in flight"));
    let late = rows(&run(header, &format!("{held}deliver request from A")));
    assert_in_order(&late, &["A to db: write n = 2", "A to db: late duplicate write n = 1"]);
}
