//! Workloads for `Account`. Each client is a coordinator.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::random::Random;
use crate::scenario::Step::{self, Call, Wait};
use crate::scenario::{
    Faults, History, Invocation, LATE_RETRY, Scenario, WEEKS, call, generate_clients,
    is_checkpoint, last_retry, plan, repeat,
};
use crate::time::SECOND;

const COORDINATORS: [&str; 3] = ["Coordinator A", "Coordinator B", "Coordinator C"];

pub(crate) fn all() -> Vec<Scenario> {
    let slow = |id, delta, decision| transact(id, delta, vec![Wait(30 * SECOND)], decision);
    let small_debits = transact("fee", -15, slow("tip", -10, "commit"), "commit");
    vec![
        scenario(
            "debits compete for one balance",
            100,
            vec![slow("rent", -80, "commit"), slow("food", -60, "commit"), small_debits],
        ),
        many_holds(),
        scenario(
            "a credit is held, then aborts",
            40,
            vec![
                slow("refund", 50, "abort"),
                slow("rent", -70, "commit"),
                slow("food", -40, "abort"),
            ],
        ),
        overlapping(),
        early_abort(),
    ]
}

/// Twelve equal holds outlast any timeout.
fn many_holds() -> Scenario {
    let ids = || (1..=12).map(|n| (n, format!("t{n}")));
    let mut steps: Vec<_> = ids().map(|(_, id)| Call(prepare(&id, -250))).collect();
    steps.extend(probe("fee", 3000, 1));
    steps.extend(transact("gift", 9, Vec::new(), "abort"));
    steps.push(Wait(WEEKS));
    steps.extend(probe("tip", 3000, 1));
    steps.push(Call(read()));
    steps.extend(ids().map(|(n, id)| settle(&id, if n % 3 == 0 { "abort" } else { "commit" })));
    // Retention counts from the decision, however old the `prepare` is.
    steps.extend([Wait(LATE_RETRY - SECOND), Call(prepare("t3", -250)), Call(prepare("t1", -250))]);
    for (id, decision) in [("old", "commit"), ("void", "abort")] {
        steps.extend(transact(id, -5, Vec::new(), decision));
        steps.extend(last_retry(&prepare(id, -5).request));
    }
    Scenario { faults: Faults::None, ..scenario("many holds last for weeks", 3000, vec![steps]) }
}

fn overlapping() -> Scenario {
    let others = [("wages", 25), ("food", -95), ("fee", -1)]
        .map(|(id, delta)| transact(id, delta, Vec::new(), "commit"));
    let clients = vec![transact("rent", -30, vec![Wait(10 * SECOND)], "commit"), others.concat()];
    scenario("transactions settle while another one is held", 100, clients)
}

fn early_abort() -> Scenario {
    let late = vec![decide("rent", "abort"), Wait(SECOND), Call(prepare("rent", -70))];
    let impatient = prepare("food", -9).without_retries().then(|_| vec![decide("food", "abort")]);
    let clients = vec![late, vec![impatient]];
    scenario("an abort overtakes its prepare", 100, clients)
}

/// Outlasts a record of decisions that is bounded by size.
pub(crate) fn bulk(count: usize) -> Scenario {
    let id = |n: usize| format!("t{n}");
    // Each old `prepare` is repeated only once, because that could refresh its place in a cache.
    let mut old = (1..).map(|n| Call(prepare(&id(n), -1)));
    let mut steps = Vec::new();
    for n in 1..=count {
        // Most transactions abort before their `prepare` arrives, which takes one call.
        match n % 20 {
            2 => steps.extend(transact(&id(n), -1, Vec::new(), "commit")),
            _ => steps.push(decide(&id(n), "abort")),
        }
        if is_checkpoint(n, count) {
            steps.extend(old.by_ref().take(2));
        }
    }
    let title = "a prepare arrives after thousands of decisions";
    Scenario { faults: Faults::None, ..scenario(title, 5000, vec![steps]) }
}

