//! Rebuilds a client from the log after a page reload.
//!
//! Two things are lost, as in any process crash: in-flight requests, including responses that a
//! paused client has not read, and a fault that is set for the next request.

#[cfg(test)]
mod tests;

use protocol::apiserver::Lease;
use protocol::control::HeldClocks;
use protocol::ids::{Label, NodeId, ObjectKind};
use protocol::trace::{Code, ObjectRecord, TraceEvent, TraceKind};

use super::{Belief, Client, KeyRead, Sealed};
use crate::job::Interpreter;

impl Client {
    /// Rebuilds the client by replaying `log`. `boot_ms` is the current time. Returns `None` if its
    /// `job` can't take the logged steps.
    pub fn restore(
        name: Label,
        job: Option<Interpreter<'_>>,
        boot_ms: u64,
        log: &[TraceEvent],
    ) -> Option<Self> {
        let mut client = Self::new(name, boot_ms);
        let (node, mut clocks) = (client.node(), HeldClocks::default());
        for (index, event) in log.iter().enumerate() {
            clocks.observe(event);
            client.held_ms = clocks.run_ms();
            if event.node == node {
                client.lamport = client.lamport.max(event.lamport);
                client.local_seq = client.local_seq.max(event.local_seq);
                match &event.kind {
                    TraceKind::JobMoved { turn, state, .. } => {
                        client.replay_move(job?, *turn, state)?
                    }
                    _ => client.replay(log, index),
                }
            }
        }
        Some(client)
    }

    fn replay(&mut self, log: &[TraceEvent], index: usize) {
        let event = &log[index];
        match &event.kind {
            TraceKind::ClientPaused => self.paused_since_ms = Some(self.monotonic_ms(event.at_ms)),
            TraceKind::ClientResumed { .. } => self.paused_since_ms = None,
            TraceKind::ClockSet { offset_ms } => self.clock_offset_ms = *offset_ms,
            TraceKind::BeliefGained { lease: NodeId::Object(kind, lease), token, until_ms } => {
                let monotonic_until_ms = until_ms.saturating_add_signed(-self.clock_offset_ms);
                let (kind, token, until_ms) = (*kind, *token, *until_ms);
                let belief = Belief { kind, token, until_ms, monotonic_until_ms };
                self.beliefs.insert(lease.clone(), belief);
                self.failed_renewals_ms.remove(lease);
                if kind == ObjectKind::Apiserver {
                    self.terms.insert(lease.clone(), token);
                }
                self.tokens.insert(lease.clone(), token);
                self.last_lease = Some(lease.clone());
            }
            kind @ TraceKind::RequestSent { .. } => {
                self.count_lock_value(kind);
                self.note_renewal(event.at_ms, kind);
            }
            TraceKind::BeliefLost { lease: NodeId::Object(_, lease), .. } => {
                self.beliefs.remove(lease);
            }
            TraceKind::ReplyReceived {
                from: from @ NodeId::Object(kind, name), outcome, ..
            } => {
                let is_request = |sent: &TraceEvent| {
                    sent.request == event.request
                        && matches!(sent.kind, TraceKind::RequestSent { .. })
                };
                let sent = log[..index].iter().rposition(is_request).unwrap_or(0);
                match (kind, outcome) {
                    (ObjectKind::Lease, Code::Granted) => {
                        self.requested_at_ms.insert(name.clone(), log[sent].at_ms);
                    }
                    (ObjectKind::Apiserver, Code::Found | Code::Stored) => {
                        if let Some(lease) = returned_lease(log, index, from) {
                            self.observe(event.at_ms, name, lease);
                        }
                    }
                    (ObjectKind::Apiserver, Code::Missing | Code::Deleted) => {
                        self.observe_absence(name)
                    }
                    (ObjectKind::Apiserver, Code::Conflict) => self.forget_election(name),
                    (_, Code::Value | Code::Sealed | Code::StorageLost) => {
                        self.replay_response(event, from, log, sent)
                    }
                    _ => {}
                }
            }
            _ => {}
        }
    }

    /// Takes a response's contents from the object's event, because the client's event omits them.
    /// The first event after `log[sent]` counts: the client ignores the response to a duplicate.
    fn replay_response(
        &mut self,
        received: &TraceEvent,
        object: &NodeId,
        log: &[TraceEvent],
        sent: usize,
    ) {
        // A step that changes nothing, such as a repeated seal, logs no record.
        let mut record = None;
        for (index, event) in log.iter().enumerate().filter(|(_, event)| event.node == *object) {
            record = event.record.as_ref().or(record);
            if index < sent || event.request != received.request {
                continue;
            }
            match (&event.kind, record) {
                (TraceKind::ValueRead { key, value, version, .. }, _) => {
                    self.record_read(object, key, KeyRead { value: *value, version: *version });
                }
                (TraceKind::LossNoticed { n_losses, .. }, _) => {
                    self.losses.insert(object.clone(), (*n_losses, received.at_ms));
                }
                (TraceKind::ShardSealed { .. }, Some(ObjectRecord::Shard(record))) => {
                    let (state, sequences) = (record.state.clone(), record.sequences.clone());
                    self.sealed = Sealed { state, sequences, operations: record.operations() };
                }
                _ => continue,
            }
            return;
        }
    }
}

/// The lease in the response at `log[index]`. An API server logs neither reads nor no-op updates,
/// so this searches its records for the response's version.
fn returned_lease<'a>(log: &'a [TraceEvent], index: usize, server: &NodeId) -> Option<&'a Lease> {
    let TraceKind::ReplyReceived { lease_version: Some(version), .. } = log[index].kind else {
        return None;
    };
    // Search backward first, because versions restart after a storage loss.
    let (before, after) = log.split_at(index);
    before.iter().rev().chain(after).find_map(|event| match &event.record {
        Some(ObjectRecord::Apiserver(record)) if event.node == *server => {
            record.leases.iter().find(|lease| lease.version == version)
        }
        _ => None,
    })
}
