//! Requests in flight.
//!
//! Invariant: each request completes once, in the order that responses arrive, whatever the script
//! is waiting for. A response to a paused client is buffered until the client resumes.

use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll};

use protocol::ids::Label;

use super::held_delays::HeldDelay;
use crate::MessageFault;
use crate::client::{Outcome, Outgoing};
use crate::driver::{Answer, Driver, DriverError};

/// `None` if the request was dropped or held.
type Response = Result<Option<Answer>, DriverError>;
type ResponseFuture = Pin<Box<dyn Future<Output = Response>>>;

/// A request whose outcome the script has not consumed yet.
pub(super) struct InFlightRequest {
    pub(super) id: u64,
    pub(super) client: Label,
    pub(super) sent: Outgoing,
    future: Option<ResponseFuture>,
    /// Set on held time.
    pub(super) delay: Option<HeldDelay>,
    /// A response that its delay still holds back.
    response: Option<Response>,
    /// The result that arrived while the client was paused. `Some(None)` is a dropped request.
    pub(super) buffered: Option<Option<Answer>>,
    /// Set once the client has processed the response, or the driver has failed.
    pub(super) outcome: Option<Result<Outcome, DriverError>>,
}

impl InFlightRequest {
    pub(super) fn new<D: Driver + 'static>(
        id: u64,
        client: Label,
        sent: Outgoing,
        delay: Option<HeldDelay>,
        driver: &Rc<D>,
    ) -> Self {
        let future: ResponseFuture =
            Box::pin(round_trip(Rc::clone(driver), sent.clone(), delay.is_none()));
        Self {
            id,
            client,
            sent,
            future: Some(future),
            delay,
            response: None,
            buffered: None,
            outcome: None,
        }
    }

    /// The `local_seq` of the last event that piggybacks on this request.
    pub(super) fn last_event_seq(&self) -> u64 {
        self.sent.envelope.events.last().map_or(0, |event| event.local_seq)
    }

    /// Whether the request has left by `time_ms`, and its object has yet to respond.
    pub(super) fn is_open(&self, time_ms: u64) -> bool {
        self.future.is_some() && self.delay.is_none_or(|delay| delay.request_at_ms <= time_ms)
    }

    /// Polls for the response. Returns `Some` exactly once, when it arrives.
    pub(super) fn poll(&mut self, context: &mut Context<'_>, time_ms: u64) -> Option<Response> {
        if self.is_open(time_ms)
            && let Poll::Ready(response) = self.future.as_mut()?.as_mut().poll(context)
        {
            (self.future, self.response) = (None, Some(response));
        }
        self.response.take_if(|_| self.delay.is_none_or(|delay| delay.response_at_ms <= time_ms))
    }
}

/// Sends the request with its injected fault, if any.
async fn round_trip<D: Driver>(driver: Rc<D>, sent: Outgoing, is_real_time: bool) -> Response {
    match sent.fault {
        Some(MessageFault::DropRequest | MessageFault::HoldRequest) => return Ok(None),
        Some(MessageFault::DelayRequest(delay_ms)) if is_real_time => driver.sleep(delay_ms).await,
        _ => {}
    }
    let response = driver.send(&sent.to, &sent.envelope, &sent.request).await?;
    match sent.fault {
        // The client uses the first response and ignores the second.
        Some(MessageFault::DuplicateRequest) => {
            driver.send(&sent.to, &sent.envelope, &sent.request).await?;
        }
        Some(MessageFault::DelayReply(delay_ms)) if is_real_time => driver.sleep(delay_ms).await,
        _ => {}
    }
    Ok(Some(response))
}
