//! The SQL at the end of the lesson "Lost replies".

use crate::postgres::Postgres;
use crate::printed::{bound, statements};
use crate::session::Session;

const PAGE: &str = include_str!("../../../../lessons/content/lost-replies.md");

/// What makes a lease of a minute run out.
const A_MINUTE_PASSES: &str = "UPDATE lease SET until = until - interval '61 seconds'";

/// The statements of the page, by what they are for.
struct Sql {
    create: &'static str,
    take: &'static str,
    write: &'static str,
    was_it_done: &'static str,
    renew: &'static str,
    claim: &'static str,
}

impl Sql {
    fn of_the_page() -> Self {
        let [create, take, write, was_it_done, renew, claim] = statements(PAGE);
        Self { create, take, write, was_it_done, renew, claim }
    }

    fn write(&self, token: &str, id: &str, balance: &str) -> String {
        bound(self.write, &[("mine", token), ("write_id", id), ("balance", balance)])
    }

    fn was_it_done(&self, id: &str) -> String {
        bound(self.was_it_done, &[("write_id", id)])
    }

    fn renew(&self, token: &str) -> String {
        bound(self.renew, &[("mine", token)])
    }

    fn claim(&self, token: &str) -> String {
        bound(self.claim, &[("mine", token)])
    }
}

/// A server with the tables, and two connections.
fn begin(sql: &Sql) -> (Postgres, Session, Session) {
    let server = Postgres::start(sql.create);
    let (a, b) = (server.connect(), server.connect());
    (server, a, b)
}

fn balance(server: &Postgres) -> String {
    server.query("SELECT value FROM ledger").trim().to_owned()
}

#[test]
fn a_late_holder_changes_nothing_and_can_tell_why() {
    let sql = Sql::of_the_page();
    let (server, mut a, mut b) = begin(&sql);
    assert_eq!(a.ask(sql.take), "1 UPDATE 1");
    assert_eq!(b.ask(sql.take), "UPDATE 0", "A has it");
    assert_eq!(a.ask(&sql.write("1", "w1", "110")), "UPDATE 1");
    assert_eq!(a.ask(&sql.write("1", "w1", "110")), "UPDATE 0", "the same write again");
    assert_eq!(a.ask(&sql.was_it_done("w1")), "w1");

    server.query(A_MINUTE_PASSES);
    assert_eq!(b.ask(sql.take), "2 UPDATE 1");
    assert_eq!(a.ask(&sql.write("1", "w2", "95")), "UPDATE 0", "B has not written yet");
    assert_eq!(b.ask(&sql.write("2", "w3", "120")), "UPDATE 1");
    assert_eq!(a.ask(&sql.write("1", "w2", "95")), "UPDATE 0");
    assert_eq!(a.ask(&sql.was_it_done("w2")), "", "fenced");
    assert_eq!(a.ask(&sql.was_it_done("w1")), "w1", "the past may be asked about");
    assert_eq!(a.ask(&sql.renew("1")), "UPDATE 0");
    assert_eq!(b.ask(&sql.renew("2")), "UPDATE 1");
    assert_eq!(balance(&server), "120");
}

#[test]
fn a_write_and_a_new_holder_wait_for_each_other() {
    let sql = Sql::of_the_page();
    let (server, mut a, mut b) = begin(&sql);

    // Both want the lease at once.
    assert_eq!(a.ask(&format!("BEGIN; {}", sql.take)), "BEGIN 1 UPDATE 1");
    b.send(sql.take);
    server.await_waiting();
    assert_eq!(a.ask("COMMIT;"), "COMMIT");
    assert_eq!(b.hear(), "UPDATE 0");

    // B is about to take it when A writes.
    server.query(A_MINUTE_PASSES);
    assert_eq!(b.ask(&format!("BEGIN; {}", sql.take)), "BEGIN 2 UPDATE 1");
    a.send(&sql.write("1", "w1", "95"));
    server.await_waiting();
    assert_eq!(b.ask("COMMIT;"), "COMMIT");
    assert_eq!(a.hear(), "UPDATE 0");
    assert_eq!(balance(&server), "100");

    // B's write is under way when A takes it: A reads what B has written.
    server.query(A_MINUTE_PASSES);
    let write = sql.write("2", "w2", "120");
    assert_eq!(b.ask(&format!("BEGIN; {write}")), "BEGIN UPDATE 1");
    a.send(sql.take);
    server.await_waiting();
    assert_eq!(b.ask("COMMIT;"), "COMMIT");
    assert_eq!(a.hear(), "3 UPDATE 1");
    assert_eq!(balance(&server), "120");

    // The same write comes twice, the second while the first is under way.
    let write = sql.write("3", "w3", "130");
    assert_eq!(a.ask(&format!("BEGIN; {write}")), "BEGIN UPDATE 1");
    b.send(&write);
    server.await_waiting();
    assert_eq!(a.ask("COMMIT;"), "COMMIT");
    assert_eq!(b.hear(), "UPDATE 0");
    assert_eq!(b.ask(&sql.was_it_done("w3")), "w3");
}

#[test]
fn a_token_from_elsewhere_is_claimed() {
    let sql = Sql::of_the_page();
    let (server, mut a, mut b) = begin(&sql);
    assert_eq!(a.ask(&sql.claim("33")), "UPDATE 1");
    assert_eq!(a.ask(&sql.write("33", "w1", "110")), "UPDATE 1");
    assert_eq!(b.ask(&sql.claim("34")), "UPDATE 1");
    assert_eq!(a.ask(&sql.write("33", "w2", "95")), "UPDATE 0", "B has not written yet");
    assert_eq!(a.ask(&sql.claim("33")), "UPDATE 0");
    assert_eq!(b.ask(&sql.claim("34")), "UPDATE 1", "asked again after a lost reply");
    assert_eq!(b.ask(&sql.write("34", "w3", "120")), "UPDATE 1");
    assert_eq!(balance(&server), "120");
}
