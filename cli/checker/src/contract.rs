//! The contracts in `lessons/exercises/contracts`, as executable monitors.
//!
//! Invariant: a monitor sees only calls and responses, and enforces only what its contract states.

mod account;
mod coordinator;
mod lease;
mod resource;

use crate::call::Response;
use crate::linearizability::Linearizable;
use crate::monitor::{Check, Monitor, violated};
use crate::random::Random;
use crate::scenario::{self, Scenario};

pub(crate) struct Contract {
    /// The Durable Object's name in the timeline.
    pub(crate) node: &'static str,
    /// Its `ctx.id.name`.
    pub(crate) name: &'static str,
    pub(crate) methods: &'static [&'static str],
    pub(crate) monitor: fn(&Scenario) -> Box<dyn Monitor>,
    pub(crate) scenarios: Vec<Scenario>,
    pub(crate) generate: fn(&mut Random) -> Scenario,
    /// Makes the class remember this many IDs at once, if the contract requires it to remember any.
    pub(crate) bulk: Option<fn(usize) -> Scenario>,
}

impl Contract {
    pub(crate) fn of(class: &str) -> Option<Self> {
        Some(match class {
            "LeaseAuthority" => Self {
                node: "Lease authority",
                name: "orders",
                methods: &["acquire", "renew", "release"],
                monitor: |_| Box::<Linearizable<lease::Lease>>::default(),
                scenarios: scenario::lease::all(),
                generate: scenario::lease::generate,
                bulk: None,
            },
            "FencedResource" => Self {
                node: "Resource",
                name: "ledger",
                methods: &["claim", "read", "write"],
                monitor: |_| Box::<Linearizable<resource::Resource>>::default(),
                scenarios: scenario::resource::all(),
                generate: scenario::resource::generate,
                bulk: Some(scenario::resource::bulk),
            },
            "Account" => Self {
                node: "Account",
                name: "alice",
                methods: &["open", "read", "prepare", "commit", "abort"],
                monitor: |_| Box::<Linearizable<account::Account>>::default(),
                scenarios: scenario::account::all(),
                generate: scenario::account::generate,
                bulk: Some(scenario::account::bulk),
            },
            "TransactionCoordinator" => Self {
                node: "Coordinator",
                name: scenario::coordinator::TXN_ID,
                methods: &["run"],
                monitor: |scenario| Box::new(coordinator::AtomicCommit::new(&scenario.legs)),
                scenarios: scenario::coordinator::all(),
                generate: scenario::coordinator::generate,
                bulk: None,
            },
            _ => return None,
        })
    }
}

/// Classifies a response by one field. An exception is a rejection.
fn succeeded(
    response: &Response,
    field: &str,
    success: &[&str],
    rejection: &[&str],
) -> Check<bool> {
    let word = response.field(field).as_str().unwrap_or_default();
    if success.contains(&word)
        || rejection.contains(&word)
        || matches!(response, Response::Threw(_))
    {
        return Ok(success.contains(&word));
    }
    let words = [success, rejection].concat().join("` or `");
    violated("Interface", format!("The field `{field}` must be `{words}`."))
}

fn integer(response: &Response, field: &str) -> Check<i64> {
    match response.field(field).as_i64() {
        Some(value) => Ok(value),
        None => violated("Interface", format!("The response needs an integer field `{field}`.")),
    }
}
