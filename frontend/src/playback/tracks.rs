//! The timeline's data, without layout: the lanes, edges and bars of a space-time diagram.
//!
//! It is built incrementally, so a live log costs only its new events. Edges are exact (see
//! `protocol::trace`): a request ends at the receiver's first event for it, and the reply starts at
//! the last. [`rpcs`] handles messages between objects.

mod elections;
mod rpcs;
mod mark;
mod retries;

use std::collections::{BTreeMap, VecDeque};

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{Annotation, MessageId, ObjectRecord, TraceEvent, TraceKind};

pub use mark::{At, Bar, BarKind, Chapter, Edge, EdgeStatus};
use retries::Retries;
use rpcs::Rpcs;

use super::client::Majority;
use super::lookup::position;
use super::object::State;
use super::rejection::rejection_outcome;
use super::snapshot::Snapshot;

fn is_majority(bar: &Bar) -> bool {
    matches!(bar.kind, BarKind::Majority { .. })
}

/// How many edges to search for a call. A call's events are adjacent, so its edge is recent.
const RECENT_EDGES: usize = 16;

/// A client's request whose edges are not all complete.
#[derive(Clone, Debug, Default)]
struct InFlightCall {
    /// The client's lane and the object's lane.
    lanes: (usize, usize),
    /// The index of the `RequestSent` event.
    sent: usize,
    /// The edges of the copies that have not arrived yet.
    pending: VecDeque<usize>,
    /// The edge of the copy that arrived most recently.
    current: Option<usize>,
    /// The index of the object's latest event for the request, where the reply starts.
    last: Option<usize>,
}

/// Lanes, edges and bars of a log.
#[derive(Clone, Debug, Default)]
pub struct Tracks {
    /// Clients and objects in the order in which they appeared.
    pub lanes: Vec<NodeId>,
    /// For each lane, the index of the first event that involves it, ignoring configuration.
    pub entered_at: Vec<Option<usize>>,
    /// Each event's lane, or `None` for lab-level events.
    pub lane_of: Vec<Option<usize>>,
    /// Each event's timestamp, adjusted so that it never decreases.
    pub times_ms: Vec<u64>,
    /// For each event, the number of identical attempts before it with no other activity since.
    pub n_retries: Vec<u32>,
    /// Messages, in the order in which they were sent.
    pub edges: Vec<Edge>,
    /// Intervals, in the order in which they began.
    pub bars: Vec<Bar>,
    /// Step markers and notes.
    pub chapters: Vec<Chapter>,
    /// The index of the first step or request. Earlier events are setup.
    pub begun_at: Option<usize>,
    /// The indexes of the open bars, so that an event does not scan the whole history.
    open_bars: Vec<usize>,
    n_steps: usize,
    calls: BTreeMap<MessageId, InFlightCall>,
    rpcs: Rpcs,
    retries: Retries,
}

impl Tracks {
    /// Adds the next event. `snapshot` is the state after it.
    pub fn observe(&mut self, index: usize, event: &TraceEvent, snapshot: &Snapshot) {
        let last_ms = self.times_ms.last().copied().unwrap_or(0);
        self.times_ms.push(event.at_ms.max(last_ms));
        self.n_retries.push(self.retries.count(event));
        if snapshot.has_begun() {
            self.begun_at.get_or_insert(index);
        }
        if event.node == NodeId::Lab {
            self.lane_of.push(None);
            let text = match event.kind.annotation() {
                // Label a step by its number, as the lesson and the playback bar do. Its id is
                // internal to the script, and its title would not fit.
                Some(Annotation::Step(_)) => {
                    self.n_steps += 1;
                    format!("step {}", self.n_steps)
                }
                Some(Annotation::Text(text)) => text.to_owned(),
                Some(Annotation::Variant(_)) | None => return,
            };
            self.chapters.push(Chapter { index, text });
            return;
        }
        let lane = self.lane(&event.node);
        self.lane_of.push(Some(lane));
        if !is_configuration(&event.kind) {
            self.enter(lane, index);
        }
        self.observe_untraced_call(index, lane, event, snapshot);
        self.observe_message(index, lane, event);
        self.observe_majorities(index, event, snapshot);
        match &event.node {
            NodeId::Client(_) => self.observe_client(index, lane, event),
            NodeId::Object(kind, _) => {
                self.observe_crash(index, lane, event);
                match kind {
                    ObjectKind::Lease => self.observe_lease(index, lane, event, snapshot),
                    ObjectKind::Apiserver => self.observe_election(index, lane, event, snapshot),
                    ObjectKind::Account => self.observe_account(index, lane, event),
                    ObjectKind::Transaction => self.observe_transaction(index, lane, event),
                    _ => {}
                }
            }
            NodeId::Lab => {}
        }
    }

