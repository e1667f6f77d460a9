//! One object of the simulated lab: its disk, and the host that runs on it.
//!
//! Invariant: what is not on the disk is gone after a crash, as in the Worker. That time
//! passes and messages travel is the world's matter.

use std::collections::{BTreeMap, BTreeSet};

use super::{Answer, Ticket};
use crate::control::{Control, ControlReply};
use crate::fence::outside::Memory;
use crate::host::{
    self, Arrival, ControlRefused, Envelope, Host, HostRecord, Outgoing, Turn, Unavailable,
};
use crate::idempotency::Fingerprints;
use crate::ids::NodeId;
use crate::machine::Machine;
use crate::object::{Addressed, Request};
use crate::rules::{Preset, Rules};
use crate::table::{Rows, TableSchema, Tabled};
use crate::trace::{CrashPoint, DeliveryMode, MessageId, ObjectRecord, TraceEvent};

/// What the world has to do after an object has worked.
#[derive(Default)]
pub(super) struct Done {
    pub(super) events: Vec<TraceEvent>,
    pub(super) answer: Option<Answer>,
    /// To requests that have waited.
    pub(super) answers: Vec<(Ticket, Answer)>,
    /// The caller is answered by a later turn.
    pub(super) waits: Option<host::Ticket>,
    pub(super) deferred_ms: Option<u64>,
    pub(super) crashed: bool,
    /// Messages that left before the crash.
    pub(super) parting: Vec<Outgoing>,
}

/// An object whose machine the world need not know.
pub(super) trait SimObject {
    fn request(
        &mut self,
        now_ms: u64,
        envelope: &Envelope,
        ticket: Ticket,
        request: Request,
    ) -> Done;
    fn deferred(&mut self, now_ms: u64, ticket: Ticket, stores: &mut Memory) -> Done;
    /// When a caller has waited for too long.
    fn gives_up_at_ms(&self) -> Option<u64>;
    /// Tells whoever has waited for too long how things stand.
    fn give_up(&mut self, now_ms: u64) -> Done;
    fn alarm(&mut self, now_ms: u64, ticket: Ticket) -> Done;
    fn receive(&mut self, now_ms: u64, ticket: Ticket, arrival: Arrival) -> Done;
    fn delivered(&mut self, id: u64);
    fn undelivered(&mut self, now_ms: u64, ticket: Ticket, id: u64, why: Unavailable) -> Done;
    /// What leaves now; each is given once.
    fn take_ready(&mut self, now_ms: u64) -> Vec<Outgoing>;
    fn leaves_at_ms(&self) -> Option<u64>;
    fn outbox(&self) -> Vec<Outgoing>;
    fn set_delivery(&mut self, mode: DeliveryMode);
    fn control(
        &mut self,
        now_ms: u64,
        ticket: Ticket,
        control: Control,
    ) -> Result<(Done, ControlReply), ControlRefused>;
    fn alarm_at_ms(&self) -> Option<u64>;
    fn memory(&self) -> serde_json::Value;
    fn record(&self) -> ObjectRecord;
    fn tables(&self) -> Vec<(&'static TableSchema, Rows)>;
}

/// One object: what is on disk, and the host that runs on it.
pub(super) struct Sim<M: Machine> {
    disk: (HostRecord<M::Rules>, Option<M::Record>),
    /// Persisted together with the record.
    fingerprints: Fingerprints,
    /// What has left the record, by its key.
    known: BTreeMap<String, String>,
    host: Host<M>,
    deferred: BTreeMap<Ticket, (Option<MessageId>, M::Input)>,
    /// Callers that wait, and until when.
    waiting: BTreeMap<host::Ticket, (Ticket, u64)>,
    /// Messages that have left and not arrived, by their numbers.
    leaving: BTreeSet<u64>,
    /// When it last did anything.
    awake_ms: u64,
}

/// Whoever does nothing for so long is put to sleep, in ms. The runtime does the same.
const SLEEPS_AFTER_MS: u64 = 10_000;

impl<M: Addressed> Sim<M> {
    pub(super) fn new(node: NodeId, preset: Preset) -> Self {
        let record = HostRecord::new(M::Rules::of(preset), true);
        let host = Host::restore(node, record.clone(), None);
        Self {
            disk: (record, None),
            fingerprints: Fingerprints::new(),
            known: BTreeMap::new(),
            host,
            deferred: BTreeMap::new(),
            waiting: BTreeMap::new(),
            leaving: BTreeSet::new(),
            awake_ms: 0,
        }
    }

