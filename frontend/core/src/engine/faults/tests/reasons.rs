//! Checks that a caption names the rule, the fault or the state that decided its outcome.

use lessons::lesson::Lesson;
use lessons::scenarios::{LEASE, TRANSFER};

use super::verdicts::on_real_time;
use super::verdicts::{after_first_deposit, lesson, scenario};
use crate::analysis::explain::caption;
use crate::analysis::narration::sentence;
use crate::testing::test_logs;

#[test]
fn a_vote_says_whether_the_money_was_reserved() {
    for (crash, debt) in [("tells", "owes a committed"), ("decides", "has promised")] {
        let mut run = lesson("the-fence-of-a-coordinator", "published", "second");
        run.choose(&format!("Crash the coordinator before it {crash}"));
        run.choose("Try to spend Alice's promised $30")
            .says("because the earlier yes vote reserved nothing.")
            .says(&format!("so Alice has $0 but {debt} $30."));
    }
    let mut run = scenario(TRANSFER);
    run.choose("Crash the coordinator before it tells");
    run.choose("Try to spend Alice's reserved $30").says("because $30 of $100 is reserved.");
}

#[test]
fn a_retry_that_is_applied_again_says_that_keys_are_ignored() {
    for mut run in [
        scenario(&after_first_deposit("at_least")),
        lesson("one-name-one-writer", "published", "two-maps"),
    ] {
        run.choose("Lose a response").says("ignores idempotency keys, so it");
    }
}

#[test]
fn a_violation_names_the_missing_safeguard() {
    for (slug, variant, expected) in [
        ("the-fence", "per-key", "has a separate fence for each key"),
        ("the-fencepost", "strict", "doesn't raise its fence on a read"),
        ("the-lease", "forgotten", "doesn't keep its token counter"),
        ("unfenced-accounts", "bare", "checks no fencing tokens"),
        ("overdraft-by-two-honest-votes", "published", "reserves nothing for a yes vote"),
    ] {
        let log = test_logs::lesson(slug, variant);
        let verdict = log.verdict_on(0..log.len());
        let captions = verdict
            .findings()
            .filter_map(|it| caption::of_events(&log, log.names(), it.index..it.index + 1));
        let captions: String = captions.collect();
        assert!(captions.contains(expected), "{slug}: {captions}");
    }
}

#[test]
fn a_stale_write_says_how_it_passed_the_fence() {
    let (newer, stale) = ("B write ledger n=2 token=2", "A write ledger n=1 token=1");
    for (commands, expected) in [
        (format!("rules ledger guard=none\n{newer}\n{stale}"), "checks no fencing tokens"),
        (format!("{newer}\ncrash ledger and lose storage\n{stale}"), "lost its high-water mark"),
        (
            format!("slow ledger write 2s from=A\nstart {stale}\nwait 100ms\n{newer}\nfinish A"),
            "in separate steps",
        ),
    ] {
        let head = "clients A B\nlease orders\nresource ledger\nrules ledger published";
        let log = scenario(&format!("{head}\nstep one \"One\"\n{commands}")).log;
        let caption = caption::of_events(&log, log.names(), 0..log.len()).unwrap();
        assert!(caption.contains(expected), "{caption}");
    }
}

#[test]
fn a_participant_that_stays_in_doubt_has_a_reason() {
    lesson("where-consensus-is-the-answer", "paxos", "majority")
        .choose("Let Bob time out")
        .says("Bob is still in doubt, because a partition blocks incoming messages.");
    let mut run = lesson("the-fence-of-a-coordinator", "published", "second");
    run.choose("Crash the coordinator before it tells");
    run.choose("Restart").says("because the coordinator has no alarm");
}

#[test]
fn a_restart_says_whether_the_storage_survived() {
    let mut run = scenario(&on_real_time(LEASE));
    for (crash, expected) in
        [("and lose storage", "with empty storage"), ("at now", "from storage")]
    {
        run.enter(&format!("crash ledger {crash} and stay down"));
        assert!(run.entry("Restart").unwrap().description.contains(expected));
        run.choose("Restart").says(expected);
        run.enter(&format!("crash ledger {crash} and stay down"));
        run.enter("restart ledger");
        run.screen(&Lesson::default(), None).unwrap().says(expected);
    }
    // An event alone does not show what the crash before it erased.
    assert!(
        run.log.events().all(|event| !sentence(event, run.log.names()).contains("from storage"))
    );
}

#[test]
fn a_single_lock_server_is_no_majority() {
    let mut run = scenario("clients A B\nserver redis\nstep one \"One\"\nA redlock ttl=1h");
    run.choose("Jump").says("Client B got the lock before client A's TTL had expired.");
    run.enter("A redlock ttl=1h");
    let transcript: String = run.log.events().map(|it| sentence(it, run.log.names())).collect();
    assert!(!transcript.contains("majority") && !transcript.contains("of 1"), "{transcript}");
}

#[test]
fn a_missed_majority_says_whose_locks_were_in_the_way() {
    let mut run = lesson("redlock", "jump", "taken");
    run.choose("Jump");
    run.choose("Jump")
        .says("1 of 5 locks: 2 servers have A's own earlier lock, and 2 servers don't respond.");
}
