//! Puts a skip of held time in the row of the expiry or the renewal that it led to.

use protocol::trace::{TraceKind, Verb};

use super::{Content, Note, Part, Row};
use crate::playback::{Playback, Snapshot};

/// A skip that led to neither keeps its own row.
pub(super) fn join_results(log: &Playback, snapshot: &Snapshot, rows: &mut Vec<Row<'_>>) {
    for position in (0..rows.len()).rev() {
        let Row { content: Content::Skip(ms), index, .. } = rows[position] else { continue };
        // The lock of an earlier scenario can expire too.
        let is_drawn =
            |row: &&mut Row<'_>| row.nodes().into_iter().all(|node| snapshot.shows(node));
        if let Some(next) = rows[position + 1..].iter_mut().find(is_drawn)
            && is_result(next)
            && next.skipped_ms.is_none()
            && log.step_position(next.index) == log.step_position(index)
        {
            next.skipped_ms = Some(ms);
            next.events.push(index);
            rows.remove(position);
        }
    }
}

fn is_result(row: &Row<'_>) -> bool {
    match &row.content {
        Content::Note(_, Note::Expiry(_)) => true,
        Content::Note(_, Note::Event(event)) => {
            matches!(event.kind, TraceKind::LeaseExpired { .. } | TraceKind::KeyForgotten { .. })
                || event.kind.is_settlement()
        }
        Content::Arrow(arrow) => {
            (arrow.part, arrow.call.operation) == (Part::Request, &Verb::Renew)
        }
        _ => false,
    }
}
