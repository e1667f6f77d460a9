//! The requests that the network holds after their client has stopped waiting for them.
//!
//! Invariant: the log has each one's body, so it outlasts a crash of its client and a page reload.

use protocol::ids::NodeId;
use protocol::object::{Operation, Request};
use protocol::trace::{MessageId, TraceEvent, TraceKind, Verb};
use serde::de::DeserializeSeed as _;

use crate::MessageFault;

/// A request that is still in flight.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeldRequest {
    /// The request's ID.
    pub message: MessageId,
    /// The destination.
    pub to: NodeId,
    /// The request's operation.
    pub operation: Verb,
    /// Whether the original has arrived.
    pub is_duplicate: bool,
    /// The client's Lamport time when it sent the request.
    pub(crate) lamport: u64,
    body: String,
}

impl HeldRequest {
    /// `None` if the log's body is not valid for its operation.
    pub(crate) fn request(&self) -> Option<Request> {
        let operation = Operation::find(self.to.object_kind()?, self.operation.as_str())?;
        let body = serde_json::from_str(&self.body).ok()?;
        operation.deserialize(protocol::json::Reader(&body)).ok()
    }
}

pub(super) fn event(to: &NodeId, request: &Request, fault: MessageFault) -> TraceKind {
    let body = serde_json::to_string(request).unwrap_or_default();
    let is_duplicate = fault == MessageFault::HoldDuplicate;
    TraceKind::RequestHeld { to: to.clone(), is_duplicate, body }
}

/// The requests of `client` that are still held at the end of `log`, oldest first.
pub fn held_requests<'a>(
    log: impl IntoIterator<Item = &'a TraceEvent>,
    client: &NodeId,
) -> Vec<HeldRequest> {
    let (mut held, mut sent) = (Vec::new(), None);
    for event in log.into_iter().filter(|event| event.node == *client) {
        let Some(message) = &event.request else { continue };
        match &event.kind {
            TraceKind::RequestSent { operation, .. } => sent = Some(operation),
            TraceKind::RequestHeld { to, is_duplicate, body } if let Some(operation) = sent => {
                held.push(HeldRequest {
                    message: message.clone(),
                    to: to.clone(),
                    operation: operation.clone(),
                    is_duplicate: *is_duplicate,
                    lamport: event.lamport,
                    body: body.clone(),
                });
            }
            TraceKind::RequestReleased { .. } | TraceKind::RequestDropped { .. } => {
                held.retain(|it| it.message != *message)
            }
            _ => {}
        }
    }
    held
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Two held requests, of which one has arrived, as 0.4.0 stores them.
    const STORED: &str = r#"[
        {"seq":1,"at_ms":1,"node":"client/A","lamport":1,"local_seq":1,"request":"A.1.1",
         "kind":"request_sent","to":"provider/stripe","operation":"confirm","summary":"","asked":{}},
        {"seq":2,"at_ms":1,"node":"client/A","lamport":2,"local_seq":2,"request":"A.1.1",
         "kind":"request_held","to":"provider/stripe","is_duplicate":false,"body":"{\"draft\":1}"},
        {"seq":3,"at_ms":1,"node":"client/A","lamport":3,"local_seq":3,"request":"A.1.2",
         "kind":"request_sent","to":"provider/stripe","operation":"confirm","summary":"","asked":{}},
        {"seq":4,"at_ms":1,"node":"client/A","lamport":4,"local_seq":4,"request":"A.1.2",
         "kind":"request_held","to":"provider/stripe","is_duplicate":true,"body":"{\"draft\":2}"},
        {"seq":5,"at_ms":1,"node":"client/A","lamport":5,"local_seq":5,"request":"A.1.1",
         "kind":"request_released","to":"provider/stripe"}
    ]"#;

    #[test]
    fn a_stored_log_still_holds_its_request() {
        let log: Vec<TraceEvent> = serde_json::from_str(STORED).unwrap();
        let [held] = &held_requests(&log, &log[0].node)[..] else { panic!("one request") };
        assert!(held.is_duplicate);
        assert_eq!(held.request().unwrap().summary(), "confirm draft 2");
        let stored: serde_json::Value = serde_json::from_str(STORED).unwrap();
        assert_eq!(serde_json::to_value(&log).unwrap(), stored);
    }
}
