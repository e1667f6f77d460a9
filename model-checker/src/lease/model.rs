//! What the page asks for: rules, what the clients are about, and what may go wrong.

use protocol::fence::FenceRules;
use protocol::lease::LeaseRules;
use serde::{Deserialize, Serialize};

use super::client::Plan;
use super::property::Claim;
use super::system::{Action, Lab, System};
use crate::model::World;

/// What the two clients do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Story {
    /// Each takes the lease, claims, reads and writes.
    #[default]
    Write,
    /// The same, and each renews before it writes.
    Renew,
    /// They are two processes of one name.
    Twins,
    /// They wait in the queue, and say until when they care.
    Queue,
    /// They wait in the queue, and each comes back for a second grant.
    Return,
    /// Each asks for a pause after a lease that lapses.
    LockDelay,
    /// Each writes two keys under one grant.
    TwoKeys,
    /// Each writes a key of its own.
    OwnKeys,
    /// Each reads before it has the lease.
    ReadFirst,
}

/// How often each thing may happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Times {
    /// The time of one lease passes.
    pub ticks: u8,
    /// The lease's clock steps back by as much.
    pub steps_back: u8,
    /// A request is sent again although nothing said so.
    pub resends: u8,
    /// The resource crashes.
    pub crashes: u8,
    /// The lease or the resource loses all that it has stored.
    #[serde(default)]
    pub losses: u8,
}

/// A search for what breaks a lease or a fence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Contest {
    /// The rules of the lease.
    pub lease: LeaseRules,
    /// The rules of the resource.
    pub fence: FenceRules,
    /// What the clients do.
    pub story: Story,
    /// Whether they claim the fence before they read.
    pub claims: bool,
    /// What may go wrong.
    pub times: Times,
}

impl Contest {
    /// The state space.
    pub fn lab(&self) -> Lab {
        let Times { ticks, steps_back, resends, crashes, losses } = self.times;
        let plan = Plan {
            claims: self.claims,
            n_ticks: ticks,
            n_steps_back: steps_back,
            n_resends: resends,
            n_crashes: crashes,
            n_losses: losses,
            // Whoever hears of a loss has to come back.
            n_rounds: if losses > 0 { 2 } else { 1 },
            ..Plan::simple()
        };
        let plan = match self.story {
            Story::Write => plan,
            Story::Renew => Plan { n_renewals: 1, ..plan },
            Story::Twins => Plan { names: ["A", "A"], ..plan },
            Story::Queue => Plan { wait_ticks: Some(1), not_after_ticks: Some(1), ..plan },
            Story::Return => Plan { wait_ticks: Some(1), n_rounds: 2, ..plan },
            Story::LockDelay => Plan { lock_delay_ticks: Some(1), ..plan },
            Story::TwoKeys => Plan { keys: [&[0, 1], &[0, 1]], ..plan },
            Story::OwnKeys => Plan { keys: [&[1], &[0]], ..plan },
            Story::ReadFirst => Plan { reads_first: true, ..plan },
        };
        Lab { plan, lease: self.lease, fence: self.fence }
    }
}

impl World for Contest {
    type State = System;
    type Action = Action;
    type Claim = Claim;

    fn start(&self) -> System {
        self.lab().start()
    }

    fn actions(&self, state: &System) -> Vec<Action> {
        self.lab().actions(state)
    }

    fn next(&self, last: &System, action: &Action) -> Option<System> {
        self.lab().next(last, action)
    }

    fn told_bits(state: &System) -> u32 {
        Lab::told_bits(state)
    }
}