    /// Where a belief bar becomes false: at the end of its grant, or at once if there is no grant.
    pub fn false_from(&self, bar: &Bar) -> Option<At> {
        let BarKind::Believed { grant_bar: truth, .. } = &bar.kind else { return None };
        match truth {
            Some(truth) => self.bars[*truth].to,
            None => Some(bar.from),
        }
    }

    fn lane(&mut self, node: &NodeId) -> usize {
        let known = position(&self.lanes, |lane| lane == node);
        known.unwrap_or_else(|| {
            self.lanes.push(node.clone());
            self.entered_at.push(None);
            self.lanes.len() - 1
        })
    }

    fn enter(&mut self, lane: usize, index: usize) {
        self.entered_at[lane].get_or_insert(index);
    }

    /// The lanes from top to bottom, in order of first activity, with a client above the object
    /// that it calls. Omits lanes with no activity yet.
    pub fn order(&self) -> Vec<usize> {
        let is_active = |lane: &usize| self.entered_at[*lane].is_some();
        let mut order: Vec<usize> = (0..self.lanes.len()).filter(is_active).collect();
        order.sort_by_key(|lane| {
            (self.entered_at[*lane].unwrap_or(usize::MAX), !self.lanes[*lane].is_client(), *lane)
        });
        order
    }

    fn open_bar(&mut self, lane: usize, kind: BarKind, from: At, to: Option<At>) {
        self.open_bars.push(self.bars.len());
        self.bars.push(Bar { lane, kind, from, to, closed: false });
    }

    /// The index of the latest open bar that matches.
    fn find_open(&self, predicate: impl Fn(&Bar) -> bool) -> Option<usize> {
        self.open_bars.iter().copied().rfind(|open| predicate(&self.bars[*open]))
    }

    fn close(&mut self, to: At, predicate: impl Fn(&Bar) -> bool) {
        if let Some(open) = self.find_open(predicate) {
            self.close_bar(open, to);
        }
    }

    fn close_bar(&mut self, index: usize, to: At) {
        let bar = &mut self.bars[index];
        (bar.to, bar.closed) = (Some(to), true);
        self.open_bars.retain(|open| *open != index);
    }

    fn observe_client(&mut self, index: usize, lane: usize, event: &TraceEvent) {
        let at = At::Event(index);
        let believed = |bar: &Bar, target: &NodeId| {
            bar.lane == lane
                && matches!(&bar.kind, BarKind::Believed { lease, .. } if lease == target)
        };
        match &event.kind {
            TraceKind::BeliefGained { lease, token, .. } => {
                self.close(at, |bar| believed(bar, lease));
                let truth = self.find_grant_bar(lease, event.node.name(), token.get());
                let kind = BarKind::Believed {
                    token: token.get(),
                    lease: lease.clone(),
                    grant_bar: truth,
                };
                self.open_bar(lane, kind, at, None);
            }
            TraceKind::BeliefLost { lease, .. } => self.close(at, |bar| believed(bar, lease)),
            TraceKind::MajorityGained { value, n_locked, n_servers, .. } => {
                self.close(at, |bar| bar.lane == lane && is_majority(bar));
                let (value, n_locked, n_servers) = (value.clone(), *n_locked, *n_servers);
                let belief = Majority { value, n_locked, n_servers, index };
                self.open_bar(lane, BarKind::Majority { belief, false_from: None }, at, None);
            }
            TraceKind::MajorityMissed { .. } => {
                self.close(at, |bar| bar.lane == lane && is_majority(bar));
            }
            TraceKind::ClientPaused => self.open_bar(lane, BarKind::Paused, at, None),
            TraceKind::ClientResumed { .. } => {
                self.close(at, |bar| bar.lane == lane && bar.kind == BarKind::Paused);
            }
            _ => {}
        }
    }

    /// Marks where each client loses its majority. No server logs that, so this checks the snapshot
    /// after every event.
    fn observe_majorities(&mut self, index: usize, event: &TraceEvent, snapshot: &Snapshot) {
        for open in &self.open_bars {
            let bar = &mut self.bars[*open];
            if let BarKind::Majority { belief, false_from: false_from @ None } = &mut bar.kind
                && !snapshot.has_majority(belief, event.at_ms)
            {
                *false_from = Some(At::Event(index));
            }
        }
    }

