//! Turns a part of the log into the rows of a sequence diagram, in plain Rust.
//!
//! [`trips`] collects the messages and how far each has come. [`arrows`] and [`notes`] make rows of
//! the trips and of the other events, [`merge`] joins repeats, and [`summary`] finds the runs that
//! can shrink. A row has only typed fields. [`labels`] words it, and
//! [`crate::diagram::layout::grid`] places it.
//!
//! Invariant: rows are in log order, and fixed rules decide what each shows. Nothing here guesses
//! which event caused another.

use std::ops::Range;

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{MessageId, TraceEvent, TraceKind, Verb};

use crate::playback::{CHECKPOINT_EVERY, Consequence, Playback, Snapshot, Tone};

mod arrows;
mod durations;
pub mod labels;
mod merge;
mod notes;
mod skips;
pub(crate) mod summary;
mod trips;

pub use crate::playback::trip::Loss;

/// How many events a diagram has rows for, until the reader scrolls to the first.
const WINDOW: usize = 256;
/// How far back it reaches for the start of a fault or a doubt that still lasts.
const WINDOW_MAX: usize = 2_000;

/// One line of the diagram.
#[derive(Clone, Debug)]
pub struct Row<'a> {
    /// The index of the event that gives the row its place.
    pub index: usize,
    /// The index of the event with which the row first appears. It never changes.
    pub born: usize,
    /// Every event that the row stands for.
    pub events: Vec<usize>,
    /// Whether it shows a change of state, a rejection or a fault, and not just routine traffic.
    pub is_news: bool,
    pub tone: Tone,
    /// How many identical rows were merged into this one.
    pub n_times: usize,
    /// How long the response, or the bar that ends in this row, has lasted, if that is worth saying.
    pub took_ms: Option<u64>,
    /// The held time that was skipped to reach this expiry or renewal.
    pub skipped_ms: Option<u64>,
    /// Whether a participant's in-doubt bar begins in this row.
    pub begins_doubt: bool,
    pub content: Content<'a>,
}

#[derive(Clone, Debug)]
pub enum Content<'a> {
    Arrow(Arrow<'a>),
    /// A note on the lifelines of these nodes.
    Note(Vec<NodeId>, Note<'a>),
    /// This many milliseconds passed without a row.
    Gap(u64),
    /// This many milliseconds of held time were skipped.
    Skip(u64),
    /// A user's own words: a step's title, or else a note.
    Remark {
        text: String,
        is_title: bool,
    },
}

/// A message, or the same message to or from several members of a quorum.
#[derive(Clone, Debug)]
pub struct Arrow<'a> {
    pub part: Part,
    pub call: Call<'a>,
    /// Never empty.
    pub legs: Vec<Leg<'a>>,
    /// The index of the row that shows the departure of this late message.
    pub departure: Option<usize>,
}

/// The part of a call that an arrow draws.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// A message that is held, or that will arrive late.
    Departure,
    /// A message, and its response if that is routine.
    Request,
    /// The response to a client's request, or the rejection of any message.
    Response,
}

/// A request or a message between objects.
#[derive(Clone, Copy, Debug)]
pub struct Call<'a> {
    pub id: &'a MessageId,
    pub operation: &'a Verb,
    /// The event that sent it or, if its client logs nothing, the first event that it caused.
    pub sent: &'a TraceEvent,
    /// The event that sent a routine response, or with which a client received any response.
    pub response: Option<&'a TraceEvent>,
    /// The rejection that this message reports to its recipient.
    pub reports: Option<&'a TraceEvent>,
    /// Whether the network made this copy.
    pub is_duplicate: bool,
    /// Whether the network has held this copy, so that no client waits for its response.
    pub is_abandoned: bool,
    /// Whether a client asks for a transfer that it or another client has already asked for.
    pub is_retry: bool,
    /// The version of the key afterward, where writes compare versions.
    pub version: Option<u64>,
}

/// One sender and one recipient, in the direction of the arrow.
#[derive(Clone, Debug)]
pub struct Leg<'a> {
    pub from: NodeId,
    pub to: NodeId,
    pub end: End,
    /// What the object did with the request.
    pub result: Option<&'a TraceEvent>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    Arrived,
    InTransit,
    /// Held for manual delivery, with this number in its sender's outbox.
    Held(u64),
    /// The message left, and a later row shows how it ended.
    Late,
    Lost(Loss),
}

