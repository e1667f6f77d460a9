//! A database's labels and card in the diagram.

use protocol::database::Database;
use protocol::trace::TraceKind;
use sql::{ChangeKind, Datum, Row, RowChange, Table};

use crate::kinds::Place::{self, Note, Request, Response};
use crate::kinds::card::{Card, Moment};
use crate::playback::{Names, Object, Snapshot, State, Tone};
use crate::wording::stores::{
    VALUES_MAX, error_name, in_row, is_granted, only_row, outcome, pairs, progress,
};
use crate::wording::{count, round_span};

/// A card lists the rows of a table that has at most this many, and otherwise counts them.
const LISTED_ROWS_MAX: usize = 2;

pub(in crate::kinds) fn label(place: Place, event: &TraceKind, _: &Names) -> Option<String> {
    use TraceKind::*;
    Some(match (place, event) {
        (Request, StatementExecuted { statement, result, writes, .. }) => match &writes[..] {
            [row @ RowChange { change: ChangeKind::Update, values, .. }]
                if (1..=VALUES_MAX).contains(&values.len()) =>
            {
                let values = pairs(values.iter().map(|(column, value)| (column, value)));
                format!(": {values}{}", in_row(row))
            }
            _ if statement.table.is_none() => {
                if is_granted(result) { ": granted" } else { ": busy" }.to_owned()
            }
            _ => format!(
                ": {}",
                only_row(statement, result).unwrap_or_else(|| outcome(statement, result))
            ),
        },
        (Request, StatementBlocked { blocker, .. }) => format!(": waits for {}", blocker.client),
        (Request, StatementStalled { n_rows, .. }) => format!(": stalls {}", progress(*n_rows)),
        (Response, StatementFailed { error, .. }) => format!("error: {}", error_name(error)),
        (Note, TransactionRolledBack { connection, .. }) => {
            format!("{}'s transaction rolls back", connection.client)
        }
        _ => return None,
    })
}

pub(in crate::kinds) fn card(object: &Object, moment: Moment<'_>) -> Card {
    contents(object, moment.snapshot, moment.now_ms)
}

/// The open transactions and who waits for whom, and then the committed rows.
pub(super) fn contents(object: &Object, snapshot: &Snapshot, now_ms: u64) -> Card {
    let (emphasis, now_ms) = (&snapshot.emphasis, snapshot.clocks.time_ms(&object.node, now_ms));
    let Some(database) = object.record_of::<Database>() else {
        return Card::new("no tables", Tone::Plain);
    };
    // The code reviews share one database, and each has its own tables.
    let is_shown = |table: &Table| match &object.state {
        State::Database(own) if emphasis.has_stand_ins => {
            own.has_used(&table.name, emphasis.scenario_start)
        }
        _ => true,
    };
    let tables =
        Vec::from_iter(database.schema.tables.iter().enumerate().filter(|it| is_shown(it.1)));
    let rows_of =
        |table: usize| Vec::from_iter(database.rows.iter().filter(|row| row.id.table == table));
    let open = Vec::from_iter(database.transactions.iter().filter(|it| it.failure.is_none()));
    let mut card = match open.iter().filter(|it| !it.is_implicit).count() {
        0 => {
            Card::new(count(tables.iter().map(|it| rows_of(it.0).len()).sum(), "row"), Tone::Plain)
        }
        n_open => Card::new(count(n_open, "transaction"), Tone::Held),
    };
    for (waiter, blocker) in open.iter().filter_map(|it| Some((&it.connection, it.blocker()?))) {
        card.add(format!("{} waits for {}", waiter.client, blocker.client), Tone::Warning);
    }
    for (position, table) in tables {
        let rows = rows_of(position);
        let summary = format!("{}: {}", table.name, count(rows.len(), "row"));
        let has_values = table.columns.len() > table.primary_key.len();
        if !has_values || !(1..=LISTED_ROWS_MAX).contains(&rows.len()) {
            card.add(summary, Tone::Plain);
            continue;
        }
        for Row { values, .. } in &rows {
            let values = values.iter().map(|value| value_text(value, now_ms));
            let cells = table.columns.iter().map(|column| &column.name).zip(values);
            let (key, rest): (Vec<_>, Vec<_>) =
                cells.partition(|it| table.primary_key.contains(it.0));
            let text = |cells: &[(_, String)]| {
                Vec::from_iter(cells.iter().map(|it| it.1.as_str())).join(", ")
            };
            let name =
                if rows.len() > 1 && !key.is_empty() { text(&key) } else { table.name.clone() };
            let short = format!("{name}: {}", text(&rest));
            card.add_either(format!("{name}: {}", pairs(rest.into_iter())), short, Tone::Plain);
        }
    }
    card
}

/// A timestamp is relative to the database's clock: `now() + 30 s`.
fn value_text(value: &Datum, now_ms: u64) -> String {
    let Datum::Time { at_ms } = value else { return value.to_string() };
    match at_ms - now_ms.cast_signed() {
        0 => "now()".to_owned(),
        ms => format!("now() {} {}", if ms > 0 { '+' } else { '-' }, round_span(ms.unsigned_abs())),
    }
}
