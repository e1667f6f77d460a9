//! Tells a job that has work to do from one that only polls.
//!
//! A client is idle if its last attempt took a `retry` line without any failure, and its next attempt
//! would do the same: no stored value has changed since that attempt began, and no deadline can pass.
//! The [search](crate::search) ends its runs by the same definition.

use protocol::control::HeldClocks;
use protocol::ids::NodeId;
use protocol::invariant::Field;
use protocol::trace::field::stored_column;
use protocol::trace::{Code, Iteration, JobState, JobTurn, ObjectRecord, TraceEvent, TraceKind};

use super::Runner;
use crate::client::Client;
use crate::driver::Driver;
use crate::job::{Interpreter, JobRun, deadlines_ms, next_change_ms, stored_values};

impl<D: Driver + 'static> Runner<D> {
    /// Whether the client has begun its job, and not ended it.
    pub(super) fn may_poll(&self, client: &Client) -> bool {
        !client.job().has_ended() && *client.job() != JobRun::default()
    }

    /// Whether a client has yet to end its job, and is not idle. It may not have started.
    pub(super) fn has_open_job(&self) -> bool {
        let open = Vec::from_iter(self.clients.values().filter_map(|client| {
            let interpreter = self.script.interpreter(&self.variant, client.name().as_str())?;
            (!client.job().has_ended()).then_some((interpreter, client.job()))
        }));
        let is_idle = |(interpreter, _): &(Interpreter<'_>, _)| {
            let start = last_poll(&self.log, &NodeId::Client(interpreter.client.clone()));
            start.is_some_and(|it| !changes_value(&self.log, it) && !self.has_deadline(&open, it))
        };
        !open.iter().all(is_idle)
    }

    /// Whether a deadline was still ahead at the event with the index `start`, or a value will change by itself.
    fn has_deadline(&self, clients: &[(Interpreter<'_>, &JobRun)], start: usize) -> bool {
        let mut clocks = HeldClocks::default();
        self.log[..start].iter().for_each(|event| _ = clocks.observe(event));
        let began_ms = self.held.as_ref().map_or(0, |held| held.start_ms);
        let run_ms = clocks.run_ms().unwrap_or(0).saturating_sub(began_ms);
        let values = |(object, key): &Field| stored_column(self.log.record(object)?, key.as_str());
        let will_change = |object| match (self.log.record(object), clients.first()) {
            (Some(ObjectRecord::Database(database)), Some((it, _))) => {
                !it.code.sql_deadlines_ms(database, began_ms + run_ms).is_empty()
            }
            (record, _) => record.and_then(next_change_ms).is_some(),
        };
        self.script.declarations.objects.iter().any(will_change)
            || !deadlines_ms(clients, &self.script.rules, &values, run_ms).is_empty()
    }
}

/// A logged step of a job.
#[derive(Clone, Copy)]
struct Move<'a> {
    index: usize,
    turn: JobTurn,
    state: &'a JobState,
    has_condition: bool,
}

impl Move<'_> {
    fn repeats(&self) -> bool {
        self.state.iteration == Some(Iteration::Repeats)
    }
}

/// The index of the request that began the client's last attempt or iteration, if that was a poll and has
/// ended.
fn last_poll(log: &[TraceEvent], client: &NodeId) -> Option<usize> {
    let own = || log.iter().enumerate().rev().filter(|(_, event)| event.node == *client);
    let mut moves = own().filter_map(|(index, event)| match &event.kind {
        TraceKind::JobMoved { turn, condition, state } => {
            Some(Move { index, turn: *turn, state, has_condition: condition.is_some() })
        }
        _ => None,
    });
    let last = moves.next().filter(|it| it.turn == JobTurn::Retries || it.repeats())?;
    let began_iteration = |it: &Move<'_>| {
        last.turn != JobTurn::Retries
            && it.state.iteration.is_some()
            && it.state.line == last.state.line
    };
    let earlier = moves.take_while(|it| it.turn == JobTurn::Continues && !began_iteration(it));
    let poll = Vec::from_iter([last].into_iter().chain(earlier));
    let first = poll[poll.len() - 1].index;
    let is_step = |event: &TraceEvent| {
        matches!(event.kind, TraceKind::RequestSent { .. } | TraceKind::JobMoved { .. })
    };
    let before = own().find(|(index, event)| *index < first && is_step(event));
    let start = before.map_or(first, |(index, _)| index);
    let has_failed = own().any(|(at, event)| (start..last.index).contains(&at) && fails(event));
    (!has_failed && poll.iter().any(|it| it.has_condition || it.repeats())).then_some(start)
}

fn fails(event: &TraceEvent) -> bool {
    match &event.kind {
        TraceKind::ReplyReceived { outcome, .. } => {
            !outcome.is_success() && *outcome != Code::Waiting
        }
        TraceKind::RequestHeld { is_duplicate, .. } => !is_duplicate,
        TraceKind::RequestDropped { .. }
        | TraceKind::ReplyDropped { .. }
        | TraceKind::ReplyFailed { .. } => true,
        _ => false,
    }
}

/// Whether an event from the index `start` on has changed a stored value.
fn changes_value(log: &[TraceEvent], start: usize) -> bool {
    log[start..].iter().any(|event| {
        event.record.as_ref().is_some_and(|record| {
            let mut earlier = log[..start].iter().rev().filter(|it| it.node == event.node);
            let before = earlier.find_map(|it| it.record.as_ref());
            before.map(stored_values).unwrap_or_default() != stored_values(record)
        })
    })
}
