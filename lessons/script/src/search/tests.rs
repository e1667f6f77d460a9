mod designs;
mod generated;
mod injected;
mod reductions;
mod renaming;
mod verdicts;

use std::collections::BTreeSet;
use std::rc::Rc;

use protocol::invariant::{Checkers, Invariant};

use super::*;
use crate::runner::{RunError, Runner};
use crate::sim_driver::{SimDriver, block_on};
use crate::{parse, with_steps};

fn search(text: &str, bytes_max: usize) -> Result<Progress, String> {
    let script = parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    Search { bytes_max, ..Search::new(&script, "")? }.advance(usize::MAX)
}

fn run(text: &str, steps: &str) -> Result<Rc<SimDriver>, RunError> {
    let text = with_steps(text, steps);
    let script = parse(&text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    let driver = Rc::new(SimDriver::new(7_000_000, script.preset("")));
    block_on(Runner::new(script, "", Rc::clone(&driver)).run_to_end())?;
    Ok(driver)
}

/// The titles of the rules that the one judge finds broken, after a run of these steps.
fn broken_rules(text: &str, steps: &str) -> Vec<String> {
    let driver = run(text, steps).unwrap_or_else(|error| panic!("{error}\n{text}\n{steps}"));
    let mut checkers = Checkers::new().with_judge(parse(text).unwrap().judge(""));
    driver.world().log().iter().for_each(|event| checkers.observe(event));
    let broken = checkers.violations().iter().filter(|it| it.invariant == Invariant::StatedRules);
    let positions = broken.filter_map(|it| Some(it.breach.as_ref()?.position));
    positions.map(|position| checkers.stated_rules()[position].rule.title.clone()).collect()
}

fn verdict(text: &str) -> Progress {
    verdict_within(text, BYTES_MAX)
}

/// Searches, and replays any failing run.
fn verdict_within(text: &str, bytes_max: usize) -> Progress {
    let found = search(text, bytes_max).unwrap_or_else(|problem| panic!("{problem}\n{text}"));
    let broken = broken_rules(text, &found.steps);
    match found.status {
        Status::Broken => assert!(broken.contains(&found.subject), "{text}\n{}", found.steps),
        _ => assert_eq!(broken, [""; 0], "{text}\n{}", found.steps),
    }
    found
}

/// The values of the first rule's fields, wherever a search has seen every job end.
fn final_values(search: &Search<'_>) -> BTreeSet<Vec<i64>> {
    let (system, fields) = (&search.system, search.system.script.rules[0].fields());
    let values = |state: &State| {
        Vec::from_iter(fields.iter().map(|it| system.value(state, it).map_or(0, |it| it.number())))
    };
    search
        .states
        .iter()
        .map(|(state, _)| state)
        .filter(|state| system.is_over(state))
        .map(values)
        .collect()
}

const ONCE: &str =
    "clients A B\nlease lock\nresource db\nprovider stripe\nrule Once stripe.charges <= 1\n";

fn with_job(faults: &str, lines: &str) -> String {
    format!("{ONCE}faults {faults}\njob bill\n{}\n", lines.replace("; ", "\n"))
}

const WORK: &str = "read db paid; stop if paid=1; sleep 1min; charge stripe amount=49; \
    write db paid=1; finally release lock";

#[test]
fn a_failing_run_reads_as_a_story() {
    let job = "acquire lock ttl=30s; read db paid; stop if paid=1; charge stripe amount=49; write db paid=1";
    let expected = r#"step found-1 "A starts job bill, and pauses for 30 s"
  A next # lock.acquire(30 * SECONDS)
  A next # db.read("paid", { token })
  A next # stripe.charge(49)
  pause A
  wait 30s

step found-2 "B starts job bill"
  B next # lock.acquire(30 * SECONDS)
  B next # db.read("paid", { token })
  B next # stripe.charge(49)
"#;
    assert_eq!(verdict(&with_job("pause", job)).steps, expected);
}

#[test]
fn slow_work_outlasts_a_lease_without_a_fault_unless_it_has_a_watchdog() {
    let n_faults = |lock: &str| verdict(&with_job("pause", &format!("{lock}; {WORK}"))).n_faults;
    assert_eq!(n_faults("acquire lock ttl=30s"), 0);
    assert_eq!(n_faults("acquire lock ttl=30s watchdog"), 1);
}

#[test]
fn a_lock_is_lost_only_if_the_script_asks_for_that() {
    let job = format!("acquire lock ttl=1h; {WORK}");
    assert_eq!(verdict(&with_job("key-expiry", &job)).status, Status::Holds);
    assert_eq!(verdict(&with_job("lost-lock", &job)).status, Status::Broken);
}

#[test]
fn time_passes_for_a_timeout_in_a_condition() {
    let job = "read db until; retry if now < until; write db until=now+5min if=read; read db paid; \
        stop if paid=1; charge stripe amount=49; write db paid=1";
    let found = verdict(&with_job("pause", job));
    assert_eq!((found.status, found.n_faults), (Status::Broken, 1));
    assert!(found.steps.contains("pauses for 5 min"), "{}", found.steps);
}

#[test]
fn a_client_that_can_never_finish_is_stuck_but_one_that_polls_is_not() {
    let job = "read db busy; retry if busy=1; write db busy=1 if=read; \
        charge stripe amount=49 id=k; write db busy=0";
    assert_eq!(verdict(&with_job("pause", job)).status, Status::Holds);
    let found = verdict(&with_job("crash", job));
    assert_eq!((found.status, found.n_faults), (Status::Stuck, 1));
    let found = verdict(&with_job("pause", "write db x=1; claim db; charge stripe id=k"));
    assert_eq!((found.status, found.n_faults), (Status::Stuck, 0));
    let found = search(&with_job("pause", "claim db; charge stripe id=k"), BYTES_MAX);
    assert!(found.is_err_and(|problem| problem.starts_with("line 8: A was never granted")));
}

#[test]
fn a_client_that_fails_forever_is_reported_without_visiting_every_state() {
    let job =
        "acquire lock ttl=30s; charge stripe id=k; confirm stripe draft=7; finally release lock";
    let found = verdict(&with_job("pause lost-message crash", job));
    assert_eq!((found.status, found.n_faults), (Status::Stuck, 0));
    assert!(found.n_states <= 2 * STATES_AFTER_FAILURE, "{}", found.n_states);
}

#[test]
fn a_count_that_a_price_multiplies_is_an_amount() {
    let text = with_job("pause", "charge stripe amount=49 id=k");
    let found = verdict(&format!("{text}rule R stripe.charged = $49 * stripe.charges"));
    assert_eq!((found.status, found.caveats), (Status::Holds, Vec::new()));
}

#[test]
fn a_verdict_names_what_no_run_exercised() {
    let job = "read db paid; stop if paid=2; charge stripe amount=49 id=k; charge stripe amount=49 id=k; \
        confirm stripe draft=7 or continue; write db refunded=1 if paid=1";
    let found = verdict(&with_job("crash", job));
    let expected = [
        Caveat::ExitNeverTaken(9),
        Caveat::RequestNeverSucceeded(11),
        Caveat::RequestNeverSucceeded(12),
        Caveat::LineNeverRan(13),
    ];
    assert_eq!((found.status, found.caveats), (Status::Holds, expected.into()));
}

#[test]
fn a_line_that_runs_only_past_the_bound_is_inconclusive() {
    // Only the token counts the attempts, so the job doesn't look like a loop.
    let job = "acquire lock ttl=30s; charge stripe id=k; write db n=1 if token>20; \
        confirm stripe draft=9 if token<=20; finally release lock";
    let found = verdict(&with_job("pause", job));
    assert_eq!(found.status, Status::Inconclusive);
    assert_eq!(found.caveats[0], Caveat::LineBeyondBound(10));
}

#[test]
fn the_longest_name_of_a_job_can_lock() {
    let name = "j".repeat(64);
    let job = "lock redis ttl=30s\ncharge stripe id=k\nfinally unlock redis";
    let found = verdict(&format!("{ONCE}server redis\nfaults pause\njob {name}\n{job}"));
    assert_eq!((found.status, found.caveats), (Status::Holds, Vec::new()));
}

#[test]
fn a_search_that_stops_early_never_holds() {
    let script = parse(&with_job("crash lost-message", "read db x; charge stripe id=k")).unwrap();
    let mut whole = Search::new(&script, "").unwrap();
    let n_states = whole.advance(usize::MAX).unwrap().n_states;
    let bytes = whole.system.bytes(n_states);
    for bytes_max in [1, bytes / 2, bytes - 1] {
        let mut search = Search { bytes_max, ..Search::new(&script, "").unwrap() };
        assert_eq!(search.advance(usize::MAX).unwrap().status, Status::Incomplete);
    }
    assert_eq!(Search::new(&script, "").unwrap().advance(3).unwrap().status, Status::Searching);
}

#[test]
fn a_fault_in_the_setup_of_another_variant_does_not_prevent_a_search() {
    let text = format!("variant a A\nvariant b B\n{ONCE}[b] pause A\njob bill\ncharge stripe\n");
    let script = parse(&text).unwrap();
    assert!(Search::new(&script, "a").is_ok() && Search::new(&script, "b").is_err());
}

#[test]
fn a_script_that_cannot_be_searched_says_why() {
    let job = "job bill\ncharge stripe\n";
    for (text, cause) in [
        (ONCE.to_owned(), "no model"),
        (format!("clients A\nprovider stripe\n{job}"), "no rule"),
        (format!("{ONCE}clients C D\n{job}"), "at most 3"),
        (format!("{ONCE}shard a b c d\n{job}"), "at most 6"),
        (format!("{ONCE}pause A\n{job}"), "line 6: the search injects"),
        (format!("{ONCE}rule R db.piad = 0\n{job}"), "`db.piad`, which no job sets"),
        (format!("{ONCE}{job}sleep 99999999d"), "line 8: the search can skip at most"),
        (format!("{ONCE}{job}read db n\nwrite db m=1 if=read"), "line 9: the client must read m"),
        (format!("{ONCE}rule R stripe.charges <= $49\n{job}"), "the count `stripe.charges` with"),
        (format!("{ONCE}rule R $49 >= stripe.charge\n{job}"), "the count `stripe.charge` with"),
        (format!("{ONCE}rule R stripe.charge <= stripe.charged\n{job}"), "with dollars"),
        (format!("{ONCE}rule R db.n = 0 if stripe.charges > $49\n{job}"), "with dollars"),
        (format!("{ONCE}{job}count stripe\nstop if count>=$49"), "line 9: `count` is a count"),
        (format!("{ONCE}rule R db.mark <= 1\n{job}write db mark=2"), "rename the key"),
        (format!("{ONCE}{job}call stripe charges"), "rename the action"),
    ] {
        let problem = search(&text, BYTES_MAX).unwrap_err();
        assert!(problem.contains(cause), "{problem}");
    }
}
