//! The intervals that the diagram draws as bars, and the events that raise a fence.
//!
//! They start and end at events, because the diagram's axis is the order of the log.

use std::ops::Range;

use protocol::fence::Guard;
use protocol::ids::{Label, Name, NodeId, ObjectKind};
use protocol::trace::{ObjectRecord, TraceEvent, TraceKind, sender_of};
use protocol::transaction::account::Account;

use super::{Code, Object, Snapshot, State, is_partition};

/// A state of one node that lasts from one event to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Interval {
    pub node: NodeId,
    pub kind: IntervalKind,
    /// The index of the event that began it.
    pub start: usize,
    /// The index of the event that ended it.
    pub end: Option<usize>,
    /// Whether it ended with an expiry that no event records, at some time before the event `end`.
    pub has_expired_silently: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum IntervalKind {
    Held(Tenure),
    Paused,
    Down,
    /// The object is cut off from this sender, or from every node.
    Partition(Option<Label>),
    /// The participant is in doubt about this transaction.
    Doubt(Name),
    /// The shard is running a batch of operations.
    Busy,
    /// The database has this transaction open.
    Transaction(sql::Connection),
}

/// One client's hold on a lease, a lock server's lock or a Kubernetes Lease.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Tenure {
    pub holder: String,
    /// The fencing token, or the version at which a leader's term began. A lock server has neither.
    pub token: u64,
    /// The name of the Kubernetes Lease. Other objects have only one lock.
    lease: String,
    /// The grant and its expiry, by the object's clock. A renewal extends it.
    term_ms: Range<u64>,
    pub is_renewed: bool,
}

/// The intervals of a log so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct Intervals {
    all: Vec<Interval>,
    /// The positions of the intervals that have not ended.
    open: Vec<usize>,
    /// The index of each event that raised a high-water mark, with the new mark.
    fence_rises: Vec<(usize, u64)>,
}

impl Interval {
    /// Whether the interval lasts beyond the first `cursor` events.
    pub(crate) fn is_open_at(&self, cursor: usize) -> bool {
        self.start < cursor && self.end.is_none_or(|end| end >= cursor)
    }

    /// The client whose lock or transaction it is.
    pub(crate) fn holder(&self) -> Option<&str> {
        match &self.kind {
            IntervalKind::Held(tenure) => Some(&tenure.holder),
            IntervalKind::Transaction(connection) => Some(&connection.client),
            _ => None,
        }
    }

    pub(crate) fn tenure(&self) -> Option<&Tenure> {
        if let IntervalKind::Held(tenure) = &self.kind { Some(tenure) } else { None }
    }
}

impl Tenure {
    /// The time from the grant to its expiry.
    pub(crate) fn term_ms(&self) -> u64 {
        self.term_ms.end.saturating_sub(self.term_ms.start)
    }
}

impl Intervals {
    /// The intervals that begin in the first `cursor` events, in that order.
    pub(crate) fn before(&self, cursor: usize) -> &[Interval] {
        &self.all[..self.all.partition_point(|interval| interval.start < cursor)]
    }

    /// Whether the event at `index` put a participant in doubt.
    pub(crate) fn doubt_begins_at(&self, index: usize) -> bool {
        let mut begun = self.before(index + 1).iter().rev().take_while(|it| it.start == index);
        begun.any(|interval| matches!(interval.kind, IntervalKind::Doubt(_)))
    }

    /// The high-water mark that the event at `index` raised a fence to.
    pub(crate) fn fence_rise_at(&self, index: usize) -> Option<u64> {
        let position = self.fence_rises.binary_search_by_key(&index, |(at, _)| *at).ok()?;
        Some(self.fence_rises[position].1)
    }

    /// The last event before `end` that raised a fence, and for whose index and mark `matches` holds.
    pub(crate) fn last_fence_rise(
        &self,
        end: usize,
        matches: impl Fn(usize, u64) -> bool,
    ) -> Option<usize> {
        let mut rises = self.fence_rises.iter().rev();
        rises.find(|(at, mark)| *at < end && matches(*at, *mark)).map(|(at, _)| *at)
    }

