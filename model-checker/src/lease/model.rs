//! The lease model's configuration: rules, workload and fault bounds.

use protocol::fence::FenceRules;
use protocol::lease::LeaseRules;
use serde::{Deserialize, Serialize};

use super::client::Plan;
use super::property::LeaseProperty;
use super::system::{Action, LeaseState, LeaseStateSpace};
use crate::model::Model;

/// What the two clients do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Workload {
    /// Each client acquires the lease, claims the resource, reads and writes.
    #[default]
    Write,
    /// Like `Write`, but each client may renew before it writes.
    Renew,
    /// The clients are two processes with the same holder name.
    Twins,
    /// The clients wait in the queue, and their requests have a deadline.
    Queue,
    /// The clients wait in the queue, and each requests the lease twice.
    Return,
    /// Each client requests a lock delay, which applies if its lease expires.
    LockDelay,
    /// Each client writes two keys under one grant.
    TwoKeys,
    /// Each client writes a different key.
    OwnKeys,
    /// Each client reads before it acquires the lease.
    ReadFirst,
}

/// The maximum number of each event in a schedule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LeaseBounds {
    /// Clock advances of one TTL.
    pub ticks: u8,
    /// Backward jumps of the lease authority's clock, by one TTL each.
    #[serde(rename = "steps_back")]
    pub clock_jumps: u8,
    /// Retries that no response asked for.
    #[serde(rename = "resends")]
    pub retries: u8,
    /// Resource crashes.
    pub crashes: u8,
    /// Storage losses at the lease authority or the resource.
    #[serde(default)]
    pub losses: u8,
}

/// A model of a lease and a fenced resource, as configured on the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LeaseModel {
    /// The lease authority's rules.
    pub lease: LeaseRules,
    /// The resource's rules.
    pub fence: FenceRules,
    /// The clients' workload.
    #[serde(rename = "story")]
    pub workload: Workload,
    /// Whether clients claim the resource before they read.
    pub claims: bool,
    /// The bounds on time and faults.
    #[serde(rename = "times")]
    pub bounds: LeaseBounds,
}

impl LeaseModel {
    /// Changes the workload and the bounds, so that a search finds what `rule` prevents.
    pub fn exercise(&mut self, rule: &str) {
        if self.workload == Workload::Write {
            self.workload = workload_for(rule);
        }
        // These rules matter only if the corresponding fault can occur.
        match rule {
            "monotonic_clock" => self.bounds.clock_jumps = 1,
            "atomic_write" => self.bounds.crashes = 1,
            "notice_lost_storage" => self.bounds.losses = 1,
            _ => {}
        }
    }

    /// Expands the workload and bounds into a state space.
    pub fn state_space(&self) -> LeaseStateSpace {
        let LeaseBounds { ticks, clock_jumps, retries, crashes, losses } = self.bounds;
        let plan = Plan {
            claims: self.claims,
            n_ticks: ticks,
            n_steps_back: clock_jumps,
            n_resends: retries,
            n_crashes: crashes,
            n_losses: losses,
            // A client that learns of a storage loss needs a second round to reacquire the lease.
            n_rounds: if losses > 0 { 2 } else { 1 },
            ..Plan::simple()
        };
        let plan = match self.workload {
            Workload::Write => plan,
            Workload::Renew => Plan { n_renewals: 1, ..plan },
            Workload::Twins => Plan { names: ["A", "A"], ..plan },
            Workload::Queue => Plan { wait_ticks: Some(1), not_after_ticks: Some(1), ..plan },
            Workload::Return => Plan { wait_ticks: Some(1), n_rounds: 2, ..plan },
            Workload::LockDelay => Plan { lock_delay_ticks: Some(1), ..plan },
            Workload::TwoKeys => Plan { keys: [&[0, 1], &[0, 1]], ..plan },
            Workload::OwnKeys => Plan { keys: [&[1], &[0]], ..plan },
            Workload::ReadFirst => Plan { reads_first: true, ..plan },
        };
        LeaseStateSpace { plan, lease: self.lease, fence: self.fence }
    }
}

/// Returns the workload that exercises `rule`.
fn workload_for(rule: &str) -> Workload {
    match rule {
        "renew_proves_grant" | "keep_token" => Workload::Renew,
        "holder_has_nonce" => Workload::Twins,
        "check_not_after" | "check_waiter_deadline" => Workload::Queue,
        "fifo_queue" => Workload::Return,
        "keep_lock_delay" => Workload::LockDelay,
        "fence_per_lease" => Workload::OwnKeys,
        "atomic_write" | "check_sequence" => Workload::TwoKeys,
        "check_version" => Workload::ReadFirst,
        _ => Workload::Write,
    }
}

impl Model for LeaseModel {
    type State = LeaseState;
    type Action = Action;
    type Property = LeaseProperty;
    type Tables = ();

    fn start(&self) -> LeaseState {
        self.state_space().start()
    }

    fn actions(&self, state: &LeaseState) -> Vec<Action> {
        self.state_space().actions(state)
    }

    fn next(&self, last: &LeaseState, action: &Action) -> Option<LeaseState> {
        self.state_space().next(last, action)
    }

    fn property_bits(state: &LeaseState) -> u32 {
        LeaseStateSpace::property_bits(state)
    }
}
