//! Finds a client's likely mistakes with leases and fencing tokens in the event log.
//!
//! Like the invariants, these checks read only the log and ignore the active rules. The log does
//! not show how a client computed a value or why it sent a request, so a warning that depends on
//! either is conditional.

use std::collections::{BTreeMap, BTreeSet};

use crate::advice::fenced;
use crate::ids::{FencingToken, Label, NodeId};
use crate::trace::{Code, MessageId, TraceEvent, TraceKind, Verb, sender_of};
use crate::transaction::Decision;

mod elections;
#[cfg(test)]
mod tests;

use elections::{Elections, Takeover};

/// The length to which the Worker shortens a client's name in a request ID.
const SENDER_LENGTH_MAX: usize = 32;

/// Whether `sender`, taken from a request ID, is `name` or a shortened form of it.
fn is_sender(sender: &Label, name: &str) -> bool {
    name == sender.as_str()
        || name.get(..SENDER_LENGTH_MAX) == Some(sender.as_str())
        || Label::short_for(name).as_ref() == Some(sender)
}

/// A warning about a client's behavior.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mistake {
    /// The event's sequence number.
    pub seq: u64,
    /// What happened, and what the client should do.
    pub sentence: String,
    /// The client and the action that withdraw this warning.
    settled_by: Option<(Label, Remedy)>,
}

/// The correct reaction to a rejection or a lost response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Remedy {
    /// The client retries `acquire`.
    RetryAcquire,
    /// The client gets a new grant.
    NewGrant,
}

/// Totals for a lab's clients.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// Grants that have claimed something.
    pub n_rounds: u64,
    /// Transfers that were committed.
    pub n_transfers: u64,
    /// Likely duplicates: writes without a `write_id` that repeat a value under the same grant.
    pub n_doubled: u64,
    /// Rejected writes.
    pub n_refused: u64,
}

/// A resource, and the lease and token used to access it.
type GrantScope = (NodeId, Label, FencingToken);

#[derive(Clone, Debug)]
struct StoredWrite {
    seq: u64,
    scope: GrantScope,
    value: i64,
    version: u64,
    request: Option<MessageId>,
    caller: Option<Label>,
}

/// Detects mistakes incrementally, one event at a time.
#[derive(Clone, Debug, Default)]
pub struct Mistakes {
    found: Vec<Mistake>,
    tally: Tally,
    /// The holder of each grant, by lease and token.
    grants: BTreeMap<(Label, FencingToken), Label>,
    holders: BTreeMap<Label, Label>,
    elections: Elections,
    /// The takeovers that already have a warning.
    reported: BTreeSet<Takeover>,
    /// The first sender that wrote under each grant, or `None` once a second one has been reported.
    writers: BTreeMap<GrantScope, Option<Label>>,
    claims: BTreeMap<GrantScope, u64>,
    /// The event that first read each key under each grant, and the request that last read it.
    reads: BTreeMap<(GrantScope, Label), (u64, MessageId)>,
    /// The first event of each write in flight, if the log shows it before its arrival.
    sent_writes: BTreeMap<MessageId, u64>,
    /// The event at which the response to a read was lost.
    lost_reads: BTreeMap<GrantScope, u64>,
    /// Each client's reads of a key without a token.
    plain_reads: BTreeMap<(Label, NodeId, Label), BTreeSet<u64>>,
    /// Each client's write whose response was lost and that has not been retried.
    unconfirmed_writes: BTreeMap<Label, u64>,
    /// Every applied write, by resource and key.
    writes: BTreeMap<(NodeId, Label), Vec<StoredWrite>>,
}

impl Mistakes {
    /// The current warnings.
    pub fn found(&self) -> &[Mistake] {
        &self.found
    }

    /// The totals so far.
    pub fn tally(&self) -> Tally {
        self.tally
    }

