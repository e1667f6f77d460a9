//! A transfer over a few accounts, as a state space: a network that overtakes, loses, repeats
//! and fails, callers that come twice, an alarm, crashes.
//!
//! A coordinator is the machine itself with what it has in memory; a crash leaves its record.
//! Accounts have nothing in memory, so their crashes are failures of calls: before the step,
//! or after it. Time stands still: an alarm that is set may ring at any moment.
//!
//! [`Also`] is what three of the rules are about, of which one transfer with honest callers
//! shows nothing.

pub mod schedule;
mod steps;
pub mod system;

use core::fmt;

use protocol::ids::{Name, Value};
use protocol::transaction::coordinator::Run;
use protocol::transaction::message::Message;
use protocol::transaction::{Leg, Legs, TwoPhaseRules};
use serde::{Deserialize, Serialize};

/// How many accounts can take part.
pub const ACCOUNTS_MAX: u8 = 4;

/// How often each thing may happen; everything else happens as often as it can.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Bounds {
    /// Callers that run the transaction.
    pub runs: u8,
    /// Crashes of the coordinator.
    pub crashes: u8,
    /// The coordinator's alarm rings.
    pub rings: u8,
    /// Calls that fail, before or after they took effect.
    pub failures: u8,
    /// Messages lost without a word.
    pub losses: u8,
    /// Messages that come twice.
    pub duplicates: u8,
    /// Inquiries of accounts in doubt.
    pub inquiries: u8,
    /// Coordinators and accounts that lose all that they have stored.
    #[serde(default)]
    pub disks: u8,
}

/// What is asked besides the transfer, by honest means or not.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Also {
    /// Nothing.
    #[default]
    Nothing,
    /// One more caller asks for the same transaction with twice the money (K10).
    OtherLegs,
    /// Another transaction wants the same money, which is enough for one of them (P1).
    SecondTransfer,
    /// The transfer names its first account twice (K9).
    TwiceNamed,
}

/// What is explored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Transfer {
    /// The rules of the coordinator and of every account.
    pub rules: TwoPhaseRules,
    /// 2 to [`ACCOUNTS_MAX`].
    pub n_accounts: u8,
    /// The last account has not enough and votes No.
    pub says_no: bool,
    /// What is asked besides.
    #[serde(default)]
    pub also: Also,
    /// How often each thing may happen.
    pub bounds: Bounds,
}

/// A message on its way, between the coordinator of this transaction and this account.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Wire {
    /// From the coordinator to the account.
    To(u8, u8, Message),
    /// From the account to the coordinator.
    From(u8, u8, Message),
}

/// What a caller asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ask {
    /// The transfer.
    Usual,
    /// The same transaction with other legs.
    OtherLegs,
    /// The second transaction.
    Second,
}

/// One step of the world.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// A caller runs a transaction.
    Run(Ask),
    /// A message arrives.
    Arrive(Wire),
    /// A call fails; true: after it took effect.
    Fail(Wire, bool),
    /// A message is lost, and nobody is told.
    Lose(Wire),
    /// A message is sent once more.
    Duplicate(Wire),
    /// The alarm of this transaction's coordinator rings.
    Ring(u8),
    /// An account in doubt asks.
    Inquire(u8),
    /// The second half of a step that is not one commit.
    Land(u8),
    /// The coordinator of this transaction crashes, and comes back with its record.
    Crash(u8),
    /// It comes back without it.
    LoseLog(u8),
    /// An account comes back without anything.
    LoseAccount(u8),
}

/// What the accounts are called.
pub const ACCOUNTS: [&str; ACCOUNTS_MAX as usize] = ["alice", "bob", "carol", "dave"];

/// What the transactions are called.
pub const TRANSACTIONS: [&str; 2] = ["t", "u"];

pub(crate) fn name(account: u8) -> Name {
    ACCOUNTS[usize::from(account)].try_into().expect("a name")
}

pub(crate) fn txn(index: u8) -> Name {
    TRANSACTIONS[usize::from(index)].try_into().expect("a name")
}

/// ` of u`; nothing for the first transaction, which needs no name while it is alone.
fn of(index: u8) -> &'static str {
    if index == 0 { "" } else { " for transaction u" }
}

impl fmt::Display for Wire {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::To(txn, account, message) => {
                let (of, fence) = (of(*txn), fence(message));
                write!(f, "{message}{of} to {} in epoch {fence}", name(*account))
            }
            Self::From(txn, account, message) => {
                write!(f, "{message}{} from {}", of(*txn), name(*account))
            }
        }
    }
}

