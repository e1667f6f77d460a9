//! The lab's event socket, which loses nothing.
//!
//! Invariant: every (re)connection asks for what comes after the last event that the log
//! has, so a gap cannot open; the log checks the numbers all the same and says when one is
//! missing. It keeps no events, and the log knows whether it brings any.

use std::rc::Rc;

use futures_util::FutureExt as _;
use futures_util::future::LocalBoxFuture;
use protocol::trace::TraceEvent;
use serde::Deserialize;

use crate::client::api::{self, ApiError};
use crate::client::live::log::EventLog;
use crate::client::reconnect::{End, Line, Standing};

pub(crate) use crate::client::reconnect::Link;

/// A socket that stays open until it is dropped.
pub(crate) type Socket = Line<LabEnd>;

/// A lab's log.
pub(crate) struct LabEnd {
    lab: String,
    log: Rc<EventLog>,
    /// The connection has changed.
    on_link: Box<dyn Fn(Link)>,
}

impl LabEnd {
    /// What happens in the lab comes into its log.
    pub(crate) fn new(lab: &str, log: Rc<EventLog>, on_link: impl Fn(Link) + 'static) -> Self {
        Self { lab: lab.to_owned(), log, on_link: Box::new(on_link) }
    }
}

#[derive(Deserialize)]
struct Frame {
    events: Vec<TraceEvent>,
}

impl End for LabEnd {
    fn path(&self) -> String {
        format!("/api/labs/{}/socket?after={}&changes=1", self.lab, self.log.last_seq())
    }

    fn take(&self, text: &str) -> bool {
        match serde_json::from_str::<Frame>(text) {
            Ok(frame) => self.log.take(frame.events),
            Err(_) => {
                self.heed(Link::Outdated);
                true
            }
        }
    }

    fn heed(&self, link: Link) {
        self.log.set_fed(link == Link::Open);
        (self.on_link)(link);
    }

    fn fall_silent(&self) {
        self.log.set_fed(false);
    }

    fn standing(&self) -> LocalBoxFuture<'static, Standing> {
        let lab = self.lab.clone();
        async move { api::lab_status(&lab).await.map_or_else(Standing::after, |_| Standing::There) }
            .boxed_local()
    }
}

impl Standing {
    /// What an error says of it.
    pub(crate) fn after(error: ApiError) -> Self {
        match error {
            error if error.is_gone() => Self::Gone,
            ApiError::UsedUp(until_ms) => Self::UsedUpUntil(until_ms),
            _ => Self::Unknown,
        }
    }
}
