//! Workloads for `FencedResource`.

use std::collections::BTreeSet;

use serde_json::json;

use crate::random::Random;
use crate::scenario::Step::{self, Call, Wait};
use crate::scenario::{
    Faults, History, LATE_RETRY, Scenario, call, generate_clients, is_checkpoint, last_retry, plan,
    repeat,
};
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

/// Outlasts a short retention period, and a claim that expires.
fn late_retry() -> Scenario {
    let first = write(3, "first", "x", "red");
    let second = write(3, "second", "x", "blue");
    let steps = vec![first.clone(), Wait(LATE_RETRY), claim(2, Vec::new()), second, first];
    Scenario {
        title: "a retry arrives after 89 minutes",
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

/// Outlasts a record of write IDs that is bounded by size, in total or for each key.
pub(crate) fn bulk(count: usize) -> Scenario {
    let key = |n: usize| if n.is_multiple_of(2) { "x".to_owned() } else { format!("k{n}") };
    let numbered = |n: usize| write(1, &format!("w{n}"), &key(n), "red");
    // Each old write is retried only once, because a retry could refresh its place in a cache.
    let mut old = (1..).map(numbered);
    let mut steps = Vec::new();
    for n in 1..=count {
        steps.push(numbered(n));
        if is_checkpoint(n, count) {
            steps.extend(old.by_ref().take(2));
        }
    }
    Scenario {
        title: "a retry arrives after thousands of writes",
        faults: Faults::None,
        clients: vec![("Client A", vec![claim(1, steps)])],
        audit: vec![read("x"), read("k1")],
        ..Scenario::default()
    }
}

pub(crate) fn generate(random: &mut Random) -> Scenario {
    let mut writes = 0;
    let mut rounds = [0; 3];
    let action = |random: &mut Random, client: usize| {
        let (key, back) = (random.pick(&["x", "x", "y"]), random.recency());
        match if rounds[client] == 0 { 0 } else { random.below(12) } {
            0 | 1 => {
                rounds[client] += random.pick(&[1, 1, 2]);
                // No two clients share a token.
                vec![claim(3 * rounds[client] + client as i64, Vec::new())]
            }
            2 => vec![plan(move |history| Some([claim(claimed(history, back)?, Vec::new())]))],
            3..=6 => {
                writes += 1;
                let (id, value) = (format!("w{writes}"), random.pick(&["red", "green", "blue"]));
                vec![plan(move |history| Some([write(claimed(history, back)?, &id, key, value)]))]
            }
            7 => vec![plan(move |history| {
                let mut retry = history.calls_to("write").nth(back)?.request.clone();
                retry.argument["token"] = claimed(history, 0)?.into();
                Some([repeat(&retry)])
            })],
            8 => vec![plan(move |history| {
                Some([repeat(&history.calls.iter().nth_back(back)?.request)])
            })],
            9 => vec![plan(move |history| {
                Some(last_retry(&history.calls_to("write").nth(back)?.request))
            })],
            _ => vec![read(key)],
        }
    };
    Scenario {
        faults: Faults::Random(30),
        clients: generate_clients(random, ["Client A", "Client B", "Client C"], action),
        audit: vec![read("x"), read("y")],
        ..Scenario::default()
    }
}

/// One of the tokens that the client has claimed. `back` is 0 for the highest.
fn claimed(history: &History, back: usize) -> Option<i64> {
    let claims =
        history.calls_to("claim").filter(|call| call.response.field("outcome") == "claimed");
    let tokens: BTreeSet<_> = claims.map(|call| call.request.integer("token")).collect();
    tokens.iter().nth_back(back).or(tokens.last()).copied()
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
