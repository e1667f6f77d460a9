//! Workloads for `TransactionCoordinator`.

use serde_json::json;

use crate::scenario::Step::{Call, Wait};
use crate::scenario::{Faults, Invocation, LATE_RETRY, Scenario, call};
use crate::time::MAX_IDLE;

pub(crate) const TXN_ID: &str = "rent";

#[derive(Clone, Copy)]
pub(crate) struct Leg {
    pub(crate) account: &'static str,
    pub(crate) delta: i64,
    /// How many times the participant votes no before its funds arrive.
    pub(crate) no_votes: u32,
}

const fn leg(account: &'static str, delta: i64, no_votes: u32) -> Leg {
    Leg { account, delta, no_votes }
}

const FUNDED: &[Leg] = &[leg("alice", -30, 0), leg("bob", 30, 0)];
const FUNDED_LATE: &[Leg] = &[leg("alice", -500, 1), leg("bob", 500, 0)];
const SPLIT: &[Leg] = &[leg("carol", 12, 0), leg("alice", -7, 0), leg("bob", -5, 0)];
const UNFUNDED: &[Leg] = &[leg("bob", 90, 0), leg("alice", -10, 0), leg("carol", -80, u32::MAX)];

pub(crate) fn all() -> Vec<Scenario> {
    vec![
        Scenario { faults: Faults::Pairs, ..abandoned("the client never retries", FUNDED) },
        retried("the client retries until it has an outcome", FUNDED),
        abandoned("one of three participants votes no", UNFUNDED),
        concurrent("two clients run the same transaction", FUNDED),
        concurrent("a participant votes no, then yes", FUNDED_LATE),
        Scenario { faults: Faults::Pairs, ..abandoned("funds arrive after an abort", FUNDED_LATE) },
        Scenario {
            faults: Faults::OutageOf("Account bob"),
            audit: vec![Wait(LATE_RETRY - MAX_IDLE), Call(run(SPLIT))],
            ..abandoned("the client retries long after a 20-minute outage", SPLIT)
        },
    ]
}

fn retried(title: &'static str, legs: &'static [Leg]) -> Scenario {
    let steps = vec![Call(run(legs))];
    Scenario {
        title,
        legs,
        clients: vec![("Client A", steps.clone())],
        audit: steps,
        ..Scenario::default()
    }
}

fn abandoned(title: &'static str, legs: &'static [Leg]) -> Scenario {
    let clients = vec![("Client A", vec![Call(run(legs).without_retries())])];
    Scenario { clients, ..retried(title, legs) }
}

fn concurrent(title: &'static str, legs: &'static [Leg]) -> Scenario {
    let mut scenario = retried(title, legs);
    scenario.clients.push(("Client B", vec![Wait(5), Call(run(legs))]));
    scenario
}

fn run(legs: &[Leg]) -> Invocation {
    let legs: Vec<_> =
        legs.iter().map(|leg| json!({ "account": leg.account, "delta": leg.delta })).collect();
    call("run", json!({ "txnId": TXN_ID, "legs": legs }))
}
