//! The moves of the two-phase commit challenges, and their IDs.

use core::fmt;

use protocol::transaction::message::Message;

use super::{ACCOUNTS, TRANSACTIONS};

/// The app's name in scripts.
pub(super) const APP: &str = "App";

/// A message's type and its two endpoints.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Route {
    pub(super) txn: usize,
    pub(super) account: usize,
    pub(super) kind: Kind,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Kind {
    Prepare,
    Vote,
    Commit,
    Abort,
    Ack,
    Inquire,
    Status,
}

impl Kind {
    pub(super) fn of(message: &Message) -> Self {
        match message {
            Message::Prepare { .. } => Self::Prepare,
            Message::Vote { .. } => Self::Vote,
            Message::Commit { .. } => Self::Commit,
            Message::Abort { .. } => Self::Abort,
            Message::Ack { .. } => Self::Ack,
            Message::Inquire { .. } => Self::Inquire,
            Message::Status { .. } => Self::Status,
            _ => unreachable!("the challenges use only two-phase commit"),
        }
    }

    /// The message type's name in scripts and in move IDs.
    pub(super) fn operation(self) -> &'static str {
        match self {
            Self::Prepare => "prepare",
            Self::Vote => "vote",
            Self::Commit => "commit",
            Self::Abort => "abort",
            Self::Ack => "ack",
            Self::Inquire => "inquire",
            Self::Status => "status",
        }
    }

    pub(super) fn is_from_coordinator(self) -> bool {
        !matches!(self, Self::Vote | Self::Ack | Self::Inquire)
    }
}

/// Identifies a message in flight. An attempt sends at most one message on each route.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::challenge) struct MessageId {
    pub(super) route: Route,
    pub(super) attempt: u64,
}

#[derive(Clone, Copy)]
pub(in crate::challenge) enum Move {
    Deliver(MessageId),
    /// A PREPARE call fails before it reaches the participant.
    Fail(MessageId),
    /// The app sends its request again.
    Retry,
    /// The coordinator stops waiting for votes.
    VoteTimeout,
    /// This in-doubt participant's timer fires.
    Timeout(usize),
    /// The coordinator crashes and stays down.
    Crash,
    /// The coordinator restarts and runs recovery.
    Restart,
}

impl fmt::Display for MessageId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Route { txn, account, kind } = self.route;
        if txn > 0 {
            write!(f, "{}-", TRANSACTIONS[txn])?;
        }
        write!(f, "{}-{}", kind.operation(), ACCOUNTS[account])?;
        if self.attempt > 1 {
            write!(f, "-{}", self.attempt)?;
        }
        Ok(())
    }
}

impl fmt::Display for Move {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Deliver(message) => message.fmt(f),
            Self::Fail(message) => write!(f, "fail-{message}"),
            Self::Retry => f.write_str("retry"),
            Self::VoteTimeout => f.write_str("timeout"),
            Self::Timeout(account) => write!(f, "timeout-{}", ACCOUNTS[*account]),
            Self::Crash => f.write_str("crash"),
            Self::Restart => f.write_str("restart"),
        }
    }
}
