//! Injected faults take full effect: the simulator applies them, and the runner does not undo them.

use std::assert_matches;
use std::rc::Rc;

use protocol::rules::Preset;
use protocol::trace::TraceKind;
use script::driver::Driver as _;
use script::parse;
use script::runner::{Runner, StepReport};
use script::sim_driver::{LATENCY_MS, SimDriver, block_on};

const PREAMBLE: &str = "clients A B\nlease jobs\nresource ledger\nshard stock\naccount alice bob\n\
                        transaction rent\nserver one two three\nacceptor north\napiserver kube\n";
/// A one-way latency at which the runner lengthens a TTL of 1 s to 7.2 s.
const SLOW_MS: u64 = 300;
/// Lets the runner measure the connection.
const WARM_UP: &str = "A open alice balance=100\nA open bob balance=100\nA apply stock apples=1\n";

fn runner(latency_ms: u64, text: &str) -> (Runner<SimDriver>, Rc<SimDriver>) {
    let script = parse(&format!("{PREAMBLE}{text}")).unwrap_or_else(|error| panic!("{error}"));
    let driver = Rc::new(SimDriver::new(1_000_000, Preset::Repaired).with_latency_ms(latency_ms));
    (Runner::new(script, "", Rc::clone(&driver)), driver)
}

fn assert_met(reports: &[StepReport], text: &str) {
    for check in reports.iter().flat_map(StepReport::checks) {
        assert!(check.met, "{check}\n{text}");
    }
}

fn check_at(latency_ms: u64, lines: &str) -> Rc<SimDriver> {
    let (mut runner, driver) = runner(latency_ms, &format!("step only \"Only\"\n{lines}"));
    assert_met(&block_on(runner.run_to_end()).unwrap_or_else(|error| panic!("{error}")), lines);
    driver
}

fn check(lines: &str) -> Rc<SimDriver> {
    check_at(LATENCY_MS, lines)
}

fn granted_ttls_ms(driver: &SimDriver) -> Vec<u64> {
    let world = driver.world();
    let ttls = world.log().iter().filter_map(|event| match event.kind {
        TraceKind::LeaseGranted { ttl_ms, .. } | TraceKind::Locked { ttl_ms, .. } => Some(ttl_ms),
        _ => None,
    });
    ttls.collect()
}

#[test]
fn a_delay_holds_the_request_or_the_response_at_every_kind_of_object() {
    for (call, request) in [
        ("jobs acquire", "acquire jobs ttl=1h"),
        ("ledger write", "write ledger k=1 lease=jobs token=1"),
        ("stock apply", "apply stock apples=1"),
        ("alice open", "open alice balance=1"),
        ("rent run", "run rent alice-1 bob+1"),
        ("three lock", "redlock ttl=1h"),
        ("north votes", "votes north transaction=rent"),
        ("kube get", "elect kube ttl=1h"),
    ] {
        // With `published`, the resource and the shard respond from a deferred step.
        for preset in ["repaired", "published"] {
            let rules = format!("rules ledger {preset}\nrules stock {preset}\n");
            let end_ms = |fault: &str| check(&format!("{rules}{fault}\nA {request}")).now_ms();
            let undisturbed_ms = end_ms("");
            for side in ["", "reply"] {
                let fault = format!("delay {call} {side} 2s times=1");
                assert_eq!(end_ms(&fault) - undisturbed_ms, 2_000, "{fault}");
            }
        }
    }
}

#[test]
fn a_lease_expires_while_its_grant_is_delayed() {
    for latency_ms in [LATENCY_MS, SLOW_MS] {
        check_at(
            latency_ms,
            &format!(
                "{WARM_UP}delay jobs acquire reply 5s times=1\nA acquire jobs ttl=4s\n\
                 B acquire jobs ttl=1h\n-> granted token=2"
            ),
        );
    }
}

#[test]
fn a_crash_fails_a_delayed_request_and_a_delayed_response() {
    for (side, holder) in [("", "nothing"), ("reply", "A")] {
        check(&format!(
            "delay jobs acquire {side} 10s\nstart A acquire jobs ttl=1h\nwait 1s\ncrash jobs\n\
             finish A\n-> crashed\nwait 20s\nexpect jobs.holder={holder}"
        ));
    }
}

#[test]
fn a_dropped_response_is_lost_after_the_work_is_done() {
    check(&format!(
        "{WARM_UP}drop rent run reply\nstart A run rent alice-1 bob+1\npause A\nwait 1s\n\
         resume A\nfinish A\n-> lost\nexpect bob.balance=101"
    ));
    check(
        "rules stock published\nslow stock apply 5s\ndrop stock apply reply\n\
         A apply stock apples=3\n-> lost\nexpect stock.apples=3",
    );
}