fn fence(message: &Message) -> u64 {
    match message {
        Message::Prepare { fence, .. }
        | Message::Commit { fence, .. }
        | Message::Abort { fence, .. }
        | Message::Status { fence, .. } => *fence,
        _ => 0,
    }
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Run(Ask::Usual) => f.write_str("a client starts the transfer"),
            Self::Run(Ask::OtherLegs) => {
                f.write_str("a client starts the transfer with different amounts")
            }
            Self::Run(Ask::Second) => {
                f.write_str("a client starts a second transfer, transaction u")
            }
            Self::Arrive(wire) => write!(f, "delivered: {wire}"),
            Self::Fail(wire, false) => write!(f, "call fails: {wire}"),
            Self::Fail(wire, true) => write!(f, "call fails after taking effect: {wire}"),
            Self::Lose(wire) => write!(f, "lost: {wire}"),
            Self::Duplicate(wire) => write!(f, "duplicated: {wire}"),
            Self::Ring(txn) => write!(f, "the alarm{} fires", of(*txn)),
            Self::Inquire(account) => write!(f, "{} asks for the outcome", name(*account)),
            Self::Land(txn) => write!(f, "the second write{} is persisted", of(*txn)),
            Self::Crash(txn) => write!(f, "the coordinator{} crashes", of(*txn)),
            Self::LoseLog(txn) => write!(f, "the coordinator{} loses its log", of(*txn)),
            Self::LoseAccount(account) => write!(f, "{} loses its storage", name(*account)),
        }
    }
}

impl Action {
    /// What it is, for a reader who does it to real objects.
    pub const fn meaning(&self) -> &'static str {
        match self {
            Self::Run(Ask::Usual) => "A client asks the coordinator to run the transfer.",
            Self::Run(Ask::OtherLegs) => {
                "A client reuses the transaction ID with double the amount."
            }
            Self::Run(Ask::Second) => {
                "A client starts another transfer from the same account. The balance covers only \
                 one of the two."
            }
            Self::Arrive(_) => "This message is delivered. All other messages stay in flight.",
            Self::Fail(_, false) => {
                "The call doesn't reach the participant, and the coordinator gets an error \
                 immediately."
            }
            Self::Fail(_, true) => {
                "The participant processes the message, then crashes before it responds. The \
                 coordinator can't tell this from a call that never arrived."
            }
            Self::Lose(_) => "The message is dropped, and its sender gets no error.",
            Self::Duplicate(_) => "The network duplicates the message.",
            Self::Ring(_) => "The coordinator's alarm, suspended until now, fires.",
            Self::Inquire(_) => "An in-doubt participant asks the coordinator for the outcome.",
            Self::Land(_) => "The second of two writes becomes durable.",
            Self::Crash(_) => {
                "The coordinator loses its in-memory state: the votes it has counted and the \
                 pending client requests. Its log survives."
            }
            Self::LoseLog(_) => {
                "The coordinator restarts immediately with an empty log. It has no record of the \
                 transaction or of any decision."
            }
            Self::LoseAccount(_) => "The participant restarts immediately with empty storage.",
        }
    }
}

impl Transfer {
    /// How many transactions there are.
    pub fn n_transactions(&self) -> u8 {
        if self.also == Also::SecondTransfer { 2 } else { 1 }
    }

    /// What an account is opened with.
    pub fn balance(&self, account: u8) -> i64 {
        let is_giver = account + 1 == self.n_accounts;
        match self.also {
            _ if is_giver && self.says_no => 0,
            // Enough for one of the two.
            Also::SecondTransfer if is_giver => 10 * self.n_takers() + 5,
            _ => 100,
        }
    }

    fn n_takers(&self) -> i64 {
        i64::from(self.n_accounts) - 1
    }

    /// What a caller sends. The last account gives what all others get.
    pub fn run(&self, ask: Ask) -> Run {
        let times = if ask == Ask::OtherLegs { 20 } else { 10 };
        let leg = |account: u8, delta: i64| Leg {
            account: name(account),
            delta: Value::try_from(delta).expect("a small number"),
        };
        let giver = self.n_accounts - 1;
        let mut legs: Vec<Leg> = (0..giver).map(|index| leg(index, times)).collect();
        if self.also == Also::TwiceNamed {
            legs[0] = leg(0, times / 2);
            legs.insert(0, leg(0, times / 2));
        }
        legs.push(leg(giver, -times * self.n_takers()));
        let legs = Legs::try_from(legs).expect("they add up");
        Run::new(legs)
    }
}
