use std::rc::Rc;

use protocol::trace::TraceKind;

use crate::parse;
use crate::runner::Runner;
use crate::sim_driver::{SimDriver, block_on};

const HEADER: &str = "clients A B\nserver redis\nlease lock\nresource db\nprovider stripe\n\
    values status=unpaid,paid\n";

fn run(job: &str, steps: &str) -> (Runner<SimDriver>, Rc<SimDriver>) {
    let text = format!("{HEADER}job bill\n{job}\nstep s S\n{steps}").replace("; ", "\n");
    let script = parse(&text).unwrap_or_else(|error| panic!("{error}"));
    assert_eq!(parse(&script.to_string()).unwrap().to_string(), script.to_string());
    let driver = Rc::new(SimDriver::new(1_000_000, script.preset("")));
    let mut runner = Runner::new(script, "", Rc::clone(&driver));
    let reports = block_on(runner.run_to_end()).unwrap_or_else(|error| panic!("{error}"));
    assert!(reports.iter().all(|step| step.is_as_expected()), "{reports:?}");
    (runner, driver)
}

/// Each request that was sent, after its client's name.
fn requests(job: &str, steps: &str) -> String {
    let (_, driver) = run(job, steps);
    let world = driver.world();
    let sent = world.log().iter().filter_map(|event| match &event.kind {
        TraceKind::RequestSent { operation, .. } => {
            Some(format!("{}:{operation}", event.node.name()))
        }
        _ => None,
    });
    Vec::from_iter(sent).join(" ")
}

const BILL: &str = "lock redis ttl=30s; read db status; stop if status=paid; \
    charge stripe amount=49; write db status=paid; finally unlock redis";

#[test]
fn a_stop_skips_to_the_finally_lines() {
    assert_eq!(
        requests(BILL, "A continue; B continue; B next; expect stripe.charged=49"),
        "A:lock A:read A:call A:write A:unlock B:lock B:read B:unlock"
    );
}

#[test]
fn a_failure_releases_and_starts_over_and_a_crash_does_not_release() {
    assert_eq!(
        requests(BILL, "A continue to 4; drop reply to A; A continue; expect stripe.charged=98"),
        "A:lock A:read A:call A:unlock A:lock A:read A:call A:write A:unlock"
    );
    assert_eq!(requests(BILL, "A next; crash A; A continue; -> taken"), "A:lock A:lock");
}

#[test]
fn a_line_can_choose_what_follows_its_failure() {
    for (job, expected) in [
        ("charge stripe amount=1; count stripe", "A:call A:call A:count"),
        ("charge stripe amount=1 or stop; count stripe", "A:call"),
        ("on failure stop; charge stripe amount=1; count stripe", "A:call"),
        ("charge stripe amount=1 or continue; count stripe", "A:call A:count"),
        ("charge stripe amount=1 or stop; lock redis ttl=1s; finally unlock redis", "A:call"),
    ] {
        assert_eq!(requests(job, "drop reply to A; A continue"), expected, "{job}");
    }
    let steps = "A next; drop reply to A; A continue";
    assert_eq!(
        requests("count stripe; charge stripe amount=1 or resend", steps),
        "A:count A:call A:call"
    );
}

#[test]
fn a_key_is_shared_or_a_clients_or_an_attempts() {
    for (key, n_charges) in [("invoice-7", 1), ("me", 2), ("random", 3)] {
        let steps =
            format!("drop reply to A; A continue; B continue; expect stripe.charges={n_charges}");
        run(&format!("charge stripe amount=49 id={key}"), &steps);
    }
}

#[test]
fn a_job_uses_responses_its_number_and_the_time() {
    let job = "n = count stripe; create stripe amount=5 if n = 0; sleep 1min; write db at=now+1h; \
        write db by=me+draft; confirm stripe draft=draft";
    run(job, "B continue; expect db.at=3661; expect db.by=3; expect stripe.charged=5");
}

#[test]
fn a_watchdog_renews_until_its_job_releases() {
    let job = "acquire lock ttl=30s watchdog; sleep 25s; finally release lock";
    assert_eq!(
        requests(job, "A continue to 3; drop request from A; A next; wait 1min"),
        "A:acquire A:renew A:renew A:release"
    );
}

