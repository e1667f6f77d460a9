//! What can happen in a running system, and to which actor.

use std::fmt;

use protocol::ids::{NodeId, ObjectKind};
use strum::{EnumIter, IntoEnumIterator as _};

use crate::engine::job::Operation;

/// A card that has controls.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumIter)]
pub enum Actor {
    A,
    B,
    Lock,
    Ledger,
    Alice,
    Bob,
    /// The coordinator of the current transfer.
    Coordinator,
}

impl Actor {
    pub fn of(node: &NodeId) -> Option<Self> {
        // Each transfer has its own coordinator: `tx-1`, `tx-2` and so on.
        let stem = node.name().split('-').next()?;
        Self::iter().find(|actor| actor.id() == stem)
    }

    /// Its name in scripts and records.
    pub fn id(self) -> &'static str {
        match self {
            Self::A => "A",
            Self::B => "B",
            Self::Lock => "lock",
            Self::Ledger => "ledger",
            Self::Alice => "alice",
            Self::Bob => "bob",
            Self::Coordinator => "tx",
        }
    }

    pub fn is_client(self) -> bool {
        matches!(self, Self::A | Self::B)
    }

    /// Its place among the two clients, or the two participants.
    pub fn index(self) -> usize {
        usize::from(matches!(self, Self::B | Self::Bob))
    }

    /// The other client, or the other participant.
    pub(super) fn peer(self) -> Self {
        match self {
            Self::A => Self::B,
            Self::B => Self::A,
            Self::Alice => Self::Bob,
            Self::Bob => Self::Alice,
            service => service,
        }
    }
}

/// The actor in a sentence.
impl fmt::Display for Actor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::A | Self::B => self.id(),
            Self::Lock => "the lock service",
            Self::Ledger => "the ledger",
            Self::Alice => "Alice",
            Self::Bob => "Bob",
            Self::Coordinator => "the coordinator",
        })
    }
}

/// The client that forces a heuristic decision. It isn't App, which may have been told the result.
pub(super) const OPERATOR: &str = "Operator";

pub(super) fn operator() -> NodeId {
    NodeId::try_from(format!("client/{OPERATOR}")).expect("a valid name")
}

pub(super) fn object(kind: ObjectKind, name: &str) -> NodeId {
    NodeId::Object(kind, name.try_into().expect("our own names are valid"))
}

/// One step of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Move {
    /// A client runs its next line, the coordinator's transfer takes its next step, or Bob votes before
    /// Alice.
    Run(Actor),
    /// A client's watchdog renews its lock.
    Renew(Actor),
    /// The lock's TTL elapses.
    Expire,
    /// The holder's pause elapses, and is too short for its lock to expire.
    Wait,
    /// The lock service restarts without its lock and its token counter.
    LoseStorage,
    /// The coordinator stops waiting for votes.
    TimeOut,
    /// Pauses a client, or crashes a Durable Object.
    Halt(Actor),
    /// Resumes or restarts it.
    Recover(Actor),
    /// The last vote arrives, and the coordinator crashes before it logs a decision.
    CrashUndecided,
    /// Drops the response to a client's next update, or a participant's next response.
    LoseResponse(Actor),
    Partition(Actor),
    Heal(Actor),
    /// A participant starts a transfer that needs the money in doubt.
    Spend(Actor),
    /// A participant in doubt aborts without the coordinator.
    GiveUp(Actor),
}

impl Move {
    pub(super) fn with_id(id: &str) -> Option<Self> {
        use Move::*;
        let kinds = [Run, Renew, Halt, Recover, LoseResponse, Partition, Heal, Spend, GiveUp];
        let of_actors = kinds.into_iter().flat_map(|kind| Actor::iter().map(kind));
        of_actors
            .chain([Expire, Wait, LoseStorage, TimeOut, CrashUndecided])
            .find(|it| it.id() == id)
    }

    /// Its name in a record. Shared links contain it.
    pub(super) fn id(self) -> String {
        let (prefix, name) = match self {
            Self::Expire => ("", "expire"),
            Self::Wait => ("", "wait"),
            Self::LoseStorage => ("", "wipe"),
            Self::TimeOut => ("", "timeout"),
            Self::CrashUndecided => ("", "undecided"),
            Self::Run(actor) => ("", actor.id()),
            Self::Renew(actor) => ("renew-", actor.id()),
            Self::Halt(actor) => ("halt-", actor.id()),
            Self::Recover(actor) => ("recover-", actor.id()),
            Self::LoseResponse(actor) => ("lose-", actor.id()),
            Self::Partition(actor) => ("cut-", actor.id()),
            Self::Heal(actor) => ("heal-", actor.id()),
            Self::Spend(actor) => ("spend-", actor.id()),
            Self::GiveUp(actor) => ("quit-", actor.id()),
        };
        format!("{prefix}{name}")
    }

    /// The actor whose fault it ends.
    pub(super) fn actor(self) -> Option<Actor> {
        match self {
            Self::Recover(actor) | Self::Heal(actor) => Some(actor),
            _ => None,
        }
    }

    /// Whether it begins a fault that stays in effect.
    pub(super) fn is_fault(self) -> bool {
        use Move::*;
        matches!(self, Halt(_) | CrashUndecided | LoseResponse(_) | Partition(_))
    }
}

/// Where an actor is to pause or crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gap {
    pub actor: Actor,
    /// The position of the request below the gap.
    pub before: usize,
}

/// A move in a form that another design can repeat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cue {
    /// The client runs this line, if its function has it.
    Line(Actor, Operation),
    /// This move, where it makes sense, and after any renewal that is due.
    Move(Move),
    /// This move and no other, for a replay in the same design.
    Exact(Move),
    /// The holder's pause elapses, whether or not its lock then expires.
    Elapse,
    /// If this paused client has lost its lock, the other one finishes a call.
    Overtake(Actor),
    /// The system runs to a result, and ends its faults when it has nothing else to show.
    Finish,
}
