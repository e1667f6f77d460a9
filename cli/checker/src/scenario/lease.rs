//! Workloads for `LeaseAuthority`.

use serde_json::json;

use crate::random::Random;
use crate::scenario::Step::{self, Call, SetClockBack, Wait};
use crate::scenario::{
    Faults, FinishedCall, History, Scenario, call, generate_clients, plan, repeat,
};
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

pub(crate) fn generate(random: &mut Random) -> Scenario {
    let mut requests = 0;
    let mut may_step_clock = random.one_in(3);
    let action = |random: &mut Random, client: usize| {
        requests += 1;
        // Clients sometimes share a holder name.
        let holder = random.pick(&["A", ["A", "B", "C"][client]]);
        let longest = random.pick(&[20 * SECOND, MINUTE, 30 * MINUTE]);
        let ttl = random.duration(SECOND, longest);
        let new = acquire(holder, &format!("r{requests}"), ttl, |_| Vec::new());
        let back = random.recency();
        match random.below(14) {
            0..=3 => {
                let margin = random.pick(&[-100, -100, 100, 13 * SECOND, 13 * SECOND]);
                vec![wait_for_expiry(margin), new]
            }
            4 => vec![new],
            5..=7 => {
                vec![with_grant(back, move |grant| renew(holder_of(grant), token_of(grant), ttl))]
            }
            8 | 9 => vec![with_grant(back, |grant| release(holder_of(grant), token_of(grant)))],
            10 => vec![with_grant(back, |grant| repeat(&grant.request))],
            11 => vec![plan(move |history| {
                Some([repeat(&history.calls_to("acquire").nth(back)?.request)])
            })],
            12 if may_step_clock => {
                may_step_clock = false;
                vec![SetClockBack(CLOCK_STEP)]
            }
            _ => vec![wait_for_expiry(random.pick(&[-500, 100]))],
        }
    };
    Scenario {
        faults: Faults::Random(30),
        clients: generate_clients(random, ["Client A", "Client B", "Client C"], action),
        audit: vec![probe("D", "last")],
        ..Scenario::default()
    }
}

/// The client's successful `acquire` calls, latest first.
fn grants(history: &History) -> impl Iterator<Item = &FinishedCall> {
    history.calls_to("acquire").filter(|call| call.response.field("outcome") == "granted")
}

fn holder_of(grant: &FinishedCall) -> &str {
    grant.request.text("holder")
}

fn token_of(call: &FinishedCall) -> i64 {
    call.response.field("token").as_i64().unwrap_or_default()
}

fn with_grant(back: usize, step: impl Fn(&FinishedCall) -> Step + 'static) -> Step {
    plan(move |history| Some([step(grants(history).nth(back)?)]))
}

/// Waits until `margin` after the client's latest grant is due to expire, unless it was released.
fn wait_for_expiry(margin: Millis) -> Step {
    plan(move |history| {
        let token = token_of(grants(history).next()?);
        if history.calls_to("release").any(|call| call.request.integer("token") == token) {
            return None;
        }
        let original = grants(history).filter(|call| token_of(call) == token).last();
        let renewals = history.calls_to("renew").filter(|call| token_of(call) == token);
        let expiry = |call: &FinishedCall| call.started_at + call.request.integer("ttlMs");
        let wait = renewals.chain(original).map(expiry).max()? + margin - history.now;
        (wait > 0).then_some([Wait(wait)])
    })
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
