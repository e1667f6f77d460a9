//! Where a walk starts: at the values of a rule, at work that was left undone, or at a client that waits.

use protocol::invariant::{Breach, Field, StatedRule};
use protocol::trace::{Iteration, JobTurn, TraceKind};

use super::access::{Subject, rival, written};
use super::requests::{Input, Request, Skip, next_step};
use super::walk::{Use, Walk, has_skip};
use super::{FlawKind, Link, LinkKind};
use crate::playback::is_storage_loss;

/// How many of the latest writes to a rule's values a walk starts from.
const CHANGES_MAX: usize = 5;
/// How many of the latest branches and rejections a walk starts from, so that a long log stays cheap.
const ENDINGS_MAX: usize = 8;

impl<'a> Walk<'a> {
    /// Starts from the values that have broken a rule.
    pub(super) fn rule(&mut self, rule: &StatedRule, breach: &Breach) {
        self.has_rule = true;
        let (log, fields) = (self.log, rule.fields());
        // A lost update can store the value that was there already.
        let is_rewrite = |at: &usize| {
            let mut keys = written(&log.at(*at).kind).into_iter();
            keys.any(|key| fields.contains(&&(log.at(*at).node.clone(), key)))
        };
        let later = breach.changes.first().copied().unwrap_or(self.end)..self.end;
        let mut changes =
            Vec::from_iter(later.filter(|at| breach.changes.contains(at) || is_rewrite(at)));
        changes.drain(..changes.len().saturating_sub(CHANGES_MAX));
        if rule.is_at_end {
            return self.state(&changes, &fields);
        }
        let requests = self.requests();
        let Some(assertion) = requests.skips.last().filter(|it| it.index == breach.index) else {
            self.updates(&changes);
            return self.stops_around(&changes);
        };
        // An assertion's values are those that its client has read.
        let used = Use::from(assertion);
        let mut sources = Vec::from_iter(used.inputs.iter().filter_map(|it| self.source(it)));
        sources.sort_unstable();
        self.visit(&used, &[]);
        self.updates(&sources);
        self.stops_around(&sources);
        let seen = used.inputs.iter().map(Input::link).chain([used.link.clone()]);
        self.flaws.iter_mut().for_each(|flaw| flaw.links.extend(seen.clone()));
    }

