//! What the page says after particular chains of faults.

use lessons::lesson::Lesson;
use lessons::scenarios::{LEASE, TRANSFER, TWO_ELECTORS, TWO_TRANSFERS};
use protocol::invariant::Invariant;
use script::parse;
use script::sim_driver::block_on;

use super::run::Run;
use crate::analysis::explain::stake::standings;
use crate::playback::Tone;
use crate::testing::test_logs::COURSE;

const STALE: &str = "Write with a stale token";

/// An example as a user runs it after removing `time held`.
pub(super) fn on_real_time(example: &str) -> String {
    example.replace("time held\n", "")
}

pub(super) fn scenario(text: &str) -> Run {
    let script = parse(text).unwrap();
    Run::at(&script, "", script.steps.len(), 1)
}

/// A ledger that ignores idempotency keys, after its holder's first write.
const UNKEYED_LEDGER: &str = "clients A\nlease orders\nresource ledger\n\
    rules ledger published guard=claimed atomic_write=on\nstep one \"One\"\n\
    A acquire orders ttl=1h\nA claim ledger\nA write ledger balance=100 id=w1\n";

/// A lesson after its step with the ID `step`.
pub(super) fn lesson(slug: &str, variant: &str, step: &str) -> Run {
    let lesson = COURSE.lessons.iter().find(|lesson| lesson.entry.slug == slug).unwrap();
    let script = lesson.parse_script().unwrap();
    let position = script.steps_of(variant).position(|other| other.id == step).unwrap();
    Run::at(&script, variant, position + 1, 1)
}

#[test]
fn a_working_fence_keeps_every_deposit() {
    let mut run = scenario(&on_real_time(LEASE));
    for balance in [120, 140, 160] {
        run.choose(STALE).says(&format!("[ledger: stale write blocked: ${balance} is safe]"));
    }
    run.choose("Pause")
        .says("`balance = 180` to the ledger with token 8. B is paused, and doesn't know that it has lost the lease.");
    run.choose("Crash").says("its storage survives");
    run.choose("Restart").says("restarts from storage");
    run.choose(STALE).draws(&[
        "B to Lock service: acquire: token 7",
        "B: pauses",
        "Lock service: B's lease expires",
        "A: acquire token 8, read $160, write $180 (fence 8)",
        "B to Ledger: write $155 · token 7",
        "Ledger to B: rejected: token 7 < 8",
    ]);
    run.choose("Lose").says("[ledger: retry not applied twice]");
    assert_eq!(run.log.violations(), []);
}

/// A script without a model, whose ledger has this guard and ignores idempotency keys.
pub(super) fn after_first_deposit(guard: &str) -> String {
    format!(
        "time held\nclients A B\nlease job-lock\nresource ledger\nrules job-lock published\n\
         rules ledger published guard={guard} atomic_write=on\nstep one \"One\"\n\
         B acquire job-lock ttl=30s\nB write ledger balance=100\nB release job-lock"
    )
}

#[test]
fn each_lost_update_is_named_and_then_marked_as_earlier() {
    // The clients take their amounts from the step that has yet to run.
    let later = "\nstep two \"Two\"\nA write ledger balance=A.balance-5\nB write ledger balance=B.balance+20";
    let mut run = Run::at(&parse(&(after_first_deposit("none") + later)).unwrap(), "", 1, 1);
    let first = run.choose(STALE).says("so B's $20 is lost. The balance should be $115.");
    assert!(first.violated.contains(&Invariant::NoLostUpdate));
    run.choose(STALE).says(
        "The balance should be $130. $20 went missing earlier. [ledger: A's $5 debit is lost]",
    );
    let crash = run.choose("Crash the ledger").says("[ledger: $15 went missing earlier]");
    assert_eq!((crash.violated, &crash.snapshot.emphasis.consequences[0].lost), (vec![], &None));
}

#[test]
fn a_fence_that_is_turned_on_after_damage_gets_its_credit() {
    let mut run = scenario(&on_real_time(LEASE));
    run.enter("rules ledger guard=none");
    run.choose(STALE).says("[ledger: B's $20 is lost]");
    run.enter("rules ledger guard=at_least");
    let fixed =
        run.choose(STALE).says("$20 went missing earlier. [ledger: stale write blocked: $115");
    assert_eq!(fixed.violated, []);
}

#[test]
fn a_violation_that_leaves_the_balance_correct_is_no_damage() {
    for (mut run, title) in [
        (scenario(UNKEYED_LEDGER), "Lose a response"),
        (lesson("the-fencepost", "strict", "pause"), STALE),
    ] {
        let screen = run.choose(title).says("is correct.");
        assert_eq!(screen.snapshot.emphasis.consequences[0].tone, Tone::Warning);
        assert_eq!(screen.violated.len(), 1);
    }
}