    fn find_grant_bar(&self, lease: &NodeId, client: &str, granted: u64) -> Option<usize> {
        let lane = self.lanes.iter().position(|lane| lane == lease)?;
        self.bars.iter().rposition(|bar| {
            bar.lane == lane
                && matches!(&bar.kind, BarKind::Held { holder, token, .. }
                    if holder == client && *token == granted)
        })
    }

    fn observe_crash(&mut self, index: usize, lane: usize, event: &TraceEvent) {
        match &event.kind {
            TraceKind::Crashed { .. } => {
                self.open_bar(lane, BarKind::Down, At::Event(index), None);
            }
            TraceKind::Restarted { .. } => {
                let at = At::Event(index);
                self.close(at, |bar| bar.lane == lane && bar.kind == BarKind::Down);
            }
            _ => {}
        }
    }

    fn observe_lease(
        &mut self,
        index: usize,
        lane: usize,
        event: &TraceEvent,
        snapshot: &Snapshot,
    ) {
        let Some(object) = snapshot.object(&event.node) else { return };
        let State::Lease(lease) = &object.state else { return };
        let clock_offset_ms = object.host.clock_offset_ms;
        let is_open = |bar: &Bar| bar.lane == lane && matches!(bar.kind, BarKind::Held { .. });
        match &event.kind {
            TraceKind::LeaseGranted { holder, token, .. } => {
                self.close(At::Event(index), is_open);
                let (holder, token) = (holder.to_string(), token.get());
                let kind = BarKind::Held { holder, token, lease_name: None };
                let expires = At::Time(expiry_of(event, clock_offset_ms));
                self.open_bar(lane, kind, At::Event(index), Some(expires));
            }
            TraceKind::LeaseRenewed { .. } => {
                let expires = At::Time(expiry_of(event, clock_offset_ms));
                self.move_end(expires, is_open);
            }
            TraceKind::LeaseExpired { .. } => {
                let open = self.find_open(is_open);
                let end = match open.and_then(|open| self.bars[open].to) {
                    Some(At::Time(at_ms)) if at_ms <= event.at_ms => At::Time(at_ms),
                    _ => At::Event(index),
                };
                self.close(end, is_open);
            }
            TraceKind::LeaseReleased { .. } => self.close(At::Event(index), is_open),
            // A clock jump can end a lease now, but never retroactively.
            TraceKind::ClockSet { .. } => {
                self.move_end(At::Time(lease.expires_at_ms.max(event.at_ms)), is_open);
            }
            _ => {}
        }
    }

    /// Opens and closes in-doubt bars to match the participant's record.
    fn observe_account(&mut self, index: usize, lane: usize, event: &TraceEvent) {
        let Some(ObjectRecord::Account(record)) = &event.record else { return };
        let at = At::Event(index);
        let mut begun: Vec<BarKind> = record
            .in_doubt()
            .map(|(name, hold)| BarKind::InDoubt {
                transaction: name.to_string(),
                delta: hold.delta,
            })
            .collect();
        for open in self.open_bars.clone() {
            let bar = &self.bars[open];
            if bar.lane != lane || !matches!(bar.kind, BarKind::InDoubt { .. }) {
                continue;
            }
            match begun.iter().position(|kind| *kind == bar.kind) {
                Some(known) => drop(begun.remove(known)),
                None => self.close_bar(open, at),
            }
        }
        for kind in begun {
            self.open_bar(lane, kind, at, None);
        }
    }

    fn observe_transaction(&mut self, index: usize, lane: usize, event: &TraceEvent) {
        let next = match &event.kind {
            TraceKind::PreparingRecorded { .. } => Some(BarKind::Preparing),
            TraceKind::DecisionRecorded { decision, .. } => Some(BarKind::Decided(*decision)),
            TraceKind::TransactionDone { .. } => None,
            // This event answers every waiting client, whenever its request was sent.
            TraceKind::OutcomeTold { .. } => {
                let waits = |call: &&mut InFlightCall| call.lanes.1 == lane;
                self.calls.values_mut().filter(waits).for_each(|call| call.last = Some(index));
                return;
            }
            _ => return,
        };
        let is_phase = |kind: &BarKind| matches!(kind, BarKind::Preparing | BarKind::Decided(_));
        self.close(At::Event(index), |bar| bar.lane == lane && is_phase(&bar.kind));
        if let Some(kind) = next {
            self.open_bar(lane, kind, At::Event(index), None);
        }
    }

