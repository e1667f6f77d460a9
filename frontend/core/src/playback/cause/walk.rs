//! Walks back from a result: from each update to the responses that it depended on, and from each of
//! those to the update that it saw.

use std::cell::OnceCell;
use std::cmp::Reverse;
use std::ops::Range;
use std::rc::Rc;

use protocol::fence::Change;
use protocol::trace::TraceKind;

use super::access::{origin, written};
use super::requests::{Input, Requests, Skip, is_update_next, next_step};
use super::{Cause, Flaw, FlawKind, Link, LinkKind};
use crate::playback::{Playback, is_storage_loss};

/// How many updates a walk goes back through.
const DEPTH_MAX: usize = 3;

/// Collects the links among the events from `start` to `end`.
pub(super) struct Walk<'a> {
    pub(super) log: &'a Playback,
    pub(super) start: usize,
    pub(super) end: usize,
    pub(super) faults: Vec<Link>,
    pub(super) flaws: Vec<Flaw>,
    /// Whether the result is about a user's own terms. A built-in invariant names the writes that matter,
    /// so the walk stops at their reads.
    pub(super) has_rule: bool,
    /// The attempts that made the updates at which the walk started.
    pub(super) attempts: Vec<usize>,
    requests: OnceCell<Rc<Requests<'a>>>,
}

/// A request or a branch, with what it relied on.
pub(super) struct Use<'a> {
    pub(super) link: Link,
    pub(super) attempt: usize,
    pub(super) inputs: Vec<Input<'a>>,
}

impl<'a> Walk<'a> {
    pub(super) fn new(log: &'a Playback, Range { start, end }: Range<usize>) -> Self {
        Self {
            log,
            start,
            end,
            faults: Vec::new(),
            flaws: Vec::new(),
            has_rule: false,
            attempts: Vec::new(),
            requests: OnceCell::new(),
        }
    }

