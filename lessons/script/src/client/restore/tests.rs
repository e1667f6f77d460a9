//! A client that is rebuilt from the log equals the client that produced the log.

use std::fs;
use std::rc::Rc;

use protocol::rules::Preset;

use super::*;
use crate::runner::Runner;
use crate::sim_driver::{SimDriver, block_on};
use crate::{parse, parse_command, with_model_files};

const START_MS: u64 = 1_700_000_000_000;

/// Compares every field except the message counter, which restarts, a pending fault, which is not
/// logged, and the values' names, which the runner takes from the script.
fn assert_restored(runner: &Runner<SimDriver>, log: &[TraceEvent], context: &str) {
    for client in runner.clients() {
        let job = runner.script().interpreter(runner.variant(), client.name.as_str());
        let restored = Client::restore(client.name.clone(), job, START_MS, log).unwrap();
        let value_names = restored.value_names.clone();
        let expected = Client { n_messages: 0, next_fault: None, value_names, ..client.clone() };
        assert_eq!(format!("{restored:?}"), format!("{expected:?}"), "{context}");
    }
}

fn assert_restored_after_each(commands: &[&str]) {
    let text = "clients A B\nlease orders\nresource ledger\nshard stock\naccount alice\n\
        apiserver jobs\nserver north south west";
    let driver = Rc::new(SimDriver::new(START_MS, Preset::Repaired));
    let mut runner = Runner::new(parse(text).unwrap(), "", Rc::clone(&driver));
    for text in commands {
        let command = parse_command(&runner.script().declarations, text).expect(text);
        block_on(runner.perform(command)).expect(text);
        let mut log = driver.world().log().to_vec();
        assert_restored(&runner, &log, text);
        // An object's events can reach the lab after the client has reported the response.
        if !commands.contains(&"crash jobs and lose storage") {
            log.sort_by_key(|event| !event.node.is_client());
            assert_restored(&runner, &log, text);
        }
    }
}

#[test]
fn clients_are_restored_after_every_step_of_every_lesson() {
    let course = concat!(env!("CARGO_MANIFEST_DIR"), "/../course");
    for (slug, folder) in test_support::folders_with(course, "script.txt") {
        let read = |name: &str| fs::read_to_string(folder.join(name)).ok();
        let text =
            with_model_files(&read("script.txt").unwrap(), |it| read(&format!("models/{it}")));
        let script = parse(&text).unwrap();
        for variant in &script.variants {
            let driver = Rc::new(SimDriver::new(START_MS, script.preset(&variant.id)));
            let mut runner = Runner::new(script.clone(), &variant.id, Rc::clone(&driver));
            while let Some(report) = block_on(runner.run_step()).unwrap() {
                let context = format!("{slug} [{}] {}", variant.id, report.step);
                assert_restored(&runner, driver.world().log(), &context);
            }
        }
    }
}

#[test]
fn reported_storage_losses_are_restored() {
    assert_restored_after_each(&[
        "crash stock and lose storage",
        "A apply stock apples=1",
        "A acquire orders ttl=1h",
        "crash ledger and lose storage",
        "drop reply to A",
        "A claim ledger lease=orders",
        "A claim ledger lease=orders",
        "crash alice and lose storage",
        "A claim alice lease=orders",
        "A release orders",
        "A acquire orders ttl=1h",
    ]);
}

#[test]
fn a_plain_lock_uses_up_its_value_with_and_without_a_reload() {
    assert_restored_after_each(&["A lock north ttl=1h", "A lock south ttl=1h", "A redlock ttl=1h"]);
}

#[test]
fn observed_elections_are_restored() {
    assert_restored_after_each(&[
        "A elect jobs ttl=2s",
        "A elect jobs ttl=2s",
        "B elect jobs ttl=2s",
        "B elect jobs ttl=1h wait",
        "delay reply to A 1s",
        "start A get jobs name=jobs",
        "wait 100ms",
        "B elect jobs ttl=2s",
        "finish A",
        "A delete jobs name=jobs",
        "A elect jobs ttl=1h",
        "B elect jobs ttl=2s",
    ]);
}

#[test]
fn a_version_reused_after_a_storage_loss_restores_the_newer_lease() {
    assert_restored_after_each(&[
        "A elect jobs ttl=2s",
        "crash jobs and lose storage",
        "B elect jobs ttl=1h",
    ]);
}

#[test]
fn redlock_attempts_are_counted_once_each() {
    assert_restored_after_each(&[
        "A redlock ttl=1s",
        "A lock north value=v ttl_ms=1000",
        "A redlock ttl=1s",
    ]);
}

#[test]
fn a_repeated_seal_is_restored() {
    assert_restored_after_each(&[
        "A apply stock apples=1 id=op1",
        "A seal stock epoch=1",
        "B apply stock apples=2",
        "B seal stock epoch=1",
    ]);
}

#[test]
fn a_duplicated_read_restores_the_first_response() {
    assert_restored_after_each(&[
        "B claim ledger lease=orders token=1",
        "duplicate request from A",
        "start A read ledger balance token=none",
        "wait 5ms",
        "B write ledger balance=1 lease=orders token=1",
        "finish A",
    ]);
}
