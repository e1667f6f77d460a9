//! Chooses the marks that show what a step did.

use std::ops::Range;

use lessons::focus::selects;
use protocol::trace::TraceKind;

use super::history::History;
use super::mark;
use crate::playback::summary::{Ending, Mark, Scope, weight};

/// More marks than this are not read at a glance.
const MARKS_MAX: usize = 9;
/// The most arrows between two nodes, or notes on one.
const MARKS_PER_PLACE_MAX: usize = 3;
/// Bounds the work for a step with very many events.
const EVENTS_MAX: usize = 400;

/// One mark for each message and note in `scope`, in log order. Repeated messages merge.
pub(super) fn candidates(history: History<'_>, scope: &Scope) -> Vec<Mark> {
    let latest =
        |events: &Range<usize>| events.start.max(events.end.saturating_sub(EVENTS_MAX))..events.end;
    // Whether these come before or after the step's marker depends on how fast the reader is.
    let is_awaited = |index: &usize| {
        let kind = &history.at(*index).kind;
        matches!(kind, TraceKind::LeaseExpired { .. } | TraceKind::WorkDone { .. })
    };
    let mut marks: Vec<Mark> = Vec::new();
    for index in latest(&scope.idle).filter(is_awaited).chain(latest(&scope.events)) {
        let Some(mut mark) = mark::of(history, index, false) else { continue };
        if mark.weight == weight::ON_CARD || is_background(history, &mark) {
            continue;
        }
        let kind = &history.at(index).kind;
        // A step that ends by healing a partition is about the time before that.
        if !marks.is_empty() && kind.faults_in_force().is_some_and(|faults| faults.is_empty()) {
            continue;
        }
        // A queued batch begins in the step that waits for its end.
        if matches!(kind, TraceKind::WorkBegun { .. })
            && history.sent(index).and_then(|sent| sent.index) < Some(scope.events.start)
        {
            continue;
        }
        // A transfer's outcome comes last, but its request comes before the messages that it causes.
        if mark.operation() == "run" && !mark.is_rejected() {
            mark.index = history.sent(index).and_then(|sent| sent.index).unwrap_or(index);
        }
        let is_arrival = matches!(kind, TraceKind::MessageDelivered { .. });
        match marks.iter_mut().find(|earlier| is_same_arrow(earlier, &mark)) {
            // What a message did says more than that it arrived.
            Some(earlier) if mark.weight >= earlier.weight && !is_arrival => *earlier = mark,
            Some(_) => {}
            None => marks.push(mark),
        }
    }
    show_releases(&mut marks);
    merge_repeats(marks)
}

/// Explains why a client no longer has a lock that it took.
fn show_releases(marks: &mut [Mark]) {
    for position in 0..marks.len() {
        let (mark, later) = marks[position..].split_first_mut().expect("a position in the slice");
        let Some(arrow) = &mark.arrow else { continue };
        let next = later.iter().find(|other| other.recipient() == Some(&arrow.to));
        let is_handover = next.is_none_or(|next| next.node != mark.node);
        match (arrow.operation.as_str(), next.map(Mark::operation)) {
            ("release", _) if is_handover => mark.weight = mark.weight.max(weight::REQUEST),
            ("lock", Some("unlock")) if arrow.ending == Ending::Delivered => {
                mark.labels.insert(0, "lock, unlock".to_owned());
            }
            _ => {}
        }
    }
}

/// Whether two marks draw the same message in the same direction.
pub(super) fn is_same_arrow(a: &Mark, b: &Mark) -> bool {
    a.arrow.is_some() && b.arrow.is_some() && a.request == b.request && a.node == b.node
}

/// Whether a mark is an inquiry that a participant's timer sent, or the response to one.
pub(super) fn is_background(history: History<'_>, mark: &Mark) -> bool {
    let Some(arrow) = &mark.arrow else { return false };
    let participant = match arrow.operation.as_str() {
        "inquire" => &mark.node,
        "status" => &arrow.to,
        _ => return false,
    };
    let alarm = history.last(mark.index, &|event| {
        event.node == *participant && matches!(event.kind, TraceKind::AlarmFired { .. })
    });
    alarm.is_some_and(|alarm| history.at(alarm).kind == TraceKind::AlarmFired { forced: false })
}

fn merge_repeats(marks: Vec<Mark>) -> Vec<Mark> {
    let mut merged: Vec<(Mark, usize)> = Vec::new();
    for mark in marks {
        let is_same = |(other, _): &&mut (Mark, usize)| {
            (&other.node, &other.arrow, &other.labels) == (&mark.node, &mark.arrow, &mark.labels)
        };
        match merged.iter_mut().find(is_same) {
            Some((other, n)) => (other.weight, *n) = (other.weight.max(mark.weight), *n + 1),
            None => merged.push((mark, 1)),
        }
    }
    let with_count = |(mut mark, n): (Mark, usize)| {
        if n > 1 && mark.arrow.is_some() {
            mark.labels.iter_mut().for_each(|label| *label = format!("{label} ×{n}"));
        }
        mark
    };
    merged.into_iter().map(with_count).collect()
}

/// Keeps the notes, and the arrows that an author chose.
pub(super) fn chosen_by(patterns: &[String], mut candidates: Vec<Mark>) -> Vec<Mark> {
    candidates.retain(|mark| {
        let Some(arrow) = &mark.arrow else { return true };
        let (from, to) = (mark.node.name(), arrow.to.name());
        // A read and a lost response point back at the sender.
        patterns.iter().any(|pattern| {
            selects(pattern, from, &arrow.operation, to)
                || arrow.to.is_client() && selects(pattern, to, &arrow.operation, from)
        })
    });
    for mark in candidates.iter_mut().filter(|mark| mark.arrow.is_some()) {
        mark.weight = mark.weight.max(weight::DETAIL);
    }
    candidates
}

/// Adds the heaviest `candidates` to `marks`, down to `weight_min`. Marks of equal weight are added
/// together or not at all, so that a message to one participant never appears without the others.
pub(super) fn add_heaviest(marks: &mut Vec<Mark>, candidates: &[Mark], weight_min: u8) {
    for weight in (weight_min..=weight::DECISIVE).rev() {
        if weight == weight::TRAILING && !marks.is_empty() {
            return;
        }
        let n_before = marks.len();
        // The latest marks win a crowded place.
        for mark in candidates.iter().rev().filter(|mark| mark.weight == weight) {
            let is_drawn = |other: &Mark| other.index == mark.index || is_same_arrow(other, mark);
            let is_same_place = |other: &&Mark| {
                other.arrow.is_some() == mark.arrow.is_some()
                    && other.nodes().all(|node| mark.nodes().any(|own| own == node))
            };
            let n_max = if weight == weight::MINOR { 1 } else { MARKS_PER_PLACE_MAX };
            let has_room = marks.iter().filter(is_same_place).count() < n_max;
            if has_room && !marks.iter().any(is_drawn) {
                marks.push(mark.clone());
            }
        }
        if marks.len() > MARKS_MAX {
            return marks.truncate(if n_before == 0 { MARKS_MAX } else { n_before });
        }
    }
}
