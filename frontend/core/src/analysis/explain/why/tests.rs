use protocol::trace::TraceKind;
use script::parse;
use test_support::sweep;

use super::*;
use crate::playback::Tone;
use crate::testing::test_logs::{
    COURSE, node, play, scripted_lessons, shortest_win, shortest_wins,
};

/// Checks what holds for every answer.
pub(crate) fn check(log: &Playback, snapshot: &Snapshot, place: &str) {
    let Answer { cause, sentence, events, .. } = answer(log, snapshot);
    assert!(
        cause.iter().all(|it| it.ends_with('.') && it.matches(". ").count() < 8),
        "{place}: {cause:?}"
    );
    let place = format!("{place}: {sentence}");
    assert!(sentence.ends_with('.') && sentence.matches(". ").count() < 4, "{place}");
    assert!(sentence.matches('`').count().is_multiple_of(2), "{place}");
    assert!(!snapshot.emphasis.names.hides_tokens || !sentence.contains("token"), "{place}");
    assert!(events.last().is_some_and(|last| *last < snapshot.cursor), "{place}");

    let shown = || snapshot.emphasis.shown();
    if shown().any(|it| it.tone == Tone::Harm) {
        let is_named = shown().any(|it| it.tone == Tone::Harm && it.since.is_none());
        let has_violation = events.iter().any(|index| log.has_violation_at(log.at(*index).seq));
        assert!(is_named || has_violation, "{place}");
    } else if shown().next().is_some() && shown().all(|it| it.is_stuck()) {
        let is_cause = |index: &usize| {
            matches!(log.at(*index).kind, TraceKind::Prepared { .. }) || log.is_decisive(*index)
        };
        assert!(events.iter().any(is_cause), "{place}");
    }
}

#[test]
fn every_step_has_a_short_answer_with_evidence() {
    for lesson in scripted_lessons() {
        for (step, snapshot) in lesson.steps.iter().zip(lesson.snapshots()) {
            check(&lesson.log, &snapshot, &format!("{} {}", lesson.name, step.step));
        }
    }
    shortest_wins().iter().for_each(|(name, log, snapshot)| check(log, snapshot, name));
}

#[test]
fn sweep_an_answer_never_depends_on_later_events() {
    for lesson in scripted_lessons() {
        for cursor in sweep::cases(0..=lesson.log.len()) {
            let (prefix, snapshot) = (lesson.log.prefix(cursor), lesson.log.snapshot_at(cursor));
            assert_eq!(
                answer(&lesson.log, &snapshot),
                answer(&prefix, &snapshot),
                "{}",
                lesson.name
            );
        }
    }
}

#[test]
fn an_answer_gives_the_cause_and_cites_its_events() {
    let lessons = scripted_lessons();
    for (name, step, cause, tags) in [
        (
            "the-paused-holder unguarded",
            "others",
            "No other write came between",
            "value_read write_applied",
        ),
        (
            "the-paused-holder unguarded",
            "wakes",
            "based on an outdated read of $100",
            "value_read client_paused lease_expired lease_granted value_read write_applied write_applied",
        ),
        (
            "the-paused-holder strict",
            "wakes",
            "had already seen token 3",
            "lease_granted value_read client_paused lease_expired lease_granted write_applied write_refused",
        ),
        (
            "before-the-first-write strict",
            "lands",
            "applied the former holder's write",
            "value_read client_paused lease_expired lease_granted value_read write_applied write_applied",
        ),
        (
            "lost-replies published",
            "repair",
            "Nothing told the ledger that this was the same update",
            "write_applied reply_dropped job_moved value_read request_sent write_applied",
        ),
        (
            "two-accounts-one-decision repaired",
            "missing",
            "the first can take effect without the second",
            "operation_applied reply_failed",
        ),
        (
            "the-coordinator-dies decided",
            "dies",
            "has crashed",
            "prepared prepared decision_recorded crashed",
        ),
        (
            "the-decision-you-make-twice published",
            "lost",
            "did not reach",
            "prepared decision_recorded message_dropped",
        ),
        (
            "nobody-set-the-alarm unlogged",
            "late",
            "sent ABORT without logging it",
            "message_sent hold_aborted hold_aborted decision_recorded",
        ),
    ] {
        let lesson = lessons.iter().find(|lesson| lesson.name == name).unwrap();
        let position = lesson.steps.iter().position(|it| it.step == step).unwrap();
        let Answer { sentence, events, .. } = answer(&lesson.log, &lesson.snapshots()[position]);
        let cited: Vec<_> = events.iter().map(|index| lesson.log.at(*index).kind.tag()).collect();
        assert!(sentence.contains(cause), "{name} {step}: {sentence}");
        assert_eq!(cited.join(" "), tags, "{name} {step}");
    }
}

#[test]
fn damage_that_only_a_label_names_is_explained_from_the_log() {
    for (variant, cause) in [
        ("half-transfer-1", "are separate requests"),
        ("half-transfer-2", "took effect, but"),
        ("double-refund-1", "had no effect"),
        ("double-refund-2", "instead of key"),
    ] {
        let mut attempts = COURSE.lessons.iter().filter_map(|lesson| lesson.attempts.as_ref());
        let found = attempts.find_map(|it| {
            Some((&it.script, it.steps.iter().find(|step| step.variant == variant)?))
        });
        let (script, step) = found.unwrap();
        let log = play(parse(script).unwrap(), variant);
        let mut snapshot = log.snapshot_at(log.len());
        snapshot.emphasis.show_scripted_damage(step);
        assert!(answer(&log, &snapshot).sentence.contains(cause), "{variant}");
    }
    let (view, log) = shortest_win("charge-twice");
    let mut snapshot = log.snapshot_at(log.len());
    snapshot.emphasis.show_damage(node("resource/ledger"), view.ledger_harm.unwrap());
    assert!(answer(&log, &snapshot).sentence.contains("this was the same update"));
}
