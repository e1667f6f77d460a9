//! Compares the numbers in an author's label with the events of its row.

use std::collections::BTreeSet;

use lessons::lesson::StepFocus;
use serde_json::json;

use super::plays::GOALS;
use super::run::{Run, attempts, lessons};
use crate::diagram::layout::grid::tests::all_rows;

fn numbers(text: &str) -> impl Iterator<Item = &str> {
    text.split(|it: char| !it.is_ascii_digit()).filter(|number| !number.is_empty())
}

/// Each label that the step draws, and whether its row has all of its numbers.
fn drawn_labels<'a>(run: &Run<'_>, step: &'a StepFocus) -> Vec<(&'a str, bool)> {
    let (log, snapshot) = run.staged(step);
    let mut drawn = Vec::new();
    for row in all_rows(&log, &snapshot).iter().filter(|row| row.is_in_step) {
        let events = row.events.iter().map(|index| log.at(*index));
        let facts: Vec<_> = events.map(|it| json!([it.kind, run.driver.exchange(it)])).collect();
        let facts = json!(facts).to_string();
        let is_true = |label| numbers(label).all(|shown| numbers(&facts).any(|it| it == shown));
        let labels = step.row_labels.iter().flat_map(|own| &own.labels).map(String::as_str);
        drawn.extend(labels.filter(|it| row.text.contains(it)).map(|it| (it, is_true(it))));
    }
    drawn
}

#[test]
fn a_label_renames_a_row_and_shows_only_its_numbers() {
    let mut found = BTreeSet::new();
    for story in lessons().chain(attempts()) {
        for (n_steps, step) in
            (1..).zip(&story.lesson.focus).filter(|it| !it.1.row_labels.is_empty())
        {
            let drawn = drawn_labels(&story.run(n_steps), step);
            let labels = step.row_labels.iter().flat_map(|own| &own.labels);
            let untrue =
                labels.filter(|it| !drawn.contains(&(it, true)) || drawn.contains(&(it, false)));
            found.extend(untrue.map(|label| format!("{}: {label}", story.name())));
        }
    }
    for played in GOALS.iter().filter(|it| !it.goal.row_labels.is_empty()) {
        let drawn =
            played.plays.iter().flat_map(|it| drawn_labels(&played.replay(it), played.step()));
        found.extend(drawn.filter(|it| !it.1).map(|it| format!("{}: {}", played.goal.id, it.0)));
    }
    assert!(found.is_empty(), "{found:#?}");
}