    pub(super) fn requests(&self) -> Rc<Requests<'a>> {
        self.requests.get_or_init(|| Rc::new(Requests::of(self.log, self.end))).clone()
    }

    pub(super) fn add(&mut self, index: usize, kind: LinkKind) {
        let link = Link { index, kind };
        if (self.start..self.end).contains(&index) && !self.faults.contains(&link) {
            self.faults.push(link);
        }
    }

    /// Adds a flaw, or more links to one that another path has reached.
    pub(super) fn add_flaw(&mut self, kind: FlawKind, links: impl IntoIterator<Item = Link>) {
        let links = Vec::from_iter(links.into_iter().filter(|link| link.index >= self.start));
        match self.flaws.iter_mut().find(|flaw| flaw.kind == kind) {
            // One client that skips the work shows why all of them do.
            Some(flaw) if has_skip(&flaw.links) && has_skip(&links) => {}
            Some(flaw) => flaw.links.extend(links),
            None => self.flaws.push(Flaw { kind, links }),
        }
    }

    pub(super) fn finish(mut self) -> Cause {
        if self.has_rule {
            self.statements();
        }
        // Of two flaws of one kind, the one that is nearer to the result was found first.
        self.flaws.sort_by_key(|flaw| flaw.kind.rank());
        match self.flaws.first() {
            Some(first) if first.kind.is_decisive() => {
                self.flaws.retain(|it| it.kind.is_decisive())
            }
            _ => self.flaws.truncate(1),
        }
        let context = if self.has_rule { self.context() } else { Vec::new() };
        if !self.flaws.is_empty() {
            self.restarts();
            self.lost_keys(&context);
            self.pauses(&context);
            self.waits(&context);
        }
        self.faults.sort_by_key(|link| link.index);
        Cause { context, repeat: self.repeat(), faults: self.faults, flaws: self.flaws }
    }

    /// Starts from these updates, of which the last did the damage.
    pub(super) fn updates(&mut self, updates: &[usize]) {
        let (log, requests) = (self.log, self.requests());
        let origins = Vec::from_iter(updates.iter().map(|at| origin(log, *at)));
        let uses = Vec::from_iter(origins.iter().filter_map(|at| self.use_at(*at)));
        self.attempts.extend(uses.iter().map(|it| it.attempt));
        for (position, used) in uses.iter().enumerate().rev() {
            self.visit(used, &[]);
            uses[..position].iter().for_each(|earlier| self.share(earlier, used));
        }
        self.deliveries(&origins);
        let is_request = |at: &usize| requests.behind(log, origin(log, *at)).is_some();
        if let Some(write) = uses.iter().map(|it| it.link.index).rfind(|at| self.is_unlocked(*at)) {
            let previous = log.previous(write, TraceKind::is_update).filter(is_request);
            let rest = updates.iter().copied().filter(|at| *at > write);
            let links = previous.into_iter().chain([write]).chain(rest).map(Link::update);
            self.add_flaw(FlawKind::Unlocked { write }, links);
        }
        if let Some(last) = uses.last()
            && let Some(replaced) = self.replaced_by(last)
        {
            let write = last.link.index;
            self.add_flaw(
                FlawKind::Blind { write, is_read: false },
                [replaced, write].map(Link::update),
            );
        }
        let latest = updates.iter().copied().rev().filter(is_request).take(DEPTH_MAX);
        let read = uses.last().and_then(|it| it.inputs.last()).map(Input::link);
        let latest = Vec::from_iter(latest.map(Link::update).chain(read));
        let checked = uses.last().and_then(|it| Some((it.link.index, it.inputs.last()?)));
        if let Some((used, input @ &Input { read, check: Some(check), .. })) = checked
            && !(read..used).any(|at| self.changes(at, input))
        {
            self.add_flaw(FlawKind::Allowed { read, check, used }, latest.clone());
        }
        self.add_flaw(FlawKind::Order, latest);
        for loss in updates.iter().filter(|at| is_storage_loss(&log.at(**at).kind)) {
            self.add(*loss, LinkKind::Crash);
        }
    }

    /// Another client's update that a function has overwritten, without having read it.
    fn replaced_by(&self, used: &Use<'a>) -> Option<usize> {
        let (log, requests, write) = (self.log, self.requests(), used.link.index);
        let request = requests.behind(log, write).filter(|it| it.line.is_some())?;
        let is_blind = match &log.at(write).kind {
            TraceKind::RowModified { statement, .. } => {
                matches!(statement.change, Some(Change::Set(_))) && statement.filters.is_empty()
            }
            kind => matches!(kind, TraceKind::WriteApplied { .. }),
        };
        let replaced = previous_update(log, write)?;
        let mut earlier =
            requests.later(request.client, replaced).take_while(|it| it.sent < request.sent);
        let has_looked = earlier.any(|it| it.to == request.to);
        (is_blind && !has_looked && requests.behind(log, replaced)?.client != request.client)
            .then_some(replaced)
    }

    /// The update that a late `write` has replaced, although its client sent that one later.
    fn newer_update(&self, write: usize) -> Option<usize> {
        let (log, requests) = (self.log, self.requests());
        let replaced = previous_update(log, write)?;
        let (late, newer) = (requests.behind(log, write)?, requests.behind(log, replaced)?);
        (newer.client == late.client && newer.sent > late.sent).then_some(replaced)
    }

    pub(super) fn use_at(&self, index: usize) -> Option<Use<'a>> {
        let requests = self.requests();
        let request = requests.behind(self.log, index)?;
        let inputs = requests.knowledge(self.log, request);
        Some(Use { link: Link::update(index), attempt: request.attempt, inputs })
    }

    /// Looks for the flaw in what one request or branch relied on. `path` leads from it to the result.
    pub(super) fn visit(&mut self, used: &Use<'a>, path: &[Link]) {
        let (at, tail) = (used.link.index, [&used.links(), path].concat());
        let outdated =
            used.inputs.iter().filter_map(|it| Some((it, self.change(it, it.read..at)?)));
        let outdated = outdated.max_by_key(|(input, change)| (input.read, Reverse(*change)));
        let requests = self.requests();
        if let Some((input, change)) = outdated {
            // A condition could have guarded an earlier write to the same object.
            let object = &self.log.at(input.read).node;
            let guardable = requests.of_attempt(used.attempt).filter(|it| {
                it.to == object
                    && requests
                        .knowledge(self.log, it)
                        .iter()
                        .any(|it| (it.read, it.subject) == (input.read, input.subject))
            });
            let first =
                guardable.filter_map(|it| it.effect(self.log)).find(|it| (change..at).contains(it));
            let original =
                requests.behind(self.log, at).and_then(|it| it.effect(self.log)).map(Link::update);
            let tail = tail.into_iter().chain(original);
            let links = [input.link(), self.link_of(change)]
                .into_iter()
                .chain(first.map(Link::update))
                .chain(tail);
            return self.add_flaw(
                FlawKind::Outdated {
                    read: input.read,
                    check: input.check.filter(|_| first.is_none()),
                    change,
                    used: first.unwrap_or(at),
                },
                links,
            );
        }
        // Only a function logs what it has relied on.
        if !self.has_rule || requests.attempts[used.attempt].moves.is_empty() {
            return;
        }
        for input in used.inputs.iter().rev() {
            let tail = [&[input.link()], &tail[..]].concat();
            if let Some(change) =
                self.change(input, at..self.end).filter(|it| !self.rereads(input, *it))
            {
                let links = tail.iter().cloned().chain([self.link_of(change)]);
                self.add_flaw(FlawKind::Early { read: input.read }, links);
            }
            let Some(first) = self.source(input) else { continue };
            let tail = [&[self.link_of(first)], &tail[..]].concat();
            let Some(source) = self.use_at(origin(self.log, first)) else { continue };
            if source.attempt != used.attempt {
                if let Some(kind) = self.stop_of(source.attempt, input.read, &[]) {
                    let newer = self.newer_update(first).map(Link::update);
                    self.add_flaw(kind, tail.into_iter().chain(newer));
                    continue;
                }
                self.halfway(&source, input.read, &tail);
            }
            // A branch that skips work can miss the very write that asked for that work.
            if let Some(replaced) =
                self.replaced_by(&source).filter(|_| self.is_missed(used, &source))
            {
                let links = tail.iter().cloned().chain([Link::update(replaced)]);
                self.add_flaw(FlawKind::Blind { write: first, is_read: true }, links);
            }
            if path.iter().filter(|it| it.kind == LinkKind::Update).count() + 1 < DEPTH_MAX {
                self.visit(&source, &tail[1..]);
            }
        }
    }

    /// Whether a client has skipped work because of its own earlier write.
    fn is_missed(&self, used: &Use<'a>, source: &Use<'a>) -> bool {
        let attempts = &self.requests().attempts;
        matches!(used.link.kind, LinkKind::Skip(_))
            && attempts[used.attempt].client == attempts[source.attempt].client
    }

    /// Adds a `read` that came between an attempt's update and a later one. `links` lead to the result.
    fn halfway(&mut self, update: &Use<'a>, read: usize, links: &[Link]) {
        let (log, requests) = (self.log, self.requests());
        let writer = &requests.attempts[update.attempt];
        let second = requests
            .of_attempt(update.attempt)
            .filter_map(|it| it.effect(log))
            .find(|it| *it > read);
        let next = next_step(log, writer.client, self.end);
        let is_pending = writer.end.is_none() && next.is_some_and(is_update_next);
        if second.is_some() || is_pending {
            let kind = FlawKind::Halfway { first: update.link.index, read, second };
            self.add_flaw(kind, links.iter().cloned().chain(second.map(Link::update)));
        }
    }

    /// Adds the value that two clients both acted on, if there is one.
    fn share(&mut self, first: &Use<'a>, second: &Use<'a>) {
        let (log, requests) = (self.log, self.requests());
        let client = |it: &Use<'_>| requests.attempts[it.attempt].client;
        let node = |it: &Input<'_>| &log.at(it.read).node;
        let pairs =
            first.inputs.iter().flat_map(|other| second.inputs.iter().map(move |it| (other, it)));
        let line = |it: &Input<'_>| requests.behind(log, it.read).map(|it| it.line);
        let shared = pairs.filter(|(other, own)| {
            (node(other), other.subject, self.source(other))
                == (node(own), own.subject, self.source(own))
        });
        let best = shared.max_by_key(|(other, own)| (line(other) == line(own), own.read));
        let Some((other, own)) = best.filter(|_| client(first) != client(second)) else { return };
        let (read, done, used) = (own.read, first.link.index, second.link.index);
        let mut kind = FlawKind::Shared { other: other.read, done, read, used };
        let mut links = vec![other.link(), own.link(), first.link.clone(), second.link.clone()];
        // Each may have had a part in that value, as when both count down and then read.
        for (used, input) in [(first, other), (second, own)] {
            let mut effects = requests.of_attempt(used.attempt).filter_map(|it| it.effect(log));
            let Some(update) = effects.rfind(|at| *at < input.read && self.changes(*at, input))
            else {
                continue;
            };
            links.push(Link::update(update));
            if let Some(change) = self.source(input).filter(|change| *change > update) {
                kind = FlawKind::Overtaken { update, change, read: input.read };
            }
        }
        self.add_flaw(kind, links);
    }

    /// The first of these `events` that changes what a client has learned, without its knowing.
    fn change(&self, input: &Input<'_>, events: Range<usize>) -> Option<usize> {
        let (log, requests) = (self.log, self.requests());
        let reader = requests.behind(log, input.read)?;
        let is_known = |at: usize| {
            requests
                .behind(log, at)
                .is_some_and(|it| it.client == reader.client && it.sent >= reader.sent)
        };
        events.into_iter().find(|at| self.changes(*at, input) && !is_known(*at))
    }

    /// The update after the setup whose result a client has seen.
    pub(super) fn source(&self, input: &Input<'_>) -> Option<usize> {
        let first = self.requests().all.first()?.sent.max(self.start);
        (first..input.read).rfind(|at| self.changes(*at, input))
    }

    fn changes(&self, index: usize, input: &Input<'_>) -> bool {
        let event = self.log.at(index);
        event.node == self.log.at(input.read).node && input.subject.is_changed_by(&event.kind)
    }

    /// Whether the client replaces what it has read, or asks the same object again after the event at `index`.
    fn rereads(&self, input: &Input<'_>, index: usize) -> bool {
        let requests = self.requests();
        let reader = requests.behind(self.log, input.read);
        reader.is_some_and(|own| {
            requests.later(own.client, own.sent).filter(|it| it.to == own.to).any(|it| {
                it.sent > index || it.effect(self.log).is_some_and(|at| self.changes(at, input))
            })
        })
    }

    fn link_of(&self, change: usize) -> Link {
        match is_storage_loss(&self.log.at(change).kind) {
            true => Link { index: change, kind: LinkKind::Crash },
            false => Link::update(change),
        }
    }
}

