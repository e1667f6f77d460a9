//! A deterministic lab: the same hosts and machines, with time as an argument.
//!
//! The [`World`] does what the Worker does (first contact, writing down, crashing, ringing
//! alarms, sequencing the log) without a runtime. The page uses it when there is no server,
//! and says SIMULATED; the golden tests replay every lesson script in it.
//!
//! Invariant: the same calls give the same log. It has no randomness of its own: whoever
//! wants a random schedule draws it outside and calls in.

use std::collections::BTreeMap;

use crate::control::{Control, ControlReply, Delivery};
use crate::fence::outside::Memory;
use crate::host::{ControlRefused, Envelope, Outgoing, Unavailable};
use crate::ids::NodeId;
use crate::object::{Reply, Request, with_machine};
use crate::rules::Preset;
use crate::table::{Rows, TableSchema};
use crate::trace::{DeliveryMode, ObjectRecord, TraceEvent, TraceKind};

mod object;
#[cfg(test)]
mod retry_tests;
#[cfg(test)]
mod tests;

use object::{Done, Sim, SimObject};

/// How long a message between two objects is under way, in ms.
pub const LATENCY_MS: u64 = 5;

/// Names a request that was submitted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ticket(u64);

/// What a client gets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The object answered.
    Reply {
        /// The answer.
        reply: Reply,
        /// The object's Lamport clock when it answered.
        lamport: u64,
    },
    /// No answer will come.
    Unavailable(Unavailable),
}

/// A lab in memory.
pub struct World {
    now_ms: u64,
    preset: Preset,
    objects: BTreeMap<NodeId, Box<dyn SimObject>>,
    log: Vec<TraceEvent>,
    seen: BTreeMap<NodeId, u64>,
    /// As they were reported.
    remarks: Vec<TraceEvent>,
    lab_lamport: u64,
    answers: BTreeMap<Ticket, Answer>,
    pending: Vec<Pending>,
    transit: Vec<Transit>,
    delivery: DeliveryMode,
    n_tickets: u64,
    /// Returns the latency of the next message between objects.
    latency_ms: Box<dyn FnMut() -> u64>,
    /// What is not in the lab's own objects.
    stores: Memory,
}

/// A message between two objects that has left and not arrived.
struct Transit {
    at_ms: u64,
    from: NodeId,
    message: Outgoing,
}

/// The second half of a step that is still under way.
struct Pending {
    at_ms: u64,
    ticket: Ticket,
    node: NodeId,
}

impl World {
    /// An empty lab at this time; new objects start with the preset's rules.
    pub fn new(start_ms: u64, preset: Preset) -> Self {
        let mut world = Self {
            now_ms: start_ms,
            preset,
            objects: BTreeMap::new(),
            log: Vec::new(),
            seen: BTreeMap::new(),
            remarks: Vec::new(),
            lab_lamport: 0,
            answers: BTreeMap::new(),
            pending: Vec::new(),
            transit: Vec::new(),
            delivery: DeliveryMode::Auto,
            n_tickets: 0,
            latency_ms: Box::new(|| LATENCY_MS),
            stores: Memory::default(),
        };
        world.note(start_ms, TraceKind::LabCreated);
        world
    }

    /// Calls `latency_ms` for each message between objects, instead of using [`LATENCY_MS`].
    /// Messages with different latencies can arrive out of order.
    pub fn set_latency(&mut self, latency_ms: impl FnMut() -> u64 + 'static) {
        self.latency_ms = Box::new(latency_ms);
    }

    /// The time, in ms since 1970.
    pub fn now_ms(&self) -> u64 {
        self.now_ms
    }

    /// The log so far; `seq` runs from 1 without gaps.
    pub fn log(&self) -> &[TraceEvent] {
        &self.log
    }

    /// Delivers a request to its object, which is created when it is new. `node` must be
    /// an object of the request's kind, and the request make sense; for any other the answer
    /// is `unreachable`.
    pub fn submit(&mut self, node: &NodeId, envelope: &Envelope, request: Request) -> Ticket {
        let ticket = self.new_ticket();
        if node.object_kind() != Some(request.kind()) || request.problem().is_some() {
            self.answers.insert(ticket, Answer::Unavailable(Unavailable::Unreachable));
            return ticket;
        }
        // Remarks come before all that they are about, and so before a new object.
        let remarks = envelope.events.iter().take_while(|event| event.node == NodeId::Lab);
        self.report(remarks.cloned().collect());
        self.add_object(node);
        let now_ms = self.now_ms;
        let Some(object) = self.objects.get_mut(node) else { return ticket };
        let done = object.request(now_ms, envelope, ticket, request);
        // An object that was not reached cannot forward what its client has to tell.
        if !matches!(
            done.answer,
            Some(Answer::Unavailable(Unavailable::Down | Unavailable::Unreachable))
        ) {
            self.report(envelope.events.clone());
        }
        self.carry_out(node, ticket, done);
        ticket
    }

