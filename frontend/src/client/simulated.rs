//! The lab in the page: the machines that the objects are made of, for when there is no server.
//!
//! Only the whole program has it: the first page's hands over when it needs the machines.

use lessons::driver::Answer;
use protocol::control::{Control, ControlReply};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::rules::Preset;
use protocol::sim::{Ticket, World};
use protocol::trace::TraceEvent;

use crate::client::live::Machines;

/// An empty lab at this time; new objects start with the preset's rules.
pub(crate) fn lab(now_ms: u64, preset: Preset) -> Box<dyn Machines> {
    Box::new(World::new(now_ms, preset))
}

impl Machines for World {
    fn advance_to(&mut self, now_ms: u64) {
        self.advance_to(now_ms);
    }

    fn next_event_ms(&self) -> Option<u64> {
        self.next_event_ms()
    }

    fn submit(&mut self, to: &NodeId, envelope: &Envelope, request: &Request) -> Ticket {
        self.submit(to, envelope, request.clone())
    }

    fn answer(&self, ticket: Ticket) -> Option<Answer> {
        self.answer(ticket)
    }

    fn control(&mut self, to: &NodeId, control: &Control) -> Result<ControlReply, String> {
        self.control(to, control.clone()).map_err(|refused| refused.0)
    }

    fn report(&mut self, events: Vec<TraceEvent>) {
        self.report(events);
    }

    fn log(&self) -> &[TraceEvent] {
        self.log()
    }
}
