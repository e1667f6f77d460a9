//! Reads a log as the clients' requests and branches, each with the responses that it depended on.
//!
//! A function logs those. For any other client, they are its latest reads.

use protocol::fence::Change;
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{Basis, Dependency, JobState, JobTurn, TraceKind, Verb};

use super::access::{Subject, changed_hold, written};
use crate::playback::Playback;

/// How far back a walk looks, so that it stays quick in a long log.
const EVENTS_MAX: usize = 2_000;

/// Numbers are indexes of events, unless a field says otherwise.
pub(super) struct Request<'a> {
    pub(super) sent: usize,
    pub(super) client: &'a NodeId,
    pub(super) to: &'a NodeId,
    pub(super) verb: &'a Verb,
    /// The index of its line, if a function sent it.
    pub(super) line: Option<usize>,
    caller: Option<usize>,
    /// Its position among the [attempts](Requests::attempts).
    pub(super) attempt: usize,
    /// What the object did with each copy.
    pub(super) results: Vec<usize>,
    pub(super) is_answered: bool,
    /// The index of the line of the branch or the `catch` that took its outcome, and went on to an update.
    pub(super) handler: Option<usize>,
    pub(super) inputs: Vec<Input<'a>>,
}

/// What a client has learned from one response, oldest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Input<'a> {
    /// The object's event.
    pub(super) read: usize,
    pub(super) subject: Subject<'a>,
    /// The index of the line of the branch that has tested it on the way.
    pub(super) check: Option<usize>,
}

/// A branch that skipped a request or left early, or an assertion that failed.
pub(super) struct Skip<'a> {
    pub(super) index: usize,
    pub(super) line: usize,
    pub(super) is_loop: bool,
    pub(super) attempt: usize,
    pub(super) inputs: Vec<Input<'a>>,
}

/// One run of a client's function, or everything that a client without one has sent.
pub(super) struct Attempt<'a> {
    pub(super) client: &'a NodeId,
    /// The client's moves.
    pub(super) moves: Vec<usize>,
    /// The move by which it crashed, started over or began another job.
    pub(super) end: Option<(usize, JobTurn)>,
    /// For each step that has ended, the position of its request.
    steps: Vec<Option<usize>>,
    /// The position of the request of the step that has yet to end.
    open: Option<usize>,
}

#[derive(Default)]
pub(super) struct Requests<'a> {
    pub(super) all: Vec<Request<'a>>,
    pub(super) skips: Vec<Skip<'a>>,
    pub(super) attempts: Vec<Attempt<'a>>,
}

impl<'a> Input<'a> {
    pub(super) fn new(read: usize, subject: Subject<'a>) -> Self {
        Self { read, subject, check: None }
    }
}

impl Request<'_> {
    /// Whether it asks to change a stored value.
    pub(super) fn is_update(&self) -> bool {
        is_update(self.verb)
    }

    pub(super) fn is_release(&self) -> bool {
        matches!(self.verb, Verb::Release | Verb::Unlock)
    }

    /// The result by which it took effect.
    pub(super) fn effect(&self, log: &Playback) -> Option<usize> {
        self.results.iter().copied().find(|at| {
            let kind = &log.at(*at).kind;
            kind.is_update()
                || changed_hold(kind).is_some()
                || matches!(kind, TraceKind::DraftProcessing { .. })
        })
    }

    /// Whether its client has learned that it succeeded.
    pub(super) fn has_succeeded(&self, log: &Playback) -> bool {
        let is_rejection = |at: &usize| log.at(*at).kind.rejection().is_some();
        self.is_answered && !self.results.first().is_some_and(is_rejection)
    }

    /// Whether the same client has sent both from the same place.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        (self.client, self.to, self.verb, self.line, self.caller)
            == (other.client, other.to, other.verb, other.line, other.caller)
    }
}

impl<'a> Requests<'a> {
    /// The requests among the latest events before `end`, after any setup.
    pub(super) fn of(log: &'a Playback, end: usize) -> Self {
        let mut requests = Self::default();
        let first = log.steps_before(end).first().map_or(0, |step| step.start);
        (first.max(end.saturating_sub(EVENTS_MAX))..end)
            .for_each(|index| requests.observe(log, index));
        requests
    }