    /// Observes the event at `index`. `snapshot` already includes it.
    pub(super) fn observe(&mut self, index: usize, event: &TraceEvent, snapshot: &Snapshot) {
        self.expire_silently(index, snapshot);
        let time_ms = snapshot.clocks.time_ms(&event.node, event.at_ms);
        if let Some((lease, token, expiry_ms)) = renewal(event, time_ms)
            && let Some(renewed) = self.open_tenure(&event.node, lease, token)
        {
            (renewed.term_ms.end, renewed.is_renewed) = (expiry_ms, true);
            return;
        }
        let begun = begun_by(event, time_ms);
        self.open.retain(|position| {
            let interval = &mut self.all[*position];
            let is_ended = interval.node == event.node && ends(event, &interval.kind, &begun);
            interval.end = is_ended.then_some(index);
            !is_ended
        });
        // A fault that stops only some messages has no effect until it stops one.
        let is_total = event
            .kind
            .faults_in_force()
            .into_iter()
            .flatten()
            .any(|it| is_partition(it) && it.message == "*");
        let takes_effect = |kind: &IntervalKind| match kind {
            IntervalKind::Partition(_) => is_total,
            // A participant that has committed votes yes again, without being in doubt.
            IntervalKind::Doubt(transaction) => snapshot
                .object(&event.node)
                .and_then(Object::record_of::<Account>)
                .is_some_and(|record| record.in_doubt().any(|(name, _)| name == transaction)),
            _ => true,
        };
        for kind in begun.into_iter().filter(takes_effect) {
            self.begin(index, &event.node, kind);
        }
        if let Some(object) = unreachable(event).and_then(|node| snapshot.object(node)) {
            for fault in object.host.faults.iter().filter(|fault| is_partition(fault)) {
                self.begin(index, &object.node, IntervalKind::Partition(fault.from.clone()));
            }
        }
        let object = snapshot.object(&event.node).filter(|object| object.host.record_at == index);
        self.fence_rises.extend(object.and_then(raised_mark).map(|mark| (index, mark)));
    }

    fn begin(&mut self, start: usize, node: &NodeId, kind: IntervalKind) {
        let is_same = |other: &Interval| other.node == *node && other.kind == kind;
        if self.open.iter().any(|position| is_same(&self.all[*position])) {
            return;
        }
        // Healing clears all of an object's faults, so a partition that is to last is set again at once.
        let is_continued = |other: &Interval| {
            matches!(kind, IntervalKind::Partition(_))
                && is_same(other)
                && other.end.is_some_and(|end| end + 1 == start)
        };
        if let Some(position) = self.all.iter().rposition(is_continued) {
            self.all[position].end = None;
            return self.open.push(position);
        }
        self.open.push(self.all.len());
        let node = node.clone();
        self.all.push(Interval { node, kind, start, end: None, has_expired_silently: false });
    }

    fn open_tenure(&mut self, node: &NodeId, lease: &str, token: u64) -> Option<&mut Tenure> {
        let position = self.open.iter().copied().find(|position| {
            let interval = &self.all[*position];
            interval.node == *node
                && interval.tenure().is_some_and(|it| it.lease == lease && it.token == token)
        })?;
        if let IntervalKind::Held(tenure) = &mut self.all[position].kind {
            Some(tenure)
        } else {
            None
        }
    }

    fn expire_silently(&mut self, index: usize, snapshot: &Snapshot) {
        self.open.retain(|position| {
            let interval = &mut self.all[*position];
            let logs_expiry = interval.node.object_kind() == Some(ObjectKind::Lease);
            let Some(expiry_ms) =
                interval.tenure().filter(|_| !logs_expiry).map(|it| it.term_ms.end)
            else {
                return true;
            };
            interval.has_expired_silently = snapshot
                .object(&interval.node)
                .is_some_and(|object| snapshot.clock_ms(object, snapshot.at_ms) >= expiry_ms);
            interval.end = interval.has_expired_silently.then_some(index);
            interval.end.is_none()
        });
    }
}

/// The object that a message could not reach.
fn unreachable(event: &TraceEvent) -> Option<&NodeId> {
    let node = match &event.kind {
        TraceKind::MessageFailed { to: node, .. } | TraceKind::ReplyFailed { from: node, .. } => {
            node
        }
        TraceKind::CallDisturbed { .. } => &event.node,
        _ => return None,
    };
    (Code::of(&event.kind) == Code::Unreachable).then_some(node)
}

/// The Lease, the token and the new expiry, if `event` may extend a tenure.
fn renewal(event: &TraceEvent, time_ms: u64) -> Option<(&str, u64, u64)> {
    match &event.kind {
        TraceKind::LeaseRenewed { token, expires_at_ms, .. } => {
            Some(("", token.get(), *expires_at_ms))
        }
        TraceKind::ElectionStored { lease, holder: Some(_), since, lasts_ms, .. } => {
            Some((lease, *since, time_ms + lasts_ms))
        }
        _ => None,
    }
}

