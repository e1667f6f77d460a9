//! Draws a map or a queue, above its tally. Its text grows and shrinks with the frame.

mod map;
mod queue;
#[cfg(test)]
pub(crate) mod tests;

use lessons::lesson::Picture;
use protocol::ids::NodeId;

use super::shape::{Group, Rect};
use crate::diagram::map::{MapState, Tally};
use crate::playback::{Playback, Snapshot};

/// The size that the fullest picture needs, and the height of the tally, as multiples of the text size.
const SIZE_MIN_EM: (f64, f64) = (32.5, 20.6);
const TALLY_EM: f64 = 3.4;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Drawing {
    pub groups: Vec<Group>,
    /// Where a page can put a button on each box.
    pub boxes: Vec<Target>,
    /// The same for each dependency's label. Its node is the one that depends on the other.
    pub dependencies: Vec<Target>,
    /// What a screen reader gets, besides the tally.
    pub sentences: Vec<String>,
    pub tally: Tally,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Target {
    pub node: NodeId,
    pub area: Rect,
}

impl Drawing {
    pub fn new(picture: &Picture, log: &Playback, snapshot: &Snapshot, size: (f64, f64)) -> Self {
        let largest = (size.0 / SIZE_MIN_EM.0).min(size.1 / SIZE_MIN_EM.1);
        let em = (size.1 / 30.0).max(18.0).min(largest).floor();
        let margin = (size.1 - SIZE_MIN_EM.1 * em) / 8.0;
        let (middle, floor) = (size.0 / 2.0, size.1 - TALLY_EM * em - margin);
        let width = (size.0 - 8.0).min(44.0 * em);
        let area = Rect::centered(middle, 4.0 + margin, width, floor - 4.0 - 2.0 * margin);
        let mut drawing = match picture {
            Picture::Map(own) => map::draw(MapState::new(own, log, snapshot), area, em),
            Picture::Queue => queue::draw(log, snapshot, area, em),
        };
        let Tally { tone, headline, detail } = drawing.tally.clone();
        let mut tally = Group::new("tally", tone);
        tally.text("value", (middle, floor + 1.6 * em), 1.35 * em, headline);
        tally.text("label", (middle, floor + 2.95 * em), em, detail);
        drawing.groups.push(tally);
        drawing
    }
}
