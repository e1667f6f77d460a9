//! Finds where a missing response or a crash stopped an attempt halfway, and what its client did next.

use protocol::provider::DraftStatus;
use protocol::trace::{Code, JobTurn, TraceKind};

use super::access::origin;
use super::requests::{Request, Requests, next_step};
use super::walk::{Use, Walk};
use super::{FlawKind, Link, LinkKind, Mishap};

impl<'a> Walk<'a> {
    /// Adds the stops of the attempts that made these `changes`.
    pub(super) fn stops_around(&mut self, changes: &[usize]) {
        let (log, requests) = (self.log, self.requests());
        for request in changes.iter().filter_map(|at| requests.behind(log, origin(log, *at))) {
            self.stop(request.attempt, changes);
        }
    }

    /// Adds an attempt's stops, with the `changes` that they led to.
    pub(super) fn stop(&mut self, attempt: usize, changes: &[usize]) {
        self.stop_of(attempt, self.end, changes);
    }

    /// Like [`Self::stop`], for the stops before the event at `end`. Returns the first one's flaw.
    pub(super) fn stop_of(
        &mut self,
        attempt: usize,
        end: usize,
        changes: &[usize],
    ) -> Option<FlawKind> {
        let (log, requests) = (self.log, self.requests());
        let events = self.start..end;
        let own = || requests.of_attempt(attempt).filter(|it| events.contains(&it.sent));
        let done = |end: usize| own().filter_map(|it| it.effect(log)).rfind(|at| *at < end);
        let mut stops = Vec::new();
        for request in own() {
            if self.is_left_open(request) && !self.is_made_good(&requests, request) {
                let last = request.effect(log).or_else(|| done(request.sent)).map(Link::update);
                let next = self.sequel(request);
                let update = next.as_ref().filter(|it| it.kind == LinkKind::Update);
                let sequel = request.handler.zip(update.map(|it| it.index));
                let exit = requests.skips.iter().find(|it| {
                    it.attempt == attempt && it.index > request.sent && sequel.is_none()
                });
                let exit = exit.map(|it| Use::from(it).link);
                let links = Vec::from_iter(last.into_iter().chain(exit).chain(next));
                self.failure(request);
                stops.push((
                    FlawKind::Unanswered {
                        sent: request.sent,
                        is_pending: request.is_answered,
                        sequel,
                    },
                    request.sent,
                    links,
                ));
            }
        }
        if let Some((crash, JobTurn::Crashes)) = requests.attempts[attempt].end
            && crash < end
            && self.is_crash_felt(attempt, crash)
        {
            let done = done(crash);
            self.add(crash, LinkKind::Crash);
            stops.push((
                FlawKind::Interrupted { crash, done },
                crash,
                Vec::from_iter(done.map(Link::update)),
            ));
        }
        let first = stops.first().map(|(kind, ..)| *kind);
        for (kind, at, mut links) in stops {
            for &change in changes {
                let Some(request) = requests.behind(log, origin(log, change)) else { continue };
                // What the next attempt or another client saw of the stop is why it went on.
                let read = requests
                    .knowledge(log, request)
                    .pop()
                    .filter(|it| it.read > at && Some(&change) == changes.last());
                if change > at || request.attempt == attempt && request.line.is_some() {
                    links
                        .extend(read.map(|it| it.link()).into_iter().chain([Link::update(change)]));
                }
            }
            self.add_flaw(kind, links);
        }
        first
    }

    /// What a client did after its request had failed.
    pub(super) fn sequel(&self, request: &Request<'a>) -> Option<Link> {
        let (log, requests) = (self.log, self.requests());
        let attempt = &requests.attempts[request.attempt];
        let mut rest =
            requests.later(request.client, request.sent).filter(|it| it.attempt == request.attempt);
        let mut work = rest.by_ref().filter(|it| !it.is_release()).peekable();
        if work.peek().is_some() {
            return work.find_map(|it| it.effect(log)).map(Link::update);
        }
        let index = *attempt.moves.last().filter(|last| **last > request.sent)?;
        match &log.at(index).kind {
            TraceKind::JobMoved { turn: JobTurn::Retries, .. } => {
                Some(Link { index, kind: LinkKind::StartOver })
            }
            TraceKind::JobMoved { turn: JobTurn::Stops, state, .. } if state.call.is_none() => {
                Some(Link { index, kind: LinkKind::GiveUp })
            }
            _ => None,
        }
    }

