//! Runs scripts that declare `time held`.

use std::rc::Rc;

use lessons::lesson::count_commands;
use protocol::control::{HeldClocks, HoldTime};
use protocol::ids::NodeId;
use protocol::rules::Preset;
use script::driver::Driver as _;
use script::runner::Runner;
use script::sim_driver::{SimDriver, block_on};
use script::{Command, parse, parse_command};

const HEAD: &str = "time held\nclients A B\nlease orders\nserver redis\napiserver jobs\n\
    resource ledger\naccount alice bob\ntransaction rent\nstep one \"One\"\n";
const START_MS: u64 = 1_000_000;

struct Run {
    runner: Runner<SimDriver>,
    driver: Rc<SimDriver>,
}

/// Runs commands that are separated by semicolons, on a slow connection, and checks their assertions.
#[track_caller]
fn run(commands: &str) -> Run {
    run_script(&format!("{HEAD}{}", commands.replace(';', "\n")))
}

#[track_caller]
fn run_script(text: &str) -> Run {
    let driver = Rc::new(SimDriver::new(START_MS, Preset::Repaired).with_latency_ms(1_500));
    let mut runner = Runner::new(parse(text).unwrap(), "", Rc::clone(&driver));
    for report in block_on(runner.run_to_end()).unwrap() {
        report.checks().for_each(|check| assert!(check.met, "{check}"));
    }
    Run { runner, driver }
}

impl Run {
    fn skipped_ms(&self) -> u64 {
        let mut clocks = HeldClocks::default();
        self.driver.world().log().iter().for_each(|event| _ = clocks.observe(event));
        clocks.run_ms().unwrap() - START_MS
    }

    fn perform(&mut self, text: &str) -> &'static str {
        let command = parse_command(&self.runner.script().declarations, text).unwrap();
        block_on(self.runner.perform(command)).unwrap().outcome.map_or("", |it| it.word())
    }

    fn reload(&mut self) {
        let (script, log) = (self.runner.script().clone(), self.driver.world().log().to_vec());
        self.runner = Runner::restore(script, Rc::clone(&self.driver), &log);
    }
}

fn orders() -> NodeId {
    "lease/orders".to_owned().try_into().unwrap()
}

#[test]
fn the_declaration_round_trips_and_is_never_dropped() {
    let script = parse("clients A\nTime Held").unwrap();
    assert!(script.holds_time && parse(&script.to_string()).unwrap() == script);
    assert!(
        parse_command(&script.declarations, "time held")
            .unwrap_err()
            .problem
            .contains("top of the script")
    );
    for bad in [
        "time",
        "time real",
        "time held 5s",
        "step a \"A\"\ntime held",
        "variant a \"A\"\n[a] time held",
    ] {
        assert!(parse(bad).is_err(), "{bad}");
    }
    assert!(parse("clients time\nlease orders\ntime acquire orders ttl=1s").is_ok());
}

