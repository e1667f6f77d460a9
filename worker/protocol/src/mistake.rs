//! Finds a client's likely mistakes with leases and fencing tokens in the event log.
//!
//! Like the invariants, these checks read only the log and ignore the active rules. The log does
//! not show how a client computed a value or why it sent a request, so a warning that depends on
//! either is conditional.

use std::collections::{BTreeMap, BTreeSet};

use crate::advice::fenced;
use crate::event::sender_of;
use crate::ids::{FencingToken, Label, NodeId};
use crate::trace::{MessageId, TraceEvent, TraceKind};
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
    settled_by: Option<(Label, Next)>,
}

/// The correct reaction to a rejection or a lost response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Next {
    /// The client retries `acquire`.
    Acquires,
    /// The client gets a new grant.
    NewRound,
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
type Under = (NodeId, Label, FencingToken);

#[derive(Clone, Debug)]
struct Written {
    seq: u64,
    under: Under,
    value: i64,
    version: u64,
    request: Option<MessageId>,
    caller: Option<Label>,
}

/// Looks for mistakes, event by event.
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
    claims: BTreeMap<Under, u64>,
    /// What has been read under which grant, and by which request.
    reads: BTreeMap<(Under, Label), MessageId>,
    /// The event at which the response to a read was lost.
    lost_reads: BTreeMap<Under, u64>,
    /// Each client's latest read of a key without a token.
    plain_reads: BTreeMap<(Label, NodeId, Label), u64>,
    /// Each client's write whose response was lost and that has not been retried.
    unheard: BTreeMap<Label, u64>,
    /// Every write that took effect, by its key.
    writes: BTreeMap<(NodeId, Label), Vec<Written>>,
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

    /// Takes the next event.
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
                let under = (node.clone(), lease.clone(), *token);
                self.tally.n_rounds += u64::from(!self.claims.contains_key(&under));
                self.claims.insert(under, event.seq);
                if *is_unknown {
                    self.tell(event, format!(
                        "No lease named `{lease}` has a record of token {token}. Check the name \
                         and the token: this claim can lock out a holder with a lower token."
                    ));
                }
            }
            TraceKind::ValueRead { lease: Some(lease), token: Some(token), key, .. } => {
                let under = (node.clone(), lease.clone(), *token);
                if let Some(request) = &event.request {
                    self.reads.insert((under, key.clone()), request.clone());
                }
            }
            TraceKind::ValueRead { key, .. } => {
                if let Some(caller) = event.request.as_ref().and_then(sender_of) {
                    self.plain_reads.insert((caller, node.clone(), key.clone()), event.seq);
                }
            }
            TraceKind::DecisionRecorded { decision: Decision::Commit, .. } => {
                self.tally.n_transfers += 1;
            }
            TraceKind::ReplyDropped { .. } => self.miss_answer(event),
            TraceKind::WriteApplied { .. } => self.observe_write(event),
            TraceKind::WriteRefused { .. } => self.observe_refusal(event),
            TraceKind::CallDisturbed { operation, is_reply, how } => {
                self.observe_call(event, (operation, *is_reply), how);
            }
            _ => {}
        }
    }

    fn tell(&mut self, event: &TraceEvent, sentence: String) {
        self.found.push(Mistake { seq: event.seq, sentence, settled_by: None });
    }

    /// Adds a warning that is withdrawn when the client reacts correctly.
    fn tell_until(&mut self, event: &TraceEvent, next: Next, sentence: String) {
        let settled_by = self.caller(event).map(|caller| (caller, next));
        self.found.push(Mistake { seq: event.seq, sentence, settled_by });
    }

    /// Withdraws warnings that the client has handled, and warns about an abandoned write.
    fn settle(&mut self, event: &TraceEvent) {
        let Some(caller) = self.caller(event) else { return };
        let has_asked = matches!(
            event.kind,
            TraceKind::LeaseGranted { .. }
                | TraceKind::LeaseRefused { .. }
                | TraceKind::WaiterQueued { .. }
                | TraceKind::RequestRepeated { .. }
        );
        let has_begun = matches!(event.kind, TraceKind::LeaseGranted { .. });
        self.found.retain(|mistake| match &mistake.settled_by {
            Some((by, Next::Acquires)) if is_sender(by, caller.as_str()) => !has_asked,
            Some((by, Next::NewRound)) if is_sender(by, caller.as_str()) => !has_begun,
            _ => true,
        });
        match event.kind {
            TraceKind::WriteApplied { .. }
            | TraceKind::WriteRefused { .. }
            | TraceKind::WriteRepeated { .. } => {
                self.unheard.retain(|writer, _| !is_sender(&caller, writer.as_str()));
            }
            TraceKind::LeaseGranted { .. } => {
                let Some(seq) = self.unheard.remove(&caller) else { return };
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
    fn miss_answer(&mut self, event: &TraceEvent) {
        let Some(request) = &event.request else { return };
        let mut stored = self.writes.values().flatten();
        let landed = stored.find(|one| one.request.as_ref() == Some(request));
        if let Some(Written { seq, caller: Some(caller), .. }) = landed {
            self.unheard.insert(caller.clone(), *seq);
        }
    }

    /// Whether the caller has read this key since it claimed, without showing its token.
    fn has_read(&self, event: &TraceEvent, under: &Under, key: &Label) -> bool {
        let Some(caller) = event.request.as_ref().and_then(sender_of) else { return false };
        let read = self.plain_reads.get(&(caller, event.node.clone(), key.clone()));
        read > self.claims.get(under).or(Some(&0))
    }

    /// Describes a write by a former leader, and returns whether it is the first since the takeover.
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

    fn observe_call(&mut self, event: &TraceEvent, (operation, is_reply): (&str, bool), how: &str) {
        if operation == "read" && is_reply && how == "lost" {
            // The client never saw the value, so the read does not count.
            let of_call = |request: &MessageId| event.request.as_ref() == Some(request);
            let lost = self.reads.iter().find(|(_, request)| of_call(request));
            if let Some((place, _)) = lost.map(|(place, request)| (place.clone(), request)) {
                self.reads.remove(&place);
                self.lost_reads.insert(place.0, event.seq);
            }
        }
        if operation == "write" && is_reply && how == "lost" {
            self.miss_answer(event);
        }
        let has_arrived = is_reply || matches!(how, "delayed" | "doubled");
        let is_free = Label::try_from(event.node.name())
            .is_ok_and(|lease| !self.holders.contains_key(&lease));
        if operation == "acquire" && !has_arrived && is_free {
            self.tell_until(
                event,
                Next::Acquires,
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
            self.tell(
                event,
                format!(
                    "{overlap} It was stored. Each leader should claim the resource with the \
                 version at which its term began, and keep using that token."
                ),
            );
        }
        let under = (event.node.clone(), lease.clone(), *token);
        let place = (event.node.clone(), key.clone());
        let last = self.writes.get(&place).and_then(|writes| writes.last()).cloned();
        if let Some(last) = last {
            if last.under == under && last.value == *value && write_id.is_none() {
                self.tally.n_doubled += 1;
                self.tell(event, format!(
                    "This grant already stored the same value at event {}. If this was a retry, \
                     it was applied twice. Send a `write_id` so that duplicates can be \
                     detected.",
                    last.seq
                ));
            } else if last.under != under
                && !self.reads.contains_key(&(under.clone(), key.clone()))
                && !self.has_read(event, &under, key)
            {
                let why = match self.lost_reads.get(&under) {
                    Some(seq) => format!("The response to a read was lost at event {seq}"),
                    None => format!("The key was not read with token {token}"),
                };
                self.tell(event, format!(
                    "{why}, and this write replaces version {}. If the new value depends on the \
                     old one, this can lose an update: claim, read, then compute the value.",
                    last.version
                ));
            }
        }
        let (seq, request) = (event.seq, event.request.clone());
        let caller = self.caller(event);
        let written = Written { seq, under, value: *value, version: *version, request, caller };
        self.writes.entry(place).or_default().push(written);
    }

    fn observe_refusal(&mut self, event: &TraceEvent) {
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
                self.tell(event, format!("{overlap} The resource rejected it."));
            }
            return;
        }
        let under = (event.node.clone(), lease.clone(), *presented);
        let writes = self.writes.get(&(event.node.clone(), key.clone()));
        let same = |one: &&Written| one.under == under && one.value == *value;
        let landed = writes.into_iter().flatten().find(same);
        if landed.is_some_and(|one| one.request.is_some() && one.request == event.request) {
            // The network has sent the same request twice, and the caller has the first answer.
            return;
        }
        let landed = landed.map(|one| one.seq);
        let sentence = match (outcome.as_str(), landed) {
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
        if landed.is_none() && outcome == "fenced" {
            self.tell_until(event, Next::NewRound, sentence);
        } else {
            self.tell(event, sentence);
        }
    }
}
