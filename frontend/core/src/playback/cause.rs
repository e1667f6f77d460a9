//! Finds the faults and the events at a lock service that led to a violation or a rejection.
//!
//! A fault counts only if it touched a request, a lock or a transaction that the result depends on.

use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::invariant::StatedRule;
use protocol::trace::{TraceEvent, TraceKind, Verb, sender_of};

use crate::playback::rejection::is_stopped;
use crate::playback::verdict::{Damage, Finding, fenced_by, transaction_of};
use crate::playback::{Code, Playback, is_storage_loss};

mod access;
mod clauses;
mod jobs;
mod keys;
mod locks;

/// What led to a result, in log order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Cause {
    pub(crate) links: Vec<Link>,
}

/// One event of a [`Cause`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Link {
    pub(crate) index: usize,
    pub(crate) kind: LinkKind,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum LinkKind {
    Pause,
    /// The lock of this client ended before its work did.
    LockLost(String, LockEnd),
    /// This client acquired a lock that another had lost.
    Takeover(String),
    /// This client got the fencing token that the earlier holder still had.
    TokenReuse(String),
    /// The network or the recipient's outage affected a request, a response or a message.
    Network(Mishap),
    /// A client sent another update after it got no response to the last one.
    Resend {
        /// Whether the log shows that both are one operation.
        is_retry: bool,
    },
    /// A provider forgot the idempotency key of a call that was then sent again.
    KeyExpired,
    /// The effect at `second` repeated the one at `first` with another idempotency key or draft.
    OtherKey {
        first: usize,
        second: usize,
    },
    /// An object or a client crashed.
    Crash,
    /// A client read the same version of a key, or the same row, as this other one had.
    SharedRead(String),
    /// A client sent the same request again, although no fault made it.
    Repeat,
    /// A read, the write that outdated it, or the write that then copied the old value.
    Access,
    /// A write was rejected, and its client never got it applied.
    Rejection,
    /// A client's clock was set back while it held a lease.
    ClockBack,
    /// An operator or a timeout decided for a participant.
    Guess,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LockEnd {
    Expired,
    /// It expired because the lock service's clock jumped ahead.
    ClockJump,
    Forgotten,
    Deleted,
    /// Its holder released it while a request was still on its way.
    ReleasedEarly,
    /// Another client released it.
    Released,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mishap {
    Lost,
    Failed,
    ResponseLost,
    Delayed,
    Duplicated,
    /// The network held the request, so its client gave up on it.
    TimedOut,
    /// A held request arrived after all.
    Late,
}

/// Collects the links among the events before `end`, from `start` on.
struct Search<'a> {
    log: &'a Playback,
    start: usize,
    end: usize,
    links: Vec<Link>,
}

impl Cause {
    /// What led to a finding. No event before `start` counts.
    pub(crate) fn of_finding(log: &Playback, finding: &Finding, start: usize) -> Self {
        let mut search = Search { log, start, end: finding.index + 1, links: Vec::new() };
        let at = finding.violated_at;
        match &finding.damage {
            Damage::BrokenRule(broken) => {
                let (rule, breach) = &**broken;
                let objects = Vec::from_iter(rule.fields().into_iter().map(|(object, _)| object));
                search.failures_at(&objects, &breach.changes);
                search.rejected_writes(rule);
                search.updates(&search.with_rewrite(rule, &breach.changes));
                search.repeated_effect(&breach.changes, rule.is_at_end);
                search.faults_of_jobs();
                let requests = Vec::from_iter(breach.changes.iter().map(|at| search.origin(*at)));
                search.interruptions(&requests);
                search.outdated_copy(&breach.changes);
                search.race(&requests);
            }
            Damage::Write(write) => {
                let rivals = write.lost.iter().map(|update| update.index).chain(write.original);
                search.updates(&Vec::from_iter(rivals.chain([at])));
                write.lost.iter().for_each(|lost| search.token_reuse([lost.index, at]));
                if let Some((client, lost)) = write.write.writer.as_ref().zip(write.lost.last()) {
                    search.pause(client.as_str(), lost.index);
                }
            }
            Damage::RepeatedOperation | Damage::Reordered | Damage::OutOfOrder => {
                let previous = log.previous(at, |kind| is_rival(kind, &log.at(at).kind));
                search.updates(&Vec::from_iter(previous.into_iter().chain([at])));
            }
            Damage::TwoHolders | Damage::TwoLeaders | Damage::TokenReused(_) => {
                search.second_holder(at);
            }
            // The crash is the finding itself.
            Damage::NoRecovery => {}
            _ => search.updates(&[at]),
        }
        search.finish()
    }

    /// What led to the rejection, the recognized duplicate, the update or the grant at `index`.
    pub(crate) fn of_event(log: &Playback, index: usize, start: usize) -> Self {
        use TraceKind::*;
        let mut search = Search { log, start, end: index + 1, links: Vec::new() };
        let event = log.at(index);
        match &event.kind {
            WriteRepeated { .. }
            | OperationRepeated { .. }
            | OperationApplied { .. }
            | EffectPerformed { .. }
            | EffectReplayed { .. } => {
                let original = log.previous(index, |kind| is_rival(kind, &event.kind));
                search.updates(&Vec::from_iter(original.into_iter().chain([index])));
            }
            RenewalRefused { .. } | ReleaseRefused { .. } | UnlockRefused { .. } => {
                search.locks(&[index]);
            }
            LockRefused { .. } | LeaseRefused { .. } => search.own_lock(index),
            LeaseGranted { .. }
            | ElectionStored { .. }
            | MajorityGained { .. }
            | MajorityMissed { .. } => search.second_holder(index),
            DecisionRefused { transaction, .. } => search.transaction(transaction),
            kind if kind.is_update()
                || fenced_by(event).is_some()
                || matches!(Code::of(kind), Code::Changed | Code::Unmatched | Code::Exists) =>
            {
                let first = log.previous(index, TraceKind::is_update);
                let first = first.filter(|first| search.is_resent_by(*first, index));
                search.updates(&Vec::from_iter(first.into_iter().chain([index])));
            }
            _ => {}
        }
        search.finish()
    }

    /// The faults that a transaction has met before `end`.
    pub(crate) fn of_transaction(log: &Playback, name: &Name, end: usize) -> Self {
        let mut search = Search { log, start: 0, end, links: Vec::new() };
        search.transaction(name);
        search.finish()
    }

    /// The part that comes before the event at `index`.
    pub(crate) fn before(mut self, index: usize) -> Self {
        self.links.retain(|link| link.index < index);
        self
    }

    /// The indexes of its events.
    pub(crate) fn events(&self) -> impl Iterator<Item = usize> {
        self.links.iter().map(|link| link.index)
    }
}

impl Search<'_> {
    fn add(&mut self, index: usize, kind: LinkKind) {
        let link = Link { index, kind };
        if (self.start..self.end).contains(&index) && !self.links.contains(&link) {
            self.links.push(link);
        }
    }

    fn finish(mut self) -> Cause {
        self.links.sort_by_key(|link| link.index);
        Cause { links: self.links }
    }

    /// Adds what happened to these updates on their way, and to the locks of their clients.
    fn updates(&mut self, updates: &[usize]) {
        let log = self.log;
        for &index in updates {
            if let Some(transaction) = transaction_of(log.at(index)) {
                self.transaction(transaction);
                continue;
            }
            self.faults_of(index, &[Mishap::Delayed, Mishap::TimedOut, Mishap::Late]);
            let event = log.at(index);
            let is_copy =
                |other: &usize| *other != index && log.at(*other).request == event.request;
            if updates.iter().any(is_copy) || is_stopped(&event.kind) {
                self.faults_of(index, &[Mishap::Duplicated]);
            }
            let expiry = self.key_expiry(index);
            expiry.into_iter().for_each(|at| self.add(at, LinkKind::KeyExpired));
            if let Some(first) = updates.iter().rfind(|first| self.is_resent_by(**first, index)) {
                self.lost_response(*first);
                let sent = log.trip(index).map_or(index, |trip| trip.message.sent);
                let is_retry = matches!(
                    event.kind,
                    TraceKind::WriteRepeated { .. }
                        | TraceKind::OperationRepeated { .. }
                        | TraceKind::EffectReplayed { .. }
                ) || expiry.is_some()
                    || log.verdict_on(index..index + 1).has_duplicate();
                self.add(sent, LinkKind::Resend { is_retry });
            }
        }
        self.locks(updates);
    }

    /// The faults in the request behind the event at `index`, with their indexes.
    fn mishaps(&self, index: usize) -> Vec<(usize, Mishap)> {
        let Some(sent) = self.log.trip(index).map(|trip| trip.message.sent) else {
            return Vec::new();
        };
        let own = (sent..self.end)
            .filter(|at| self.log.trip(*at).is_some_and(|it| it.message.sent == sent));
        let found = own.filter_map(|at| match mishap(&self.log.at(at).kind)? {
            // The request took effect, so only its response can have failed.
            Mishap::Failed if at > index => Some((at, Mishap::ResponseLost)),
            mishap => Some((at, mishap)),
        });
        found.collect()
    }

    /// Adds those of the request's faults that are of these `kinds`.
    fn faults_of(&mut self, index: usize, kinds: &[Mishap]) {
        for (at, mishap) in self.mishaps(index).into_iter().filter(|it| kinds.contains(&it.1)) {
            self.add(at, LinkKind::Network(mishap));
        }
    }

    /// Adds the loss of the response to the update at `index`, and the crash that lost it.
    fn lost_response(&mut self, index: usize) {
        let log = self.log;
        let lost = self.mishaps(index).into_iter().find(|it| it.1 == Mishap::ResponseLost);
        let is_crash = |at: &usize| {
            log.at(*at).node == log.at(index).node
                && matches!(log.at(*at).kind, TraceKind::Crashed { .. })
        };
        if let Some(crash) = lost.and_then(|(at, _)| (index..at).find(is_crash)) {
            self.add(crash, LinkKind::Crash);
        }
        self.faults_of(index, &[Mishap::ResponseLost]);
    }

    /// Whether `second` is the next update of a client that got no response to its `first`.
    fn is_resent_by(&self, first: usize, second: usize) -> bool {
        let (old, new) = (self.log.at(first), self.log.at(second));
        let is_another = |other: &TraceEvent| {
            (&other.node, sender(other)) == (&old.node, sender(old))
                && other.request != old.request
                && (other.kind.is_update() || is_stopped(&other.kind))
        };
        let verb = |index| self.log.trip(index).map(|trip| &trip.message.operation);
        let mut later = self.log.slice(first..second + 1);
        // A rejected claim or read can also come next.
        verb(first) == verb(second)
            && later.find(|it| is_another(it)).is_some_and(|next| next.request == new.request)
            && self.mishaps(first).iter().any(|it| it.1 == Mishap::ResponseLost)
    }

    /// Adds the updates that never reached these objects, and their losses of data.
    fn failures_at(&mut self, objects: &[&NodeId], changes: &[usize]) {
        for index in self.start..self.end {
            let event = self.log.at(index);
            let has_data = || {
                changes.contains(&index)
                    || self
                        .log
                        .slice(0..index)
                        .any(|it| it.node == event.node && it.kind.is_update())
            };
            if is_storage_loss(&event.kind) && objects.contains(&&event.node) && has_data() {
                self.add(index, LinkKind::Crash);
            }
            let Some(trip) = self.log.trip(index) else { continue };
            let is_update = matches!(
                trip.message.operation,
                Verb::Write | Verb::Modify | Verb::Apply | Verb::Call | Verb::Confirm
            );
            if is_update
                && trip.result.is_none()
                && objects.contains(&&trip.message.to)
                && let Some(mishap @ (Mishap::Lost | Mishap::Failed | Mishap::TimedOut)) =
                    mishap(&event.kind)
            {
                self.add(index, LinkKind::Network(mishap));
            }
        }
    }

    /// A rule's `changes`, and any later write that stored the same value again, as a lost update can.
    fn with_rewrite(&self, rule: &StatedRule, changes: &[usize]) -> Vec<usize> {
        let is_write = |at: &usize| {
            let event = self.log.at(*at);
            let mut keys = access::values_written(&event.kind).into_keys();
            keys.any(|key| rule.fields().contains(&&(event.node.clone(), key)))
        };
        let later = changes.last().map_or(self.end, |last| last + 1)..self.end;
        changes.iter().copied().chain(later.rev().find(is_write)).collect()
    }

    /// Adds each client's first rejected write of a value that a rule for the end still lacks.
    fn rejected_writes(&mut self, rule: &StatedRule) {
        let mut pending: Vec<(usize, _)> = Vec::new();
        for index in (self.start..self.end).filter(|_| rule.is_at_end) {
            let event = self.log.at(index);
            for key in access::targets(&event.kind) {
                let write = (sender(event), (event.node.clone(), key));
                if event.kind.is_update() {
                    pending.retain(|(_, rejected)| *rejected != write);
                } else if rule.fields().contains(&&write.1)
                    && pending.iter().all(|it| it.1 != write)
                {
                    pending.push((index, write));
                }
            }
        }
        pending.into_iter().for_each(|(index, _)| self.add(index, LinkKind::Rejection));
    }

    /// Whether `participant` has voted yes in a transaction before `end`.
    fn has_voted(&self, participant: &NodeId, name: &Name, end: usize) -> bool {
        self.log.slice(self.start..end).any(|event| {
            event.node == *participant
                && matches!(&event.kind, TraceKind::Prepared { transaction, .. } if transaction == name)
        })
    }

    /// Adds the faults of a transaction's coordinator and messages, and any guess at its outcome.
    fn transaction(&mut self, name: &Name) {
        let coordinator = NodeId::Object(ObjectKind::Transaction, name.clone());
        for index in self.start..self.end {
            let event = self.log.at(index);
            let message = self.log.trip(index).map(|trip| &trip.message).filter(|it| {
                it.is_rpc() && (it.to == coordinator || it.from.as_ref() == Some(&coordinator))
            });
            match &event.kind {
                TraceKind::Crashed { .. } if event.node == coordinator => {
                    self.add(index, LinkKind::Crash);
                }
                kind if is_storage_loss(kind) && self.has_voted(&event.node, name, index) => {
                    self.add(index, LinkKind::Crash);
                }
                TraceKind::HoldResolved { transaction, .. }
                | TraceKind::DecidedAlone { transaction, .. }
                    if transaction == name =>
                {
                    self.add(index, LinkKind::Guess);
                }
                // An inquiry fails only because of an earlier fault.
                _ if message.is_none_or(|it| it.operation == Verb::Inquire) => {}
                _ if self.log.is_withdrawal(index) => {}
                // The message arrived, and its recipient crashed before it could respond.
                TraceKind::MessageFailed { reason: Code::Crashed, to } if *to == coordinator => {}
                kind => {
                    mishap(kind).into_iter().for_each(|it| self.add(index, LinkKind::Network(it)))
                }
            }
        }
    }
}

