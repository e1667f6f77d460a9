//! Summarizes a part of the log for a diagram at rest.
//!
//! Damage, a rejection or an in-doubt participant is shown with its cause: two to five numbered
//! events in log order. Any other step shows its main actions.

use protocol::ids::ObjectKind;
use protocol::invariant::Invariant;
use protocol::trace::TraceKind;

use super::history::{Events, History};
use super::outcome::Outcome;
use super::{action, caption, cause, detail, mark, transaction_cause};
use crate::playback::rejection::is_past_fence;
use crate::playback::summary::{Mark, Scope, Style, Summary, weight, without_epoch};
use crate::playback::verdict::Finding;
use crate::playback::{Playback, Tone};

const CAUSES_MIN: usize = 2;
const CAUSES_MAX: usize = 5;

/// What needs an explanation in a scope.
struct Problem<'a> {
    events: Events,
    is_damage: bool,
    finding: Option<&'a Finding>,
    rejection: Option<usize>,
}

impl<'a> Problem<'a> {
    /// Returns `None` if the experiment left nothing to explain.
    fn of_outcome(history: History<'_>, outcome: &Outcome<'a>) -> Option<Self> {
        let is_shown = |index: &usize| *index == outcome.fault || is_foreground(history, *index);
        let events: Events = outcome.evidence.iter().map(|event| event.filter(is_shown)).collect();
        let finding = outcome.verdict.headline();
        let rejection = outcome.rejection(history.log).filter(|_| finding.is_none());
        (!events.is_empty()).then_some(Self {
            events,
            is_damage: finding.is_some(),
            finding,
            rejection,
        })
    }

    fn is_stuck(&self) -> bool {
        let invariant = self.finding.map(|finding| finding.invariant);
        matches!(invariant, Some(Invariant::NobodyStuck | Invariant::NothingLeftPrepared))
    }
}

/// Returns `None` if nothing in the scope is worth drawing.
pub fn summarize(log: &Playback, scope: &Scope) -> Option<Summary> {
    if let Some(checked) = log.with_checks() {
        return summarize(&checked, scope);
    }
    let history = History { log, start: scope.scenario_start };
    let events = scope.events.start..scope.events.end.min(log.len());
    let outcome = Outcome::of(log, events.end);
    let start = events.start;
    let events = outcome.as_ref().map_or(start, |outcome| outcome.start)..events.end;
    let scope = Scope { events, ..scope.clone() };
    let mut candidates = action::candidates(history, &scope);
    let is_shown = |index: &usize| {
        !(scope.hides_clocks && matches!(history.at(*index).kind, TraceKind::ClockSet { .. }))
    };
    candidates.retain(|mark| is_shown(&mark.index));
    let mut problem = match &outcome {
        Some(outcome) => {
            candidates.retain(|mark| outcome.includes(log, mark.index));
            Problem::of_outcome(history, outcome)
        }
        None => problem(history, &scope, &candidates),
    };
    for event in problem.iter_mut().flat_map(|problem| &mut problem.events) {
        *event = event.filter(is_shown);
    }
    let mut marks = problem.as_ref().map(|problem| number(history, problem)).unwrap_or_default();
    let mut weight_min = weight::TRAILING;
    if !scope.arrows.is_empty() {
        candidates = action::chosen_by(&scope.arrows, candidates);
    } else if let (Some(problem), false) = (&problem, marks.is_empty()) {
        keep_beside_cause(&mut candidates, &marks, problem, &scope);
        weight_min = weight::EFFECT;
    }
    let fault = outcome.as_ref().and_then(|outcome| mark::of(history, outcome.fault, false));
    let is_drawn = |fault: &Mark| marks.iter().any(|mark| mark.index == fault.index);
    marks.extend(fault.filter(|fault| fault.weight != weight::ON_CARD && !is_drawn(fault)));
    action::add_heaviest(&mut marks, &candidates, weight_min);
    let mut sorted: Vec<Mark> = Vec::new();
    for mark in marks {
        sorted.insert(sorted.partition_point(|other| other.index < mark.index), mark);
    }
    let end = scope.events.end;
    if problem.is_some() {
        detail::add_votes(history, &mut sorted);
    }
    let rejection = problem.as_ref().and_then(|problem| problem.rejection);
    // Beside another cause, the fence's values would seem to be part of it.
    let has_other_cause = scope.damaged.is_some() && !scope.arrows.is_empty()
        || rejection.is_some_and(|index| is_past_fence(&history.at(index).kind));
    let mark_history = match has_other_cause {
        true => None,
        false => detail::add_high_water_marks(history, &mut sorted, end),
    };
    for mark in &mut sorted {
        if scope.hides_epochs {
            mark.labels.iter_mut().for_each(|label| *label = without_epoch(label));
        }
        if let Some(own) = scope.labels.iter().find(|own| mark.labels[0].starts_with(&own.derived))
        {
            mark.labels.insert(0, own.label.clone());
            if let Some(sentence) = &own.sentence {
                mark.sentence.clone_from(sentence);
            }
        }
    }
    detail::name_other_coordinators(&mut sorted);
    let mut caption = match (&outcome, problem.and_then(|problem| problem.finding)) {
        (Some(outcome), _) => caption::of_outcome(log, outcome),
        (None, Some(finding)) => caption::of_finding(finding),
        (None, None) => caption::of_event(log, rejection.or(sorted.last().map(|mark| mark.index))?),
    };
    if outcome.is_none() && log.experiment_at(end).is_some_and(|(span, _)| span.promise.is_some()) {
        caption += " The experiment has not reached its result.";
    }
    caption = caption::with_earlier_damage(log, &log.verdict(end), caption);
    let rejection = rejection.and_then(|index| log.shared_event(index));
    // A lock server's verdict would cover the arrows below it.
    let rejection = rejection.filter(|event| !matches!(event.kind, TraceKind::LockRefused { .. }));
    Some(Summary { marks: sorted, caption, rejection, mark_history, start, end })
}