/// The states that `event` puts its node in. The node may be in some of them already.
fn begun_by(event: &TraceEvent, time_ms: u64) -> Vec<IntervalKind> {
    let held = |holder: &str, token: u64, lease: &str, term_ms: Range<u64>| {
        let (holder, lease) = (holder.to_owned(), lease.to_owned());
        IntervalKind::Held(Tenure { holder, token, lease, term_ms, is_renewed: false })
    };
    vec![match &event.kind {
        TraceKind::LeaseGranted { holder, token, clock_ms, expires_at_ms, .. } => {
            held(holder.as_str(), token.get(), "", *clock_ms..*expires_at_ms)
        }
        TraceKind::Locked { value, ttl_ms, expires_at_ms } => {
            let sender = event.request.as_ref().and_then(sender_of);
            held(
                sender.as_ref().unwrap_or(value).as_str(),
                0,
                "",
                expires_at_ms.saturating_sub(*ttl_ms)..*expires_at_ms,
            )
        }
        TraceKind::ElectionStored { lease, holder: Some(holder), since, lasts_ms, .. } => {
            held(holder, *since, lease, time_ms..time_ms + lasts_ms)
        }
        TraceKind::TransactionBegun { connection } => IntervalKind::Transaction(connection.clone()),
        TraceKind::ClientPaused => IntervalKind::Paused,
        TraceKind::WorkBegun { .. } => IntervalKind::Busy,
        TraceKind::Crashed { .. } => IntervalKind::Down,
        TraceKind::Prepared { transaction, .. } => IntervalKind::Doubt(transaction.clone()),
        kind => {
            let partitions =
                kind.faults_in_force().into_iter().flatten().filter(|it| is_partition(it));
            return partitions.map(|fault| IntervalKind::Partition(fault.from.clone())).collect();
        }
    }]
}

/// Whether `event` ends an interval of its own node. `begun` is what the same event begins.
fn ends(event: &TraceEvent, interval: &IntervalKind, begun: &[IntervalKind]) -> bool {
    use IntervalKind::*;
    use TraceKind::*;
    match (interval, &event.kind) {
        // An error also ends a transaction's work, and releases its locks.
        (Transaction(own), _) if let Some(ObjectRecord::Database(database)) = &event.record => {
            !database.transactions.iter().any(|it| it.connection == *own && it.failure.is_none())
        }
        (Held(_) | Doubt(_), Crashed { storage, .. }) => storage.is_some(),
        (Held(tenure), ElectionStored { lease, .. } | ElectionDeleted { lease }) => {
            tenure.lease == *lease
        }
        (Held(_), LeaseGranted { .. } | LeaseExpired { .. } | LeaseReleased { .. })
        | (Held(_), Locked { .. } | Unlocked { .. })
        | (Paused, ClientResumed { .. })
        | (Busy, WorkDone { .. } | Crashed { .. })
        | (Down, Restarted { .. }) => true,
        (Doubt(own), HoldCommitted { transaction, .. } | HoldAborted { transaction, .. }) => {
            own == transaction
        }
        (Partition(_), FaultsSet { .. }) => !begun.contains(interval),
        _ => false,
    }
}

/// The mark that the object's latest record raised, if the object checks writes against it.
fn raised_mark(object: &Object) -> Option<u64> {
    let is_fenced = match &object.state {
        State::Resource(resource) => resource.guard != Guard::None,
        _ => object.is_on("fence_leases"),
    };
    let record = object.record().filter(|_| is_fenced)?;
    let before = object.host.previous_record.as_deref().map(marks).unwrap_or_default();
    let is_raised = |(scope, mark): &(&str, u64)| {
        *mark > before.iter().find(|(other, _)| other == scope).map_or(0, |(_, old)| *old)
    };
    marks(record).into_iter().find(is_raised).map(|(_, mark)| mark)
}

fn marks(record: &ObjectRecord) -> Vec<(&str, u64)> {
    match record {
        ObjectRecord::Resource(record) => record
            .marks
            .iter()
            .map(|(scope, mark)| (scope.as_str(), mark.high_water_mark))
            .collect(),
        ObjectRecord::Account(record) => {
            record.marks.iter().map(|(lease, mark)| (lease.as_str(), *mark)).collect()
        }
        _ => Vec::new(),
    }
}
