//! Rebuilds a client from the log after a page reload.
//!
//! The log has enough to continue: leases, reads and the pause state. In-flight requests are lost,
//! as in any process crash.

use std::collections::BTreeMap;

use protocol::ids::{Label, NodeId};
use protocol::trace::{MessageId, ObjectRecord, TraceEvent, TraceKind};

use super::{Belief, Client, Sealed};

impl Client {
    /// Rebuilds the client by replaying `log`. `boot_ms` is the current time.
    pub fn restore(name: Label, boot_ms: u64, log: &[TraceEvent]) -> Self {
        let mut client = Self::new(name, boot_ms);
        let node = client.node();
        let mut replies = BTreeMap::new();
        for event in log {
            if event.node == node {
                client.lamport = client.lamport.max(event.lamport);
                client.local_seq = client.local_seq.max(event.local_seq);
                client.replay(event, &replies);
            } else if let (Some(request), Some(data)) =
                (&event.request, ReplyData::from_event(event))
            {
                replies.insert(request.clone(), data);
            }
        }
        client
    }

    fn replay(&mut self, event: &TraceEvent, replies: &BTreeMap<MessageId, ReplyData>) {
        match &event.kind {
            TraceKind::ClientPaused => self.paused_since_ms = Some(event.at_ms),
            TraceKind::ClientResumed { .. } => self.paused_since_ms = None,
            TraceKind::ClockSet { offset_ms } => self.clock_offset_ms = *offset_ms,
            TraceKind::BeliefGained { lease: NodeId::Object(kind, lease), token, until_ms } => {
                let steady_until_ms = until_ms.saturating_add_signed(-self.clock_offset_ms);
                let (kind, token, until_ms) = (*kind, *token, *until_ms);
                let belief = Belief { kind, token, until_ms, steady_until_ms };
                self.beliefs.insert(lease.clone(), belief);
                self.tokens.insert(lease.clone(), token);
                self.last_lease = Some(lease.clone());
            }
            TraceKind::RequestSent { operation, .. } if operation == "lock" => self.n_locks += 1,
            TraceKind::BeliefLost { lease: NodeId::Object(_, lease), .. } => {
                self.beliefs.remove(lease);
            }
            TraceKind::ReplyReceived { .. } => {
                match event.request.as_ref().and_then(|request| replies.get(request)) {
                    Some(ReplyData::Value { key, value, version }) => {
                        self.record_read(key, *value, *version);
                    }
                    Some(ReplyData::Election { version, transitions }) => {
                        self.record_election_counters(*version, *transitions);
                    }
                    Some(ReplyData::Sealed(sealed)) => self.sealed = sealed.clone(),
                    None => {}
                }
            }
            _ => {}
        }
    }
}

/// A reply's contents, taken from the object's event because the client's event omits them.
enum ReplyData {
    Value { key: Label, value: Option<i64>, version: u64 },
    Sealed(Sealed),
    Election { version: u64, transitions: u64 },
}

impl ReplyData {
    fn from_event(event: &TraceEvent) -> Option<Self> {
        match (&event.kind, &event.record) {
            (TraceKind::ValueRead { key, value, version, .. }, _) => {
                Some(Self::Value { key: key.clone(), value: *value, version: *version })
            }
            (TraceKind::ElectionStored { version, transitions, .. }, _) => {
                Some(Self::Election { version: *version, transitions: *transitions })
            }
            (TraceKind::ShardSealed { .. }, Some(ObjectRecord::Shard(record))) => {
                let (state, sequences) = (record.state.clone(), record.sequences.clone());
                Some(Self::Sealed(Sealed { state, sequences, operations: record.operations() }))
            }
            _ => None,
        }
    }
}
