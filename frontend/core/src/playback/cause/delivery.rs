//! Finds what happened to a request and its response on their way.

use protocol::trace::{TraceEvent, TraceKind};

use super::walk::Walk;
use super::{LinkKind, Mishap, sender};
use crate::playback::Code;
use crate::playback::verdict::transaction_of;

impl Walk<'_> {
    /// Adds what happened to these updates on their way, and to the locks of their clients.
    pub(super) fn deliveries(&mut self, updates: &[usize]) {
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
            if updates.iter().any(is_copy) || event.kind.is_stopped() {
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
    pub(super) fn mishaps(&self, index: usize) -> Vec<(usize, Mishap)> {
        let Some(sent) = self.log.trip(index).map(|trip| trip.message.sent) else {
            return Vec::new();
        };
        let own = (sent..self.end)
            .filter(|at| self.log.trip(*at).is_some_and(|it| it.message.sent == sent));
        let found = own.filter_map(|at| match mishap(&self.log.at(at).kind)? {
            // The request took effect, so only its response can have failed.
            Mishap::Failed if at > index && index > sent => Some((at, Mishap::ResponseLost)),
            mishap => Some((at, mishap)),
        });
        found.collect()
    }

    /// Adds those of the request's faults that are of these `kinds`.
    pub(super) fn faults_of(&mut self, index: usize, kinds: &[Mishap]) {
        for (at, mishap) in self.mishaps(index).into_iter().filter(|it| kinds.contains(&it.1)) {
            self.add(at, LinkKind::Network(mishap));
        }
    }

    /// Adds the loss of the response to the update at `index`, and the crash that lost it.
    pub(super) fn lost_response(&mut self, index: usize) {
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
    pub(super) fn is_resent_by(&self, first: usize, second: usize) -> bool {
        let (old, new) = (self.log.at(first), self.log.at(second));
        let is_another = |other: &TraceEvent| {
            (&other.node, sender(other)) == (&old.node, sender(old))
                && other.request != old.request
                && (other.kind.is_update() || other.kind.is_stopped())
        };
        let verb = |index| self.log.trip(index).map(|trip| &trip.message.operation);
        let mut later = self.log.slice(first..second + 1);
        // A rejected claim or read can also come next.
        verb(first) == verb(second)
            && later.find(|it| is_another(it)).is_some_and(|next| next.request == new.request)
            && self.mishaps(first).iter().any(|it| it.1 == Mishap::ResponseLost)
    }

    /// Where the provider forgot the key that the effect at `index` used again.
    fn key_expiry(&self, index: usize) -> Option<usize> {
        use TraceKind::{EffectPerformed, KeyForgotten};
        let EffectPerformed { idempotency_key: Some(key), .. } = &self.log.at(index).kind else {
            return None;
        };
        let latest = self.log.previous(index, |kind| {
            matches!(
                kind,
                KeyForgotten { idempotency_key: own }
                | EffectPerformed { idempotency_key: Some(own), .. } if own == key
            )
        });
        latest.filter(|at| matches!(self.log.at(*at).kind, KeyForgotten { .. }))
    }
}

/// The fault that an event injects into a request or a message.
pub(super) fn mishap(event: &TraceKind) -> Option<Mishap> {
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