/// What a note says.
#[derive(Clone, Debug, PartialEq)]
pub enum Note<'a> {
    Event(&'a TraceEvent),
    /// The new high-water mark, and the key whose write has raised it.
    FenceRises(u64, Option<&'a str>),
    /// A lock ended without an event. Has its holder.
    Expiry(&'a str),
    /// The object is cut off from this sender, or from every node.
    Partition(Option<&'a str>),
    Healed,
    Damage(Consequence),
}

impl<'a> Row<'a> {
    fn new(index: usize, is_news: bool, tone: Tone, content: Content<'a>) -> Self {
        Self {
            index,
            born: index,
            events: vec![index],
            is_news,
            tone,
            n_times: 1,
            took_ms: None,
            skipped_ms: None,
            begins_doubt: false,
            content,
        }
    }

    pub fn arrow(&self) -> Option<&Arrow<'a>> {
        if let Content::Arrow(arrow) = &self.content { Some(arrow) } else { None }
    }

    /// The nodes that the row touches.
    pub fn nodes(&self) -> Vec<&NodeId> {
        match &self.content {
            Content::Arrow(arrow) => {
                arrow.legs.iter().flat_map(|leg| [&leg.from, &leg.to]).collect()
            }
            Content::Note(nodes, _) => nodes.iter().collect(),
            Content::Gap(_) | Content::Skip(_) | Content::Remark { .. } => Vec::new(),
        }
    }

    /// The client that the row is about.
    pub(crate) fn client(&self) -> Option<&NodeId> {
        self.nodes().into_iter().find(|node| node.is_client())
    }

    /// Whether it shows an expiry or damage, which no event describes.
    pub(crate) fn is_inferred(&self) -> bool {
        matches!(self.content, Content::Note(_, Note::Expiry(_) | Note::Damage(_)))
    }

    /// The event that the row notes.
    pub(crate) fn noted(&self) -> Option<&'a TraceEvent> {
        if let Content::Note(_, Note::Event(event)) = self.content { Some(event) } else { None }
    }

    pub(crate) fn has_any(&self, events: &[usize]) -> bool {
        events.iter().any(|index| self.events.contains(index))
    }

    /// Whether this is a participant's INQUIRE, or the response to one.
    pub(crate) fn is_inquiry(&self) -> bool {
        self.arrow()
            .is_some_and(|arrow| matches!(arrow.call.operation, Verb::Inquire | Verb::Status))
    }

    /// Whether this is the PREPARE to which a participant voted yes.
    fn is_accepted_prepare(&self) -> bool {
        let request = self.arrow().filter(|arrow| arrow.part == Part::Request);
        let result = request.and_then(|arrow| arrow.legs[0].result);
        result.is_some_and(|result| matches!(result.kind, TraceKind::Prepared { .. }))
    }

    /// Whether this is a stale holder's write, which was applied but did no damage by itself.
    fn is_stale_write(&self) -> bool {
        let is_write =
            |it: &Arrow<'_>| it.part == Part::Request && it.call.operation == Verb::Write;
        self.tone == Tone::Warning && self.arrow().is_some_and(is_write)
    }

    /// Whether the row shows what had already happened when its event revealed it.
    pub(crate) fn precedes_its_event(&self, log: &Playback) -> bool {
        order_within_event(log, self) == 0
    }

    /// The number of the held message that the row shows.
    pub fn held(&self) -> Option<u64> {
        if let End::Held(number) = self.arrow()?.legs[0].end { Some(number) } else { None }
    }
}

impl Arrow<'_> {
    /// Identifies the messages that an object sent together, such as the PREPAREs of one transfer.
    pub(crate) fn broadcast(&self) -> Option<(&NodeId, &Verb, u64)> {
        let Call { sent, operation, is_duplicate, .. } = self.call;
        let is_request = matches!(sent.kind, TraceKind::MessageSent { reply_to: None, .. });
        let is_on_time = self.part == Part::Request && self.departure.is_none() && !is_duplicate;
        (is_request && is_on_time && !is_quorum_member(&sent.node))
            .then_some((&sent.node, operation, sent.at_ms))
    }
}

