use protocol::trace::TraceKind;

use super::*;
use crate::testing::test_logs::{scripted_lessons, shortest_wins};

/// The lines of the list and of the stake that have a tick, or are green.
fn ticks(log: &Playback, snapshot: &Snapshot) -> Vec<String> {
    let all = standings(log, snapshot, Invariant::ALL);
    let stakes = Invariant::ALL.iter().filter_map(|featured| stake(&all, snapshot, &[*featured]));
    let lines = all.iter().map(Standing::list_line).chain(stakes);
    lines
        .filter(|(tone, text)| *tone == Tone::Protection || text.contains('✓'))
        .map(|it| it.1)
        .collect()
}

/// Checks the ticks against the labels and the raw events.
pub(crate) fn check(log: &Playback, snapshot: &Snapshot, place: &str) {
    use TraceKind::*;
    let ticks = ticks(log, snapshot);
    let is_damaged =
        snapshot.emphasis.shown().any(|it| matches!(it.tone, Tone::Harm | Tone::Earlier))
            || log
                .violations_in(0..snapshot.cursor)
                .any(|(_, it)| it.invariant != Invariant::NobodyStuck);
    assert!(!is_damaged || ticks.is_empty(), "{place}: {ticks:?}");

    let count = |matches: fn(&TraceKind) -> bool| {
        log.slice(0..snapshot.cursor).filter(|event| matches(&event.kind)).count()
    };
    let n_writes = count(|it| matches!(it, WriteApplied { .. } | WriteRefused { .. }));
    let has_unkeyed_update = log
        .slice(snapshot.emphasis.scenario_start..snapshot.cursor)
        .any(|it| matches!(it.kind, WriteApplied { write_id: None, version: 2..1_000, .. }));
    for (tick, is_earned) in [
        ("✓ no lost updates", n_writes > 1),
        ("✓ writes in token order", n_writes > 0),
        ("✓ no duplicate writes", !has_unkeyed_update),
        ("✓ monotonic tokens", count(|it| matches!(it, LeaseGranted { .. })) > 1),
        ("✓ stability", count(|it| matches!(it, DecisionRecorded { .. })) > 0),
        ("✓ consistent responses", count(|it| matches!(it, OutcomeTold { .. })) > 1),
    ] {
        assert!(is_earned || ticks.iter().all(|other| other != tick), "{place}: {tick}");
    }
}

#[test]
fn no_step_has_a_tick_beside_damage_or_for_something_unchecked() {
    for lesson in scripted_lessons() {
        let mut is_damaged = false;
        for (step, snapshot) in lesson.steps.iter().zip(lesson.snapshots()) {
            let place = format!("{} {}", lesson.name, step.step);
            check(&lesson.log, &snapshot, &place);
            is_damaged = is_damaged && !step.starts_scenario || !step.damage.is_empty();
            assert!(!is_damaged || ticks(&lesson.log, &snapshot).is_empty(), "{place}");
        }
    }
    shortest_wins().iter().for_each(|(name, log, snapshot)| check(log, snapshot, name));
}

#[test]
fn the_list_says_what_was_checked() {
    let lessons = scripted_lessons();
    for (name, step, expected) in [
        ("the-paused-holder strict", "works", "no lost updates: not checked yet"),
        ("the-paused-holder strict", "wakes", "✓ no lost updates"),
        (
            "before-the-first-write strict",
            "lands",
            "no stale writes: not checked for a read without a token",
        ),
        ("lost-replies published", "twice", "no lost updates: no violation found"),
        ("lost-replies repaired", "twice", "✓ no duplicate writes"),
        (
            "lost-replies repaired",
            "unkeyed",
            "no duplicate operations: not checked without an idempotency key",
        ),
        ("two-accounts-one-decision repaired", "ask", "agreement: not checked yet"),
    ] {
        let lesson = lessons.iter().find(|lesson| lesson.name == name).unwrap();
        let position = lesson.steps.iter().position(|it| it.step == step).unwrap();
        let all = standings(&lesson.log, &lesson.snapshots()[position], &[]);
        let lines: Vec<_> = all.iter().map(|it| it.list_line().1).collect();
        assert!(lines.iter().any(|line| line == expected), "{name} {step}: {lines:?}");
    }
}

#[test]
fn code_without_tokens_lists_no_invariant_that_compares_them() {
    let lessons = scripted_lessons();
    let lesson = lessons.iter().find(|it| it.name == "the-paused-holder unguarded").unwrap();
    for snapshot in lesson.snapshots() {
        let all = standings(&lesson.log, &snapshot, &[]);
        assert!(all.iter().all(|it| it.invariant != Invariant::NoOlderEffect), "{all:?}");
    }
    let violated: Vec<_> = lesson.log.violations().iter().map(|it| it.invariant).collect();
    assert_eq!(violated, [Invariant::NoLostUpdate]);
}

#[test]
fn a_total_beside_a_ledger_says_that_it_counts_accounts() {
    let read = "A read db balance token=none";
    for (read, expected) in [("", "Total $100"), (read, "Accounts total $100")] {
        let script = format!(
            "clients A\nlease l\naccount alice\nresource db\nA open alice balance=100\n{read}"
        );
        let log = crate::testing::test_logs::play(script::parse(&script).unwrap(), "");
        let shown = stake(&[], &log.snapshot_at(log.len()), &[Invariant::MoneyConserved]);
        assert_eq!(shown.unwrap().1, expected);
    }
}
