//! What the space-time diagram shows, apart from where: lanes, edges and bars.
//!
//! Grown event by event beside the log, so that a live log of any length costs only its
//! new events. Edges are exact (see `protocol::trace`): a request ends at the first event
//! of its handling, a reply begins at the last. Messages between objects are [`letters`].

mod elections;
mod rpcs;
mod mark;
mod retries;

use std::collections::{BTreeMap, VecDeque};

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{MessageId, ObjectRecord, Remark, TraceEvent, TraceKind};

pub use mark::{At, Bar, BarKind, Chapter, Edge, Fate};
use retries::Retries;
use rpcs::Letters;

use super::client::Majority;
use super::lookup::position;
use super::object::State;
use super::rejection::refusal;
use super::snapshot::Snapshot;

fn is_majority(bar: &Bar) -> bool {
    matches!(bar.kind, BarKind::Majority { .. })
}

/// Events of one call stand together, so its line is among the latest.
const LATEST: usize = 16;

#[derive(Clone, Debug, Default)]
struct Flight {
    lanes: (usize, usize),
    sent: usize,
    pending: VecDeque<usize>,
    current: Option<usize>,
    last: Option<usize>,
}

/// Lanes, edges and bars of a log.
#[derive(Clone, Debug, Default)]
pub struct Tracks {
    /// Clients and objects in the order in which they appeared.
    pub lanes: Vec<NodeId>,
    /// For each lane the event with which it came into the story; settings do not count.
    pub entered_at: Vec<Option<usize>>,
    /// For each event its lane; `None` for the lab's own.
    pub lane_of: Vec<Option<usize>>,
    /// For each event the time, which never runs backwards.
    pub times_ms: Vec<u64>,
    /// For each event how often the same has been tried in vain before, with nothing else since.
    pub n_retries: Vec<u32>,
    /// Messages, in the order in which they left.
    pub edges: Vec<Edge>,
    /// Stretches, in the order in which they began.
    pub bars: Vec<Bar>,
    /// Steps and remarks.
    pub chapters: Vec<Chapter>,
    /// The first step or request: what was set up before is no part of the story.
    pub begun_at: Option<usize>,
    /// The indexes of the open bars, so that an event does not scan the whole history.
    open_bars: Vec<usize>,
    n_steps: usize,
    flights: BTreeMap<MessageId, Flight>,
    letters: Letters,
    retries: Retries,
}

