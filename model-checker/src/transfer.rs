//! A model of two-phase commit for a transfer between a few accounts. The network reorders, loses
//! and duplicates messages, calls fail, clients retry, alarms fire and nodes crash.
//!
//! A coordinator has in-memory state, and only its record survives a crash. Participants have no
//! in-memory state, so their crashes are modeled as calls that fail before or after taking effect.
//! The model has no clock: an alarm that is set can fire at any step.
//!
//! [`ExtraRequest`] exercises three rules that a single valid transfer never needs.

mod nodes;
pub mod schedule;
mod steps;
pub mod system;
mod tables;

use core::fmt;

use protocol::ids::{Name, Value};
use protocol::rules::Rules as _;
use protocol::transaction::coordinator::Run;
use protocol::transaction::message::Message;
use protocol::transaction::{Leg, Legs, TwoPhaseRules};
use serde::{Deserialize, Serialize};

/// The maximum number of participants.
pub const ACCOUNTS_MAX: u8 = 4;

/// The maximum number of each event in a schedule. Other events are unbounded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TransferBounds {
    /// Clients that run the transaction.
    pub runs: u8,
    /// Coordinator crashes.
    pub crashes: u8,
    /// Coordinator alarms.
    #[serde(rename = "rings")]
    pub alarms: u8,
    /// Calls that fail, before or after they took effect.
    pub failures: u8,
    /// Messages dropped without an error.
    pub losses: u8,
    /// Duplicated messages.
    pub duplicates: u8,
    /// Status requests from in-doubt participants.
    pub inquiries: u8,
    /// Storage losses at coordinators or participants.
    #[serde(default, rename = "disks")]
    pub storage_losses: u8,
}

/// A concurrent or invalid request that is added to the workload.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ExtraRequest {
    /// No extra request.
    #[default]
    Nothing,
    /// Another client reuses the transaction ID with double the amount (K10).
    OtherLegs,
    /// A second transaction spends the same funds, which cover only one of the two (P1).
    SecondTransfer,
    /// The transfer lists its first account twice (K9).
    TwiceNamed,
}

/// A model of a transfer under two-phase commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TransferModel {
    /// The rules of the coordinator and of every account.
    pub rules: TwoPhaseRules,
    /// The number of participants, from 2 to [`ACCOUNTS_MAX`].
    pub n_accounts: u8,
    /// Whether the last participant has insufficient funds and votes no.
    #[serde(rename = "says_no")]
    pub votes_no: bool,
    /// The extra request, if any.
    #[serde(default, rename = "also")]
    pub extra_request: ExtraRequest,
    /// The fault bounds.
    pub bounds: TransferBounds,
}

impl Default for TransferModel {
    /// Every rule on, with two clients and two participants, one crash, one alarm and one failed call.
    fn default() -> Self {
        let none = TransferBounds::default();
        Self {
            rules: TwoPhaseRules::repaired(),
            n_accounts: 2,
            votes_no: false,
            extra_request: ExtraRequest::Nothing,
            bounds: TransferBounds { runs: 2, crashes: 1, alarms: 1, failures: 1, ..none },
        }
    }
}

/// A message in flight, with the index of its transaction and then the index of its participant.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum InFlight {
    /// From the coordinator to the participant.
    To(u8, u8, Message),
    /// From the participant to the coordinator.
    From(u8, u8, Message),
}

/// A client's request to a coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ClientRequest {
    /// The transfer.
    Usual,
    /// The same transaction with other legs.
    OtherLegs,
    /// The second transaction.
    Second,
}

/// A transition of the two-phase commit model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// A client starts a transaction.
    Run(ClientRequest),
    /// A message is delivered.
    Deliver(InFlight),
    /// A call fails. The flag is whether it took effect first.
    Fail(InFlight, bool),
    /// A message is dropped without an error.
    Lose(InFlight),
    /// The network duplicates a message.
    Duplicate(InFlight),
    /// The alarm of this transaction's coordinator fires.
    FireAlarm(u8),
    /// An in-doubt participant asks for the outcome.
    Inquire(u8),
    /// The coordinator persists the second write of a non-atomic step.
    Complete(u8),
    /// This transaction's coordinator crashes and restarts from its log.
    Crash(u8),
    /// This transaction's coordinator restarts with an empty log.
    LoseLog(u8),
    /// A participant restarts with empty storage.
    LoseAccount(u8),
}

/// The account names, by index.
pub const ACCOUNTS: [&str; ACCOUNTS_MAX as usize] = ["alice", "bob", "carol", "dave"];

/// The transaction names, by index.
pub const TRANSACTIONS: [&str; 2] = ["t", "u"];

pub(crate) fn name(account: u8) -> Name {
    ACCOUNTS[usize::from(account)].try_into().expect("a name")
}

pub(crate) fn txn(index: u8) -> Name {
    TRANSACTIONS[usize::from(index)].try_into().expect("a name")
}

/// Names the transaction in a step title. Empty for the first, which is usually the only one.
fn txn_suffix(index: u8) -> &'static str {
    if index == 0 { "" } else { " for transaction u" }
}