    /// The request that the event at `index` belongs to.
    pub(super) fn behind(&self, log: &Playback, index: usize) -> Option<&Request<'a>> {
        Some(&self.all[self.position(log.trip(index)?.message.sent)?])
    }

    pub(super) fn of_attempt(
        &self,
        attempt: usize,
    ) -> impl DoubleEndedIterator<Item = &Request<'a>> {
        self.all.iter().filter(move |it| it.attempt == attempt)
    }

    /// The requests that `client` has sent after the event at `index`.
    pub(super) fn later(
        &self,
        client: &NodeId,
        index: usize,
    ) -> impl Iterator<Item = &Request<'a>> {
        let rest = &self.all[self.all.partition_point(|it| it.sent <= index)..];
        rest.iter().filter(move |it| it.client == client)
    }

    /// What a request relied on. A conditional write that succeeded counts as a read of what it stored.
    pub(super) fn knowledge(&self, log: &'a Playback, request: &Request<'a>) -> Vec<Input<'a>> {
        let earlier = self.of_attempt(request.attempt).filter(|it| it.sent < request.sent);
        let results =
            earlier.filter(|it| it.is_answered).filter_map(|it| Some((it, *it.results.first()?)));
        let (mut inputs, mut has_updated) = (request.inputs.clone(), false);
        let own = request.results.first().map(|at| written(&log.at(*at).kind)).unwrap_or_default();
        for (other, read) in results.rev() {
            let kind = &log.at(read).kind;
            let subjects: Vec<_> = match (kind, request.line) {
                (TraceKind::RowModified { statement, .. }, Some(_)) => match &statement.change {
                    Some(Change::Insert(_)) => vec![Subject::Row],
                    _ => statement.filters.iter().map(|it| Subject::Value(&it.column)).collect(),
                },
                (TraceKind::RowSelected { columns: Some(columns), .. }, None) => {
                    columns.keys().map(Subject::Value).collect()
                }
                (_, None) if !other.is_update() => Subject::of(kind, None).into_iter().collect(),
                _ => Vec::new(),
            };
            for subject in subjects {
                let is_known =
                    |it: &Input<'_>| (&log.at(it.read).node, it.subject) == (other.to, subject);
                let is_own = other.to == request.to
                    && matches!(subject, Subject::Value(key) if own.contains(key));
                // A read from before the client's last update belongs to earlier work.
                if request.line.is_some()
                    || (is_own || !has_updated) && !inputs.iter().any(is_known)
                {
                    inputs.insert(
                        inputs.partition_point(|it| it.read < read),
                        Input::new(read, subject),
                    );
                }
            }
            has_updated |= other.is_update() || other.is_release();
        }
        inputs
    }

    fn position(&self, sent: usize) -> Option<usize> {
        self.all.binary_search_by_key(&sent, |it| it.sent).ok()
    }

    fn observe(&mut self, log: &'a Playback, index: usize) {
        let event = log.at(index);
        match &event.kind {
            TraceKind::RequestSent { to, operation: verb, basis, .. } => {
                let (attempt, basis) = (self.attempt_of(&event.node), basis.as_deref());
                let mut inputs = basis.map(|it| self.inputs(log, attempt, it)).unwrap_or_default();
                if *verb == Verb::Commit && to.object_kind() == Some(ObjectKind::Database) {
                    inputs = self.transaction_inputs(attempt, inputs);
                }
                let (line, own) = (basis.map(|it| it.line), &mut self.attempts[attempt]);
                own.open = line.map(|_| self.all.len()).or(own.open);
                let (client, results, is_answered) = (&event.node, Vec::new(), false);
                self.all.push(Request {
                    sent: index,
                    client,
                    to,
                    verb,
                    line,
                    caller: basis.and_then(|it| it.caller),
                    attempt,
                    results,
                    is_answered,
                    handler: None,
                    inputs,
                });
                for Dependency { age, check, .. } in basis.iter().flat_map(|it| &it.inputs) {
                    if let Some(step) = self.step(attempt, *age).filter(|_| is_update(verb)) {
                        self.all[step].handler = self.all[step].handler.or(*check);
                    }
                }
            }
            TraceKind::JobMoved { turn, state, .. } => {
                let attempt = self.attempt_of(&event.node);
                let own = &mut self.attempts[attempt];
                own.steps.push(own.open.take());
                own.moves.push(index);
                for basis in &state.skips {
                    let inputs = self.inputs(log, attempt, basis);
                    self.skips.push(Skip {
                        index,
                        line: basis.line,
                        is_loop: basis.is_loop,
                        attempt,
                        inputs,
                    });
                }
                if matches!(turn, JobTurn::Begins | JobTurn::Retries | JobTurn::Crashes) {
                    self.attempts[attempt].end = Some((index, *turn));
                }
            }
            kind => {
                let Some(trip) = log.trip(index) else { return };
                let Some(position) = self.position(trip.message.sent) else { return };
                let request = &mut self.all[position];
                request.is_answered |= matches!(kind, TraceKind::ReplyReceived { .. });
                if trip.result == Some(index) {
                    // A copy's later result replaces its earlier one, such as the claim that a read makes.
                    request
                        .results
                        .retain(|at| log.trip(*at).is_none_or(|it| it.copy != trip.copy));
                    request.results.push(index);
                }
            }
        }
    }

    /// A commit's `own` inputs, and those of the writes that it makes visible.
    fn transaction_inputs(&self, attempt: usize, mut own: Vec<Input<'a>>) -> Vec<Input<'a>> {
        let statements = self.of_attempt(attempt).rev().take_while(|it| *it.verb != Verb::Begin);
        for input in statements.filter(|it| *it.verb == Verb::Execute).flat_map(|it| &it.inputs) {
            if !own.contains(input) {
                own.insert(own.partition_point(|it| it.read <= input.read), *input);
            }
        }
        own
    }

    /// The position of the client's current attempt.
    fn attempt_of(&mut self, client: &'a NodeId) -> usize {
        let latest = self.attempts.iter().rposition(|it| it.client == client);
        latest.filter(|it| self.attempts[*it].end.is_none()).unwrap_or_else(|| {
            let (moves, end, steps, open) = Default::default();
            self.attempts.push(Attempt { client, moves, end, steps, open });
            self.attempts.len() - 1
        })
    }

    /// The position of the request of an attempt's step, if `age` more steps have ended since.
    fn step(&self, attempt: usize, age: usize) -> Option<usize> {
        *self.attempts[attempt].steps.iter().rev().nth(age)?
    }

    fn inputs(&self, log: &'a Playback, attempt: usize, basis: &'a Basis) -> Vec<Input<'a>> {
        let input = |Dependency { age, field, check }: &'a Dependency| {
            let request = &self.all[self.step(attempt, *age)?];
            let read = *request.results.first().filter(|_| request.is_answered)?;
            Some(Input {
                read,
                subject: Subject::of(&log.at(read).kind, field.as_ref())?,
                check: *check,
            })
        };
        basis.inputs.iter().filter_map(input).collect()
    }
}

