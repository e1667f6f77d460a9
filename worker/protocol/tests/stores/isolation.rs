//! Verifies what the course says about PostgreSQL's default isolation level.

use crate::postgres::Postgres;
use crate::schema::schema;

/// Verifies a statement in the lesson "Fencing an external database".
#[test]
fn read_committed_allows_lost_updates() {
    let server = Postgres::start(schema());
    let (mut a, mut b) = (server.connect(), server.connect());
    let write = |balance| format!("UPDATE accounts SET balance = {balance} WHERE id = 1;");
    assert_eq!(a.query("SHOW transaction_isolation;"), "read committed");
    assert_eq!(a.query("BEGIN; SELECT balance FROM accounts WHERE id = 1;"), "BEGIN 0");
    assert_eq!(b.query(&write(120)), "UPDATE 1", "the read took no lock");
    assert_eq!(a.query(&format!("{} COMMIT;", write(95))), "UPDATE 1 COMMIT");
    assert_eq!(b.query("SELECT balance FROM accounts WHERE id = 1;"), "95");
}
