//! Searches stand-ins that go to the edge of what each contract allows. None may be accused.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::{respond_with, search_turns};
use crate::call::{Request, Response};
use crate::runtime::{Input, Output, Report, Turn};
use crate::search::Effort;
use crate::time::{MINUTE, Millis, SECOND};

const EFFORT: Effort = Effort { pair_turns: 1000, random_turns: 3000, bulk_ids: 100 };
const RETENTION: Millis = 90 * MINUTE;

/// `state` is durable, so a crash between two calls loses nothing.
fn judge<State: Default>(
    class: &str,
    respond: impl Fn(&mut State, &Request, Millis) -> Value,
) -> Result<(), String> {
    verdict(search_turns(class, EFFORT, |state, input, now| {
        respond_with(input, |request| Some(respond(state, request, now)))
    }))
}

fn verdict(report: Report) -> Result<(), String> {
    match report {
        Report::Survived => Ok(()),
        Report::Failed { failure, .. } => {
            let events =
                failure.events.iter().map(|event| format!("{} {}", event.at_ms, event.text));
            Err(format!("{}\n{}", failure.invariant, events.collect::<Vec<_>>().join("\n")))
        }
        other => panic!("{other:?}"),
    }
}

#[track_caller]
fn assert_survives(result: Result<(), String>) {
    result.unwrap_or_else(|trace| panic!("A correct class was accused of violating {trace}"));
}

#[derive(Default)]
struct Lease {
    token: i64,
    /// `None` once the lease has been released.
    expiry: Option<Millis>,
    /// The token that each request ID got, or `None` after a rejection.
    results: BTreeMap<String, Option<i64>>,
}

/// What to do with a retried `acquire`.
#[derive(Clone, Copy, PartialEq)]
enum Retry {
    Reject,
    ReturnToken,
    ReturnTokenAndExtend,
    TreatAsNew,
}

impl Lease {
    fn respond(&mut self, request: &Request, now: Millis, retry: Retry, grace: Millis) -> Value {
        let until = now + request.integer("ttlMs");
        let is_current = self.expiry.is_some() && request.integer("token") == self.token;
        let is_held = self.expiry.is_some_and(|expiry| now < expiry + grace);
        let id = request.text("requestId").to_owned();
        match (request.method.as_str(), self.results.get(&id).copied()) {
            // With a grace period, it also renews an expired lease.
            ("renew", _) if is_current && (is_held || grace > 0) => {
                self.expiry = self.expiry.max(Some(until));
                json!({ "outcome": "renewed", "token": self.token })
            }
            ("release", _) if is_current => {
                self.expiry = None;
                json!({ "outcome": "released" })
            }
            ("renew" | "release", _) => json!({ "outcome": "lost" }),
            (_, Some(_)) if retry == Retry::Reject => json!({ "outcome": "lost" }),
            (_, Some(Some(token))) if retry == Retry::ReturnToken => {
                json!({ "outcome": "granted", "token": token })
            }
            (_, Some(Some(token)))
                if retry == Retry::ReturnTokenAndExtend && is_held && token == self.token =>
            {
                self.expiry = self.expiry.max(Some(until));
                json!({ "outcome": "granted", "token": token })
            }
            _ if is_held => {
                self.results.entry(id).or_default();
                json!({ "outcome": "held" })
            }
            _ => {
                (self.token, self.expiry) = (self.token + 1, Some(until));
                self.results.insert(id, Some(self.token));
                json!({ "outcome": "granted", "token": self.token })
            }
        }
    }
}

#[test]
fn a_lease_authority_can_make_every_choice_that_its_contract_offers() {
    for retry in [Retry::Reject, Retry::ReturnToken, Retry::ReturnTokenAndExtend, Retry::TreatAsNew]
    {
        for grace in [0, 10 * SECOND] {
            assert_survives(judge("LeaseAuthority", |lease: &mut Lease, request, now| {
                lease.respond(request, now, retry, grace)
            }));
        }
    }
}

