//! Finds the runs of rows that one row can stand for: an uninterrupted call, or a finished transfer.
//!
//! Invariant: a run is consecutive, and has no fault and no damage.

use std::ops::Range;

use protocol::ids::NodeId;
use protocol::trace::{TraceKind, Verb};
use protocol::transaction::Decision;

use super::{Arrow, Content, End, Note, Part, Row};
use crate::playback::{Object, Snapshot, Tone};
use crate::wording::{decision_name, dollars, short_token, token_label};

/// Fewer requests are not worth a click.
const REQUESTS_MIN: usize = 3;

/// A run of rows, which starts with a client's request.
#[derive(Clone, Debug)]
pub(crate) struct Summary {
    pub rows: Range<usize>,
    /// Names the parts, with details and without.
    pub labels: [String; 2],
    /// Whether it is a transfer, or a call that has released its lock.
    pub is_finished: bool,
}

/// The runs in `rows`, oldest first.
pub(crate) fn all(rows: &[Row<'_>], snapshot: &Snapshot) -> Vec<Summary> {
    let (mut summaries, mut start) = (Vec::new(), 0);
    while start < rows.len() {
        let rest = &rows[start..];
        let found = call(rest, snapshot).or_else(|| transfer(rest, snapshot));
        let end = start + found.as_ref().map_or(1, |(n_rows, _)| *n_rows);
        summaries.extend(found.map(|(_, parts)| {
            let client = rest[0].nodes()[0].name();
            let mut arrows = rows[start..end].iter().filter_map(Row::arrow);
            let is_finished = arrows
                .any(|it| matches!(it.call.operation, Verb::Run | Verb::Release | Verb::Unlock));
            Summary {
                rows: start..end,
                is_finished,
                labels: parts.map(|parts| format!("{client}: {parts}")),
            }
        }));
        start = end;
    }
    summaries
}

/// The undisturbed vote that starts at `rows[start]`: a transfer's request and its phase one, without
/// the decision.
pub(crate) fn vote(rows: &[Row<'_>], start: usize, snapshot: &Snapshot) -> Option<Summary> {
    let (_, own) = routine_rows(&rows[start..])?;
    let own = &own[..own.iter().position(|row| decision_of(row).is_some())?];
    let client = own.first()?.nodes()[0].name();
    let labels = vote_parts(own, snapshot)?.map(|parts| format!("{client}: {parts}"));
    Some(Summary { rows: start..start + own.len(), labels, is_finished: false })
}

/// The row's message, if it arrived once and on time.
fn undisturbed<'a, 'b>(row: &'b Row<'a>) -> Option<&'b Arrow<'a>> {
    row.arrow().filter(|arrow| {
        matches!(arrow.legs.as_slice(), [leg] if leg.end == End::Arrived)
            && !matches!(row.tone, Tone::Fault | Tone::Harm)
            && arrow.departure.is_none()
            && row.n_times == 1
    })
}

/// The number of rows of the call at the start of `rows`, and its parts.
fn call(rows: &[Row<'_>], snapshot: &Snapshot) -> Option<(usize, [String; 2])> {
    let client = rows[0].client()?;
    let (mut long, mut short, mut n_rows, mut has_ended) = (Vec::new(), Vec::new(), 0, false);
    for (position, row) in rows.iter().enumerate() {
        if let Content::Note(_, Note::FenceRises(mark, _)) = row.content {
            *long.last_mut()? += format!(" (fence {})", short_token(mark)).as_str();
            n_rows += 1;
            continue;
        }
        let is_own = row.client() == Some(client) && !has_sequel(&rows[position..]);
        let Some(arrow) = undisturbed(row).filter(|it| is_own && it.part == Part::Request) else {
            // A write that did damage keeps its row, and the requests that led to it can shrink.
            let next = rows.get(position + 1).map(|next| &next.content);
            has_ended |= row.client() == Some(client)
                && row.arrow().is_some_and(|it| it.call.operation == Verb::Write)
                && matches!(next, Some(Content::Note(_, Note::Damage(_))));
            break;
        };
        let operation = arrow.call.operation;
        let starts_another = position > 0 && matches!(operation, Verb::Acquire | Verb::Lock);
        let Some((part, detail)) = part(arrow, snapshot).filter(|_| !starts_another) else { break };
        long.push(format!("{part}{detail}"));
        short.push(part);
        n_rows += 1;
        let releases = matches!(operation, Verb::Release | Verb::Unlock);
        has_ended |= releases || operation == Verb::Write;
        if releases {
            break;
        }
    }
    (has_ended && short.len() >= REQUESTS_MIN)
        .then(|| (n_rows, [long, short].map(|it| it.join(", "))))
}

/// Whether a later row shows the response to the first row, or the damage that it did.
fn has_sequel(rows: &[Row<'_>]) -> bool {
    let last = rows[0].events.iter().max();
    let mut later = rows[1..].iter().take_while(|row| Some(&row.index) <= last);
    later.any(|row| {
        matches!(row.content, Content::Arrow(_) | Content::Note(_, Note::Damage(_)))
            && rows[0].events.contains(&row.index)
    })
}

/// What a successful request did, and a detail.
fn part(arrow: &Arrow<'_>, snapshot: &Snapshot) -> Option<(String, String)> {
    use TraceKind::*;
    let (operation, leg, names) = (arrow.call.operation, &arrow.legs[0], &snapshot.emphasis.names);
    let version = arrow.call.version.map(|it| format!(" (version {it})")).unwrap_or_default();
    Some(match &leg.result?.kind {
        LeaseGranted { token, .. } if !snapshot.emphasis.names.hides_tokens => {
            (operation.to_string(), format!(" {}", token_label(token.get())))
        }
        ValueRead { key, value, .. }
            if let Some(value) = names.value_read(key.as_str(), *value) =>
        {
            (format!("{operation} {}", names.keyed_value(key.as_str(), value)), version)
        }
        WriteApplied { key, value, .. } => {
            (format!("{operation} {}", names.keyed_value(key.as_str(), *value)), version)
        }
        LeaseReleased { holder, .. } if holder.as_str() != leg.from.name() => return None,
        LeaseGranted { .. }
        | LeaseRenewed { .. }
        | LeaseReleased { .. }
        | Claimed { .. }
        | ValueRead { .. }
        | Locked { .. }
        | Unlocked { .. } => (operation.to_string(), String::new()),
        _ => return None,
    })
}

/// The number of rows of the finished transfer at the start of `rows`, and its parts.
fn transfer(rows: &[Row<'_>], snapshot: &Snapshot) -> Option<(usize, [String; 2])> {
    let (coordinator, own) = routine_rows(rows)?;
    let later = &rows[own.len()..];
    let continues = |row: &Row<'_>| row.nodes().contains(&coordinator) && row.client().is_none();
    let is_whole = snapshot.object(coordinator).is_some_and(Object::is_finished)
        && !later.iter().any(continues);
    // In a paced run, the learner has already watched the vote row by row.
    if !is_whole && !snapshot.emphasis.is_paced {
        return None;
    }
    // The label of an unfinished transfer doesn't say who has been told, so those rows stay.
    let tells = |row: &Row<'_>| {
        !is_whole
            && row.arrow().is_some_and(|it| matches!(it.call.operation, Verb::Commit | Verb::Abort))
    };
    let own = own.split(tells).next()?;
    let decision = decision_name(own.iter().find_map(decision_of)?);
    let decision = if is_whole { decision } else { format!("{decision} logged") };
    Some((own.len(), vote_parts(own, snapshot)?.map(|parts| format!("{parts}, {decision}"))))
}

/// The coordinator of the transfer at the start of `rows`, and its rows up to the first disturbance.
fn routine_rows<'a, 'b>(rows: &'b [Row<'a>]) -> Option<(&'b NodeId, &'b [Row<'a>])> {
    let request = undisturbed(&rows[0]).filter(|it| it.call.operation == Verb::Run)?;
    let coordinator = &request.legs[0].to;
    let n_rows = 1 + rows[1..].iter().take_while(|row| is_routine(row, coordinator)).count();
    Some((coordinator, &rows[..n_rows]))
}

fn decision_of(row: &Row<'_>) -> Option<Decision> {
    match row.noted()?.kind {
        TraceKind::DecisionRecorded { decision, .. } => Some(decision),
        _ => None,
    }
}

/// The amount and the votes of the transfer in `own`, with its route and without.
fn vote_parts(own: &[Row<'_>], snapshot: &Snapshot) -> Option<[String; 2]> {
    let (mut payers, mut payees, mut refusers, mut amount) = (vec![], vec![], vec![], 0);
    let arrows = own.iter().filter_map(Row::arrow);
    for prepare in
        arrows.filter(|it| (it.part, it.call.operation) == (Part::Request, &Verb::Prepare))
    {
        let (leg, delta) = (&prepare.legs[0], prepare.call.sent.kind.message_params()?.delta?);
        let name = snapshot.emphasis.names.short(&leg.to);
        if leg.result.is_some_and(|it| !matches!(it.kind, TraceKind::Prepared { .. })) {
            refusers.push(name.clone());
        }
        amount += delta.max(0);
        if delta < 0 { &mut payers } else { &mut payees }.push(name);
    }
    let votes = match refusers.is_empty() {
        true => "all vote YES".to_owned(),
        false => format!("NO from {}", refusers.join(" and ")),
    };
    let route = format!(" from {} to {}", payers.join(" and "), payees.join(" and "));
    Some([&*route, ""].map(|route| format!("transfer {}{route}, {votes}", dollars(amount))))
}

/// Whether the row belongs to an undisturbed two-phase commit by `coordinator`.
fn is_routine(row: &Row<'_>, coordinator: &NodeId) -> bool {
    let is_decision = decision_of(row).is_some();
    let is_message = undisturbed(row).is_some_and(|arrow| {
        matches!(
            (arrow.part, arrow.call.operation),
            (Part::Request, Verb::Prepare | Verb::Vote | Verb::Commit | Verb::Abort | Verb::Ack)
                | (Part::Response, Verb::Prepare | Verb::Run)
        )
    });
    matches!(row.content, Content::Note(_, Note::FenceRises(..)))
        || (is_decision || is_message) && row.nodes().contains(&coordinator)
}