#[test]
fn a_violation_from_the_lesson_is_not_blamed_on_a_fault() {
    let mut run = scenario(include_str!(
        "../../../../../../lessons/tests/scripts/unfenced-accounts/script.txt"
    ));
    for title in ["Pause B", "Pause A"] {
        let screen = run.choose(title);
        assert!(screen.violated.is_empty() && !screen.snapshot.emphasis.has_harm(), "{title}");
        let all = standings(&run.log, &screen.snapshot, &[Invariant::NoOlderEffect]);
        assert_eq!(all[0].list_line(), (Tone::Earlier, "stale write earlier".to_owned()));
    }
}

#[test]
fn a_reelected_leader_writes_with_a_new_token() {
    let mut run = scenario(&on_real_time(TWO_ELECTORS));
    run.choose("Pause leader A")
        .says("Client B writes `balance = 120` to the ledger with token 3.");
    run.choose("Pause leader B")
        .says("Client A writes `balance = 140` to the ledger with token 5.");
    let mut run = lesson("two-leaders", "kept", "leads");
    run.choose("Resume A").says("95");
    run.choose("Delete the Lease").says("There are now two leaders. [jobs: two leaders]");
    run.choose("Pause leader B")
        .says("Client A writes `balance = 110` to the ledger with token 4.");
}

#[test]
fn a_clock_jumps_only_at_a_server_that_has_the_lock() {
    let mut run = lesson("redlock", "jump", "taken");
    run.choose("Jump the clock of server `three`").says("[B: two holders]");
    let second = run
        .choose("Jump the clock of server `three`")
        .says("`three` jumped past the expiry of B's lock");
    second.draws(&["B: 3 of 5: has the lock", "three: clock is set", "A: 1 of 5: no quorum"]);
    assert_eq!(run.entry("Jump the clock of server `three`"), None);
}

#[test]
fn the_transfer_scenario_states_each_result() {
    let complete = "delivers the COMMIT in its log. Transfer `tx-1` is complete.";
    let both_stuck = "Alice and Bob voted yes, and can't commit or abort alone.";
    let bob_stuck = ". Bob voted yes, and can't commit or abort alone. [bob: $30 stuck in doubt]";
    let aborted =
        "decides ABORT, because it had logged no decision. Transfer `tx-1` moves no money.";
    let chains: [&[(&str, &str)]; 6] = [
        &[
            ("Crash the coordinator before it decides", both_stuck),
            ("Try to spend", "[alice: can't spend money in doubt]"),
            ("Restart", aborted),
        ],
        &[("Crash the coordinator before it tells", both_stuck), ("Restart", complete)],
        &[("Crash the coordinator before Bob", bob_stuck), ("Restart", complete)],
        &[
            ("Crash the coordinator before it tells", both_stuck),
            ("Crash the coordinator before Bob", ". Bob voted yes"),
        ],
        &[("Partition Bob", bob_stuck), ("Heal", complete)],
        &[("Bob votes no", "$100 is available. Transfer `tx-1` moves no money.")],
    ];
    for chain in chains {
        let mut run = scenario(TRANSFER);
        for (title, expected) in chain {
            run.choose(title).says(expected);
        }
        assert_eq!(run.log.violations(), []);
    }
}

#[test]
fn money_in_doubt_is_no_cause_of_a_no_vote_that_it_could_not_have_changed() {
    let mut run = lesson("two-accounts-one-decision", "repaired", "tell");
    run.enter("crash tx-1 at now and stay down");
    run.enter("delivery auto");
    run.enter("App run tx-3 bob-500 alice+500");
    let screen = run.screen(&Lesson::default(), None).unwrap().says("insufficient funds");
    assert!(
        !screen.caption.contains("he coordinator")
            && !screen.caption.contains("tx-1")
            && !screen.caption.contains("doubt"),
        "{}",
        screen.caption
    );
}

#[test]
fn a_rejection_during_the_setup_is_not_the_headline() {
    let screen = scenario(TWO_TRANSFERS).choose("Crash the coordinator before it tells");
    assert!(screen.caption.starts_with("Coordinator 3 crashes"), "{}", screen.text());
    screen.draws(&["Coordinator 3: logs COMMIT", "Coordinator 3: crashes"]);
}

#[test]
fn a_second_holder_from_the_setup_is_not_the_result_of_a_clock_jump() {
    let mut run = scenario(
        "clients A B\nserver x y z\nstep one \"One\"\nB redlock ttl=1h\n\
         clock x +2h\nclock y +2h\nclock z +2h",
    );
    let caption = run.choose("Jump").caption;
    assert_eq!(run.log.violations().len(), 1);
    assert!(caption.ends_with("B gets 1 of 3 locks: 2 servers have A's lock."), "{caption}");
}

