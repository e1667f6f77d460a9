//! The anomalies that Hermitage (<https://github.com/ept/hermitage>) tests, with the outcome that it
//! publishes for PostgreSQL at `READ COMMITTED`.
//!
//! Each line is a transaction's name, a statement and its result. `…` goes on with the one that waits.
#![cfg(feature = "parser")]

use std::collections::BTreeMap;
use std::sync::Arc;

use sql::{Database, Halt, Plan, parse};

const SETUP: &str = "CREATE TABLE seats (hall text PRIMARY KEY, free integer);
    INSERT INTO seats VALUES ('east', 5), ('west', 8)";

#[track_caller]
fn play(story: &str) {
    let setup = parse::setup(SETUP).unwrap();
    let mut database = Database::new(Arc::new(setup.schema.clone()));
    database.execute(("", None), (&setup.inserts[0].statement, &[]), Plan::default(), 0).unwrap();
    let (mut numbers, mut latest) = (BTreeMap::new(), BTreeMap::new());
    for line in story.lines().map(str::trim).filter(|it| !it.is_empty()) {
        let (client, rest) = line.split_once(": ").unwrap();
        let (text, expected) = rest.split_once(" -> ").unwrap_or((rest, ""));
        let number = *numbers.entry(client).or_insert_with(|| database.begin(client, 0).unwrap());
        let found = match text {
            "COMMIT" => {
                database.commit(client, number).map_or_else(|it| it.code, |_| String::new())
            }
            "ROLLBACK" => {
                database.roll_back(|it| it.is(client, number)).iter().map(|_| "").collect()
            }
            _ => {
                let text = if text == "…" { latest[client] } else { text };
                latest.insert(client, text);
                let statement = parse::query(text, 0, &setup.schema).unwrap().statement;
                match database.execute(
                    (client, Some(number)),
                    (&statement, &[]),
                    Plan::default(),
                    0,
                ) {
                    Ok(done) if statement.is_write() => format!("{} changed", done.result.count),
                    Ok(done) if done.result.rows.is_empty() => "none".to_owned(),
                    Ok(done) => {
                        Vec::from_iter(done.result.rows.concat().iter().map(ToString::to_string))
                            .join(" ")
                    }
                    Err(Halt::Blocked(blocker)) => format!("waits for {}", blocker.client),
                    Err(Halt::Stalled(_)) => unreachable!("the default plan has no stall"),
                    Err(Halt::Failed(error)) => error.code,
                }
            }
        };
        assert_eq!(found, expected, "{line}");
    }
}

#[test]
fn g0_write_cycles_are_prevented() {
    play(
        "
        A: UPDATE seats SET free = 4 WHERE hall = 'east' -> 1 changed
        B: UPDATE seats SET free = 3 WHERE hall = 'east' -> waits for A
        A: UPDATE seats SET free = 7 WHERE hall = 'west' -> 1 changed
        A: COMMIT
        B: … -> 1 changed
        C: SELECT free FROM seats -> 4 7
        B: UPDATE seats SET free = 6 WHERE hall = 'west' -> 1 changed
        B: COMMIT
        C: SELECT free FROM seats -> 3 6",
    );
}

#[test]
fn g1a_aborted_reads_are_prevented() {
    play(
        "
        A: DELETE FROM seats WHERE hall = 'east' -> 1 changed
        A: UPDATE seats SET free = 0 -> 1 changed
        B: SELECT free FROM seats -> 5 8
        A: ROLLBACK
        B: SELECT free FROM seats -> 5 8",
    );
}

#[test]
fn g1b_intermediate_reads_are_prevented() {
    play(
        "
        A: UPDATE seats SET free = 0 WHERE hall = 'east' -> 1 changed
        B: SELECT free FROM seats -> 5 8
        A: UPDATE seats SET free = 4 WHERE hall = 'east' -> 1 changed
        A: COMMIT
        B: SELECT free FROM seats -> 4 8",
    );
}

#[test]
fn g1c_circular_information_flow_is_prevented() {
    play(
        "
        A: UPDATE seats SET free = 4 WHERE hall = 'east' -> 1 changed
        B: UPDATE seats SET free = 7 WHERE hall = 'west' -> 1 changed
        A: SELECT free FROM seats -> 4 8
        B: SELECT free FROM seats -> 5 7
        A: COMMIT
        B: COMMIT",
    );
}

