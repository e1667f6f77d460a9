//! Workloads for `LeaseAuthority`.

use serde_json::json;

use crate::scenario::Step::{self, Call, SetClockBack, Wait};
use crate::scenario::{Faults, Scenario, call};
use crate::time::{MINUTE, Millis, SECOND};

pub(crate) const CLOCK_STEP: Millis = 2 * SECOND;
const TTL: Millis = 5 * SECOND;

pub(crate) fn all() -> Vec<Scenario> {
    vec![paused_holder(), many_grants(), same_name(), competing_clients(), clock_step()]
}

fn paused_holder() -> Scenario {
    let holder = acquire("A", "a1", TTL, |token| vec![Wait(40 * SECOND), renew("A", token, TTL)]);
    Scenario {
        title: "a holder pauses while another client takes the lease",
        clients: vec![
            ("Client A", vec![holder]),
            ("Client B", vec![Wait(18 * SECOND), probe("B", "b1")]),
        ],
        audit: vec![probe("C", "c1")],
        ..Scenario::default()
    }
}

/// Probes each lease just before it expires, and renews it just after.
fn many_grants() -> Scenario {
    let rounds = (1..=12).flat_map(|round| {
        let ttl = round * round * 700;
        let hold = acquire("A", &format!("a{round}"), ttl, move |token| {
            let rival = |attempt: u32| probe("B", &format!("b{round}-{attempt}"));
            let gap = if round % 2 == 0 { 100 } else { 15 * SECOND };
            vec![
                Wait(ttl - 100),
                rival(1),
                renew("A", token, 2 * ttl),
                Wait(2 * ttl - 100),
                rival(2),
                Wait(gap),
                renew("A", token, ttl),
                rival(3),
            ]
        });
        [hold, Wait(ttl + 20 * SECOND)]
    });
    // Renewals must count from now, not from the previous expiry.
    let eager = acquire("C", "c1", MINUTE, |token| vec![renew("C", token, MINUTE); 2]);
    Scenario {
        title: "leases of many lengths expire and are renewed",
        faults: Faults::None,
        clients: vec![("Operator", rounds.collect())],
        audit: vec![eager, Wait(MINUTE + 13 * SECOND), probe("D", "d1")],
        ..Scenario::default()
    }
}

fn same_name() -> Scenario {
    let old = acquire("A", "a1", TTL, |token| {
        let renewal = renew("A", token, TTL);
        vec![
            Wait(19 * SECOND),
            renewal.clone(),
            release("A", token),
            probe("A", "a2"),
            Wait(20 * SECOND),
            renewal,
        ]
    });
    Scenario {
        title: "two processes share a holder name",
        clients: vec![
            ("Client A", vec![old]),
            ("New client A", vec![Wait(18 * SECOND), probe("A", "a3")]),
        ],
        ..Scenario::default()
    }
}

fn competing_clients() -> Scenario {
    let holder = acquire("A", "a1", TTL, |token| {
        vec![Wait(3 * SECOND), renew("A", token, 30 * SECOND), renew("A", token, SECOND)]
    });
    let rival = vec![
        probe("B", "b1"),
        Wait(19 * SECOND),
        acquire("B", "b2", TTL, |token| vec![Wait(4500), renew("B", token, TTL)]),
    ];
    Scenario {
        title: "a holder renews while another client competes",
        clients: vec![("Client A", vec![holder]), ("Client B", rival)],
        audit: vec![probe("C", "c1"), Wait(MINUTE), probe("C", "c2")],
        ..Scenario::default()
    }
}

fn clock_step() -> Scenario {
    let first = acquire("A", "a1", TTL, |old| {
        let second =
            acquire("A", "a2", MINUTE, move |new| vec![release("A", new), renew("A", old, SECOND)]);
        vec![release("A", old), SetClockBack(CLOCK_STEP), renew("A", old, TTL), second]
    });
    Scenario {
        title: "the lease is released and the clock steps back",
        clients: vec![("Client A", vec![first])],
        audit: vec![probe("C", "c1")],
        ..Scenario::default()
    }
}

fn acquire(
    holder: &str,
    id: &str,
    ttl: Millis,
    with_token: impl Fn(i64) -> Vec<Step> + 'static,
) -> Step {
    call("acquire", json!({ "holder": holder, "requestId": id, "ttlMs": ttl })).then(
        move |response| {
            let token = response.field("token").as_i64();
            token
                .filter(|_| response.field("outcome") == "granted")
                .map(&with_token)
                .unwrap_or_default()
        },
    )
}

/// Tries to acquire the lease, and lets it expire.
fn probe(holder: &str, id: &str) -> Step {
    acquire(holder, id, TTL, |_| Vec::new())
}

fn renew(holder: &str, token: i64, ttl: Millis) -> Step {
    Call(call("renew", json!({ "holder": holder, "token": token, "ttlMs": ttl })))
}

fn release(holder: &str, token: i64) -> Step {
    Call(call("release", json!({ "holder": holder, "token": token })))
}
