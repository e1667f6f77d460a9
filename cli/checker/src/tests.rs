//! Tests of the monitors and the search. `cli/tests/exercises` runs real classes on workerd.

mod stand_ins;

use serde_json::{Value, json};

use crate::call::{Request, Response};
use crate::contract::Contract;
use crate::monitor::Monitor;
use crate::runtime::{Command, Coroutine, Input, Output, Report, Turn};
use crate::search::{Effort, search};
use crate::time::Millis;
use crate::trace::Kind;

/// Feeds a monitor, and returns the names of violated invariants.
struct History {
    monitor: Box<dyn Monitor>,
    calls: usize,
    now: Millis,
}

impl History {
    fn of(class: &str) -> Self {
        let contract = Contract::of(class).unwrap();
        Self { monitor: (contract.monitor)(&contract.scenarios[0]), calls: 0, now: 0 }
    }

    fn invoke(&mut self, method: &str, argument: Value) -> usize {
        self.calls += 1;
        self.monitor.invoke(self.calls, &Request { method: method.to_owned(), argument }, self.now);
        self.calls
    }

    fn complete(&mut self, call: usize, response: &Response) -> Result<(), &'static str> {
        self.monitor.complete(call, response, self.now).map_err(|violation| violation.invariant)
    }

    fn call(&mut self, method: &str, argument: Value, result: Value) -> Result<(), &'static str> {
        let call = self.invoke(method, argument);
        self.complete(call, &Response::Returned(result))
    }

    fn claim(&mut self, token: i64, outcome: &str) -> Result<(), &'static str> {
        self.call("claim", json!({ "token": token }), json!({ "outcome": outcome }))
    }
}

#[test]
fn overlapping_calls_can_take_effect_in_either_order() {
    for outcome in ["claimed", "fenced"] {
        let mut history = History::of("FencedResource");
        let slow = history.invoke("claim", json!({ "token": 1 }));
        history.claim(2, "claimed").unwrap();
        history.complete(slow, &Response::Returned(json!({ "outcome": outcome }))).unwrap();
        assert_eq!(history.claim(1, "claimed"), Err("Fencing"));
    }
}

#[test]
fn a_stale_write_is_blamed_rather_than_the_read_that_it_overlaps() {
    let mut history = History::of("FencedResource");
    history.claim(1, "claimed").unwrap();
    let write = json!({ "token": 1, "writeId": "w", "key": "k", "value": "red" });
    let slow = history.invoke("write", write);
    history.claim(2, "claimed").unwrap();
    history.call("read", json!({ "key": "k" }), json!({ "value": null, "version": 0 })).unwrap();
    let applied = Response::Returned(json!({ "outcome": "applied", "version": 1 }));
    assert_eq!(history.complete(slow, &applied), Err("Fencing"));
}

#[test]
fn an_interrupted_call_can_take_effect_late_but_cannot_be_undone() {
    let mut history = History::of("FencedResource");
    // Many retries, so that an exponential search would not finish.
    for _ in 0..30 {
        history.invoke("claim", json!({ "token": 2 }));
    }
    history.claim(1, "claimed").unwrap();
    history.claim(1, "fenced").unwrap();
    assert_eq!(history.claim(1, "claimed"), Err("Fencing"));
}

#[test]
fn a_lease_is_exclusive_until_expiry_and_free_after_the_grace_period() {
    let granted = |token: i64| Response::Returned(json!({ "outcome": "granted", "token": token }));
    let rejected = || Response::Threw("held".to_owned());
    for (now, response, expected) in [
        (4999, granted(2), Err("Mutual exclusion")),
        (5000, granted(2), Ok(())),
        (5000, granted(1), Err("Increasing tokens")),
        (17_000, rejected(), Ok(())),
        (17_001, rejected(), Err("Availability")),
        (0, Response::Returned(json!(false)), Err("Interface")),
    ] {
        let mut history = History::of("LeaseAuthority");
        let first = history.invoke("acquire", json!({ "requestId": "a", "ttlMs": 5000 }));
        history.complete(first, &granted(1)).unwrap();
        history.now = now;
        let second = history.invoke("acquire", json!({ "requestId": "b", "ttlMs": 5000 }));
        assert_eq!(history.complete(second, &response), expected, "{response} at {now}");
    }
}

#[test]
fn a_retry_can_get_a_new_grant_after_a_crash_hid_its_first_token() {
    let mut history = History::of("LeaseAuthority");
    let acquire = |id: &str| json!({ "requestId": id, "ttlMs": 5000 });
    history.invoke("acquire", acquire("a"));
    history.call("acquire", acquire("b"), json!({ "outcome": "held" })).unwrap();
    history.now = 6000;
    history.call("acquire", acquire("c"), json!({ "outcome": "granted", "token": 2 })).unwrap();
    history.now = 12_000;
    history.call("acquire", acquire("a"), json!({ "outcome": "granted", "token": 3 })).unwrap();
    let renewed = json!({ "outcome": "renewed", "token": 3 });
    assert_eq!(history.call("renew", json!({ "token": 3, "ttlMs": 5000 }), renewed), Ok(()));
}

