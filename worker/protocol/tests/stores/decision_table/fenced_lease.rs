//! A reads $100 to withdraw $5 and loses its lease to B, which deposits $20.

use crate::fenced_lease::{Sql, balance, setup};

pub(super) const ROW: super::Row = [
    "**A fenced lease** when nodes take turns at long-running work.",
    "Tokens always increase, holders claim before reading and finish one write at a time, and \
     the store checks every write. Related changes commit together.",
];

const RESET: &str = "DELETE FROM done; UPDATE ledger SET value = 100; UPDATE lease SET token = 1;";

#[test]
fn no_update_is_lost_only_with_new_tokens_early_claims_and_checked_sequential_writes() {
    let sql = Sql::from_page();
    let (server, mut a, mut b) = setup(&sql);
    let stale_write = sql.write("1", "a1", "95");

    server.query(RESET);
    b.query(&format!("BEGIN; {}", sql.claim("2")));
    a.send(&stale_write);
    server.wait_until_blocked();
    assert_eq!(b.query("COMMIT; SELECT value FROM ledger;"), "COMMIT 100");
    assert_eq!(a.receive(), "UPDATE 0");
    assert_eq!(b.query(&sql.write("2", "b1", "120")), "UPDATE 1");
    assert_eq!(balance(&server), "120");

    a.query("UPDATE ledger SET value = 95;");
    assert_eq!(balance(&server), "95", "one write was not checked");

    server.query(RESET);
    b.query(&(sql.claim("1") + &sql.write("1", "b1", "120")));
    assert_eq!(a.query(&stale_write), "UPDATE 1");
    assert_eq!(balance(&server), "95", "B was granted A's token");

    server.query(RESET);
    assert_eq!(b.query("SELECT value FROM ledger;"), "100");
    assert_eq!(a.query(&stale_write), "UPDATE 1");
    b.query(&(sql.claim("2") + &sql.write("2", "b1", "120")));
    assert_eq!(
        balance(&server),
        "120",
        "B read before its claim, and erased an applied withdrawal"
    );

    server.query(RESET);
    assert_eq!(a.query(&sql.write("1", "a2", "90")), "UPDATE 1");
    assert_eq!(server.connect().query(&stale_write), "UPDATE 1");
    assert_eq!(balance(&server), "95", "A's first write arrived after its second");
}

#[test]
fn a_transfer_conserves_money_only_in_one_transaction() {
    let sql = Sql::from_page();
    let (server, mut a, mut b) = setup(&sql);
    server.query("INSERT INTO ledger VALUES ('payee', 'balance', 100, 0, 1)");
    let total = || server.query("SELECT sum(value) FROM ledger").trim().to_owned();
    let debit = sql.write("1", "t1", "70");
    let credit = |id| sql.write("1", id, "130").replace("'shop'", "'payee'");

    server.query(RESET);
    assert_eq!(a.query(&debit), "UPDATE 1");
    assert_eq!(a.query(&credit("t1")), "UPDATE 0", "mistaken for a duplicate");
    b.query(&sql.claim("2"));
    assert_eq!(a.query(&credit("t1-credit")), "UPDATE 0", "fenced");
    assert_eq!(total(), "170");

    server.query(RESET);
    assert_eq!(a.query(&format!("BEGIN; {debit}")), "BEGIN UPDATE 1");
    b.send(&sql.claim("2"));
    server.wait_until_blocked();
    a.query("UPDATE ledger SET value = value + 30 WHERE owner = 'payee'; COMMIT;");
    assert_eq!(b.receive(), "UPDATE 1");
    assert_eq!(server.query("SELECT max(value) FROM ledger").trim(), "130");
    assert_eq!(total(), "200");
}
