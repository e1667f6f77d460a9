//! Places the rows of a sequence diagram in a frame: names at the top, and one slot for each row
//! below them. A row with buttons has two, and a user's title or note has one for each line.
//!
//! Invariant: the visible rows are consecutive. Text never shrinks to fit: calls shrink to a summary,
//! older rows scroll off the top, and columns are shared. A label has its own slot, so nothing is
//! routed and no position is searched for.

use std::ops::Range;

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::MessageId;

use super::columns::{self, Column};
pub use super::metrics::Metrics;
use super::shape::{Group, Rect};
use crate::diagram::sequence::{self, Part, Row, labels};
use crate::playback::{Badge, Names, Playback, Snapshot};

mod arrows;
mod bars;
mod ground;
mod held;
pub mod cards;
mod printed;
mod remarks;
mod rows;
mod slots;
mod stale_read;
mod text;

pub use held::Held;

use slots::Slot;

/// The width of `200 · 144 ms ›`.
const STATUS_WIDTH: f64 = 92.0;
/// The space between a label and the frame.
const MARGIN: f64 = 4.0;
/// The distance between a lifeline and the wall that cuts it off.
const WALL_DISTANCE: f64 = 16.0;
/// The most slots that a frame grows to.
const GROWN_SLOTS_MAX: usize = 24;
/// The most rows in a diagram of a whole run.
pub(crate) const WHOLE_ROWS_MAX: usize = 200;
/// How many times a diagram of a whole run reaches further back for them.
pub(crate) const WHOLE_EXTENSIONS: usize = 15;

/// A diagram's frame, and what the reader has asked to see in it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct View {
    pub width: f64,
    pub height: f64,
    /// Whether the height is only a minimum, as on a page that scrolls.
    pub can_grow: bool,
    /// Whether held messages have buttons.
    pub has_controls: bool,
    pub hosting: Option<Hosting>,
    pub reading: Reading,
}

/// Where a lab's nodes run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hosting {
    /// Whether the simulator stands in for the Durable Objects.
    pub is_simulated: bool,
    /// Whether this page runs the clients.
    pub has_own_clients: bool,
}

/// The reader's place in the history. By default, the latest rows are visible. Rows are identified by
/// the indexes of their events.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Reading {
    /// How many slots the reader has scrolled back.
    pub n_back: usize,
    /// How often the reader has reached the first row that a long log had so far.
    pub n_extensions: usize,
    /// The diagram scrolls further back if that is needed to show the first of these.
    pub revealed: Vec<usize>,
    /// These never shrink.
    pub opened: Vec<usize>,
    pub marked: Vec<usize>,
}

/// Everything that the clock does not change.
#[derive(Clone, Debug, PartialEq)]
pub struct Grid {
    pub view: View,
    pub metrics: Metrics,
    pub names: Names,
    pub columns: Vec<Column>,
    /// The number of visible slots, and the first of them.
    pub n_slots: usize,
    pub first_slot: usize,
    /// The first visible slot until the reader scrolls back.
    pub resting_slot: usize,
    /// Where the rows end and the cards begin.
    pub floor: f64,
    /// The empty height above the rows, which puts a short run next to the cards.
    pub blank: f64,
    /// Whether the log has events before the first row.
    pub is_cut: bool,
    /// The coordinators that the visible rows are about, latest first.
    pub transfers: Vec<NodeId>,
    pub ground: Vec<Group>,
    pub bars: Vec<Bar>,
    /// The lines that join rows: brackets, late messages on their way, and a stale read with its use.
    pub links: Group,
    /// One for each slot that has rows.
    pub entries: Vec<Entry>,
    /// Only a diagram of a whole run draws its cards. On a screen they are HTML.
    pub printed_cards: Vec<Group>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Bar {
    /// The index of the event that began it, and its number among the bars of that event.
    pub key: (usize, usize),
    pub group: Group,
    /// The node and the area of a lock's bar that reaches its card.
    pub open_lock: Option<(NodeId, Rect)>,
}

/// Identifies a row for as long as it exists: the event at which it appeared, and its place there.
pub type Key = (usize, usize);

/// A slot as it is drawn and as it is listed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Entry {
    pub key: Key,
    pub slot: usize,
    /// The slot after its last.
    pub end_slot: usize,
    /// The events of its rows.
    pub events: Vec<usize>,
    /// The label with the names of its nodes.
    pub text: String,
    pub request: Option<MessageId>,
    /// Whether it only shows that request leaving, so that its result belongs to a later row.
    pub is_departure: bool,
    /// Set if the row has buttons.
    pub held: Option<Held>,
    pub is_in_step: bool,
    pub is_summary: bool,
    pub is_marked: bool,
    /// The shapes, relative to the top of the row. `None` while the row is scrolled out of view.
    pub group: Option<Group>,
    /// Where its arrow starts and ends.
    pub travel: Option<(f64, f64)>,
}

