use std::pin::pin;
use std::task::{Context, Waker};

use protocol::control::{Control, Crash};
use protocol::ids::ObjectKind;
use protocol::rules::{Preset, RuleValue};
use protocol::trace::{CrashPoint, Marker, NOTE_LENGTH_MAX};

use super::*;
use crate::runner::experiment;
use crate::sim_driver::{SimDriver, block_on};
use crate::{parse, parse_command};

/// Advances the simulated clock without running a command.
fn advance_clock(driver: &SimDriver, ms: u64) {
    let mut sleep = pin!(driver.sleep(ms));
    while sleep.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending() {
        assert!(driver.idle(), "the clock advances");
    }
}

const SCENARIO: &str = "title \"Late\"\nclients A\nlease orders\nrules orders repaired\n";

#[test]
fn recorded_commands_replay_with_the_same_outcomes() {
    let driver = Rc::new(SimDriver::new(1_000_000, Preset::Repaired));
    let mut runner = Runner::new(parse(SCENARIO).expect("valid script"), "", Rc::clone(&driver));
    runner.start_recording();
    let store = NodeId::Object(ObjectKind::Resource, "ledger".try_into().expect("a name"));
    let mut declare = |node| block_on(runner.declare(node, RulesUpdate::default()));
    declare(store.clone()).expect("the name is free");
    declare(store).expect_err("the name is taken");
    let name = "B".try_into().expect("a name");
    let client = runner.declare(NodeId::Client(name), RulesUpdate::default());
    block_on(client).expect("the name is free");
    let mut action = |text: &str| {
        let command = parse_command(&runner.script().declarations, text).expect(text);
        let result = block_on(runner.perform(command));
        advance_clock(&driver, 1_500);
        result.map(|report| report.outcome.map(|outcome| outcome.word()))
    };
    assert_eq!(action("A acquire orders ttl=2s"), Ok(Some("granted")));
    assert_eq!(action("A claim ledger"), Ok(Some("claimed")));
    assert_eq!(action("pause A"), Ok(None));
    action("pause A").expect_err("A is already paused");
    assert_eq!(action("B acquire orders ttl=1min"), Ok(Some("granted")));
    assert_eq!(action("B claim ledger"), Ok(Some("claimed")));
    assert_eq!(action("resume A"), Ok(None));
    assert_eq!(action("A write ledger balance=1"), Ok(Some("fenced")));

    let text = runner.script().to_string();
    assert!(text.contains("wait until orders expires\n  pause A\n"), "{text}");
    assert!(!text.contains("wait until orders expires\n  B"), "waited for once: {text}");
    assert!(text.contains("step hand-1 \"A requests the lease on orders\""), "{text}");
    let reparsed = parse(&text).expect(&text);
    assert_eq!(reparsed.to_string(), text);
    let driver = Rc::new(SimDriver::new(5_000_000, Preset::Repaired));
    let reports = block_on(Runner::new(reparsed, "", driver).run_to_end()).expect("a run");
    assert_eq!(reports.len(), 5, "one step per response: {text}");
    let unmet = reports.iter().flat_map(|step| step.checks()).find(|check| !check.met);
    assert!(unmet.is_none(), "{unmet:?} in {text}");
}

const THREE_STEPS: &str = "clients A B\nlease orders\nresource ledger\ntransaction rent\n\
    step hand-1 \"A pauses\"\npause A\nstep two \"B acquires\"\nB acquire orders ttl=1h\n\
    step three \"A resumes\"\nresume A\n";

/// A recording of [`THREE_STEPS`], after `n_run` of them.
fn recording_at(n_run: usize) -> (Runner<SimDriver>, Rc<SimDriver>) {
    let driver = Rc::new(SimDriver::new(1_000_000, Preset::Repaired));
    let mut runner = Runner::new(parse(THREE_STEPS).unwrap(), "", Rc::clone(&driver));
    runner.start_recording();
    block_on(runner.ensure_set_up()).unwrap();
    for _ in 0..n_run {
        block_on(runner.run_step()).unwrap();
    }
    (runner, driver)
}

