//! Adds to a summary's marks what their objects knew at the time, which the cards no longer show.

use protocol::fence::Guard;
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::TraceKind;
use protocol::transaction::account::Account;

use super::history::History;
use crate::playback::State;
use crate::playback::summary::Mark;
use crate::wording::dollars;

/// A longer history has no room at the fence, and shows only its ends.
const HISTORY_MAX: usize = 3;

/// Adds the vote to each PREPARE, unless the votes have their own arrows, and says whether a yes vote
/// reserved the money.
pub(super) fn add_votes(history: History<'_>, marks: &mut [Mark]) {
    let draws_votes = marks.iter().any(|mark| mark.operation() == "vote");
    let is_debit = |mark: &&Mark| {
        matches!(history.at(mark.index).kind, TraceKind::Prepared { delta: ..0, .. })
    };
    let has_rival_debits = marks.iter().filter(is_debit).count() > 1;
    for mark in marks {
        let event = history.at(mark.index);
        let vote = match event.kind {
            TraceKind::Prepared { .. } => "YES",
            TraceKind::PrepareRefused { .. } => "NO",
            _ => continue,
        };
        if !draws_votes {
            mark.labels.insert(0, format!("{} → {vote}", mark.labels[0]));
        }
        if let TraceKind::Prepared { delta: ..0, under: None, .. } = event.kind {
            let snapshot = history.log.snapshot_at(mark.index + 1);
            let Some(account) = snapshot.object(&event.node) else { continue };
            let balance = account.record_of::<Account>().and_then(|record| record.balance);
            let clause = match (account.is_on("reserve_holds"), balance) {
                (true, _) => ", and reserves it.".to_owned(),
                (false, Some(balance)) if has_rival_debits => {
                    format!(", but reserves none of its {}.", dollars(balance))
                }
                (false, _) => continue,
            };
            mark.sentence.pop();
            mark.sentence += &clause;
        }
    }
}

/// Names the sender of each cause that is not from the last coordinator to send. The arrows of two
/// coordinators cross, and a label near the crossing could belong to either.
pub(super) fn name_other_coordinators(marks: &mut [Mark]) {
    let is_from_coordinator = |mark: &Mark| {
        mark.arrow.is_some() && mark.node.object_kind() == Some(ObjectKind::Transaction)
    };
    let Some(latest) = marks.iter().rposition(is_from_coordinator) else { return };
    let latest = marks[latest].node.clone();
    for mark in marks.iter_mut().filter(|mark| mark.number.is_some() && mark.node != latest) {
        if is_from_coordinator(mark) {
            let name = mark.node.name();
            let named = mark.labels.iter().map(|label| format!("{name}: {label}"));
            mark.labels = named.chain(mark.labels.last().cloned()).collect();
        }
    }
}

/// Says which high-water mark each accepted write was checked against. Returns the resource and the
/// values that its mark has had, if the drawn writes raised it.
pub(super) fn add_high_water_marks(
    history: History<'_>,
    marks: &mut [Mark],
    end: usize,
) -> Option<(NodeId, String)> {
    let log = history.log;
    let is_accepted = |mark: &&mut Mark| mark.operation() == "write" && !mark.is_rejected();
    let mut writes = marks.iter_mut().filter(is_accepted).peekable();
    let resource = log.event(writes.peek()?.index)?.node.clone();
    let mark_at = |cursor: usize| match &log.snapshot_at(cursor).object(&resource)?.state {
        State::Resource(state) if state.guard != Guard::None && state.fences.len() <= 1 => {
            Some((state.guard, state.fences.first().map_or(0, |fence| fence.high_water_mark)))
        }
        _ => None,
    };
    let (mut values, (guard, last)) = (Vec::new(), mark_at(end)?);
    for write in writes.filter(|write| write.recipient() == Some(&resource)) {
        // A write that is not atomic is checked before it is stored.
        let check = history
            .in_same_request(write.index, &|kind| matches!(kind, TraceKind::WriteAdmitted { .. }));
        let (_, before) = mark_at(check.unwrap_or(write.index))?;
        // Without the comparison that was made, the token would seem to pass a check that it fails.
        let token = write
            .arrow
            .as_ref()
            .and_then(|arrow| arrow.params.token)
            .map_or(0, |token| token.get());
        let sign = match guard {
            Guard::Strict if token <= last => Some(">"),
            Guard::AtLeast if token < last => Some("≥"),
            _ => None,
        };
        let token = format!("token {token}");
        if let Some(sign) = sign.filter(|_| write.labels[0].contains(&token)) {
            write
                .labels
                .insert(0, write.labels[0].replace(&token, &format!("{token} {sign} {before}")));
        }
        if write.sentence.contains("with token") && before < last {
            write.sentence += &format!(" The mark was {before}.");
        }
        values.push(before);
    }
    values.push(last);
    values.dedup();
    if values.len() > HISTORY_MAX {
        values.drain(1..values.len() - 1);
    }
    let values: Vec<String> = values.iter().map(u64::to_string).collect();
    (values.len() > 1).then(|| (resource.clone(), format!("mark {}", values.join(" → "))))
}
