//! A lab on a server: requests over HTTP, events over a WebSocket.
//!
//! Idempotent calls are retried after a lost connection. A state machine request may not be
//! idempotent, so it is retried only if the log has no record of its arrival.

use std::cell::Cell;
use std::rc::Rc;

use futures_util::future::try_join;
use gloo_timers::future::TimeoutFuture;
use lessons::driver::{Answer, DriverError};
use protocol::control::{Control, ControlReply};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::RequestBody;
use protocol::rules::RulesUpdate;
use protocol::trace::TraceEvent;

use super::log::EventLog;
use crate::browser::clock::{Clock, uptime_ms};
use crate::client::api::{self, ApiError};
use crate::client::lab_polling::read_page;
use crate::client::polling::WAIT_MS;
use crate::client::traffic::Traffic;

/// How long to keep retrying.
const RETRY_TIMEOUT_MS: f64 = 300_000.0;
const RETRY_DELAY_MS: u32 = 700;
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
    /// Set when the driver is closed, to stop retries.
    pub(super) ended: Cell<bool>,
    /// Whether the server has reported that its daily quota is exhausted.
    pub(super) is_over_quota: Cell<bool>,
}

impl ServerLab {
    /// `now_ms` is the server's current time.
    pub(super) fn new(lab: String, now_ms: u64) -> Self {
        Self {
            lab,
            clock: Clock::from_server_time(now_ms),
            log: Rc::default(),
            traffic: Traffic::default(),
            ended: Cell::new(false),
            is_over_quota: Cell::new(false),
        }
    }

    fn driver_error(&self, error: ApiError) -> DriverError {
        if error.is_over_quota() {
            self.is_over_quota.set(true);
        }
        DriverError(error.to_string())
    }

    pub(super) async fn send(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &RequestBody,
    ) -> Result<Answer, DriverError> {
        self.operate_once(to, envelope, request).await.map_err(|error| self.driver_error(error))
    }

    pub(super) async fn control(
        &self,
        to: &NodeId,
        control: &Control,
    ) -> Result<ControlReply, DriverError> {
        let result = self.with_retry(|| api::control(&self.lab, to, control)).await;
        let (reply, seq) = result.map_err(|error| self.driver_error(error))?;
        self.log.set_server_seq(seq);
        Ok(reply)
    }

    pub(super) async fn set_rules(
        &self,
        to: &NodeId,
        update: &RulesUpdate,
    ) -> Result<(), DriverError> {
        let result = self.with_retry(|| api::set_rules(&self.lab, to, update)).await;
        result.map_err(|error| self.driver_error(error))
    }

    pub(super) async fn report(&self, events: &[TraceEvent]) -> Result<(), DriverError> {
        if events.is_empty() {
            return Ok(());
        }
        let result = self.with_retry(|| api::report(&self.lab, events)).await;
        self.log.set_server_seq(result.map_err(|error| self.driver_error(error))?);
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
        self.with_retry(|| self.fetch()).await.map_err(|error| self.driver_error(error))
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

    /// Retries an idempotent call while the server is unreachable.
    async fn with_retry<T, F: Future<Output = Result<T, ApiError>>>(
        &self,
        attempt: impl Fn() -> F,
    ) -> Result<T, ApiError> {
        let since_ms = uptime_ms();
        loop {
            match attempt().await {
                Err(ApiError::Unreachable)
                    if !self.ended.get() && uptime_ms() - since_ms < RETRY_TIMEOUT_MS =>
                {
                    TimeoutFuture::new(RETRY_DELAY_MS).await;
                }
                other => return other,
            }
        }
    }

    /// Sends a request. After a lost connection, resends it only if it is not in the log.
    async fn operate_once(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &RequestBody,
    ) -> Result<Answer, ApiError> {
        loop {
            match api::operate(&self.lab, to, envelope, request, &self.traffic).await {
                Err(ApiError::Unreachable) if !self.ended.get() => {}
                other => {
                    let (answer, seq) = other?;
                    self.log.set_server_seq(seq);
                    return Ok(answer);
                }
            }
            TimeoutFuture::new(RETRY_DELAY_MS).await;
            self.with_retry(|| self.fetch()).await?;
            let arrived =
                |event: &TraceEvent| event.node == *to && event.request == envelope.request;
            if envelope.request.is_none() || self.log.has(arrived) {
                return Err(ApiError::Unreachable);
            }
        }
    }
}
