//! Captures the requests that this page sends to a lab, for the request inspector.
//!
//! The capture stays in the browser, so it costs no storage writes and is never part of an export.

use std::cell::{Ref, RefCell};

use frontend_core::requests::exchange::{Exchange, Received};
use leptos::prelude::{ArcTrigger, Notify as _, Track as _};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;

/// A lab's captured requests, oldest first.
#[derive(Default)]
pub(crate) struct Traffic {
    exchanges: RefCell<Vec<Exchange>>,
    changed: ArcTrigger,
}

impl Traffic {
    /// Records a request, and returns its index for [`Self::finish`].
    pub(crate) fn start(&self, to: &NodeId, envelope: &Envelope, request: &Request) -> usize {
        self.push(Exchange {
            id: envelope.request.clone(),
            to: to.clone(),
            operation: request.operation().as_str().to_owned(),
            body: serde_json::to_string(request).unwrap_or_default(),
            result: Received::Nothing,
        })
    }

    pub(crate) fn push(&self, exchange: Exchange) -> usize {
        let index = self.exchanges.borrow().len();
        self.exchanges.borrow_mut().push(exchange);
        self.changed.notify();
        index
    }

    pub(crate) fn finish(&self, index: usize, result: Received) {
        self.exchanges.borrow_mut()[index].result = result;
        self.changed.notify();
    }

    /// The captured requests. Tracked, like a signal.
    pub(crate) fn read(&self) -> Ref<'_, Vec<Exchange>> {
        self.changed.track();
        self.exchanges.borrow()
    }
}