    /// The answer to a request; `None` while the object is still at work on it.
    pub fn answer(&self, ticket: Ticket) -> Option<Answer> {
        self.answers.get(&ticket).cloned()
    }

    /// A person's act on an object, or on the network of the whole lab.
    pub fn control(
        &mut self,
        node: &NodeId,
        control: Control,
    ) -> Result<ControlReply, ControlRefused> {
        if let (NodeId::Lab, Control::Delivery(Delivery { mode })) = (node, &control) {
            self.set_delivery(*mode);
            return Ok(ControlReply::DeliverySet { mode: *mode });
        }
        // As on a server, no object comes to be for an act that makes no sense.
        if let Some(problem) = node.object_kind().and_then(|kind| control.problem(kind)) {
            return Err(ControlRefused(problem));
        }
        self.add_object(node);
        let now_ms = self.now_ms;
        let Some(object) = self.objects.get_mut(node) else {
            return Err(ControlRefused(format!("{node} is not an object in this lab")));
        };
        let ticket = Ticket(self.n_tickets + 1);
        let heals = control.heals();
        let (done, reply) = object.control(now_ms, ticket, control)?;
        self.n_tickets += 1;
        for half in self.pending.iter_mut().filter(|half| heals && half.node == *node) {
            half.at_ms = now_ms;
        }
        self.carry_out(node, ticket, done);
        Ok(reply)
    }

    /// How messages between objects leave, in this lab's objects and in new ones.
    pub fn set_delivery(&mut self, mode: DeliveryMode) {
        self.delivery = mode;
        for node in self.objects.keys().cloned().collect::<Vec<_>>() {
            // Setting it is never refused.
            let _ = self.control(&node, Control::Delivery(Delivery { mode }));
        }
    }

    /// The messages that wait at an object.
    pub fn outbox(&self, node: &NodeId) -> Vec<Outgoing> {
        self.objects.get(node).map(|object| object.outbox()).unwrap_or_default()
    }

    /// Sequences events of clients, each once however often it is reported.
    pub fn report(&mut self, events: Vec<TraceEvent>) {
        for mut event in events {
            if event.node == NodeId::Lab {
                if !self.remarks.contains(&event) {
                    self.note(event.at_ms, event.kind.clone());
                    self.remarks.push(event);
                }
                continue;
            }
            let newest = self.seen.entry(event.node.clone()).or_default();
            if event.local_seq <= *newest {
                continue;
            }
            *newest = event.local_seq;
            event.seq = self.log.len() as u64 + 1;
            self.log.push(event);
        }
    }

    /// When something is due: an alarm, the second half of a step, a message.
    pub fn next_event_ms(&self) -> Option<u64> {
        let alarms = self.objects.values().filter_map(|object| object.alarm_at_ms());
        let halves = self.pending.iter().map(|pending| pending.at_ms);
        let arrivals = self.transit.iter().map(|transit| transit.at_ms);
        let leaving = self.objects.values().filter_map(|object| object.leaves_at_ms());
        let given_up = self.objects.values().filter_map(|object| object.gives_up_at_ms());
        alarms.chain(halves).chain(arrivals).chain(leaving).chain(given_up).min()
    }

    /// Lets time pass and does what falls due, in order.
    pub fn advance(&mut self, ms: u64) {
        self.advance_to(self.now_ms + ms);
    }

    /// Lets time pass until then and does what falls due, in order.
    pub fn advance_to(&mut self, until_ms: u64) {
        while let Some(due_ms) = self.next_event_ms().filter(|due_ms| *due_ms <= until_ms) {
            self.now_ms = self.now_ms.max(due_ms);
            let has_left = self.let_leave();
            let has_worked = has_left
                || self.arrive()
                || self.run_pending()
                || self.give_up()
                || self.ring_alarm();
            if !has_worked {
                break;
            }
        }
        self.now_ms = self.now_ms.max(until_ms);
    }

    /// The object's durable record; `None` for an object that does not exist.
    pub fn record(&self, node: &NodeId) -> Option<ObjectRecord> {
        self.objects.get(node).map(|object| object.record())
    }

    /// When the object's alarm fires, if one is set.
    pub fn alarm_at_ms(&self, node: &NodeId) -> Option<u64> {
        self.objects.get(node)?.alarm_at_ms()
    }

    /// The object's in-flight state, which a crash discards.
    pub fn memory(&self, node: &NodeId) -> serde_json::Value {
        self.objects.get(node).map(|object| object.memory()).unwrap_or_default()
    }

    /// The object's tables as they are on disk.
    pub fn tables(&self, node: &NodeId) -> Vec<(&'static TableSchema, Rows)> {
        self.objects.get(node).map(|object| object.tables()).unwrap_or_default()
    }

    fn note(&mut self, at_ms: u64, kind: TraceKind) {
        self.lab_lamport += 1;
        self.log.push(TraceEvent {
            seq: self.log.len() as u64 + 1,
            at_ms,
            node: NodeId::Lab,
            lamport: self.lab_lamport,
            local_seq: self.lab_lamport,
            request: None,
            kind,
            decided_by: None,
            record: None,
            changes: None,
        });
    }

