//! Tests each row of the decision table in "Do you need a lock?", in one module per row.
//!
//! A module shows that the mechanism works under the row's conditions, and the damage when each
//! condition is dropped. Its `ROW` repeats the row, so a new or reworded row fails the test below.

mod compare_and_swap;
mod fenced_lease;
mod idempotency_key;
mod outbox;
mod saga;
mod single_writer;
mod transaction;
mod two_phase_commit;

const LESSON: &str = include_str!("../../../../../lessons/content/do-you-need-a-lock.md");

/// A row's cells: when to use the mechanism, and its conditions.
type Row = [&'static str; 2];

#[test]
fn every_row_has_a_test() {
    let printed: Vec<_> = LESSON.lines().filter(|line| line.starts_with('|')).skip(2).collect();
    let tested = [
        transaction::ROW,
        idempotency_key::ROW,
        compare_and_swap::ROW,
        single_writer::ROW,
        fenced_lease::ROW,
        outbox::ROW,
        saga::ROW,
        two_phase_commit::ROW,
    ];
    assert_eq!(printed, tested.map(|[usage, conditions]| format!("| {usage} | {conditions} |")));
}
