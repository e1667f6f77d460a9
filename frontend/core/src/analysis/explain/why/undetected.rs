//! Explains damage that a lesson or a challenge names, and that no invariant detects.
//!
//! The label only says which object to look at. The cause comes from that object's events.

use protocol::ids::NodeId;
use protocol::shard::Op;
use protocol::trace::TraceKind::{self, *};

use super::Answer;
use super::history::History;
use crate::playback::Tone;
use crate::wording::capitalize;

pub(super) fn explain(history: History<'_>) -> Option<Answer> {
    let mut labels = history.snapshot.emphasis.shown();
    let node = &labels.find(|it| it.tone == Tone::Harm && it.since.is_none())?.node;
    let change = history.last(history.end(), |event| event.node == *node && event.kind.is_update());
    second_payment(history, node)
        .or_else(|| retry(history, change?))
        .or_else(|| failed_request(history, change))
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

fn retry(history: History<'_>, second: usize) -> Option<Answer> {
    let first = history.own_change_before(second)?;
    let lost = history.lost_response(first)?;
    let key = match history.kind(second) {
        WriteApplied { write_id: None, .. }
        | OperationApplied { op_id: None, .. }
        | RowModified { .. } => "no",
        _ => "a new",
    };
    let answer = Answer::new(format!(
        "{}'s first write was applied, but the response was lost, so it tried again. The \
         retry had {key} idempotency key, so {} applied it as a new write.",
        history.client(second),
        history.node(second)
    ));
    Some(answer.citing([first, lost, second]).citing(history.read_before(second)))
}

/// A request in the latest step that failed, or seemed to. `change` is the damaged object's last.
fn failed_request(history: History<'_>, change: Option<usize>) -> Option<Answer> {
    let (failure, target) =
        history.latest_step().rev().find_map(|index| match history.kind(index) {
            ReplyFailed { from: node, .. }
            | ReplyDropped { from: node }
            | RequestDropped { to: node } => Some((index, node)),
            _ => None,
        })?;
    let (client, object) = (history.node(failure), history.name(target));
    let request = &history.log.at(failure).request;
    let applied =
        history.last(failure, |event| event.request == *request && event.kind.is_update());
    let other = history.last(failure, |event| event.node != *target && event.kind.is_update());
    let answer = match (applied, other) {
        (Some(applied), _) => Answer::new(format!(
            "{object} applied the request, but the response was lost. {} can't tell that from \
             a failure, and continued as if the request had failed.",
            capitalize(&client)
        ))
        .citing([applied])
        .citing(change),
        (None, Some(other)) => Answer::new(format!(
            "{} applied its half, but the request to {object} failed. They are separate \
             requests, so nothing rolls the first one back.",
            history.node(other)
        ))
        .citing([other]),
        (None, None) => {
            Answer::new(format!("{client}'s request never reached {object}, and it did not retry."))
        }
    };
    Some(answer.citing([failure]))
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
