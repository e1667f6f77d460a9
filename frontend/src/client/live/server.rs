//! A lab on a server: requests over HTTP, events over a WebSocket.
//!
//! Idempotent calls are retried. Any other is resent only if the server says that it was not delivered.

use std::cell::RefCell;
use std::rc::Rc;

use futures_util::future::try_join;
use protocol::control::{Control, ControlReply, HoldTime, TimeHeld};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::trace::TraceEvent;
use script::driver::{Answer, DriverError};

use super::log::EventLog;
use super::lost_response;
use crate::browser::clock::Clock;
use crate::client::api::{self, ApiError};
use crate::client::lab_polling::read_page;
use crate::client::polling::WAIT_MS;
use crate::client::retry::Retry;
use crate::client::traffic::Traffic;
use crate::notify::Notify;

/// How long to wait for missing events before fetching them over HTTP. The socket may be half-open.
const STALL_TIMEOUT_MS: u64 = 4_000;
/// A log with fewer events than this fits in about one page.
const LARGE_LOG_EVENTS: u64 = 2_000;

pub(crate) struct ServerLab {
    /// The lab's id.
    pub(crate) lab: String,
    pub(super) clock: Clock,
    pub(crate) log: Rc<EventLog>,
    pub(super) traffic: Traffic,
    /// The first error that was more than the rejection of one request.
    failure: RefCell<Option<ApiError>>,
    has_failed: Notify,
}

impl ServerLab {
    /// `now_ms` is the server's current time.
    pub(super) fn new(lab: String, now_ms: u64) -> Self {
        Self {
            lab,
            clock: Clock::starting_at(now_ms),
            log: Rc::default(),
            traffic: Traffic::default(),
            failure: RefCell::default(),
            has_failed: Notify::default(),
        }
    }

    pub(super) fn failure(&self) -> Option<ApiError> {
        self.failure.borrow().clone()
    }

    /// Waits for a [`Self::failure`].
    pub(super) async fn failed(&self) -> ApiError {
        loop {
            if let Some(error) = self.failure() {
                return error;
            }
            _ = self.has_failed.notified().await;
        }
    }

    fn driver_error(&self, error: ApiError) -> DriverError {
        let message = error.to_string();
        if !error.is_rejection() {
            self.failure.borrow_mut().get_or_insert(error);
            self.has_failed.notify_waiters();
        }
        DriverError(message)
    }

    pub(super) async fn send(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &Request,
    ) -> Result<Answer, DriverError> {
        let recover = |mut events: Vec<TraceEvent>| {
            envelope.request.as_ref()?;
            events.retain(|event| event.request == envelope.request);
            lost_response::of_request(request, &events)
        };
        let attempt = async || api::operate(&self.lab, to, envelope, request, &self.traffic).await;
        self.send_once(to, attempt, recover).await.map_err(|error| self.driver_error(error))
    }

    pub(super) async fn control(
        &self,
        to: &NodeId,
        control: &Control,
    ) -> Result<ControlReply, DriverError> {
        let recover = |events: Vec<TraceEvent>| lost_response::of_control(control, &events);
        let attempt = async || api::control(&self.lab, to, control).await;
        self.send_once(to, attempt, recover).await.map_err(|error| self.driver_error(error))
    }

    pub(super) async fn hold_time(
        &self,
        to: &NodeId,
        request: HoldTime,
    ) -> Result<TimeHeld, DriverError> {
        let attempt = async || api::control_call(&self.lab, request.to_call(to)).await;
        let (reply, seq) = self.send_idempotent(attempt).await?;
        self.log.set_server_seq(seq);
        Ok(reply)
    }

    pub(super) async fn report(&self, events: &[TraceEvent]) -> Result<(), DriverError> {
        if !events.is_empty() {
            let seq = self.send_idempotent(async || api::report(&self.lab, events).await).await?;
            self.log.set_server_seq(Some(seq));
        }
        Ok(())
    }

    /// Waits until the log reaches the server's last reported sequence number. Falls back to HTTP
    /// if the socket is down or stalled.
    pub(super) async fn catch_up(&self) -> Result<(), DriverError> {
        let is_settled = |log: &EventLog| !log.is_behind() || !log.is_streaming();
        self.log.wait_until(is_settled, STALL_TIMEOUT_MS).await;
        if self.log.is_streaming() && !self.log.is_behind() {
            return Ok(());
        }
        self.send_idempotent(async || self.fetch().await).await
    }

    /// Fetches the events that the local log lacks.
    pub(super) async fn fetch(&self) -> Result<(), ApiError> {
        self.log.append(api::events_after(&self.lab, self.log.last_seq()).await?);
        Ok(())
    }

    /// Fetches the whole log, which has at least `n_events`. The halves of a large log are fetched
    /// concurrently, so that one page downloads while another is parsed.
    pub(super) async fn fetch_all(&self, n_events: u64) -> Result<(), ApiError> {
        if n_events < LARGE_LOG_EVENTS {
            return self.fetch().await;
        }
        let first = api::events_between(&self.lab, 0, n_events / 2);
        let (first, second) = try_join(first, api::events_after(&self.lab, n_events / 2)).await?;
        self.log.append(first);
        self.log.append(second);
        Ok(())
    }

    /// Waits over HTTP for an event after `seq`. Returns `false` if the request failed.
    pub(super) async fn long_poll(&self, seq: u64, within_ms: u64) -> bool {
        read_page(&self.lab, seq, within_ms.min(WAIT_MS.into()) as u32).await.is_some()
    }

    async fn send_idempotent<T>(
        &self,
        attempt: impl AsyncFn() -> Result<T, ApiError>,
    ) -> Result<T, DriverError> {
        let mut retry = Retry::patient();
        loop {
            let error = match attempt().await {
                Ok(response) => return Ok(response),
                Err(error) => error,
            };
            self.back_off(&mut retry, error).await.map_err(|error| self.driver_error(error))?;
        }
    }

    /// Sends a request that must not take effect twice. After a failure, `recover` gets the events
    /// that object `to` has logged in the meantime.
    async fn send_once<T>(
        &self,
        to: &NodeId,
        attempt: impl AsyncFn() -> Result<(T, Option<u64>), ApiError>,
        recover: impl Fn(Vec<TraceEvent>) -> Option<T>,
    ) -> Result<T, ApiError> {
        let (mut retry, sent_at_seq) = (Retry::patient(), self.log.known_seq());
        let error = loop {
            match attempt().await {
                Ok((response, seq)) => {
                    self.log.set_server_seq(seq);
                    return Ok(response);
                }
                Err(ApiError::Throttled) => self.back_off(&mut retry, ApiError::Throttled).await?,
                Err(error) => break error,
            }
        };
        self.back_off(&mut retry, error).await?;
        while let Err(error) = self.fetch().await {
            self.back_off(&mut retry, error).await?;
        }
        let mut events = self.log.after(sent_at_seq);
        events.retain(|event| event.node == *to);
        recover(events).ok_or(ApiError::OutcomeUnknown)
    }

    /// Waits before a retry, or returns the error. A WebSocket that reconnects ends the wait.
    async fn back_off(&self, retry: &mut Retry, error: ApiError) -> Result<(), ApiError> {
        let (pause_ms, was_streaming) = (retry.pause_after(error)?, self.log.is_streaming());
        self.log.wait_until(|log| !was_streaming && log.is_streaming(), pause_ms.into()).await;
        Ok(())
    }
}
