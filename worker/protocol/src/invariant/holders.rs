//! Mutual exclusion for locks that no authority grants: Redlock and leader election.
//!
//! A client holds such a lock until its own deadline. A client that acts after its deadline is a
//! stale holder, as with a lease, and does not count as a second holder.

use crate::held_time::HeldClocks;
use crate::ids::{Label, NodeId};
use crate::sorted::SortedMap;
use crate::trace::{TraceEvent, TraceKind};

/// A leader starts its term when it sends a request, which is earlier than the API server stores it.
const ELECTION_SLACK_MS: u64 = 500;

/// The current holders, reconstructed from the log.
#[derive(Clone, Debug, Default)]
pub(super) struct Holders {
    clocks: HeldClocks,
    /// Each client's Redlock value and deadline.
    majorities: SortedMap<NodeId, (Label, u64)>,
    /// The last leader of each Lease object, and the end of its term. Deleting the object does not
    /// end the term, because the leader is not told.
    leaders: SortedMap<(NodeId, String), (String, u64)>,
}

impl Holders {
    /// Describes the violation, if `event` adds a second holder.
    pub(super) fn observe(&mut self, event: &TraceEvent) -> Option<String> {
        self.clocks.observe(event);
        let (node, at_ms) = (&event.node, self.clocks.time_ms(&event.node, event.at_ms));
        match &event.kind {
            TraceKind::MajorityGained { value, until_ms, n_servers, .. } => {
                self.majorities.insert(node.clone(), (value.clone(), *until_ms));
                let mut all = self.majorities.iter();
                let (other, _) = all.find(|(other, held)| *other != node && held.1 > at_ms)?;
                let (name, other) = (node.name(), other.name());
                return Some(match n_servers {
                    1 => format!(
                        "Client {name} got the lock before client {other}'s TTL had expired."
                    ),
                    _ => format!(
                        "Client {name} locked a majority while client {other} still believed that it had one."
                    ),
                });
            }
            TraceKind::Unlocked { presented, .. } | TraceKind::UnlockRefused { presented } => {
                self.majorities.retain(|_, (value, _)| value != presented);
            }
            TraceKind::ElectionStored { lease, holder, lasts_ms, .. } => {
                let key = (node.clone(), lease.clone());
                let Some(holder) = holder else {
                    self.leaders.remove(&key);
                    return None;
                };
                let term = (holder.clone(), at_ms.saturating_add(*lasts_ms));
                let (other, until_ms) = self.leaders.insert(key, term)?;
                if other != *holder && until_ms > at_ms + ELECTION_SLACK_MS {
                    return Some(format!(
                        "Candidate `{holder}` became leader before the term of `{other}` had ended."
                    ));
                }
            }
            _ => {}
        }
        None
    }
}
