//! The rows that a call changed, found by comparing the records in the log.

use protocol::ids::NodeId;
use protocol::machine::{Cell, TableSchema};
use protocol::trace::ObjectRecord;

use super::calls::Call;
use crate::playback::Playback;

#[derive(Clone, Debug, PartialEq)]
pub struct RowChange {
    pub object: NodeId,
    /// For example, ``Updated `data` row `balance` ``.
    pub title: String,
    pub cells: Vec<CellChange>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct CellChange {
    pub column: &'static str,
    /// `None` in an inserted row.
    pub before: Option<String>,
    /// `None` in a deleted row.
    pub after: Option<String>,
}

pub fn changed_rows(log: &Playback, call: &Call) -> Vec<RowChange> {
    let mut changes = Vec::new();
    for &index in &call.events {
        let Some(event) = log.event(index) else { continue };
        let Some(record) = &event.record else { continue };
        let earlier = log.events().take(index).rev();
        let previous = earlier.filter(|e| e.node == event.node).find_map(|e| e.record.as_ref());
        let previous = previous.map(ObjectRecord::tables).unwrap_or_default();
        for (nth, (schema, new)) in record.tables().iter().enumerate() {
            let old = previous.get(nth).map_or(&[][..], |(_, rows)| rows);
            let written = new.iter().map(|row| (with_same_key(old, row), Some(&row[..])));
            let deleted = old.iter().filter(|row| with_same_key(new, row).is_none());
            for (before, after) in written.chain(deleted.map(|row| (Some(&row[..]), None))) {
                changes.extend(compare(&event.node, schema, before, after));
            }
        }
    }
    changes
}

fn with_same_key<'a>(rows: &'a [Vec<Cell>], row: &[Cell]) -> Option<&'a [Cell]> {
    rows.iter().map(Vec::as_slice).find(|other| other[0] == row[0])
}

fn compare(
    object: &NodeId,
    schema: &TableSchema,
    before: Option<&[Cell]>,
    after: Option<&[Cell]>,
) -> Option<RowChange> {
    let (verb, row) = match (before, after) {
        (None, Some(row)) => ("Inserted", row),
        (Some(row), None) => ("Deleted", row),
        (_, Some(row)) if before != after => ("Updated", row),
        _ => return None,
    };
    let cells = schema.columns.iter().enumerate().skip(1).filter_map(|(nth, (column, _))| {
        let (before, after) = (before.map(|row| &row[nth]), after.map(|row| &row[nth]));
        (before.unwrap_or(&Cell::Null) != after.unwrap_or(&Cell::Null)).then(|| CellChange {
            column,
            before: before.map(text),
            after: after.map(text),
        })
    });
    let title = format!("{verb} `{}` row `{}`", schema.name, text(&row[0]));
    Some(RowChange { object: object.clone(), title, cells: cells.collect() })
}

fn text(cell: &Cell) -> String {
    match cell {
        Cell::Null => "NULL".to_owned(),
        Cell::Integer(value) => value.to_string(),
        Cell::Text(text) => text.clone(),
    }
}