    /// Whether the request has ended without telling its client the outcome.
    fn is_left_open(&self, request: &Request<'_>) -> bool {
        let is_missing = |(_, mishap): &(usize, Mishap)| {
            matches!(
                mishap,
                Mishap::Lost | Mishap::Failed | Mishap::ResponseLost | Mishap::TimedOut
            )
        };
        // A lock's history has the failures of a watchdog, and a script's read changes nothing.
        (request.line.is_some() || request.is_update())
            && match request.is_answered {
                true => self.draft_of(request).is_some(),
                false => self.mishaps(request.sent).iter().any(is_missing),
            }
    }

    /// The draft that a confirmation has left processing.
    fn draft_of(&self, request: &Request<'_>) -> Option<u64> {
        match self.log.at(*request.results.first()?).kind {
            TraceKind::DraftProcessing { draft, .. } => Some(draft),
            _ => None,
        }
    }

    /// Whether the client has since learned the outcome, without doing any work twice.
    fn is_made_good(&self, requests: &Requests<'a>, request: &Request<'a>) -> bool {
        let log = self.log;
        let mut later = requests.later(request.client, request.sent);
        if let Some(own) = self.draft_of(request).filter(|_| request.is_answered) {
            return later.filter(|it| it.is_answered).flat_map(|it| &it.results).any(|at| {
                matches!(log.at(*at).kind, TraceKind::DraftRetrieved { draft, status }
                    if draft == own && status != DraftStatus::Processing)
            });
        }
        let effect = request.effect(log);
        let Some(next) = later.find(|it| it.is_like(request) && it.has_succeeded(log)) else {
            return (request.is_release() || self.is_superseded(request.attempt))
                && !self.repeats_work(request.attempt);
        };
        let is_late = effect > Some(next.sent);
        // A retry that meets its own earlier write can't tell that from another client's.
        let is_unchanged = |at: &usize| log.at(*at).kind.facts().outcome == Some(&Code::Unchanged);
        let is_misled = effect.is_some() && next.results.iter().any(is_unchanged);
        !is_late
            && !is_misled
            && effect.and(next.effect(log)).is_none()
            && !self.repeats_work(request.attempt)
    }

    /// Whether a crash has left work undone, or has led to work being done twice.
    fn is_crash_felt(&self, attempt: usize, crash: usize) -> bool {
        let (log, requests) = (self.log, self.requests());
        let client = requests.attempts[attempt].client;
        let next = next_step(log, client, crash);
        let is_resumed = next.is_some_and(|next| {
            matches!(next.call.as_ref().map(|it| it.as_str()), Some("release" | "unlock"))
                || requests
                    .later(client, crash)
                    .any(|it| it.line == Some(next.line) && it.has_succeeded(log))
        });
        crash >= self.start
            && (self.repeats_work(attempt) || !is_resumed && !self.is_superseded(attempt))
    }

    /// Whether an attempt has changed nothing, and another has followed it.
    fn is_superseded(&self, attempt: usize) -> bool {
        let requests = self.requests();
        let own = &requests.attempts[attempt];
        requests.of_attempt(attempt).all(|it| it.effect(self.log).is_none())
            && own.end.is_some_and(|(end, _)| requests.later(own.client, end).next().is_some())
    }

    /// Whether a later attempt has applied one of this attempt's updates again.
    fn repeats_work(&self, attempt: usize) -> bool {
        let (log, requests) = (self.log, self.requests());
        requests.of_attempt(attempt).filter(|it| it.effect(log).is_some()).any(|done| {
            let mut later = requests.later(done.client, done.sent);
            later.any(|it| it.attempt != attempt && it.is_like(done) && it.effect(log).is_some())
        })
    }

    /// Adds the faults that have left a request open.
    fn failure(&mut self, request: &Request<'_>) {
        let log = self.log;
        match request.results.first() {
            Some(&result) => {
                self.lost_response(result);
                self.faults_of(result, &[Mishap::TimedOut, Mishap::Late]);
                let is_end = |at: &usize| *at != result && origin(log, *at) == result;
                let settlement = (result..self.end).find(is_end);
                settlement.into_iter().for_each(|at| self.add(at, LinkKind::Update));
            }
            None => {
                let first =
                    self.mishaps(request.sent).into_iter().find(|it| it.1 != Mishap::Delayed);
                first.into_iter().for_each(|(at, mishap)| self.add(at, LinkKind::Network(mishap)));
            }
        }
    }
}
