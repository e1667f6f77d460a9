//! A client's state at one position in the log: its activity, beliefs and reads.

use protocol::ids::{FencingToken, Label, NodeId, ObjectKind};
use protocol::trace::JobState;
use protocol::trace::MessageId;

use super::Names;

/// What a client is doing.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub enum Activity {
    /// The log shows no activity.
    #[default]
    Idle,
    /// Paused without knowing it, as in a GC pause.
    Paused {
        /// The Unix time at which the pause began.
        since_ms: u64,
    },
    /// Waiting for a reply.
    Waiting {
        /// The object that the request was sent to.
        on: NodeId,
    },
}

/// A client's belief that it holds a lease. The belief may be stale.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Belief {
    pub lease: NodeId,
    /// The grant's fencing token.
    pub token: FencingToken,
    /// The expiry, by the client's own clock.
    pub until_ms: u64,
    /// When the client learned of the grant.
    pub gained_ms: u64,
}

/// A client's belief that it holds the lock on a majority of the lock servers (Redlock).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Majority {
    /// The unique value that the client generated for these locks.
    pub value: Label,
    /// The number of servers that granted the lock.
    pub n_locked: u64,
    /// The number of servers that the client contacted.
    pub n_servers: u64,
    /// The index of the event that gained it.
    pub index: usize,
}

/// What a client saw when it last read a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReadValue {
    pub resource: NodeId,
    pub key: String,
    /// `None` if the key had no value.
    pub value: Option<i64>,
    /// The key's version at the time of the read.
    pub version: u64,
    /// The index of the read's event.
    pub index: usize,
}

/// What a client has heard about one of its transactions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    pub transaction: NodeId,
    pub label: String,
    /// The index of the event that reported it.
    pub index: usize,
}

/// A client in a snapshot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Client {
    pub node: NodeId,
    pub activity: Activity,
    /// The skew of the client's clock.
    pub clock_offset_ms: i64,
    /// At most one per lease.
    pub beliefs: Vec<Belief>,
    /// Whether it has dropped a belief since it last asked for a lease.
    pub has_given_up: bool,
    /// Whether its latest event is the response with a grant. The belief is the next event.
    pub(crate) has_new_grant: bool,
    /// The token in the client's latest request that had one, since it last gained a belief.
    pub sent_token: Option<FencingToken>,
    /// Set while the client believes that it holds a majority of the locks.
    pub majority: Option<Majority>,
    /// The latest read of each key whose response has arrived.
    pub reads: Vec<ReadValue>,
    /// A read whose response is on its way.
    pub(super) pending_read: Option<(MessageId, ReadValue)>,
    /// The latest outcome of each of the client's transactions, oldest first.
    pub outcomes: Vec<Outcome>,
    /// Whether the client emits no events, and is known only from its requests to objects.
    pub is_untraced: bool,
    /// Its place in its job, once it has moved.
    pub(super) job: Option<JobState>,
    /// Whether it has crashed, and taken no step since.
    pub(crate) is_down: bool,
    /// What it does next in its job, if the script gives it one.
    pub(crate) job_status: Option<String>,
}

impl Client {
    pub fn is_paused(&self) -> bool {
        matches!(self.activity, Activity::Paused { .. })
    }

    /// The latest read with its value in words, unless it found none.
    pub fn last_read(&self, names: &Names) -> Option<(&ReadValue, String)> {
        let read = self.reads.last()?;
        Some((read, names.keyed_value(&read.key, names.value_read(&read.key, read.value)?)))
    }

    /// The token that the client uses for `belief`. An API server issues no tokens, so an elected
    /// leader derives its own, which only its requests reveal.
    pub fn token_for(&self, belief: &Belief) -> FencingToken {
        let is_elected = belief.lease.object_kind() == Some(ObjectKind::Apiserver);
        self.sent_token.filter(|_| is_elected).unwrap_or(belief.token)
    }

    /// Learns the result of `request`, if it is a read.
    pub(super) fn receive(&mut self, request: Option<&MessageId>) {
        if let Some((_, new)) = self.pending_read.take_if(|(id, _)| Some(&*id) == request) {
            self.reads.retain(|read| (&read.key, &read.resource) != (&new.key, &new.resource));
            self.reads.push(new);
        }
    }

    pub(super) fn record_outcome(&mut self, transaction: &NodeId, label: String, index: usize) {
        self.outcomes.retain(|outcome| outcome.transaction != *transaction);
        self.outcomes.push(Outcome { transaction: transaction.clone(), label, index });
    }

    /// Drops what belongs to the scenario that ended at the event `end`. `is_used` says which
    /// objects the next scenario has.
    pub(super) fn forget_before(&mut self, end: usize, is_used: &dyn Fn(&NodeId) -> bool) {
        self.beliefs.retain(|belief| is_used(&belief.lease));
        self.reads.retain(|read| read.index >= end);
        self.majority.take_if(|majority| majority.index < end);
        self.outcomes.retain(|outcome| outcome.index >= end);
    }

    /// Creates an idle client.
    pub(super) fn new(node: NodeId) -> Self {
        Self {
            node,
            activity: Activity::Idle,
            clock_offset_ms: 0,
            beliefs: Vec::new(),
            has_given_up: false,
            has_new_grant: false,
            sent_token: None,
            majority: None,
            reads: Vec::new(),
            pending_read: None,
            outcomes: Vec::new(),
            is_untraced: false,
            job: None,
            is_down: false,
            job_status: None,
        }
    }
}
