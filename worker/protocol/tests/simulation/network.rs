//! The simulation harness: a network that drops, delays and duplicates messages, and a fault
//! injector that crashes objects, skews clocks and suppresses alarms. One seed determines the run.

use protocol::control::{Alarm, AlarmAction, Clock, Control, Crash, Fault, FaultAction};
use protocol::host::Envelope;
use protocol::ids::{Label, NodeId, ObjectKind};
use protocol::object::Request;
use protocol::rules::Preset;
use protocol::sim::{Answer, Ticket, World};
use protocol::trace::{CrashPoint, Storage, TraceEvent};

use super::draw::Rng;

/// A simulated client.
pub trait Actor {
    /// The client's name in the log.
    fn name(&self) -> &str;
    /// Returns the request to send now, if any, and its destination.
    fn next_request(&mut self, now_ms: u64, rng: &mut Rng) -> Option<(NodeId, Request)>;
    /// Handles the response to one of this client's requests, which may not be the latest.
    fn handle_response(&mut self, node: &NodeId, request: &Request, response: &Answer);
}

/// A request that is in transit, or delivered and not yet answered.
#[derive(Clone)]
struct InFlight {
    at_ms: u64,
    actor: usize,
    node: NodeId,
    request: Request,
    envelope: Envelope,
    ticket: Option<Ticket>,
}

/// The simulated objects, their clients and the network between them.
pub struct Lab {
    pub world: World,
    pub rng: Rng,
    actors: Vec<Box<dyn Actor>>,
    objects: Vec<NodeId>,
    in_flight: Vec<InFlight>,
    n_sent: u64,
}

impl Lab {
    pub fn new(seed: u64, preset: Preset, actors: Vec<Box<dyn Actor>>, objects: &[&str]) -> Self {
        let node = |text: &&str| NodeId::try_from((*text).to_owned()).expect("a node");
        Self {
            world: World::new(1_000_000, preset),
            rng: Rng::new(seed),
            actors,
            objects: objects.iter().map(node).collect(),
            in_flight: Vec::new(),
            n_sent: 0,
        }
    }

    /// Runs `n_turns` turns, injecting faults at random.
    pub fn run(&mut self, n_turns: u64) {
        for _ in 0..n_turns {
            if self.rng.chance(3) {
                self.inject_fault();
            }
            self.turn();
        }
    }

    /// Restarts the objects, resets their clocks, resumes their alarms and runs `n_turns` turns.
    pub fn heal(&mut self, n_turns: u64) {
        for node in self.objects.clone() {
            let offset_ms = 0.try_into().expect("no offset");
            let action = AlarmAction::Resume;
            for control in [
                Control::Restart,
                Control::Clock(Clock { offset_ms }),
                Control::Alarm(Alarm { action }),
            ] {
                self.world.control(&node, control).expect("a valid control request");
            }
        }
        for turn in 0..n_turns {
            // A crash that was armed earlier may trigger only now and keep its object down.
            if turn % 100 == 99 {
                for node in self.objects.clone() {
                    self.world.control(&node, Control::Restart).expect("a valid control request");
                }
            }
            self.turn();
        }
    }

    fn turn(&mut self) {
        let actor = self.rng.below(self.actors.len() as u64) as usize;
        let now_ms = self.world.now_ms();
        if let Some((node, request)) = self.actors[actor].next_request(now_ms, &mut self.rng) {
            self.send(actor, node, request);
        }
        let is_long = self.rng.chance(4);
        let ms = 1 + self.rng.below(if is_long { 600 } else { 30 });
        self.advance_to(now_ms + ms);
    }

    fn send(&mut self, actor: usize, node: NodeId, request: Request) {
        self.n_sent += 1;
        let from = Label::try_from(self.actors[actor].name()).expect("a name");
        let id = Label::try_from(format!("{from}.{}", self.n_sent)).expect("an id");
        let now_ms = self.world.now_ms();
        self.world.report(vec![TraceEvent {
            seq: 0,
            at_ms: now_ms,
            node: NodeId::Client(from.clone()),
            lamport: 0,
            local_seq: self.n_sent,
            request: Some(id.clone()),
            kind: request.sent_to(node.clone()),
            decided_by: None,
            record: None,
            changes: None,
        }]);
        let envelope = Envelope { request: Some(id), from: Some(from), ..Envelope::default() };
        let n_copies = match self.rng.below(100) {
            0..6 => 0,
            6..14 => 2,
            _ => 1,
        };
        for _ in 0..n_copies {
            let is_slow = self.rng.chance(10);
            let at_ms = now_ms + self.rng.below(if is_slow { 2_000 } else { 20 });
            let (node, request, envelope) = (node.clone(), request.clone(), envelope.clone());
            self.in_flight.push(InFlight { at_ms, actor, node, request, envelope, ticket: None });
        }
    }

    /// Advances time, delivers due requests in order, and delivers or drops their responses.
    fn advance_to(&mut self, until_ms: u64) {
        self.in_flight.sort_by_key(|message| message.at_ms);
        let mut waiting = Vec::new();
        for mut message in std::mem::take(&mut self.in_flight) {
            if message.ticket.is_none() && message.at_ms <= until_ms {
                self.world.advance_to(message.at_ms);
                let InFlight { node, envelope, request, .. } = &message;
                message.ticket = Some(self.world.submit(node, envelope, request.clone()));
            }
            waiting.push(message);
        }
        self.world.advance_to(until_ms);
        for message in waiting {
            let response = message.ticket.and_then(|ticket| self.world.answer(ticket));
            match response {
                None => self.in_flight.push(message),
                Some(_) if self.rng.chance(8) => {}
                Some(response) => {
                    self.actors[message.actor].handle_response(
                        &message.node,
                        &message.request,
                        &response,
                    );
                }
            }
        }
    }

    fn inject_fault(&mut self) {
        let node = self.objects[self.rng.below(self.objects.len() as u64) as usize].clone();
        let can_lose_storage =
            matches!(node.object_kind(), Some(ObjectKind::Lease | ObjectKind::Resource));
        let control = match self.rng.below(7) {
            6 if can_lose_storage => {
                let mut crash = Crash::new(CrashPoint::Now, false);
                crash.storage = Some(Storage::Lost);
                Control::Crash(crash)
            }
            5 if node.object_kind() != Some(ObjectKind::Lease) => Control::Faults(vec![Fault {
                message: "*".to_owned(),
                from: None,
                to: None,
                reply: false,
                action: FaultAction::SlowStore,
                delay_ms: Some(500),
                times: Some(1),
                then: None,
            }]),
            0 | 1 => {
                let at = CrashPoint::ALL[self.rng.below(4) as usize];
                Control::Crash(Crash::new(at, self.rng.chance(20)))
            }
            2 => Control::Restart,
            3 => {
                let offset_ms = self.rng.below(4_000) as i64 - 2_000;
                let offset_ms = offset_ms.try_into().expect("a small offset");
                Control::Clock(Clock { offset_ms })
            }
            _ => {
                let suppress = self.rng.chance(50);
                let action = if suppress { AlarmAction::Suppress } else { AlarmAction::Resume };
                Control::Alarm(Alarm { action })
            }
        };
        self.world.control(&node, control).expect("a valid control request");
    }
}
