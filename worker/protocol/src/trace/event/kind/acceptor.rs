//! The events of an acceptor.

use super::Role::Rejection;
use super::{Code, Facts, TraceKind};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* acceptor {
            /// The acceptor promised to reject lower ballots.
            BallotPromised {
                transaction: Name,
                ballot: u64,
            },
            /// The acceptor rejected a ballot because it had promised a higher one.
            BallotRefused {
                transaction: Name,
                ballot: u64,
                promised: u64,
            },
            /// The acceptor persisted these votes.
            VotesAccepted {
                transaction: Name,
                ballot: u64,
                votes: Votes,
            },
        }}
    };
}
pub(super) use events;

pub(super) fn facts(event: &TraceKind) -> Facts<'_> {
    use TraceKind::*;
    match event {
        BallotPromised { .. } | VotesAccepted { .. } => Facts::NONE,
        BallotRefused { .. } => Facts::NONE.with(Rejection, &Code::Outvoted),
        _ => Facts::NONE,
    }
}