/// The last update before `write` that names one of its keys.
fn previous_update(log: &Playback, write: usize) -> Option<usize> {
    let keys = written(&log.at(write).kind);
    log.previous(write, |kind| written(kind).iter().any(|key| keys.contains(key)))
}

/// Whether a client ends its work in these links.
pub(super) fn has_skip(links: &[Link]) -> bool {
    links.iter().any(|link| matches!(link.kind, LinkKind::Skip(_) | LinkKind::GiveUp))
}

impl Use<'_> {
    /// A branch says little without the read that decided it.
    pub(super) fn links(&self) -> Vec<Link> {
        let read = self
            .inputs
            .last()
            .filter(|_| matches!(self.link.kind, LinkKind::Skip(_) | LinkKind::Loop(_)));
        read.map(Input::link).into_iter().chain([self.link.clone()]).collect()
    }
}

impl<'a> From<&Skip<'a>> for Use<'a> {
    fn from(skip: &Skip<'a>) -> Self {
        let link = Link {
            index: skip.index,
            kind: if skip.is_loop { LinkKind::Loop(skip.line) } else { LinkKind::Skip(skip.line) },
        };
        Self { link, attempt: skip.attempt, inputs: skip.inputs.clone() }
    }
}

impl Input<'_> {
    pub(super) fn link(&self) -> Link {
        Link { index: self.read, kind: LinkKind::Read(self.subject.name()) }
    }
}
