//! Finds how a client lost its lock, and who got it next.

use protocol::trace::{JobTurn, TraceKind, Verb};

use super::delivery::mishap;
use super::walk::Walk;
use super::{FlawKind, LinkKind, LockEnd, Mishap, sender};
use crate::playback::intervals::{Interval, IntervalKind};
use crate::playback::{Playback, is_storage_loss};

impl Walk<'_> {
    /// Adds how the clients behind these events lost a lock, and who took it.
    pub(super) fn locks(&mut self, events: &[usize]) {
        let log = self.log;
        let acts_after = |client: &str, index: usize| {
            events.iter().any(|at| *at >= index && sender(log.at(*at)).as_deref() == Some(client))
        };
        for &index in events {
            let Some(client) = sender(log.at(index)) else { continue };
            let sent = log.trip(index).map_or(index, |trip| trip.message.sent);
            let read = self.flaws.iter().find_map(|flaw| match flaw.kind {
                FlawKind::Outdated { read, used, .. } if used == index => Some(read),
                _ => None,
            });
            let (mut seen, mut latest) = (Vec::new(), None);
            for own in tenures(log, sent).rev().filter(|it| holder(it) == client) {
                // A lock that had ended before the client took its latest one belongs to earlier work,
                // unless the request relies on a read from under that lock.
                let latest = *latest.get_or_insert(own.start);

                let has_read = read.is_some_and(|read| own.is_open_at(read));
                if !has_read
                    && (seen.contains(&&own.node) || own.end.is_some_and(|end| end < latest))
                {
                    continue;
                }
                seen.push(&own.node);
                let mut later = tenures(log, self.end).filter(|it| it.start > own.start);
                let next = later.find(|it| it.node == own.node && holder(it) != client);
                let is_contested = next
                    .is_some_and(|next| next.start < index || acts_after(holder(next), next.start));
                // A lock service also rejects a client whose lock nobody has taken.
                if is_contested || log.at(index).node == own.node {
                    self.handover(own, next);
                }
                if let Some((end, next)) = own.end.zip(next)
                    && is_own_release(log, own)
                    && (read.unwrap_or(sent)..index).contains(&end)
                    && next.start < index
                {
                    self.add(end, LinkKind::LockLost(client.clone(), LockEnd::ReleasedEarly));
                    self.add(next.start, LinkKind::Takeover(holder(next).to_owned()));
                }
                // A lock protects no read that came before it.
                if read.is_some_and(|read| read < own.start) {
                    self.add(own.start, LinkKind::Takeover(client.clone()));
                }
            }
        }
    }

    /// Whether the [links](Self::locks) show that the client behind the event at `index` had lost its lock.
    pub(super) fn is_unlocked(&self, index: usize) -> bool {
        let client = sender(self.log.at(index));
        let own =
            self.faults.iter().filter(|link| link.index < index).filter_map(|link| {
                match &link.kind {
                    LinkKind::LockLost(holder, _) if Some(holder) == client.as_ref() => {
                        Some(link.index)
                    }
                    _ => None,
                }
            });
        let latest = tenures(self.log, index).rfind(|it| Some(holder(it)) == client.as_deref());
        let Some((lost, latest)) = own.max().zip(latest) else { return false };
        // A request that follows its client's release was never meant to be under the lock.
        let requests = self.requests();
        let has_released = requests.behind(self.log, index).is_some_and(|own| {
            requests.later(own.client, latest.start).any(|it| it.is_release() && it.sent < own.sent)
        });
        latest.start < lost && !has_released
    }

    /// Adds how the holder before the grant or the majority at `index` lost its lock.
    pub(super) fn second_holder(&mut self, index: usize) {
        let log = self.log;
        let event = log.at(index);
        // A Redlock client's conclusion is about the locks of its latest attempt.
        let is_conclusion = |kind: &TraceKind| {
            matches!(kind, TraceKind::MajorityGained { .. } | TraceKind::MajorityMissed { .. })
        };
        let attempt = (0..index)
            .rfind(|at| log.at(*at).node == event.node && is_conclusion(&log.at(*at).kind))
            .unwrap_or(0);
        let is_granted = |it: &&Interval| match event.node.is_client() {
            true => holder(it) == event.node.name() && it.start > attempt,
            false => it.start == index,
        };
        for next in tenures(log, self.end).filter(is_granted) {
            if let Some(previous) = tenures(log, next.start).rfind(|it| it.node == next.node) {
                self.handover(previous, (!event.node.is_client()).then_some(next));
            }
        }
    }

    /// Adds the lost response that kept a client from knowing about its own lock, if that lock
    /// rejected the request at `index`.
    pub(super) fn own_lock(&mut self, index: usize) {
        let (log, event) = (self.log, self.log.at(index));
        if let Some(tenure) = tenures(log, index).rfind(|it| it.node == event.node)
            && sender(event).is_some_and(|client| client == holder(tenure))
        {
            self.lost_response(tenure.start);
        }
    }

    /// Adds how the clients behind two writes came to have the same fencing token, if they did.
    pub(super) fn token_reuse(&mut self, writes: [usize; 2]) {
        let log = self.log;
        let grant = |index: usize| {
            let TraceKind::WriteApplied { token, .. } = log.at(index).kind else { return None };
            let client = sender(log.at(index)).filter(|_| token.get() > 0)?;
            let has_token = |it: &Interval| it.tenure().is_some_and(|it| it.token == token.get());
            let own = tenures(log, index).rfind(|it| holder(it) == client && has_token(it))?;
            Some((own, token))
        };
        let [Some((one, token)), Some((other, other_token))] = writes.map(grant) else { return };
        let (first, second) = if one.start < other.start { (one, other) } else { (other, one) };
        if (token, &first.node) != (other_token, &second.node) || first.start == second.start {
            return;
        }
        let is_loss =
            |at: &usize| log.at(*at).node == first.node && is_storage_loss(&log.at(*at).kind);
        if let Some(loss) = (first.start..second.start).rfind(is_loss)
            && self.faults.iter().all(|link| link.index != loss)
        {
            self.add(loss, LinkKind::Crash);
        }
        let client = holder(second).to_owned();
        self.faults.retain(|link| link.kind != LinkKind::Takeover(client.clone()));
        self.add(second.start, LinkKind::TokenReuse(client));
    }

    /// Adds the pause that `client` is in at the event `index`.
    fn pause(&mut self, client: &str, index: usize) {
        let is_own = |it: &&Interval| {
            it.kind == IntervalKind::Paused && it.node.name() == client && it.is_open_at(index)
        };
        if let Some(pause) = self.log.intervals().before(index).iter().rfind(is_own) {
            self.add(pause.start, LinkKind::Pause);
        }
    }

    /// Adds how `tenure` ended, unless its holder released it.
    fn handover(&mut self, tenure: &Interval, next: Option<&Interval>) {
        use TraceKind::*;
        let (log, client) = (self.log, holder(tenure));
        let Some(mut end) = tenure.end.filter(|end| *end < self.end) else { return };
        let mut how = match &log.at(end).kind {
            _ if tenure.has_expired_silently => LockEnd::Expired,
            LeaseExpired { .. } => LockEnd::Expired,
            Crashed { .. } => LockEnd::Forgotten,
            ElectionDeleted { .. } => LockEnd::Deleted,
            LeaseReleased { .. } | Unlocked { .. } if !is_own_release(log, tenure) => {
                LockEnd::Released
            }
            _ => return,
        };
        if how == LockEnd::Expired {
            self.pause(client, end);
            self.failed_renewal(tenure, end);
            self.holder_faults(tenure, end);
            let is_jump = |at: &usize| {
                log.at(*at).node == tenure.node
                    && matches!(log.at(*at).kind, ClockSet { offset_ms: 1.. })
            };
            if let Some(jump) = (tenure.start..=end).rfind(is_jump) {
                (end, how) = (jump, LockEnd::ClockJump);
            }
        }
        self.add(end, LinkKind::LockLost(client.to_owned(), how));
        if let Some(next) = next {
            self.add(next.start, LinkKind::Takeover(holder(next).to_owned()));
        }
    }

    /// Adds the holder's crash, or the change of its clock that made its lease seem to last longer.
    fn holder_faults(&mut self, tenure: &Interval, end: usize) {
        for index in tenure.start..end {
            let event = self.log.at(index);
            match event.kind {
                _ if !event.node.is_client() || event.node.name() != holder(tenure) => {}
                TraceKind::JobMoved { turn: JobTurn::Crashes, .. } => {
                    self.add(index, LinkKind::Crash)
                }
                TraceKind::ClockSet { offset_ms: ..0 } => self.add(index, LinkKind::ClockBack),
                _ => {}
            }
        }
    }

    /// Adds the holder's last renewal before `end`, if that never reached the lock service.
    fn failed_renewal(&mut self, tenure: &Interval, end: usize) {
        let log = self.log;
        let is_renewal = |at: &usize| {
            log.trip(*at).map(|trip| &trip.message).is_some_and(|it| {
                (&it.operation, &it.to) == (&Verb::Renew, &tenure.node)
                    && it.client().is_some_and(|client| client.name() == holder(tenure))
            })
        };
        if let Some(last) = (tenure.start..end).rfind(is_renewal)
            && let Some(mishap @ (Mishap::Lost | Mishap::Failed)) = mishap(&log.at(last).kind)
        {
            self.add(last, LinkKind::Network(mishap));
        }
    }
}

/// The tenures of all locks that begin before `end`.
pub(super) fn tenures(log: &Playback, end: usize) -> impl DoubleEndedIterator<Item = &Interval> {
    log.intervals().before(end).iter().filter(|it| it.tenure().is_some())
}

fn is_own_release(log: &Playback, tenure: &Interval) -> bool {
    tenure.end.map(|end| log.at(end)).is_some_and(|end| {
        matches!(end.kind, TraceKind::LeaseReleased { .. } | TraceKind::Unlocked { .. })
            && !tenure.has_expired_silently
            && sender(end).is_none_or(|client| client == holder(tenure))
    })
}

pub(super) fn holder(tenure: &Interval) -> &str {
    tenure.tenure().map_or("", |it| &it.holder)
}
