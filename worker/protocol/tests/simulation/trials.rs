//! Tests the trial judge on logs recorded from real clients. Each faulty client gets the right
//! diagnosis, and each correct client passes.
//!
//! The fixtures are the logs that `--junit` writes next to its report, reduced to what the judge
//! reads.

use protocol::trace::TraceEvent;
use protocol::trial::{Fact, Outcome, judge};

/// A fixture's name, its log, the expected outcome, and the expected verdict text. The text is a
/// list of fragments, separated by ` … `, that must appear in order.
type Trial<'a> = (&'a str, &'a str, Outcome, &'a str);

macro_rules! log {
    ($name:literal) => {
        ($name, include_str!(concat!("../trials/", $name, ".json")))
    };
}

/// Judges a log. Returns the outcome, and the summary, evidence and advice as one text.
fn judge_log(log: &str) -> (Outcome, String) {
    let events: Vec<TraceEvent> = serde_json::from_str(log).expect("events");
    let verdict = judge(&events).expect("a verdict");
    let facts = verdict.proof.iter().map(|Fact { seq, sentence }| format!("{seq} {sentence}"));
    let lines = [verdict.sentence].into_iter().chain(facts).chain([verdict.advice]);
    (verdict.outcome, lines.collect::<Vec<_>>().join("\n"))
}

fn check(trials: &[Trial<'_>]) {
    for (name, log, outcome, expected) in trials {
        let (actual, text) = judge_log(log);
        assert_eq!(actual, *outcome, "{name}: {text}");
        let mut rest = text.as_str();
        for part in expected.split(" … ") {
            let Some((_, after)) = rest.split_once(part) else {
                panic!("{name}: no {part:?} in\n{text}")
            };
            rest = after;
        }
    }
}

/// Pairs a fixture with its expected verdict.
fn trial(
    (name, log): (&'static str, &'static str),
    outcome: Outcome,
    expected: &'static str,
) -> Trial<'static> {
    (name, log, outcome, expected)
}

#[test]
fn counter_trial_detects_lost_and_duplicated_rounds() {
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
fn payment_trial_detects_missing_and_duplicate_payments() {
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
fn leader_trial_detects_writes_after_lease_expiry() {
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
fn verdict_explains_why_a_client_did_not_finish() {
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
fn unfinished_trial_has_no_verdict() {
    let (_, log) = log!("right-while-paused");
    let events: Vec<TraceEvent> = serde_json::from_str(log).expect("events");
    assert_eq!(judge(&[]), None);
    assert_eq!(judge(&events[..events.len() / 2]), None, "the trial is still running");
}

/// Replaces how the client in a recorded log exited.
fn with_exit(log: &str, code: Option<i64>, outcome: &str) -> String {
    let mut events: Vec<serde_json::Value> = serde_json::from_str(log).expect("events");
    let end = events
        .iter_mut()
        .find(|event| event["program"]["state"] == "ended")
        .expect("an exit event");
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
