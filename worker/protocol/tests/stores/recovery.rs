//! Runs the production recipe for failovers and restores, with a real standby and real backups.

use crate::fenced_lease::{EXPIRE_LEASE, Sql, balance};
use crate::postgres::Postgres;
use crate::printed::{recipe, statements};

fn raise_tokens() -> &'static str {
    let [raise] = statements(recipe("Recover after"));
    raise
}

/// Acquires the lease once the previous one has expired, and returns the token.
fn take_over(server: &Postgres, sql: &Sql) -> String {
    server.query(EXPIRE_LEASE);
    server.query(sql.acquire).trim().to_owned()
}

pub(crate) fn fail_over(primary: Postgres, standby: Postgres) -> Postgres {
    drop(primary);
    assert_eq!(standby.query("SELECT pg_promote()").trim(), "t");
    standby
}

/// Grants token 1 and promotes an asynchronous standby that has not received that grant.
fn lose_a_grant(sql: &Sql) -> Postgres {
    let primary = Postgres::start(sql.create);
    let standby = primary.start_standby();
    standby.disconnect();
    assert_eq!(take_over(&primary, sql), "1");
    fail_over(primary, standby)
}

fn start_synchronous_pair(sql: &Sql) -> (Postgres, Postgres) {
    let primary = Postgres::start(sql.create);
    let standby = primary.start_standby();
    primary.require_standby();
    primary.wait_for("SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync'");
    (primary, standby)
}

#[test]
fn asynchronous_failover_issues_a_token_twice_and_loses_an_update() {
    let sql = Sql::from_page();
    let server = lose_a_grant(&sql);
    let (mut a, mut b) = (server.connect(), server.connect());
    assert_eq!(take_over(&server, &sql), "1");
    assert_eq!(b.query(&sql.write("1", "b1", "120")), "UPDATE 1");
    assert_eq!(a.query(&sql.write("1", "a1", "95")), "UPDATE 1");
    assert_eq!(balance(&server), "95");
}

#[test]
fn raising_the_tokens_fences_a_holder_whose_grant_was_lost() {
    let sql = Sql::from_page();
    let server = lose_a_grant(&sql);
    server.query(raise_tokens());
    let (mut a, mut b) = (server.connect(), server.connect());
    assert_eq!(b.query(sql.acquire), "UPDATE 0", "the lost lease has not expired yet");
    let token = take_over(&server, &sql);
    assert_eq!(b.query(&sql.write(&token, "b1", "120")), "UPDATE 1");
    assert_eq!(a.query(&sql.write("1", "a1", "95")), "UPDATE 0");
    assert_eq!(balance(&server), "120");
}

#[test]
fn synchronous_failover_keeps_the_fence() {
    let sql = Sql::from_page();
    let (primary, standby) = start_synchronous_pair(&sql);
    assert_eq!(take_over(&primary, &sql), "1");
    assert_eq!(standby.query("SELECT pg_promote()").trim(), "t");
    assert_eq!(take_over(&standby, &sql), "2");
    let stale_write = format!("BEGIN; {}", sql.write("1", "a1", "95"));
    assert_eq!(standby.connect().query(&stale_write), "BEGIN UPDATE 0");
    assert_eq!(primary.connect().query(&stale_write), "BEGIN UPDATE 1", "it was not stopped");
}

#[test]
fn a_grant_waits_for_the_standby_and_a_canceled_wait_only_warns() {
    let sql = Sql::from_page();
    let (primary, standby) = start_synchronous_pair(&sql);
    standby.disconnect();
    let mut a = primary.connect();
    a.send(sql.acquire);
    primary.cancel_commit_wait();
    let output = a.receive();
    assert!(output.contains("WARNING") && output.ends_with(" 1 UPDATE 1"), "{output}");
    assert_eq!(take_over(&fail_over(primary, standby), &sql), "1", "the grant was lost");
}

#[test]
fn tokens_increase_when_one_backup_is_restored_twice() {
    let sql = Sql::from_page();
    let original = Postgres::start(sql.create);
    let backup = original.dump();
    let mut previous = take_over(&original, &sql);
    for _ in 0..2 {
        let server = Postgres::start(&backup);
        server.query(raise_tokens());
        let token = take_over(&server, &sql);
        assert!(token.parse::<u64>().unwrap() > previous.parse().unwrap(), "{token}, {previous}");
        assert_eq!(server.connect().query(&sql.write(&previous, "a1", "95")), "UPDATE 0");
        previous = token;
    }
}

#[test]
fn a_restored_store_accepts_an_old_external_token_until_the_holder_claims_again() {
    let sql = Sql::from_page();
    let original = Postgres::start(sql.create);
    original.query(&sql.claim("33"));
    let backup = original.dump();
    original.query(&sql.claim("34"));

    let server = Postgres::start(&backup);
    let mut a = server.connect();
    assert_eq!(a.query(&sql.write("33", "a1", "95")), "UPDATE 1");
    server.query(&sql.claim("34"));
    assert_eq!(a.query(&sql.write("33", "a2", "90")), "UPDATE 0");
}
