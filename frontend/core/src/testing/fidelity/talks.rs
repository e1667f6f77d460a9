//! Checks what a talk shows: its results, the order of its messages, and what a vote withholds.

use lessons::html::plain_text;
use protocol::trace::TraceKind;

use crate::diagram::layout::grid::tests::all_rows;
use crate::kinds::card::Moment;
use crate::playback::Snapshot;
use crate::testing::test_logs::{COURSE, scripted_talks};

pub(super) fn amounts(text: &str) -> Vec<&str> {
    text.split('$')
        .skip(1)
        .filter_map(|rest| rest.split(|it: char| !it.is_ascii_digit()).next())
        .collect()
}

pub(super) fn cards(snapshot: &Snapshot) -> String {
    let moment = Moment { snapshot, now_ms: snapshot.at_ms, is_running: false };
    snapshot
        .objects
        .iter()
        .map(|it| format!("{:?}", crate::kinds::card(&it.node, moment, &[])))
        .collect()
}

#[test]
fn a_result_states_amounts_that_the_cards_show() {
    for run in scripted_talks() {
        for (step, snapshot) in run.steps.iter().zip(run.snapshots()) {
            let (result, cards) = (step.result.as_deref().unwrap_or_default(), cards(&snapshot));
            // Without a key, the log cannot say what the balance should be after a retry.
            let n_known = if !step.damage.is_empty() { 1 } else { usize::MAX };
            for amount in amounts(result).into_iter().take(n_known) {
                assert!(amounts(&cards).contains(&amount), "{}: {result}: {cards}", run.name);
            }
        }
    }
}

/// Messages that deliver themselves race on Durable Objects. A what-if is always simulated.
#[test]
fn a_live_sequence_has_only_messages_that_its_script_delivers() {
    let is_live = |it: &_| COURSE.short_versions.iter().any(|lesson| lesson.focus.contains(it));
    for run in scripted_talks()
        .iter()
        .filter(|run| is_live(&run.steps[0]) && run.steps[0].picture.is_none())
    {
        let count = |is_counted: fn(&TraceKind) -> bool| {
            run.log.events().filter(|it| is_counted(&it.kind)).count()
        };
        assert_eq!(
            count(|it| matches!(it, TraceKind::MessageSent { .. })),
            count(|it| matches!(it, TraceKind::MessageHeld { .. })),
            "{}",
            run.name
        );
    }
}

#[test]
fn alice_is_asked_to_decide_without_seeing_the_log() {
    let run = scripted_talks()
        .into_iter()
        .find(|it| it.name == "the-coordinator-dies-demo decided")
        .unwrap();
    let mut snapshot = run.snapshots().remove(0);
    let shown = |it: &Snapshot| {
        all_rows(&run.log, it).into_iter().fold(cards(it), |all, row| all + &row.text)
    };
    assert!(shown(&snapshot).contains("COMMIT"));
    snapshot.emphasis.seen_by = run.steps[1].seen_by.clone().map(|(node, _)| node);
    let seen = shown(&snapshot);
    assert!(seen.contains("YES") && !seen.contains("COMMIT") && !seen.contains("Bob"), "{seen}");
}

#[test]
fn an_attendee_is_never_told_to_operate_the_lab() {
    for lesson in &COURSE.short_versions {
        for step in &lesson.steps {
            let text = plain_text(
                &step.variant_html.iter().fold(step.html.clone(), |all, it| all + &it.html),
            );
            let orders = ["Deliver ", "Select ", "pick ", "you control", "you drop", "you pause"];
            assert!(orders.iter().all(|it| !text.contains(it)), "{}: {text}", lesson.entry.slug);
        }
    }
}
