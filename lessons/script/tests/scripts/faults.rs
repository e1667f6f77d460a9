//! Tests client, network and object faults with short scripts in the simulator.

use std::cell::Cell;
use std::rc::Rc;

use protocol::control::{Control, ControlReply};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::rules::Preset;
use protocol::trace::{TraceEvent, TraceKind};
use script::client::Client;
use script::driver::{Answer, Driver, DriverError};
use script::parse;
use script::runner::{RunError, Runner};
use script::sim_driver::{SimDriver, block_on};

const PREAMBLE: &str =
    "clients A B\nlease orders\nresource ledger\nshard stock\nstep one \"One\"\n";

fn run(text: &str) -> Result<Rc<SimDriver>, RunError> {
    crate::support::run(&format!("{PREAMBLE}{text}"))
}

fn check(text: &str) -> Rc<SimDriver> {
    run(text).unwrap_or_else(|error| panic!("{error}"))
}

#[test]
fn client_can_have_two_writes_in_flight() {
    // Case C4: the high-water mark is raised before the value is stored, so the older value wins.
    check(
        "rules orders published\nrules ledger published\nslow ledger write 600ms times=1\n\
         A acquire orders ttl=1h\nstart A write ledger balance=1\nA renew orders ttl=1h\n\
         A write ledger balance=2\n-> applied version=1\nfinish A\n-> applied version=2\n\
         expect ledger.balance=1\nexpect broken effects_in_token_order\n",
    );
}

#[test]
fn a_paused_client_reads_its_reply_when_it_resumes() {
    let driver = check(
        "start A acquire orders ttl=1h\npause A\nwait 1s\nexpect orders.holder=A\nresume A\n\
         finish A\n-> granted token=1\n",
    );
    let world = driver.world();
    let position = |wanted: &str| {
        let is_wanted = |kind: &TraceKind| format!("{kind:?}").starts_with(wanted);
        world.log().iter().position(|event| is_wanted(&event.kind)).expect(wanted)
    };
    assert!(position("LeaseGranted") < position("ClientResumed"));
    assert!(position("ClientResumed") < position("ReplyReceived"));
}

#[test]
fn command_for_a_paused_client_is_an_error() {
    let error = run("pause A\nA acquire orders ttl=1h\n").err().unwrap();
    assert_eq!(error.line, 7);
    assert!(error.problem.contains("resume it first"), "{error}");
}

#[test]
fn client_drops_its_lease_on_learning_of_another_holder() {
    check(
        "A acquire orders ttl=1h\n-> granted token=1\nA acquire orders ttl=1h\n\
         -> refused holder=A\nA check orders\n-> valid\nclock orders +2h\n\
         B acquire orders ttl=1h\n-> granted token=2\nA check orders\n-> valid\n\
         A acquire orders ttl=1h\n-> refused holder=B\nA check orders\n-> unknown\n",
    );
}

#[test]
fn missing_value_or_token_is_reported_with_its_cause() {
    let error = run("A acquire orders ttl=1h\nA write ledger balance=A.balance+1\n").err().unwrap();
    assert!(error.problem.contains("A.balance is not known yet"), "{error}");
    let unset = "A read ledger balance token=none\nA write ledger balance=A.balance+1 token=none\n";
    let error = run(unset).err().unwrap();
    assert!(error.problem.contains("A read the key while nothing was stored"), "{error}");
    let error = run("A write ledger balance=1\n").err().unwrap();
    assert!(error.problem.contains("A was never granted orders"), "{error}");
}

#[test]
fn queued_client_retries_until_granted() {
    check(
        "A acquire orders ttl=1s\nB await orders ttl=1s request=r1 wait=5s\n-> granted token=2\n\
         A acquire orders ttl=1s request=r2 wait=2s\n-> queued position=1\n\
         B release orders\n-> released\nA acquire orders ttl=1s request=r2 wait=2s\n\
         -> granted token=3\n",
    );
}

#[test]
fn messages_are_dropped_delayed_and_duplicated() {
    check(
        "drop request from A\nA acquire orders ttl=1h\n-> silence\nexpect orders.token=nothing\n\
         drop reply to A\nA acquire orders ttl=1h request=r1\n-> silence\n\
         expect orders.holder=A\n",
    );
    check(
        "rules stock published atomic_apply=on\nduplicate request from A\n\
         A apply stock apples+=3 id=o1\n-> applied seq=1 value=3\nexpect stock.apples=6\n\
         expect broken one_effect_per_op_id\n",
    );
    // The paper's fence accepts a stale write that was delayed in transit (case C1).
    check(
        "rules ledger published atomic_write=on\nA acquire orders ttl=1s\n\
         delay request from A 1500ms\nstart A write ledger balance=1\n\
         wait until orders expires\nB acquire orders ttl=1h\nB read ledger balance\n\
         -> value value=nothing\nfinish A\n-> applied\nexpect broken no_older_effect\n",
    );
    check(
        "delay reply to A 800ms\nA acquire orders ttl=1s\n-> granted\nwait 150ms\n\
         A check orders\n-> valid\nwait 100ms\nA check orders\n-> expired\n",
    );
}