fn perform(runner: &mut Runner<SimDriver>, text: &str) -> Result<(), RunError> {
    let command = parse_command(&runner.script().declarations, text).expect(text);
    block_on(runner.perform(command))?.accepted()
}

#[test]
fn a_rejected_command_changes_neither_the_script_nor_the_log() {
    let long_note = format!("note \"{}\"", "a".repeat(NOTE_LENGTH_MAX + 1));
    let rejected = [
        "resume B",
        "finish B",
        "deliver rent commit",
        "drop waiting rent prepare",
        "B write ledger balance=B.balance+1",
        "B claim ledger lease=orders token=0",
        &long_note,
    ];
    for text in rejected {
        for n_run in 0..=3 {
            for is_experiment in [false, true] {
                let (mut runner, driver) = recording_at(n_run);
                let (before, n_events) = (runner.script().clone(), driver.world().log().len());
                let command = parse_command(&before.declarations, text).expect(text);
                let result = match is_experiment {
                    true => block_on(runner.run_experiment(
                        None,
                        "Fault",
                        &mut experiment::once(command),
                    )),
                    false => perform(&mut runner, text),
                };
                result.expect_err(text);
                assert_eq!(*runner.script(), before, "{text} after {n_run} steps");
                assert_eq!(driver.world().log().len(), n_events, "{text} after {n_run} steps");
                assert_eq!(block_on(runner.run_to_end()).unwrap().len(), 3 - n_run);
            }
        }
    }
}

#[test]
fn a_control_that_its_object_rejects_leaves_the_script_unchanged() {
    let (mut runner, driver) = recording_at(1);
    let before = runner.script().clone();
    let crash = Control::Crash(Crash::new(CrashPoint::Now, true));
    block_on(driver.control(&before.declarations.objects[1], &crash)).unwrap();
    perform(&mut runner, "crash ledger at now").expect_err("it is down");
    assert_eq!(*runner.script(), before);
    assert_eq!(block_on(runner.run_to_end()).unwrap().len(), 2);
}

#[test]
fn a_command_in_the_middle_starts_a_step_of_its_own() {
    let (mut runner, _) = recording_at(1);
    let first = runner.script().steps[0].clone();
    perform(&mut runner, "pause B").unwrap();
    let steps = &runner.script().steps;
    assert_eq!((&steps[0], steps.len(), steps[1].id.as_str()), (&first, 2, "hand-2"));
}

#[test]
fn a_failed_declaration_leaves_the_name_free() {
    let (mut runner, _) = recording_at(0);
    let node = NodeId::Object(ObjectKind::Lease, "jobs".try_into().unwrap());
    let set = [("no_such_rule".to_owned(), RuleValue::Switch(true))].into();
    block_on(runner.declare(node.clone(), RulesUpdate { preset: None, set })).unwrap_err();
    block_on(runner.declare(node, RulesUpdate::default())).unwrap();
}

#[test]
fn a_note_stays_a_note_whatever_its_text() {
    for text in
        ["step: two", "variant: b", "by its own clock", "there is no way out", "Off script. x"]
    {
        let (mut runner, driver) = recording_at(0);
        block_on(runner.perform(Command::Note(text.to_owned()))).unwrap();
        let note = driver.world().log().last().unwrap().kind.clone();
        assert_eq!(note, TraceKind::noted(text.to_owned(), Marker::Verbatim));
        assert_eq!(note.conclusion(), None, "{text}");
    }
}

