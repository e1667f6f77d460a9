//! The elements of the timeline: bars, edges and chapters, and their positions.

use protocol::ids::NodeId;
use protocol::trace::MessageId;
use protocol::transaction::Decision;

use crate::playback::client::Majority;

/// A position on the timeline's axis.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum At {
    /// At the event with this index.
    Event(usize),
    /// At this Unix time, which may fall between events.
    Time(u64),
    /// Halfway between two events.
    Between(usize, usize),
}

impl At {
    /// The index of the first event at which this position is known, or 0 for a time.
    pub fn known_from(self) -> usize {
        match self {
            Self::Event(index) | Self::Between(index, _) => index,
            Self::Time(_) => 0,
        }
    }
}

/// The state that a bar represents.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BarKind {
    /// The lease is held, according to the authority's clock.
    Held {
        holder: String,
        /// The grant's fencing token.
        token: u64,
        /// The lease's name, if the object stores several leases.
        lease_name: Option<String>,
    },
    /// A client believes that it holds a lease.
    Believed {
        /// The grant's fencing token.
        token: u64,
        lease: NodeId,
        /// The index of the grant's [`Held`](Self::Held) bar, if there is one.
        grant_bar: Option<usize>,
    },
    /// A client believes that it holds the lock on a majority of the lock servers.
    Majority {
        belief: Majority,
        /// Where the client lost its majority.
        false_from: Option<At>,
    },
    /// A client is paused.
    Paused,
    /// An object is not running.
    Down,
    /// A participant has voted yes and does not know the decision.
    InDoubt {
        transaction: String,
        /// The change to the balance if the transaction commits.
        delta: i64,
    },
    /// Phase one: the coordinator is collecting votes.
    Preparing,
    /// Phase two: the coordinator has decided, and is waiting for acknowledgments.
    Decided(Decision),
}

/// An interval on a lane.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bar {
    /// Index into [`super::Tracks::lanes`].
    pub lane: usize,
    pub kind: BarKind,
    pub from: At,
    /// `None` while the end is unknown. A held lease's end is known in advance: its expiry.
    pub to: Option<At>,
    /// Whether `to` is final.
    pub closed: bool,
}

/// A message's delivery status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EdgeStatus {
    /// Held in the sender's outbox for manual delivery.
    Held,
    /// In flight.
    Pending,
    /// Delivered.
    Arrived,
    /// Delivered and rejected.
    Rejected,
    /// Dropped by the network.
    Lost,
    /// The receiver was unreachable or crashed.
    Failed,
}

/// A message from one lane to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edge {
    /// The sender's lane and the position of the send.
    pub from: (usize, At),
    /// The receiver's lane, and where the message arrived or would have arrived.
    pub to: (usize, Option<At>),
    pub status: EdgeStatus,
    pub is_reply: bool,
    pub request: MessageId,
    /// The index of the latest event for this edge.
    pub known_at: usize,
}

/// A step marker or note that divides the timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chapter {
    /// The event's index.
    pub index: usize,
    /// The label.
    pub text: String,
}