/// Keeps the actions that complete a cause: the request that began its transaction, the rest of its
/// last broadcast, and what came after it.
fn keep_beside_cause(
    actions: &mut Vec<Mark>,
    causes: &[Mark],
    problem: &Problem<'_>,
    scope: &Scope,
) {
    let Some(last) = causes.last() else { return };
    // Damage is at one node, so the same message to the others would only distract.
    let broadcast = match problem.is_damage && !problem.is_stuck() {
        true => Some(last).filter(|cause| cause.arrow.is_none()),
        false => causes.iter().rfind(|cause| cause.arrow.is_some()),
    };
    let broadcast = broadcast.filter(|cause| scope.events.contains(&cause.index));
    actions.retain_mut(|mark| {
        let is_start = mark.operation() == "run" && mark.recipient() == Some(&last.node);
        if is_start || broadcast.is_some_and(|cause| is_sibling(mark, cause)) {
            mark.weight = weight::DECISIVE;
            return true;
        }
        // What follows a rejection is only cleanup.
        let is_relevant =
            problem.rejection.is_none() && !matches!(mark.operation(), "" | "vote" | "status");
        is_relevant && mark.index > last.index
    });
}

/// Whether `mark` belongs to the same broadcast as `cause`, to the participants or to a quorum.
fn is_sibling(mark: &Mark, cause: &Mark) -> bool {
    // A Redlock client notes how many servers it locked.
    let is_count = mark.arrow.is_none() != cause.arrow.is_none()
        && [mark, cause].iter().any(|one| one.operation() == "lock");
    mark.node == cause.node && (is_count || mark.is_same_phase(cause))
}

/// The scope's worst damage, or else its last rejection, or else a participant that it leaves stuck.
fn problem<'a>(history: History<'a>, scope: &Scope, actions: &[Mark]) -> Option<Problem<'a>> {
    let (log, range) = (history.log, scope.events.clone());
    let explained = |events| Problem { events, is_damage: false, finding: None, rejection: None };
    let is_in_scope = |events: &Events| events.iter().flatten().any(|index| range.contains(index));
    if let Some(node) = &scope.damaged {
        let events = cause::of_damage(history, node, range.end);
        return is_in_scope(&events).then(|| Problem { is_damage: true, ..explained(events) });
    }
    if let Some(finding) = log.verdict_on(range.clone()).headline() {
        let events = cause::of_violation(history, finding.violated_at, finding.invariant);
        return Some(Problem { is_damage: true, finding: Some(finding), ..explained(events) });
    }
    // An author's choice replaces any cause but that of damage.
    if !scope.arrows.is_empty() {
        return None;
    }
    // A rejection that its sender overcame is not the step's outcome.
    let is_final = |mark: &&Mark| {
        let is_success = |later: &Mark| {
            later.index > mark.index
                && later.weight < weight::DECISIVE
                && later.weight >= weight::REQUEST
                && later.node == mark.node
                && mark.node.is_client()
                && later.recipient() == mark.recipient()
        };
        mark.is_rejected() && !actions.iter().any(is_success)
    };
    if let Some(index) = actions.iter().rfind(is_final).map(|mark| mark.index) {
        return Some(Problem {
            rejection: Some(index),
            ..explained(cause::of_rejection(history, index))
        });
    }
    let snapshot = log.snapshot_at(range.end);
    // In a step without a message, the only news is that a participant is still in doubt.
    let is_silent = actions.iter().all(|mark| mark.arrow.is_none());
    let stuck = snapshot.objects.iter().filter(|object| {
        let shown = snapshot.emphasis.consequence(&object.node);
        object.kind == ObjectKind::Account
            && (is_silent || shown.is_some_and(|shown| shown.tone == Tone::Warning))
    });
    let doubts = stuck.map(|account| {
        let events = transaction_cause::of_doubt(history, &account.node, range.end);
        events
            .into_iter()
            .map(|index| index.filter(|index| is_foreground(history, *index)))
            .collect::<Events>()
    });
    let mut doubts = doubts.filter(|events| events.iter().any(Option::is_some)).peekable();
    let first = doubts.peek().filter(|_| is_silent).cloned();
    doubts.find(is_in_scope).or(first).map(explained)
}

