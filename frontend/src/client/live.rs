//! The script runner's driver: Durable Objects over HTTP, or a simulation in the browser.
//!
//! Both backends serve the same calls in real time, so a lesson cannot tell them apart.

mod fast_forward;
mod in_browser;
pub(crate) mod log;
mod lifecycle;
mod lost_response;
mod server;

use std::rc::Rc;

use gloo_timers::future::TimeoutFuture;
use protocol::api::LabInfo;
use protocol::control::{Control, ControlReply, HoldTime, TimeHeld};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::rules::Preset;
use protocol::trace::TraceEvent;
use script::driver::{Answer, Driver, DriverError};

use crate::client::api::{self, ApiError};
use crate::client::traffic::Traffic;

pub(crate) use in_browser::{SimulatedLab, Simulator, SimulatorFactory};
use log::EventLog;
pub(crate) use server::ServerLab;

/// A connection to one lab.
pub(crate) enum LabDriver {
    /// Durable Objects on a server.
    Live(Box<ServerLab>),
    /// State machines simulated in the browser.
    Simulated(Rc<SimulatedLab>),
}

impl LabDriver {
    /// Connects to a newly created lab. `now_ms` is the server's current time.
    pub(crate) fn live(lab: String, now_ms: u64) -> Self {
        Self::Live(Box::new(ServerLab::new(lab, now_ms)))
    }

    /// Connects to an existing lab and fetches its log.
    pub(crate) async fn connect(lab: &str) -> Result<(Self, LabInfo), ApiError> {
        let status = api::lab_status(lab).await?;
        let server = ServerLab::new(lab.to_owned(), status.now_ms);
        match server.fetch_all(status.last_seq).await {
            // Viewers have their own hourly limit, so the log of a stopped lab can still be read.
            Err(ApiError::RateLimited(_)) if lab != status.view => {
                server.log.append(api::events_after(&status.view, 0).await?);
            }
            fetched => fetched?,
        }
        Ok((Self::Live(Box::new(server)), status))
    }

    /// Creates a simulated lab. New objects start with the preset's rules.
    pub(crate) fn simulated(make_lab: SimulatorFactory, preset: Preset) -> Self {
        Self::Simulated(SimulatedLab::new(make_lab, preset))
    }

    /// The ID of a lab on a server.
    pub(crate) fn lab(&self) -> Option<&str> {
        let Self::Live(server) = self else { return None };
        Some(&server.lab)
    }

    /// The local replica of the lab's event log.
    pub(crate) fn log(&self) -> &EventLog {
        match self {
            Self::Live(server) => &server.log,
            Self::Simulated(lab) => &lab.log,
        }
    }

    /// The requests that this page has sent to the lab.
    pub(crate) fn traffic(&self) -> &Traffic {
        match self {
            Self::Live(server) => &server.traffic,
            Self::Simulated(lab) => &lab.traffic,
        }
    }

    /// Waits until the local log has every event that the lab is known to have.
    pub(crate) async fn catch_up(&self) -> Result<(), DriverError> {
        match self {
            Self::Live(server) => server.catch_up().await,
            Self::Simulated(lab) => {
                lab.catch_up();
                Ok(())
            }
        }
    }

    /// Turns fast-forward on or off. Has no effect on a server's lab.
    pub(crate) fn set_fast_forward(&self, enabled: bool) {
        if let Self::Simulated(lab) = self {
            lab.set_fast_forward(enabled);
        }
    }

    fn is_fast_forwarding(&self) -> bool {
        matches!(self, Self::Simulated(lab) if lab.is_fast_forwarding())
    }

    /// The first error that left the lab unreachable or in an unknown state.
    pub(crate) fn failure(&self) -> Option<ApiError> {
        let Self::Live(server) = self else { return None };
        server.failure()
    }
}

impl Driver for LabDriver {
    fn now_ms(&self) -> u64 {
        match self {
            Self::Live(server) => server.clock.now_ms(),
            Self::Simulated(lab) => lab.clock.now_ms(),
        }
    }

    async fn sleep(&self, ms: u64) {
        match self {
            Self::Live(_) => TimeoutFuture::new(ms.min(u64::from(u32::MAX)) as u32).await,
            Self::Simulated(lab) => lab.sleep(ms).await,
        }
    }

    async fn send(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &Request,
    ) -> Result<Answer, DriverError> {
        match self {
            Self::Live(server) => server.send(to, envelope, request).await,
            Self::Simulated(lab) => lab.send(to, envelope, request).await.map_err(DriverError),
        }
    }

    async fn control(&self, to: &NodeId, control: &Control) -> Result<ControlReply, DriverError> {
        match self {
            Self::Live(server) => server.control(to, control).await,
            Self::Simulated(lab) => {
                lab.with_simulator(|simulator| simulator.control(to, control)).map_err(DriverError)
            }
        }
    }

    async fn hold_time(&self, to: &NodeId, request: HoldTime) -> Result<TimeHeld, DriverError> {
        match self {
            Self::Live(server) => server.hold_time(to, request).await,
            Self::Simulated(lab) => lab
                .with_simulator(|simulator| simulator.hold_time(to, request))
                .map_err(DriverError),
        }
    }

    async fn report(&self, events: Vec<TraceEvent>) -> Result<(), DriverError> {
        match self {
            Self::Live(server) => server.report(&events).await,
            Self::Simulated(lab) => {
                lab.with_simulator(|simulator| simulator.report(events));
                Ok(())
            }
        }
    }

    async fn log_after(&self, seq: u64) -> Result<Vec<TraceEvent>, DriverError> {
        self.catch_up().await?;
        Ok(self.log().after(seq))
    }

    async fn wait_for_events(&self, seq: u64, within_ms: u64) -> bool {
        let log = self.log();
        if log.is_streaming() && !self.is_fast_forwarding() {
            log.wait_until(|log| log.last_seq() > seq || !log.is_streaming(), within_ms).await;
            return true;
        }
        match self {
            Self::Live(server) => server.long_poll(seq, within_ms).await,
            Self::Simulated(_) => false,
        }
    }

    fn normal_rtt_ms(&self) -> u64 {
        if let Self::Simulated(_) = self { in_browser::NORMAL_RTT_MS } else { 0 }
    }

    fn idle(&self) -> bool {
        matches!(self, Self::Simulated(lab) if lab.idle())
    }
}