fn is_update(verb: &Verb) -> bool {
    use Verb::*;
    matches!(verb, Write | Modify | Apply | Call | Confirm | Prepare | Commit | Abort)
        || matches!(verb, Execute | Set | Del | Incr | Expire)
}

/// Where a client stood at the event `index`. `None` before its first request, and during any other.
pub(super) fn next_step<'a>(
    log: &'a Playback,
    client: &NodeId,
    index: usize,
) -> Option<&'a JobState> {
    let mut own = log.slice(0..index).rev().filter(|event| event.node == *client);
    own.find_map(|event| match &event.kind {
        TraceKind::JobMoved { state, .. } => Some(Some(&**state)),
        TraceKind::RequestSent { basis: Some(_), .. } => Some(None),
        _ => None,
    })?
}

/// Whether a client's next call can change a stored value.
pub(super) fn is_update_next(state: &JobState) -> bool {
    let updates = [
        "write",
        "add",
        "insert",
        "delete",
        "set",
        "charge",
        "call",
        "confirm",
        "prepare",
        "commit",
        "abort",
        "INSERT",
        "UPDATE",
        "DELETE",
        "COMMIT",
        "del",
        "delIfEqual",
        "incr",
        "expire",
    ];
    state.call.as_ref().is_some_and(|call| updates.contains(&call.as_str()))
}