    fn move_end(&mut self, to: At, predicate: impl Fn(&Bar) -> bool) {
        if let Some(open) = self.find_open(predicate) {
            self.bars[open].to = Some(to);
        }
    }

    fn observe_message(&mut self, index: usize, lane: usize, event: &TraceEvent) {
        let Some(id) = event.request.clone() else { return };
        if self.observe_rpc(index, lane, event, &id) {
            return;
        }
        if let TraceKind::RequestSent { to, .. } = &event.kind {
            let to_lane = self.lane(to);
            self.enter(to_lane, index);
            let edge = self.push_edge((lane, At::Event(index)), to_lane, false, &id, index);
            let call =
                InFlightCall { lanes: (lane, to_lane), sent: index, ..InFlightCall::default() };
            let call = self.calls.entry(id).insert_entry(call).into_mut();
            call.pending.push_back(edge);
            return;
        }
        let Some(mut call) = self.calls.remove(&id) else { return };
        let is_over = match event.node {
            NodeId::Client(_) => self.client_side(index, event, &id, &mut call),
            _ => {
                self.object_side(index, event, &mut call);
                false
            }
        };
        if !is_over || !call.pending.is_empty() {
            self.calls.insert(id, call);
        }
    }

    /// Adds the edge of an untraced client's call, which first appears in the log on arrival.
    fn observe_untraced_call(
        &mut self,
        index: usize,
        lane: usize,
        event: &TraceEvent,
        snapshot: &Snapshot,
    ) {
        let Some(id) = &event.request else { return };
        let Some(sender) = snapshot.untraced_sender(id) else { return };
        if self.edges.iter().rev().take(RECENT_EDGES).any(|edge| edge.request == *id) {
            return;
        }
        let sender = self.lane(&sender);
        self.enter(sender, index);
        let edge = self.push_edge((sender, At::Event(index)), lane, false, id, index);
        let fate = match &event.kind {
            TraceKind::CallDisturbed { how, is_reply: false, .. } if how == "lost" => {
                EdgeStatus::Lost
            }
            TraceKind::CallDisturbed { is_reply: false, .. } => EdgeStatus::Failed,
            kind if rejection_outcome(kind).is_some() => EdgeStatus::Rejected,
            _ => EdgeStatus::Arrived,
        };
        self.end_edge(edge, At::Event(index), fate, index);
    }

    /// Updates the edges of an RPC between objects. Returns `false` if the event belongs to none.
    fn observe_rpc(
        &mut self,
        index: usize,
        lane: usize,
        event: &TraceEvent,
        id: &MessageId,
    ) -> bool {
        match &event.kind {
            TraceKind::MessageSent { to, reply_to, .. } => {
                let to_lane = self.lane(to);
                self.enter(to_lane, index);
                let edge = self.push_edge(
                    (lane, At::Event(index)),
                    to_lane,
                    reply_to.is_some(),
                    id,
                    index,
                );
                self.rpcs.add(id, edge, None);
            }
            TraceKind::MessageDuplicated { to, number } => {
                let to_lane = self.lane(to);
                let edge = self.push_edge((lane, At::Event(index)), to_lane, false, id, index);
                self.rpcs.add(id, edge, Some(*number));
            }
            TraceKind::MessageHeld { number, .. } => {
                if let Some(copy) = self.rpcs.numbered(id, *number) {
                    copy.number = Some(*number);
                    copy.is_held = true;
                    let edge = copy.edge;
                    self.edges[edge].status = EdgeStatus::Held;
                }
            }
            TraceKind::MessageReleased { number, .. } => {
                if let Some(copy) = self.rpcs.numbered(id, *number) {
                    copy.is_held = false;
                    let edge = copy.edge;
                    self.edges[edge].from.1 = At::Event(index);
                    self.edges[edge].status = EdgeStatus::Pending;
                    self.edges[edge].known_at = index;
                }
            }
            TraceKind::MessageDropped { number, .. } => {
                let edge = self.rpcs.numbered(id, *number).map(|copy| copy.edge);
                if let Some(edge) = edge {
                    self.end_edge(edge, At::Event(index), EdgeStatus::Lost, index);
                    self.rpcs.forget(id, edge);
                }
            }
            TraceKind::MessageFailed { .. } => {
                if let Some(edge) = self.rpcs.in_flight(id) {
                    self.end_edge(edge, At::Event(index), EdgeStatus::Failed, index);
                    self.rpcs.forget(id, edge);
                }
            }
            TraceKind::MessageDelivered { .. } => {
                if let Some(edge) = self.rpcs.in_flight(id) {
                    self.end_edge(edge, At::Event(index), EdgeStatus::Arrived, index);
                    self.rpcs.forget(id, edge);
                    self.rpcs.arrived = Some((id.clone(), edge));
                }
            }
            kind => {
                let Some((arrived, edge)) = &self.rpcs.arrived else { return false };
                if arrived != id {
                    return false;
                }
                if rejection_outcome(kind).is_some() {
                    self.edges[*edge].status = EdgeStatus::Rejected;
                }
            }
        }
        true
    }

