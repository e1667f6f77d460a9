use serde::de::DeserializeSeed as _;
use serde_json::{Value as Json, json};

use super::*;
use crate::object::{self, Operation};
use crate::rules::Preset;

/// The explanation from an object that has every rule on, except for those in `off`.
fn explain(operation: Operation, request: &Json, reply: &Json, off: &[&str]) -> String {
    let mut rules = object::rules(operation.kind(), Preset::Repaired);
    rules.retain(|(rule, _)| !off.contains(rule));
    let request = operation.deserialize(request).unwrap();
    let reply = Reply::read(operation.kind(), &reply.to_string()).unwrap();
    let responder = ResponderState { rules: &rules, clock_ms: 1000, has_unknown_grant: false };
    detail(&request, &reply, &responder).unwrap()
}

#[track_caller]
fn assert_contains(text: &str, expected: &str) {
    assert!(text.contains(expected), "expected {expected:?} in {text:?}");
}

fn renew(token: u64, latest: u64) -> String {
    let request = json!({ "holder": "A", "token": token, "ttl_ms": 1000 });
    explain(Operation::Renew, &request, &json!({ "outcome": "lost", "current_token": latest }), &[])
}

fn write(token: u64, reply: &Json, off: &[&str]) -> String {
    let request = json!({ "lease": "a", "token": token, "key": "k", "value": 1, "write_id": "w" });
    explain(Operation::Write, &request, reply, off)
}

fn run(reply: &Json, off: &[&str]) -> String {
    let legs = json!([{ "account": "a", "delta": -1 }, { "account": "b", "delta": 1 }]);
    explain(Operation::Run, &json!({ "legs": legs }), reply, off)
}

#[test]
fn a_rejected_renewal_of_the_latest_token_may_be_an_identity_mismatch() {
    assert_contains(&renew(1, 1), "either your `holder` or `nonce` does not match the grant, or");
    assert_contains(&renew(1, 2), "Token 1 is stale");
    assert_contains(&renew(1, crate::loss::first_number(1)), "lost its storage");
}

#[test]
fn an_unknown_token_is_not_reported_as_expired() {
    for (token, latest) in [(1, 0), (7, 1), (0, 0), (0, 1), (FencingToken::MAX, 1)] {
        let expected = format!("No such grant: this lease has no record of token {token}.");
        assert_contains(&renew(token, latest), &expected);
        let reply = json!({ "outcome": "not_holder", "current_token": latest });
        for (operation, request) in [
            (Operation::Release, json!({ "token": token })),
            (Operation::ForceRelease, json!({ "token": token, "reason": "stuck" })),
        ] {
            assert_contains(&explain(operation, &request, &reply, &[]), &expected);
        }
    }
}

#[test]
fn queueing_and_deadlines_are_mentioned_only_if_enabled() {
    let request = json!({ "holder": "A", "ttl_ms": 1000, "not_after_ms": 1 });
    for (reply, rule, field) in [
        (
            json!({ "outcome": "refused", "holder": "A", "remaining_ms": 5 }),
            "fifo_queue",
            "wait_ms",
        ),
        (json!({ "outcome": "timeout" }), "check_not_after", "not_after_ms"),
    ] {
        assert_contains(&explain(Operation::Acquire, &request, &reply, &[]), field);
        assert!(!explain(Operation::Acquire, &request, &reply, &[rule]).contains(field));
    }
}

#[test]
fn a_fence_reports_only_its_comparison() {
    let fenced =
        |mark: u64| json!({ "outcome": "fenced", "presented": 1, "high_water_mark": mark });
    assert_contains(&write(1, &fenced(1), &[]), "Token 1 equals the high-water mark");
    assert_contains(
        &write(1, &fenced(99), &[]),
        "Token 1 is below the high-water mark, 99. No write",
    );
    for rule in ["atomic_write", "remember_write_ids"] {
        let text = write(1, &fenced(2), &[rule]);
        assert_contains(&text, "an earlier attempt may have");
        assert!(!text.contains("write_id"), "{text}");
    }
    let claim = json!({ "lease": "a", "token": 1 });
    assert_contains(
        &explain(Operation::ClaimAccount, &claim, &fenced(99), &[]),
        "Token 1 is below",
    );
}

#[test]
fn advice_fits_the_request_that_was_sent() {
    let unclaimed = json!({ "outcome": "not_claimed", "presented": 0, "claimed": 0 });
    assert_contains(&write(0, &unclaimed, &[]), "token 0 is never granted");
    let changed = json!({ "outcome": "changed", "version": 3 });
    assert_contains(&write(1, &changed, &[]), "at version 3. Read");
    let failed = json!({ "outcome": "no_store", "reason": "No bucket." });
    assert_eq!(explain(Operation::Read, &json!({ "key": "k" }), &failed, &[]), "No bucket.");
}

#[test]
fn an_ambiguous_rejection_names_each_cause() {
    let reply = json!({ "outcome": "not_yours" });
    let unlock = explain(Operation::Unlock, &json!({ "value": "v" }), &reply, &[]);
    assert_contains(&unlock, "may have expired, or an earlier `unlock` may have succeeded");
    let apply = json!({ "op": { "type": "put", "key": "k", "value": 1 }, "map_epoch": 2 });
    let reply = json!({ "outcome": "wrong_epoch", "current": 1 });
    assert_contains(&explain(Operation::Apply, &apply, &reply, &[]), "If yours is newer");
}

#[test]
fn an_abort_reports_only_the_recorded_cause() {
    let longest = "a".repeat(crate::ids::NAME_LENGTH_MAX);
    for (reason, expected) in [
        ("recovery", "recorded no cause"),
        ("vote_deadline", "a vote did not arrive in time"),
        ("unreachable: a", "`a` could not be reached"),
        ("full: a", "`a` voted no (`full`)"),
        (&format!("not_opened: {longest}"), &format!("`{longest}` is not open")),
    ] {
        assert_contains(&run(&json!({ "outcome": "aborted", "reason": reason }), &[]), expected);
    }
}

#[test]
fn a_decision_is_called_final_only_if_it_is_written_once() {
    for (reply, guarantee) in [
        (json!({ "outcome": "aborted", "reason": "vote_deadline" }), "is final"),
        (json!({ "outcome": "in_doubt", "age_ms": 1 }), "will not run twice"),
    ] {
        assert_contains(&run(&reply, &[]), guarantee);
        assert_contains(&run(&reply, &["write_once_decision"]), "can reach a different decision");
    }
}

#[test]
fn a_rejected_write_keeps_its_write_id() {
    for reply in [
        json!({ "outcome": "fenced", "presented": 1, "high_water_mark": 2 }),
        json!({ "outcome": "not_claimed", "presented": 1, "claimed": 0 }),
        json!({ "outcome": "changed", "version": 2 }),
    ] {
        assert_contains(&write(1, &reply, &[]), "Keep the `write_id`.");
    }
    let conflict = json!({ "outcome": "conflict", "write_id": "w" });
    assert_contains(&write(1, &conflict, &[]), "send the same `operation`");
}