#[test]
fn a_ttl_is_sent_as_typed_and_expires_to_the_millisecond() {
    run("A acquire orders ttl=1s; -> granted ttl_ms=1000; A lock redis ttl=1s; wait 999ms
        A check orders; -> valid; B acquire orders ttl=1s; -> refused
        B lock redis ttl=1s; -> taken remaining_ms=1; wait 1ms
        expect orders.holder=nothing; A check orders; -> expired; B lock redis ttl=1s; -> locked");
}

#[test]
fn a_held_lease_sets_no_alarm() {
    assert_eq!(run("A acquire orders ttl=1s").driver.world().next_event_ms(), None);
}

#[test]
fn a_deadline_runs_as_soon_as_its_object_can_run_it() {
    for (before, after) in [
        ("crash orders at now and stay down; wait 40s", "restart orders"),
        ("alarm orders suppress; wait 40s", "alarm orders resume"),
        ("wait 20s", "clock orders +10s"),
        ("clock orders +10s; wait 19s", "wait until orders expires"),
        ("crash orders at now", "wait until orders.holder=nothing"),
    ] {
        run(&format!(
            "A acquire orders ttl=30s; {before}; expect orders.holder=A; {after}
            expect orders.holder=nothing"
        ));
    }
}

#[test]
fn a_waiters_ttl_starts_in_the_middle_of_a_skip() {
    run("A acquire orders ttl=30s; B acquire orders ttl=30s request=r wait=1min; -> queued
        wait 59s; expect orders.holder=B; wait 1s; expect orders.holder=nothing");
}

#[test]
fn a_polling_client_skips_to_the_first_poll_that_can_succeed() {
    for (commands, skipped_ms) in [
        ("A acquire orders ttl=30s; B await orders ttl=1s request=r wait=1min; -> granted", 30_000),
        (
            "A acquire orders ttl=30s delay=5s; B await orders ttl=1s request=r wait=1min; -> granted",
            35_000,
        ),
        ("A acquire orders ttl=30s; B await orders ttl=1s request=r wait=5s; -> timeout", 5_001),
        (
            "A elect jobs ttl=15s; B elect jobs ttl=15s wait; -> stored; expect holds one_holder",
            15_000,
        ),
    ] {
        assert_eq!(run(commands).skipped_ms(), skipped_ms, "{commands}");
    }
}

#[test]
fn an_injected_delay_spends_held_time_once() {
    for (fault, outcome) in [
        ("delay request from A 40s", "lost"),
        ("delay reply to A 40s", "granted"),
        ("delay orders renew 40s times=1", "lost"),
        ("delay orders renew 40s reply times=1", "granted"),
    ] {
        let mut run = run(&format!(
            "A acquire orders ttl=30s; {fault}; A renew orders ttl=30s; -> {outcome}
            expect orders.holder=nothing"
        ));
        run.perform("A renew orders ttl=30s");
        run.reload();
        run.perform("A renew orders ttl=30s");
        assert_eq!(run.skipped_ms(), 40_000, "{fault}");
    }
}

#[test]
fn a_skip_waits_for_open_requests_and_stops_for_delayed_ones() {
    run(
        "start A acquire orders ttl=30s; wait 40s; expect orders.holder=nothing; finish A; -> granted",
    );
    run("A acquire orders ttl=30s; delay request from A 20s; start A renew orders ttl=30s
        wait 49s; expect orders.holder=A; wait 1s; expect orders.holder=nothing; finish A; -> granted");
}

#[test]
fn a_wait_takes_real_time_only_until_the_transaction_ends() {
    let run = run("A open alice balance=100; A open bob balance=100; drop rent prepare to=bob
        start A run rent alice-30 bob+30 within=20s; wait 1h; expect rent.phase=done_abort");
    assert!(run.driver.now_ms() - START_MS < 60_000);
}

#[test]
fn a_recording_has_no_wait_that_the_user_did_not_make() {
    let mut run = run("A open alice balance=100; A open bob balance=100; drop rent prepare to=bob");
    run.runner.start_recording();
    run.perform("A acquire orders ttl=1s");
    run.perform("start A run rent alice-30 bob+30 within=20s");
    block_on(run.runner.idle(60_000)).unwrap();
    assert_eq!(run.perform("B acquire orders ttl=1s"), "refused");
    let replay = run_script(&format!("{}expect rent.phase=done_abort", run.runner.script()));
    assert_eq!(replay.skipped_ms(), 0);
}

#[test]
fn a_run_follows_an_object_that_another_caller_has_advanced() {
    let mut run = run("A acquire orders ttl=30s");
    block_on(run.driver.hold_time(&orders(), HoldTime::new(START_MS + 25_000))).unwrap();
    assert_eq!(count_commands(run.driver.world().log().iter(), 0), 2, "the step is off its script");
    run.perform("wait 5s");
    assert_eq!(run.perform("A check orders"), "expired");
    assert_eq!(run.perform("B acquire orders ttl=30s"), "granted");
}

#[test]
fn an_impossible_skip_moves_no_clock() {
    let mut run = run("A acquire orders ttl=30s");
    let error = block_on(run.runner.perform(Command::Wait(HoldTime::MAX_MS))).unwrap_err();
    assert!(error.problem.contains("shorter duration"));
    assert_eq!(run.skipped_ms(), 0);
}

#[test]
fn a_candidate_sees_that_the_leader_has_renewed() {
    run("A elect jobs ttl=15s; B elect jobs ttl=15s; wait 10s; A elect jobs ttl=15s
        wait 10s; B elect jobs ttl=15s; -> follows");
}
