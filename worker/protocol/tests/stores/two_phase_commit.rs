//! The test coordinates a $30 transfer between two databases, whose accounts each have $100.

use crate::postgres::Postgres;
use crate::session::Session;

const DEBIT: &str = "BEGIN; UPDATE account SET balance = balance - 30;";
const CREDIT: &str = "BEGIN; UPDATE account SET balance = balance + 30;";
const READ: &str = "SELECT balance FROM account;";

struct Participants {
    server: Postgres,
    alice: Session,
    bob: Session,
}

impl Participants {
    fn start() -> Self {
        let server = Postgres::start("CREATE DATABASE alice; CREATE DATABASE bob;");
        let [alice, bob] = ["alice", "bob"].map(|name| {
            let mut session = server.connect_to(name);
            session.query("CREATE TABLE account AS SELECT 100 AS balance;");
            session
        });
        Self { server, alice, bob }
    }

    fn reset(&mut self) {
        for session in [&mut self.alice, &mut self.bob] {
            session.query("UPDATE account SET balance = 100;");
        }
    }

    /// Prepares both sides, and delivers COMMIT only to Alice.
    fn commit_half(&mut self) {
        self.alice.query(&format!("{DEBIT} PREPARE TRANSACTION 'debit';"));
        self.bob.query(&format!("{CREDIT} PREPARE TRANSACTION 'credit';"));
        assert_eq!(self.alice.query("COMMIT PREPARED 'debit';"), "COMMIT PREPARED");
    }

    fn commit_the_rest(&mut self) {
        assert_eq!(self.bob.query("COMMIT PREPARED 'credit';"), "COMMIT PREPARED");
    }

    /// Closes Bob's connection, and opens a new one.
    fn reconnect_bob(&mut self) {
        self.bob = self.server.connect_to("bob");
    }

    fn balances(&mut self) -> [String; 2] {
        [self.alice.query(READ), self.bob.query(READ)]
    }
}

#[test]
fn a_transfer_is_atomic_only_if_both_sides_prepare_and_wait_for_the_logged_decision() {
    let mut bank = Participants::start();

    // The coordinator crashes. Other writers block until it restarts and resends its decision.
    bank.commit_half();
    bank.reconnect_bob();
    let mut writer = bank.server.connect_to("bob");
    writer.send("UPDATE account SET balance = balance + 1;");
    bank.server.wait_until_blocked();
    bank.commit_the_rest();
    assert_eq!(writer.receive(), "UPDATE 1");
    assert_eq!(bank.balances(), ["70", "131"]);

    // Bob cannot prepare, so losing the connection rolls his side back.
    bank.reset();
    bank.bob.query(CREDIT);
    bank.alice.query(&format!("{DEBIT} PREPARE TRANSACTION 'debit'; COMMIT PREPARED 'debit';"));
    bank.reconnect_bob();
    assert_eq!(bank.balances(), ["70", "100"]);

    // Bob's side is aborted, by a coordinator that has lost its log or to end the blocking.
    bank.reset();
    bank.commit_half();
    bank.bob.query("ROLLBACK PREPARED 'credit';");
    assert_eq!(bank.balances(), ["70", "100"]);
}

/// Verifies what the lesson "two-accounts-one-decision" says about isolation.
#[test]
fn plain_reads_see_half_a_transfer_and_locking_reads_wait() {
    let mut bank = Participants::start();
    bank.commit_half();
    for level in ["READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"] {
        let read = format!("BEGIN ISOLATION LEVEL {level}; {READ} COMMIT;");
        assert_eq!(bank.alice.query(&read), "BEGIN 70 COMMIT");
        assert_eq!(bank.bob.query(&read), "BEGIN 100 COMMIT");
    }

    let mut reader = bank.server.connect_to("bob");
    reader.send("SELECT balance FROM account FOR SHARE;");
    bank.server.wait_until_blocked();
    bank.commit_the_rest();
    assert_eq!(reader.receive(), "130");
}
