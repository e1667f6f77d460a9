//! A simulator that keeps the body of every request and reply, which the log only summarizes.

use std::cell::RefCell;
use std::collections::BTreeMap;

use protocol::control::{Control, ControlReply, HoldTime, TimeHeld};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::trace::{MessageId, TraceEvent};
use script::driver::{Answer, Driver, DriverError};
use script::sim_driver::SimDriver;
use serde_json::{Value, json};

pub(crate) struct Recorder {
    lab: SimDriver,
    exchanges: RefCell<BTreeMap<Option<MessageId>, (Value, Value)>>,
}

impl Recorder {
    pub(super) fn new(lab: SimDriver) -> Self {
        Self { lab, exchanges: RefCell::default() }
    }

    /// The request and the reply that `event` belongs to. Each is null if it never existed at the object.
    pub(super) fn exchange(&self, event: &TraceEvent) -> (Value, Value) {
        self.exchanges.borrow().get(&event.request).cloned().unwrap_or_default()
    }
}

impl Driver for Recorder {
    fn now_ms(&self) -> u64 {
        self.lab.now_ms()
    }

    async fn sleep(&self, ms: u64) {
        self.lab.sleep(ms).await;
    }

    async fn send(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &Request,
    ) -> Result<Answer, DriverError> {
        let answer = self.lab.send(to, envelope, request).await?;
        let reply = match &answer {
            Answer::Reply { reply, .. } => json!(reply),
            Answer::Unavailable(_) => Value::Null,
        };
        self.exchanges.borrow_mut().insert(envelope.request.clone(), (json!(request), reply));
        Ok(answer)
    }

    async fn control(&self, to: &NodeId, control: &Control) -> Result<ControlReply, DriverError> {
        self.lab.control(to, control).await
    }

    async fn hold_time(&self, to: &NodeId, request: HoldTime) -> Result<TimeHeld, DriverError> {
        self.lab.hold_time(to, request).await
    }

    async fn report(&self, events: Vec<TraceEvent>) -> Result<(), DriverError> {
        self.lab.report(events).await
    }

    async fn log_after(&self, seq: u64) -> Result<Vec<TraceEvent>, DriverError> {
        self.lab.log_after(seq).await
    }

    fn normal_rtt_ms(&self) -> u64 {
        self.lab.normal_rtt_ms()
    }

    fn idle(&self) -> bool {
        self.lab.idle()
    }
}