#[test]
fn objects_recover_from_partitions_and_crashes() {
    check(
        "unreachable orders acquire from=A times=1\nA acquire orders ttl=1h\n-> unreachable\n\
         A acquire orders ttl=1h\n-> granted token=1\n\
         unreachable ledger\nA claim ledger\n-> unreachable\nheal ledger\nA claim ledger\n\
         -> claimed\ncrash ledger at now and stay down\nA read ledger balance\n-> down\n\
         restart ledger\nA read ledger balance\n-> value value=nothing\n\
         crash ledger at before_persist\nA write ledger balance=1\n-> crashed\n\
         A read ledger balance\n-> value value=nothing\n",
    );
}

#[test]
fn single_command_runs_outside_a_script() {
    let driver = Rc::new(SimDriver::new(0, Preset::Repaired));
    let script = parse(PREAMBLE).unwrap();
    let command = script::parse_command(&script.declarations, "A acquire orders ttl=1s").unwrap();
    let mut runner = Runner::new(script, "", driver);
    let report = block_on(runner.perform(command)).unwrap();
    assert_eq!(report.outcome.unwrap().summary(), "granted · token 1");
}

#[test]
fn a_client_is_rebuilt_from_the_log() {
    let driver = check(
        "A acquire orders ttl=1h\nA claim ledger\nA write ledger balance=7\nA read ledger balance\n\
         A apply stock apples=3\nA seal stock epoch=1\nB acquire orders ttl=1h\npause A\n",
    );
    let world = driver.world();
    let name = "A".try_into().unwrap();
    let client = Client::restore(name, None, world.now_ms(), world.log()).unwrap();
    let lease = "orders".try_into().unwrap();
    assert_eq!(client.token(&lease).unwrap().get(), 1);
    // The client counts the TTL from when it sent the request, at the start of the simulation.
    assert_eq!(client.belief(&lease).unwrap().until_ms, 1_000_000 + 3_600_000);
    assert_eq!(client.term_value(&script::Value::parse("A.balance").unwrap().terms[0].1), Some(7));
    assert_eq!(client.sealed().state.get("apples"), Some(&3));
    assert!(client.paused_since_ms().is_some());
    assert!(client.unreported().is_empty());
}

/// A simulator driver that fails one report or one request. Each counter is the number of calls
/// that succeed before the failure.
struct FlakyDriver {
    inner: SimDriver,
    /// How far the driver's clock is behind the lab's.
    lag_ms: u64,
    reports_until_failure: Cell<u32>,
    requests_until_failure: Cell<u32>,
}

impl Driver for FlakyDriver {
    fn now_ms(&self) -> u64 {
        self.inner.now_ms() - self.lag_ms
    }

    async fn sleep(&self, ms: u64) {
        self.inner.sleep(ms).await;
    }

    async fn send(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &Request,
    ) -> Result<Answer, DriverError> {
        let remaining = self.requests_until_failure.get();
        self.requests_until_failure.set(remaining.wrapping_sub(1));
        if remaining == 0 {
            return Err(DriverError("the lab is busy".to_owned()));
        }
        self.inner.send(to, envelope, request).await
    }

    async fn control(&self, to: &NodeId, control: &Control) -> Result<ControlReply, DriverError> {
        self.inner.control(to, control).await
    }

    async fn report(&self, events: Vec<TraceEvent>) -> Result<(), DriverError> {
        let remaining = self.reports_until_failure.get();
        self.reports_until_failure.set(remaining.wrapping_sub(1));
        if remaining == 0 {
            return Err(DriverError("no connection".to_owned()));
        }
        self.inner.report(events).await
    }

    async fn log_after(&self, seq: u64) -> Result<Vec<TraceEvent>, DriverError> {
        self.inner.log_after(seq).await
    }

    fn idle(&self) -> bool {
        self.inner.idle()
    }
}

#[test]
fn events_after_an_expiry_have_later_timestamps_although_the_clock_lags() {
    for grant in ["A acquire orders ttl=2s", "A acquire orders ttl=1s\nA renew orders ttl=2s"] {
        let text = format!("{PREAMBLE}{grant}\nwait until orders expires\npause A\n");
        let driver = Rc::new(FlakyDriver {
            inner: SimDriver::new(1_000_000, Preset::Repaired),
            lag_ms: 400,
            reports_until_failure: Cell::new(u32::MAX),
            requests_until_failure: Cell::new(u32::MAX),
        });
        let mut runner = Runner::new(parse(&text).expect("a script"), "", Rc::clone(&driver));
        block_on(runner.run_to_end()).expect("a run");
        let world = driver.inner.world();
        let paused = world.log().iter().find(|event| event.kind == TraceKind::ClientPaused);
        assert!(paused.expect("a pause").at_ms > 1_002_000, "{grant}");
    }
}

