//! The lab as the runner sees it: real objects over HTTP, or the same machines in the page.
//!
//! Invariant: both answer to the same calls in real time, so that a lesson cannot tell
//! them apart; only the badge does. Nothing is decided here, and nothing is kept that the
//! lab does not have.

mod in_page;
pub(crate) mod log;
mod server;

use std::rc::Rc;

use gloo_timers::future::TimeoutFuture;
use lessons::driver::{Answer, Driver, DriverError};
use protocol::control::{Control, ControlReply};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::rules::{Preset, RulesUpdate};
use protocol::trace::TraceEvent;

use crate::client::api::{self, ApiError, LabStatus};

pub(crate) use in_page::{InPageLab, Machines, MakeLab};
use log::EventLog;
pub(crate) use server::ServerLab;

/// A way to one lab.
pub(crate) enum LabDriver {
    /// A server's objects.
    Live(ServerLab),
    /// The machines in this page.
    InPage(Rc<InPageLab>),
}

impl LabDriver {
    /// Real objects in a fresh lab; the server has just said that it is `now_ms`.
    pub(crate) fn live(lab: String, now_ms: u64) -> Self {
        Self::Live(ServerLab::new(lab, now_ms))
    }

    /// A lab of the server's that is there already, with everything that has happened in it.
    pub(crate) async fn reach(lab: &str) -> Result<(Self, LabStatus), ApiError> {
        let status = api::lab_status(lab).await?;
        let server = ServerLab::new(lab.to_owned(), status.now_ms);
        server.fetch().await?;
        Ok((Self::Live(server), status))
    }

    /// The machines in this page; new objects start with the preset's rules.
    pub(crate) fn in_page(make_lab: MakeLab, preset: Preset) -> Self {
        Self::InPage(InPageLab::new(make_lab, preset))
    }

    /// What has happened in the lab, as far as it is known here.
    pub(crate) fn log(&self) -> &EventLog {
        match self {
            Self::Live(server) => &server.log,
            Self::InPage(lab) => &lab.log,
        }
    }

    /// Waits until everything is in the log that has happened by now, as far as anybody has said.
    pub(crate) async fn catch_up(&self) -> Result<(), DriverError> {
        match self {
            Self::Live(server) => server.catch_up().await,
            Self::InPage(lab) => {
                lab.catch_up();
                Ok(())
            }
        }
    }

    /// Nobody looks at this lab any more, or waits for it: no further tries.
    pub(crate) fn end(&self) {
        self.log().read_no_more();
        if let Self::Live(server) = self {
            server.ended.set(true);
        }
    }

    /// Lets a lab in this page come to the end of what is asked of it at once, or in real time again.
    /// A server's objects have a time of their own.
    pub(crate) fn set_hurry(&self, hurries: bool) {
        if let Self::InPage(lab) = self {
            lab.set_hurry(hurries);
        }
    }

    fn is_hurried(&self) -> bool {
        matches!(self, Self::InPage(lab) if lab.is_hurried())
    }

    /// Whether the server has said that it does no more today.
    pub(crate) fn is_used_up(&self) -> bool {
        matches!(self, Self::Live(server) if server.is_used_up.get())
    }
}

impl Driver for LabDriver {
    fn now_ms(&self) -> u64 {
        match self {
            Self::Live(server) => server.clock.now_ms(),
            Self::InPage(lab) => lab.clock.now_ms(),
        }
    }

    async fn sleep(&self, ms: u64) {
        match self {
            Self::Live(_) => TimeoutFuture::new(ms.min(u64::from(u32::MAX)) as u32).await,
            Self::InPage(lab) => lab.sleep(ms).await,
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
            Self::InPage(lab) => Ok(lab.send(to, envelope, request).await),
        }
    }

    async fn control(&self, to: &NodeId, control: &Control) -> Result<ControlReply, DriverError> {
        match self {
            Self::Live(server) => server.control(to, control).await,
            Self::InPage(lab) => {
                lab.work(|machines| machines.control(to, control)).map_err(DriverError)
            }
        }
    }

    async fn set_rules(&self, to: &NodeId, update: RulesUpdate) -> Result<(), DriverError> {
        match self {
            Self::Live(server) => server.set_rules(to, &update).await,
            // Not by `control`: the first page sets rules only, and does not load what all other
            // controls answer.
            Self::InPage(lab) => {
                let set = lab.work(|machines| machines.control(to, &Control::Rules(update)));
                set.map(drop).map_err(DriverError)
            }
        }
    }

    async fn report(&self, events: Vec<TraceEvent>) -> Result<(), DriverError> {
        match self {
            Self::Live(server) => server.report(&events).await,
            Self::InPage(lab) => {
                lab.work(|machines| machines.report(events));
                Ok(())
            }
        }
    }

    async fn log_after(&self, seq: u64) -> Result<Vec<TraceEvent>, DriverError> {
        self.catch_up().await?;
        Ok(self.log().after(seq))
    }

    async fn news_after(&self, seq: u64, within_ms: u64) -> bool {
        let log = self.log();
        if log.is_fed() && !self.is_hurried() {
            log.until(|log| log.last_seq() > seq || !log.is_fed(), within_ms).await;
            return true;
        }
        false
    }

    fn idle(&self) -> bool {
        matches!(self, Self::InPage(lab) if lab.idle())
    }
}