#[test]
fn otv_an_observed_transaction_never_vanishes() {
    play(
        "
        A: UPDATE seats SET free = free - 1 -> 2 changed
        B: UPDATE seats SET free = 1 WHERE hall = 'east' -> waits for A
        A: COMMIT
        B: … -> 1 changed
        C: SELECT free FROM seats WHERE hall = 'east' -> 4
        B: UPDATE seats SET free = 2 WHERE hall = 'west' -> 1 changed
        C: SELECT free FROM seats WHERE hall = 'west' -> 7
        B: COMMIT
        C: SELECT free FROM seats -> 1 2",
    );
}

#[test]
fn pmp_a_repeated_query_sees_a_new_row() {
    play(
        "
        A: SELECT hall FROM seats WHERE free > 10 -> none
        B: INSERT INTO seats VALUES ('north', 12) -> 1 changed
        B: COMMIT
        A: SELECT hall FROM seats WHERE free > 10 -> 'north'",
    );
}

#[test]
fn pmp_a_write_misses_a_row_that_has_begun_to_match() {
    play(
        "
        A: UPDATE seats SET free = free + 3 -> 2 changed
        B: DELETE FROM seats WHERE free = 8 -> waits for A
        A: COMMIT
        B: … -> 0 changed
        B: SELECT hall FROM seats WHERE free = 8 -> 'east'",
    );
}

#[test]
fn p4_an_update_can_be_lost() {
    play(
        "
        A: SELECT free FROM seats WHERE hall = 'east' -> 5
        B: SELECT free FROM seats WHERE hall = 'east' -> 5
        A: UPDATE seats SET free = 4 WHERE hall = 'east' -> 1 changed
        B: UPDATE seats SET free = 4 WHERE hall = 'east' -> waits for A
        A: COMMIT
        B: … -> 1 changed
        B: COMMIT
        C: SELECT free FROM seats -> 4 8",
    );
}

#[test]
fn g_single_reads_can_be_skewed() {
    play(
        "
        A: SELECT free FROM seats WHERE hall = 'east' -> 5
        B: UPDATE seats SET free = 13 - free -> 2 changed
        B: COMMIT
        A: SELECT free FROM seats WHERE hall = 'west' -> 5",
    );
}

#[test]
fn g2_item_writes_can_be_skewed() {
    play(
        "
        A: SELECT sum(free) FROM seats -> 13
        B: SELECT sum(free) FROM seats -> 13
        A: UPDATE seats SET free = 0 WHERE hall = 'east' -> 1 changed
        B: UPDATE seats SET free = 0 WHERE hall = 'west' -> 1 changed
        A: COMMIT
        B: COMMIT
        C: SELECT sum(free) FROM seats -> 0",
    );
}

#[test]
fn g2_two_inserts_can_each_miss_the_other() {
    play(
        "
        A: SELECT count(*) FROM seats WHERE free > 10 -> 0
        B: SELECT count(*) FROM seats WHERE free > 10 -> 0
        A: INSERT INTO seats VALUES ('north', 12) -> 1 changed
        B: INSERT INTO seats VALUES ('south', 14) -> 1 changed
        A: COMMIT
        B: COMMIT
        C: SELECT count(*) FROM seats WHERE free > 10 -> 2",
    );
}

#[test]
fn either_side_of_a_deadlock_can_be_aborted() {
    for (victim, survivor) in [("A", "B"), ("B", "A")] {
        play(&format!(
            "
            A: UPDATE seats SET free = 4 WHERE hall = 'east' -> 1 changed
            B: UPDATE seats SET free = 7 WHERE hall = 'west' -> 1 changed
            A: DELETE FROM seats WHERE hall = 'west' -> waits for B
            B: DELETE FROM seats WHERE hall = 'east' -> waits for A
            {victim}: … -> 40P01
            {survivor}: … -> 1 changed
            {victim}: SELECT free FROM seats -> 25P02
            {victim}: COMMIT -> 40P01
            {survivor}: COMMIT"
        ));
    }
}
