//! What each fault does to a transaction.

use super::try_run;

const HEADER: &str = r#"import { assert, cache, clients, database } from "fencepost";
const sql = database(`CREATE TABLE t (id integer PRIMARY KEY, n integer); INSERT INTO t VALUES (1, 0)`);
const redis = cache();
const total = () => sql.value`SELECT sum(n) FROM t`;
clients({ A: work, B: work }, { retry: false });
"#;
const ADD: &str = "await sql.begin(async (tx) => { await tx`UPDATE t SET n = n + 1`; });";
/// A has the row's lock, and stands before its commit. B waits for it.
const CONTENDED: &str = "A next; A next; B continue; -> waiting";

fn model(body: &str) -> String {
    format!("{HEADER}async function work() {{\n{body}\n}}\n")
}

#[track_caller]
fn assert_total(body: &str, steps: &str, total: i64) {
    try_run(&model(body), &format!("{steps}; expect sql.query-1={total}"))
        .unwrap_or_else(|it| panic!("{it}"));
}

#[test]
fn a_crash_or_a_lost_request_rolls_back_and_a_lost_response_does_not() {
    for (fault, total) in [
        ("A next", 2),
        ("crash A", 1),
        ("drop request from A; A next", 1),
        ("drop reply to A; A next", 2),
        ("crash A after next", 2),
    ] {
        assert_total(ADD, &format!("{CONTENDED}; {fault}; B continue; -> applied"), total);
    }
}

#[test]
fn a_held_commit_keeps_its_locks_until_it_arrives_or_is_lost() {
    let held = format!("{CONTENDED}; hold request from A; A next; B next; -> waiting");
    assert_total(ADD, &format!("{held}; deliver request from A; B continue"), 2);
    assert_total(ADD, &format!("{held}; drop held request from A; B continue"), 1);
}

#[test]
fn a_crash_of_the_database_fails_every_open_transaction() {
    assert_total(
        ADD,
        &format!("{CONTENDED}; crash sql at now; A next; -> failed; B next; -> failed"),
        0,
    );
    let outage = "A next; A next; crash sql and stay down; A next; restart sql; B continue";
    assert_total(ADD, outage, 1);
}

#[test]
fn after_a_timeout_a_transaction_sends_nothing_more() {
    let body = r#"try {
        await sql.begin(async (tx) => {
          try { await tx`UPDATE t SET n = 10`; } catch {}
          await sql.begin(async (other) => { await other`UPDATE t SET n = n + 1`; });
          await tx`UPDATE t SET n = 100`;
        });
      } catch (error) { if (error.code === "timeout") await sql`UPDATE t SET n = n + 2`; }"#;
    assert_total(body, "A next; drop reply to A; A next; A continue", 3);
}

#[test]
fn a_return_commits_through_finally_blocks_and_the_function_goes_on() {
    let body = "let step = 1;
      for (const id of [1, 2]) {
        const found = await sql.begin(async (sql) => {
          try {
            for (const row of await sql`SELECT n FROM t WHERE id = ${id}`) return row.n + 5;
          } finally { await sql`UPDATE t SET n = n + ${step++}`; }
        });
        await sql`UPDATE t SET n = n * ${found ?? 10}`;
      }";
    assert_total(body, "A continue", (5 + 2) * 10);
}

#[test]
fn a_mistake_in_a_call_stops_the_run_even_inside_a_try() {
    for (call, problem) in [
        ("await sql`UPDATE t SET n = ${undefined}`", "value 1 of this statement must be a number"),
        ("(await sql`SELECT n FROM t`).n", "read `[0].n`"),
        ("const tx = await sql.begin(async (tx) => tx); await tx`DELETE FROM t`", "has ended"),
        ("await sql.begin(async (tx) => tx.begin(async (inner) => {}))", "can't begin another"),
        ("await redis.set('k', 1, 'XX')", "`\"NX\"`"),
        ("await redis.set('k', 1, 'EX')", "`\"EX\", seconds`"),
        ("await redis.set('k', 1, 'EX', 0)", "more than 0"),
        ("await redis.set('k', null)", "must be a string"),
    ] {
        let error =
            try_run(&model(&format!("try {{ {call}; }} catch {{}}")), "A continue").err().unwrap();
        assert!(error.contains(problem), "{call}: {error}");
    }
}
