//! Turns a schedule into the rows of a sequence diagram, which has a column for each node.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use super::format::{Event, Kind, Schedule};

/// How far a message gets in its row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub(super) enum Fate {
    Pending,
    Arrived,
    Lost,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    Arrow { from: usize, to: usize, fate: Fate },
    Note { column: usize },
}

pub(super) struct Row {
    /// One event, or a message together with an outcome that follows it directly.
    pub(super) events: RangeInclusive<usize>,
    pub(super) shape: Shape,
    /// For an arrow, the kind of its message.
    pub(super) kind: Kind,
    pub(super) label: String,
    /// The columns of the nodes that are crashed or paused.
    pub(super) stopped: BTreeSet<usize>,
}

pub(super) fn rows(schedule: &Schedule) -> Vec<Row> {
    let nodes = schedule.nodes();
    let column = |name: &str| nodes.iter().position(|node| *node == name).unwrap_or(0);
    let arrow = |send: &Event, fate| {
        let to = column(send.to.as_deref().unwrap_or_default());
        Shape::Arrow { from: column(&send.node), to, fate }
    };
    let (mut rows, mut stopped) = (Vec::<Row>::new(), BTreeSet::new());
    for (index, event) in schedule.events.iter().enumerate() {
        let own = column(&event.node);
        match event.kind {
            Kind::Crash | Kind::Pause => _ = stopped.insert(own),
            Kind::Restart | Kind::Resume => _ = stopped.remove(&own),
            _ => {}
        }
        let mut row = Row {
            events: index..=index,
            shape: Shape::Note { column: own },
            kind: event.kind,
            label: event.label.clone(),
            stopped: stopped.clone(),
        };
        match event.kind {
            Kind::Request | Kind::Response => row.shape = arrow(event, Fate::Pending),
            Kind::Deliver | Kind::Drop if let Some(send) = schedule.send_before(index) => {
                let is_direct = std::ptr::eq(send, &schedule.events[index - 1]);
                let (fate, suffix) = match event.kind {
                    Kind::Drop => (Fate::Lost, " is lost"),
                    _ => (Fate::Arrived, if is_direct { "" } else { " arrives" }),
                };
                if is_direct {
                    rows.pop();
                    row.events = index - 1..=index;
                }
                (row.shape, row.kind) = (arrow(send, fate), send.kind);
                row.label = format!("{}{suffix}", send.label);
            }
            // The invariant's name alone would state the opposite.
            Kind::Violation => row.label = format!("Violated: {}", event.label),
            _ => {}
        }
        rows.push(row);
    }
    rows
}

/// The CSS class that colors an event.
pub(super) fn tone(kind: Kind) -> &'static str {
    match kind {
        Kind::Violation => "bad",
        Kind::Commit => "good",
        Kind::Drop | Kind::Pause | Kind::Fault | Kind::Crash => "fault",
        _ => "plain",
    }
}

/// The time from the schedule's start to the event at `index`.
pub(super) fn elapsed(schedule: &Schedule, index: usize) -> String {
    let ms = schedule.events[index].at_ms.saturating_sub(schedule.events[0].at_ms);
    let minutes = ms / 60_000;
    match minutes / 60 {
        0..2 => format!("{:.3} s", ms as f64 / 1000.0),
        hours @ 2..48 => format!("{hours} h {} min", minutes % 60),
        hours => format!("{} days {} h", hours / 24, hours % 24),
    }
}
