//! Two accounts and a coordinator that falls silent, as a state space: what three-phase commit and
//! Paxos Commit make of it.
//!
//! [`system`] has the state and its steps, [`schedule`] what was found, as a script for real
//! objects. The machines are the Worker's. Time stands still: an alarm may ring at any moment, or
//! only when nothing is on its way any more, see [`Silence::is_timely`].

use protocol::ids::{Name, Value};
use protocol::rules::Rules as _;
use protocol::transaction::acceptor::AcceptorRules;
use protocol::transaction::coordinator::Run;
use protocol::transaction::{Acceptors, Leg, Legs, TwoPhaseRules};
use serde::{Deserialize, Serialize};

pub mod schedule;
pub mod system;

/// How the accounts end it without their coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Protocol {
    /// Three-phase commit.
    ThreePhase,
    /// Paxos Commit, with three acceptors.
    Paxos,
}

/// How often each thing may happen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Times {
    /// Crashes of the coordinator. It may come back.
    pub crashes: u8,
    /// Rings of its alarm.
    pub rings: u8,
    /// Accounts whose alarm may ring: an account asks at first, and goes on alone the next time.
    pub alone: u8,
    /// Crashes of an account, which is back at once.
    pub account_crashes: u8,
    /// Messages lost without a word.
    pub losses: u8,
    /// Accounts and acceptors that lose all that they have stored.
    #[serde(default)]
    pub disks: u8,
}

/// What is explored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Silence {
    /// By which protocol.
    pub protocol: Protocol,
    /// The rule of the acceptors.
    pub keep_promise: bool,
    /// The rule of all who can lose their storage.
    #[serde(default = "yes")]
    pub notice_lost_storage: bool,
    /// No alarm rings while a message can still arrive: what three-phase commit relies on.
    pub is_timely: bool,
    /// How often each thing may happen.
    pub times: Times,
}

const fn yes() -> bool {
    true
}

/// The accounts, the transaction and the acceptors, as scripts call them.
pub(crate) const ACCOUNTS: [&str; 2] = ["alice", "bob"];
pub(crate) const TRANSACTION: &str = "t";
pub(crate) const ACCEPTORS: [&str; 3] = ["north", "south", "west"];

pub(crate) fn name(text: &str) -> Name {
    text.try_into().expect("a name")
}

impl Silence {
    pub(crate) const fn acceptor_rules(&self) -> AcceptorRules {
        let Self { keep_promise, notice_lost_storage, .. } = *self;
        AcceptorRules { keep_promise, notice_lost_storage }
    }

    pub(crate) fn rules(&self) -> TwoPhaseRules {
        let notice_lost_storage = self.notice_lost_storage;
        TwoPhaseRules { notice_lost_storage, ..TwoPhaseRules::repaired() }
    }

    /// Those who keep the votes; nobody in three-phase commit.
    pub(crate) const fn acceptors(&self) -> &'static [&'static str] {
        match self.protocol {
            Protocol::ThreePhase => &[],
            Protocol::Paxos => &ACCEPTORS,
        }
    }

    /// Alice gives Bob 10.
    pub(crate) fn run(&self) -> Run {
        let leg = |account: &str, delta: i64| Leg {
            account: name(account),
            delta: Value::try_from(delta).expect("a small number"),
        };
        let legs = vec![leg(ACCOUNTS[0], -10), leg(ACCOUNTS[1], 10)];
        let mut run = Run::new(Legs::try_from(legs).expect("they add up"));
        let acceptors: Vec<Name> = self.acceptors().iter().map(|text| name(text)).collect();
        run.three_phase = acceptors.is_empty();
        run.acceptors = Acceptors::try_from(acceptors).ok();
        run
    }
}
