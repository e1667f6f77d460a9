//! Telling the log what the run remarks and what the clients have done.
//!
//! Invariant: events of other clients are told before a client acts, so that the order of the log
//! respects causality. The one who is about to act takes its own along with the request.

use std::rc::Rc;

use protocol::ids::{Label, NodeId};
use protocol::trace::{TraceEvent, TraceKind};

use super::Runner;
use crate::client::Client;
use crate::driver::{Driver, DriverError};

impl<D: Driver + 'static> Runner<D> {
    pub(super) fn remark(&mut self, kind: TraceKind) {
        self.lab_seq += 1;
        self.remarks.push(TraceEvent {
            seq: 0,
            at_ms: self.driver.now_ms(),
            node: NodeId::Lab,
            lamport: self.log.last().map_or(0, |event| event.lamport),
            local_seq: self.lab_seq,
            request: None,
            kind,
            decided_by: None,
            record: None,
            changes: None,
        });
    }

    /// Tells the log what the clients have not told yet; all but one, who is about to send.
    pub(super) async fn flush(&mut self, except: Option<&Label>) -> Result<(), DriverError> {
        let clients = self.clients.values().filter(|client| Some(client.name()) != except);
        let clients: Vec<_> = clients.flat_map(Client::unreported).cloned().collect();
        // The one who is about to send takes the remarks along.
        if clients.is_empty() && (self.remarks.is_empty() || except.is_some()) {
            return Ok(());
        }
        let mut events = self.remarks.clone();
        events.extend(clients);
        events.sort_by_key(|event| event.at_ms);
        let driver = Rc::clone(&self.driver);
        self.meanwhile(driver.report(events.clone())).await?;
        self.remarks.retain(|remark| !events.contains(remark));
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
