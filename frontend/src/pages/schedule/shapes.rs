//! The positioned dots, lines, bars and labels of a schedule's timeline, in pixels.

/// The font size of labels.
pub(super) const LABEL: f64 = 11.0;
/// The font size of the axis.
pub(super) const SMALL: f64 = 10.5;
/// The height of the axis, which is below the last lane.
pub(super) const FOOT: f64 = 22.0;

/// The style of an event's dot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Dot {
    Plain,
    Minor,
    Alarm,
    Commit,
    Violation,
    Crash,
    Fault,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct PlacedDot {
    pub(super) x: f64,
    pub(super) y: f64,
    pub(super) dot: Dot,
}

/// How a message's line ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EdgeStatus {
    Pending,
    Arrived,
    Lost,
}

/// A message's line.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct PlacedEdge {
    pub(super) ends: [(f64, f64); 2],
    pub(super) fate: EdgeStatus,
    pub(super) is_reply: bool,
    /// Whether the selected event belongs to this message.
    pub(super) is_spotlit: bool,
    /// The index of the event at which the line starts. It is dimmed until the cursor passes that.
    pub(super) from_index: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum BarStyle {
    Paused,
    Down,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct PlacedBar {
    pub(super) x0: f64,
    pub(super) x1: f64,
    pub(super) y: f64,
    pub(super) style: BarStyle,
    /// The index of the event at which the bar starts.
    pub(super) from_index: usize,
}

/// The color of a label.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tone {
    Soft,
    Strong,
    Holds,
    Good,
    Bad,
    Fault,
}

/// A label, placed by its left edge and its baseline.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct PlacedLabel {
    pub(super) x: f64,
    pub(super) y: f64,
    pub(super) text: String,
    pub(super) tone: Tone,
}

#[derive(Clone, Debug, PartialEq, Default)]
pub(super) struct TimelineLayout {
    /// The y coordinate of each lane.
    pub(super) rows: Vec<f64>,
    pub(super) height: f64,
    pub(super) bars: Vec<PlacedBar>,
    pub(super) edges: Vec<PlacedEdge>,
    /// One dot per event, in order.
    pub(super) dots: Vec<PlacedDot>,
    pub(super) labels: Vec<PlacedLabel>,
    /// The x coordinate and label of each tick.
    pub(super) ticks: Vec<(f64, String)>,
    pub(super) cursor_x: f64,
}
