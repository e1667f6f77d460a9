//! Adapts the protocol's simulator for use in the browser.

use frontend_core::requests::exchange::Received;
use protocol::control::{Control, ControlReply, HoldTime, TimeHeld};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::rules::Preset;
use protocol::sim::{Ticket, World};
use protocol::trace::TraceEvent;
use script::driver::Answer;

use crate::client::api::ObjectStatus;
use crate::client::live::Simulator;

/// Creates an empty lab. New objects start with the preset's rules.
pub(crate) fn lab(now_ms: u64, preset: Preset) -> Box<dyn Simulator> {
    Box::new(World::new(now_ms, preset))
}

impl Simulator for World {
    fn advance_to(&mut self, now_ms: u64) {
        self.advance_to(now_ms);
    }

    fn next_event_ms(&self) -> Option<u64> {
        self.next_event_ms()
    }

    fn problem(&self, request: &Request) -> Option<String> {
        request.problem()
    }

    fn submit(&mut self, to: &NodeId, envelope: &Envelope, request: &Request) -> Ticket {
        self.submit(to, envelope, request.clone())
    }

    fn answer(&self, ticket: Ticket) -> Option<Answer> {
        self.answer(ticket)
    }

    fn control(&mut self, to: &NodeId, control: &Control) -> Result<ControlReply, String> {
        self.control(to, control.clone()).map_err(|rejection| rejection.0)
    }

    fn hold_time(&mut self, to: &NodeId, request: HoldTime) -> Result<TimeHeld, String> {
        self.hold_time(to, request).map_err(|rejection| rejection.0)
    }

    fn report(&mut self, events: Vec<TraceEvent>) {
        self.report(events);
    }

    fn capture(&self, answer: &Answer) -> Received {
        match answer {
            Answer::Reply { reply, .. } => {
                Received::Simulated(serde_json::to_string(reply).unwrap_or_default())
            }
            Answer::Unavailable(reason) => Received::Unavailable(reason.as_str().to_owned()),
        }
    }

    fn object_status(&self, node: &NodeId) -> ObjectStatus {
        ObjectStatus { id: None, alarm_at_ms: self.alarm_at_ms(node), memory: self.memory(node) }
    }

    fn log(&self) -> &[TraceEvent] {
        self.log()
    }
}
