//! An index of the script steps in a log, so that moving the cursor never scans the events.

use std::ops::Range;

use lessons::lesson::{add_involved, is_command};
use protocol::ids::NodeId;
use protocol::trace::{ExperimentKind, TraceEvent, TraceKind, Verb};
use script::runner::experiment::{OFF_SCRIPT_STEP, is_experiment, is_user_action};

use super::Playback;

/// How far [`Playback::latest_action`] looks back.
const ACTION_EVENTS_MAX: usize = 200;

/// One step of a script, as far as it has run.
#[derive(Clone, Debug)]
pub struct StepSpan {
    pub id: String,
    /// The index of the step's marker.
    pub start: usize,
    /// The nodes that act in the step.
    pub involved: Vec<NodeId>,
    /// What an experiment sets out to show.
    pub experiment_kind: Option<ExperimentKind>,
    /// The index of the request that starts the promised transfer. Earlier events are setup.
    pub transfer_start: Option<usize>,
}

impl StepSpan {
    pub fn is_off_script(&self) -> bool {
        self.id == OFF_SCRIPT_STEP
    }

    /// Whether the step is an experiment or a manual command.
    pub(crate) fn is_user_action(&self) -> bool {
        is_user_action(&self.id)
    }
}

/// The client that sends edited requests. The original client may be paused, and a response to it
/// would change what it believes.
pub const RESENDER: &str = "Inspector";
/// The ID prefix of a request that the learner has edited in the inspector. An ID starts with the name
/// of its client.
pub const EDITED_ID_PREFIX: &str = "Inspector.edit-";
/// Recordings can contain this one.
const FORMER_EDITED_ID_PREFIX: &str = "inspector-edit.";

pub(super) fn is_edited(event: &TraceEvent) -> bool {
    let id = event.request.as_ref().map_or("", |id| id.as_str());
    id.starts_with(EDITED_ID_PREFIX) || id.starts_with(FORMER_EDITED_ID_PREFIX)
}

/// Adds the event at `index` to `spans`.
pub(super) fn observe(spans: &mut Vec<StepSpan>, index: usize, event: &TraceEvent) {
    // An edited request bypasses the runner, so no marker precedes it.
    let leaves_script = is_edited(event) && spans.last().is_none_or(|span| !span.is_off_script());
    if let Some(id) = event.kind.step().or(leaves_script.then_some(OFF_SCRIPT_STEP)) {
        let experiment_kind = event.kind.experiment_kind();
        let (id, involved) = (id.to_owned(), Vec::new());
        spans.push(StepSpan { id, start: index, involved, experiment_kind, transfer_start: None });
    }
    if let Some(span) = spans.last_mut() {
        let is_transfer = matches!(&event.kind, TraceKind::RequestSent { operation, .. } if operation == Verb::Run);
        if is_transfer && span.experiment_kind.is_some_and(ExperimentKind::starts_transfer) {
            span.transfer_start = Some(index);
        }
        add_involved(&mut span.involved, event);
    }
}

impl Playback {
    /// The steps that have begun, in order.
    pub fn steps(&self) -> &[StepSpan] {
        &self.steps
    }

    /// The number of steps that have begun by the event at `index`.
    pub fn step_position(&self, index: usize) -> usize {
        self.steps.partition_point(|span| span.start <= index)
    }

    /// The step with this ID, if it has begun.
    pub fn step(&self, id: &str) -> Option<&StepSpan> {
        self.steps().iter().rfind(|span| span.id == id)
    }

    /// Where the run left its script, if no scripted step has begun since.
    pub fn off_script_start(&self) -> Option<usize> {
        let off_script = self.steps.iter().rev().take_while(|span| span.is_off_script());
        off_script.last().map(|span| span.start)
    }

    /// The experiment that the event before `cursor` belongs to, with all its events.
    pub fn experiment_at(&self, cursor: usize) -> Option<(&StepSpan, Range<usize>)> {
        let (begun, later) =
            self.steps.split_at(self.steps.partition_point(|span| span.start < cursor));
        let span = begun.last().filter(|span| is_experiment(&span.id))?;
        Some((span, span.start..later.first().map_or(self.len(), |next| next.start)))
    }

    /// The events in `range`.
    pub fn slice(&self, range: Range<usize>) -> impl DoubleEndedIterator<Item = &TraceEvent> {
        self.entries.get(range).unwrap_or_default().iter().map(|entry| entry.event.as_ref())
    }

    /// Where the step with these events ends, without what timers caused after it.
    pub(crate) fn end_before_timers(&self, events: Range<usize>) -> usize {
        let event = |index: usize| self.entries[index].event.as_ref();
        let is_foreground = |index: &usize| {
            let is_restart_by_alarm = self.is_real_timer(index + 1)
                && matches!(event(*index).kind, TraceKind::Restarted { .. });
            event(*index).node.is_client() || is_command(event(*index)) && !is_restart_by_alarm
        };
        let last = events.clone().rfind(is_foreground).unwrap_or(events.start);
        (last..events.end).find(|index| self.is_real_timer(*index)).unwrap_or(events.end)
    }

    /// The steps that have begun before `cursor`.
    pub(crate) fn steps_before(&self, cursor: usize) -> &[StepSpan] {
        &self.steps[..self.steps.partition_point(|span| span.start < cursor)]
    }

    /// Whether the latest step before `cursor` is an experiment or a manual command.
    pub fn ends_in_user_action(&self, cursor: usize) -> bool {
        self.steps_before(cursor).last().is_some_and(StepSpan::is_user_action)
    }

    /// Where the latest step before `cursor` starts. Outside a script, each action counts as a step.
    pub fn latest_step_start(&self, cursor: usize) -> usize {
        match self.steps_before(cursor).last() {
            Some(span) if !span.is_off_script() => span.start,
            span => self.latest_action(cursor).start.max(span.map_or(0, |span| span.start)),
        }
    }

    /// The events from the last command before `cursor`. Requests that were sent together count as
    /// one command.
    pub fn latest_action(&self, cursor: usize) -> Range<usize> {
        let is_command_at = |index: &usize| {
            self.event(*index).is_some_and(is_command) || self.skipped_ms(*index).is_some()
        };
        let recent = cursor.saturating_sub(ACTION_EVENTS_MAX)..cursor;
        let last = recent.clone().rfind(is_command_at).unwrap_or(recent.start);
        (recent.start..last).rev().take_while(is_command_at).last().unwrap_or(last)..cursor
    }
}
