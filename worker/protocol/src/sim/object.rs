//! A simulated Durable Object: its storage and its host.
//!
//! Invariant: as in the Worker, a crash loses everything that is not on disk. The
//! [`World`](super::World) owns the clock and the network.

use std::any::Any;
use std::collections::{BTreeMap, BTreeSet};

use super::call::ResponseFaults;
use super::{Answer, Ticket};
use crate::control::{Control, ControlReply};
use crate::fence::outside::Memory;
use crate::held_time::{HoldTime, TimeHeld};
use crate::host::{
    self, Arrival, ControlRefused, Envelope, Host, HostRecord, Outgoing, Turn, Unavailable,
};
use crate::idempotency::Fingerprints;
use crate::ids::NodeId;
use crate::machine::Machine;
use crate::object::{ObjectType, Request};
use crate::rules::{Preset, Rules};
use crate::trace::{CrashPoint, DeliveryMode, MessageId, ObjectRecord, TraceEvent};

/// The output of a turn, for the world to apply.
#[derive(Default)]
pub(super) struct TurnResult {
    pub(super) events: Vec<TraceEvent>,
    pub(super) answer: Option<Answer>,
    pub(super) faults: ResponseFaults,
    /// Responses to earlier requests that were waiting.
    pub(super) answers: Vec<(Ticket, Answer)>,
    /// Set if a later turn will respond to the caller.
    pub(super) waits: Option<host::Ticket>,
    pub(super) deferred_ms: Option<u64>,
    pub(super) crashed: bool,
    /// Messages that left before the crash.
    pub(super) sent_before_crash: Vec<Outgoing>,
}

/// A simulated object with its state machine's type erased.
pub(super) trait SimObject: Any {
    /// Consumes a `delay` fault that matches the request, and returns the delay in ms.
    fn take_call_delay(
        &mut self,
        now_ms: u64,
        envelope: &Envelope,
        ticket: Ticket,
        request: &Request,
    ) -> Option<(u64, TurnResult)>;
    fn request(
        &mut self,
        now_ms: u64,
        envelope: &Envelope,
        ticket: Ticket,
        request: Request,
    ) -> TurnResult;
    fn deferred(&mut self, now_ms: u64, ticket: Ticket, stores: &mut Memory) -> TurnResult;
    /// When the next waiting caller times out.
    fn next_timeout_ms(&self) -> Option<u64>;
    /// Sends the timeout response to each caller whose deadline has passed.
    fn time_out_callers(&mut self, now_ms: u64) -> TurnResult;
    fn alarm(&mut self, now_ms: u64, ticket: Ticket) -> TurnResult;
    fn receive(&mut self, now_ms: u64, ticket: Ticket, arrival: Arrival) -> TurnResult;
    fn delivered(&mut self, id: u64);
    fn undelivered(&mut self, now_ms: u64, ticket: Ticket, id: u64, why: Unavailable)
    -> TurnResult;
    /// The messages that are due. Each is returned only once.
    fn take_ready(&mut self, now_ms: u64) -> Vec<Outgoing>;
    fn next_send_ms(&self) -> Option<u64>;
    fn outbox(&self) -> Vec<Outgoing>;
    fn set_delivery(&mut self, mode: DeliveryMode);
    fn control(
        &mut self,
        now_ms: u64,
        ticket: Ticket,
        control: Control,
    ) -> Result<(TurnResult, ControlReply), ControlRefused>;
    fn hold_time(
        &mut self,
        now_ms: u64,
        ticket: Ticket,
        request: HoldTime,
    ) -> Result<(TurnResult, TimeHeld), ControlRefused>;
    fn alarm_at_ms(&self) -> Option<u64>;
    fn memory(&self) -> serde_json::Value;
    fn record(&self) -> ObjectRecord;
}

/// An object's durable state and its running host.
#[derive(Clone)]
pub(super) struct Sim<M: Machine> {
    disk: (HostRecord<M::Rules>, Option<M::Record>),
    /// Persisted together with the record.
    fingerprints: Fingerprints,
    /// The entries evicted from the record, by key.
    archive: BTreeMap<String, String>,
    host: Host<M>,
    deferred: BTreeMap<Ticket, (Option<MessageId>, M::Input)>,
    /// The waiting callers and their deadlines.
    waiting: BTreeMap<host::Ticket, (Ticket, u64)>,
    /// The outbox IDs of the messages in flight.
    in_flight: BTreeSet<u64>,
    /// When the object last handled an input.
    last_active_ms: u64,
}

/// The idle time after which an object is evicted, in ms, as in the Workers runtime.
const EVICT_AFTER_MS: u64 = 10_000;

impl<M: ObjectType> Sim<M> {
    pub(super) fn new(node: NodeId, preset: Preset) -> Self {
        let record = HostRecord::new(M::Rules::of(preset), true);
        let host = Host::restore(node, record.clone(), None);
        Self {
            disk: (record, None),
            fingerprints: Fingerprints::new(),
            archive: BTreeMap::new(),
            host,
            deferred: BTreeMap::new(),
            waiting: BTreeMap::new(),
            in_flight: BTreeSet::new(),
            last_active_ms: 0,
        }
    }