impl Tracks {
    /// Takes the next event; `scene` is how things stand after it.
    pub fn observe(&mut self, index: usize, event: &TraceEvent, snapshot: &Snapshot) {
        let last_ms = self.times_ms.last().copied().unwrap_or(0);
        self.times_ms.push(event.at_ms.max(last_ms));
        self.n_retries.push(self.retries.count(event));
        if snapshot.has_begun() {
            self.begun_at.get_or_insert(index);
        }
        if event.node == NodeId::Lab {
            self.lane_of.push(None);
            let text = match event.kind.remark() {
                // A step by its number, as the page and the bar count them: its id is a word of
                // the script, and its title has no room here.
                Some(Remark::Step(_)) => {
                    self.n_steps += 1;
                    format!("step {}", self.n_steps)
                }
                Some(Remark::Text(text)) => text.to_owned(),
                Some(Remark::Variant(_)) | None => return,
            };
            self.chapters.push(Chapter { index, text });
            return;
        }
        let lane = self.lane(&event.node);
        self.lane_of.push(Some(lane));
        if !is_setting(&event.kind) {
            self.enter(lane, index);
        }
        self.observe_call(index, lane, event, snapshot);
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

    /// Where a belief stops being true: where the grant ended; at once when there is none.
    pub fn false_from(&self, bar: &Bar) -> Option<At> {
        let BarKind::Believed { truth, .. } = &bar.kind else { return None };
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

    /// The lanes from top to bottom: in the order in which they came into the story, a
    /// client before the object that it talks to. Who has not come yet has none.
    pub fn order(&self) -> Vec<usize> {
        let has_come = |lane: &usize| self.entered_at[*lane].is_some();
        let mut order: Vec<usize> = (0..self.lanes.len()).filter(has_come).collect();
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
    fn find_open(&self, which: impl Fn(&Bar) -> bool) -> Option<usize> {
        self.open_bars.iter().copied().rfind(|open| which(&self.bars[*open]))
    }

    fn close(&mut self, to: At, which: impl Fn(&Bar) -> bool) {
        if let Some(open) = self.find_open(which) {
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
        let believed = |bar: &Bar, of: &NodeId| {
            bar.lane == lane && matches!(&bar.kind, BarKind::Believed { lease, .. } if lease == of)
        };
        match &event.kind {
            TraceKind::BeliefGained { lease, token, .. } => {
                self.close(at, |bar| believed(bar, lease));
                let truth = self.truth_of(lease, event.node.name(), token.get());
                let kind = BarKind::Believed { token: token.get(), lease: lease.clone(), truth };
                self.open_bar(lane, kind, at, None);
            }
            TraceKind::BeliefLost { lease, .. } => self.close(at, |bar| believed(bar, lease)),
            TraceKind::MajorityGained { value, n_locked, n_servers, .. } => {
                self.close(at, |bar| bar.lane == lane && is_majority(bar));
                let (value, n_locked, n_servers) = (value.clone(), *n_locked, *n_servers);
                let belief = Majority { value, n_locked, n_servers };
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

    /// The servers do not say when a majority ends: whoever looks at all of them sees it.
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

    fn truth_of(&self, lease: &NodeId, client: &str, granted: u64) -> Option<usize> {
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
        let clock_offset_ms = object.condition.clock_offset_ms;
        let is_open = |bar: &Bar| bar.lane == lane && matches!(bar.kind, BarKind::Held { .. });
        match &event.kind {
            TraceKind::LeaseGranted { holder, token, .. } => {
                self.close(At::Event(index), is_open);
                let (holder, token) = (holder.to_string(), token.get());
                let kind = BarKind::Held { holder, token, of: None };
                let expires = At::Time(expiry_of(event, clock_offset_ms));
                self.open_bar(lane, kind, At::Event(index), Some(expires));
            }
            TraceKind::LeaseRenewed { .. } => {
                let expires = At::Time(expiry_of(event, clock_offset_ms));
                self.move_end(expires, is_open);
            }
            TraceKind::LeaseExpired { .. } => {
                let open = self.find_open(is_open);
                let promised = match open.and_then(|open| self.bars[open].to) {
                    Some(At::Time(at_ms)) if at_ms <= event.at_ms => At::Time(at_ms),
                    _ => At::Event(index),
                };
                self.close(promised, is_open);
            }
            TraceKind::LeaseReleased { .. } => self.close(At::Event(index), is_open),
            // A clock that jumps ends a lease now, never earlier: until now it was held.
            TraceKind::ClockSet { .. } => {
                self.move_end(At::Time(lease.expires_at_ms.max(event.at_ms)), is_open);
            }
            _ => {}
        }
    }

    /// An account is in doubt about what its record says, from one event to another.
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
            TraceKind::DecisionRecorded { decision, .. } => Some(BarKind::Telling(*decision)),
            TraceKind::TransactionDone { .. } => None,
            // Whoever waits is answered now, however long ago it asked.
            TraceKind::OutcomeTold { .. } => {
                let waits = |flight: &&mut Flight| flight.lanes.1 == lane;
                self.flights.values_mut().filter(waits).for_each(|one| one.last = Some(index));
                return;
            }
            _ => return,
        };
        let is_phase = |kind: &BarKind| matches!(kind, BarKind::Preparing | BarKind::Telling(_));
        self.close(At::Event(index), |bar| bar.lane == lane && is_phase(&bar.kind));
        if let Some(kind) = next {
            self.open_bar(lane, kind, At::Event(index), None);
        }
    }

    fn move_end(&mut self, to: At, which: impl Fn(&Bar) -> bool) {
        if let Some(open) = self.find_open(which) {
            self.bars[open].to = Some(to);
        }
    }

    fn observe_message(&mut self, index: usize, lane: usize, event: &TraceEvent) {
        let Some(id) = event.request.clone() else { return };
        if self.observe_letter(index, lane, event, &id) {
            return;
        }
        if let TraceKind::RequestSent { to, .. } = &event.kind {
            let to_lane = self.lane(to);
            self.enter(to_lane, index);
            let edge = self.push_edge((lane, At::Event(index)), to_lane, false, &id, index);
            let flight = Flight { lanes: (lane, to_lane), sent: index, ..Flight::default() };
            let flight = self.flights.entry(id).insert_entry(flight).into_mut();
            flight.pending.push_back(edge);
            return;
        }
        let Some(mut flight) = self.flights.remove(&id) else { return };
        let is_over = match event.node {
            NodeId::Client(_) => self.client_side(index, event, &id, &mut flight),
            _ => {
                self.object_side(index, event, &mut flight);
                false
            }
        };
        if !is_over || !flight.pending.is_empty() {
            self.flights.insert(id, flight);
        }
    }

    /// A call of a client that keeps no log is seen when it arrives.
    fn observe_call(&mut self, index: usize, lane: usize, event: &TraceEvent, snapshot: &Snapshot) {
        let Some(id) = &event.request else { return };
        let Some(sender) = snapshot.silent_sender(id) else { return };
        if self.edges.iter().rev().take(LATEST).any(|edge| edge.request == *id) {
            return;
        }
        let sender = self.lane(&sender);
        self.enter(sender, index);
        let edge = self.push_edge((sender, At::Event(index)), lane, false, id, index);
        let fate = match &event.kind {
            TraceKind::CallDisturbed { how, is_reply: false, .. } if how == "lost" => Fate::Lost,
            TraceKind::CallDisturbed { is_reply: false, .. } => Fate::Failed,
            kind if refusal(kind).is_some() => Fate::Refused,
            _ => Fate::Arrived,
        };
        self.end_edge(edge, At::Event(index), fate, index);
    }

    /// Takes an event about a message between objects; false if it is about something else.
    fn observe_letter(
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
                self.letters.add(id, edge, None);
            }
            TraceKind::MessageDuplicated { to, number } => {
                let to_lane = self.lane(to);
                let edge = self.push_edge((lane, At::Event(index)), to_lane, false, id, index);
                self.letters.add(id, edge, Some(*number));
            }
            TraceKind::MessageHeld { number, .. } => {
                if let Some(copy) = self.letters.numbered(id, *number) {
                    copy.number = Some(*number);
                    copy.is_held = true;
                    let edge = copy.edge;
                    self.edges[edge].fate = Fate::Held;
                }
            }
            TraceKind::MessageReleased { number, .. } => {
                if let Some(copy) = self.letters.numbered(id, *number) {
                    copy.is_held = false;
                    let edge = copy.edge;
                    self.edges[edge].from.1 = At::Event(index);
                    self.edges[edge].fate = Fate::Pending;
                    self.edges[edge].known_at = index;
                }
            }
            TraceKind::MessageDropped { number, .. } => {
                let edge = self.letters.numbered(id, *number).map(|copy| copy.edge);
                if let Some(edge) = edge {
                    self.end_edge(edge, At::Event(index), Fate::Lost, index);
                    self.letters.forget(id, edge);
                }
            }
            TraceKind::MessageFailed { .. } => {
                if let Some(edge) = self.letters.under_way(id) {
                    self.end_edge(edge, At::Event(index), Fate::Failed, index);
                    self.letters.forget(id, edge);
                }
            }
            TraceKind::MessageDelivered { .. } => {
                if let Some(edge) = self.letters.under_way(id) {
                    self.end_edge(edge, At::Event(index), Fate::Arrived, index);
                    self.letters.forget(id, edge);
                    self.letters.arrived = Some((id.clone(), edge));
                }
            }
            kind => {
                let Some((arrived, edge)) = &self.letters.arrived else { return false };
                if arrived != id {
                    return false;
                }
                if refusal(kind).is_some() {
                    self.edges[*edge].fate = Fate::Refused;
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
            fate: Fate::Pending,
            is_reply,
            request: id.clone(),
            known_at: index,
        });
        self.edges.len() - 1
    }

    fn end_edge(&mut self, edge: usize, at: At, fate: Fate, index: usize) {
        let edge = &mut self.edges[edge];
        edge.to.1 = Some(at);
        edge.fate = fate;
        edge.known_at = index;
    }

    fn object_side(&mut self, index: usize, event: &TraceEvent, flight: &mut Flight) {
        // Events of one handling stand together; a later one is the next delivery.
        let is_next_delivery = flight.last.is_none_or(|last| last + 1 != index);
        flight.last = Some(index);
        if is_next_delivery && let Some(edge) = flight.pending.pop_front() {
            flight.current = Some(edge);
            self.end_edge(edge, At::Event(index), Fate::Arrived, index);
        }
        if let (Some(edge), true) = (flight.current, refusal(&event.kind).is_some()) {
            self.edges[edge].fate = Fate::Refused;
        }
    }

    /// Returns whether the message is over.
    fn client_side(
        &mut self,
        index: usize,
        event: &TraceEvent,
        id: &MessageId,
        flight: &mut Flight,
    ) -> bool {
        let (client, object) = flight.lanes;
        let between = At::Between(flight.sent, index);
        let fate = match &event.kind {
            TraceKind::RequestDropped { .. } => {
                if let Some(edge) = flight.pending.pop_front() {
                    self.end_edge(edge, At::Event(index), Fate::Lost, index);
                }
                return false;
            }
            TraceKind::RequestDuplicated { .. } => {
                let from = (client, At::Event(index));
                flight.pending.push_back(self.push_edge(from, object, false, id, index));
                return false;
            }
            TraceKind::ReplyReceived { .. } => Fate::Arrived,
            TraceKind::ReplyDropped { .. } => Fate::Lost,
            TraceKind::ReplyFailed { .. } => Fate::Failed,
            _ => return false,
        };
        let Some(last) = flight.last else {
            // The object recorded nothing: it was not reached, or had nothing to say.
            let Some(edge) = flight.pending.pop_front() else { return true };
            let arrived = if fate == Fate::Failed { Fate::Failed } else { Fate::Arrived };
            self.end_edge(edge, between, arrived, index);
            if fate != Fate::Failed {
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

/// Whether a person only set something.
fn is_setting(kind: &TraceKind) -> bool {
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