#[test]
fn a_retry_that_a_crash_interrupts_can_extend_its_grant() {
    let mut history = History::of("LeaseAuthority");
    let acquire = |id: &str| json!({ "requestId": id, "ttlMs": 60_000 });
    history.call("acquire", acquire("a"), json!({ "outcome": "granted", "token": 1 })).unwrap();
    history.now = 50_000;
    history.invoke("acquire", acquire("a"));
    history.now = 100_000;
    history.call("acquire", acquire("b"), json!({ "outcome": "held" })).unwrap();
    let renewed = json!({ "outcome": "renewed", "token": 1 });
    assert_eq!(history.call("renew", json!({ "token": 1, "ttlMs": 5000 }), renewed), Ok(()));
}

#[test]
fn a_vote_counts_every_held_debit_and_no_held_credit() {
    for (delta, vote, expected) in
        [(-30, "yes", Ok(())), (-30, "no", Err("Availability")), (-31, "yes", Err("No overdraft"))]
    {
        let mut history = History::of("Account");
        history.call("open", json!({ "balance": 100 }), json!({ "outcome": "opened" })).unwrap();
        let mut prepare = |id: &str, delta: i64, vote: &str| {
            history.call("prepare", json!({ "txnId": id, "delta": delta }), json!({ "vote": vote }))
        };
        for (id, held) in [("a", -40), ("b", -30), ("c", 500)] {
            prepare(id, held, "yes").unwrap();
        }
        assert_eq!(prepare("d", delta, vote), expected);
    }
}

/// Searches a stand-in for a Durable Object. Each schedule starts with the default state.
fn search_turns<State: Default>(
    class: &str,
    effort: Effort,
    handle: impl Fn(&mut State, Input, Millis) -> Turn,
) -> Report {
    let contract = Contract::of(class).unwrap();
    let mut coroutine =
        Coroutine::new(async move |runtime| search(runtime, &contract, effort).await);
    let mut state = State::default();
    let mut result = None;
    let mut is_running = false;
    loop {
        match coroutine.resume(result.take()) {
            Command::Turn { input, clock, .. } => {
                is_running |= matches!(input, Input::Start { .. });
                assert!(is_running, "an input reached an instance whose constructor has not run");
                result = Some(handle(&mut state, input, clock));
            }
            Command::Reset { .. } => (state, is_running) = (State::default(), false),
            Command::Crash | Command::Hibernate => is_running = false,
            Command::Report {
                report: Report::Progress { .. } | Report::CasePassed { .. } | Report::Shrinking,
            } => {}
            Command::Report { report } => return report,
        }
    }
}

/// A turn that responds at once, if the input is a request.
fn respond_with(input: Input, respond: impl FnOnce(&Request) -> Option<Value>) -> Turn {
    let Input::Request { call, request } = input else { return Turn::default() };
    let response = respond(&request).map(Response::Returned);
    let output = response.map(|response| Output::Response { call, response });
    Turn { outputs: Vec::from_iter(output), ..Turn::default() }
}

/// Searches a stand-in that has no state.
fn search_with(class: &str, respond: impl Fn(&Request) -> Option<Value>) -> Report {
    search_turns(class, Effort::NORMAL, |(), input, _| respond_with(input, &respond))
}

#[test]
fn shrinking_keeps_only_the_calls_that_the_failure_needs() {
    let forgetful = |request: &Request| {
        Some(match request.method.as_str() {
            "claim" => json!({ "outcome": "claimed" }),
            "write" => json!({ "outcome": "applied", "version": 1 }),
            _ => json!({ "value": null, "version": 0 }),
        })
    };
    let Report::Failed { failure, .. } = search_with("FencedResource", forgetful) else { panic!() };
    let requests = failure.events.iter().filter(|event| event.kind == Kind::Request);
    assert_eq!(failure.invariant, "Consistency");
    assert_eq!(requests.map(|event| &event.label).collect::<Vec<_>>(), ["claim", "write", "read"]);
}

#[test]
fn a_coordinator_cannot_pass_by_doing_nothing() {
    for (outcome, invariant) in [
        (Some("aborted"), "Nontriviality"),
        (Some("committed"), "Validity"),
        (Some("preparing"), "Termination"),
        (None, "Termination"),
    ] {
        let report = search_with("TransactionCoordinator", |_| {
            outcome.map(|word| json!({ "outcome": word }))
        });
        let Report::Failed { failure, .. } = report else { panic!("{outcome:?}: {report:?}") };
        assert_eq!(failure.invariant, invariant);
    }
}

#[test]
fn every_invariant_is_stated_in_its_contract() {
    let read = |path: &str| {
        std::fs::read_to_string(format!("{}/{path}", env!("CARGO_MANIFEST_DIR"))).unwrap()
    };
    for (module, class) in [
        ("lease", "LeaseAuthority"),
        ("resource", "FencedResource"),
        ("account", "Account"),
        ("coordinator", "TransactionCoordinator"),
    ] {
        let text = read(&format!("../../lessons/exercises/contracts/{class}.md"))
            + &read("../../lessons/exercises/environment.md");
        let source = read(&format!("src/contract/{module}.rs"));
        let names: Vec<_> = source
            .split("violated(")
            .filter_map(|rest| rest.trim_start().strip_prefix('"')?.split('"').next())
            .collect();
        assert!(!names.is_empty());
        for name in names {
            assert!(text.contains(&format!("**{name}.**")), "{class} does not state {name}");
        }
    }
}
