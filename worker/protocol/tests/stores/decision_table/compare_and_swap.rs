//! A reads $100 to withdraw $5, while B deposits $20.

use crate::postgres::Postgres;
use crate::printed::{bind, recipe, statements};
use crate::schema::schema;

pub(super) const ROW: super::Row = [
    "**Compare-and-swap** when you update one record and conflicts are rare.",
    "Versions never repeat, and the loser rereads and recomputes.",
];

#[test]
fn no_update_is_lost_only_if_versions_are_new_and_the_loser_recomputes() {
    let [read, write] = statements(recipe("Two clients update one row"));
    let swap = |version: u32, value: u32| {
        bind(write, &[("value", &value.to_string()), ("version", &version.to_string())])
    };
    let recreate = |value| {
        format!("DELETE FROM ledger; INSERT INTO ledger VALUES ('shop', 'balance', {value}, 0, 1);")
    };
    let server = Postgres::start(schema());
    let (mut a, mut b) = (server.connect(), server.connect());
    let mut lose_the_race_then = |sql: &str| {
        server.query(&recreate(100));
        assert_eq!(a.query(read), "100|1");
        assert!(b.query(&format!("BEGIN; {}", swap(1, 120))).contains("UPDATE 1"));
        a.send(&swap(1, 95));
        server.wait_until_blocked();
        assert_eq!(b.query("COMMIT;"), "COMMIT");
        assert!(a.receive().contains("UPDATE 0"));
        assert_eq!(a.query(read), "120|2");
        a.query(sql);
        a.query("SELECT value FROM ledger;")
    };
    assert_eq!(lose_the_race_then(&swap(2, 120 - 5)), "115");
    assert_eq!(lose_the_race_then(&swap(2, 100 - 5)), "95", "A reread only the version");

    // A's response is lost. Its retry changes no row, so it rereads and withdraws again.
    let retried = [swap(2, 115), swap(2, 115), swap(3, 110)].join(" ");
    assert_eq!(lose_the_race_then(&retried), "110");

    // The row is recreated at version 1 before a delayed copy of A's write arrives.
    assert_eq!(lose_the_race_then(&format!("{} {}", recreate(120), swap(1, 95))), "95");
}
