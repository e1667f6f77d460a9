//! A reads $100 to withdraw $5, while B deposits $20.

use crate::postgres::Postgres;

pub(super) const ROW: super::Row = [
    "**Compare-and-swap** when you update one record and conflicts are rare.",
    "Versions never repeat, and the loser rereads and recomputes.",
];

fn swap(version: u32, balance: u32) -> String {
    format!(
        "UPDATE account SET balance = {balance}, version = version + 1 WHERE version = {version};"
    )
}

#[test]
fn no_update_is_lost_only_if_versions_are_new_and_the_loser_recomputes() {
    let server = Postgres::start("CREATE TABLE account (balance int, version int)");
    let (mut a, mut b) = (server.connect(), server.connect());
    let mut lose_the_race_then = |sql: &str| {
        server.query("DELETE FROM account; INSERT INTO account VALUES (100, 1);");
        assert_eq!(a.query("TABLE account;"), "100|1");
        assert_eq!(b.query(&format!("BEGIN; {}", swap(1, 120))), "BEGIN UPDATE 1");
        a.send(&swap(1, 95));
        server.wait_until_blocked();
        assert_eq!(b.query("COMMIT;"), "COMMIT");
        assert_eq!(a.receive(), "UPDATE 0");
        assert_eq!(a.query("TABLE account;"), "120|2");
        a.query(sql);
        a.query("SELECT balance FROM account;")
    };
    assert_eq!(lose_the_race_then(&swap(2, 120 - 5)), "115");
    assert_eq!(lose_the_race_then(&swap(2, 100 - 5)), "95", "A reread only the version");

    // The row is recreated at version 1 before a delayed copy of A's write arrives.
    let recreate = "DELETE FROM account; INSERT INTO account VALUES (120, 1);";
    assert_eq!(lose_the_race_then(&format!("{recreate} {}", swap(1, 95))), "95");
}
