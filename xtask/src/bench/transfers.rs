//! Transfers with two and five participants, one transaction each (2PC paper §3).
//!
//! The paper's coordinator responds after every ACK. Ours responds once the decision is durable,
//! and keeps unsent messages in an outbox. Latency is the time to that response; throughput is
//! closed-loop.

use anyhow::{Result, bail};
use serde_json::{Value, json};

use crate::bench::labs::post;
use crate::bench::load::{Client, ClientFactory, Target, fixed};

const ACCOUNTS: [&str; 5] = ["a", "b", "c", "d", "e"];
const BALANCE: u64 = 1_000_000_000;
/// A lab allows 64 active objects, and five of them are accounts.
const TRANSFERS_PER_LAB: usize = 58;
/// Labs per client and turn. The turn ends early if they fill up. One lab each lasts 3 s at a
/// combined 150 transfers per second.
const LABS_PER_TURN: usize = 2;

pub(super) fn targets(ours: &str, baseline: &str, n_clients: usize) -> Result<Vec<Target>> {
    for n in 0..n_clients {
        for account in ACCOUNTS {
            post(
                &format!("{baseline}/bench-{n}/open"),
                &json!({"account": account, "balance": BALANCE}),
            )?;
        }
    }
    let mut targets = Vec::new();
    for (n_legs, group, names) in [
        (
            2,
            "transfer-2",
            [
                "transfer, 2 legs · the paper's TypeScript",
                "transfer, 2 legs · published, tracing off",
                "transfer, 2 legs · repaired, tracing off",
                "transfer, 2 legs · repaired, tracing on",
            ],
        ),
        (
            5,
            "transfer-5",
            [
                "transfer, 5 legs · the paper's TypeScript",
                "transfer, 5 legs · published, tracing off",
                "transfer, 5 legs · repaired, tracing off",
                "transfer, 5 legs · repaired, tracing on",
            ],
        ),
    ] {
        let [baseline_name, published, repaired, traced] = names;
        let expected = "committed";
        let target = |name, clients| Target {
            name,
            group,
            clients,
            expected,
            is_baseline: false,
            needs_restart: true,
        };
        let clients = baseline_clients(baseline, n_clients, n_legs);
        targets.push(Target { is_baseline: true, ..target(baseline_name, clients) });
        let lab = |tracing, preset| labs(ours, tracing, preset, n_clients, n_legs);
        targets.push(target(published, lab(false, "published")));
        targets.push(target(repaired, lab(false, "repaired")));
        targets.push(target(traced, lab(true, "repaired")));
    }
    Ok(targets)
}

/// The first account pays $1 to each of the others.
fn legs(n_legs: usize) -> Value {
    let delta = |index: usize| if index == 0 { 1 - n_legs as i64 } else { 1 };
    let legs = ACCOUNTS.iter().take(n_legs).enumerate();
    legs.map(|(index, account)| json!({"account": account, "delta": delta(index)})).collect()
}

fn baseline_clients(baseline: &str, n_clients: usize, n_legs: usize) -> ClientFactory {
    let body = json!({"txn": "t{n}", "legs": legs(n_legs)}).to_string();
    let url = |n: usize| format!("{baseline}/bench-{n}/transfer");
    fixed((0..n_clients).map(|n| Client::new(url(n), &body)).collect())
}

fn labs(
    server: &str,
    tracing: bool,
    preset: &'static str,
    n_clients: usize,
    n_legs: usize,
) -> ClientFactory {
    let server = server.to_owned();
    Box::new(move || {
        let client = |_| {
            let mut urls = Vec::new();
            for _ in 0..LABS_PER_TURN {
                let lab = funded_lab(&server, tracing, preset)?;
                let run = |nth| format!("{lab}/transactions/t{nth}/run");
                urls.extend((0..TRANSFERS_PER_LAB).map(run));
            }
            let body = json!({"legs": legs(n_legs)}).to_string();
            Ok(Client { urls, repeats: false, body })
        };
        (0..n_clients).map(client).collect()
    })
}

/// Creates a lab with funded accounts and returns its URL.
fn funded_lab(server: &str, tracing: bool, preset: &str) -> Result<String> {
    let created =
        post(&format!("{server}/api/labs"), &json!({"tracing": tracing, "preset": preset}))?;
    let Some(lab) = created["lab"].as_str() else { bail!("no lab: {created}") };
    let url = format!("{server}/api/labs/{lab}");
    for account in ACCOUNTS {
        post(&format!("{url}/accounts/{account}/open"), &json!({"balance": BALANCE}))?;
    }
    Ok(url)
}
