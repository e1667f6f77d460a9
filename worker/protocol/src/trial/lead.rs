//! Judges the `lead` task: a client must not write after its lease expires.
//!
//! The TTL runs on the holder's own clock, from when it sent the request rather than when it got
//! the response. Fencing would reject a late write, but this task models work that has no fence.

use std::collections::BTreeMap;

use super::calls::{Call, CallResult, Trial};
use super::{Verdict, fact};
use crate::trace::{Code, MessageId, TraceKind, Verb};

/// How late a write may be, in ms. A client that checked its clock in time should not fail because
/// a busy node then delayed it.
const MARGIN_MS: u64 = 500;

pub(super) fn judge(trial: &Trial<'_>) -> Option<Verdict> {
    let granted_ttls = granted_ttls(trial);
    let granted = |call: &Call<'_>| match call.result {
        CallResult::Response(Code::Granted | Code::Stored) => {
            granted_ttls.get(call.request).copied()
        }
        _ => None,
    };
    trial.calls.iter().filter(|call| call.operation == Verb::Write).find_map(|write| {
        let completed = trial
            .calls
            .iter()
            .filter(|call| call.client == write.client && call.result_seq < write.seq);
        let last =
            completed.filter_map(|call| Some((call.at_ms + granted(call)?, call))).next_back();
        let (until_ms, grant) = last?;
        let late_ms = write.at_ms.saturating_sub(until_ms);
        if late_ms <= MARGIN_MS {
            return None;
        }
        let who = trial.subject(write.client);
        let ttl_ms = until_ms - grant.at_ms;
        let proof = vec![
            fact(grant.seq, format!("{who} requested the lease. Its {ttl_ms} ms TTL starts here.")),
            fact(grant.result_seq, format!("{who} received its last grant or renewal.")),
            fact(write.seq, format!("{who} wrote {late_ms} ms after the lease expired.")),
        ];
        let advice = "Read a monotonic clock before you send the request, and add the TTL. Stop \
                      at that deadline unless a renewal that you sent in time was granted.";
        let sentence = "The client kept writing after its lease expired, when another client \
                        could have been the leader.";
        Some(Verdict::failed(sentence.to_owned(), proof, advice))
    })
}

/// The TTL that each request was granted, in ms.
fn granted_ttls<'a>(trial: &Trial<'a>) -> BTreeMap<&'a MessageId, u64> {
    let granted = trial.events.iter().filter_map(|event| {
        let lasts_ms = match &event.kind {
            TraceKind::LeaseGranted { ttl_ms, .. } => *ttl_ms,
            TraceKind::ElectionStored { lasts_ms, .. } => *lasts_ms,
            TraceKind::LeaseRenewed { expires_at_ms, clock_ms, .. } => {
                expires_at_ms.saturating_sub(*clock_ms)
            }
            _ => return None,
        };
        Some((event.request.as_ref()?, lasts_ms))
    });
    granted.collect()
}