pub(crate) fn generate(random: &mut Random) -> Scenario {
    // The largest unit takes the balance beyond 32 bits.
    let unit = random.pick(&[1, 10, 10, 1_000_000_000]);
    let balance = unit * random.pick(&[0, 5, 10, 10]);
    let mut transactions = 0;
    let action = |random: &mut Random, _| {
        transactions += 1;
        let (id, back) = (format!("t{transactions}"), random.recency());
        let delta = unit * random.pick(&[-8, -5, -3, -2, -1, -1, 1, 4, 9]);
        let decision = random.pick(&["commit", "commit", "abort"]);
        let earlier =
            move |history: &History| Some(history.calls.iter().nth_back(back)?.request.clone());
        match random.below(14) {
            0..=3 => vec![Call(prepare(&id, delta))],
            4..=6 => vec![plan(move |history| {
                let ids = history.calls_to("prepare").map(|call| call.request.text("txnId"));
                let ids: Vec<_> = ids.filter(|id| !is_decided(history, id)).collect();
                Some([settle(ids.get(back).or(ids.last())?, decision)])
            })],
            7 => vec![decide(&id, "abort"), Call(prepare(&id, delta))],
            8 => probe(&id, balance, random.pick(&[0, 1])).into(),
            9 => vec![plan(move |history| Some([repeat(&earlier(history)?)]))],
            10 => vec![plan(move |history| Some(last_retry(&earlier(history)?)))],
            11 | 12 => vec![plan(move |history| {
                let requests = history.calls_to("prepare").map(|call| &call.request);
                let request = requests
                    .filter(|request| is_decided(history, request.text("txnId")))
                    .nth(back)?;
                Some(last_retry(request))
            })],
            _ => vec![Call(read())],
        }
    };
    let mut clients = generate_clients(random, COORDINATORS, action);
    clients[0].1.extend([probe("over", balance, 1), probe("exact", balance, 0)].concat());
    Scenario { faults: Faults::Random(30), clients, ..scenario("", balance, Vec::new()) }
}

fn scenario(title: &'static str, balance: i64, clients: Vec<Vec<Step>>) -> Scenario {
    // A leaked hold, or one that was released twice, changes one of these two votes.
    let audit = read().then(|response| {
        let balance = response.field("balance").as_i64().unwrap_or_default();
        let mut steps = vec![Call(prepare("too-much", -balance - 1))];
        steps.extend((balance > 0).then(|| Call(prepare("everything", -balance))));
        steps
    });
    Scenario {
        title,
        setup: vec![Call(call("open", json!({ "balance": balance })))],
        clients: COORDINATORS.into_iter().zip(clients).collect(),
        audit: vec![audit],
        ..Scenario::default()
    }
}

fn transact(id: &str, delta: i64, meanwhile: Vec<Step>, decision: &'static str) -> Vec<Step> {
    [vec![Call(prepare(id, delta))], meanwhile, vec![settle(id, decision)]].concat()
}

/// Sends the decision after a yes vote, and aborts after a no vote.
fn settle(id: &str, decision: &'static str) -> Step {
    let id = id.to_owned();
    plan(move |history| {
        let vote = history.calls_to("prepare").find(|call| call.request.text("txnId") == id)?;
        Some([decide(&id, if vote.response.field("vote") == "yes" { decision } else { "abort" })])
    })
}

/// Tries a debit that exceeds the available amount by `excess`, then aborts it. The amount follows
/// from the client's history, so the probe stays at the boundary when shrinking removes a hold.
fn probe(id: &str, opening_balance: i64, excess: i64) -> [Step; 2] {
    let (id, abort) = (id.to_owned(), settle(id, "abort"));
    let debit = plan(move |history| {
        let amount = available(history, opening_balance) + excess;
        (amount > 0).then(|| [Call(prepare(&id, -amount))])
    });
    [debit, abort]
}

/// The available amount, if no other client has changed it.
fn available(history: &History, opening_balance: i64) -> i64 {
    let votes = history.calls_to("prepare").filter(|call| call.response.field("vote") == "yes");
    let holds: BTreeMap<_, _> =
        votes.map(|call| (call.request.text("txnId"), call.request.integer("delta"))).collect();
    let change = |(id, delta): (&str, i64)| match (
        has_sent(history, "commit", id),
        has_sent(history, "abort", id),
    ) {
        (true, _) => delta,
        (_, true) => 0,
        _ => delta.min(0),
    };
    opening_balance + holds.into_iter().map(change).sum::<i64>()
}

fn has_sent(history: &History, method: &str, id: &str) -> bool {
    history.calls_to(method).any(|call| call.request.text("txnId") == id)
}

fn is_decided(history: &History, id: &str) -> bool {
    has_sent(history, "commit", id) || has_sent(history, "abort", id)
}

fn prepare(id: &str, delta: i64) -> Invocation {
    call("prepare", json!({ "txnId": id, "delta": delta }))
}

fn decide(id: &str, decision: &str) -> Step {
    Call(call(decision, json!({ "txnId": id })))
}

fn read() -> Invocation {
    call("read", Value::Null)
}
