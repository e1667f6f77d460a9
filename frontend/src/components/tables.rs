//! An object's stored rows at the cursor.
//!
//! Rows and columns come from the same functions that write them to disk. Cells that the current
//! event changed are marked with both a color and a symbol.

mod columns;

use frontend_core::playback::{Object, Snapshot};
use leptos::prelude::*;
use protocol::ids::NodeId;
use protocol::machine::{Cell, Rows, TableSchema};
use protocol::trace::ObjectRecord;

/// A table formatted for display.
#[derive(Clone, Debug, PartialEq)]
struct DisplayTable {
    name: &'static str,
    columns: Vec<&'static str>,
    /// Each cell is (abbreviated text, full text, whether the current event changed it).
    rows: Vec<Vec<(String, String, bool)>>,
}

/// An object's tables. Cells that the last event changed are marked.
#[component]
pub fn Tables(snapshot: Memo<Snapshot>, node: NodeId) -> impl IntoView {
    let owner = node.to_string();
    let tables = Memo::new(move |_| {
        let snapshot = snapshot.read();
        snapshot.object(&node).map(|object| tables_of(&snapshot, object)).unwrap_or_default()
    });
    move || {
        let tables = tables.get();
        if tables.is_empty() {
            return view! { <p class="panel-empty">"No rows yet."</p> }.into_any();
        }
        tables.into_iter().map(|table| draw_table(&owner, table)).collect_view().into_any()
    }
}

fn tables_of(snapshot: &Snapshot, object: &Object) -> Vec<DisplayTable> {
    let condition = &object.host;
    let is_new = condition.record.is_some() && condition.record_at + 1 == snapshot.cursor;
    let before = condition.previous_record.as_deref().map(ObjectRecord::tables);
    let tables = condition.record.as_deref().map(ObjectRecord::tables).unwrap_or_default();
    let visible = tables.into_iter().enumerate().filter_map(|(index, (schema, rows))| {
        // Without a guard, the resource still updates its `fence` table but never checks it.
        let is_unused = schema.name == "fence" && condition.is_set_to("guard", "none");
        if rows.is_empty() || is_unused {
            return None;
        }
        let old = before.as_ref().and_then(|before| before.get(index)).map(|(_, rows)| rows);
        Some(format_table(schema, rows, old, is_new))
    });
    visible.collect()
}

fn format_table(
    schema: &'static TableSchema,
    rows: Rows,
    old: Option<&Rows>,
    is_new: bool,
) -> DisplayTable {
    let columns: Vec<&'static str> = schema.columns.iter().map(|(name, _)| *name).collect();
    let rows = rows.into_iter().map(|row| {
        let before = old.and_then(|old| old.iter().find(|other| other[0] == row[0]));
        let cells = row.iter().enumerate().map(|(index, cell)| {
            let changed = is_new && before.and_then(|before| before.get(index)) != Some(cell);
            let (short, full) = format_cell(columns[index], cell);
            (short, full, changed)
        });
        cells.collect()
    });
    DisplayTable { name: schema.name, rows: rows.collect(), columns }
}

/// The placeholder for a NULL cell.
const NULL_TEXT: &str = "–";

/// Returns a cell's abbreviated and full text. A timestamp is abbreviated to its last five digits,
/// which are the ones that change.
fn format_cell(column: &str, cell: &Cell) -> (String, String) {
    let full = match cell {
        Cell::Null => NULL_TEXT.to_owned(),
        Cell::Integer(value) => value.to_string(),
        Cell::Text(text) => text.clone(),
    };
    let is_time = column.ends_with("_ms") && full.len() > 11;
    let short = if is_time {
        let tail = &full[full.len() - 5..];
        format!("…{} {}", &tail[..2], &tail[2..])
    } else {
        full.clone()
    };
    (short, full)
}

/// A table whose header is wider than this many characters is transposed.
const HEADER_CHARS_MAX: usize = 36;
/// A table with more rows is never transposed, because each row would become a column.
const TRANSPOSED_ROWS_MAX: usize = 3;

fn draw_table(owner: &str, table: DisplayTable) -> AnyView {
    let label = format!("{owner}, table {}", table.name);
    let header_chars: usize = table.columns.iter().map(|column| column.len() + 2).sum();
    let body = if header_chars > HEADER_CHARS_MAX && table.rows.len() <= TRANSPOSED_ROWS_MAX {
        draw_transposed(&table)
    } else {
        draw_rows(&table)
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

fn draw_rows(table: &DisplayTable) -> AnyView {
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
    view! { <th scope=scope title=columns::description(column)>{column}</th> }.into_any()
}

/// Draws each column as a row. Columns that are NULL in every row are listed on one line.
fn draw_transposed(table: &DisplayTable) -> AnyView {
    let is_empty = |index: &usize| {
        let cells = table.rows.iter().filter_map(|row| row.get(*index));
        cells.into_iter().all(|(short, _, changed)| short == NULL_TEXT && !changed)
    };
    let (empty, filled): (Vec<usize>, Vec<usize>) = (0..table.columns.len()).partition(is_empty);
    let lines = filled.into_iter().map(|index| {
        let cells: Vec<_> =
            table.rows.iter().filter_map(|row| row.get(index)).map(draw_cell).collect();
        view! { <tr>{heading(table.columns[index], "row")}{cells}</tr> }
    });
    let lines: Vec<_> = lines.collect();
    let empty: Vec<_> = empty.into_iter().map(|index| table.columns[index]).collect();
    let rest = (!empty.is_empty()).then(|| {
        let n_columns = (table.rows.len() + 1).to_string();
        view! { <tr><td class="empty" colspan=n_columns>"empty: " {empty.join(", ")}</td></tr> }
    });
    view! { <tbody class="on-its-side">{lines}{rest}</tbody> }.into_any()
}

fn draw_cell((short, full, changed): &(String, String, bool)) -> AnyView {
    let tooltip = (short != full).then(|| full.clone());
    let note = changed.then(|| view! { <span class="sr-only">"changed: "</span> });
    view! { <td class:changed=*changed title=tooltip>{note}<span>{short.clone()}</span></td> }
        .into_any()
}
