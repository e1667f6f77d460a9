//! Nothing is written once the lease is over.
//!
//! A holder's time counts from when it asked, not from when it was answered, and only by its own
//! clock. A fence would refuse what comes later; this is about work that has none.

use std::collections::BTreeMap;

use super::calls::{Call, Heard, Trial};
use super::{Verdict, fact};
use crate::trace::{MessageId, TraceKind};

/// So much later than its time a write has to be, in ms: a program that looked at its clock just
/// before is not blamed for a machine that was busy then.
const MARGIN_MS: u64 = 500;

pub(super) fn judge(trial: &Trial<'_>) -> Option<Verdict> {
    let lasts = lasts(trial);
    let granted = |call: &Call<'_>| match call.heard {
        Heard::Answer("granted" | "stored") => lasts.get(call.request).copied(),
        _ => None,
    };
    trial.calls.iter().filter(|call| call.operation == "write").find_map(|write| {
        let known =
            trial.calls.iter().filter(|call| call.by == write.by && call.heard_seq < write.seq);
        let last = known.filter_map(|call| Some((call.at_ms + granted(call)?, call))).next_back();
        let (until_ms, grant) = last?;
        let late_ms = write.at_ms.saturating_sub(until_ms);
        if late_ms <= MARGIN_MS {
            return None;
        }
        let who = trial.subject(write.by);
        let lasted_ms = until_ms - grant.at_ms;
        let proof = vec![
            fact(
                grant.seq,
                format!("{who} requested the lease. Its {lasted_ms} ms TTL starts here."),
            ),
            fact(grant.heard_seq, format!("{who} received its last grant or renewal.")),
            fact(write.seq, format!("{who} wrote {late_ms} ms after the lease expired.")),
        ];
        let advice = "Read a monotonic clock before you send the request, and add the TTL. Stop \
                      at that deadline unless a renewal that you sent in time was granted.";
        let sentence = "The client kept writing after its lease expired, when another client \
                        could have been the leader.";
        Some(Verdict::broke(sentence.to_owned(), proof, advice))
    })
}

/// For how long each request was given the lease, in ms.
fn lasts<'a>(trial: &Trial<'a>) -> BTreeMap<&'a MessageId, u64> {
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
