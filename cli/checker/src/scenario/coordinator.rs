//! Workloads for `TransactionCoordinator`.

use serde_json::json;

use crate::random::Random;
use crate::scenario::Step::{Call, Wait};
use crate::scenario::{Faults, Invocation, Scenario, call, last_retry};
use crate::time::MAX_DELAY;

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
            audit: last_retry(&run(SPLIT).request).into(),
            ..abandoned("the client retries long after a 20-minute outage", SPLIT)
        },
    ]
}

pub(crate) fn generate(random: &mut Random) -> Scenario {
    let mut legs = random.pick(&[FUNDED, FUNDED, SPLIT]).to_vec();
    random.shuffle(&mut legs);
    if let Some(debit) = legs.iter_mut().find(|leg| leg.delta < 0) {
        debit.no_votes = random.pick(&[0, 0, 0, 1, 2, u32::MAX]);
    }
    let client = |random: &mut Random| {
        Call(if random.one_in(4) { run(&legs) } else { run(&legs).without_retries() })
    };
    let mut clients = vec![("Client A", vec![client(random)])];
    if random.one_in(3) {
        clients.push(("Client B", vec![Wait(random.duration(0, MAX_DELAY)), client(random)]));
    }
    let audit = last_retry(&run(&legs).request).into();
    Scenario { faults: Faults::Random(6), clients, audit, legs, ..Scenario::default() }
}

fn retried(title: &'static str, legs: &[Leg]) -> Scenario {
    let steps = vec![Call(run(legs))];
    Scenario {
        title,
        legs: legs.to_vec(),
        clients: vec![("Client A", steps.clone())],
        audit: steps,
        ..Scenario::default()
    }
}

fn abandoned(title: &'static str, legs: &[Leg]) -> Scenario {
    let clients = vec![("Client A", vec![Call(run(legs).without_retries())])];
    Scenario { clients, ..retried(title, legs) }
}

fn concurrent(title: &'static str, legs: &[Leg]) -> Scenario {
    let mut scenario = retried(title, legs);
    scenario.clients.push(("Client B", vec![Wait(5), Call(run(legs))]));
    scenario
}

fn run(legs: &[Leg]) -> Invocation {
    let legs: Vec<_> =
        legs.iter().map(|leg| json!({ "account": leg.account, "delta": leg.delta })).collect();
    call("run", json!({ "txnId": TXN_ID, "legs": legs }))
}