impl fmt::Display for InFlight {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::To(txn, account, message) => {
                let (suffix, epoch) = (txn_suffix(*txn), epoch(message));
                write!(f, "{message}{suffix} to {} in epoch {epoch}", name(*account))
            }
            Self::From(txn, account, message) => {
                write!(f, "{message}{} from {}", txn_suffix(*txn), name(*account))
            }
        }
    }
}

fn epoch(message: &Message) -> u64 {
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
            Self::Run(ClientRequest::Usual) => f.write_str("a client starts the transfer"),
            Self::Run(ClientRequest::OtherLegs) => {
                f.write_str("a client starts the transfer with different amounts")
            }
            Self::Run(ClientRequest::Second) => {
                f.write_str("a client starts a second transfer, transaction u")
            }
            Self::Deliver(in_flight) => write!(f, "delivered: {in_flight}"),
            Self::Fail(in_flight, false) => write!(f, "call fails: {in_flight}"),
            Self::Fail(in_flight, true) => write!(f, "call fails after taking effect: {in_flight}"),
            Self::Lose(in_flight) => write!(f, "lost: {in_flight}"),
            Self::Duplicate(in_flight) => write!(f, "duplicated: {in_flight}"),
            Self::FireAlarm(txn) => write!(f, "the alarm{} fires", txn_suffix(*txn)),
            Self::Inquire(account) => write!(f, "{} asks for the outcome", name(*account)),
            Self::Complete(txn) => write!(f, "the second write{} is persisted", txn_suffix(*txn)),
            Self::Crash(txn) => write!(f, "the coordinator{} crashes", txn_suffix(*txn)),
            Self::LoseLog(txn) => write!(f, "the coordinator{} loses its log", txn_suffix(*txn)),
            Self::LoseAccount(account) => write!(f, "{} loses its storage", name(*account)),
        }
    }
}

impl Action {
    /// Explains the step to the user who replays it.
    pub const fn description(&self) -> &'static str {
        match self {
            Self::Run(ClientRequest::Usual) => "A client asks the coordinator to run the transfer.",
            Self::Run(ClientRequest::OtherLegs) => {
                "A client reuses the transaction ID with double the amount."
            }
            Self::Run(ClientRequest::Second) => {
                "A client starts another transfer from the same account. The balance covers only \
                 one of the two."
            }
            Self::Deliver(_) => "This message is delivered. All other messages stay in flight.",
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
            Self::FireAlarm(_) => "The coordinator's alarm, suspended until now, fires.",
            Self::Inquire(_) => "An in-doubt participant asks the coordinator for the outcome.",
            Self::Complete(_) => "The second of two writes becomes durable.",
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

impl TransferModel {
    /// Changes the extra request and the bounds, so that a search finds what `rule` prevents.
    pub fn exercise(&mut self, rule: &str) {
        match (rule, self.extra_request) {
            ("notice_lost_log", _) => {
                self.bounds.storage_losses = 1;
                self.bounds.inquiries = self.bounds.inquiries.max(1);
            }
            ("reserve_holds", ExtraRequest::Nothing) => {
                self.extra_request = ExtraRequest::SecondTransfer;
            }
            ("compare_legs", ExtraRequest::Nothing) => self.extra_request = ExtraRequest::OtherLegs,
            ("reject_duplicate_legs", ExtraRequest::Nothing) => {
                self.extra_request = ExtraRequest::TwiceNamed;
                // With a third leg, a second client would take the search past its memory budget.
                self.bounds.runs = 1;
            }
            _ => {}
        }
    }

    /// Returns the number of transactions.
    pub fn n_transactions(&self) -> u8 {
        if self.extra_request == ExtraRequest::SecondTransfer { 2 } else { 1 }
    }

    /// Returns an account's opening balance.
    pub fn balance(&self, account: u8) -> i64 {
        let is_payer = account + 1 == self.n_accounts;
        match self.extra_request {
            _ if is_payer && self.votes_no => 0,
            // Covers only one of the two transfers.
            ExtraRequest::SecondTransfer if is_payer => 10 * self.n_payees() + 5,
            _ => 100,
        }
    }

    fn n_payees(&self) -> i64 {
        i64::from(self.n_accounts) - 1
    }

    /// Builds a client's request, in which the last account pays all the others.
    pub fn run(&self, request: ClientRequest) -> Run {
        let amount = if request == ClientRequest::OtherLegs { 20 } else { 10 };
        let leg = |account: u8, delta: i64| Leg {
            account: name(account),
            delta: Value::try_from(delta).expect("a small number"),
        };
        let payer = self.n_accounts - 1;
        let mut legs: Vec<Leg> = (0..payer).map(|index| leg(index, amount)).collect();
        if self.extra_request == ExtraRequest::TwiceNamed {
            legs[0] = leg(0, amount / 2);
            legs.insert(0, leg(0, amount / 2));
        }
        legs.push(leg(payer, -amount * self.n_payees()));
        let legs = Legs::try_from(legs).expect("the legs sum to zero");
        Run::new(legs)
    }
}
