//! Turns a schedule into the rows of a sequence diagram, which has a column for each node.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use super::format::{Event, Kind, Schedule};

/// How far a message gets in its row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub(super) enum Fate {
    /// It is still in flight when the schedule ends.
    Pending,
    /// It continues in a later row.
    Departed,
    Arrived,
    /// It completes the arrow of an earlier row.
    Landed,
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
    /// The sender's and recipient's columns of each message that is on its way from an earlier row.
    pub(super) in_flight: Vec<(usize, usize)>,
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
            in_flight: Vec::new(),
        };
        match event.kind {
            Kind::Request | Kind::Response => row.shape = arrow(event, Fate::Pending),
            Kind::Deliver | Kind::Drop if let Some(send) = schedule.send_before(index) => {
                let is_direct = std::ptr::eq(send, &schedule.events[index - 1]);
                let leg = if is_direct { None } else { connect(&mut rows, schedule, send) };
                row.in_flight.extend(leg);
                let (fate, suffix) = match event.kind {
                    Kind::Drop => (Fate::Lost, " is lost"),
                    _ if leg.is_some() => (Fate::Landed, " arrives"),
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

/// Continues the arrow of `send` through the later rows, and returns its columns. Returns `None` for a
/// duplicate, whose arrow has already ended.
fn connect(rows: &mut [Row], schedule: &Schedule, send: &Event) -> Option<(usize, usize)> {
    let is_send = |row: &Row| std::ptr::eq(&schedule.events[*row.events.start()], send);
    let (first, later) = rows.split_at_mut(rows.iter().rposition(is_send)? + 1);
    let Shape::Arrow { from, to, fate: fate @ Fate::Pending } = &mut first.last_mut()?.shape else {
        return None;
    };
    *fate = Fate::Departed;
    later.iter_mut().for_each(|row| row.in_flight.push((*from, *to)));
    Some((*from, *to))
}

/// The nodes that send requests and receive none, in the order of their columns.
pub(super) fn clients(schedule: &Schedule) -> Vec<&str> {
    let requests = || schedule.events.iter().filter(|event| event.kind == Kind::Request);
    let mut nodes = schedule.nodes();
    nodes.retain(|node| {
        requests().any(|it| it.node == *node) && requests().all(|it| it.to.as_deref() != Some(node))
    });
    nodes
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
