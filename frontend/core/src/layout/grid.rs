//! Places the rows of a sequence diagram in a frame: names at the top, cards at the bottom, and one
//! slot for each row between them.
//!
//! Invariant: a label has its own row, so nothing is routed and no position is searched for. Text never
//! shrinks to fit: rows fold, and columns are shared.

use protocol::ids::NodeId;
use protocol::trace::MessageId;

use super::columns::{self, Column};
use super::shape::{Group, Rect};
use crate::playback::{Playback, Snapshot, Tone};
use crate::sequence::{self, Content, Part, Rank, Row, fold, labels};
use crate::wording::round_span;

mod bars;
mod rows;

/// A narrower diagram has smaller text.
const COMPACT_WIDTH: f64 = 480.0;
const CARD_WIDTH_MAX: f64 = 184.0;
/// The distance between a lifeline and the wall that cuts it off.
const WALL_DISTANCE: f64 = 16.0;
/// The greatest height of a row, as a multiple of its text size.
const PITCH_MAX_EM: f64 = 3.0;

/// The sizes that a frame's rows and cards have, in pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Metrics {
    pub is_compact: bool,
    pub text: f64,
    /// The height of a row.
    pub pitch: f64,
    /// The height of the names above the rows.
    pub head: f64,
    pub card: f64,
    column_min: f64,
}

impl Metrics {
    fn of(width: f64, height: f64) -> Self {
        match width < COMPACT_WIDTH {
            true => Self {
                is_compact: true,
                text: 12.0,
                pitch: 24.0,
                head: 20.0,
                card: 76.0,
                column_min: 68.0,
            },
            false => {
                let pitch = (height / 17.0).floor().clamp(26.0, 34.0);
                Self {
                    is_compact: false,
                    text: 14.0,
                    pitch,
                    head: 24.0,
                    card: 86.0,
                    column_min: 96.0,
                }
            }
        }
    }

    /// Lets each row use up to `height`, if there are few.
    fn spread(&mut self, height: f64) {
        self.pitch = height.min(self.text * PITCH_MAX_EM).floor().max(self.pitch);
    }
}

/// A diagram's frame, and which part of its history the reader has asked for.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct View {
    pub width: f64,
    pub height: f64,
    /// Whether held messages have buttons.
    pub has_controls: bool,
    /// How often the reader has opened the fold. At 0, rows fold until the rest fit.
    pub n_opened: usize,
    /// The first visible slot, if the reader has scrolled. Otherwise the last slots are visible.
    pub first_slot: Option<usize>,
}

