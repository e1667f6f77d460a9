//! An object's stored rows at the cursor.
//!
//! Rows and columns come from the same functions that write them to disk. What the event
//! at the cursor changed is marked, by color and by a sign before the cell.

mod columns;

use leptos::prelude::*;
use protocol::ids::NodeId;
use protocol::table::{Cell, Rows, TableSchema};
use protocol::trace::ObjectRecord;

use crate::playback::{Object, Snapshot};

/// One table, ready to be shown.
#[derive(Clone, Debug, PartialEq)]
struct Shown {
    name: &'static str,
    columns: Vec<&'static str>,
    /// Each cell: short text, whole text, whether it has just changed.
    rows: Vec<Vec<(String, String, bool)>>,
}

/// An object's tables. Cells that the last event changed are marked.
#[component]
pub fn Tables(snapshot: Memo<Snapshot>, node: NodeId) -> impl IntoView {
    let place = node.to_string();
    let tables = Memo::new(move |_| {
        let snapshot = snapshot.read();
        snapshot.object(&node).map(|object| tables_of(&snapshot, object)).unwrap_or_default()
    });
    move || {
        let tables = tables.get();
        if tables.is_empty() {
            return view! { <p class="panel-empty">"No rows yet."</p> }.into_any();
        }
        tables.into_iter().map(|table| draw_table(&place, table)).collect_view().into_any()
    }
}

fn tables_of(snapshot: &Snapshot, object: &Object) -> Vec<Shown> {
    let condition = &object.condition;
    let is_new = condition.record.is_some() && condition.record_at + 1 == snapshot.cursor;
    let before = condition.previous_record.as_deref().map(ObjectRecord::tables);
    let tables = condition.record.as_deref().map(ObjectRecord::tables).unwrap_or_default();
    let shown = tables.into_iter().enumerate().filter_map(|(nth, (schema, rows))| {
        // A ledger that compares nothing has no fence, whatever it goes on noting down.
        let is_idle = schema.name == "fence" && condition.is_set_to("guard", "none");
        if rows.is_empty() || is_idle {
            return None;
        }
        let old = before.as_ref().and_then(|before| before.get(nth)).map(|(_, rows)| rows);
        Some(shown(schema, rows, old, is_new))
    });
    shown.collect()
}

fn shown(schema: &'static TableSchema, rows: Rows, old: Option<&Rows>, is_new: bool) -> Shown {
    let columns: Vec<&'static str> = schema.columns.iter().map(|(name, _)| *name).collect();
    let rows = rows.into_iter().map(|row| {
        let before = old.and_then(|old| old.iter().find(|other| other[0] == row[0]));
        let cells = row.iter().enumerate().map(|(nth, cell)| {
            let changed = is_new && before.and_then(|before| before.get(nth)) != Some(cell);
            let (short, whole) = texts(columns[nth], cell);
            (short, whole, changed)
        });
        cells.collect()
    });
    Shown { name: schema.name, rows: rows.collect(), columns }
}

/// What an empty cell shows.
const NOTHING: &str = "–";

/// A point in time is shown by its last digits, which are the ones that differ.
fn texts(column: &str, cell: &Cell) -> (String, String) {
    let whole = match cell {
        Cell::Null => NOTHING.to_owned(),
        Cell::Integer(value) => value.to_string(),
        Cell::Text(text) => text.clone(),
    };
    let is_time = column.ends_with("_ms") && whole.len() > 11;
    let short = if is_time {
        let tail = &whole[whole.len() - 5..];
        format!("…{} {}", &tail[..2], &tail[2..])
    } else {
        whole.clone()
    };
    (short, whole)
}

/// How wide a table may be before it is turned on its side, in letters.
const LETTERS_MAX: usize = 36;
/// How many rows a table on its side can have: each is a column then.
const ON_ITS_SIDE_MAX: usize = 3;

fn draw_table(place: &str, table: Shown) -> AnyView {
    let label = format!("{place}, table {}", table.name);
    let letters: usize = table.columns.iter().map(|column| column.len() + 2).sum();
    let body = if letters > LETTERS_MAX && table.rows.len() <= ON_ITS_SIDE_MAX {
        on_its_side(&table)
    } else {
        as_it_is(&table)
    };
    view! {
        <div class="table-scroll" tabindex="0" role="region" aria-label=label>
            <table class="rows mono">
                <caption>{table.name}</caption>
                {body}
            </table>
        </div>
    }
    .into_any()
}

fn as_it_is(table: &Shown) -> AnyView {
    let head: Vec<_> = table.columns.iter().map(|column| heading(column, "col")).collect();
    let rows: Vec<_> = table
        .rows
        .iter()
        .map(|row| view! { <tr>{row.iter().map(draw_cell).collect::<Vec<_>>()}</tr> })
        .collect();
    view! {
        <thead><tr>{head}</tr></thead>
        <tbody>{rows}</tbody>
    }
    .into_any()
}

fn heading(column: &'static str, scope: &'static str) -> AnyView {
    view! { <th scope=scope title=columns::meaning(column)>{column}</th> }.into_any()
}

/// Columns below each other. Those that are empty in every row share one line.
fn on_its_side(table: &Shown) -> AnyView {
    let is_empty = |nth: &usize| {
        let cells = table.rows.iter().filter_map(|row| row.get(*nth));
        cells.into_iter().all(|(short, _, changed)| short == NOTHING && !changed)
    };
    let (empty, filled): (Vec<usize>, Vec<usize>) = (0..table.columns.len()).partition(is_empty);
    let lines = filled.into_iter().map(|nth| {
        let cells: Vec<_> =
            table.rows.iter().filter_map(|row| row.get(nth)).map(draw_cell).collect();
        view! { <tr>{heading(table.columns[nth], "row")}{cells}</tr> }
    });
    let lines: Vec<_> = lines.collect();
    let empty: Vec<_> = empty.into_iter().map(|nth| table.columns[nth]).collect();
    let rest = (!empty.is_empty()).then(|| {
        let n_columns = (table.rows.len() + 1).to_string();
        view! { <tr><td class="empty" colspan=n_columns>"empty: " {empty.join(", ")}</td></tr> }
    });
    view! { <tbody class="on-its-side">{lines}{rest}</tbody> }.into_any()
}

fn draw_cell((short, whole, changed): &(String, String, bool)) -> AnyView {
    let full = (short != whole).then(|| whole.clone());
    let note = changed.then(|| view! { <span class="sr-only">"changed: "</span> });
    view! { <td class:changed=*changed title=full>{note}<span>{short.clone()}</span></td> }
        .into_any()
}
