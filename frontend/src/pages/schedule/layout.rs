//! Places a schedule's events on the timeline.
//!
//! A shrunk schedule is short and every message matters, so events move apart until all labels fit.

use frontend_core::layout::measure;
use frontend_core::wording::span;

use super::format::{Event, Kind, Schedule};
use super::shapes::{
    BarStyle, Dot, EdgeStatus, FOOT, LABEL, PlacedBar, PlacedDot, PlacedEdge, PlacedLabel, SMALL,
    TimelineLayout, Tone,
};

/// The minimum distance between events, in pixels.
const STEP: f64 = 26.0;
/// The distance between lanes.
const LANE: f64 = 54.0;
/// The space on each side of a label.
const LABEL_GAP: f64 = 6.0;
const LABEL_WIDTH_MAX: f64 = 260.0;

pub(super) struct Layout {
    picture: TimelineLayout,
    pub(super) width: f64,
}

impl Layout {
    pub(super) fn new(schedule: &Schedule) -> Self {
        let nodes = schedule.nodes();
        let lane_of = |name: &str| nodes.iter().position(|node| *node == name).unwrap_or(0);
        let rows = (1..=nodes.len()).map(|lane| LANE * lane as f64).collect();
        let height = LANE * (nodes.len() as f64 + 0.5) + FOOT;
        let mut picture = TimelineLayout { rows, height, ..TimelineLayout::default() };
        let mut label_ends = vec![0.0; nodes.len()];
        let mut x = 0.0_f64;
        for event in &schedule.events {
            let lane = lane_of(&event.node);
            x = (x + STEP).max(label_ends[lane]);
            let (y, (dot, tone)) = (picture.rows[lane], style(event.kind));
            let violates = event.kind == Kind::Violation;
            picture.dots.push(PlacedDot { x, y, dot });
            if !event.label.is_empty() {
                // A violation's label is the invariant's name, which alone would state the opposite.
                let prefix = if violates { "Violated: " } else { "" };
                let text =
                    format!("{prefix}{}", measure::fit(&event.label, LABEL, LABEL_WIDTH_MAX));
                label_ends[lane] = x + measure::sans(&text, LABEL) + 2.0 * LABEL_GAP;
                // A message's label goes on the side of the lane that its line does not cross.
                let goes_up = event.to.as_deref().is_some_and(|to| lane_of(to) < lane);
                let y = if goes_up { y + 18.0 } else { y - 12.0 };
                picture.labels.push(PlacedLabel { x: x + LABEL_GAP, y, text, tone });
            }
        }
        let width = label_ends.into_iter().fold(x, f64::max) + STEP;
        let mut layout = Self { picture, width };
        let events = &schedule.events;
        for (index, event) in events.iter().enumerate() {
            match (event.kind, &event.to) {
                (Kind::Request | Kind::Response, Some(to)) => {
                    layout.add_edges(events, index, lane_of(to));
                }
                (Kind::Crash, _) => layout.add_bar(events, index, Kind::Restart, BarStyle::Down),
                (Kind::Pause, _) => layout.add_bar(events, index, Kind::Resume, BarStyle::Paused),
                _ => {}
            }
            layout.add_tick(index, event.at_ms.saturating_sub(events[0].at_ms));
        }
        layout
    }

    /// The timeline, with the cursor on the `selected` event and its message highlighted.
    pub(super) fn picture(&self, schedule: &Schedule, selected: usize) -> TimelineLayout {
        let mut picture = self.picture.clone();
        picture.cursor_x = picture.dots[selected].x;
        for edge in &mut picture.edges {
            edge.is_spotlit =
                schedule.events[edge.from_index].message == schedule.events[selected].message;
        }
        picture
    }

    /// The latest event up to `x` in the lane at `y`, so that clicking a label selects its event.
    pub(super) fn event_at(&self, x: f64, y: f64) -> Option<usize> {
        let is_hit = |dot: &PlacedDot| dot.x <= x + LABEL_GAP && (dot.y - y).abs() <= STEP;
        self.picture.dots.iter().rposition(is_hit)
    }

    /// Adds a line for each delivery or drop of a message, or a stub if it is still in flight.
    fn add_edges(&mut self, events: &[Event], send: usize, to_lane: usize) {
        let TimelineLayout { dots, rows, edges, .. } = &mut self.picture;
        let from = &dots[send];
        let related = events.iter().zip(&*dots).filter(|(e, _)| e.message == events[send].message);
        let mut outcomes: Vec<_> = related
            .filter_map(|(event, dot)| match event.kind {
                Kind::Deliver => Some((EdgeStatus::Arrived, dot.x)),
                Kind::Drop => Some((EdgeStatus::Lost, dot.x)),
                _ => None,
            })
            .collect();
        if outcomes.is_empty() {
            outcomes.push((EdgeStatus::Pending, from.x + STEP));
        }
        edges.extend(outcomes.into_iter().map(|(fate, x)| {
            let progress = if fate == EdgeStatus::Arrived { 1.0 } else { 0.6 };
            PlacedEdge {
                ends: [(from.x, from.y), (x, from.y + (rows[to_lane] - from.y) * progress)],
                fate,
                is_reply: events[send].kind == Kind::Response,
                is_spotlit: false,
                from_index: send,
            }
        }));
    }

    /// Adds a bar that lasts until the node's next event of the kind `until`.
    fn add_bar(&mut self, events: &[Event], from_index: usize, until: Kind, look: BarStyle) {
        let TimelineLayout { dots, bars, .. } = &mut self.picture;
        let end = (from_index..events.len()).find(|&index| {
            events[index].kind == until && events[index].node == events[from_index].node
        });
        let (from, x1) = (&dots[from_index], end.map_or(self.width, |index| dots[index].x));
        bars.push(PlacedBar { x0: from.x, x1, y: from.y, style: look, from_index });
    }

    /// Labels the axis if the time has changed and the label fits.
    fn add_tick(&mut self, index: usize, elapsed_ms: u64) {
        let (x, text) =
            (self.picture.dots[index].x, long_span(elapsed_ms).unwrap_or_else(|| span(elapsed_ms)));
        if self.picture.ticks.last().is_none_or(|(last_x, last_text)| {
            *last_text != text && x - last_x > measure::mono(&text, SMALL) + 2.0 * LABEL_GAP
        }) {
            self.picture.ticks.push((x, text));
        }
    }
}

/// A time of two hours or more, in hours or days.
pub(super) fn long_span(ms: u64) -> Option<String> {
    let minutes = ms / 60_000;
    match minutes / 60 {
        0..2 => None,
        hours @ 2..48 => Some(format!("{hours} h {} min", minutes % 60)),
        hours => Some(format!("{} days {} h", hours / 24, hours % 24)),
    }
}

pub(super) fn style(kind: Kind) -> (Dot, Tone) {
    match kind {
        Kind::Request => (Dot::Plain, Tone::Strong),
        Kind::Response | Kind::Restart | Kind::Resume => (Dot::Plain, Tone::Soft),
        Kind::Deliver | Kind::Note => (Dot::Minor, Tone::Soft),
        Kind::Commit => (Dot::Commit, Tone::Good),
        Kind::Alarm => (Dot::Alarm, Tone::Holds),
        Kind::Drop | Kind::Pause | Kind::Fault => (Dot::Fault, Tone::Fault),
        Kind::Crash => (Dot::Crash, Tone::Fault),
        Kind::Violation => (Dot::Violation, Tone::Bad),
    }
}