#[test]
fn a_race_between_a_check_and_its_write_is_found() {
    let pauses_in_release = |lease: &mut Lease, input, now| {
        let is_active = lease.expiry.is_some_and(|expiry| now < expiry);
        let output = match input {
            Input::Request { call, request }
                if request.method == "release"
                    && is_active
                    && request.integer("token") == lease.token =>
            {
                Output::SetTimer { handle: call as u32, delay: 0, is_internal: false }
            }
            Input::Timer { handle } => {
                lease.expiry = None;
                let response = Response::Returned(json!({ "outcome": "released" }));
                Output::Response { call: handle as usize, response }
            }
            _ => {
                return respond_with(input, |request| {
                    Some(lease.respond(request, now, Retry::TreatAsNew, 0))
                });
            }
        };
        Turn { outputs: vec![output], ..Turn::default() }
    };
    let trace = verdict(search_turns("LeaseAuthority", Effort::NORMAL, pauses_in_release));
    assert!(trace.unwrap_err().contains("A storage commit is delayed"));
}

#[derive(Default)]
struct Resource {
    mark: i64,
    entries: BTreeMap<String, (Value, i64)>,
    /// Each write's version, and when it was applied.
    receipts: BTreeMap<String, (i64, Millis)>,
}

fn resource(retention: Millis) -> Result<(), String> {
    judge("FencedResource", |state: &mut Resource, request, now| {
        state.receipts.retain(|_, (_, applied_at)| now < *applied_at + retention);
        let entry = state.entries.entry(request.text("key").to_owned()).or_default();
        match (request.method.as_str(), state.receipts.get(request.text("writeId"))) {
            ("read", _) => json!({ "value": entry.0, "version": entry.1 }),
            (_, Some((version, _))) => json!({ "outcome": "duplicate", "version": version }),
            _ if request.integer("token") < state.mark => json!({ "outcome": "fenced" }),
            ("claim", _) => {
                state.mark = request.integer("token");
                json!({ "outcome": "claimed" })
            }
            _ => {
                *entry = (request.text("value").into(), entry.1 + 1);
                state.receipts.insert(request.text("writeId").to_owned(), (entry.1, now));
                json!({ "outcome": "applied", "version": entry.1 })
            }
        }
    })
}

#[test]
fn a_resource_needs_its_receipts_for_exactly_the_retry_window() {
    assert_survives(resource(RETENTION));
    assert!(resource(RETENTION - 2 * MINUTE).unwrap_err().starts_with("Idempotency"));
}

#[derive(Default)]
struct Account {
    balance: i64,
    holds: BTreeMap<String, i64>,
    decided_at: BTreeMap<String, Millis>,
    rejected: BTreeSet<String>,
}

fn account(retention: Millis, repeats_no_votes: bool) -> Result<(), String> {
    judge("Account", |state: &mut Account, request, now| {
        state.decided_at.retain(|_, time| now < *time + retention);
        let (id, delta) = (request.text("txnId").to_owned(), request.integer("delta"));
        match request.method.as_str() {
            "open" => {
                state.balance = request.integer("balance");
                json!({ "outcome": "opened" })
            }
            "read" => json!({ "balance": state.balance }),
            "prepare" if state.holds.contains_key(&id) => json!({ "vote": "yes" }),
            "prepare" => {
                let held: i64 = state.holds.values().filter(|&&held| held < 0).sum();
                let is_closed = state.decided_at.contains_key(&id)
                    || (repeats_no_votes && state.rejected.contains(&id));
                if is_closed || state.balance + held + delta < 0 {
                    state.rejected.insert(id);
                    return json!({ "vote": "no" });
                }
                state.holds.insert(id, delta);
                json!({ "vote": "yes" })
            }
            decision => {
                let hold = state.holds.remove(&id).filter(|_| decision == "commit");
                state.balance += hold.unwrap_or_default();
                state.decided_at.entry(id).or_insert(now);
                json!({ "outcome": if decision == "commit" { "committed" } else { "aborted" } })
            }
        }
    })
}

#[test]
fn an_account_needs_its_decisions_for_exactly_the_retry_window() {
    assert_survives(account(RETENTION, false));
    assert_survives(account(RETENTION, true));
    assert!(account(RETENTION - 2 * MINUTE, false).is_err());
}

/// A coordinator that does all its work from its alarm. Only `calls` and `alarms` are in memory.
#[derive(Default)]
struct Coordinator {
    legs: Vec<Value>,
    yes_votes: BTreeSet<usize>,
    is_committed: Option<bool>,
    acknowledged: BTreeSet<usize>,
    finished_at: Option<Millis>,
    alarm: Option<Millis>,
    /// Each call's leg, by handle.
    calls: Vec<usize>,
    alarms: u32,
}

