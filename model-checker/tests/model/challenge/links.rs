//! Attempts that released links contain. Add to this list, but never edit an entry.

use model_checker::challenge::SLUGS;

use super::support::{attempt, ids};

/// The challenge, the fix and the moves of a win. Together they use every kind of move ID.
const WINS: &[(&str, Option<&str>, &str)] = &[
    ("lose-an-update", None, "b.a.expire.b.b.b.b.a"),
    ("lose-an-update", Some("check-clock"), "a.a.expire.b.b.b.b.a"),
    ("get-past-the-fence", None, "b.b.expire.a.a.b.a"),
    ("get-past-the-fence", Some("reread"), "a.a.a.expire.b.b.b.a.b"),
    ("renew-your-way-in", None, "a.a.expire.b.b.b.b.a.a"),
    ("renew-your-way-in", Some("claim"), "a.a.expire.b.b.b.b.a.a.a"),
    ("reuse-a-token", None, "a.a.expire.b.b.a.c.c.b.c"),
    ("reuse-a-token", Some("renew"), "a.a.expire.b.b.b.a.c.c.b.c.c"),
    ("charge-twice", None, "a.a.drop-a.expire.b.b.b.b.a.a.a.a"),
    ("charge-twice", Some("compare-and-swap"), "a.a.drop-a.a.a.a.a"),
    ("freeze-the-money", None, "prepare-alice.prepare-bob.vote-alice.vote-bob.crash"),
    ("freeze-the-money", Some("commit"), "prepare-alice.timeout-alice.crash.restart.abort-bob-2"),
    (
        "overdraw-alice",
        None,
        "prepare-alice.commit-alice.t2-prepare-alice.t3-prepare-alice.t2-commit-alice.\
         t3-commit-alice",
    ),
    ("strand-a-reservation", None, "timeout.abort-alice-2.abort-bob-2.prepare-alice.prepare-bob"),
    ("strand-a-reservation", Some("expire"), "prepare-alice.prepare-bob.commit-alice.timeout-bob"),
    (
        "decide-twice",
        None,
        "prepare-alice.prepare-bob.commit-alice.retry.prepare-alice-2.prepare-bob-2.abort-bob-2",
    ),
    (
        "print-money",
        None,
        "prepare-alice.fail-prepare-bob.retry.prepare-alice-2.prepare-bob-2.abort-alice.\
         commit-bob-2",
    ),
];

#[test]
fn released_links_still_win() {
    for (slug, fix, moves) in WINS {
        assert!(attempt(slug, *fix, &ids(moves)).view().is_won, "{slug} {fix:?} {moves}");
    }
    for slug in SLUGS {
        assert!(WINS.iter().any(|(pinned, ..)| *pinned == slug), "pin a link to {slug}");
    }
}

#[test]
fn every_released_move_can_still_be_played() {
    for line in include_str!("released_moves.txt").lines().filter(|line| !line.starts_with('#')) {
        let label: Vec<_> = line.split(' ').collect();
        let [slug, fix, result, moves] = label[..] else { panic!("{line}") };
        let view = attempt(slug, Some(fix).filter(|fix| *fix != "-"), &ids(moves)).view();
        assert_eq!(view.is_won, result == "won", "{line}");
    }
}