/// The fault that an event injects into a request or a message.
fn mishap(event: &TraceKind) -> Option<Mishap> {
    use TraceKind::*;
    Some(match (event, Code::of(event)) {
        (ReplyDropped { .. }, _) | (CallDisturbed { is_reply: true, .. }, Code::Lost) => {
            Mishap::ResponseLost
        }
        (CallDisturbed { is_reply: true, .. }, _) => return None,
        (RequestDropped { .. } | MessageDropped { .. }, _) | (CallDisturbed { .. }, Code::Lost) => {
            Mishap::Lost
        }
        (RequestDelayed { .. } | MessageDelayed { .. }, _)
        | (CallDisturbed { .. }, Code::Delayed) => Mishap::Delayed,
        (RequestHeld { is_duplicate: false, .. }, _) => Mishap::TimedOut,
        (RequestReleased { .. }, _) => Mishap::Late,
        (RequestDuplicated { .. } | RequestHeld { .. } | MessageDuplicated { .. }, _)
        | (CallDisturbed { .. }, Code::Doubled) => Mishap::Duplicated,
        (ReplyFailed { .. } | MessageFailed { .. } | CallDisturbed { .. }, _) => Mishap::Failed,
        _ => return None,
    })
}

/// Whether `earlier` is the update that `event` repeats or follows: the one with its idempotency key,
/// or else one of its key.
fn is_rival(earlier: &TraceKind, event: &TraceKind) -> bool {
    use TraceKind::*;
    if let EffectPerformed { action, idempotency_key: key, draft, .. } = earlier {
        return matches!(
            event,
            EffectPerformed { action: own, idempotency_key: own_key, draft: own_draft, .. }
            | EffectReplayed { action: own, idempotency_key: own_key, draft: own_draft, .. }
                if (own, own_key, own_draft) == (action, key, draft)
        );
    }
    let (WriteApplied { write_id: first, key, .. } | OperationApplied { op_id: first, key, .. }) =
        earlier
    else {
        return false;
    };
    match event {
        WriteRepeated { write_id: id, .. }
        | OperationRepeated { op_id: id, .. }
        | OperationApplied { op_id: Some(id), .. } => first.as_ref() == Some(id),
        WriteApplied { key: own, .. } | OperationApplied { key: own, .. } => own == key,
        _ => false,
    }
}

fn sender(event: &TraceEvent) -> Option<String> {
    event.request.as_ref().and_then(sender_of).map(String::from)
}
