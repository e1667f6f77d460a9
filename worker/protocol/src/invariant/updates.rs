//! Detects lost updates, by following when each client sent its writes and received its reads.
//!
//! A write is judged by what its client knew when it sent it. A read that the client makes while the
//! write is in flight does not count, and neither does a read whose response has not arrived.

use super::register::{Lineage, Read, Register, Write};
use crate::ids::{Label, NodeId};
use crate::sorted::{SortedMap, SortedSet};
use crate::trace::{Code, MessageId, Storage, TraceEvent, TraceKind, Verb, sender_of};

/// A request that the log shows before its result.
#[derive(Clone, Debug)]
struct Request {
    /// The index of its first event.
    sent: usize,
    /// `None` if the client logs nothing.
    traced_client: Option<NodeId>,
    /// The value that it has written. Another value under its ID belongs to a new request.
    value: Option<i64>,
}

/// The response to a read, on its way to the client.
#[derive(Clone, Debug)]
struct Response {
    client: NodeId,
    register: (NodeId, Label),
    read: Read,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Updates {
    /// The index of the event being observed.
    index: usize,
    registers: SortedMap<(NodeId, Label), Register>,
    requests: SortedMap<MessageId, Request>,
    responses: SortedMap<MessageId, Response>,
    /// The clients that are known to log the responses that they receive.
    logs_responses: SortedSet<NodeId>,
    /// The latest read of any other client, and its index. Its response counts as received at once,
    /// unless the fault events that follow it say that it was lost.
    untraced_read: Option<(MessageId, usize)>,
    /// The reads whose response was dropped before an external store had returned their value.
    lost_reads: SortedSet<MessageId>,
    /// Set if the latest event applied a write.
    pub(super) lineage: Option<Lineage>,
}

impl Updates {
    /// Describes the violation, if `event` erases an update.
    pub(super) fn observe(&mut self, event: &TraceEvent) -> Option<String> {
        let is_fault = matches!(event.kind, TraceKind::CallDisturbed { .. });
        if let Some((id, index)) = self.untraced_read.take_if(|_| !is_fault) {
            self.receive(&id, index);
        }
        if let TraceKind::Crashed { storage: Some(Storage::Lost), .. } = event.kind {
            self.registers.retain(|(node, _), _| *node != event.node);
            self.responses.retain(|_, response| response.register.0 != event.node);
        }
        if let Some(id) = &event.request {
            self.follow_request(id, event);
        }
        self.lineage = self.apply_write(event);
        self.index += 1;
        self.violation(event)
    }

    fn follow_request(&mut self, id: &MessageId, event: &TraceEvent) {
        let request = Request { sent: self.index, traced_client: None, value: None };
        match &event.kind {
            TraceKind::RequestSent { .. } => {
                let traced_client = Some(event.node.clone());
                self.requests.insert(id.clone(), Request { traced_client, ..request });
                self.responses.remove(id);
            }
            TraceKind::CallDisturbed { is_reply: false, how, .. } if how == Code::Delayed => {
                self.requests.insert(id.clone(), request);
            }
            TraceKind::CallDisturbed { is_reply: true, how, operation } if how == Code::Lost => {
                let is_pending = self.responses.remove(id).is_none() && operation == Verb::Read;
                self.lost_reads.extend(is_pending.then(|| id.clone()));
            }
            TraceKind::WriteAdmitted { .. } => {
                self.requests.entry(id.clone()).or_insert(request);
            }
            TraceKind::ValueRead { key, version, .. } => {
                let is_lost = self.lost_reads.remove(id);
                let Some(client) = self.client_of(event).filter(|_| !is_lost) else { return };
                let register = (event.node.clone(), key.clone());
                let history = self.registers.entry(register.clone()).or_default();
                let read = history.read(self.index, *version);
                // A client ignores the response to a duplicate.
                self.responses.entry(id.clone()).or_insert(Response { client, register, read });
                if self.traced_client(id).is_none_or(|client| !self.logs_responses.contains(client))
                {
                    self.untraced_read = Some((id.clone(), self.index));
                }
            }
            TraceKind::ReplyReceived { .. } => {
                self.logs_responses.insert(event.node.clone());
                self.receive(id, self.index);
            }
            _ => {}
        }
    }

    fn receive(&mut self, id: &MessageId, index: usize) {
        if let Some(Response { client, register, read }) = self.responses.remove(id) {
            self.requests.remove(id);
            self.registers.entry(register).or_default().learn(client, index, read);
        }
    }

    fn traced_client(&self, id: &MessageId) -> Option<&NodeId> {
        self.requests.get(id)?.traced_client.as_ref()
    }

    fn client_of(&self, event: &TraceEvent) -> Option<NodeId> {
        let id = event.request.as_ref()?;
        self.traced_client(id).cloned().or_else(|| sender_of(id).map(NodeId::Client))
    }

    fn apply_write(&mut self, event: &TraceEvent) -> Option<Lineage> {
        let TraceKind::WriteApplied { key, value, version, write_id, .. } = &event.kind else {
            return None;
        };
        let request = event.request.as_ref().and_then(|id| self.requests.get_mut(id));
        let sent = request.and_then(|request| {
            (request.value.get_or_insert(*value) == value).then_some(request.sent)
        });
        let write =
            Write { client: self.client_of(event), value: *value, write_id: write_id.clone() };
        let register = self.registers.entry((event.node.clone(), key.clone())).or_default();
        let lineage = register.apply(write, sent.unwrap_or(self.index), self.index);
        if event.is_recovered_write() {
            register.mark_recovered(*version, lineage.update);
        }
        Some(lineage)
    }

    fn violation(&self, event: &TraceEvent) -> Option<String> {
        let TraceKind::WriteApplied { key, .. } = &event.kind else { return None };
        let updates = match self.lineage.as_ref()?.erased.len() {
            0 => return None,
            1 => "an update".to_owned(),
            n => format!("{n} updates"),
        };
        Some(format!(
            "Client {} overwrote {updates} to `{key}` that it had not read when it sent the write.",
            self.client_of(event)?.name()
        ))
    }
}

#[cfg(test)]
mod tests;