impl Coordinator {
    fn handle(&mut self, input: Input, now: Millis, retention: Millis) -> Turn {
        if self.finished_at.is_some_and(|time| now >= time + retention) {
            *self = Self::default();
        }
        let mut turn = Turn::default();
        match input {
            Input::Start { .. } => (self.calls, self.alarms) = (Vec::new(), 0),
            Input::Request { .. } => turn = respond_with(input, |run| Some(self.run(run, now))),
            Input::Alarm { .. } => {
                self.alarms += 1;
                self.alarm = self.finished_at.is_none().then_some(now + 15 * SECOND);
                turn.outputs = self.send();
                turn.outputs.push(Output::AlarmFinished { error: None });
            }
            Input::Response { handle, response: Some(response) } => {
                self.receive(self.calls[handle as usize], &response, now);
            }
            _ => {}
        }
        Turn { alarm: self.alarm, ..turn }
    }

    fn run(&mut self, request: &Request, now: Millis) -> Value {
        if self.legs.is_empty() {
            self.legs = request.argument["legs"].as_array().unwrap().clone();
            self.alarm = Some(now + 1);
        }
        let outcome = |is_committed| if is_committed { "committed" } else { "aborted" };
        json!({ "outcome": self.is_committed.map_or("preparing", outcome) })
    }

    fn send(&mut self) -> Vec<Output> {
        let method = |is_committed| if is_committed { "commit" } else { "abort" };
        let method = self.is_committed.map_or("prepare", method);
        let pending = (0..self.legs.len()).filter(|leg| !self.acknowledged.contains(leg));
        let send = |leg: usize| {
            self.calls.push(leg);
            let argument = json!({ "txnId": "rent", "delta": self.legs[leg]["delta"] });
            Output::Request {
                handle: self.calls.len() as u32 - 1,
                account: self.legs[leg]["account"].as_str().unwrap().to_owned(),
                request: Request { method: method.to_owned(), argument },
            }
        };
        pending.map(send).collect()
    }

    fn receive(&mut self, leg: usize, response: &Response, now: Millis) {
        match response.field("vote").as_str() {
            Some("yes") => _ = self.yes_votes.insert(leg),
            Some(_) => _ = self.is_committed.get_or_insert(false),
            None => _ = self.acknowledged.insert(leg),
        }
        if self.yes_votes.len() == self.legs.len() {
            self.is_committed.get_or_insert(true);
        }
        if self.acknowledged.len() == self.legs.len() {
            self.finished_at.get_or_insert(now);
        }
    }
}

fn coordinator(retention: Millis) -> Result<(), String> {
    verdict(search_turns(
        "TransactionCoordinator",
        EFFORT,
        |state: &mut Coordinator, input, now| state.handle(input, now, retention),
    ))
}

#[test]
fn a_coordinator_needs_its_decision_for_exactly_the_retry_window() {
    assert_survives(coordinator(RETENTION));
    assert!(coordinator(RETENTION - 2 * MINUTE).unwrap_err().starts_with("Agreement"));
}

#[test]
fn a_pending_timer_prevents_hibernation() {
    let sets_a_timer = |state: &mut Coordinator, input, now| {
        let is_first_request = matches!(input, Input::Request { .. }) && state.legs.is_empty();
        let mut turn = state.handle(input, now, RETENTION);
        if is_first_request {
            let timer = Output::SetTimer { handle: 1000, delay: 12 * SECOND, is_internal: false };
            turn.outputs.push(timer);
        }
        turn
    };
    assert_survives(verdict(search_turns("TransactionCoordinator", EFFORT, sets_a_timer)));
}

#[test]
fn an_idle_object_loses_its_memory_without_a_fault() {
    let skips_first_alarm = |state: &mut Coordinator, input, now| {
        let is_skipped = matches!(input, Input::Alarm { .. }) && state.alarms == 0;
        let mut turn = state.handle(input, now, RETENTION);
        // Only the first decision is withheld, so that the participants have voted.
        if is_skipped && state.is_committed.is_some() {
            turn.outputs.retain(|output| !matches!(output, Output::Request { .. }));
        }
        turn
    };
    let report = search_turns("TransactionCoordinator", EFFORT, skips_first_alarm);
    let trace = verdict(report).unwrap_err();
    assert!(trace.starts_with("No participant left in doubt"), "{trace}");
    assert!(trace.contains("hibernates") && !trace.contains("crashes"), "{trace}");
}