    /// See [`World::stored_state`](super::World::stored_state).
    pub(super) fn stored_state(&self) -> String {
        format!("{:?}", (&self.disk.1, &self.fingerprints, &self.archive, self.host.held_at_ms()))
    }

    /// See [`World::storage`](super::World::storage).
    pub(super) fn storage(&self) -> serde_json::Value
    where
        M::Record: serde::Serialize,
    {
        serde_json::json!([self.disk.1, self.fingerprints, self.archive])
    }

    pub(super) fn set_storage(&mut self, storage: serde_json::Value) -> serde_json::Result<()>
    where
        M::Record: serde::de::DeserializeOwned,
    {
        (self.disk.1, self.fingerprints, self.archive) = serde_json::from_value(storage)?;
        self.restore();
        Ok(())
    }

    /// Replaces the host with one restored from disk.
    fn restore(&mut self) {
        let (record, machine) = self.disk.clone();
        self.host = Host::restore(self.host.node().clone(), record, machine)
            .with_fingerprints(self.fingerprints.clone())
            .with_held_time(self.host.held_at_ms());
    }

    /// Runs before each input. Simulates idle eviction, which keeps only the durable state and the
    /// saved in-flight state.
    fn wake(&mut self, now_ms: u64) {
        let is_idle =
            self.waiting.is_empty() && self.deferred.is_empty() && self.in_flight.is_empty();
        if is_idle && now_ms >= self.last_active_ms + EVICT_AFTER_MS {
            self.host.save_memory();
            self.disk.0 = self.host.record().clone();
            self.restore();
        }
        self.last_active_ms = now_ms;
    }

    /// Persists, crashes and responds, as the Worker's shell does.
    fn finish(&mut self, ticket: Ticket, request: Option<MessageId>, turn: Turn<M>) -> TurnResult {
        self.disk.0 = self.host.record().clone();
        if turn.loses_storage {
            self.archive.clear();
        }
        if turn.crash != Some(CrashPoint::BeforePersist) {
            self.disk.1 = turn.record.or(self.disk.1.take());
            self.fingerprints = self.host.machine().fingerprints().cloned().unwrap_or_default();
            self.archive.extend(turn.archived);
        }
        let mut result = TurnResult {
            events: turn.events,
            crashed: turn.crash.is_some(),
            sent_before_crash: turn.sent_before_crash,
            faults: ResponseFaults {
                then: turn.then,
                delay_ms: turn.reply_delay_ms,
                is_dropped: turn.loses_reply,
            },
            ..TurnResult::default()
        };
        let lamport = self.host.record().lamport;
        result.answer = match (turn.unavailable, turn.reply, turn.crash) {
            (Some(why), _, _) => Some(Answer::Unavailable(why)),
            (None, Some(reply), _) => Some(Answer::Reply { reply: M::reply(reply), lamport }),
            (None, None, Some(_)) => Some(Answer::Unavailable(Unavailable::Crashed)),
            (None, None, None) => None,
        };
        for (waiter, reply) in turn.answers {
            let Some((ticket, _)) = self.waiting.remove(&waiter) else { continue };
            let answer = Answer::Reply { reply: M::reply(reply), lamport };
            result.answers.push((ticket, answer));
        }
        result.waits = turn.waits;
        if let Some((delay_ms, input)) = turn.deferred {
            self.deferred.insert(ticket, (request, input));
            result.deferred_ms = Some(delay_ms);
        }
        if result.crashed {
            self.waiting.clear();
            self.in_flight.clear();
            // Memory is gone: what runs next is restored from disk.
            self.restore();
            self.deferred.clear();
        }
        result
    }
}