    /// Checks the next event.
    pub fn observe(&mut self, event: &TraceEvent) {
        let node = &event.node;
        let name = || Label::try_from(node.name()).ok();
        self.settle(event);
        match &event.kind {
            TraceKind::LeaseGranted { holder, token, .. } => {
                let Some(lease) = name() else { return };
                self.grants.insert((lease.clone(), *token), holder.clone());
                self.holders.insert(lease, holder.clone());
            }
            TraceKind::ElectionStored { lease, holder: Some(holder), since, .. } => {
                self.elections.record(lease, holder, *since);
            }
            TraceKind::LeaseExpired { .. } | TraceKind::LeaseReleased { .. } => {
                name().and_then(|lease| self.holders.remove(&lease));
            }
            TraceKind::Claimed { lease, token, is_unknown } => {
                let scope = (node.clone(), lease.clone(), *token);
                self.tally.n_rounds += u64::from(!self.claims.contains_key(&scope));
                self.claims.insert(scope, event.seq);
                if *is_unknown {
                    self.warn(event, format!(
                        "No lease named `{lease}` has a record of token {token}. Check the name \
                         and the token: this claim can lock out a holder with a lower token."
                    ));
                }
            }
            TraceKind::ValueRead { lease: Some(lease), token: Some(token), key, .. } => {
                let scope = (node.clone(), lease.clone(), *token);
                if let Some(request) = &event.request {
                    let slot = (scope, key.clone());
                    let first = self.reads.get(&slot).map_or(event.seq, |(first, _)| *first);
                    self.reads.insert(slot, (first, request.clone()));
                }
            }
            TraceKind::ValueRead { key, .. } => {
                if let Some(caller) = event.request.as_ref().and_then(sender_of) {
                    let reader = (caller, node.clone(), key.clone());
                    self.plain_reads.entry(reader).or_default().insert(event.seq);
                }
            }
            TraceKind::DecisionRecorded { decision: Decision::Commit, .. } => {
                self.tally.n_transfers += 1;
            }
            TraceKind::RequestSent { operation, .. } if operation == Verb::Write => {
                self.observe_send(event)
            }
            TraceKind::ReplyDropped { .. } => self.observe_lost_response(event),
            TraceKind::WriteApplied { .. } => self.observe_write(event),
            TraceKind::WriteRefused { .. } => self.observe_rejection(event),
            TraceKind::CallDisturbed { operation, is_reply, how } => {
                self.observe_call(event, (operation, *is_reply), how);
            }
            _ => {}
        }
    }

    fn warn(&mut self, event: &TraceEvent, sentence: String) {
        self.found.push(Mistake { seq: event.seq, sentence, settled_by: None });
    }

    /// Adds a warning that is withdrawn when the client reacts correctly.
    fn warn_until(&mut self, event: &TraceEvent, remedy: Remedy, sentence: String) {
        let settled_by = self.caller(event).map(|caller| (caller, remedy));
        self.found.push(Mistake { seq: event.seq, sentence, settled_by });
    }

    /// Withdraws warnings that the client has handled, and warns about an abandoned write.
    fn settle(&mut self, event: &TraceEvent) {
        let Some(caller) = self.caller(event) else { return };
        let has_retried = matches!(
            event.kind,
            TraceKind::LeaseGranted { .. }
                | TraceKind::LeaseRefused { .. }
                | TraceKind::WaiterQueued { .. }
                | TraceKind::RequestRepeated { .. }
        );
        let has_new_grant = matches!(event.kind, TraceKind::LeaseGranted { .. });
        self.found.retain(|mistake| match &mistake.settled_by {
            Some((by, Remedy::RetryAcquire)) if is_sender(by, caller.as_str()) => !has_retried,
            Some((by, Remedy::NewGrant)) if is_sender(by, caller.as_str()) => !has_new_grant,
            _ => true,
        });
        match event.kind {
            TraceKind::WriteApplied { .. }
            | TraceKind::WriteRefused { .. }
            | TraceKind::WriteRepeated { .. } => {
                self.unconfirmed_writes.retain(|writer, _| !is_sender(&caller, writer.as_str()));
            }
            TraceKind::LeaseGranted { .. } => {
                let Some(seq) = self.unconfirmed_writes.remove(&caller) else { return };
                let sentence =
                    "This write was stored, but its response was lost, and no retry arrived \
                     before the client's next grant. Retry with the same `write_id` until you \
                     get a response."
                        .to_owned();
                self.found.push(Mistake { seq, sentence, settled_by: None });
            }
            _ => {}
        }
    }

