//! Verifies what the course says about row locks and advisory locks.
//!
//! `decision_table::transaction` covers the rows that a lock misses.

use crate::jobs::assumed_tables;
use crate::postgres::Postgres;

/// Verifies a statement in the lesson "Fencing an external database".
#[test]
fn read_committed_allows_lost_updates() {
    let server = Postgres::start(&assumed_tables());
    let (mut a, mut b) = (server.connect(), server.connect());
    let write = |balance| format!("UPDATE accounts SET balance = {balance} WHERE id = 1;");
    assert_eq!(a.query("SHOW transaction_isolation;"), "read committed");
    assert_eq!(a.query("BEGIN; SELECT balance FROM accounts WHERE id = 1;"), "BEGIN 0");
    assert_eq!(b.query(&write(120)), "UPDATE 1", "the read took no lock");
    assert_eq!(a.query(&format!("{} COMMIT;", write(95))), "UPDATE 1 COMMIT");
    assert_eq!(b.query("SELECT balance FROM accounts WHERE id = 1;"), "95");
}

/// Verifies the article's description of row locks and advisory locks.
#[test]
fn database_locks_protect_only_while_held() {
    let server = Postgres::start(&assumed_tables());
    let (mut a, mut b) = (server.connect(), server.connect());
    let read = "SELECT balance FROM accounts WHERE id = 1";
    let write = |balance| format!("UPDATE accounts SET balance = {balance} WHERE id = 1;");

    assert_eq!(a.query(&format!("BEGIN; {read} FOR UPDATE;")), "BEGIN 0");
    assert_eq!(b.query(&format!("{read};")), "0", "a plain read does not block");
    b.send(&write(120));
    server.wait_until_blocked();
    assert_eq!(a.query("COMMIT;"), "COMMIT");
    assert_eq!(b.receive(), "UPDATE 1");
    assert_eq!(a.query(&write(95)), "UPDATE 1", "A's stale write is accepted");

    let transaction_lock = "SELECT pg_try_advisory_xact_lock(1);";
    assert_eq!(a.query(&format!("BEGIN; {transaction_lock}")), "BEGIN t");
    assert_eq!(b.query(transaction_lock), "f");
    assert_eq!(a.query("COMMIT;"), "COMMIT");
    assert_eq!(b.query(transaction_lock), "t", "the lock ends with the transaction");

    let lock = "SELECT pg_try_advisory_lock(1);";
    assert_eq!(a.query(&format!("BEGIN; {lock} COMMIT;")), "BEGIN t COMMIT");
    assert_eq!(b.query(lock), "f", "the lock outlives the transaction");
    assert_eq!(b.query(&write(120)), "UPDATE 1", "no row is locked");
    server
        .query("SELECT pg_terminate_backend(pid, 10000) FROM pg_locks WHERE locktype = 'advisory'");
    assert_eq!(b.query(lock), "t");
    let error = a.query(&write(95));
    assert!(error.ends_with("connection to server was lost (end)"), "{error}");
    let mut a = server.connect();
    assert_eq!(a.query(&write(95)), "UPDATE 1", "over a new connection");
}

#[test]
fn an_advisory_lock_is_reentrant_and_protects_only_later_statements() {
    let server = Postgres::start(&assumed_tables());
    let (mut a, mut b) = (server.connect(), server.connect());
    let lock = "SELECT pg_try_advisory_xact_lock(1);";
    assert_eq!(a.query(&format!("BEGIN; {lock} {lock}")), "BEGIN t t");
    a.query("UPDATE accounts SET balance = 20;");
    // The waiting form widens the gap between the statement's snapshot and its lock.
    b.send("BEGIN; SELECT balance FROM accounts, pg_advisory_xact_lock(1) WHERE id = 1;");
    server.wait_until_blocked();
    a.query("COMMIT;");
    assert_eq!(b.receive(), "BEGIN 0", "A's update is missing");
    assert_eq!(b.query("SELECT balance FROM accounts WHERE id = 1;"), "20");
}

#[test]
fn unlocking_before_the_commit_lets_the_next_holder_read_old_data() {
    let server = Postgres::start(&assumed_tables());
    let (mut a, mut b) = (server.connect(), server.connect());
    let lock = "SELECT pg_try_advisory_lock(1);";
    a.query(&format!("BEGIN; {lock} UPDATE accounts SET balance = 20;"));
    assert_eq!(a.query("SELECT pg_advisory_unlock(1);"), "t");
    assert_eq!(b.query(&format!("{lock} SELECT balance FROM accounts WHERE id = 1;")), "t 0");
}
