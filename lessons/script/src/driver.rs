//! The runner's interface to a clock and to a lab's objects.
//!
//! There are three drivers: the simulator ([`crate::sim_driver`]), the browser (`fetch`), and the
//! smoke test (blocking HTTP on threads). A script behaves the same on all of them.
//!
//! Invariant: a driver passes requests, replies and events through unchanged. Message faults are
//! injected by the client ([`crate::client`]), and object faults by the objects themselves.

use core::fmt;

use protocol::control::{Control, ControlReply, HoldTime, TimeHeld};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::rules::RulesUpdate;
use protocol::trace::TraceEvent;

pub use protocol::sim::Answer;

/// A connection to one lab. All futures run on one thread, so none needs to be `Send`.
#[allow(async_fn_in_trait, reason = "every user awaits on the thread that made the future")]
pub trait Driver {
    /// Unix time in milliseconds. It never decreases.
    fn now_ms(&self) -> u64;

    /// Sleeps for `ms` of real or simulated time.
    async fn sleep(&self, ms: u64);

    /// Sends a request and waits for its response.
    async fn send(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &Request,
    ) -> Result<Answer, DriverError>;

    /// Sends a control request, such as a crash or a fault injection, to an object.
    async fn control(&self, to: &NodeId, control: &Control) -> Result<ControlReply, DriverError>;

    /// Holds or advances an object's clock. This is idempotent. The default fails, so such a driver
    /// runs scripts only on real time.
    async fn hold_time(&self, _to: &NodeId, _request: HoldTime) -> Result<TimeHeld, DriverError> {
        Err(DriverError("this driver cannot hold time: remove `time held`".to_owned()))
    }

    /// Changes the rules of an object.
    async fn set_rules(&self, to: &NodeId, update: RulesUpdate) -> Result<(), DriverError> {
        self.control(to, &Control::Rules(update)).await.map(drop)
    }

    /// Appends client events and notes to the log. This is idempotent.
    async fn report(&self, events: Vec<TraceEvent>) -> Result<(), DriverError>;

    /// Returns all of the lab's events after `seq`.
    async fn log_after(&self, seq: u64) -> Result<Vec<TraceEvent>, DriverError>;

    /// Waits up to `within_ms` for events after `seq`. Returns `false` immediately if the driver
    /// has no event stream, in which case the caller must poll the log.
    async fn wait_for_events(&self, _seq: u64, _within_ms: u64) -> bool {
        false
    }

    /// The runner lengthens short TTLs and timeouts only if round trips take longer than this. A
    /// simulator's own latency is part of the scenario, and is no reason to change it.
    fn normal_rtt_ms(&self) -> u64 {
        0
    }

    /// Called when all of the runner's futures are pending. Returns `true` if they should be polled
    /// again. The simulator advances its clock here, and a blocking driver sleeps briefly. A driver
    /// whose futures wake the task keeps the default.
    fn idle(&self) -> bool {
        false
    }
}

/// A transport failure or a request that the lab could not process. Never a protocol outcome.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DriverError(pub String);

impl fmt::Display for DriverError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for DriverError {}