    /// Records a lost response to a stored write.
    fn observe_lost_response(&mut self, event: &TraceEvent) {
        let Some(request) = &event.request else { return };
        let mut stored = self.writes.values().flatten();
        let applied = stored.find(|write| write.request.as_ref() == Some(request));
        if let Some(StoredWrite { seq, caller: Some(caller), .. }) = applied {
            self.unconfirmed_writes.insert(caller.clone(), *seq);
        }
    }

    fn observe_send(&mut self, event: &TraceEvent) {
        self.sent_writes.extend(event.request.clone().map(|request| (request, event.seq)));
    }

    /// Whether the caller had read this key by the event `sent`: under its grant, or without a token
    /// since it claimed the resource.
    fn had_read(&self, event: &TraceEvent, scope: &GrantScope, key: &Label, sent: u64) -> bool {
        if self.reads.get(&(scope.clone(), key.clone())).is_some_and(|(first, _)| *first < sent) {
            return true;
        }
        let Some(caller) = event.request.as_ref().and_then(sender_of) else { return false };
        let reads = self.plain_reads.get(&(caller, event.node.clone(), key.clone()));
        reads.and_then(|reads| reads.range(..sent).next_back())
            > self.claims.get(scope).or(Some(&0))
    }

    /// Describes a write by a former leader, and returns whether it is the first since a takeover.
    fn former_leader(
        &mut self,
        event: &TraceEvent,
        lease: &Label,
        token: FencingToken,
    ) -> Option<(bool, String)> {
        let sender = event.request.as_ref().and_then(sender_of)?;
        let takeover = self.elections.takeover(lease, &sender, token)?;
        let Takeover { former, leader, since } = &takeover;
        let sentence = format!(
            "A write from former leader `{former}` arrived after `{leader}` took over at \
             version {since}."
        );
        Some((self.reported.insert(takeover), sentence))
    }

    /// The client that caused an event. Two long names can be shortened to the same sender, so this
    /// restores the full name from the grant where possible.
    fn caller(&self, event: &TraceEvent) -> Option<Label> {
        let sender = event.request.as_ref().and_then(sender_of)?;
        let holder = match &event.kind {
            TraceKind::LeaseGranted { holder, .. } => Some(holder),
            TraceKind::WriteApplied { lease, token, .. }
            | TraceKind::WriteRefused { lease, presented: token, .. } => {
                self.grants.get(&(lease.clone(), *token))
            }
            _ => None,
        };
        Some(holder.filter(|holder| is_sender(&sender, holder.as_str())).cloned().unwrap_or(sender))
    }

    fn observe_call(
        &mut self,
        event: &TraceEvent,
        (operation, is_reply): (&Verb, bool),
        how: &Code,
    ) {
        if operation == Verb::Read && is_reply && how == Code::Lost {
            // The client never saw the value, so the read does not count.
            let is_this_call = |request: &MessageId| event.request.as_ref() == Some(request);
            let lost = self.reads.iter().find(|(_, (_, request))| is_this_call(request));
            if let Some((slot, _)) = lost.map(|(slot, request)| (slot.clone(), request)) {
                self.reads.remove(&slot);
                self.lost_reads.insert(slot.0, event.seq);
            }
        }
        if operation == Verb::Write && is_reply && how == Code::Lost {
            self.observe_lost_response(event);
        }
        if operation == Verb::Write && !is_reply && how == Code::Delayed {
            self.observe_send(event);
        }
        let has_arrived = is_reply || matches!(how, Code::Delayed | Code::Doubled);
        let is_free = Label::try_from(event.node.name())
            .is_ok_and(|lease| !self.holders.contains_key(&lease));
        if operation == Verb::Acquire && !has_arrived && is_free {
            self.warn_until(
                event,
                Remedy::RetryAcquire,
                "This `acquire` did not arrive, and the lease is free. A failed request does \
                 not mean that another client holds it. Retry with the same `request_id`."
                    .to_owned(),
            );
        }
    }

