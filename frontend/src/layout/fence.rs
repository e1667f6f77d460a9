//! The fence before a store: what its post says, and where it stops a message.

use protocol::fence::Guard;

use super::frame::{Frame, Point};
use super::measure;
use crate::playback::Resource;

/// How far the fence stands before the box.
pub(super) const FENCE_GAP: f64 = 36.0;

/// One fence as it stands before a store.
#[derive(Clone, Debug, PartialEq)]
pub struct Plate {
    /// `> 34`, `≥ 34`, `= 34`, or `34` without a guard.
    pub text: String,
    /// Whose fence, when there are several.
    pub scope: Option<String>,
    /// The middle of the plate.
    pub middle: Point,
    /// Its width.
    pub width: f64,
}

/// The fence before a store.
#[derive(Clone, Debug, PartialEq)]
pub struct FencePost {
    /// The store's box.
    pub frame: Frame,
    /// The post's plates, at least one.
    pub plates: Vec<Plate>,
    /// Whether it keeps anything out.
    pub is_open: bool,
    /// It lies across the top instead of standing at the left.
    pub is_across: bool,
}

impl FencePost {
    /// The line of the fence: x when it stands, y when it lies across.
    pub fn line(&self) -> f64 {
        if self.is_across { self.frame.top() - 26.0 } else { self.frame.left() - FENCE_GAP }
    }

    /// Where a message is stopped at this fence of several, or goes over, coming from this
    /// client's middle.
    pub fn gate(&self, from: Point, is_refused: bool, fence: usize, is_at_mark: bool) -> Point {
        let plate = self.plates.get(fence).or(self.plates.first());
        if self.is_across {
            let x = from.x.clamp(self.frame.left() + 24.0, self.frame.right() - 24.0);
            let near = plate.map_or(0.0, |plate| plate.middle.x);
            // Beside the plate, so that it stays legible.
            let x = if (x - near).abs() < 40.0 && !is_at_mark { near - 48.0 } else { x };
            let y = if is_refused { self.line() - 8.0 } else { self.frame.top() - 2.0 };
            return Point::new(x, y);
        }
        let scope = plate.and_then(|plate| plate.scope.as_ref());
        let plate = plate.map_or(self.frame.middle, |plate| plate.middle);
        if let (true, Some(scope)) = (is_refused, scope) {
            // Before the name of the one fence that refuses.
            return Point::new(self.line() - 42.0 - measure::sans(scope, 11.0), plate.y);
        }
        match (is_refused, is_at_mark) {
            (false, _) => Point::new(self.frame.left() - 3.0, self.tip() - 12.0),
            (true, true) => Point::new(self.line() - 30.0, plate.y),
            (true, false) => Point::new(self.line() - 14.0, plate.y + 27.0),
        }
    }

    /// The upper end of the standing post.
    pub fn tip(&self) -> f64 {
        self.frame.top() + 26.0
    }
}

/// The fence of a resource.
pub fn fence_post(resource: &Resource, frame: Frame, is_across: bool) -> FencePost {
    let guard = resource.guard;
    let sign = match guard {
        Guard::None => "",
        Guard::AtLeast => "≥ ",
        Guard::Strict => "> ",
        Guard::Claimed => "= ",
    };
    let mut post =
        FencePost { frame, plates: Vec::new(), is_open: guard == Guard::None, is_across };
    let n = resource.fences.len().clamp(1, 3);
    for nth in 0..n {
        let fence = resource.fences.get(nth);
        let mark = fence.map_or(0, |fence| fence.high_water_mark);
        let mark = match (guard, fence) {
            (Guard::Claimed, Some(fence)) if fence.claimed == mark => mark,
            _ => mark,
        };
        let text = format!("{sign}{mark}");
        let scope = fence.filter(|_| n > 1).map(|fence| {
            fence.scope.split_once('/').map_or(fence.scope.clone(), |(_, name)| name.to_owned())
        });
        let width = measure::mono(&text, 12.5) + 16.0;
        let middle = if is_across {
            let share = (nth as f64 + 1.0) / (n as f64 + 1.0);
            Point::new(frame.left() + frame.width * share, post.line())
        } else {
            Point::new(post.line(), post.tip() + 26.0 + 30.0 * nth as f64)
        };
        post.plates.push(Plate { text, scope, middle, width });
    }
    post
}
