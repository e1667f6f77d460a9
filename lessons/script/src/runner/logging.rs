//! Reports the runner's and the clients' events to the lab's log.
//!
//! Invariant: the other clients' events are flushed before a client acts, so the log's order
//! respects causality. The acting client's own events piggyback on its request.

use std::rc::Rc;

use protocol::ids::{Label, NodeId};
use protocol::trace::{TraceEvent, TraceKind};

use super::Runner;
use crate::client::Client;
use crate::driver::{Driver, DriverError};

/// Removes the lab's queued events that are among `reported`.
pub(super) fn remove_reported(queued: &mut Vec<TraceEvent>, reported: &[TraceEvent]) {
    queued.retain(|event| {
        !reported.iter().any(|other| other.node == event.node && other.local_seq == event.local_seq)
    });
}

impl<D: Driver + 'static> Runner<D> {
    pub(super) fn queue_lab_event(&mut self, kind: TraceKind) {
        let event = self.lab_event(self.driver.now_ms(), kind);
        self.lab_events.push(event);
    }

    fn lab_event(&mut self, at_ms: u64, kind: TraceKind) -> TraceEvent {
        self.lab_seq += 1;
        TraceEvent {
            seq: 0,
            at_ms,
            node: NodeId::Lab,
            lamport: self.log.last().map_or(0, |event| event.lamport),
            local_seq: self.lab_seq,
            request: None,
            kind,
            decided_by: None,
            record: None,
            changes: None,
        }
    }

    /// Logs why the run no longer matches its script.
    pub async fn log_divergence(&mut self, reason: &str) -> Result<(), DriverError> {
        self.queue_lab_event(TraceKind::diverged(reason));
        self.flush(None).await
    }

    /// Removes a step's marker, unless it has been logged.
    pub(super) fn withdraw_marker(&mut self, step: &str) {
        self.lab_events.retain(|event| event.kind.step() != Some(step));
    }

    /// Sends all unreported events to the log, except those of a client that is about to send.
    pub(super) async fn flush(&mut self, except: Option<&Label>) -> Result<(), DriverError> {
        self.report(except, None).await
    }

    /// Flushes, and then logs the run's held time.
    pub(super) async fn log_time_marker(&mut self, at_ms: u64) -> Result<(), DriverError> {
        let marker = self.lab_event(at_ms, TraceKind::time_marker());
        self.report(None, Some(marker)).await
    }

    async fn report(
        &mut self,
        except: Option<&Label>,
        last: Option<TraceEvent>,
    ) -> Result<(), DriverError> {
        let clients = self.clients.values().filter(|client| Some(client.name()) != except);
        let client_events: Vec<_> = clients.flat_map(Client::unreported).cloned().collect();
        // If a client is about to send, the lab events can piggyback on its request.
        if last.is_none()
            && client_events.is_empty()
            && (self.lab_events.is_empty() || except.is_some())
        {
            return Ok(());
        }
        let mut events = self.lab_events.clone();
        events.extend(client_events);
        events.sort_by_key(|event| event.at_ms);
        events.extend(last);
        let driver = Rc::clone(&self.driver);
        self.while_polling(driver.report(events.clone())).await?;
        remove_reported(&mut self.lab_events, &events);
        for event in events {
            if let NodeId::Client(name) = &event.node
                && let Some(client) = self.clients.get_mut(name)
            {
                client.reported(event.local_seq);
            }
        }
        Ok(())
    }
}
