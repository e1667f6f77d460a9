//! The judge of trials, on logs that real programs have left in labs: each wrong one gets its sentence,
//! and no right one gets any.
//!
//! A log is what `--junit` leaves beside the report, without what the judge does not read.

use protocol::trace::TraceEvent;
use protocol::trial::{Fact, Outcome, judge};

/// What the program does, its log, how it went, and what it is told: the sentence and the proof.
type Trial<'a> = (&'a str, &'a str, Outcome, &'a str);

macro_rules! log {
    ($name:literal) => {
        ($name, include_str!(concat!("trials/", $name, ".json")))
    };
}

fn said(log: &str) -> (Outcome, String) {
    let events: Vec<TraceEvent> = serde_json::from_str(log).expect("events");
    let verdict = judge(&events).expect("a verdict");
    let facts = verdict.proof.iter().map(|Fact { seq, sentence }| format!("{seq} {sentence}"));
    let lines = [verdict.sentence].into_iter().chain(facts).chain([verdict.advice]);
    (verdict.outcome, lines.collect::<Vec<_>>().join("\n"))
}

fn check(trials: &[Trial<'_>]) {
    for (name, log, outcome, expected) in trials {
        let (found, text) = said(log);
        assert_eq!(found, *outcome, "{name}: {text}");
        let mut rest = text.as_str();
        for part in expected.split(" … ") {
            let Some((_, after)) = rest.split_once(part) else {
                panic!("{name}: no {part:?} in\n{text}")
            };
            rest = after;
        }
    }
}

/// Joins a log with what is expected of it.
fn trial(
    (name, log): (&'static str, &'static str),
    outcome: Outcome,
    expected: &'static str,
) -> Trial<'static> {
    (name, log, outcome, expected)
}

#[test]
fn a_round_counts_once() {
    use Outcome::{Broke, Held};
    check(&[
        trial(
            log!("never-claims"),
            Broke,
            "The counter is 0 but should be 3. … received `not_claimed` … with your token first",
        ),
        trial(
            log!("ignores-refusals"),
            Broke,
            "The counter is 3 but should be 4. … received `fenced` … continued to the next round",
        ),
        trial(
            log!("takes-silence-for-failure"),
            Broke,
            "The counter is 4 but should be 3. … moved on without retrying the write … `write_id`",
        ),
        trial(
            log!("writes-without-ids"),
            Broke,
            "The counter is 5 but should be 4. … It was applied … received `fenced` … repeated the round … \
             would then have been `duplicate`",
        ),
        trial(log!("right-while-paused"), Held, "Each round was applied exactly once."),
        trial(log!("right-after-a-takeover"), Held, "Each round was applied exactly once."),
    ]);
}

#[test]
fn an_order_is_paid_once() {
    use Outcome::{Broke, Held};
    check(&[
        trial(
            log!("pays-under-new-names"),
            Broke,
            "received $40 instead of $30. … the response was lost … paid again, as transaction",
        ),
        trial(log!("two-pay-under-new-names"), Broke, "received $60 … name from the order"),
        trial(
            log!("takes-aborted-for-paid"),
            Broke,
            "received $20 … received `aborted` … is final, and no money moved",
        ),
        trial(log!("pays-rightly"), Held, "Each order was paid exactly once."),
    ]);
}

#[test]
fn a_leader_stops_in_time() {
    check(&[
        trial(
            log!("leads-on"),
            Outcome::Broke,
            "2000 ms TTL starts here … its last grant or renewal … after the lease expired",
        ),
        trial(log!("stops-in-time"), Outcome::Held, "Nothing was written after the lease expired."),
    ]);
}

#[test]
fn a_program_that_does_not_come_to_its_end_is_told_why() {
    use Outcome::{Broke, ProvedNothing};
    check(&[
        trial(log!("waits-for-ever"), Broke, "never arrived … Set a timeout on every request"),
        trial(
            log!("never-asks"),
            ProvedNothing,
            "received no requests, … `LAB` environment variable",
        ),
        trial(log!("sends-what-makes-no-sense"), Broke, "code 3 … as invalid: HTTP 400"),
        trial(log!("dies"), Broke, "code 3 … no request had been rejected"),
    ]);
}

#[test]
fn without_a_trial_that_has_ended_there_is_no_verdict() {
    let (_, log) = log!("right-while-paused");
    let events: Vec<TraceEvent> = serde_json::from_str(log).expect("events");
    assert_eq!(judge(&[]), None);
    assert_eq!(judge(&events[..events.len() / 2]), None, "it still runs");
}

/// Replaces how the client in a recorded log exited.
fn with_exit(log: &str, code: Option<i64>, outcome: &str) -> String {
    let mut events: Vec<serde_json::Value> = serde_json::from_str(log).expect("events");
    let end = events.iter_mut().find(|event| event["program"]["state"] == "ended").expect("an end");
    end["program"]["code"] = code.into();
    end["outcome"] = outcome.into();
    serde_json::to_string(&events).expect("JSON")
}

#[test]
fn signals_and_slow_starts_are_not_reported_as_hangs() {
    use Outcome::{Broke, ProvedNothing};
    for ((name, log), code, cause, outcome, expected) in [
        (log!("never-asks"), Some(139), "SIGSEGV", ProvedNothing, "by SIGSEGV … system log"),
        (log!("dies"), Some(139), "SIGSEGV", Broke, "terminated by SIGSEGV before finishing"),
        (log!("waits-for-ever"), Some(137), "SIGKILL", ProvedNothing, "SIGKILL … did not send"),
        (log!("leads-on"), Some(137), "SIGKILL", Broke, "kept writing after its lease expired"),
        (log!("never-asks"), None, "start_timeout", ProvedNothing, "increase `--start-timeout`"),
        // A client that is slow to restart has already sent requests.
        (log!("waits-for-ever"), None, "start_timeout", ProvedNothing, "`--start-timeout`"),
    ] {
        check(&[(name, &with_exit(log, code, cause), outcome, expected)]);
    }
}

#[test]
fn a_rate_limit_is_inconclusive_in_both_apis() {
    let (name, log) = log!("sends-what-makes-no-sense");
    for reason in ["429", "TooManyRequests"] {
        let log = log.replace(r#""400""#, &format!("{reason:?}"));
        check(&[(name, &log, Outcome::ProvedNothing, "reached a limit")]);
    }
}
