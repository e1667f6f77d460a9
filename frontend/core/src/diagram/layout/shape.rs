//! The two things that a diagram is drawn with: paths and text.

use std::ops::Range;

use super::measure;
use crate::playback::{Badge, Tone};

/// One SVG element. The style sheet gives each class its colors.
#[derive(Clone, Debug, PartialEq)]
pub enum Shape {
    Path {
        class: &'static str,
        d: String,
    },
    /// `x` is the middle of the text, and `y` its baseline.
    Text {
        class: &'static str,
        x: f64,
        y: f64,
        size: f64,
        text: String,
    },
}

/// Shapes that appear, move and are colored together.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Group {
    pub class: &'static str,
    pub tone: Tone,
    /// The color of the client that it belongs to.
    pub client: Option<usize>,
    pub shapes: Vec<Shape>,
}

/// An upright rectangle.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rect {
    pub left: f64,
    pub top: f64,
    pub width: f64,
    pub height: f64,
}

impl Rect {
    pub(crate) fn centered(x: f64, top: f64, width: f64, height: f64) -> Self {
        Self { left: x - width / 2.0, top, width, height }
    }

    pub(crate) fn center(self) -> (f64, f64) {
        (self.left + self.width / 2.0, self.top + self.height / 2.0)
    }

    /// The smallest rectangle that contains both.
    pub(crate) fn union(self, other: Self) -> Self {
        let (left, top) = (self.left.min(other.left), self.top.min(other.top));
        let width = (self.left + self.width).max(other.left + other.width) - left;
        let height = (self.top + self.height).max(other.top + other.height) - top;
        Self { left, top, width, height }
    }

    /// The CSS that lays an absolutely positioned element over it.
    pub fn style(self) -> String {
        let Self { left, top, width, height } = self;
        let [left, top, width, height] = [left, top, width, height].map(css_length);
        format!("left:{left};top:{top};width:{width};height:{height}")
    }

    /// Its outline, with corners of at most this radius.
    pub fn path(self, radius: f64) -> String {
        let r = radius.min(self.width / 2.0).min(self.height / 2.0).max(0.0);
        let (w, h, x, y) = (self.width - 2.0 * r, self.height - 2.0 * r, self.left + r, self.top);
        let arc = format!("a{r:.1} {r:.1} 0 0 1");
        format!(
            "M{x:.1} {y:.1}h{w:.1}{arc} {r:.1} {r:.1}v{h:.1}{arc} -{r:.1} {r:.1}\
             h-{w:.1}{arc} -{r:.1} -{r:.1}v-{h:.1}{arc} {r:.1} -{r:.1}z"
        )
    }
}

impl Group {
    pub fn new(class: &'static str, tone: Tone) -> Self {
        Self { class, tone, ..Self::default() }
    }

    /// Gives it a client's color.
    pub(crate) fn of(self, client: Option<Badge>) -> Self {
        Self { client: client.map(|badge| badge.color), ..self }
    }

    /// Whether any text reaches into this horizontal range.
    pub(crate) fn has_text_in(&self, range: Range<f64>) -> bool {
        self.shapes.iter().any(|shape| {
            let Shape::Text { x, size, text, .. } = shape else { return false };
            let half = measure::sans(text, *size) / 2.0;
            range.start < x + half && x - half < range.end
        })
    }

    pub fn path(&mut self, class: &'static str, d: String) {
        self.shapes.push(Shape::Path { class, d });
    }

    pub fn text(&mut self, class: &'static str, (x, y): (f64, f64), size: f64, text: String) {
        self.shapes.push(Shape::Text { class, x, y, size, text });
    }
}

/// A length in the drawing as CSS. `--px` follows the stage's font size, as the drawing does.
pub fn css_length(length: f64) -> String {
    format!("calc({length:.1}*var(--px))")
}

/// A circle around `(x, y)`, starting at its top.
pub fn circle((x, y): (f64, f64), r: f64) -> String {
    format!("M{x:.1} {:.1}a{r} {r} 0 1 1 0 {}a{r} {r} 0 1 1 0 -{}", y - r, 2.0 * r, 2.0 * r)
}

/// Three pickets and their rail, 24 wide and 18 high around `(x, y)` at a `scale` of 1.
pub fn fence((x, y): (f64, f64), scale: f64) -> String {
    let at = |dx: f64, dy: f64| format!("{:.1} {:.1}", x + dx * scale, y + dy * scale);
    let rail = |dy| format!("M{}L{}", at(-12.0, dy), at(12.0, dy));
    let outline = [(0.0, 9.0), (0.0, -5.0), (2.5, -9.0), (5.0, -5.0), (5.0, 9.0)];
    let picket = |left: f64| format!("M{}z", outline.map(|(dx, dy)| at(left + dx, dy)).join("L"));
    [-1.0, 5.0].map(rail).concat() + &[-9.5, -2.5, 4.5].map(picket).concat()
}
