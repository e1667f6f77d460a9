//! A server's lab: real objects over HTTP, and its log by the socket.
//!
//! A lost connection is not an outcome of the protocol, so it is waited out. What may be
//! sent twice is sent again. A request to a machine may not: the log says whether it had
//! arrived, and only one that had not is sent again.

use std::cell::Cell;
use std::rc::Rc;

use gloo_timers::future::TimeoutFuture;
use lessons::driver::{Answer, DriverError};
use protocol::control::{Control, ControlReply};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::rules::RulesUpdate;
use protocol::trace::TraceEvent;

use super::log::EventLog;
use crate::browser::clock::{Clock, uptime_ms};
use crate::client::api::{self, ApiError};

/// How long a lost connection is waited out, in ms.
const OUTAGE_LONGEST_MS: f64 = 300_000.0;
/// How often it is tried again, in ms.
const AGAIN_MS: u32 = 700;
/// A socket that brings nothing for so long, though there is more, may have been cut off without a
/// word, in ms. Then the server is asked.
const SILENCE_LONGEST_MS: u64 = 4_000;

/// A way to one lab of a server.
pub(crate) struct ServerLab {
    /// Its name.
    pub(crate) lab: String,
    pub(super) clock: Clock,
    /// What the page knows of its log.
    pub(crate) log: Rc<EventLog>,
    /// Nobody waits for this lab any more: no further tries.
    pub(super) ended: Cell<bool>,
    /// The server has said that it does no more today.
    pub(super) is_used_up: Cell<bool>,
}

impl ServerLab {
    /// The server has just said that it is `now_ms`.
    pub(super) fn new(lab: String, now_ms: u64) -> Self {
        Self {
            lab,
            clock: Clock::of_server(now_ms),
            log: Rc::default(),
            ended: Cell::new(false),
            is_used_up: Cell::new(false),
        }
    }

    fn failed(&self, error: ApiError) -> DriverError {
        if let ApiError::UsedUp(_) = error {
            self.is_used_up.set(true);
        }
        DriverError(error.to_string())
    }

    pub(super) async fn send(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &Request,
    ) -> Result<Answer, DriverError> {
        self.operate_once(to, envelope, request).await.map_err(|error| self.failed(error))
    }

    pub(super) async fn control(
        &self,
        to: &NodeId,
        control: &Control,
    ) -> Result<ControlReply, DriverError> {
        let done = self.patiently(|| api::control(&self.lab, to, control)).await;
        let (reply, seq) = done.map_err(|error| self.failed(error))?;
        self.log.hear(seq);
        Ok(reply)
    }

    pub(super) async fn set_rules(
        &self,
        to: &NodeId,
        update: &RulesUpdate,
    ) -> Result<(), DriverError> {
        let done = self.patiently(|| api::set_rules(&self.lab, to, update)).await;
        done.map_err(|error| self.failed(error))
    }

    pub(super) async fn report(&self, events: &[TraceEvent]) -> Result<(), DriverError> {
        if events.is_empty() {
            return Ok(());
        }
        let done = self.patiently(|| api::report(&self.lab, events)).await;
        self.log.hear(done.map_err(|error| self.failed(error))?);
        Ok(())
    }

    /// Waits until the log is as far as the server has said that the lab's is. Only where no socket
    /// brings the events the server is asked for them.
    pub(super) async fn catch_up(&self) -> Result<(), DriverError> {
        let is_settled = |log: &EventLog| !log.is_behind() || !log.is_fed();
        self.log.until(is_settled, SILENCE_LONGEST_MS).await;
        if self.log.is_fed() && !self.log.is_behind() {
            return Ok(());
        }
        self.patiently(|| self.fetch()).await.map_err(|error| self.failed(error))
    }

    /// Asks the server for what has happened since the last event that is known.
    pub(super) async fn fetch(&self) -> Result<(), ApiError> {
        self.log.take(api::events_after(&self.lab, self.log.last_seq()).await?);
        Ok(())
    }

    /// For what may be done twice: does it until there is a connection.
    async fn patiently<T, F: Future<Output = Result<T, ApiError>>>(
        &self,
        attempt: impl Fn() -> F,
    ) -> Result<T, ApiError> {
        let since_ms = uptime_ms();
        loop {
            match attempt().await {
                Err(ApiError::Unreachable)
                    if !self.ended.get() && uptime_ms() - since_ms < OUTAGE_LONGEST_MS =>
                {
                    TimeoutFuture::new(AGAIN_MS).await;
                }
                other => return other,
            }
        }
    }

    /// Sends a request; when the connection breaks, finds out whether it had arrived.
    async fn operate_once(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &Request,
    ) -> Result<Answer, ApiError> {
        loop {
            match api::operate(&self.lab, to, envelope, request).await {
                Err(ApiError::Unreachable) if !self.ended.get() => {}
                other => {
                    let (answer, seq) = other?;
                    self.log.hear(seq);
                    return Ok(answer);
                }
            }
            TimeoutFuture::new(AGAIN_MS).await;
            self.patiently(|| self.fetch()).await?;
            let arrived =
                |event: &TraceEvent| event.node == *to && event.request == envelope.request;
            if envelope.request.is_none() || self.log.has(arrived) {
                return Err(ApiError::Unreachable);
            }
        }
    }
}
