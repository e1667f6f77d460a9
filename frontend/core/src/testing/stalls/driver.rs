//! A simulator's driver that stalls, as a busy computer or a slow reader does.

use std::cell::Cell;

use protocol::control::{Control, ControlReply, FaultAction, HoldTime, TimeHeld};
use protocol::host::Envelope;
use protocol::ids::{NodeId, ObjectKind};
use protocol::object::Request;
use protocol::rules::Preset;
use protocol::trace::TraceEvent;
use script::driver::{Answer, Driver, DriverError};
use script::sim_driver::SimDriver;

use crate::testing::test_logs::{START_MS, random};

const STALL_MAX_MS: u64 = 60_000;
/// A slow store is real, and lasts a minute at most. The stalls within it must add up to less.
const STALL_MAX_IN_SLOW_STORE_MS: u64 = 4_000;

pub(super) struct StallingDriver {
    pub(super) inner: SimDriver,
    next: Box<dyn Fn() -> u64>,
    has_slow_store: Cell<bool>,
}

impl StallingDriver {
    /// The seed 0 never stalls.
    pub(super) fn new(preset: Preset, seed: u64) -> Self {
        let random = random(seed);
        let next = Box::new(move || if seed == 0 { 0 } else { random() });
        Self { inner: SimDriver::new(START_MS, preset), next, has_slow_store: Cell::new(false) }
    }

    pub(super) fn flip_coin(&self) -> bool {
        (self.next)() % 2 == 1
    }

    /// Stalls, and then returns `result`.
    async fn late<T>(&self, result: T) -> T {
        let max_ms =
            if self.has_slow_store.get() { STALL_MAX_IN_SLOW_STORE_MS } else { STALL_MAX_MS };
        self.sleep((self.next)() % (max_ms + 1)).await;
        result
    }
}

impl Driver for StallingDriver {
    fn now_ms(&self) -> u64 {
        self.inner.now_ms()
    }

    async fn sleep(&self, ms: u64) {
        self.inner.sleep(ms).await;
    }

    async fn send(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &Request,
    ) -> Result<Answer, DriverError> {
        let answer = self.inner.send(to, envelope, request).await;
        // Redlock's responses are concurrent, and the diagram draws them as they arrive.
        if to.object_kind() == Some(ObjectKind::Server) { answer } else { self.late(answer).await }
    }

    async fn control(&self, to: &NodeId, control: &Control) -> Result<ControlReply, DriverError> {
        let slows = matches!(control, Control::AddFault(it) if it.action == FaultAction::SlowStore);
        self.has_slow_store.update(|was_slow| slows || was_slow && !control.heals());
        self.late(self.inner.control(to, control).await).await
    }

    async fn hold_time(&self, to: &NodeId, request: HoldTime) -> Result<TimeHeld, DriverError> {
        self.late(self.inner.hold_time(to, request).await).await
    }

    async fn report(&self, events: Vec<TraceEvent>) -> Result<(), DriverError> {
        self.late(self.inner.report(events).await).await
    }

    async fn log_after(&self, seq: u64) -> Result<Vec<TraceEvent>, DriverError> {
        self.inner.log_after(seq).await
    }

    fn idle(&self) -> bool {
        self.inner.idle()
    }
}
