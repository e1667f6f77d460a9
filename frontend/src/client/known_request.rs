//! Reconstructs a client's request from captured traffic or from the event log.

use frontend_core::playback::Playback;
use frontend_core::requests::calls::CallKind;
use frontend_core::requests::logged;
use frontend_core::requests::rows::Row;
use leptos::prelude::window;
use protocol::ids::{NodeId, ObjectKind};
use protocol::object::Operation;

use crate::client::api::object_path;

/// A client's request, as far as it was recorded.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct KnownRequest {
    pub(crate) to: NodeId,
    pub(crate) operation: Operation,
    /// The captured body, or else the fields in the log.
    pub(crate) body: String,
}

impl KnownRequest {
    pub(crate) fn from_row(Row { call, attempts }: &Row, log: &Playback) -> Option<Self> {
        let kind = call.to.object_kind().filter(|_| call.kind == CallKind::Request)?;
        let operation = Operation::find(kind, call.operation.as_ref()?.as_str())?;
        let body = match attempts.first() {
            Some(attempt) => attempt.body.clone(),
            // The client may have used the Kubernetes API, which has other URLs and bodies.
            None if kind == ObjectKind::Apiserver => return None,
            None => {
                let events = call.events.iter().filter_map(|index| log.event(*index));
                let bodies = events.filter_map(|e| Some(logged::request(&e.kind)?.1.to_string()));
                bodies.max_by_key(String::len).unwrap_or_else(|| "{}".to_owned())
            }
        };
        Some(Self { to: call.to.clone(), operation, body })
    }

    pub(crate) fn path(&self, lab: &str) -> String {
        format!("{}/{}", object_path(lab, &self.to), self.operation.as_str())
    }

    pub(crate) fn url(&self, lab: &str) -> String {
        window().location().origin().unwrap_or_default() + &self.path(lab)
    }
}
