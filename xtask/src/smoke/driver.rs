//! A script driver over blocking HTTP. Each call gets a thread, so requests can overlap.

use std::future::poll_fn;
use std::sync::mpsc::{TryRecvError, channel};
use std::task::Poll;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, anyhow};
use protocol::control::{Control, ControlReply, HoldTime, TimeHeld};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::trace::TraceEvent;
use script::driver::{Answer, Driver, DriverError};

use super::lab::Lab;

/// The polling interval while all futures are pending.
const IDLE: Duration = Duration::from_millis(1);

pub(crate) struct HttpDriver {
    lab: Lab,
    created_at: Instant,
}

impl HttpDriver {
    pub(crate) fn new(lab: Lab) -> Self {
        Self { lab, created_at: Instant::now() }
    }

    /// Runs a blocking call on a new thread and awaits the result.
    async fn call<T: Send + 'static>(
        &self,
        call: impl FnOnce(&Lab) -> Result<T> + Send + 'static,
    ) -> Result<T, DriverError> {
        let (sender, receiver) = channel();
        let lab = self.lab.clone();
        // The receiver is gone if the run has already failed.
        thread::spawn(move || drop(sender.send(call(&lab))));
        let result = poll_fn(|_| match receiver.try_recv() {
            Ok(result) => Poll::Ready(result),
            Err(TryRecvError::Empty) => Poll::Pending,
            Err(TryRecvError::Disconnected) => Poll::Ready(Err(anyhow!("the call panicked"))),
        });
        result.await.map_err(|error| DriverError(format!("{error:#}")))
    }
}

impl Driver for HttpDriver {
    /// The lab's creation time on the server, plus the monotonic time since then.
    fn now_ms(&self) -> u64 {
        let elapsed_ms = u64::try_from(self.created_at.elapsed().as_millis()).unwrap_or(u64::MAX);
        self.lab.created_at_ms.saturating_add(elapsed_ms)
    }

    async fn sleep(&self, ms: u64) {
        let until = Instant::now() + Duration::from_millis(ms);
        poll_fn(|_| if Instant::now() < until { Poll::Pending } else { Poll::Ready(()) }).await;
    }

    async fn send(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &Request,
    ) -> Result<Answer, DriverError> {
        let (to, envelope, request) = (to.clone(), envelope.clone(), request.clone());
        self.call(move |lab| lab.send(&to, &envelope, &request)).await
    }

    async fn control(&self, to: &NodeId, control: &Control) -> Result<ControlReply, DriverError> {
        let (to, control) = (to.clone(), control.clone());
        self.call(move |lab| lab.control(&to, &control)).await
    }

    async fn hold_time(&self, to: &NodeId, request: HoldTime) -> Result<TimeHeld, DriverError> {
        let call = request.to_call(to);
        self.call(move |lab| lab.call(call)).await
    }

    async fn report(&self, events: Vec<TraceEvent>) -> Result<(), DriverError> {
        self.call(move |lab| lab.report(&events)).await
    }

    async fn log_after(&self, seq: u64) -> Result<Vec<TraceEvent>, DriverError> {
        self.call(move |lab| lab.log_after(seq)).await
    }

    fn idle(&self) -> bool {
        thread::sleep(IDLE);
        true
    }
}
