//! What an object's events reveal about a request that this browser did not capture.

use protocol::trace::{GrantedBy, TraceKind, Verb};
use serde_json::{Value, json};

/// The operation that caused the event, and the request fields that the event records.
pub fn request(kind: &TraceKind) -> Option<(Verb, Value)> {
    use TraceKind::*;
    let operation = || kind.facts().operation.cloned();
    let (operation, mut fields) = match kind {
        LeaseGranted { by: GrantedBy::Queue, .. } => return None,
        LeaseGranted { holder, nonce, ttl_ms, by, .. } => (
            if *by == GrantedBy::Renewal { Verb::Renew } else { Verb::Acquire },
            json!({ "holder": holder, "nonce": nonce, "ttl_ms": ttl_ms }),
        ),
        LeaseRefused { candidate: holder, .. }
        | WaiterQueued { holder, .. }
        | RequestExpired { holder, .. } => (Verb::Acquire, json!({ "holder": holder })),
        LeaseRenewed { holder, token, .. } => {
            (Verb::Renew, json!({ "holder": holder, "token": token }))
        }
        RenewalRefused { presented, .. } => (Verb::Renew, json!({ "token": presented })),
        LeaseReleased { token, forced: Some(reason), .. } => {
            (Verb::ForceRelease, json!({ "token": token, "reason": reason }))
        }
        LeaseReleased { token, .. }
        | ReleaseRepeated { token }
        | ReleaseRefused { presented: token, .. } => (Verb::Release, json!({ "token": token })),
        Claimed { lease, token, .. } | ClaimRefused { lease, presented: token, .. } => {
            (Verb::Claim, json!({ "lease": lease, "token": token }))
        }
        WriteApplied { lease, token, key, value, write_id: id, .. } => (
            Verb::Write,
            json!({ "lease": lease, "token": token, "key": key, "value": value, "write_id": id }),
        ),
        WriteAdmitted { lease, token, key, value }
        | WriteRefused { lease, presented: token, key, value, .. } => {
            (Verb::Write, json!({ "lease": lease, "token": token, "key": key, "value": value }))
        }
        WriteRepeated { write_id, key } | WriteConflicted { write_id, key } => {
            (Verb::Write, json!({ "key": key, "write_id": write_id }))
        }
        ValueRead { lease, token, key, .. } => {
            (Verb::Read, json!({ "lease": lease, "token": token, "key": key }))
        }
        ReadRefused { lease, key, presented, .. } => {
            (Verb::Read, json!({ "lease": lease, "token": presented, "key": key }))
        }
        _ if let Some(statement) = kind.row_statement() => (operation()?, json!(statement)),
        AccountOpened { balance } => (Verb::Open, json!({ "balance": balance })),
        PreparingRecorded { legs, .. } => (Verb::Run, json!({ "legs": legs })),
        Locked { value, ttl_ms, .. } => (Verb::Lock, json!({ "value": value, "ttl_ms": ttl_ms })),
        LockRefused { value, .. } => (Verb::Lock, json!({ "value": value })),
        Unlocked { presented, .. } | UnlockRefused { presented } => {
            (Verb::Unlock, json!({ "value": presented }))
        }
        EffectPerformed { draft: Some(draft), .. }
        | EffectReplayed { draft: Some(draft), .. }
        | DraftRetrieved { draft, .. }
        | EffectRefused { draft: Some(draft), .. } => (operation()?, json!({ "draft": draft })),
        DraftProcessing { draft, settlement } => {
            (Verb::Confirm, json!({ "draft": draft, "settlement": settlement }))
        }
        EffectPerformed { action, amount, idempotency_key: key, .. }
        | EffectReplayed { action, amount, idempotency_key: key, .. }
        | EffectRefused { action: Some(action), amount, idempotency_key: key, .. } => {
            (operation()?, json!({ "action": action, "amount": amount, "idempotency_key": key }))
        }
        DraftCreated { action, amount, .. } => {
            (Verb::Create, json!({ "action": action, "amount": amount }))
        }
        EffectsCounted { action, .. } => (Verb::Count, json!({ "action": action })),
        _ => (operation()?, json!({})),
    };
    fields.as_object_mut()?.retain(|_, value| !value.is_null());
    Some((operation, fields))
}