    /// Replaces the host with one restored from disk.
    fn restore(&mut self) {
        let (record, machine) = self.disk.clone();
        self.host = Host::restore(self.host.node().clone(), record, machine)
            .with_fingerprints(self.fingerprints.clone());
    }

    /// Comes before whatever the object does. If it has slept it knows what is on its disk, and
    /// what it has remembered.
    fn wake(&mut self, now_ms: u64) {
        let is_idle =
            self.waiting.is_empty() && self.deferred.is_empty() && self.leaving.is_empty();
        if is_idle && now_ms >= self.awake_ms + SLEEPS_AFTER_MS {
            self.host.remember();
            self.disk.0 = self.host.record().clone();
            self.restore();
        }
        self.awake_ms = now_ms;
    }

    /// Writes down, crashes and answers, as the Worker's shell does.
    fn finish(&mut self, ticket: Ticket, request: Option<MessageId>, turn: Turn<M>) -> Done {
        self.disk.0 = self.host.record().clone();
        if turn.loses_storage {
            self.known.clear();
        }
        if turn.crash != Some(CrashPoint::BeforePersist) {
            self.disk.1 = turn.record.or(self.disk.1.take());
            self.fingerprints = self.host.machine().fingerprints().cloned().unwrap_or_default();
            self.known.extend(turn.kept);
        }
        let mut done = Done {
            events: turn.events,
            crashed: turn.crash.is_some(),
            parting: turn.parting,
            ..Done::default()
        };
        let lamport = self.host.record().lamport;
        let lost = turn.loses_reply.then_some(Unavailable::Lost);
        done.answer = match (turn.unavailable.or(lost), turn.reply, turn.crash) {
            (Some(why), _, _) => Some(Answer::Unavailable(why)),
            (None, Some(reply), _) => Some(Answer::Reply { reply: M::reply(reply), lamport }),
            (None, None, Some(_)) => Some(Answer::Unavailable(Unavailable::Crashed)),
            (None, None, None) => None,
        };
        for (waiter, reply) in turn.answers {
            let Some((ticket, _)) = self.waiting.remove(&waiter) else { continue };
            let answer = Answer::Reply { reply: M::reply(reply), lamport };
            done.answers.push((ticket, answer));
        }
        done.waits = turn.waits;
        if let Some((delay_ms, input)) = turn.deferred {
            self.deferred.insert(ticket, (request, input));
            done.deferred_ms = Some(delay_ms);
        }
        if done.crashed {
            let lost = std::mem::take(&mut self.waiting).into_values();
            let crashed = Answer::Unavailable(Unavailable::Crashed);
            done.answers.extend(lost.map(|(ticket, _)| (ticket, crashed.clone())));
            self.leaving.clear();
            // Memory is gone: what runs next is restored from disk.
            self.restore();
            self.deferred.clear();
        }
        done
    }
}

impl<M: Addressed> SimObject for Sim<M> {
    fn request(
        &mut self,
        now_ms: u64,
        envelope: &Envelope,
        ticket: Ticket,
        request: Request,
    ) -> Done {
        let (operation, patience_ms) = (request.operation().as_str(), request.patience_ms());
        let Some(input) = M::input(request) else {
            let answer = Some(Answer::Unavailable(Unavailable::Unreachable));
            return Done { answer, ..Done::default() };
        };
        self.wake(now_ms);
        let known = self.host.asks_for(&input).and_then(|key| self.known.get(&key));
        if let Some(entry) = known {
            self.host.fetch(entry);
        }
        let turn = self.host.request(now_ms, envelope, operation, input);
        let done = self.finish(ticket, envelope.request.clone(), turn);
        if let Some(waiter) = done.waits {
            self.waiting.insert(waiter, (ticket, now_ms + patience_ms));
        }
        done
    }