/// A row and its slot.
struct Placed<'a, 'b> {
    row: &'b Row<'a>,
    slot: usize,
}

impl Grid {
    /// The diagram of `log` at `snapshot`.
    pub fn new(log: &Playback, snapshot: &Snapshot, view: View) -> Self {
        let (mut grid, all, mut slots) =
            Self::begin(log, snapshot, view, remarks::FRAMED_LINES_MAX);
        let story = slots::story_start(log, snapshot);
        let mut latest = log.latest_step_start(all.last().map_or(0, |last| last.index + 1));
        // A takeaway's subject is several steps.
        latest = latest.min(snapshot.emphasis.step_start.unwrap_or(latest));
        if grid.view.can_grow
            && let Some(causes) = slots::causes_start(log, snapshot, &all)
        {
            latest = latest.min(causes);
            let n_needed = slots::count(&slots) - slots::n_before(&slots, &all, causes.max(story));
            let needed = grid.metrics.height_of(n_needed.min(GROWN_SLOTS_MAX));
            grid.view.height = grid.view.height.max(needed);
        }
        let height = grid.view.height;
        (grid.floor, grid.n_slots) = (height, grid.metrics.n_slots(height));
        slots::shrink(&grid, snapshot, &all, [story, latest.max(story)], &mut slots);
        slots::shrink_votes(&grid, snapshot, &all, &mut slots);
        let n_setup = slots::n_before(&slots, &all, story);
        let n_all = slots::count(&slots);
        // A held message's buttons keep their size when a row is added.
        if !all.iter().any(|row| held::has_buttons(&grid, row)) {
            grid.metrics.spread(height, grid.n_slots.min(n_all - n_setup));
            grid.n_slots = grid.metrics.n_slots(height);
        }
        grid.resting_slot = n_all.saturating_sub(grid.n_slots).max(n_setup);
        let Reading { n_back, revealed, .. } = &grid.view.reading;
        let scrolled = grid.resting_slot.saturating_sub(*n_back);
        let is_revealed =
            |slot: &Slot| all[slot.rows.clone()].iter().any(|it| it.has_any(revealed));
        let revealed = slots.iter().position(is_revealed).map(|it| slots::count(&slots[..it]));
        grid.first_slot = revealed.map_or(scrolled, |slot| slot.min(scrolled));
        grid.blank =
            (grid.first_slot + grid.n_slots).saturating_sub(n_all) as f64 * grid.metrics.pitch;
        grid.finish(log, snapshot, &all, &slots)
    }

    /// A diagram that is as high as its rows need, for paper and images. Nothing in it shrinks.
    pub fn whole(log: &Playback, snapshot: &Snapshot, width: f64) -> Self {
        let reading = Reading { n_extensions: WHOLE_EXTENSIONS, ..Reading::default() };
        let (mut grid, all, mut slots) = Self::begin(
            log,
            snapshot,
            View { width, reading, ..View::default() },
            remarks::WHOLE_LINES_MAX,
        );
        grid.is_cut |= slots.len() > WHOLE_ROWS_MAX;
        slots.drain(..slots.len().saturating_sub(WHOLE_ROWS_MAX));
        if grid.is_cut {
            let text = format!("Only the last {} rows are shown", slots.len());
            let group = Some(rows::across(&grid, &text));
            grid.entries.push(Entry {
                key: (0, usize::MAX),
                end_slot: 1,
                text,
                group,
                ..Entry::default()
            });
        }
        grid.n_slots = (grid.entries.len() + slots::count(&slots)).max(2);
        grid.floor = grid.metrics.height_of(grid.n_slots);
        let mut grid = grid.finish(log, snapshot, &all, &slots);
        let (cards, height) = printed::draw(&grid, snapshot);
        (grid.printed_cards, grid.view.height) = (cards, grid.floor + height);
        grid
    }