impl<M: ObjectType + 'static> SimObject for Sim<M> {
    fn take_call_delay(
        &mut self,
        now_ms: u64,
        envelope: &Envelope,
        ticket: Ticket,
        request: &Request,
    ) -> Option<(u64, TurnResult)> {
        let operation = request.operation().as_str();
        let (delay_ms, turn) = self.host.take_call_delay(now_ms, envelope, operation)?;
        Some((delay_ms, self.finish(ticket, None, turn)))
    }

    fn request(
        &mut self,
        now_ms: u64,
        envelope: &Envelope,
        ticket: Ticket,
        request: Request,
    ) -> TurnResult {
        let (operation, timeout_ms) = (request.operation().as_str(), request.response_timeout_ms());
        let Some(input) = M::input(request) else {
            let answer = Some(Answer::Unavailable(Unavailable::Unreachable));
            return TurnResult { answer, ..TurnResult::default() };
        };
        self.wake(now_ms);
        let archived = self.host.archive_key(&input).and_then(|key| self.archive.get(&key));
        if let Some(entry) = archived {
            self.host.load_archived(entry);
        }
        let turn = self.host.request(now_ms, envelope, operation, input);
        let result = self.finish(ticket, envelope.request.clone(), turn);
        if let Some(waiter) = result.waits {
            self.waiting.insert(waiter, (ticket, now_ms + timeout_ms));
        }
        result
    }

    fn next_timeout_ms(&self) -> Option<u64> {
        self.waiting.values().map(|(_, until_ms)| *until_ms).min()
    }

    fn time_out_callers(&mut self, now_ms: u64) -> TurnResult {
        let mut result = TurnResult::default();
        for (waiter, (ticket, until_ms)) in self.waiting.clone() {
            if until_ms > now_ms {
                continue;
            }
            self.waiting.remove(&waiter);
            self.last_active_ms = now_ms;
            let lamport = self.host.record().lamport;
            let reply = self.host.time_out(now_ms, waiter).map(M::reply);
            result.answers.extend(reply.map(|reply| (ticket, Answer::Reply { reply, lamport })));
        }
        result
    }

    fn deferred(&mut self, now_ms: u64, ticket: Ticket, stores: &mut Memory) -> TurnResult {
        let Some((request, mut input)) = self.deferred.remove(&ticket) else {
            return TurnResult::default();
        };
        let owner = self.host.node().to_string();
        let statement =
            M::store_query(&input).filter(|_| !self.host.machine().is_superseded(&input));
        let response = statement.map(|statement| stores.perform(&owner, statement));
        if let Some(response) = response {
            input = M::with_store_response(input, response);
        }
        let turn = self.host.deferred(now_ms, request.as_ref(), input);
        self.finish(ticket, request, turn)
    }

    fn alarm(&mut self, now_ms: u64, ticket: Ticket) -> TurnResult {
        self.wake(now_ms);
        let turn = self.host.alarm(now_ms, false);
        self.finish(ticket, None, turn)
    }

    fn receive(&mut self, now_ms: u64, ticket: Ticket, arrival: Arrival) -> TurnResult {
        self.wake(now_ms);
        let id = arrival.id.clone();
        let archived =
            self.host.message_archive_key(&arrival).and_then(|key| self.archive.get(&key));
        if let Some(entry) = archived {
            self.host.load_archived(entry);
        }
        let turn = self.host.receive(now_ms, arrival);
        let has_arrived = turn.crash == Some(CrashPoint::AfterSend);
        let mut result = self.finish(ticket, Some(id), turn);
        if has_arrived {
            result.answer = None;
        }
        result
    }

    fn delivered(&mut self, id: u64) {
        self.in_flight.remove(&id);
        self.host.delivered(id);
        self.disk.0 = self.host.record().clone();
    }

    fn undelivered(
        &mut self,
        now_ms: u64,
        ticket: Ticket,
        id: u64,
        why: Unavailable,
    ) -> TurnResult {
        self.in_flight.remove(&id);
        let turn = self.host.undelivered(now_ms, id, why);
        self.finish(ticket, None, turn)
    }

    fn take_ready(&mut self, now_ms: u64) -> Vec<Outgoing> {
        let mut ready = self.host.ready(now_ms);
        ready.retain(|message| self.in_flight.insert(message.id));
        ready
    }

    fn next_send_ms(&self) -> Option<u64> {
        let is_unsent = |message: &&Outgoing| !self.in_flight.contains(&message.id);
        let ready = self.host.ready(u64::MAX);
        ready.iter().filter(is_unsent).map(|message| message.due_ms).min()
    }

    fn outbox(&self) -> Vec<Outgoing> {
        self.host.record().outbox.clone()
    }

    fn set_delivery(&mut self, mode: DeliveryMode) {
        if mode != self.host.record().delivery {
            self.disk.0.delivery = mode;
            self.restore();
        }
    }

    fn control(
        &mut self,
        now_ms: u64,
        ticket: Ticket,
        control: Control,
    ) -> Result<(TurnResult, ControlReply), ControlRefused> {
        self.wake(now_ms);
        let (turn, reply) = self.host.control(now_ms, control)?;
        let mut result = self.finish(ticket, None, turn);
        result.answer = None;
        Ok((result, reply))
    }

    fn hold_time(
        &mut self,
        now_ms: u64,
        ticket: Ticket,
        request: HoldTime,
    ) -> Result<(TurnResult, TimeHeld), ControlRefused> {
        self.wake(now_ms);
        let (turn, reply) = self.host.hold_time(now_ms, request)?;
        Ok((self.finish(ticket, None, turn), reply))
    }

    fn memory(&self) -> serde_json::Value {
        serde_json::to_value(self.host.machine().memory()).unwrap_or_default()
    }

    fn alarm_at_ms(&self) -> Option<u64> {
        // A running object sends its messages without an alarm.
        if self.host.record().crashed {
            self.host.alarm_at_ms()
        } else {
            self.host.deadline_at_ms()
        }
    }

    fn record(&self) -> ObjectRecord {
        M::to_object_record(self.host.machine().record())
    }
}
