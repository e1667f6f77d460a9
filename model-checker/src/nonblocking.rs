//! A model of three-phase commit and Paxos Commit: two participants and a coordinator that can
//! crash or become unresponsive.
//!
//! [`system`] holds the states and transitions, which run the Worker's state machines. [`schedule`]
//! converts a counterexample to a script for Durable Objects. The model has no clock: an alarm can
//! fire at any step, or only when no message is in flight. See [`NonblockingModel::is_timely`].

use protocol::ids::{Name, Value};
use protocol::rules::Rules as _;
use protocol::transaction::acceptor::AcceptorRules;
use protocol::transaction::coordinator::Run;
use protocol::transaction::{Acceptors, Leg, Legs, TwoPhaseRules};
use serde::{Deserialize, Serialize};

pub mod schedule;
pub mod system;

/// The protocol that lets participants finish without the coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Protocol {
    /// Three-phase commit.
    ThreePhase,
    /// Paxos Commit, with three acceptors.
    Paxos,
}

/// The maximum number of each event in a schedule.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NonblockingBounds {
    /// Coordinator crashes. The coordinator may restart.
    pub crashes: u8,
    /// Coordinator alarms.
    #[serde(rename = "rings")]
    pub alarms: u8,
    /// Participants that can time out. On its first timeout, a participant asks the coordinator for
    /// the status. On its second, it runs the termination protocol.
    #[serde(rename = "alone")]
    pub timeouts: u8,
    /// Participant crashes, each followed by an immediate restart.
    pub account_crashes: u8,
    /// Messages dropped without an error.
    pub losses: u8,
    /// Storage losses at participants or acceptors.
    #[serde(default, rename = "disks")]
    pub storage_losses: u8,
}

/// A model of one transfer under a nonblocking commit protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NonblockingModel {
    /// The protocol to check.
    pub protocol: Protocol,
    /// Whether acceptors keep their Paxos promises.
    pub keep_promise: bool,
    /// Whether nodes detect that they have lost their storage.
    #[serde(default = "yes")]
    pub notice_lost_storage: bool,
    /// Whether the network is synchronous: no alarm fires while a message is in flight. Three-phase
    /// commit depends on this assumption.
    pub is_timely: bool,
    /// The fault bounds.
    #[serde(rename = "times")]
    pub bounds: NonblockingBounds,
}

const fn yes() -> bool {
    true
}

/// The names of the participants, the transaction and the acceptors in scripts.
pub(crate) const ACCOUNTS: [&str; 2] = ["alice", "bob"];
pub(crate) const TRANSACTION: &str = "t";
pub(crate) const ACCEPTORS: [&str; 3] = ["north", "south", "west"];

pub(crate) fn name(text: &str) -> Name {
    text.try_into().expect("a name")
}

impl NonblockingModel {
    pub(crate) const fn acceptor_rules(&self) -> AcceptorRules {
        let Self { keep_promise, notice_lost_storage, .. } = *self;
        AcceptorRules { keep_promise, notice_lost_storage }
    }

    pub(crate) fn rules(&self) -> TwoPhaseRules {
        let notice_lost_storage = self.notice_lost_storage;
        TwoPhaseRules { notice_lost_storage, ..TwoPhaseRules::repaired() }
    }

    /// The acceptors that store the votes. Empty for three-phase commit.
    pub(crate) const fn acceptors(&self) -> &'static [&'static str] {
        match self.protocol {
            Protocol::ThreePhase => &[],
            Protocol::Paxos => &ACCEPTORS,
        }
    }

    /// The client's request: Alice pays Bob $10.
    pub(crate) fn run(&self) -> Run {
        let leg = |account: &str, delta: i64| Leg {
            account: name(account),
            delta: Value::try_from(delta).expect("a small number"),
        };
        let legs = vec![leg(ACCOUNTS[0], -10), leg(ACCOUNTS[1], 10)];
        let mut run = Run::new(Legs::try_from(legs).expect("the legs sum to zero"));
        let acceptors: Vec<Name> = self.acceptors().iter().map(|text| name(text)).collect();
        run.three_phase = acceptors.is_empty();
        run.acceptors = Acceptors::try_from(acceptors).ok();
        run
    }
}