/// Whether the node is one of several that stand in for one service.
pub(crate) fn is_quorum_member(node: &NodeId) -> bool {
    matches!(node.object_kind(), Some(ObjectKind::Server | ObjectKind::Acceptor))
}

/// The rows for the events from `start` up to `snapshot`, and for any earlier message that was still
/// on its way at `start`.
pub fn rows<'a>(log: &'a Playback, snapshot: &Snapshot, start: usize) -> Vec<Row<'a>> {
    let events: Range<usize> = start..snapshot.cursor.min(log.len());
    let trips = trips::collect(log, events.clone());
    let mut rows = notes::rows(log, snapshot, events, &trips);
    rows.extend(arrows::rows(log, snapshot, &trips, &rows));
    rows.sort_by_key(|row| (row.index, order_within_event(log, row)));
    durations::add(log, snapshot, &mut rows);
    let mut rows = merge::merged(log, snapshot, rows);
    for row in rows.iter_mut().filter(|row| row.is_accepted_prepare()) {
        let is_hidden = row.arrow().is_some_and(|it| snapshot.emphasis.masks(&it.legs[0].to));
        row.begins_doubt =
            !is_hidden && row.events.iter().any(|index| log.intervals().doubt_begins_at(*index));
    }
    if let Some(viewer) = &snapshot.emphasis.seen_by {
        rows.retain(|row| row.nodes().contains(&viewer));
    }
    rows
}

/// Whether any of those rows is [inferred](Row::is_inferred). This costs a third of making them.
pub(crate) fn has_inferred_row(log: &Playback, snapshot: &Snapshot, start: usize) -> bool {
    notes::rows(log, snapshot, start..snapshot.cursor.min(log.len()), &[])
        .iter()
        .any(Row::is_inferred)
}

/// The rows that a diagram has if it is `depth` times deeper than by default, and whether its scenario
/// has earlier events.
pub(crate) fn drawn<'a>(
    log: &'a Playback,
    snapshot: &Snapshot,
    depth: usize,
) -> (Vec<Row<'a>>, bool) {
    let start = window_start(log, snapshot, depth);
    let mut rows = rows(log, snapshot, start);
    // A lesson's setup can involve nodes that its scenario leaves out.
    rows.retain(|row| row.nodes().into_iter().all(|node| snapshot.shows(node)));
    (rows, start > snapshot.emphasis.scenario_start)
}

/// An expiry or a partition has happened before the event that reveals it, unless that event moves the
/// clock. An arrow comes before the notes of the event that it caused.
fn order_within_event(log: &Playback, row: &Row<'_>) -> u8 {
    let kind = &log.at(row.index).kind;
    let moves_clock = matches!(kind, TraceKind::ClockSet { .. }) || kind.is_time_marker();
    match row.content {
        Content::Note(_, Note::Expiry(_)) if !moves_clock => 0,
        Content::Note(_, Note::Partition(_)) => 0,
        Content::Arrow(_) => 1,
        _ => 2,
    }
}

/// Where a diagram's rows start, if it is `depth` times deeper than by default. A search of the whole
/// log would make each frame cost more as the log grows.
pub fn window_start(log: &Playback, snapshot: &Snapshot, depth: usize) -> usize {
    let recent = snapshot.cursor.saturating_sub(WINDOW * depth);
    // Inquiries must not push the fault that they are waiting on out of the picture.
    let intervals = log.intervals().before(snapshot.cursor).iter();
    let trouble = intervals.filter(|it| it.tenure().is_none() && it.is_open_at(snapshot.cursor));
    let reach = snapshot.cursor.saturating_sub(WINDOW_MAX);
    let starts =
        trouble.filter(|it| it.start >= reach).map(|it| it.start.saturating_sub(CHECKPOINT_EVERY));
    let start = starts.fold(recent, usize::min);
    (start - start % CHECKPOINT_EVERY).max(snapshot.emphasis.scenario_start).min(snapshot.cursor)
}

/// The depth at which a diagram has the event at `index`.
pub(crate) fn depth_of(snapshot: &Snapshot, index: usize) -> usize {
    snapshot.cursor.saturating_sub(index).div_ceil(WINDOW)
}

#[cfg(test)]
mod tests;
