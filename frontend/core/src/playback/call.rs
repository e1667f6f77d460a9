//! Reconstructs the calls of untraced clients: external programs that emit no events.
//!
//! Their requests, leases and reads are inferred from the receiving object's events. The log does
//! not show whether a response reached the client.

use std::sync::Arc;

use protocol::ids::{FencingToken, NodeId};
use protocol::provider::effect_text;
use protocol::trace::{RequestParams, TraceEvent, TraceKind, Verb, sender_of};

use super::client::Belief;
use super::snapshot::Snapshot;

impl Snapshot {
    /// Applies an object's event to the untraced client that caused it, which may be new.
    pub(super) fn apply_untraced_call(&mut self, event: &Arc<TraceEvent>) {
        let Some(node) = event.request.as_ref().and_then(sender_of).map(NodeId::Client) else {
            return;
        };
        let time_ms = self.clocks.time_ms(&event.node, event.at_ms);
        let is_new = self.client(&node).is_none();
        let client = self.client_mut(&node);
        client.is_untraced |= is_new;
        if client.is_untraced {
            update_beliefs(&mut client.beliefs, event, time_ms);
            // An untraced client runs no script, so no step marker will set this.
            self.has_begun = true;
            self.spotlight.get_or_insert_with(|| event.clone());
        }
    }
}

/// Updates a client's beliefs to match the object's response.
fn update_beliefs(beliefs: &mut Vec<Belief>, event: &TraceEvent, time_ms: u64) {
    if let TraceKind::ElectionStored { holder, since, lasts_ms, .. } = &event.kind {
        beliefs.retain(|belief| belief.lease != event.node);
        if let (Some(_), Ok(token)) = (holder, FencingToken::try_from(*since)) {
            let (lease, gained_ms) = (event.node.clone(), event.at_ms);
            beliefs.push(Belief { lease, token, until_ms: time_ms + lasts_ms, gained_ms });
        }
        return;
    }
    let (TraceKind::LeaseGranted { token, expires_at_ms, .. }
    | TraceKind::LeaseRenewed { token, expires_at_ms, .. }) = &event.kind
    else {
        if matches!(event.kind, TraceKind::LeaseReleased { .. } | TraceKind::RenewalRefused { .. })
        {
            beliefs.retain(|belief| belief.lease != event.node);
        }
        return;
    };
    beliefs.retain(|belief| belief.lease != event.node);
    let (lease, until_ms, gained_ms) = (event.node.clone(), *expires_at_ms, event.at_ms);
    beliefs.push(Belief { lease, token: *token, until_ms, gained_ms });
}

/// Infers a request's operation, summary and parameters from the event that it caused.
pub(crate) fn infer_request(kind: &TraceKind) -> (Verb, String, RequestParams) {
    let no_params = RequestParams::default();
    let verb = kind.facts().operation.cloned().unwrap_or_else(|| "request".into());
    let with_token =
        |token: &FencingToken| RequestParams { token: Some(*token), ..RequestParams::default() };
    match kind {
        _ if let Some(statement) = kind.row_statement() => {
            let (token, change) = (statement.token, statement.change.clone());
            (verb, statement.to_string(), RequestParams { token, change, ..no_params })
        }
        TraceKind::DraftRetrieved { draft, .. }
        | TraceKind::EffectRefused { operation: Verb::Retrieve, draft: Some(draft), .. } => {
            (Verb::Retrieve, format!("retrieve draft {draft}"), no_params)
        }
        TraceKind::LeaseRenewed { token, .. }
        | TraceKind::RenewalRefused { presented: token, .. } => {
            (Verb::Renew, format!("renew token {token}"), with_token(token))
        }
        TraceKind::LeaseReleased { token, .. }
        | TraceKind::ReleaseRepeated { token }
        | TraceKind::ReleaseRefused { presented: token, .. } => {
            (Verb::Release, format!("release token {token}"), with_token(token))
        }
        TraceKind::Claimed { token, .. } | TraceKind::ClaimRefused { presented: token, .. } => {
            (Verb::Claim, format!("claim · token {token}"), with_token(token))
        }
        TraceKind::WriteApplied { key, value, token, .. }
        | TraceKind::WriteAdmitted { key, value, token, .. }
        | TraceKind::WriteRefused { key, value, presented: token, .. } => {
            let text = format!("write {key} = {value} · token {token}");
            (Verb::Write, text, RequestParams { key: Some(key.clone()), ..with_token(token) })
        }
        TraceKind::WriteRepeated { key, .. } => (
            Verb::Write,
            format!("write {key}"),
            RequestParams { key: Some(key.clone()), ..no_params },
        ),
        TraceKind::ValueRead { key, .. } | TraceKind::ReadRefused { key, .. } => (
            Verb::Read,
            format!("read {key}"),
            RequestParams { key: Some(key.clone()), ..no_params },
        ),
        TraceKind::OperationApplied { summary, .. }
        | TraceKind::OperationNumbered { summary, .. } => (Verb::Apply, summary.clone(), no_params),
        TraceKind::ElectionStored { lease, .. } | TraceKind::ElectionRefused { lease, .. } => {
            (Verb::Put, format!("put {lease}"), no_params)
        }
        TraceKind::ElectionDeleted { lease } => {
            (Verb::Delete, format!("delete {lease}"), no_params)
        }
        TraceKind::Prepared { delta, .. } | TraceKind::PrepareRefused { delta, .. } => (
            Verb::Prepare,
            "prepare".to_owned(),
            RequestParams { value: Some(*delta), ..no_params },
        ),
        TraceKind::AccountOpened { balance } => {
            (Verb::Open, format!("open with ${balance}"), no_params)
        }
        TraceKind::DraftProcessing { draft, .. }
        | TraceKind::EffectPerformed { draft: Some(draft), .. }
        | TraceKind::EffectReplayed { draft: Some(draft), .. }
        | TraceKind::EffectRefused { draft: Some(draft), .. } => {
            (Verb::Confirm, format!("confirm draft {draft}"), no_params)
        }
        TraceKind::EffectPerformed { action, amount, idempotency_key, .. }
        | TraceKind::EffectReplayed { action, amount, idempotency_key, .. }
        | TraceKind::EffectRefused {
            operation: Verb::Call,
            action: Some(action),
            amount,
            idempotency_key,
            ..
        } => {
            let key = idempotency_key.as_ref().map(|key| format!(" · key {key}"));
            (Verb::Call, effect_text(action, *amount) + &key.unwrap_or_default(), no_params)
        }
        TraceKind::DraftCreated { action, amount, .. } => {
            (Verb::Create, format!("create draft: {}", effect_text(action, *amount)), no_params)
        }
        TraceKind::EffectsCounted { action, .. } => {
            (Verb::Count, format!("count {action}"), no_params)
        }
        _ => (verb.clone(), verb.to_string(), no_params),
    }
}