/// Everything but the cards, which change with the clock.
#[derive(Clone, Debug, PartialEq)]
pub struct Grid {
    pub view: View,
    pub metrics: Metrics,
    pub columns: Vec<Column>,
    /// The number of visible slots, and the first of them.
    pub n_slots: usize,
    pub first_slot: usize,
    /// The names, the lifelines and the open step's band.
    pub ground: Group,
    pub bars: Vec<Bar>,
    /// The lines that join rows: brackets, and late messages on their way.
    pub links: Group,
    pub entries: Vec<Entry>,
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

/// The key of the row that opens the folded rows.
pub const FOLD: Key = (usize::MAX, 0);

/// A row as it is drawn and as it is listed.
#[derive(Clone, Debug, PartialEq)]
pub struct Entry {
    pub key: Key,
    pub slot: usize,
    /// The label with the names of its nodes.
    pub text: String,
    pub request: Option<MessageId>,
    pub held: Option<Held>,
    pub is_in_step: bool,
    /// The shapes, relative to the top of the row. `None` while the row is scrolled out of view.
    pub group: Option<Group>,
    /// Where its arrow starts and ends.
    pub travel: Option<(f64, f64)>,
}

/// A held message, and the place of its buttons.
#[derive(Clone, Debug, PartialEq)]
pub struct Held {
    pub from: NodeId,
    pub number: u64,
    /// Whether the buttons are at the right edge, because the message is in the way at the left.
    pub is_at_right: bool,
    /// Whether only Deliver fits beside the message, so that the other buttons open on request.
    pub is_collapsed: bool,
}

/// A row and its slot.
struct Placed<'a, 'b> {
    row: &'b Row<'a>,
    slot: usize,
}

impl Grid {
    /// The diagram of `log` at `snapshot`.
    pub fn new(log: &Playback, snapshot: &Snapshot, view: View) -> Self {
        let mut metrics = Metrics::of(view.width, view.height);
        let rows_height = view.height - metrics.head - metrics.card - 6.0;
        let n_slots = |pitch: f64| (rows_height / pitch).max(2.0) as usize;
        let start = sequence::window_start(log, snapshot, view.n_opened.max(1));
        let mut all = sequence::rows(log, snapshot, start);
        // A lesson's setup can involve nodes that its scenario leaves out.
        all.retain(|row| row.nodes().into_iter().all(|node| snapshot.shows(node)));
        let is_cut = start > snapshot.emphasis.scenario_start;
        let n_columns_max = (view.width / metrics.column_min) as usize;
        let is_crowded = columns::is_crowded(snapshot, n_columns_max);
        let space = fold::Space { n_slots: n_slots(metrics.pitch), has_fold: is_cut, is_crowded };
        let kept = match view.n_opened {
            0 => fold::kept(log, snapshot, &all, space),
            _ => vec![true; all.len()],
        };
        let n_folded: usize =
            all.iter().zip(&kept).filter(|(_, kept)| !**kept).map(|(row, _)| row.n_times).sum();
        let has_fold = is_cut || n_folded > 0;

        let positions: Vec<_> = (0..all.len()).filter(|position| kept[*position]).collect();
        let slots = positions.iter().zip(usize::from(has_fold)..);
        let placed: Vec<_> =
            slots.map(|(position, slot)| Placed { row: &all[*position], slot }).collect();
        let n_used = placed.len() + usize::from(has_fold);
        // A button must stay under the pointer when a row is added.
        if !view.has_controls || !all.iter().any(|row| fold::is_deliverable(row, snapshot)) {
            metrics.spread(rows_height / n_used.max(1) as f64);
        }
        let n_slots = n_slots(metrics.pitch);
        let drawn: Vec<_> = placed.iter().flat_map(|placed| placed.row.nodes()).collect();
        let last_start = n_used.saturating_sub(n_slots);
        let mut grid = Self {
            view,
            metrics,
            columns: columns::arrange(snapshot, &drawn, n_columns_max, view.width),
            n_slots,
            first_slot: view.first_slot.unwrap_or(last_start).min(last_start),
            ground: Group::new("ground", Tone::Plain),
            bars: Vec::new(),
            links: Group::new("links", Tone::Plain),
            entries: Vec::new(),
        };
        grid.entries.extend(has_fold.then(|| grid.fold_entry((!is_cut).then_some(n_folded))));
        for (Placed { row, slot }, position) in placed.iter().zip(&positions) {
            let label = labels::label(&all, *position, snapshot);
            let n_alike = all[..*position]
                .iter()
                .rev()
                .take(KEY_LOOKBACK)
                .filter(|it| it.born == row.born)
                .count();
            let mut entry = Entry {
                key: (row.born, n_alike),
                slot: *slot,
                text: with_names(row, &label),
                request: row.arrow().map(|arrow| arrow.call.id.clone()),
                held: None,
                is_in_step: snapshot.emphasis.step_start.is_some_and(|start| row.index >= start),
                group: None,
                travel: None,
            };
            rows::draw(&grid, row, &label, &mut entry);
            grid.entries.push(entry);
        }
        // The fold is at the top, so a change that has folded further down needs a mark.
        let skips = positions.windows(2).zip(&placed[placed.len().min(1)..]);
        let skips = skips.filter(|(pair, _)| {
            all[pair[0] + 1..pair[1]].iter().any(|row| row.rank > Rank::Routine)
        });
        grid.ground = grid.draw_ground(&skips.map(|(_, placed)| placed.slot).collect::<Vec<_>>());
        grid.bars = bars::draw(&grid, log, snapshot, &placed);
        grid.links = rows::links(&grid, &placed);
        grid
    }

    /// The top of a slot, which may be outside the visible ones.
    pub fn y_of(&self, slot: usize) -> f64 {
        self.metrics.head + (slot as f64 - self.first_slot as f64) * self.metrics.pitch
    }

    /// The top of the cards.
    pub fn floor(&self) -> f64 {
        self.view.height - self.metrics.card - 2.0
    }

    /// The area of a column's card.
    pub fn card_area(&self, column: &Column) -> Rect {
        let gap = (column.width / 20.0).min(10.0).floor();
        Rect::centered(
            column.x,
            self.floor(),
            CARD_WIDTH_MAX.min(column.width - gap),
            self.metrics.card,
        )
    }

    /// The title of each column.
    fn titles(&self) -> Vec<String> {
        let width = self.columns.first().map_or(0.0, |first| self.card_area(first).width - 2.0);
        columns::titles(&self.columns, self.metrics.text, width)
    }

