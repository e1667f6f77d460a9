//! Follows a lab's event log over HTTP.
//!
//! Viewers share one lab, so they use long polling. A lab's owner polls at an interval: a held
//! request keeps the Durable Object awake, and 40 labs would exhaust the free plan's daily duration
//! quota within an hour.

use std::rc::Rc;

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::document;
use protocol::api::EventsPage;
use protocol::trace::TraceEvent;

use crate::browser::clock::uptime_ms;
use crate::client::idle;
use crate::client::live::log::EventLog;
use crate::client::polling::{Channel, WAIT_MS, request};
use crate::client::transport::{Closed, TransportEvent};

/// The average time between polls is at least this long.
const INTERVAL_MS: u32 = 5_000;
/// The pause after a response, in which a step's events collect into one batch.
const PAUSE_MS: u32 = 500;
/// How many polls may follow each other faster than the interval.
const BURST: u32 = 30;
const READ_ONLY_ID_LENGTH: usize = 64;

/// Appends the events that either transport received. Returns `false` on a gap.
pub(super) fn receive(log: &EventLog, events: Vec<TraceEvent>) -> bool {
    if !events.is_empty() {
        idle::record_lab_event();
    }
    log.append(events)
}

/// Polls until a request fails.
pub(super) async fn run(lab: String, log: Rc<EventLog>, channel: Channel) -> Closed {
    let is_viewer = lab.len() == READ_ONLY_ID_LENGTH;
    let mut pacer = Pacer::default();
    let mut is_current = false;
    loop {
        // A hidden tab saves its requests, and frees one of the browser's few connections.
        while document().hidden() {
            is_current = false;
            channel.emit(TransportEvent::Behind);
            TimeoutFuture::new(PAUSE_MS).await;
        }
        let wait_ms = if is_viewer && is_current { WAIT_MS } else { 0 };
        let text = read_page(&lab, log.last_seq(), wait_ms).await?;
        let Ok(EventsPage { events, more, .. }) = serde_json::from_str::<EventsPage>(&text) else {
            // JSON comes from a newer release, which the endpoint reports. Anything else comes
            // from the network, such as a captive portal's login page.
            if text.starts_with('{') {
                channel.emit(TransportEvent::Message(&text));
            }
            return None;
        };
        let is_quiet = events.is_empty() && !is_viewer;
        if !receive(&log, events) {
            return None;
        }
        is_current = !more;
        channel.emit(if is_current { TransportEvent::Open } else { TransportEvent::Behind });
        if is_current {
            let pause_ms = pacer.pause_ms(uptime_ms());
            TimeoutFuture::new(if is_quiet { INTERVAL_MS } else { pause_ms }).await;
        }
    }
}

/// Requests the events that follow `after`, and waits up to `wait_ms` if there are none.
pub(super) async fn read_page(lab: &str, after: u64, wait_ms: u32) -> Option<String> {
    let path = format!("/api/labs/{lab}/events?after={after}&changes=1&wait_ms={wait_ms}");
    request(&path, None, wait_ms).await
}

/// A token bucket, which bounds the cost of following a lab that never goes quiet.
#[derive(Default)]
struct Pacer {
    full_at_ms: f64,
}

impl Pacer {
    /// Takes a token, and returns the pause before the next poll.
    fn pause_ms(&mut self, now_ms: f64) -> u32 {
        self.full_at_ms = self.full_at_ms.max(now_ms) + f64::from(INTERVAL_MS);
        ((self.full_at_ms - now_ms) as u32).saturating_sub(BURST * INTERVAL_MS).max(PAUSE_MS)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_busy_lab_costs_750_polls_an_hour_and_a_break_restores_the_burst() {
        let (mut pacer, mut now_ms, mut n_polls) = (Pacer::default(), 0.0, 0);
        while now_ms < 3_600_000.0 {
            let pause_ms = pacer.pause_ms(now_ms);
            assert!(pause_ms <= INTERVAL_MS);
            now_ms += f64::from(pause_ms);
            n_polls += 1;
        }
        assert_eq!(n_polls, 750);
        assert_eq!(pacer.pause_ms(now_ms + 60_000.0), PAUSE_MS);
    }
}