    fn add_object(&mut self, node: &NodeId) {
        let NodeId::Object(kind, name) = node else { return };
        if self.objects.contains_key(node) {
            return;
        }
        let mut object: Box<dyn SimObject> =
            with_machine!(*kind, M => Box::new(Sim::<M>::new(node.clone(), self.preset)));
        object.set_delivery(self.delivery);
        self.objects.insert(node.clone(), object);
        self.note(
            self.now_ms,
            TraceKind::ObjectAdded { object_kind: *kind, name: name.to_string() },
        );
    }

    fn carry_out(&mut self, node: &NodeId, ticket: Ticket, done: Done) {
        self.report(done.events);
        if let Some(answer) = done.answer {
            self.answers.insert(ticket, answer);
        }
        self.answers.extend(done.answers);
        for message in done.parting {
            let at_ms = self.now_ms + (self.latency_ms)();
            self.transit.push(Transit { at_ms, from: node.clone(), message });
        }
        if let Some(delay_ms) = done.deferred_ms {
            let at_ms = self.now_ms + delay_ms;
            self.pending.push(Pending { at_ms, ticket, node: node.clone() });
        }
        if done.crashed {
            let (lost, kept) = std::mem::take(&mut self.pending)
                .into_iter()
                .partition(|pending: &Pending| pending.node == *node);
            self.pending = kept;
            for Pending { ticket, .. } in lost {
                self.answers.insert(ticket, Answer::Unavailable(Unavailable::Crashed));
            }
        }
    }

    fn new_ticket(&mut self) -> Ticket {
        self.n_tickets += 1;
        Ticket(self.n_tickets)
    }

    /// What is ready leaves its outbox. Whether anything did.
    fn let_leave(&mut self) -> bool {
        let (now_ms, n_before) = (self.now_ms, self.transit.len());
        for (node, object) in &mut self.objects {
            for message in object.take_ready(now_ms) {
                let at_ms = now_ms + (self.latency_ms)();
                self.transit.push(Transit { at_ms, from: node.clone(), message });
            }
        }
        self.transit.len() > n_before
    }

    /// The next message that is due arrives. Whether there was one.
    fn arrive(&mut self) -> bool {
        let now_ms = self.now_ms;
        let Some(index) = self.transit.iter().position(|transit| transit.at_ms <= now_ms) else {
            return false;
        };
        let Transit { from, message, .. } = self.transit.remove(index);
        self.add_object(&message.to);
        let ticket = self.new_ticket();
        let Some(object) = self.objects.get_mut(&message.to) else { return true };
        let done = object.receive(now_ms, ticket, message.arrival(&from));
        let failed = match done.answer {
            Some(Answer::Unavailable(why)) => Some(why),
            Some(Answer::Reply { .. }) | None => None,
        };
        self.carry_out(&message.to, ticket, Done { answer: None, ..done });
        let ticket = self.new_ticket();
        let Some(sender) = self.objects.get_mut(&from) else { return true };
        match failed {
            None => sender.delivered(message.id),
            Some(why) => {
                let done = sender.undelivered(now_ms, ticket, message.id, why);
                self.carry_out(&from, ticket, done);
            }
        }
        true
    }

    fn run_pending(&mut self) -> bool {
        let due = |pending: &Pending| pending.at_ms <= self.now_ms;
        let Some(index) = self.pending.iter().position(due) else { return false };
        let Pending { ticket, node, .. } = self.pending.remove(index);
        let now_ms = self.now_ms;
        let Some(object) = self.objects.get_mut(&node) else { return false };
        let done = object.deferred(now_ms, ticket, &mut self.stores);
        self.carry_out(&node, ticket, done);
        true
    }

    /// Callers who have waited for too long are told so. Whether there were any.
    fn give_up(&mut self) -> bool {
        let now_ms = self.now_ms;
        let mut is_due = false;
        for object in self.objects.values_mut() {
            if object.gives_up_at_ms().is_some_and(|at_ms| at_ms <= now_ms) {
                is_due = true;
                self.answers.extend(object.give_up(now_ms).answers);
            }
        }
        is_due
    }

    fn ring_alarm(&mut self) -> bool {
        let now_ms = self.now_ms;
        let due = |object: &dyn SimObject| object.alarm_at_ms().is_some_and(|at| at <= now_ms);
        let found = self.objects.iter_mut().find(|(_, object)| due(object.as_ref()));
        let Some((node, object)) = found else { return false };
        let node = node.clone();
        self.n_tickets += 1;
        let ticket = Ticket(self.n_tickets);
        let done = object.alarm(now_ms, ticket);
        // An alarm that leaves itself due would ring for ever.
        let progressed = !due(object.as_ref());
        self.carry_out(&node, ticket, done);
        progressed
    }
}