    /// Starts from the end of a run. Besides its `changes`, all work that was left undone counts.
    pub(super) fn state(&mut self, changes: &[usize], fields: &[&Field]) {
        let (log, requests) = (self.log, self.requests());
        self.updates(changes);
        (0..requests.attempts.len()).for_each(|attempt| self.stop(attempt, changes));
        // A poll is an attempt of its own, so a client's last attempt may have yet to send anything.
        let is_last = |skip: &&Skip<'_>| {
            let mut later = requests.later(requests.attempts[skip.attempt].client, skip.index);
            later.all(|it| it.attempt == skip.attempt)
        };
        let skips = Vec::from_iter(requests.skips.iter().filter(is_last));
        for skip in &skips[skips.len().saturating_sub(ENDINGS_MAX)..] {
            let used = Use::from(*skip);
            self.visit(&used, &[]);
            self.add_flaw(FlawKind::Order, used.links());
        }
        self.polls();
        let is_undone = |it: &&Request<'_>| {
            it.is_update()
                && it.results.first().is_some_and(|at| log.at(*at).kind.is_stopped())
                && !requests
                    .later(it.client, it.sent)
                    .any(|later| later.is_like(it) && later.has_succeeded(log))
        };
        for request in requests.all.iter().rev().filter(is_undone).take(ENDINGS_MAX) {
            self.rejection(request, fields.iter().any(|(object, _)| object == request.to));
        }
        let is_loss = |at: &usize| {
            is_storage_loss(&log.at(*at).kind)
                && fields.iter().any(|(object, _)| *object == log.at(*at).node)
                && log.previous(*at, TraceKind::is_update).is_some()
        };
        (self.start..self.end).filter(is_loss).for_each(|at| self.add(at, LinkKind::Crash));
    }

    /// Adds an update that never took effect, with the one that stood in its way.
    fn rejection(&mut self, request: &Request<'a>, is_about_rule: bool) {
        let (log, read) = (self.log, request.results[0]);
        let input = Subject::of(&log.at(read).kind, None).map(|subject| Input::new(read, subject));
        let source = rival(log, read).or_else(|| self.source(&input?));
        let done = self
            .requests()
            .of_attempt(request.attempt)
            .filter_map(|it| it.effect(log))
            .rfind(|at| *at < read);
        let links = done.into_iter().chain(source).chain([read]).map(Link::update);
        let links = Vec::from_iter(links.chain(self.sequel(request)));
        let attempt = source.and_then(|at| self.use_at(at)).map(|it| it.attempt);
        match attempt.and_then(|attempt| self.stop_of(attempt, read, &[])) {
            Some(kind) if self.flaws.iter().any(|it| it.kind == kind && has_skip(&it.links)) => {}
            Some(kind) => self.add_flaw(kind, links),
            None if is_about_rule || request.line.is_some() => {
                self.add_flaw(FlawKind::Rejected { request: read, done }, links);
            }
            None => {}
        }
    }

    /// Starts from each client that waits, provided that the latest one does. Returns their names.
    pub(super) fn waiters(&mut self) -> Option<Vec<String>> {
        self.has_rule = true;
        let requests = self.requests();
        requests.all.iter().rfind(|it| !it.is_release()).filter(|it| self.is_poll(it))?;
        (0..requests.attempts.len()).for_each(|attempt| self.stop(attempt, &[]));
        let (links, mut names) = self.polls().into_iter().unzip::<_, _, Vec<_>, Vec<_>>();
        self.flaws.iter_mut().for_each(|flaw| flaw.links.extend(links.clone()));
        names.sort_unstable();
        Some(names).filter(|it| !it.is_empty())
    }

    /// Starts from each client's latest request, if that is a poll. Returns their links and clients.
    fn polls(&mut self) -> Vec<(Link, String)> {
        let (log, requests) = (self.log, self.requests());
        let mut latest: Vec<&Request<'_>> = Vec::new();
        for request in requests.all.iter().rev().filter(|it| !it.is_release()) {
            if latest.iter().all(|it| it.client != request.client) {
                latest.push(request);
            }
        }
        let polls = latest.into_iter().rev().filter(|it| self.is_poll(it)).collect::<Vec<_>>();
        let waits = Vec::from_iter(polls.iter().filter_map(|it| Some((it.client, self.wait(it)?))));
        let sources = waits.iter().filter_map(|(client, (_, source))| Some((*client, (*source)?)));
        let is_mutual = sources.clone().filter(|(client, at)| {
            let writer = requests.behind(log, *at).map(|it| it.client);
            writer != Some(client) && waits.iter().any(|(other, _)| writer == Some(other))
        });
        let kind = if waits.len() > 1 && is_mutual.count() == waits.len() {
            FlawKind::Deadlock
        } else {
            FlawKind::Order
        };
        let polls = waits.iter().map(|(_, (link, _))| link.clone());
        self.add_flaw(kind, sources.map(|(_, at)| Link::update(at)).chain(polls));
        waits.into_iter().map(|(client, (link, _))| (link, client.name().to_owned())).collect()
    }

    /// Starts from one poll. Returns its link, and the update that has stored the value that it sees.
    fn wait(&mut self, request: &Request<'a>) -> Option<(Link, Option<usize>)> {
        let (log, requests, read) = (self.log, self.requests(), *request.results.first()?);
        let next = requests.attempts[request.attempt].moves.iter().find(|at| **at > read);
        let skip = requests.skips.iter().find(|it| Some(&it.index) == next);
        let inputs = match (skip, &log.at(read).kind) {
            (Some(skip), _) => skip.inputs.clone(),
            (_, TraceKind::RowSelected { columns: Some(columns), .. }) => {
                columns.keys().map(|it| Input::new(read, Subject::Value(it))).collect()
            }
            (_, kind) => vec![Input::new(read, Subject::of(kind, None)?)],
        };
        // Of several columns, the one that has changed is what keeps the client waiting.
        let awaited = inputs.iter().max_by_key(|it| (it.read, self.source(it)))?;
        let (link, source) = (awaited.link(), self.source(awaited));
        self.visit(&Use { link: link.clone(), attempt: request.attempt, inputs }, &[]);
        Some((link, source))
    }

    /// Whether a function has got a response that changed nothing, and is on its way to ask again.
    fn is_poll(&self, request: &Request<'a>) -> bool {
        let (log, requests) = (self.log, self.requests());
        let result = |it: &Request<'_>| Some(&log.at(*it.results.first()?).kind);
        let mut earlier = requests.all.iter().take_while(|it| it.sent < request.sent);
        let is_repeat = earlier.any(|it| it.is_like(request) && result(it) == result(request));
        let moves =
            requests.attempts[request.attempt].moves.iter().filter(|at| **at > request.sent);
        let is_back = moves.into_iter().any(|at| {
            let TraceKind::JobMoved { turn, state, .. } = &log.at(*at).kind else { return false };
            let is_idle = state.iteration.is_some() || state.wakes_at_ms.is_some();
            *turn == JobTurn::Retries
                || state.iteration == Some(Iteration::Repeats)
                || state.skips.iter().any(|it| it.is_loop) && state.wakes_at_ms.is_some()
                || is_repeat && is_idle
        });
        let has_ended =
            next_step(log, request.client, self.end).is_some_and(|it| it.call.is_none());
        let waits = match request.is_update() {
            // A conditional write that has lost one race reads again, and doesn't wait.
            true => is_repeat || is_back && request.inputs.is_empty(),
            false => is_back,
        };
        waits
            && !has_ended
            && request.line.is_some()
            && request.is_answered
            && request.effect(log).is_none()
    }
}
