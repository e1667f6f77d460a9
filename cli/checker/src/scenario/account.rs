//! Workloads for `Account`. Each client is a coordinator.

use serde_json::{Value, json};

use crate::scenario::Step::{self, Call, Wait, WaitForWeeks};
use crate::scenario::{Faults, Invocation, LATE_RETRY, Scenario, call};
use crate::time::SECOND;

const COORDINATORS: [&str; 3] = ["Coordinator A", "Coordinator B", "Coordinator C"];

pub(crate) fn all() -> Vec<Scenario> {
    let slow = |id, delta, decision| vec![transact(id, delta, vec![Wait(30 * SECOND)], decision)];
    let small_debits = transact("fee", -15, slow("tip", -10, "commit"), "commit");
    vec![
        scenario(
            "debits compete for one balance",
            100,
            vec![slow("rent", -80, "commit"), slow("food", -60, "commit"), vec![small_debits]],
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

/// Twelve equal holds use the whole balance, and outlast any timeout.
fn many_holds() -> Scenario {
    let extra = |id| transact(id, -1, Vec::new(), "abort");
    let innermost = vec![
        extra("fee"),
        transact("gift", 9, Vec::new(), "abort"),
        WaitForWeeks(LATE_RETRY),
        extra("tip"),
        Call(read()),
    ];
    let holds = (1..=12).fold(innermost, |inner, n| {
        vec![transact(&format!("t{n}"), -250, inner, if n % 3 == 0 { "abort" } else { "commit" })]
    });
    // Retention counts from the decision, however old the `prepare` is.
    let late = vec![Wait(LATE_RETRY), Call(prepare("t3", -250)), Call(prepare("t1", -250))];
    let repeats = [("old", "commit"), ("void", "abort")].map(|(id, decision)| {
        let repeat = transact(id, -5, Vec::new(), decision);
        // The second `prepare` is a late duplicate, so its vote must not change the decision.
        vec![repeat, Wait(LATE_RETRY), Call(prepare(id, -5))]
    });
    let steps = [holds, late, repeats.concat()].concat();
    Scenario { faults: Faults::None, ..scenario("many holds last for weeks", 3000, vec![steps]) }
}

fn overlapping() -> Scenario {
    let others = vec![
        transact("wages", 25, Vec::new(), "commit"),
        transact("food", -95, Vec::new(), "commit"),
        transact("fee", -1, Vec::new(), "commit"),
    ];
    let clients = vec![vec![transact("rent", -30, vec![Wait(10 * SECOND)], "commit")], others];
    scenario("transactions settle while another one is held", 100, clients)
}

fn early_abort() -> Scenario {
    let late = vec![decide("rent", "abort"), Wait(SECOND), Call(prepare("rent", -70))];
    let impatient = prepare("food", -9).without_retries().then(|_| vec![decide("food", "abort")]);
    let clients = vec![late, vec![impatient]];
    scenario("an abort overtakes its prepare", 100, clients)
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

/// Prepares, runs `meanwhile`, and sends the decision. Aborts after a no vote.
fn transact(id: &str, delta: i64, meanwhile: Vec<Step>, decision: &str) -> Step {
    let (decided, aborted) = (decide(id, decision), decide(id, "abort"));
    prepare(id, delta).then(move |response| {
        let last = if response.field("vote") == "yes" { &decided } else { &aborted };
        meanwhile.iter().chain([last]).cloned().collect()
    })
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