    /// The number of slots that the rows fill.
    pub fn n_used(&self) -> usize {
        self.entries.len()
    }

    /// Whether a band separates the open step's rows from earlier ones.
    pub fn has_band(&self) -> bool {
        let mut rows = self.entries.iter().filter(|entry| entry.key != FOLD);
        rows.next().is_some_and(|first| !first.is_in_step) && rows.any(|entry| entry.is_in_step)
    }

    fn is_visible(&self, slot: usize) -> bool {
        (self.first_slot..self.first_slot + self.n_slots).contains(&slot)
    }

    /// Limits `y` to the area of the rows.
    fn clip(&self, y: f64) -> f64 {
        y.clamp(self.metrics.head, self.floor().max(self.metrics.head))
    }

    fn column_of(&self, node: &NodeId) -> Option<&Column> {
        self.columns.iter().find(|column| column.nodes.contains(node))
    }

    /// The position of a node's lifeline.
    fn x_of(&self, node: &NodeId) -> f64 {
        self.columns.iter().find_map(|column| column.x_of(node)).unwrap_or(self.view.width / 2.0)
    }

    /// `n_events` is unknown if the rows do not reach back to the start of the log.
    fn fold_entry(&self, n_events: Option<usize>) -> Entry {
        let text = match n_events {
            Some(1) => "1 earlier event".to_owned(),
            Some(n) => format!("{n} earlier events"),
            None => "Earlier events".to_owned(),
        };
        let group = self.is_visible(0).then(|| rows::fold(self, &text));
        Entry {
            key: FOLD,
            slot: 0,
            text,
            request: None,
            held: None,
            is_in_step: false,
            group,
            travel: None,
        }
    }

    /// `skips` are the slots that follow folded rows.
    fn draw_ground(&self, skips: &[usize]) -> Group {
        let (Metrics { head, text, .. }, width) = (self.metrics, self.view.width);
        let mut ground = Group::new("ground", Tone::Plain);
        if let Some(first) = self.entries.iter().find(|entry| entry.is_in_step)
            && self.has_band()
        {
            let top = self.clip(self.y_of(first.slot));
            ground.path(
                "step-band",
                Rect { left: 0.0, top, width, height: self.floor() - top }.path(0.0),
            );
            rows::name_band(self, first, &mut ground);
        }
        // A stripe joins a held message to its buttons.
        let held = self.entries.iter().filter(|it| it.held.is_some() && it.group.is_some());
        for entry in held.filter(|_| self.view.has_controls) {
            let height = self.metrics.pitch - 1.0;
            let stripe = Rect { left: 0.0, top: self.y_of(entry.slot) + 1.0, width, height };
            ground.path("stripe", stripe.path(0.0));
        }
        for slot in skips.iter().filter(|slot| self.is_visible(**slot)) {
            ground.path("ellipsis", rows::ellipsis(self.y_of(*slot)));
        }
        for (column, name) in self.columns.iter().zip(self.titles()) {
            ground.text("name", (column.x, head - 7.0), text, name);
            let lifelines = column.nodes.iter().filter_map(|node| column.x_of(node));
            ground.path(
                "lifeline",
                lifelines.map(|x| format!("M{x:.1} {head}V{:.1}", self.floor())).collect(),
            );
        }
        if self.entries.is_empty() {
            rows::hint(self, &mut ground);
        }
        ground
    }
}

/// Rows that appear with one event are near each other.
const KEY_LOOKBACK: usize = 16;

/// A label for a reader who does not see its lifelines: `A to ledger: write $95`.
fn with_names(row: &Row<'_>, label: &str) -> String {
    let list = |nodes: Vec<&NodeId>| {
        let mut names: Vec<_> = nodes.into_iter().map(NodeId::name).collect();
        names.dedup();
        names.join(", ")
    };
    match &row.content {
        Content::Arrow(arrow) => {
            let from = list(arrow.legs.iter().map(|leg| &leg.from).collect());
            let to = list(arrow.legs.iter().map(|leg| &leg.to).collect());
            let took = row.took_ms.filter(|_| arrow.part == Part::Request);
            let took = took.map(|ms| format!(", after {}", round_span(ms)));
            format!("{from} to {to}: {label}{}", took.unwrap_or_default())
        }
        Content::Note(nodes, _) => format!("{}: {label}", list(nodes.iter().collect())),
        Content::Gap(_) => label.to_owned(),
    }
}

#[cfg(test)]
pub mod tests;
