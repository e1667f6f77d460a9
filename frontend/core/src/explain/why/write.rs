//! Explains a lost update, a stale write or a duplicate, and why the resource accepted it.

use protocol::fence::Guard;
use protocol::trace::TraceKind;

use super::Answer;
use super::history::{History, is_storage_loss};
use crate::playback::State;
use crate::playback::coverage::token;
use crate::playback::verdict::WriteEffect;
use crate::wording::{capitalize, keyed_value};

pub(super) fn explain(history: History<'_>, effect: &WriteEffect) -> Answer {
    let index = effect.write.index;
    let (client, resource) = (history.client(index), history.node(index));
    let value = |value| keyed_value(effect.key.as_str(), value);
    if let Some(original) = effect.original {
        return Answer::new(format!(
            "{resource} got the same write twice. It had no record of the idempotency key, so \
             it applied the duplicate too."
        ))
        .citing(history.lost_response(original));
    }
    let own = value(effect.write.value);
    let cause = match effect.lost.last() {
        Some(lost) => format!(
            "{client}'s write of {own} was based on a value from before {} wrote {}.",
            history.client(lost.index),
            value(lost.value)
        ),
        None => format!("{client}'s write of {own} landed after a newer holder had taken over."),
    };
    let lock = history.lock_of(index);
    let is_from_former_holder = |lost: usize| {
        lock.is_some_and(|lock| lock.start < lost)
            && token(history.kind(lost)).is_some_and(|old| Some(old) < token(history.kind(index)))
    };
    // The write that should have been stopped can be the one that was overwritten.
    let (stale, subject) = match effect.lost.last() {
        Some(lost) if is_from_former_holder(lost.index) => {
            (lost.index, "that former holder's write")
        }
        _ => (index, "it"),
    };
    let newer = newer_access(history, stale);
    let (gap, shown_by) = gap(history, stale, newer);
    let lock = history.lock_of(stale).filter(|lock| !lock.has_expired_silently);
    let lock_end = lock.and_then(|lock| lock.end).filter(|end| *end < stale);
    Answer::new(format!("{cause} {} applied {subject}, because {gap}.", capitalize(&resource)))
        .citing([newer, shown_by, lock_end].into_iter().flatten())
}

/// The last request before `index` that brought a higher token to the same object.
pub(super) fn newer_access(history: History<'_>, index: usize) -> Option<usize> {
    let own = token(history.kind(index));
    history.previous(index, |kind| {
        token(kind) > own && !matches!(kind, TraceKind::WriteRefused { .. })
    })
}

/// Why no fence stopped the write, and an event that shows it.
fn gap(history: History<'_>, index: usize, newer: Option<usize>) -> (&'static str, Option<usize>) {
    use TraceKind::*;
    let write = history.log.at(index);
    let before = history.log.snapshot_at(index);
    let state = before.object(&write.node).map(|object| &object.state);
    if matches!(state, Some(State::Resource(resource)) if resource.guard == Guard::None) {
        return ("it doesn't check whether a writer is out of date", None);
    }
    let Some(newer) = newer else {
        return ("a fence compares only tokens, and it had not seen a higher one", None);
    };
    let admitted = history.last(newer, |event| {
        matches!(event.kind, WriteAdmitted { .. }) && event.request == write.request
    });
    let loss = history.previous(index, is_storage_loss).filter(|loss| *loss > newer);
    let gap = match (history.kind(newer), &write.kind) {
        _ if admitted.is_some() => {
            "it checked the token when the write began, and not when it landed"
        }
        _ if loss.is_some() => "it had lost its high-water mark with its storage",
        (ValueRead { .. }, _) => "the newer holder's read did not raise the high-water mark",
        (WriteApplied { key: other, .. }, WriteApplied { key, .. }) if other != key => {
            "the newer holder had raised the fence only for another key"
        }
        _ => "the newer token had not raised the high-water mark that it checked",
    };
    (gap, admitted.or(loss))
}
