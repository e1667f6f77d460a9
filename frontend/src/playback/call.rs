//! Calls of programs that keep no log of their own: they are seen when they arrive.
//!
//! What such a program holds, read and was told is what its object answered; whether it heard the
//! answer nobody knows.

use std::sync::Arc;

use protocol::ids::{FencingToken, NodeId};
use protocol::trace::{Asked, MessageId, TraceEvent, TraceKind, sender_of};

use super::client::Belief;
use super::message::{Message, Phase};
use super::snapshot::Snapshot;

impl Snapshot {
    /// The client that sent this, if it keeps no log.
    pub(super) fn silent_sender(&self, request: &MessageId) -> Option<NodeId> {
        let node = NodeId::Client(sender_of(request)?);
        self.client(&node).is_some_and(|client| client.is_silent).then_some(node)
    }

    /// Takes an event at an object: whoever called may not be known yet. True when nothing else is
    /// to be learned from it about the call.
    pub(super) fn notice_call(&mut self, index: usize, event: &Arc<TraceEvent>) -> bool {
        let Some(id) = &event.request else { return false };
        let Some(node) = sender_of(id).map(NodeId::Client) else { return false };
        if self.client(&node).is_none() && self.messages.iter().all(|one| one.id != *id) {
            self.add_client(node.clone());
            if let Some(client) = self.clients.last_mut() {
                client.is_silent = true;
            }
        }
        let Some(client) = self.clients.iter_mut().find(|one| one.node == node && one.is_silent)
        else {
            return false;
        };
        believe(&mut client.beliefs, event);
        // Whoever keeps no log has no step that begins.
        self.has_begun = true;
        self.spotlight.get_or_insert_with(|| event.clone());
        if self.messages.iter().all(|one| one.id != *id) {
            let (operation, summary, asked) = asked(&event.kind);
            let way = (node, event.node.clone());
            let sent = Message::sent(id.clone(), way, (operation, &summary), index);
            self.post(Message { is_silent: true, asked, ..sent });
        }
        if let TraceKind::CallDisturbed { is_reply, how, .. } = &event.kind
            && let Some(message) = self.messages.iter_mut().find(|one| one.id == *id)
        {
            message.phase = match (how.as_str(), is_reply) {
                ("lost", true) => Phase::ReplyLost,
                ("lost", false) => Phase::RequestLost,
                ("down" | "unreachable", _) => Phase::Failed(how.clone()),
                _ => return true,
            };
            return true;
        }
        false
    }
}

/// What the answer says about a lease.
fn believe(beliefs: &mut Vec<Belief>, event: &TraceEvent) {
    if let TraceKind::ElectionStored { holder, since, lasts_ms, .. } = &event.kind {
        beliefs.retain(|belief| belief.lease != event.node);
        if let (Some(_), Ok(token)) = (holder, FencingToken::try_from(*since)) {
            let (lease, gained_ms) = (event.node.clone(), event.at_ms);
            beliefs.push(Belief { lease, token, until_ms: gained_ms + lasts_ms, gained_ms });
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

/// What was asked, by what came of it: the operation, what the arrow says, and what it was about.
fn asked(kind: &TraceKind) -> (&str, String, Asked) {
    let nothing = Asked::default();
    let shown = |token: &FencingToken| Asked { token: Some(*token), ..Asked::default() };
    match kind {
        TraceKind::LeaseGranted { .. }
        | TraceKind::LeaseRefused { .. }
        | TraceKind::WaiterQueued { .. }
        | TraceKind::RequestRepeated { .. } => ("acquire", "acquire".to_owned(), nothing),
        TraceKind::LeaseRenewed { token, .. }
        | TraceKind::RenewalRefused { presented: token, .. } => {
            ("renew", format!("renew token {token}"), shown(token))
        }
        TraceKind::LeaseReleased { token, .. }
        | TraceKind::ReleaseRepeated { token }
        | TraceKind::ReleaseRefused { presented: token, .. } => {
            ("release", format!("release token {token}"), shown(token))
        }
        TraceKind::Claimed { token, .. } | TraceKind::ClaimRefused { presented: token, .. } => {
            ("claim", format!("claim · token {token}"), shown(token))
        }
        TraceKind::WriteApplied { key, value, token, .. }
        | TraceKind::WriteAdmitted { key, value, token, .. }
        | TraceKind::WriteRefused { key, value, presented: token, .. } => {
            let text = format!("write {key} = {value} · token {token}");
            ("write", text, Asked { key: Some(key.clone()), ..shown(token) })
        }
        TraceKind::WriteRepeated { key, .. } => {
            ("write", format!("write {key}"), Asked { key: Some(key.clone()), ..nothing })
        }
        TraceKind::ValueRead { key, .. } | TraceKind::ReadRefused { key, .. } => {
            ("read", format!("read {key}"), Asked { key: Some(key.clone()), ..nothing })
        }
        TraceKind::OperationApplied { summary, .. }
        | TraceKind::OperationNumbered { summary, .. } => ("apply", summary.clone(), nothing),
        TraceKind::PreparingRecorded { .. } | TraceKind::OutcomeTold { .. } => {
            ("run", "run".to_owned(), nothing)
        }
        TraceKind::ElectionStored { lease, .. } | TraceKind::ElectionRefused { lease, .. } => {
            ("put", format!("put {lease}"), nothing)
        }
        TraceKind::ElectionDeleted { lease } => ("delete", format!("delete {lease}"), nothing),
        TraceKind::AccountOpened { balance } => ("open", format!("open with ${balance}"), nothing),
        TraceKind::CallDisturbed { operation, .. } => (operation, operation.clone(), nothing),
        _ => ("request", "request".to_owned(), nothing),
    }
}
