//! A client's call to a simulated object, from its arrival to its response.
//!
//! Invariant: faults apply in the Worker's order. The request is delayed, the object handles it,
//! the follow-up runs, and then the response is delayed or dropped. A crash fails every open call.

use super::{Answer, Ticket, World};
use crate::control::{FollowUp, Takeover};
use crate::host::{Envelope, Unavailable};
use crate::ids::NodeId;
use crate::lease::LeaseReply;
use crate::object::{Reply, Request};

/// The faults that apply once the object has handled a request.
#[derive(Clone, Copy, Default)]
pub(super) struct ResponseFaults {
    pub(super) then: Option<FollowUp>,
    pub(super) delay_ms: u64,
    pub(super) is_dropped: bool,
}

/// A call that has no response yet.
pub(super) struct OpenCall {
    node: NodeId,
    stage: Stage,
}

enum Stage {
    /// A `delay` fault holds the request.
    Arriving { at_ms: u64, envelope: Envelope, request: Request },
    /// The object is handling the request.
    Running { request: Request, faults: ResponseFaults },
    /// The follow-up awaits the response to `sent`, or has not sent anything yet.
    FollowingUp { takeover: Takeover, sent: Option<Ticket>, answer: Answer, delay_ms: u64 },
    /// A `delay` fault holds the response.
    Responding { at_ms: u64, answer: Answer },
}

impl World {
    /// Opens a call to an existing object.
    pub(super) fn open_call(
        &mut self,
        ticket: Ticket,
        node: &NodeId,
        envelope: &Envelope,
        request: Request,
    ) {
        let Some(object) = self.objects.get_mut(node) else { return };
        match object.take_call_delay(self.now_ms, envelope, ticket, &request) {
            Some((delay_ms, result)) => {
                self.report(result.events);
                let (at_ms, envelope) = (self.now_ms + delay_ms, envelope.clone());
                self.set_stage(ticket, node, Stage::Arriving { at_ms, envelope, request });
            }
            None => self.run_call(ticket, node, envelope, request),
        }
    }

    fn run_call(&mut self, ticket: Ticket, node: &NodeId, envelope: &Envelope, request: Request) {
        let Some(object) = self.objects.get_mut(node) else { return };
        let result = object.request(self.now_ms, envelope, ticket, request.clone());
        // An object that the request never reached cannot forward the client's events.
        if !matches!(
            result.answer,
            Some(Answer::Unavailable(Unavailable::Down | Unavailable::Unreachable))
        ) {
            self.report(envelope.events.clone());
        }
        self.set_stage(ticket, node, Stage::Running { request, faults: result.faults });
        self.apply_result(node, ticket, result);
    }

    /// Passes the object's result through the call's response faults. A call gets only one result.
    pub(super) fn respond(&mut self, ticket: Ticket, answer: Answer) {
        let Some(OpenCall { node, stage: Stage::Running { request, faults } }) =
            self.calls.get(&ticket)
        else {
            return;
        };
        let ResponseFaults { then, delay_ms, is_dropped } = *faults;
        let takeover = then.and_then(|then| Takeover::new(then, node, request));
        let node = node.clone();
        let answer = match answer {
            Answer::Reply { .. } if is_dropped => Answer::Unavailable(Unavailable::Lost),
            answer => answer,
        };
        match takeover {
            Some(takeover) => {
                let stage = Stage::FollowingUp { takeover, sent: None, answer, delay_ms };
                self.set_stage(ticket, &node, stage);
            }
            None => self.send_response(ticket, &node, answer, delay_ms),
        }
    }

    fn send_response(&mut self, ticket: Ticket, node: &NodeId, answer: Answer, delay_ms: u64) {
        if delay_ms > 0 {
            let at_ms = self.now_ms + delay_ms;
            self.set_stage(ticket, node, Stage::Responding { at_ms, answer });
        } else {
            self.calls.remove(&ticket);
            self.answers.insert(ticket, answer);
        }
    }

    /// Fails the open calls of an object that has crashed.
    pub(super) fn fail_calls(&mut self, node: &NodeId) {
        for (ticket, _) in self.calls.extract_if(.., |_, call| call.node == *node) {
            self.answers.insert(ticket, Answer::Unavailable(Unavailable::Crashed));
        }
    }

    /// When the next open call can continue, and its ticket.
    pub(super) fn next_call(&self) -> Option<(u64, Ticket)> {
        let due_ms = |stage: &Stage| match stage {
            Stage::Arriving { at_ms, .. } | Stage::Responding { at_ms, .. } => Some(*at_ms),
            Stage::FollowingUp { sent, .. } => {
                sent.is_none_or(|sent| self.answers.contains_key(&sent)).then_some(self.now_ms)
            }
            Stage::Running { .. } => None,
        };
        self.calls.iter().filter_map(|(ticket, call)| Some((due_ms(&call.stage)?, *ticket))).min()
    }

    /// Continues the next call that is due. Returns whether there was one.
    pub(super) fn continue_call(&mut self) -> bool {
        let due = self.next_call().filter(|(at_ms, _)| *at_ms <= self.now_ms);
        let due = due.and_then(|(_, ticket)| self.calls.remove_entry(&ticket));
        let Some((ticket, OpenCall { node, stage })) = due else { return false };
        match stage {
            Stage::Arriving { envelope, request, .. } => {
                self.run_call(ticket, &node, &envelope, request);
            }
            Stage::FollowingUp { mut takeover, sent, answer, delay_ms } => {
                let granted = match sent.and_then(|sent| self.answers.remove(&sent)) {
                    Some(Answer::Reply {
                        reply: Reply::Lease(LeaseReply::Granted { token, .. }),
                        ..
                    }) => Some(token),
                    _ => None,
                };
                let Some((to, request)) = takeover.next_request(granted) else {
                    self.send_response(ticket, &node, answer, delay_ms);
                    return true;
                };
                // Keep the call open during the request, which may crash this object.
                let sent = self.new_ticket();
                let stage = Stage::FollowingUp { takeover, sent: Some(sent), answer, delay_ms };
                self.set_stage(ticket, &node, stage);
                self.add_object(&to);
                self.open_call(sent, &to, &self.takeover_envelope(sent), request);
            }
            Stage::Responding { answer, .. } => self.send_response(ticket, &node, answer, 0),
            Stage::Running { .. } => unreachable!("a running call is never due"),
        }
        true
    }

    /// The envelope that the Worker builds for a request without a trace header.
    fn takeover_envelope(&self, Ticket(number): Ticket) -> Envelope {
        let id = format!("{}.{}.{number}", Takeover::CLIENT, self.now_ms);
        Envelope {
            request: id.try_into().ok(),
            from: Takeover::CLIENT.try_into().ok(),
            is_untraced: true,
            ..Envelope::default()
        }
    }

    fn set_stage(&mut self, ticket: Ticket, node: &NodeId, stage: Stage) {
        self.calls.insert(ticket, OpenCall { node: node.clone(), stage });
    }
}
