//! Summarizes a part of the log for a diagram at rest.
//!
//! Damage, a rejection or an in-doubt participant is shown with its cause: two to five numbered
//! events in log order. Any other step shows its main actions.

use protocol::invariant::{Invariant, Violation};
use protocol::trace::TraceKind;

use super::history::{Events, History};
use super::{action, cause, mark, transaction_cause};
use crate::narration;
use crate::playback::rejection::rejection_outcome;
use crate::playback::summary::{Mark, Scope, Style, Summary, weight};
use crate::playback::{Playback, Tone, severity};

const CAUSES_MIN: usize = 2;
const CAUSES_MAX: usize = 5;

/// What needs an explanation in a scope.
struct Problem<'a> {
    events: Events,
    is_damage: bool,
    violation: Option<&'a Violation>,
    rejection: Option<usize>,
}

/// Returns `None` if nothing in the scope is worth drawing.
pub fn summarize(log: &Playback, scope: &Scope) -> Option<Summary> {
    if let Some(checked) = log.with_checks() {
        return summarize(&checked, scope);
    }
    let history = History { log, start: scope.scenario_start };
    let events = scope.events.start..scope.events.end.min(log.len());
    let mut candidates = action::candidates(history, events.clone());
    let scope = Scope { events, ..scope.clone() };
    let problem = problem(history, &scope, &candidates);
    let mut marks = problem.as_ref().map(|problem| number(history, problem)).unwrap_or_default();
    let mut weight_min = weight::TRAILING;
    if !scope.arrows.is_empty() {
        candidates = action::chosen_by(&scope.arrows, candidates);
    } else if let (Some(problem), false) = (&problem, marks.is_empty()) {
        keep_beside_cause(&mut candidates, &marks, problem, &scope);
        weight_min = weight::EFFECT;
    }
    action::add_heaviest(&mut marks, &candidates, weight_min);
    let mut sorted: Vec<Mark> = Vec::new();
    for mut mark in marks {
        if scope.hides_epochs {
            mark.labels.retain(|label| !label.contains(" · epoch"));
        }
        sorted.insert(sorted.partition_point(|other| other.index < mark.index), mark);
    }
    let rejection = problem.as_ref().and_then(|problem| problem.rejection);
    let caption = match problem.and_then(|problem| problem.violation) {
        Some(violation) => violation.sentence.clone(),
        None => caption(log, rejection, &sorted)?,
    };
    let rejection = rejection.and_then(|index| log.shared_event(index));
    Some(Summary { marks: sorted, caption, rejection, end: scope.events.end })
}

/// Keeps the actions that complete a cause: the rest of its last broadcast, and what came after it.
fn keep_beside_cause(
    actions: &mut Vec<Mark>,
    causes: &[Mark],
    problem: &Problem<'_>,
    scope: &Scope,
) {
    let Some(last) = causes.last() else { return };
    // Damage is at one node, so the same message to the others would only distract.
    let broadcast = match problem.is_damage {
        true => Some(last).filter(|cause| cause.arrow.is_none()),
        false => causes.iter().rfind(|cause| cause.arrow.is_some()),
    };
    let broadcast = broadcast.filter(|cause| scope.events.contains(&cause.index));
    actions.retain_mut(|mark| {
        if broadcast.is_some_and(|cause| is_sibling(mark, cause)) {
            mark.weight = weight::DECISIVE;
            return true;
        }
        // What follows a rejection is only cleanup.
        problem.rejection.is_none() && mark.index > last.index && mark.arrow.is_some()
    });
}

/// Whether `mark` belongs to the same broadcast as `cause`, to the participants or to a quorum.
fn is_sibling(mark: &Mark, cause: &Mark) -> bool {
    mark.node == cause.node
        && match (&mark.arrow, &cause.arrow) {
            (Some(own), Some(other)) => {
                own.operation == other.operation && own.to != other.to && !own.to.is_client()
            }
            // A Redlock client notes how many servers it locked.
            (Some(arrow), None) | (None, Some(arrow)) => arrow.operation == "lock",
            (None, None) => false,
        }
}

