//! The learner's own tables after the selected event, with the rows that the event changed.

use leptos::prelude::*;
use serde_json::Value;

use super::format::{Event, Schedule, Table};

/// The number of rows shown per table.
const ROWS_MAX: usize = 100;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Change {
    Unchanged,
    Added,
    Removed,
}

pub(super) fn storage(schedule: &Schedule, selected: usize) -> AnyView {
    let events = &schedule.events;
    let mut nodes = schedule.nodes();
    nodes.retain(|node| events.iter().any(|event| event.node == *node && event.tables.is_some()));
    if nodes.is_empty() {
        return view! { <p class="soft">"Nothing was stored in this schedule."</p> }.into_any();
    }
    let node_view = |node: &str| {
        let before = snapshot(&events[..selected], node);
        let after = snapshot(&events[..=selected], node);
        let dropped = before.iter().filter(|old| after.iter().all(|new| new.name != old.name));
        let tables = after.iter().chain(dropped).map(|table| {
            table_view(node, table, rows_of(before, &table.name), rows_of(after, &table.name))
        });
        let tables: Vec<_> = tables.collect();
        let empty = tables.is_empty().then(|| view! { <p class="soft">"Storage is empty."</p> });
        view! { <h3>{node.to_owned()}</h3> {empty} {tables} }
    };
    nodes.into_iter().map(node_view).collect_view().into_any()
}

/// The tables of `node` after `events`.
fn snapshot<'a>(events: &'a [Event], node: &str) -> &'a [Table] {
    let mut newest_first = events.iter().rev().filter(|event| event.node == node);
    newest_first.find_map(|event| event.tables.as_deref()).unwrap_or_default()
}

fn rows_of<'a>(tables: &'a [Table], name: &str) -> &'a [Vec<Value>] {
    tables.iter().find(|table| table.name == name).map_or(&[], |table| &table.rows)
}

/// Compares whole rows, because keys are unknown. An update is a removal and an addition.
pub(super) fn diff<'a, Row: PartialEq>(
    before: &'a [Row],
    after: &'a [Row],
) -> Vec<(Change, &'a Row)> {
    let mut unmatched: Vec<_> = before.iter().collect();
    let classify = |row: &'a Row| match unmatched.iter().position(|old| *old == row) {
        Some(index) => (Change::Unchanged, unmatched.remove(index)),
        None => (Change::Added, row),
    };
    let current: Vec<_> = after.iter().map(classify).collect();
    unmatched.into_iter().map(|row| (Change::Removed, row)).chain(current).collect()
}

fn table_view(node: &str, table: &Table, before: &[Vec<Value>], after: &[Vec<Value>]) -> AnyView {
    let name = &table.name;
    let caption = match after.len() {
        0 => format!("{name} (empty)"),
        1..=ROWS_MAX => name.clone(),
        count => format!("{name} (first {ROWS_MAX} of {count} rows)"),
    };
    let headers = table.columns.iter().map(|name| view! { <th scope="col">{name.clone()}</th> });
    let rows = if before.len().max(after.len()) <= ROWS_MAX {
        diff(before, after)
    } else {
        after.iter().take(ROWS_MAX).map(|row| (Change::Unchanged, row)).collect()
    };
    let rows = rows.into_iter().map(|(change, row)| {
        let change = match change {
            Change::Unchanged => "",
            Change::Added => "added",
            Change::Removed => "removed",
        };
        // Text keeps its quotes: storing "10" instead of 10 may be the bug.
        let cells = row.iter().map(|cell| view! { <td>{cell.to_string()}</td> }).collect_view();
        view! { <tr class=change>{cells}<td>{change}</td></tr> }
    });
    view! {
        <div class="table-scroll" tabindex="0" role="group" aria-label=format!("{node}: {name}")>
            <table class="rows mono">
                <caption>{caption}</caption>
                <thead>
                    <tr>
                        {headers.collect_view()}
                        <th scope="col"><span class="sr-only">"Change"</span></th>
                    </tr>
                </thead>
                <tbody>{rows.collect_view()}</tbody>
            </table>
        </div>
    }
    .into_any()
}
