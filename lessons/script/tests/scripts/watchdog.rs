//! Checks when a client's watchdog renews, on held and on real time.

use std::rc::Rc;

use protocol::rules::Preset;
use protocol::trace::{TraceKind, Verb};
use script::driver::Driver as _;
use script::parse;
use script::runner::Runner;
use script::sim_driver::{SimDriver, block_on};

const CAST: &str = "clients A\nlease orders";

/// How many renewals A sends during `commands`, after a reload that follows its grant.
fn n_renewals(time: &str, clock: &str, commands: &str) -> Result<usize, String> {
    let script = parse(&format!(
        "{time}\n{CAST}\nstep one \"One\"\nA watchdog orders {clock}\nA acquire orders ttl=30s\n\
         step two \"Two\"\n{commands}"
    ))
    .unwrap();
    let driver = Rc::new(SimDriver::new(1_700_000_000_000, Preset::Repaired));
    block_on(Runner::new(script.clone(), "", Rc::clone(&driver)).run_step()).unwrap();
    let log = || block_on(driver.log_after(0)).unwrap();
    let mut runner = Runner::restore(script, Rc::clone(&driver), &log());
    block_on(runner.run_step()).map_err(|error| error.problem)?;
    let renews = |kind: &TraceKind| matches!(kind, TraceKind::RequestSent { operation, .. } if operation == Verb::Renew);
    Ok(log().iter().filter(|event| renews(&event.kind)).count())
}

#[test]
fn a_watchdog_renews_by_its_own_clock_while_its_client_runs() {
    for (commands, wall, monotonic) in [
        ("wait 35s", 3, 3),
        ("wait 6s\nwait 6s", 1, 1),
        ("wait 5s\nwait until orders expires", 3, 3),
        ("clock A -1h\nwait 35s", 0, 3),
        ("clock A -10s\nwait 35s", 2, 3),
        ("clock A +1h\nwait 35s", 4, 3),
        ("pause A\nwait 35s", 0, 0),
        ("pause A\nwait 35s\nresume A\nwait 35s", 1, 1),
        ("A release orders\nwait 35s", 0, 0),
        ("unreachable orders\nwait 35s", 3, 3),
    ] {
        for time in ["time held", ""] {
            let found = ["", "by=stopwatch"].map(|clock| n_renewals(time, clock, commands));
            assert_eq!(found, [Ok(wall), Ok(monotonic)], "{time}: {commands}");
        }
    }
}

#[test]
fn a_wait_with_too_many_renewals_is_rejected() {
    assert_eq!(n_renewals("time held", "", "wait 1000s"), Ok(100));
    assert!(n_renewals("time held", "", "wait 1010s").unwrap_err().contains("more than 100 times"));
}

#[test]
fn only_the_watchdog_command_starts_a_watchdog() {
    let printed = |line| parse(&format!("{CAST}\n{line}")).unwrap().setup[0].command.to_string();
    for line in ["A watchdog orders", "A watchdog orders by=stopwatch"] {
        assert_eq!(printed(line), line);
    }
    assert_eq!(printed("start A check orders"), "A check orders");
}