/// Records `commands` after `setup`, and returns their outcomes. `+lease` adds a lease.
fn record(setup: &str, commands: &[&str]) -> Result<Vec<&'static str>, String> {
    let simulate =
        |script| Runner::new(script, "", Rc::new(SimDriver::new(1_000_000, Preset::Repaired)));
    let mut runner = simulate(parse(setup).unwrap());
    runner.start_recording();
    let mut outcomes = Vec::new();
    for text in commands {
        if *text == "+lease" {
            let lease = NodeId::Object(ObjectKind::Lease, "added".try_into().unwrap());
            block_on(runner.declare(lease, RulesUpdate::default()))?;
            continue;
        }
        let command =
            parse_command(&runner.script().declarations, text).map_err(|error| error.problem)?;
        let report = block_on(runner.perform(command)).map_err(|error| error.problem)?;
        outcomes.extend(report.outcome.map(|outcome| outcome.word()));
    }
    let replay = block_on(simulate(parse(&runner.script().to_string()).unwrap()).run_to_end());
    assert!(replay.unwrap().iter().all(|step| step.is_as_expected()), "{}", runner.script());
    Ok(outcomes)
}

#[test]
fn a_lock_and_a_plain_write_need_no_lease() {
    let commands = [
        "A lock north ttl=30s",
        "A write db balance=100",
        "B lock north ttl=30s",
        "wait until north expires",
        "B lock north ttl=30s",
        "B read db balance",
        "+lease",
        "A unlock north",
        "B write db balance=B.balance+20",
        "B unlock north",
    ];
    assert_eq!(
        record("clients A B\nserver north\nresource db\nrules db guard=none", &commands).unwrap(),
        ["locked", "applied", "taken", "locked", "value", "not_yours", "applied", "unlocked"]
    );
}

#[test]
fn a_fenced_resource_needs_a_grant_unless_the_command_declines_it() {
    let setup = "clients A\nlease orders\nresource db";
    assert!(record(setup, &["A write db k=1"]).unwrap_err().contains("never granted"));
    assert_eq!(record(setup, &["A write db k=1 token=none"]).unwrap(), ["not_claimed"]);
}

#[test]
fn a_recording_still_parses_after_a_second_lease_is_added() {
    let setup = "clients A\nlease orders\nresource db";
    let work = ["A acquire orders ttl=1h", "A claim db", "A write db k=1", "A read db k"];
    record(setup, &[&work[..], &["+lease"]].concat()).unwrap();
    let error = record(setup, &[&work[..], &["A apply db k+=1 id=x", "+lease"]].concat());
    assert!(error.unwrap_err().contains("only one lease"));
}

/// The text of a script after the recorder has added a node to it.
fn with_node(text: &str, node: NodeId) -> Result<String, String> {
    let (before, driver) = (parse(text).unwrap(), SimDriver::new(1_000_000, Preset::Repaired));
    let mut runner = Runner::new(before.clone(), before.default_variant(), Rc::new(driver));
    block_on(runner.declare(node, RulesUpdate::default()))?;
    let amended = crate::amend(text, &before, runner.script());
    // A script with a lease prints that a write has no token.
    let running = runner.script().to_string().replace(" token=none", "");
    assert_eq!(parse(&amended).unwrap().to_string(), running);
    Ok(amended)
}

#[test]
fn a_new_client_gets_no_job() {
    let text = "variant x X\nvariant y Y\nclients A B\nprovider api\n\
        [x] job bill # mine\n  charge api\n[y] job bill\n  count api\n";
    let amended = with_node(text, NodeId::Client("Inspector".try_into().unwrap())).unwrap();
    assert!(amended.contains("[x] job bill for A B # mine\n"), "{amended}");
    assert!(amended.contains("[y] job bill for A B\n"), "{amended}");
}

#[test]
fn a_first_lease_does_not_fence_the_writes_before_it() {
    let lease = || NodeId::Object(ObjectKind::Lease, "lock".try_into().unwrap());
    let text = "clients A\nresource db\nstep s S\n  A write db paid=1\n    -> applied\n";
    for text in [text, &with_node(text, lease()).unwrap()] {
        let driver = Rc::new(SimDriver::new(1_000_000, Preset::Repaired));
        let reports = block_on(Runner::new(parse(text).unwrap(), "", driver).run_to_end());
        assert!(reports.unwrap()[0].is_as_expected(), "{text}");
    }
    let problem = with_node("clients A\nresource db\nA write db paid=1", lease()).unwrap_err();
    assert!(problem.contains("add it in the editor"), "{problem}");
}