#[test]
fn step_is_retried_if_reporting_its_start_fails() {
    let text = format!(
        "{PREAMBLE}wait 1ms\nA acquire orders ttl=1h\n-> granted token=1\nstep two \"Two\"\nwait 1ms\n\
         A release orders\n"
    );
    // Report 0 announces the variant and is resent with the next report if it fails. Reports 1 and
    // 3 start the two steps. Report 2 carries the events of step one.
    for (failing_report, n_errors) in [(0, 0), (1, 1), (3, 1)] {
        let script = parse(&text).expect("a script");
        let driver = Rc::new(FlakyDriver {
            inner: SimDriver::new(1_000_000, Preset::Repaired),
            lag_ms: 0,
            reports_until_failure: Cell::new(failing_report),
            requests_until_failure: Cell::new(u32::MAX),
        });
        let mut runner = Runner::new(script, "", Rc::clone(&driver));
        let mut ran = Vec::new();
        let mut n_failed = 0;
        loop {
            match block_on(runner.run_step()) {
                Ok(Some(report)) => ran.push(report.step),
                Ok(None) => break,
                Err(_) => n_failed += 1,
            }
        }
        let steps = vec!["one".to_owned(), "two".to_owned()];
        assert_eq!((ran, n_failed), (steps, n_errors), "{failing_report}");
    }
}

#[test]
fn step_is_retried_if_its_first_request_fails() {
    let text = format!("{PREAMBLE}A acquire orders ttl=1h\n-> granted token=1\n");
    let driver = Rc::new(FlakyDriver {
        inner: SimDriver::new(1_000_000, Preset::Repaired),
        lag_ms: 0,
        reports_until_failure: Cell::new(u32::MAX),
        requests_until_failure: Cell::new(0),
    });
    let mut runner = Runner::new(parse(&text).expect("a script"), "", driver);
    block_on(runner.run_step()).expect_err("the injected failure");
    let report = block_on(runner.run_step()).expect("the step runs").expect("the same step");
    assert_eq!((report.step.as_str(), report.is_as_expected()), ("one", true));
}

#[test]
fn eviction_from_a_full_outbox_is_logged() {
    let names: Vec<_> = (1..=16).map(|n| format!("a{n}")).collect();
    let mut text = format!(
        "clients App\naccount {}\ntransaction t\nstep one \"One\"\ndelivery manual\nalarm t suppress\n",
        names.join(" ")
    );
    for name in &names {
        text += &format!("App open {name} balance=100\n-> opened\n");
    }
    let legs: Vec<_> = names[1..].iter().map(|name| format!("{name}+1")).collect();
    text += &format!("start App run t a1-15 {} within=10min\nwait 300ms\n", legs.join(" "));
    text += &"alarm t fire\n".repeat(9);
    let driver = Rc::new(SimDriver::new(1_000_000, Preset::Repaired));
    let script = parse(&text).unwrap_or_else(|error| panic!("{error}"));
    let mut runner = Runner::new(script, "", Rc::clone(&driver));
    block_on(runner.run_to_end()).unwrap_or_else(|error| panic!("{error}"));
    let world = driver.world();
    let outbox = world.outbox(&NodeId::try_from("transaction/t".to_owned()).unwrap());
    let waiting = script::runner::delivery::held_messages(world.log());
    assert_eq!(outbox.len(), protocol::host::OUTBOX_MAX);
    assert_eq!(
        waiting.iter().map(|message| message.number).collect::<Vec<_>>(),
        outbox.iter().map(|message| message.id).collect::<Vec<_>>()
    );
}

#[test]
fn adding_a_fault_does_not_restore_an_exhausted_one() {
    check(
        "unreachable orders times=1\nA acquire orders ttl=1h\n-> unreachable\n\
         unreachable orders from=B times=1\nA acquire orders ttl=1h\n-> granted token=1\n\
         B acquire orders ttl=1h\n-> unreachable\n",
    );
}

#[test]
fn step_skips_a_manually_delivered_message_but_fails_on_a_dropped_one() {
    let text = "clients App\naccount a b\ntransaction t\nstep one \"One\"\n\
                App open a balance=100\nApp open b balance=100\ndelivery manual\n\
                start App run t a-30 b+30 within=10min\nwait 300ms\n\
                step two \"Two\"\ndeliver t prepare to=a\nexpect a.t=prepared\n\
                deliver t prepare to=b\nexpect b.t=prepared\n";
    for (manual_command, should_continue) in
        [("deliver t prepare to=b", true), ("drop waiting t prepare to=b", false)]
    {
        let script = parse(text).expect("a script");
        let driver = Rc::new(SimDriver::new(1_000_000, Preset::Repaired));
        let command =
            script::parse_command(&script.declarations, manual_command).expect("a command");
        let mut runner = Runner::new(script, "", driver);
        block_on(runner.run_step()).expect("the first step");
        block_on(runner.perform(command)).expect("the message is held");
        match block_on(runner.run_step()) {
            Ok(report) => {
                assert!(should_continue && report.is_some_and(|report| report.is_as_expected()))
            }
            Err(error) => assert!(
                !should_continue && error.problem.contains("already delivered or dropped"),
                "{error}"
            ),
        }
    }
}
