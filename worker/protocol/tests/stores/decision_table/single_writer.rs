//! Clients concurrently deposit $5 and $20 into $100, through a writer that takes no locks.

use std::sync::mpsc;
use std::thread;

use crate::postgres::Postgres;
use crate::session::Session;

pub(super) const ROW: super::Row = [
    "**A _single writer_** when one process or Durable Object can make every change.",
    "Nothing else writes, not even its old instance during a deploy. It finishes one update \
     before reading for the next.",
];

fn read(writer: &mut Session) -> u32 {
    writer.query("SELECT balance FROM account;").parse().expect("a balance")
}

fn write(writer: &mut Session, balance: u32) {
    assert_eq!(writer.query(&format!("UPDATE account SET balance = {balance};")), "UPDATE 1");
}

fn deposit(writer: &mut Session, amount: u32) {
    let balance = read(writer);
    write(writer, balance + amount);
}

#[test]
fn no_update_is_lost_only_if_one_instance_makes_one_update_at_a_time() {
    let server = Postgres::start("CREATE TABLE account AS SELECT 100 AS balance");
    let (mut writer, mut other) = (server.connect(), server.connect());
    let (sender, requests) = mpsc::channel();
    for (amount, sender) in [(5, sender.clone()), (20, sender)] {
        thread::spawn(move || sender.send(amount).expect("the writer is running"));
    }
    for amount in requests {
        deposit(&mut writer, amount);
    }
    assert_eq!(read(&mut writer), 125);

    write(&mut writer, 100);
    let balance = read(&mut writer);
    other.query("UPDATE account SET balance = balance + 20;");
    write(&mut writer, balance + 5);
    assert_eq!(read(&mut writer), 105, "even an atomic write is lost if it bypasses the writer");

    write(&mut writer, 100);
    let balance = read(&mut other);
    deposit(&mut writer, 20);
    write(&mut other, balance + 5);
    assert_eq!(read(&mut writer), 105, "the old instance's last write arrived after the deploy");

    write(&mut writer, 100);
    let balance = read(&mut writer);
    deposit(&mut writer, 20);
    write(&mut writer, balance + 5);
    assert_eq!(read(&mut writer), 105, "the writer started an update during another one");
}