    /// An empty grid, its rows and their slots. It has the columns of all rows, so that the slots
    /// don't depend on where the reader has scrolled to.
    fn begin<'a>(
        log: &'a Playback,
        snapshot: &Snapshot,
        view: View,
        n_lines_max: usize,
    ) -> (Self, Vec<Row<'a>>, Vec<Slot>) {
        let Reading { n_extensions, marked, .. } = &view.reading;
        let depths = marked.iter().map(|index| sequence::depth_of(snapshot, *index));
        let depth = depths.fold(1, usize::max).min(WHOLE_EXTENSIONS + 1) + n_extensions;
        let (all, is_cut) = sequence::drawn(log, snapshot, depth);
        let mut grid = Self {
            metrics: Metrics::of(view.width),
            view,
            names: snapshot.emphasis.names.clone(),
            columns: Vec::new(),
            n_slots: 0,
            first_slot: 0,
            resting_slot: 0,
            floor: 0.0,
            blank: 0.0,
            is_cut,
            transfers: Vec::new(),
            ground: Vec::new(),
            bars: Vec::new(),
            links: Group::default(),
            entries: Vec::new(),
            printed_cards: Vec::new(),
        };
        grid.arrange(snapshot, &all.iter().collect::<Vec<_>>(), Vec::new());
        let slots = slots::assign(&grid, &all, snapshot, n_lines_max);
        (grid, all, slots)
    }

    /// Gives the nodes of `rows` their columns, and the `others` too.
    fn arrange<'a>(&mut self, snapshot: &Snapshot, rows: &[&'a Row<'_>], others: Vec<&'a NodeId>) {
        let mut drawn: Vec<_> = rows.iter().flat_map(|row| row.nodes()).chain(others).collect();
        drawn.sort_unstable();
        drawn.dedup();
        self.columns = columns::arrange(snapshot, &drawn, self.metrics, self.view.width);
        let told = rows.iter().rev().filter(|row| !row.is_inquiry()).flat_map(|row| row.nodes());
        let coordinators = told.filter(|node| node.object_kind() == Some(ObjectKind::Transaction));
        self.transfers = coordinators.cloned().collect();
        self.transfers.dedup();
    }

    /// Draws the visible slots.
    fn finish(
        mut self,
        log: &Playback,
        snapshot: &Snapshot,
        all: &[Row<'_>],
        slots: &[Slot],
    ) -> Self {
        let (mut placed, mut drawn, mut clients) = (Vec::new(), Vec::new(), Vec::new());
        let mut slot = self.end_slot();
        for own in slots {
            let rows = &all[own.rows.clone()];
            placed.extend(rows.iter().map(|row| Placed { row, slot }));
            match own.summary {
                _ if !self.is_visible(slot) => {}
                Some(_) => clients.extend(rows[0].client()),
                None => drawn.extend(rows),
            }
            slot += own.span;
        }
        self.arrange(snapshot, &drawn, clients);
        for slot in slots {
            self.entries.push(self.entry(snapshot, all, slot));
        }
        self.ground = ground::draw(&self);
        self.bars = bars::draw(&self, log, snapshot, &placed);
        self.links = arrows::links(&self, &placed);
        self.links.shapes.extend(stale_read::draw(&self, log, snapshot, &placed));
        self
    }

    /// The entry of the next slot.
    fn entry(&self, snapshot: &Snapshot, all: &[Row<'_>], slot: &Slot) -> Entry {
        let Range { start, end } = slot.rows;
        let (own, row, is_summary) = (&all[start..end], &all[start], slot.summary.is_some());
        let label = slot.summary.clone().unwrap_or_else(|| labels::label(all, start, snapshot));
        let change = (!is_summary && own.len() > 1).then(|| labels::label(all, end - 1, snapshot));
        let text = match is_summary {
            true => label.clone(),
            false => labels::with_names(row, &label, &self.names),
        };
        let earlier = all[..start].iter().rev().take(KEY_LOOKBACK);
        let mut entry = Entry {
            key: (row.born, earlier.filter(|it| it.born == row.born).count()),
            slot: self.end_slot(),
            end_slot: self.end_slot() + slot.span,
            events: own.iter().flat_map(|row| &row.events).copied().collect(),
            text: rows::joined(&text, change.as_deref()),
            request: row.arrow().filter(|_| !is_summary).map(|arrow| arrow.call.id.clone()),
            is_departure: row.arrow().is_some_and(|arrow| arrow.part == Part::Departure),
            is_in_step: snapshot.emphasis.step_start.is_some_and(|start| row.index >= start),
            is_summary,
            is_marked: own.iter().any(|row| row.has_any(&self.view.reading.marked)),
            ..Entry::default()
        };
        if self.shows(&entry) || held::has_buttons(self, row) {
            rows::draw(self, row, &label, change.as_deref(), &mut entry);
        }
        // A client's letter marks where its turn begins.
        let previous =
            || all[..start].iter().rfind(|it| it.arrow().is_some() && it.client().is_some());
        let begins_turn = || {
            snapshot.clients.len() > 1
                && row.arrow().is_some_and(|it| it.part != Part::Response && it.departure.is_none())
                && (entry.slot == self.first_slot
                    || previous().and_then(Row::client) != row.client())
        };
        if let Some(group) = entry.group.as_mut().filter(|_| !is_summary && begins_turn()) {
            arrows::sign(self, row, group);
        }
        entry
    }

    /// The top of a slot, which may be outside the visible ones.
    pub fn y_of(&self, slot: usize) -> f64 {
        self.metrics.head + self.blank + (slot as f64 - self.first_slot as f64) * self.metrics.pitch
    }

    /// Whether the right edge of a row is free for its request's status and time.
    pub fn has_room_for_status(&self, entry: &Entry) -> bool {
        let edge = self.view.width - STATUS_WIDTH..self.view.width;
        self.columns.last().is_some_and(|last| last.x + 10.0 <= edge.start && !last.is_shared())
            && entry.held.is_none()
            && entry.group.as_ref().is_some_and(|it| !it.has_text_in(edge))
    }

    pub fn visible(&self) -> &[Entry] {
        let rest = &self.entries[self.above().len()..];
        &rest[..rest.partition_point(|entry| self.shows(entry))]
    }

    /// The entries that have scrolled off the top.
    pub fn above(&self) -> &[Entry] {
        &self.entries[..self.entries.partition_point(|entry| entry.slot < self.first_slot)]
    }

    /// How many slots the diagram is scrolled back.
    pub fn n_back(&self) -> usize {
        self.resting_slot - self.first_slot
    }

    /// Whether a band separates the open step's rows from earlier ones.
    pub fn has_band(&self) -> bool {
        let mut rows = self.visible().iter();
        rows.next().is_some_and(|first| !first.is_in_step) && rows.any(|entry| entry.is_in_step)
    }

    /// The slot after the last entry.
    fn end_slot(&self) -> usize {
        self.entries.last().map_or(0, |last| last.end_slot)
    }

    fn entry_at(&self, slot: usize) -> Option<&Entry> {
        self.entries.get(self.entries.partition_point(|entry| entry.end_slot <= slot))
    }

    fn shows(&self, entry: &Entry) -> bool {
        (entry.slot..entry.end_slot).all(|slot| self.is_visible(slot))
    }

    fn is_visible(&self, slot: usize) -> bool {
        (self.first_slot..self.first_slot + self.n_slots).contains(&slot)
    }

    /// The height `offset` below the top of a slot, or the edge beyond which that slot is.
    fn y_in(&self, slot: usize, offset: f64) -> f64 {
        match self.is_visible(slot) {
            true => self.y_of(slot) + offset,
            false if slot < self.first_slot => self.metrics.head,
            false => self.floor,
        }
    }

    fn badge_of(&self, row: &Row<'_>) -> Option<Badge> {
        self.names.badge(row.client()?.name())
    }

    fn column_of(&self, node: &NodeId) -> Option<&Column> {
        self.columns.iter().find(|column| column.nodes.contains(node))
    }

    /// The position of a node's lifeline.
    fn x_of(&self, node: &NodeId) -> f64 {
        self.columns.iter().find_map(|column| column.x_of(node)).unwrap_or(self.view.width / 2.0)
    }
}

/// Rows that appear with one event are near each other.
const KEY_LOOKBACK: usize = 16;

#[cfg(test)]
pub mod tests;
