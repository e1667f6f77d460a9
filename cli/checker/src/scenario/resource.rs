//! Workloads for `FencedResource`.

use serde_json::json;

use crate::scenario::Step::{self, Call, Wait};
use crate::scenario::{Faults, LATE_RETRY, Scenario, call};
use crate::time::SECOND;

pub(crate) fn all() -> Vec<Scenario> {
    vec![handover(), varied_tokens(), late_retry(), stale_holder(), new_token()]
}

fn handover() -> Scenario {
    let writes = vec![write(1, "a1", "x", "red"), Wait(10 * SECOND), write(1, "a2", "x", "green")];
    let successor = claim(2, vec![read("x"), Wait(30 * SECOND), write(2, "b1", "x", "blue")]);
    Scenario {
        title: "a new holder claims, reads and writes",
        clients: vec![
            ("Client A", vec![claim(1, writes)]),
            ("Client B", vec![Wait(5 * SECOND), successor]),
        ],
        audit: vec![read("x")],
        ..Scenario::default()
    }
}

/// The tokens sort differently as text, and as 32-bit integers.
fn varied_tokens() -> Scenario {
    let tokens = [2, 9, 10, 100, (1 << 31) + 1, (1 << 32) + 1];
    let holders = tokens.into_iter().rev().fold(Vec::new(), |successors, token| {
        let write = |name: &str, key, value| write(token, &format!("{name}-{token}"), key, value);
        let current = vec![write("c", "x", "007"), write("b", "x", "007"), write("a", "y", "")];
        let stale = vec![claim(token, Vec::new()), write("d", "z", "stale")];
        vec![claim(token, [current, successors, stale].concat())]
    });
    Scenario {
        title: "clients write equal values with small and large tokens",
        faults: Faults::None,
        clients: vec![("Client A", holders)],
        audit: vec![read("x"), read("y"), read("z"), read("unused")],
        ..Scenario::default()
    }
}

/// Outlasts a cache of write IDs that is bounded by age or size, and a claim that expires.
fn late_retry() -> Scenario {
    let first = write(3, "first", "x", "red");
    let others = (1..=130).map(|n| write(3, &format!("w{n}"), "x", "green"));
    let mut steps = vec![first.clone(), Wait(LATE_RETRY), claim(2, Vec::new())];
    steps.extend([write(3, "second", "x", "blue"), first.clone()]);
    steps.extend(others.chain([first]));
    Scenario {
        title: "a retry arrives after 89 minutes and many writes",
        faults: Faults::None,
        clients: vec![("Client A", vec![claim(3, steps)])],
        audit: vec![read("x")],
        ..Scenario::default()
    }
}

fn stale_holder() -> Scenario {
    let stale = vec![write(9, "a1", "x", "red"), Wait(10 * SECOND), write(9, "a2", "y", "green")];
    Scenario {
        title: "a stale holder writes to another key",
        clients: vec![
            ("Client A", vec![claim(9, stale)]),
            ("Client B", vec![Wait(5 * SECOND), claim(10, Vec::new())]),
        ],
        audit: vec![claim(9, Vec::new()), read("x"), read("y")],
        ..Scenario::default()
    }
}

/// Retries one applied write and one fenced write.
fn new_token() -> Scenario {
    let retries = claim(7, vec![write(7, "a2", "x", "green"), write(7, "a1", "x", "red")]);
    let steps =
        vec![write(4, "a1", "x", "red"), Wait(10 * SECOND), write(4, "a2", "x", "green"), retries];
    Scenario {
        title: "a client retries its writes with a newer token",
        clients: vec![
            ("Client A", vec![claim(4, steps)]),
            ("Client B", vec![Wait(5 * SECOND), claim(5, Vec::new())]),
        ],
        audit: vec![read("x")],
        ..Scenario::default()
    }
}

fn claim(token: i64, steps: Vec<Step>) -> Step {
    call("claim", json!({ "token": token })).then(move |response| {
        if response.field("outcome") == "claimed" { steps.clone() } else { Vec::new() }
    })
}

fn write(token: i64, id: &str, key: &str, value: &str) -> Step {
    Call(call("write", json!({ "token": token, "writeId": id, "key": key, "value": value })))
}

fn read(key: &str) -> Step {
    Call(call("read", json!({ "key": key })))
}