    fn observe_write(&mut self, event: &TraceEvent) {
        let TraceKind::WriteApplied { lease, token, key, value, version, write_id } = &event.kind
        else {
            return;
        };
        if let Some((true, overlap)) = self.former_leader(event, lease, *token) {
            self.warn(
                event,
                format!(
                    "{overlap} It was stored. Each leader should claim the resource with the \
                 version at which its term began, and keep using that token."
                ),
            );
        }
        let scope = (event.node.clone(), lease.clone(), *token);
        self.check_shared_grant(event, &scope);
        let slot = (event.node.clone(), key.clone());
        let sent = event.request.as_ref().and_then(|request| self.sent_writes.remove(request));
        let last = self.writes.get(&slot).and_then(|writes| writes.last()).cloned();
        if let Some(last) = last {
            if last.scope == scope && last.value == *value && write_id.is_none() {
                self.tally.n_doubled += 1;
                self.warn(event, format!(
                    "This grant already stored the same value at event {}. If this was a retry, \
                     it was applied twice. Send a `write_id` so that duplicates can be \
                     detected.",
                    last.seq
                ));
            } else if last.scope != scope
                && !self.had_read(event, &scope, key, sent.unwrap_or(event.seq))
            {
                let why = match self.lost_reads.get(&scope) {
                    Some(seq) => format!("The response to a read was lost at event {seq}"),
                    None => format!("The key was not read with token {token}"),
                };
                self.warn(event, format!(
                    "{why}, and this write replaces version {}. If the new value depends on the \
                     old one, this can lose an update: claim, read, then compute the value.",
                    last.version
                ));
            }
        }
        let (seq, request) = (event.seq, event.request.clone());
        let caller = self.caller(event);
        let write = StoredWrite { seq, scope, value: *value, version: *version, request, caller };
        self.writes.entry(slot).or_default().push(write);
    }

    /// Warns once if two senders write under one grant. Token 0 is not a grant.
    fn check_shared_grant(&mut self, event: &TraceEvent, scope: &GrantScope) {
        let token = scope.2;
        let Some(sender) = event.request.as_ref().and_then(sender_of).filter(|_| token.get() > 0)
        else {
            return;
        };
        let first = self.writers.entry(scope.clone()).or_insert_with(|| Some(sender.clone()));
        if let Some(first) = first.take_if(|first| *first != sender) {
            self.warn(event, format!(
                "`{first}` and `{sender}` both wrote with token {token}, so a fence cannot tell \
                 them apart. If they are separate processes, give each its own holder name and \
                 `request_id`."
            ));
        }
    }

    fn observe_rejection(&mut self, event: &TraceEvent) {
        let TraceKind::WriteRefused {
            lease, key, value, presented, high_water_mark, outcome, ..
        } = &event.kind
        else {
            return;
        };
        self.tally.n_refused += 1;
        if let Some((is_first, overlap)) = self.former_leader(event, lease, *presented) {
            // Warn once per takeover.
            if is_first {
                self.warn(event, format!("{overlap} The resource rejected it."));
            }
            return;
        }
        let scope = (event.node.clone(), lease.clone(), *presented);
        let writes = self.writes.get(&(event.node.clone(), key.clone()));
        let same = |write: &&StoredWrite| write.scope == scope && write.value == *value;
        let applied = writes.into_iter().flatten().find(same);
        if applied.is_some_and(|write| write.request.is_some() && write.request == event.request) {
            // The network duplicated the request, and the caller has the first response.
            return;
        }
        let applied = applied.map(|write| write.seq);
        let sentence = match (outcome.as_str(), applied) {
            ("not_claimed", _) => {
                "Not stored: claim with this token first, then read, then write.".to_owned()
            }
            (_, Some(seq)) => format!(
                "Not stored, but this grant stored the same value at event {seq}. If this was a \
                 retry, do not redo the work. Send the same `write_id` with each attempt so \
                 that duplicates can be detected."
            ),
            ("changed", _) => {
                "Not stored: the key is not at the expected version. Read it again and \
                 recompute the value."
                    .to_owned()
            }
            ("gap", _) => "Not stored: its `seq` is not the next one for this grant.".to_owned(),
            (_, None) => {
                let newer = self.grants.get(&(lease.clone(), *high_water_mark));
                let newer = newer.filter(|_| high_water_mark > presented).map(|holder| {
                    format!(" Client `{holder}` was granted token {high_water_mark}.")
                });
                format!(
                    "Not stored. {}{} Do not count this write: acquire, claim, read and write \
                     again.",
                    fenced(*presented, *high_water_mark),
                    newer.unwrap_or_default()
                )
            }
        };
        if applied.is_none() && outcome == Code::Fenced {
            self.warn_until(event, Remedy::NewGrant, sentence);
        } else {
            self.warn(event, sentence);
        }
    }
}
