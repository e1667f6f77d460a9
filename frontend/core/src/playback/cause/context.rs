//! Adds what happened around a cause's flaws: the rest of their functions, pauses, the passing of time, and a repeated operation.

use protocol::fence::Change;
use protocol::ids::NodeId;
use protocol::trace::{JobTurn, TraceKind};

use super::access::origin;
use super::requests::{Input, Request};
use super::walk::Walk;
use super::{FlawKind, Link, LinkKind, Mishap};
use crate::playback::intervals::IntervalKind;

/// Shorter waits only move a clock past a tie.
const WAIT_MIN_MS: u64 = 1_000;

/// The most requests that a cause tells besides those of its flaws.
const CONTEXT_MAX: usize = 8;

impl Walk<'_> {
    /// See [`Cause::context`](super::Cause::context).
    pub(super) fn context(&self) -> Vec<Link> {
        let (log, requests) = (self.log, self.requests());
        let links = self.flaws.iter().flat_map(|flaw| &flaw.links);
        let attempts = links.filter_map(|link| Some(requests.behind(log, link.index)?.attempt));
        let attempts = Vec::from_iter(attempts.chain(self.attempts.iter().copied()));
        let own =
            requests.all.iter().filter(|it| it.line.is_some() && attempts.contains(&it.attempt));
        let done = own.filter_map(|request| {
            let is_renewal =
                |at: &usize| matches!(log.at(*at).kind, TraceKind::LeaseRenewed { .. });
            Some((
                request.effect(log).or(request.results.first().copied().filter(is_renewal))?,
                request,
            ))
        });
        let latest = done.rev().take(CONTEXT_MAX).flat_map(|(at, request)| {
            request.inputs.last().map(Input::link).into_iter().chain([Link::update(at)])
        });
        latest.filter(|link| link.index >= self.start).collect()
    }

    /// Says that a client started over after its crash, if the flaw goes on with that client.
    pub(super) fn restarts(&mut self) {
        let (log, requests) = (self.log, self.requests());
        for flaw in &mut self.flaws {
            let FlawKind::Interrupted { crash, .. } = flaw.kind else { continue };
            let client = &log.at(crash).node;
            let is_own =
                |at: usize| log.trip(at).is_some_and(|it| it.message.client() == Some(client));
            if flaw.links.iter().any(|link| link.index > crash && is_own(link.index)) {
                let first = requests.later(client, crash).next();
                flaw.links
                    .extend(first.map(|it| Link { index: it.sent, kind: LinkKind::StartOver }));
            }
        }
    }

    /// Adds the expiry or the eviction of each key that the cause has both before and after.
    pub(super) fn lost_keys(&mut self, context: &[Link]) {
        let log = self.log;
        let links = self.flaws.iter().flat_map(|flaw| &flaw.links).chain(context);
        let events = Vec::from_iter(links.map(|link| link.index));
        for at in self.start..self.end {
            let TraceKind::KeyRemoved { key, .. } = &log.at(at).kind else { continue };
            let mut own = events.iter().filter(|it| log.at(**it).kind.facts().key == Some(key));
            if own.clone().any(|it| *it < at) && own.any(|it| *it > at) {
                self.add(at, LinkKind::Update);
            }
        }
    }

    /// Adds each pause that falls between two of a client's requests, if the cause goes on during it.
    pub(super) fn pauses(&mut self, context: &[Link]) {
        let log = self.log;
        let links =
            self.flaws.iter().flat_map(|flaw| &flaw.links).chain(&self.faults).chain(context);
        let events = Vec::from_iter(links.map(|link| link.index));
        let client = |at: usize| -> Option<&NodeId> { log.trip(at)?.message.client() };
        let intervals = log.intervals().before(self.end).iter();
        for pause in intervals.filter(|it| it.kind == IntervalKind::Paused) {
            let mut own = events.iter().filter(|at| client(**at) == Some(&pause.node));
            if own.clone().any(|at| *at < pause.start)
                && own.any(|at| *at > pause.start)
                && events.iter().any(|at| *at > pause.start && pause.is_open_at(*at))
            {
                self.add(pause.start, LinkKind::Pause);
            }
        }
    }

    /// Adds the longest wait within the cause, if a client pauses or reads its clock, and no expiry or delay
    /// says that time has passed.
    pub(super) fn waits(&mut self, context: &[Link]) {
        let log = self.log;
        let is_timed = |link: &Link| {
            use LinkKind::*;
            matches!(link.kind, LockLost(..) | KeyExpired | Network(Mishap::Delayed))
        };
        let reads_clock = log.slice(self.start..self.end).any(|event| {
            let TraceKind::JobMoved { state, .. } = &event.kind else { return false };
            state.call.as_ref().is_some_and(|call| call.as_str() == "clock")
        });
        if self.faults.iter().any(is_timed) {
            return;
        }
        let events =
            self.flaws.iter().flat_map(|flaw| &flaw.links).chain(context).map(|link| link.index);
        let events = events.clone().min().unwrap_or(0) + 1..events.max().unwrap_or(0);
        let is_paused = |at: usize| {
            let mut pauses =
                log.intervals().before(at).iter().filter(|it| it.kind == IntervalKind::Paused);
            pauses.any(|it| {
                it.is_open_at(at) && self.faults.iter().any(|link| link.index == it.start)
            })
        };
        let markers = events.filter(|at| {
            log.at(*at).kind == TraceKind::time_marker() && (reads_clock || is_paused(*at))
        });
        let waits = markers.map(|at| (log.time_ms(at).saturating_sub(log.time_ms(at - 1)), at));
        if let Some((ms, at)) = waits.max().filter(|(ms, _)| *ms >= WAIT_MIN_MS) {
            self.add(at, LinkKind::Wait(ms));
        }
    }

    /// See [`Cause::repeat`](super::Cause::repeat).
    pub(super) fn repeat(&self) -> Option<(usize, usize)> {
        let (log, links, requests) = (self.log, &self.flaws.first()?.links, self.requests());
        // Setting a column twice does no more than setting it once.
        let counts = |kind: &TraceKind| {
            let change = kind.row_statement().and_then(|it| it.change.as_ref());
            kind.is_update() && !matches!(change, Some(Change::Set(_)))
        };
        let updates = links.iter().map(|link| link.index).filter(|at| counts(&log.at(*at).kind));
        let updates = updates.filter_map(|at| Some((at, requests.behind(log, origin(log, at))?)));
        let is_retry = |old: &Request<'_>, new: &Request<'_>| {
            let next = requests.later(old.client, old.sent).find(|it| it.is_like(old));
            let end = requests.attempts[old.attempt].end.filter(|_| old.attempt != new.attempt);
            !old.is_answered && next.is_some_and(|next| next.sent == new.sent)
                || old.is_like(new) && end.is_some_and(|(_, turn)| turn != JobTurn::Begins)
        };
        updates.clone().find_map(|(first, old)| {
            let mut later = updates.clone().filter(|(second, _)| *second > first);
            Some((first, later.find(|(_, new)| old.sent == new.sent || is_retry(old, new))?.0))
        })
    }
}
