//! Points and rectangles, in diagram pixels.

/// A point in SVG coordinates: x increases to the right and y increases downward.
#[derive(Clone, Copy, Debug, PartialEq, Default)]
pub struct Point {
    pub x: f64,
    pub y: f64,
}

impl Point {
    pub const fn new(x: f64, y: f64) -> Self {
        Self { x, y }
    }
}

/// An axis-aligned rectangle, defined by its center and size.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Frame {
    pub middle: Point,
    pub width: f64,
    pub height: f64,
}

impl Frame {
    pub fn left(&self) -> f64 {
        self.middle.x - self.width / 2.0
    }
    pub fn right(&self) -> f64 {
        self.middle.x + self.width / 2.0
    }
    pub fn top(&self) -> f64 {
        self.middle.y - self.height / 2.0
    }
    pub fn bottom(&self) -> f64 {
        self.middle.y + self.height / 2.0
    }
    /// Expands the rectangle by `by` on every side. A negative value shrinks it.
    pub fn grown(&self, by: f64) -> Self {
        Self { middle: self.middle, width: self.width + 2.0 * by, height: self.height + 2.0 * by }
    }
    /// Whether the rectangle contains `point`. The right and bottom edges are exclusive.
    pub fn contains(&self, point: Point) -> bool {
        (self.left()..self.right()).contains(&point.x)
            && (self.top()..self.bottom()).contains(&point.y)
    }
    /// Whether the two rectangles overlap. Touching edges do not count.
    pub fn overlaps(&self, other: &Self) -> bool {
        self.left() < other.right()
            && other.left() < self.right()
            && self.top() < other.bottom()
            && other.top() < self.bottom()
    }
}