#[test]
fn a_reload_keeps_each_clients_place() {
    let (before, driver) = run(BILL, "drop reply to B; B next; wait 30s; A continue to 4");
    let log = driver.world().log().to_vec();
    let after = Runner::restore(before.script().clone(), driver, &log);
    assert!(before.clients().map(|it| it.job()).eq(after.clients().map(|it| it.job())));
    let (job, first) =
        (after.script().interpreter("", "A").unwrap(), after.clients().next().unwrap());
    assert_eq!(job.place(first.job()).unwrap().line, 3);
}

#[test]
fn a_bad_job_names_its_line_and_the_fix() {
    let long = "count stripe; ".repeat(21);
    for (job, line, advice) in [
        ("chrage stripe", 1, "did you mean charge?"),
        ("read db status; stop if stauts=paid", 2, "did you mean status?"),
        ("read db status; stop if status=piad", 2, "did you mean paid?"),
        ("read db n; write db n=A.n+1", 2, "did you mean n?"),
        ("write db n=total", 1, "read it on an earlier line"),
        ("read db n; stop", 2, "add a condition"),
        ("read db n; stop if n", 2, "one comparison"),
        ("read db n; stop if n=1 or n=2", 2, "use two lines"),
        ("sleep 1s", 1, "start the job with a request"),
        ("read db n; finally count stripe; read db n", 3, "above the finally"),
        ("x = charge stripe amount=1", 1, "returns no value"),
        ("paid = read db n", 1, "already has a meaning"),
        ("lock redis ttl=1s watchdog", 1, "renews a lease"),
        ("read db n; wait 1s; read db n", 3, "sleep instead of wait"),
        ("read dbb n", 1, "db"),
        ("read db n; job other; read db n", 2, "job other for A"),
        ("read db n; faults pauses", 2, "lost-message"),
        ("", 0, "add the job's requests"),
        (&long, 21, "at most 20 lines"),
    ] {
        let error = parse(&format!("{HEADER}job bill\n{job}").replace("; ", "\n")).unwrap_err();
        assert_eq!(error.line, HEADER.lines().count() + 1 + line, "{error}");
        assert!(error.problem.contains(advice), "{error}");
    }
}

#[test]
fn a_client_can_have_the_name_of_a_jobs_keyword() {
    let script = parse("clients job read\nresource db\njob write db x=1\nread read db x").unwrap();
    assert_eq!((script.jobs.len(), script.setup.len()), (0, 2));
}

#[test]
fn a_resource_checks_tokens_only_if_a_job_claims_it_and_only_after_the_setup() {
    let steps = "A continue to 4; pause A; wait 1min; B continue; resume A; A next";
    for (claim, balance) in [("claim db", 7), ("count stripe", 6)] {
        let job =
            format!("acquire lock ttl=30s; {claim}; read db n; write db n=n+me; A write db n=5");
        run(&job, &format!("{steps}; expect db.n={balance}"));
    }
}

const TWO_DESIGNS: &str = "variant plain \"Plain\"\nvariant keyed \"Keyed\"\nclients A\nprovider stripe\n\
    [plain] job bill\ncharge stripe amount=49\n[keyed] job bill\ncharge stripe amount=49 id=k\n";

#[test]
fn each_variant_can_have_its_own_job() {
    let script = parse(&format!("{TWO_DESIGNS}[keyed] step one \"One\"\nA next")).unwrap();
    let line = |script: &crate::Script, variant| {
        let source = &script.code(variant).unwrap().source;
        source.lines().find(|line| line.contains("await")).unwrap().trim().to_owned()
    };
    let reread = parse(&script.to_string()).unwrap();
    assert_eq!(line(&reread, "plain"), "await stripe.charge(49);");
    assert_eq!(line(&reread, "keyed"), r#"await stripe.charge(49, { key: "k" });"#);
    let alone = parse(&script.of_variant("keyed").to_string()).unwrap();
    assert_eq!((alone.variants.len(), alone.jobs.len(), alone.steps.len()), (0, 1, 1));
    assert_eq!(line(&alone, ""), line(&reread, "keyed"));
}

#[test]
fn a_variant_has_no_two_jobs_of_one_name_and_runs_no_job_that_it_lacks() {
    for (text, problem) in [
        (format!("{TWO_DESIGNS}job bill\ncount stripe"), "job bill already exists"),
        (
            format!("variant bare \"Bare\"\n{TWO_DESIGNS}step one \"One\"\nA next"),
            "A has no job in bare",
        ),
    ] {
        let found = parse(&text).unwrap_err().problem;
        assert!(found.contains(problem), "{found}");
    }
}
