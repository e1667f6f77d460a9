//! The explanations of failed attacks, and of attacks that a fix stops.

use std::collections::BTreeSet;

use model_checker::challenge::{Attempt, MOVES_MAX, SLUGS};

use super::random::play;
use super::support::{attempt, ids};
use super::verdicts::EXPECTED;
use crate::draw::Rng;

#[test]
fn every_random_losing_run_ends_with_a_reason_from_that_run() {
    let mut rng = Rng::new(67);
    for slug in SLUGS {
        let mut reasons = BTreeSet::new();
        for _ in 0..150 {
            let views = play(slug, None, &mut rng, MOVES_MAX as u64);
            let mut misses =
                views.iter().filter_map(|view| attempt(slug, None, &view.moves).miss());
            let (ending, last) = (misses.find(|miss| miss.has_ended), views.last().unwrap());
            assert_eq!(ending.is_none(), last.is_won, "{slug}: {:?}", last.moves);
            assert!(last.moves.len() < MOVES_MAX, "{slug} never ends: {:?}", last.moves);
            reasons.extend(ending.map(|miss| miss.reason));
        }
        assert!(reasons.len() >= 3, "{slug}: {reasons:?}");
    }
}

#[test]
fn a_reason_names_what_prevented_the_goal() {
    let commit = "prepare-alice.prepare-bob.commit-alice.commit-bob";
    let stale = "prepare-bob.fail-prepare-alice.retry.prepare-alice-2.abort-alice.prepare-bob-2.\
                 commit-alice-2.commit-bob-2.abort-bob";
    for (slug, moves, has_ended, reason) in [
        ("lose-an-update", "a.a.a.b.b.b.b", true, "B read the balance after A's write"),
        ("lose-an-update", "a.expire.b.b.a.b", false, "A's $5 charge is lost, but B's"),
        ("lose-an-update", &"b.".repeat(MOVES_MAX), true, "the limit of 60 moves"),
        (
            "get-past-the-fence",
            "a.a.expire.b.b.b.b.a",
            true,
            "B's write had already carried token 2",
        ),
        ("renew-your-way-in", "a.a.expire.b.b.b.a.b", true, "because B still held the lease"),
        ("reuse-a-token", "a.a.expire.a.b.b.b.b.c.c.c.c", true, "A's late release did nothing"),
        ("charge-twice", "a.a.drop-a.a.a.b.b.b.b", true, "it accepted A's retry"),
        ("freeze-the-money", "prepare-alice.prepare-bob.crash", false, "never logged COMMIT"),
        ("strand-a-reservation", commit, true, "Both votes arrived before the timeout"),
        ("print-money", stale, true, "Alice stored 2 and rejected epoch 1"),
        ("decide-twice", commit, true, "COMMIT was the only decision"),
    ] {
        let miss = attempt(slug, None, &ids(moves)).miss().expect(moves);
        assert!(miss.has_ended == has_ended && miss.reason.contains(reason), "{moves}: {miss:?}");
    }
}

#[test]
fn a_dead_end_is_not_yet_a_miss() {
    let dead_end = attempt("lose-an-update", None, &ids("a.a"));
    assert_eq!((dead_end.advice().win, dead_end.miss()), (None, None));
}

#[test]
fn the_right_fix_stops_each_attack_at_a_rejection() {
    let mut rng = Rng::new(67);
    for (slug, _, fix) in EXPECTED {
        for n_random in (0..8).cycle().take(24) {
            let mut attack = play(slug, None, &mut rng, n_random).pop().unwrap().moves;
            attack.truncate(attempt(slug, None, &attack).advice().last_winnable.unwrap());
            attack.extend(attempt(slug, None, &attack).advice().win.unwrap());
            let adapted = Attempt::adapted(slug, fix, &attack).unwrap();
            let stop = adapted.stopped_at().map(|index| adapted.view().replay.steps.remove(index));
            // No fix prevents blocking.
            assert_eq!(stop.is_none(), slug == "freeze-the-money", "{slug}: {attack:?}");
            let label = ["reject", "no effect", "recognizes", "votes no", "doesn't start"];
            let is_rejection = |text: &str| label.iter().any(|word| text.contains(word));
            assert!(
                stop.iter().all(|step| is_rejection(&step.description)),
                "{attack:?}: {stop:?}"
            );
        }
    }
}
