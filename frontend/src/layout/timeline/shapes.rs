//! What has a place in the picture: dots, lines, bars and texts, as plain numbers and looks.

use protocol::trace::MessageId;
use protocol::transaction::Decision;

use super::scale::Cut;
use crate::playback::tracks::Fate;

/// Thickness of a bar.
pub const BAR: f64 = 16.0;
/// Size of the labels.
pub const LABEL: f64 = 11.0;

/// What one event looks like.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dot {
    /// Something was sent or heard.
    Plain,
    /// A belief, an alarm: worth a tick.
    Minor,
    /// A grant.
    Granted,
    /// An effect.
    Applied,
    /// A refusal.
    Refused,
    /// A crash.
    Crashed,
    /// A person interfered, or the network did.
    Fault,
    /// A coordinator has decided: the one write that everything hangs on.
    Decided,
}

/// A dot in view.
#[derive(Clone, Debug, PartialEq)]
pub struct PlacedDot {
    /// Which event.
    pub index: usize,
    /// Where.
    pub x: f64,
    /// Where.
    pub y: f64,
    /// What it looks like.
    pub dot: Dot,
    /// An invariant broke here.
    pub violates: bool,
}

/// A line in view.
#[derive(Clone, Debug, PartialEq)]
pub struct PlacedEdge {
    /// From, to.
    pub ends: [(f64, f64); 2],
    /// The ID of its request or message.
    pub request: MessageId,
    /// What became of it.
    pub fate: Fate,
    /// A reply.
    pub is_reply: bool,
    /// It belongs to the spotlighted event.
    pub is_spotlit: bool,
    /// Where it was known last, for dimming what is yet to come.
    pub from_index: usize,
}

/// What a placed bar looks like.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Look {
    /// A lease is held.
    Held,
    /// A belief that is true.
    True,
    /// A belief that is false.
    False,
    /// A pause.
    Paused,
    /// Down.
    Down,
    /// In doubt: money is held, and its owner waits to be told.
    InDoubt,
    /// Asked, not decided.
    Preparing,
    /// Decided, to be told.
    Telling(Decision),
}

/// A bar in view.
#[derive(Clone, Debug, PartialEq)]
pub struct PlacedBar {
    /// Left edge.
    pub x0: f64,
    /// Right edge.
    pub x1: f64,
    /// Middle.
    pub y: f64,
    /// What it looks like.
    pub look: Look,
    /// Position of the event with which it begins.
    pub from_index: usize,
}

/// The color of a label.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    /// Grey.
    Soft,
    /// Ink, bold: the spotlighted event.
    Strong,
    /// Blue.
    Holds,
    /// Green.
    Good,
    /// Red.
    Bad,
    /// Plum.
    Fault,
    /// Amber.
    Doubt,
}

/// A text in view.
#[derive(Clone, Debug, PartialEq)]
pub struct PlacedLabel {
    /// Left edge.
    pub x: f64,
    /// Baseline.
    pub y: f64,
    /// What it says.
    pub text: String,
    /// Its color.
    pub tone: Tone,
}

/// Everything in view.
#[derive(Clone, Debug, PartialEq, Default)]
pub struct Picture {
    /// y of each lane.
    pub rows: Vec<f64>,
    /// Height of the whole.
    pub height: f64,
    /// Bars, to be drawn first.
    pub bars: Vec<PlacedBar>,
    /// Lines.
    pub edges: Vec<PlacedEdge>,
    /// Dots.
    pub dots: Vec<PlacedDot>,
    /// Texts.
    pub labels: Vec<PlacedLabel>,
    /// Ticks of the axis.
    pub ticks: Vec<(f64, String)>,
    /// Stretches that are drawn shorter than they were.
    pub cuts: Vec<Cut>,
    /// Steps: x and text.
    pub chapters: Vec<(f64, String)>,
    /// Where the cursor is.
    pub cursor_x: f64,
}

impl Picture {
    /// The message whose line is nearest to this point, if any is within reach. A dot takes
    /// precedence, because clicking it moves the cursor.
    pub fn message_at(&self, x: f64, y: f64) -> Option<&MessageId> {
        const REACH: f64 = 6.0;
        if self.dots.iter().any(|dot| (dot.x - x).hypot(dot.y - y) <= REACH) {
            return None;
        }
        let distances = self.edges.iter().map(|edge| {
            let [(x0, y0), (x1, y1)] = edge.ends;
            let (dx, dy) = (x1 - x0, y1 - y0);
            let t = (((x - x0) * dx + (y - y0) * dy) / (dx * dx + dy * dy)).clamp(0.0, 1.0);
            ((x0 + t * dx - x).hypot(y0 + t * dy - y), &edge.request)
        });
        let within_reach = distances.filter(|(distance, _)| *distance <= REACH);
        within_reach.min_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, id)| id)
    }
}

/// The part that is looked at.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct View {
    /// Left edge, in the diagram's own pixels.
    pub from_x: f64,
    /// How wide.
    pub width: f64,
    /// How high; lanes get closer, but not too close.
    pub height: f64,
}

impl View {
    /// Whether all of a text between these two x can be seen: none is better than half of one.
    pub fn shows(&self, left: f64, right: f64) -> bool {
        self.from_x <= left && right <= self.from_x + self.width
    }
}
