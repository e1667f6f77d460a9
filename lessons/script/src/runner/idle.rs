//! Tells a job that has work to do from one that only polls.
//!
//! A client is idle if its last attempt took a `retry` line without any failure, and its next attempt
//! would do the same: no stored value has changed since that attempt began, and no deadline can pass.
//! The [search](crate::search) ends its runs by the same definition.

use protocol::control::HeldClocks;
use protocol::ids::NodeId;
use protocol::trace::field::{FieldValue, record_field};
use protocol::trace::{JobState, JobTurn, TraceEvent, TraceKind};

use super::Runner;
use crate::driver::Driver;
use crate::job::deadlines::Deadlines;
use crate::job::{Interpreter, stored_values};

impl<D: Driver + 'static> Runner<D> {
    /// Whether a client has yet to end its job, and is not idle. It may not have started.
    pub(super) fn has_open_job(&self) -> bool {
        let open = Vec::from_iter(self.clients.values().filter_map(|client| {
            let interpreter = self.script.interpreter(&self.variant, client.name().as_str())?;
            interpreter.line(client.job()).map(|_| (interpreter, client.job()))
        }));
        let is_idle = |(interpreter, _): &(Interpreter<'_>, _)| {
            let start = last_poll(&self.log, &NodeId::Client(interpreter.client.clone()));
            start.is_some_and(|it| !changes_value(&self.log, it) && !self.has_deadline(&open, it))
        };
        !open.iter().all(is_idle)
    }

    /// Whether a deadline was still ahead at the event with the index `start`.
    fn has_deadline(&self, clients: &[(Interpreter<'_>, &JobState)], start: usize) -> bool {
        let mut clocks = HeldClocks::default();
        self.log[..start].iter().for_each(|event| _ = clocks.observe(event));
        let began_ms = self.held.as_ref().map_or(0, |held| held.start_ms);
        let stored = |(name, key): (&str, &str)| {
            let object = self.script.declarations.objects.iter().find(|it| it.name() == name);
            match object.and_then(|it| self.log.record(it)).map(|it| record_field(it, key)) {
                Some(FieldValue::Number(value)) => value,
                _ => 0,
            }
        };
        let deadlines = Deadlines { clients, rules: &self.script.rules, stored: &stored };
        !deadlines.after(clocks.run_ms().unwrap_or(0).saturating_sub(began_ms)).is_empty()
    }
}

/// The index of the request that began the client's last attempt, if that was a poll and has ended.
fn last_poll(log: &[TraceEvent], client: &NodeId) -> Option<usize> {
    let own = || log.iter().enumerate().rev().filter(|(_, event)| event.node == *client);
    let mut moves = own().filter_map(|(index, event)| match &event.kind {
        TraceKind::JobMoved { turn, condition, .. } => Some((index, *turn, condition.is_some())),
        _ => None,
    });
    let last = moves.next().filter(|(_, turn, _)| *turn == JobTurn::Retries)?;
    let earlier = moves.take_while(|(_, turn, _)| *turn == JobTurn::Continues);
    let attempt = Vec::from_iter([last].into_iter().chain(earlier));
    let (first_move, ..) = attempt[attempt.len() - 1];
    let is_request = |event: &TraceEvent| matches!(event.kind, TraceKind::RequestSent { .. });
    let (start, _) = own().find(|(index, event)| *index < first_move && is_request(event))?;
    let has_failed = own().any(|(index, event)| (start..last.0).contains(&index) && fails(event));
    (!has_failed && attempt.iter().any(|(.., has_condition)| *has_condition)).then_some(start)
}

fn fails(event: &TraceEvent) -> bool {
    match &event.kind {
        TraceKind::ReplyReceived { outcome, .. } => !outcome.is_success(),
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
