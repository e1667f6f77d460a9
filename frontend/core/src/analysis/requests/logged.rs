//! What an object's events reveal about a request that this browser did not capture.

use protocol::trace::{GrantedBy, TraceKind};
use serde_json::{Value, json};

use crate::playback::call::operation;
use crate::playback::rejection::rejection_outcome;

/// The operation that caused the event, and the request fields that the event records.
pub fn request(kind: &TraceKind) -> Option<(&str, Value)> {
    use TraceKind::*;
    let (operation, mut fields) = match kind {
        LeaseGranted { by: GrantedBy::Queue, .. } => return None,
        LeaseGranted { holder, nonce, ttl_ms, by, .. } => (
            if *by == GrantedBy::Renewal { "renew" } else { "acquire" },
            json!({ "holder": holder, "nonce": nonce, "ttl_ms": ttl_ms }),
        ),
        LeaseRefused { candidate: holder, .. }
        | WaiterQueued { holder, .. }
        | RequestExpired { holder, .. } => ("acquire", json!({ "holder": holder })),
        LeaseRenewed { holder, token, .. } => {
            ("renew", json!({ "holder": holder, "token": token }))
        }
        RenewalRefused { presented, .. } => ("renew", json!({ "token": presented })),
        LeaseReleased { token, forced: Some(reason), .. } => {
            ("force-release", json!({ "token": token, "reason": reason }))
        }
        LeaseReleased { token, .. }
        | ReleaseRepeated { token }
        | ReleaseRefused { presented: token, .. } => ("release", json!({ "token": token })),
        Claimed { lease, token, .. } | ClaimRefused { lease, presented: token, .. } => {
            ("claim", json!({ "lease": lease, "token": token }))
        }
        WriteApplied { lease, token, key, value, write_id: id, .. } => (
            "write",
            json!({ "lease": lease, "token": token, "key": key, "value": value, "write_id": id }),
        ),
        WriteAdmitted { lease, token, key, value }
        | WriteRefused { lease, presented: token, key, value, .. } => {
            ("write", json!({ "lease": lease, "token": token, "key": key, "value": value }))
        }
        WriteRepeated { write_id, key } | WriteConflicted { write_id, key } => {
            ("write", json!({ "key": key, "write_id": write_id }))
        }
        ValueRead { lease, token, key, .. } => {
            ("read", json!({ "lease": lease, "token": token, "key": key }))
        }
        ReadRefused { lease, key, presented, .. } => {
            ("read", json!({ "lease": lease, "token": presented, "key": key }))
        }
        AccountOpened { balance } => ("open", json!({ "balance": balance })),
        PreparingRecorded { legs, .. } => ("run", json!({ "legs": legs })),
        Locked { value, ttl_ms, .. } => ("lock", json!({ "value": value, "ttl_ms": ttl_ms })),
        LockRefused { value, .. } => ("lock", json!({ "value": value })),
        Unlocked { presented, .. } | UnlockRefused { presented } => {
            ("unlock", json!({ "value": presented }))
        }
        _ => (operation(kind)?, json!({})),
    };
    fields.as_object_mut()?.retain(|_, value| !value.is_null());
    Some((operation, fields))
}

/// The `outcome` of the response, if the event determines it.
pub fn outcome(kind: &TraceKind) -> Option<String> {
    use TraceKind::*;
    let outcome = match kind {
        LeaseGranted { by: GrantedBy::Queue, .. } => return None,
        LeaseGranted { .. } | LeaseRenewed { .. } => "granted",
        LeaseReleased { .. } | ReleaseRepeated { .. } => "released",
        WaiterQueued { .. } => "queued",
        WaiterLeft { .. } => "left",
        Claimed { .. } => "claimed",
        WriteApplied { .. } | OperationApplied { .. } => "applied",
        WriteRepeated { .. } | OperationRepeated { .. } => "duplicate",
        ValueRead { .. } => "value",
        ShardSealed { .. } => "sealed",
        ShardOpened { .. } | AccountOpened { .. } => "opened",
        Locked { .. } => "locked",
        Unlocked { .. } => "unlocked",
        ElectionStored { .. } => "stored",
        ElectionDeleted { .. } => "deleted",
        OutcomeTold { outcome } => outcome,
        _ => rejection_outcome(kind)?,
    };
    Some(outcome.to_owned())
}