/// Whether the event can be drawn, and is not one of the inquiries that a timer keeps sending.
fn is_foreground(history: History<'_>, index: usize) -> bool {
    mark::of(history, index, false).is_some_and(|mark| !action::is_background(history, &mark))
}

fn is_version_conflict(history: History<'_>, rejection: Option<usize>) -> bool {
    rejection.is_some_and(|index| {
        matches!(&history.at(index).kind, TraceKind::WriteRefused { outcome, .. } if outcome == "changed")
    })
}

/// The numbered marks of a problem's cause, or none if the log does not explain it.
fn number(history: History<'_>, problem: &Problem<'_>) -> Vec<Mark> {
    let shows_versions = is_version_conflict(history, problem.rejection);
    let mut marks: Vec<Mark> = Vec::new();
    for index in problem.events.iter().flatten().copied() {
        let mark = match history.at(index).kind {
            TraceKind::MessageSent { .. } => mark::delayed(history, index),
            _ => mark::of(history, index, shows_versions),
        };
        let Some(mark) = mark else { continue };
        let is_repeat = |other: &Mark| {
            other.index == index
                || action::is_same_arrow(other, &mark) && other.labels == mark.labels
        };
        if marks.len() < CAUSES_MAX && !marks.iter().any(is_repeat) {
            marks.insert(marks.partition_point(|other| other.index < index), mark);
        }
    }
    if marks.len() < CAUSES_MIN {
        return Vec::new();
    }
    let last = marks.last().map_or(0, |mark| mark.index);
    let harmful = if problem.is_damage { harmful(history, &marks) } else { Vec::new() };
    for (position, mark) in marks.iter_mut().enumerate() {
        mark.number = Some(position + 1);
        if history.at(mark.index).kind == TraceKind::ClientPaused {
            let name = mark.node.name();
            let expiry = history.last_in(mark.index, last, &|event| match &event.kind {
                TraceKind::LeaseExpired { holder, .. } => holder.as_str() == name,
                // A lock server logs no expiry, only the next lock.
                kind => matches!(kind, TraceKind::MajorityGained { .. }),
            });
            if let Some(expiry) = expiry {
                let what = if history.at(expiry).node.is_client() { "lock" } else { "lease" };
                mark.sentence = format!("{name} pauses, and its {what} expires.");
                mark.labels.insert(0, format!("pauses, {what} expires"));
            }
        }
        let is_crash =
            matches!(history.at(mark.index).kind, TraceKind::Crashed { storage: None, .. });
        if is_crash && history.violates(mark.index, Invariant::NobodyStuck) {
            mark.sentence = mark.sentence.replace("crashes.", "crashes with no alarm set.");
            mark.labels.insert(0, "crashes with no alarm".to_owned());
        }
        if harmful.contains(&mark.index) {
            mark.style = Style::Harm;
        }
    }
    marks
}

/// The events in a cause that did the damage: a delayed message or a heuristic decision, or else the last
/// event and any stale write before it.
fn harmful(history: History<'_>, cause: &[Mark]) -> Vec<usize> {
    let is_late = |mark: &&Mark| {
        let is_delay = |other: &Mark| {
            other.arrow.is_none() && other.style == Style::Fault && other.request == mark.request
        };
        mark.arrow.is_some()
            && !mark.node.is_client()
            && mark.style == Style::Plain
            && cause.iter().any(is_delay)
    };
    let is_stale_write = |mark: &&Mark| {
        mark.operation() == "write" && history.violates(mark.index, Invariant::NoOlderEffect)
    };
    match cause.iter().find(|mark| is_late(mark) || mark.operation() == "resolve") {
        Some(only) => vec![only.index],
        None => {
            cause.iter().filter(is_stale_write).chain(cause.last()).map(|mark| mark.index).collect()
        }
    }
}

#[cfg(test)]
mod tests;
