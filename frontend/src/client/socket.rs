//! The lab's event stream over a WebSocket, or over HTTP polling if that fails.
//!
//! Each connection resumes after the last event in the local log. If the log still detects a gap,
//! the socket reconnects.

use std::cell::Cell;
use std::rc::Rc;

use futures_util::FutureExt as _;
use futures_util::future::LocalBoxFuture;
use protocol::api::EventsPage;

use crate::client::api::{self, ApiError};
use crate::client::lab_polling;
use crate::client::live::log::EventLog;
use crate::client::polling::Channel;
use crate::client::reconnect::{Endpoint, EndpointStatus, ReconnectingSocket};
use crate::client::transport::Closed;

pub(crate) use crate::client::reconnect::ConnectionState;

/// A socket that stays open until it is dropped.
pub(crate) type Socket = ReconnectingSocket<LabEndpoint>;

/// Feeds a lab's events into the local log.
pub(crate) struct LabEndpoint {
    lab: String,
    log: Rc<EventLog>,
    gives_up: bool,
    /// Called when the connection state changes.
    on_state: Box<dyn Fn(ConnectionState)>,
    /// Set once an event could not be parsed. The log then stays stale until a reload.
    is_outdated: Cell<bool>,
}

impl LabEndpoint {
    pub(crate) fn new(
        lab: &str,
        log: Rc<EventLog>,
        gives_up: bool,
        on_state: impl Fn(ConnectionState) + 'static,
    ) -> Self {
        Self {
            lab: lab.to_owned(),
            log,
            gives_up,
            on_state: Box::new(on_state),
            is_outdated: Cell::new(false),
        }
    }
}

impl Endpoint for LabEndpoint {
    fn path(&self) -> String {
        format!("/api/labs/{}/socket?after={}&changes=1", self.lab, self.log.last_seq())
    }

    fn poll(&self, channel: Channel) -> LocalBoxFuture<'static, Closed> {
        if self.is_outdated.get() {
            return std::future::pending().boxed_local();
        }
        lab_polling::run(self.lab.clone(), Rc::clone(&self.log), channel).boxed_local()
    }

    fn on_message(&self, text: &str) -> bool {
        match serde_json::from_str::<EventsPage>(text) {
            Ok(frame) => lab_polling::receive(&self.log, frame.events),
            Err(_) => {
                self.on_state_change(ConnectionState::Outdated);
                self.is_outdated.set(true);
                true
            }
        }
    }

    fn on_state_change(&self, state: ConnectionState) {
        if state != ConnectionState::Open {
            self.log.set_streaming(false);
        }
        if !self.is_outdated.get() {
            (self.on_state)(state);
        }
    }

    fn on_socket_open(&self) {
        self.log.set_streaming(!self.is_outdated.get());
    }

    fn on_suspend(&self) {
        self.log.set_streaming(false);
    }

    fn gives_up(&self) -> bool {
        self.gives_up
    }

    fn probe(&self) -> LocalBoxFuture<'static, EndpointStatus> {
        let lab = self.lab.clone();
        async move {
            api::lab_status(&lab)
                .await
                .map_or_else(EndpointStatus::from_error, |_| EndpointStatus::Available)
        }
        .boxed_local()
    }
}

impl EndpointStatus {
    /// Interprets a failed probe.
    pub(crate) fn from_error(error: ApiError) -> Self {
        match error {
            error if error.is_gone() => Self::Gone,
            ApiError::QuotaExceeded(until_ms) | ApiError::RateLimited(until_ms) => {
                Self::QuotaExceededUntil(until_ms)
            }
            _ => Self::Unknown,
        }
    }
}