    fn push_edge(
        &mut self,
        from: (usize, At),
        to_lane: usize,
        is_reply: bool,
        id: &MessageId,
        index: usize,
    ) -> usize {
        self.edges.push(Edge {
            from,
            to: (to_lane, None),
            status: EdgeStatus::Pending,
            is_reply,
            request: id.clone(),
            known_at: index,
        });
        self.edges.len() - 1
    }

    fn end_edge(&mut self, edge: usize, at: At, fate: EdgeStatus, index: usize) {
        let edge = &mut self.edges[edge];
        edge.to.1 = Some(at);
        edge.status = fate;
        edge.known_at = index;
    }

    fn object_side(&mut self, index: usize, event: &TraceEvent, call: &mut InFlightCall) {
        // The events of one delivery are adjacent, so a gap means that another copy has arrived.
        let is_next_delivery = call.last.is_none_or(|last| last + 1 != index);
        call.last = Some(index);
        if is_next_delivery && let Some(edge) = call.pending.pop_front() {
            call.current = Some(edge);
            self.end_edge(edge, At::Event(index), EdgeStatus::Arrived, index);
        }
        if let (Some(edge), true) = (call.current, rejection_outcome(&event.kind).is_some()) {
            self.edges[edge].status = EdgeStatus::Rejected;
        }
    }

    /// Handles a client's event for a request. Returns whether the call has ended.
    fn client_side(
        &mut self,
        index: usize,
        event: &TraceEvent,
        id: &MessageId,
        call: &mut InFlightCall,
    ) -> bool {
        let (client, object) = call.lanes;
        let between = At::Between(call.sent, index);
        let fate = match &event.kind {
            TraceKind::RequestDropped { .. } => {
                if let Some(edge) = call.pending.pop_front() {
                    self.end_edge(edge, At::Event(index), EdgeStatus::Lost, index);
                }
                return false;
            }
            TraceKind::RequestDuplicated { .. } => {
                let from = (client, At::Event(index));
                call.pending.push_back(self.push_edge(from, object, false, id, index));
                return false;
            }
            TraceKind::ReplyReceived { .. } => EdgeStatus::Arrived,
            TraceKind::ReplyDropped { .. } => EdgeStatus::Lost,
            TraceKind::ReplyFailed { .. } => EdgeStatus::Failed,
            _ => return false,
        };
        let Some(last) = call.last else {
            // The object logged nothing: the request either did not reach it or caused no event.
            let Some(edge) = call.pending.pop_front() else { return true };
            let arrived =
                if fate == EdgeStatus::Failed { EdgeStatus::Failed } else { EdgeStatus::Arrived };
            self.end_edge(edge, between, arrived, index);
            if fate != EdgeStatus::Failed {
                let reply = self.push_edge((object, between), client, true, id, index);
                self.end_edge(reply, At::Event(index), fate, index);
            }
            return true;
        };
        let reply = self.push_edge((object, At::Event(last)), client, true, id, index);
        self.end_edge(reply, At::Event(index), fate, index);
        true
    }
}

fn expiry_of(event: &TraceEvent, offset_ms: i64) -> u64 {
    let (TraceKind::LeaseGranted { expires_at_ms, .. }
    | TraceKind::LeaseRenewed { expires_at_ms, .. }) = &event.kind
    else {
        return event.at_ms;
    };
    expires_at_ms.saturating_add_signed(-offset_ms)
}

/// Whether the event only changes settings, such as rules or injected faults.
fn is_configuration(kind: &TraceKind) -> bool {
    matches!(
        kind,
        TraceKind::RulesChanged { .. }
            | TraceKind::ClockSet { .. }
            | TraceKind::FaultsSet { .. }
            | TraceKind::CrashArmed { .. }
            | TraceKind::AlarmSuppressed
            | TraceKind::AlarmResumed
            | TraceKind::DeliverySet { .. }
    )
}
