//! Scripts that call a provider.

use std::rc::Rc;

use protocol::rules::Preset;
use protocol::trace::{TraceEvent, TraceKind};
use script::driver::Driver;
use script::runner::Runner;
use script::sim_driver::{SimDriver, block_on};
use script::{parse, parse_command};

const HEADER: &str = "time held\nclients A B\nprovider stripe mailer\nstep only \"Only\"\n";

/// Runs the lines, which must meet their assertions, and returns the log.
fn run(lines: &str) -> Vec<TraceEvent> {
    let script = parse(&format!("{HEADER}{lines}")).unwrap_or_else(|error| panic!("{error}"));
    let driver = Rc::new(SimDriver::new(1_000_000, Preset::Repaired));
    let reports = block_on(Runner::new(script, "", Rc::clone(&driver)).run_to_end()).unwrap();
    for check in reports[0].checks() {
        assert!(check.met, "{check}");
    }
    block_on(driver.log_after(0)).unwrap()
}

#[test]
fn held_time_expires_a_key_without_an_alarm_or_a_request() {
    let log = run("rule \"One charge\" stripe.charged <= $49\nexpect stripe.charges=0\n\
         drop reply to A\nA charge stripe amount=$49 id=invoice-7\n-> silence\nwait 23h\n\
         A charge stripe amount=49 id=invoice-7\n-> duplicate count=1\n\
         expect holds stated_rules\nwait 1h\nA charge stripe amount=49 id=invoice-7\n\
         -> applied count=2\nexpect stripe.charged=$98\nexpect broken stated_rules");
    let forgotten = log.iter().filter(|event| matches!(event.kind, TraceKind::KeyForgotten { .. }));
    assert_eq!(Vec::from_iter(forgotten.map(|event| &event.request)), [&None]);
    assert!(!log.iter().any(|event| matches!(event.kind, TraceKind::AlarmFired { .. })));
}

#[test]
fn a_draft_completes_once_and_other_actions_are_counted() {
    run("A create stripe amount=49\n-> created draft=1\nA confirm stripe draft=1\n-> applied\n\
         wait 72h\nB confirm stripe draft=1\n-> duplicate\nB confirm stripe draft=2\n-> unknown\n\
         A count stripe\n-> counted count=1\nduplicate request from A\nA call mailer send-email\n\
         expect mailer.send-email=2\nexpect mailer.charged=0");
}

#[test]
fn commands_print_as_they_parse() {
    let declarations = parse(HEADER).unwrap().declarations;
    for line in [
        "A charge stripe amount=A.due+1 id=k",
        "A call mailer send-email",
        "A create stripe refund amount=-49",
        "A create stripe",
        "A confirm stripe draft=A.payment",
        "A count mailer send-email",
    ] {
        assert_eq!(parse_command(&declarations, line).unwrap().to_string(), line);
    }
    for (line, cause) in [
        ("A call mailer id=k", "add the action"),
        ("A confirm stripe", "draft=1"),
        ("A create stripe $49", "amount=49"),
        ("A create stripe id=k", "not expected"),
        ("A charge stripe amount=49 token=1", "no fencing token"),
        ("rules stripe guard=none", "this kind has no rules"),
    ] {
        let problem = parse_command(&declarations, line).unwrap_err().problem;
        assert!(problem.contains(cause), "{line}: {problem}");
    }
}

#[test]
fn a_client_can_be_named_provider() {
    let script = parse("clients provider\nprovider stripe\nprovider charge stripe").unwrap();
    assert_eq!((script.declarations.objects.len(), script.setup.len()), (1, 1));
}

#[test]
fn a_run_does_not_start_with_a_rule_that_compares_a_count_with_dollars() {
    let text =
        "clients A\nprovider stripe\nrule Once stripe.charges <= $49\nstep s S\nA charge stripe";
    let error = crate::support::run(text).err().unwrap();
    assert!(error.problem.contains("use `stripe.charged` for the amount"), "{error}");
}