    fn gives_up_at_ms(&self) -> Option<u64> {
        self.waiting.values().map(|(_, until_ms)| *until_ms).min()
    }

    fn give_up(&mut self, now_ms: u64) -> Done {
        let mut done = Done::default();
        for (waiter, (ticket, until_ms)) in self.waiting.clone() {
            if until_ms > now_ms {
                continue;
            }
            self.waiting.remove(&waiter);
            self.awake_ms = now_ms;
            let lamport = self.host.record().lamport;
            let reply = self.host.give_up(now_ms, waiter).map(M::reply);
            done.answers.extend(reply.map(|reply| (ticket, Answer::Reply { reply, lamport })));
        }
        done
    }

    fn deferred(&mut self, now_ms: u64, ticket: Ticket, stores: &mut Memory) -> Done {
        let Some((request, mut input)) = self.deferred.remove(&ticket) else {
            return Done::default();
        };
        let owner = self.host.node().to_string();
        let statement =
            M::asks_store(&input).filter(|_| !self.host.machine().is_superseded(&input));
        let said = statement.map(|statement| stores.perform(&owner, statement));
        if let Some(said) = said {
            input = M::hears_store(input, said);
        }
        let turn = self.host.deferred(now_ms, request.as_ref(), input);
        self.finish(ticket, request, turn)
    }

    fn alarm(&mut self, now_ms: u64, ticket: Ticket) -> Done {
        self.wake(now_ms);
        let turn = self.host.alarm(now_ms, false);
        self.finish(ticket, None, turn)
    }

    fn receive(&mut self, now_ms: u64, ticket: Ticket, arrival: Arrival) -> Done {
        self.wake(now_ms);
        let id = arrival.id.clone();
        let known = self.host.asks_for_message(&arrival).and_then(|key| self.known.get(&key));
        if let Some(entry) = known {
            self.host.fetch(entry);
        }
        let turn = self.host.receive(now_ms, arrival);
        let has_arrived = turn.crash == Some(CrashPoint::AfterSend);
        let mut done = self.finish(ticket, Some(id), turn);
        if has_arrived {
            done.answer = None;
        }
        done
    }

    fn delivered(&mut self, id: u64) {
        self.leaving.remove(&id);
        self.host.delivered(id);
        self.disk.0 = self.host.record().clone();
    }

    fn undelivered(&mut self, now_ms: u64, ticket: Ticket, id: u64, why: Unavailable) -> Done {
        self.leaving.remove(&id);
        let turn = self.host.undelivered(now_ms, id, why);
        self.finish(ticket, None, turn)
    }

    fn take_ready(&mut self, now_ms: u64) -> Vec<Outgoing> {
        let mut ready = self.host.ready(now_ms);
        ready.retain(|message| self.leaving.insert(message.id));
        ready
    }

    fn leaves_at_ms(&self) -> Option<u64> {
        let waits = |message: &&Outgoing| !self.leaving.contains(&message.id);
        let ready = self.host.ready(u64::MAX);
        ready.iter().filter(waits).map(|message| message.due_ms).min()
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
    ) -> Result<(Done, ControlReply), ControlRefused> {
        self.wake(now_ms);
        let (turn, reply) = self.host.control(now_ms, control)?;
        let mut done = self.finish(ticket, None, turn);
        done.answer = None;
        Ok((done, reply))
    }

    fn memory(&self) -> serde_json::Value {
        serde_json::to_value(self.host.machine().memory()).unwrap_or_default()
    }

    fn alarm_at_ms(&self) -> Option<u64> {
        // A running object's messages leave without an alarm.
        if self.host.record().crashed {
            self.host.alarm_at_ms()
        } else {
            self.host.deadline_at_ms()
        }
    }

    fn record(&self) -> ObjectRecord {
        M::traced(self.host.machine().record())
    }

    fn tables(&self) -> Vec<(&'static TableSchema, Rows)> {
        let rows = self.disk.1.as_ref().map(Tabled::to_rows).unwrap_or_default();
        M::Record::SCHEMA.iter().zip(rows).collect()
    }
}