#[test]
fn a_follow_up_runs_before_the_client_gets_its_response() {
    let lose = |fault: &str| {
        format!(
            "A acquire jobs ttl=1h\nA claim ledger lease=jobs\n{fault}\n\
             A claim ledger lease=jobs\n-> lost\nheal ledger\nA write ledger k=1 lease=jobs\n"
        )
    };
    for side in ["", "reply"] {
        let takeover = lose(&format!("drop ledger claim {side} then=takeover"));
        check(&format!("{takeover}-> applied\nB acquire jobs ttl=1h\n-> granted token=2"));
        let another = lose(&format!("drop ledger claim {side} then=another_holder"));
        check(&format!("{another}-> fenced\nB acquire jobs ttl=1h\n-> granted token=3"));
    }
}

#[test]
fn an_invalid_request_is_an_error_as_on_the_worker() {
    let text = "step only \"Only\"\nA claim ledger lease=jobs token=0";
    let error = block_on(runner(LATENCY_MS, text).0.run_to_end()).unwrap_err();
    assert!(error.problem.contains("never granted"), "{error}");
}

#[test]
fn redlock_is_not_retried_after_an_injected_delay() {
    for fault in ["delay reply to A 2s", "delay request from A 2s", "delay two lock reply 2s"] {
        for latency_ms in [LATENCY_MS, SLOW_MS] {
            let lines = format!("{WARM_UP}{fault}\nA redlock ttl=1s\n-> no_majority n_locked=3");
            assert_eq!(granted_ttls_ms(&check_at(latency_ms, &lines)), [1_000; 3], "{fault}");
        }
    }
}

#[test]
fn redlock_retries_with_a_longer_ttl_on_a_slow_connection() {
    let driver = check_at(SLOW_MS, "A redlock ttl=500ms\n-> majority n_locked=3");
    assert_eq!(granted_ttls_ms(&driver)[..3], [500; 3], "the first attempt keeps its TTL");
}

#[test]
fn an_injected_delay_is_not_measured_as_latency() {
    for lines in [
        "step only \"Only\"\ndelay reply to A 2s\nA apply stock apples=1",
        "step only \"Only\"\ndelay stock apply 2s\nA apply stock apples=1",
        "step only \"Only\"\ndelay kube get 2s\nA elect kube ttl=1h",
        "wait 5s\nstep only \"Only\"",
    ] {
        let text = format!("{lines}\nstep last \"Last\"\nB acquire jobs ttl=1s");
        for reloads in [false, true] {
            let (mut runner, driver) = runner(LATENCY_MS, &text);
            block_on(runner.run_step()).unwrap();
            if reloads {
                let log = driver.world().log().to_vec();
                runner = Runner::restore(runner.script().clone(), Rc::clone(&driver), &log);
            }
            block_on(runner.run_to_end()).unwrap();
            assert_eq!(granted_ttls_ms(&driver), [1_000], "{lines}");
        }
    }
}

#[test]
fn a_slow_connection_does_not_rescue_a_delayed_vote_or_election() {
    for lines in [
        "delay bob vote 3s\nA run rent alice-1 bob+1 within=1s\n-> aborted",
        "delay kube put reply 3s\nA elect kube ttl=2s\nA check kube\n-> expired",
    ] {
        check_at(SLOW_MS, &format!("{WARM_UP}{lines}"));
    }
}

#[test]
fn a_fault_that_outlasts_a_ttl_also_outlasts_the_lengthened_ttl() {
    for fault in
        ["pause A\nwait 2s", "clock jobs +2s", "delay request from B 2s", "delay jobs acquire 2s"]
    {
        let lines =
            format!("{WARM_UP}A acquire jobs ttl=1s\n{fault}\nB acquire jobs ttl=1h\n-> granted");
        assert!(granted_ttls_ms(&check_at(SLOW_MS, &lines))[0] > 2_000, "{fault}");
    }
}

#[test]
fn a_retry_keeps_the_ttl_of_its_first_attempt() {
    let acquire = "A acquire jobs ttl=5s request=r1";
    check_at(SLOW_MS, &format!("{WARM_UP}drop reply to A\n{acquire}\n{acquire}\n-> granted"));
    check_at(
        SLOW_MS,
        &format!(
            "{WARM_UP}B acquire jobs ttl=1s\nduplicate request from A\n\
             A await jobs ttl=1s request=r1 wait=1min\n-> granted token=2"
        ),
    );
}

#[test]
fn an_unreachable_gateway_is_not_reported_as_having_no_route() {
    let driver = check("unreachable ledger\nA through ledger acquire jobs ttl=1h\n-> no_route");
    let world = driver.world();
    let last = &world.log().last().unwrap().kind;
    assert_matches!(last, TraceKind::Noted(note) if note.text.contains("could not be read"));
}