#[test]
fn a_learned_outcome_shows_the_majority_that_accepted_it() {
    let screen = lesson("where-consensus-is-the-answer", "paxos", "same-cut")
        .choose("Restart the coordinator")
        .says("and learns COMMIT from a majority of acceptors");
    let accepted = ": ACCEPT: Alice, Bob voted yes · reaches 2 of 3";
    assert!(screen.rows.iter().any(|row| row.contains(accepted)));
    screen.draws(&["Coordinator: restarts", "Coordinator: learns COMMIT"]);
}

#[test]
fn a_partition_acts_on_the_transfer_on_screen() {
    let mut run = lesson("two-accounts-one-decision", "repaired", "tell");
    let screen = run.choose("Partition Bob").says("[bob: $30 stuck in doubt]");
    let balances = screen.snapshot.money().unwrap().accounts;
    assert_eq!(balances, [("alice".to_owned(), 70), ("bob".to_owned(), 100)]);
    run.choose("Heal").says("Transfer `tx-1` is complete.");
}

#[test]
fn a_client_retries_a_setup_request_whose_response_is_lost() {
    let mut run = scenario(&on_real_time(LEASE));
    run.enter("drop reply to A");
    run.enter("drop reply to B");
    run.choose(STALE).says("[ledger: stale write blocked: $120 is safe]");
}

#[test]
fn a_client_whose_read_fails_reads_again() {
    let mut run = scenario(&on_real_time(LEASE));
    run.choose("Lose a response");
    run.enter("unreachable ledger read times=1");
    run.choose("Lose a response").says("[ledger: retry not applied twice]");
    let count = |tag| run.log.events().filter(|event| event.kind.tag() == tag).count();
    assert_eq!((count("reply_failed"), count("lease_granted")), (1, 1));
}

#[test]
fn a_client_whose_read_fails_twice_does_not_write() {
    let mut run = scenario(&on_real_time(LEASE));
    run.choose("Lose a response");
    // The entry was planned before this fault.
    let entry = run.entry("Lose a response").unwrap();
    run.enter("unreachable ledger read times=2");
    let start = run.log.len();
    block_on(entry.run(&mut run.runner)).unwrap();
    run.read_log();
    assert!(run.log.slice(start..run.log.len()).all(|event| event.kind.tag() != "write_applied"));
    run.screen(&Lesson::default(), None)
        .unwrap()
        .says("The experiment has not reached its result.");
}

#[test]
fn a_saved_scenario_replays_with_the_same_verdict() {
    let mut run = scenario(TWO_TRANSFERS);
    run.runner.start_recording();
    let live = run.choose("Crash the coordinator before it tells");
    let replay = scenario(&run.runner.script().to_string());
    assert_eq!(replay.screen(&Lesson::default(), None).unwrap().text(), live.text());
}

#[test]
fn a_request_that_is_typed_after_a_stale_write_keeps_its_result() {
    let mut run = scenario(&on_real_time(LEASE));
    run.runner.start_recording();
    run.choose(STALE);
    let edited = scenario(&format!("{}  B read ledger balance", run.runner.script()));
    let caption = edited.screen(&Lesson::default(), None).unwrap().caption;
    assert!(caption.contains("is rejected") && !caption.contains("not reached"), "{caption}");
}

#[test]
fn an_experiment_that_names_no_outcome_still_has_a_caption() {
    let saved =
        format!("{}step experiment-1 \"Crash\"\n  crash ledger at now", on_real_time(LEASE));
    scenario(&saved).screen(&Lesson::default(), None).unwrap().says("The ledger crashes.");
}

#[test]
fn names_that_an_expression_cannot_contain_still_work() {
    let script = on_real_time(LEASE).replace("clients A B", "clients web-1 web-2");
    scenario(&script).choose(STALE).says("[ledger: stale write blocked: $120 is safe]");
}

#[test]
fn a_skip_by_hand_runs_the_watchdog_on_the_clock_that_the_step_shows() {
    for (step, keeps_lease) in [("own", false), ("stopwatch", true)] {
        let mut run = lesson("the-clock-jumps", "fenced", step);
        run.enter("clock A -3h");
        run.enter("wait 1min");
        assert_eq!(run.log.snapshot_at(run.log.len()).has_stale_holder(), !keeps_lease, "{step}");
    }
}

#[test]
fn a_resumed_leader_sends_its_write_to_a_ledger_that_is_down() {
    let mut run = lesson("two-leaders", "kept", "leads");
    run.enter("crash jobs at now and stay down");
    run.enter("crash ledger at now and stay down");
    run.choose("Resume A").says("is down");
}
