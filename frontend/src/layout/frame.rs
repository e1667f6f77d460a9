//! Points and rectangles, in pixels of a drawing.

/// A point.
#[derive(Clone, Copy, Debug, PartialEq, Default)]
pub struct Point {
    /// To the right.
    pub x: f64,
    /// Down.
    pub y: f64,
}

impl Point {
    /// A point.
    pub const fn new(x: f64, y: f64) -> Self {
        Self { x, y }
    }
}

/// A rectangle by its middle.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Frame {
    /// The middle.
    pub middle: Point,
    /// Width.
    pub width: f64,
    /// Height.
    pub height: f64,
}

impl Frame {
    /// Left edge.
    pub fn left(&self) -> f64 {
        self.middle.x - self.width / 2.0
    }
    /// Right edge.
    pub fn right(&self) -> f64 {
        self.middle.x + self.width / 2.0
    }
    /// Upper edge.
    pub fn top(&self) -> f64 {
        self.middle.y - self.height / 2.0
    }
    /// Lower edge.
    pub fn bottom(&self) -> f64 {
        self.middle.y + self.height / 2.0
    }
    /// The same, so much larger to every side.
    pub fn grown(&self, by: f64) -> Self {
        Self { middle: self.middle, width: self.width + 2.0 * by, height: self.height + 2.0 * by }
    }
    /// Whether the point is in it.
    pub fn has(&self, point: Point) -> bool {
        (self.left()..self.right()).contains(&point.x)
            && (self.top()..self.bottom()).contains(&point.y)
    }
    /// Whether two rectangles share an area.
    pub fn overlaps(&self, other: &Self) -> bool {
        self.left() < other.right()
            && other.left() < self.right()
            && self.top() < other.bottom()
            && other.top() < self.bottom()
    }
}
