//! Explains damage that a lesson or a challenge names, and that no invariant detects.
//!
//! The label only says which object to look at. The cause comes from that object's events.

use protocol::ids::NodeId;
use protocol::shard::Op;
use protocol::trace::TraceKind::{self, *};

use super::Answer;
use crate::playback::Tone;
use crate::playback::cause::{Cause, FlawKind};
use crate::playback::explanation::diagnosis;
use crate::playback::history::History;
use crate::wording::capitalize;

pub(super) fn explain(history: History<'_>) -> Option<Answer> {
    let mut labels = history.snapshot.emphasis.shown();
    let node = &labels.find(|it| it.tone == Tone::Harm && it.since.is_none())?.node;
    let change = history.last(history.end(), |event| event.node == *node && event.kind.is_update());
    second_payment(history, node)
        .or_else(|| stop(history, node))
        .or_else(|| last_change(history, change?))
}

fn second_payment(history: History<'_>, account: &NodeId) -> Option<Answer> {
    let mut payments = history.log.payments(account, history.start..history.end());
    let answer = Answer::new(format!(
        "{} committed the same payment in two transactions. Their IDs differ, so nothing \
         marked the second as a duplicate.",
        history.name(account)
    ));
    Some(answer.citing([payments.next()?, payments.next()?]))
}

/// A request that failed, or seemed to.
fn stop(history: History<'_>, object: &NodeId) -> Option<Answer> {
    let is_change =
        |at: &usize| history.log.at(*at).node == *object && history.kind(*at).is_update();
    let events = history.start..history.end();
    let mut changes = Vec::from_iter(events.clone().rev().filter(is_change).take(2));
    changes.reverse();
    let cause = Cause::of_state(history.log, &changes, events);
    let is_stop = matches!(cause.flaws.first()?.kind, FlawKind::Unanswered { .. });
    Some(Answer::new(diagnosis(&cause, history).filter(|_| is_stop)?).after(&cause, history))
}

fn last_change(history: History<'_>, index: usize) -> Option<Answer> {
    let (client, object) = (history.client(index), history.node(index));
    if let WriteApplied { key, value, .. } = history.kind(index) {
        let answer = Answer::new(format!(
            "{client} wrote {}, and {object} still has that value. A lease decides who may \
             write, not whether the value is right.",
            history.log.names().keyed_value(key.as_str(), *value)
        ));
        return Some(answer.citing([index]));
    }
    let previous = history.previous(index, TraceKind::is_update)?;
    let other = history.client(previous);
    let answer =
        match history.kind(history.log.trip(index)?.message.sent).request_params()?.op.as_ref()? {
            Op::Put { .. } => Answer::new(format!(
                "{client} sent a new total instead of a change. {} stored it in place of the \
             value that had {other}'s update.",
                capitalize(&object)
            )),
            _ => Answer::new(format!(
                "{other} and {client} each sent the operation, with no idempotency key in common. \
             {} knows nothing about their locks, so it applied both.",
                capitalize(&object)
            ))
            .citing(
                [previous, index].into_iter().filter_map(|at| Some(history.lock_of(at)?.start)),
            ),
        };
    Some(answer.citing([previous, index]))
}