/// The sentence of the rejection, or else of the last mark.
fn caption(log: &Playback, rejection: Option<usize>, marks: &[Mark]) -> Option<String> {
    let index = rejection.or(marks.last().map(|mark| mark.index))?;
    let sentence = narration::sentence_with_code(log.event(index)?);
    Some(match narration::explain_late_write(log, index) {
        Some(reason) => format!("{sentence} {reason}"),
        None => sentence,
    })
}

/// The scope's worst damage, or else its last rejection, or else a participant that it leaves stuck.
fn problem<'a>(history: History<'a>, scope: &Scope, actions: &[Mark]) -> Option<Problem<'a>> {
    let (log, range) = (history.log, scope.events.clone());
    let explained = |events| Problem { events, is_damage: false, violation: None, rejection: None };
    let is_in_scope = |events: &Events| events.iter().flatten().any(|index| range.contains(index));
    if let Some(node) = &scope.damaged {
        let events = cause::of_damage(history, node, range.end);
        return is_in_scope(&events).then(|| Problem { is_damage: true, ..explained(events) });
    }
    let worst =
        log.violations_in(range.clone()).max_by_key(|(_, violation)| severity(violation.invariant));
    if let Some((index, violation)) = worst {
        let events = cause::of_violation(history, index, violation.invariant);
        return Some(Problem { is_damage: true, violation: Some(violation), ..explained(events) });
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
                && later.arrow.as_ref().map(|arrow| &arrow.to)
                    == mark.arrow.as_ref().map(|arrow| &arrow.to)
        };
        rejection_outcome(&history.at(mark.index).kind).is_some() && !actions.iter().any(is_success)
    };
    if let Some(index) = actions.iter().rfind(is_final).map(|mark| mark.index) {
        return Some(Problem {
            rejection: Some(index),
            ..explained(cause::of_rejection(history, index))
        });
    }
    let stuck =
        log.consequences_at(range.end).into_iter().filter(|shown| shown.tone == Tone::Warning);
    let is_foreground = |index: &usize| {
        mark::of(history, *index, false).is_some_and(|mark| !action::is_background(history, &mark))
    };
    let doubts = stuck.map(|shown| {
        let events = transaction_cause::of_doubt(history, &shown.node, range.end);
        events.into_iter().map(|index| index.filter(is_foreground)).collect::<Events>()
    });
    // Of equally recent causes, the first participant's wins.
    let latest = doubts.rev().max_by_key(|events| events.iter().flatten().max().copied())?;
    (is_in_scope(&latest) || actions.is_empty()).then(|| explained(latest))
}

/// The numbered marks of a problem's cause, or none if the log does not explain it.
fn number(history: History<'_>, problem: &Problem<'_>) -> Vec<Mark> {
    let shows_versions = problem.rejection.is_some_and(|index| {
        matches!(&history.at(index).kind, TraceKind::WriteRefused { outcome, .. } if outcome == "changed")
    });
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
    for (position, mark) in marks.iter_mut().enumerate() {
        mark.number = Some(position + 1);
        if history.at(mark.index).kind == TraceKind::ClientPaused {
            let name = mark.node.name();
            let expiry = history.last_in(mark.index, last, &|event| {
                matches!(&event.kind, TraceKind::LeaseExpired { holder, .. } if holder.as_str() == name)
            });
            if expiry.is_some() {
                mark.sentence = format!("{name} pauses, and its lease expires.");
                mark.labels.insert(0, "pauses, lease expires".to_owned());
            }
        }
        let is_crash =
            matches!(history.at(mark.index).kind, TraceKind::Crashed { storage: None, .. });
        if is_crash && problem.violation.is_some_and(|one| one.invariant == Invariant::NobodyStuck)
        {
            mark.sentence = mark.sentence.replace("crashes.", "crashes with no alarm set.");
            mark.labels.insert(0, "crashes with no alarm".to_owned());
        }
        if problem.is_damage && mark.index == last {
            mark.style = Style::Harm;
        }
    }
    marks
}

#[cfg(test)]
mod tests;
