//! Tests for the consequences that the lessons' logs produce.

use super::*;
use crate::playback::Playback;
use crate::testing::test_logs::{all_lessons, lesson, play, shortest_wins};

/// The consequences at the end of a step.
fn after(log: &Playback, step: &str) -> Vec<Consequence> {
    let start = log.events().position(|event| event.kind.step() == Some(step)).expect("the step");
    let length = log.events().skip(start + 1).take_while(|event| event.kind.step().is_none());
    log.snapshot_at(start + 1 + length.count()).emphasis.consequences
}

#[test]
fn key_steps_name_the_damage_or_what_prevented_it() {
    use Tone::{Harm, Protection, Warning};
    let mut missing = Vec::new();
    for (slug, variant, step, tone, label) in [
        ("the-paused-holder", "unguarded", "wakes", Harm, "B's $20 is lost"),
        ("the-paused-holder", "strict", "wakes", Protection, "stale write blocked: $120 is safe"),
        ("before-the-first-write", "strict", "lands", Harm, "A's $60 debit is lost"),
        ("the-fencepost", "strict", "gap", Warning, "stale write accepted"),
        ("the-fence", "per-key", "other-key", Harm, "stale write accepted"),
        ("the-fencepost", "strict", "second", Warning, "current holder rejected"),
        ("lost-replies", "repaired", "twice", Protection, "retry not applied twice"),
        ("redlock", "jump", "late", Harm, "B's $20 is lost"),
        ("the-coordinator-dies", "decided", "dies", Warning, "$30 stuck in doubt"),
        ("the-decision-you-make-twice", "published", "again", Harm, "$50 never credited"),
        ("the-decision-you-make-twice", "published", "again", Harm, "decision reversed to ABORT"),
        ("overdraft-by-two-honest-votes", "published", "both", Harm, "overdrawn by $60"),
        ("overdraft-by-two-honest-votes", "repaired", "second", Protection, "overdraft prevented"),
        ("where-consensus-is-the-answer", "told", "guess", Harm, "$30 never credited"),
        ("the-coordinator-dies", "decided", "second", Warning, "can't spend money in doubt"),
        ("unfenced-accounts", "bare", "wakes", Harm, "paid twice"),
        ("a-transfer-under-a-lease", "repaired", "wakes", Protection, "stale transfer blocked"),
    ] {
        let shown = after(&lesson(slug, variant), step);
        if !shown.iter().any(|one| one.tone == tone && one.label == label) {
            missing.push(format!("{slug} {variant} {step}: {shown:?}"));
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
}

#[test]
fn a_key_that_is_applied_twice_does_harm_only_if_the_value_changes() {
    let write = "A write ledger balance=A.balance+20 id=w2\n";
    let text = format!(
        "clients A\nlease orders\nresource ledger\nrules ledger published guard=at_least\n\
         A acquire orders ttl=1h\nA write ledger balance=100\nA read ledger balance\n{write}\
         step retry \"Retry\"\n{write}step twice \"Twice\"\nA read ledger balance\n{write}"
    );
    let log = play(script::parse(&text).expect("a script"), "");
    let shown = |step| after(&log, step).into_iter().map(|one| (one.tone, one.label)).next();
    assert_eq!(shown("retry"), Some((Tone::Warning, "same value written twice".to_owned())));
    assert_eq!(shown("twice"), Some((Tone::Harm, "+$20 applied twice".to_owned())));
}

#[test]
fn vanished_money_is_shown_on_the_account_that_was_not_paid() {
    let shown = after(&lesson("the-decision-you-make-twice", "published"), "again");
    let vanished = shown.iter().find(|one| one.label.ends_with("never credited")).expect("a loss");
    assert_eq!(vanished.node.name(), "bob");
}

#[test]
fn every_stranded_participant_is_labeled_and_only_the_payer_with_money() {
    let mut wins = shortest_wins().into_iter();
    let (_, log, _) = wins.find(|(name, ..)| name.ends_with("strand-a-reservation")).unwrap();
    let shown = log.snapshot_at(log.len()).emphasis.consequences;
    for (account, label) in
        [("alice", "$30 stuck after the end"), ("bob", "in doubt after the end")]
    {
        let own = shown.iter().find(|one| one.node.name() == account);
        assert_eq!(own.map(|one| one.label.as_str()), Some(label), "{account}");
    }
}

#[test]
fn a_mixed_outcome_stays_on_display_and_its_retry_is_no_protection() {
    for variant in ["unread", "typed"] {
        let log = lesson("overdraft-by-two-honest-votes", variant);
        let mut snapshot = log.snapshot_at(log.len());
        log.stage(&mut snapshot, Some("incident"), &[]);
        assert!(snapshot.emphasis.consequences.iter().all(|one| one.tone != Tone::Protection));
        assert!(
            snapshot.emphasis.shown().any(|one| one.node.name() == "bob" && one.tone == Tone::Harm)
        );
    }
}

#[test]
fn every_violation_has_a_label_and_nothing_else_shows_harm() {
    for (name, log) in all_lessons() {
        let mut has_violation = false;
        for (index, event) in log.events().enumerate() {
            let shown = log.snapshot_at(index + 1).emphasis.consequences;
            let shows_harm = shown.iter().any(|one| one.tone == Tone::Harm);
            let is_violation = log.has_violation_at(event.seq);
            has_violation |= is_violation;
            let is_labeled =
                shown.iter().any(|one| one.since == Some(index) && one.tone != Tone::Protection);
            assert!(shows_harm || is_labeled || !is_violation, "{name}: no label at event {index}");
            assert!(has_violation || !shows_harm, "{name}: harm at event {index}");
        }
    }
}
