//! Places the timeline's labels so that they do not overlap, and messages do not cross them.

use super::FOOT;
use super::shapes::{BAR, LABEL, PlacedDot, PlacedLabel, TimelineLayout, Tone, View};
use crate::layout::measure;

/// The labels placed so far, and the obstacles that new labels must avoid.
pub(super) struct Labels {
    pub(super) placed: Vec<PlacedLabel>,
    /// The centers of the dots, which a label inside a bar must not cover.
    dots: Vec<(f64, f64)>,
    /// Horizontal lines that a label inside a bar must not cover, as (left, right, y).
    pub(super) lines: Vec<(f64, f64, f64)>,
    /// The ends of each message's line.
    edges: Vec<[(f64, f64); 2]>,
    /// The extent of each placed label, as (left, right, baseline).
    occupied: Vec<(f64, f64, f64)>,
    /// The lowest baseline that is clear of the axis.
    baseline_max: f64,
    cursor_x: f64,
}

/// The range of x in which a line passes through a row of text with this baseline.
fn crossing([(x0, y0), (x1, y1)]: [(f64, f64); 2], baseline: f64) -> Option<(f64, f64)> {
    let top = (baseline - LABEL + 2.0).max(y0.min(y1));
    let bottom = (baseline + 1.0).min(y0.max(y1));
    (top < bottom).then(|| {
        let [a, b] = [top, bottom].map(|y| x0 + (x1 - x0) * (y - y0) / (y1 - y0));
        (a.min(b), a.max(b))
    })
}

impl Labels {
    /// The layout's dots and edges are the first obstacles.
    pub(super) fn new(layout: &TimelineLayout) -> Self {
        Self {
            placed: Vec::new(),
            dots: layout.dots.iter().map(|dot| (dot.x, dot.y)).collect(),
            lines: Vec::new(),
            edges: layout.edges.iter().map(|edge| edge.ends).collect(),
            occupied: Vec::new(),
            baseline_max: layout.height - FOOT - 3.0,
            cursor_x: layout.cursor_x,
        }
    }

    fn crossings(&self, baseline: f64) -> impl Iterator<Item = (f64, f64)> {
        self.edges.iter().filter_map(move |ends| crossing(*ends, baseline))
    }

    /// Whether a label would cover no other label.
    fn is_vacant(&self, x0: f64, x1: f64, baseline: f64) -> bool {
        let is_apart = |(a, b, y): &(f64, f64, f64)| {
            (y - baseline).abs() > LABEL + 1.0 || x1 + 6.0 < *a || *b + 6.0 < x0
        };
        baseline <= self.baseline_max && self.occupied.iter().all(is_apart)
    }

    /// Whether a label would cover neither a label nor a message's line.
    fn is_free(&self, x0: f64, x1: f64, baseline: f64) -> bool {
        self.is_vacant(x0, x1, baseline)
            && self.crossings(baseline).all(|(a, b)| x1 + 2.0 <= a || b + 2.0 <= x0)
    }

    fn put(&mut self, x: f64, y: f64, width: f64, text: String, tone: Tone) {
        self.occupied.push((x, x + width, y));
        self.placed.push(PlacedLabel { x, y, text, tone });
    }

    /// Places a label at one of a dot's four corners, or a little further out. Omits the label if no
    /// position is free, except that the current event's label may cover a line.
    pub(super) fn beside(
        &mut self,
        dot: &PlacedDot,
        text: &str,
        tone: Tone,
        view: View,
        is_current: bool,
    ) {
        let width = measure::sans(text, LABEL);
        let (above, below) = (dot.y - BAR / 2.0 - 4.0, dot.y + BAR / 2.0 + LABEL + 1.0);
        // A wider gap keeps the current event's label clear of the cursor line.
        let gap = if is_current { 9.0 } else { 3.0 };
        let corners = [gap, gap + 8.0, gap + 16.0].map(|gap| {
            let (right, left) = (dot.x + gap, dot.x - width - gap);
            [(right, above), (right, below), (left, above), (left, below)]
        });
        let visible = || corners.as_flattened().iter().filter(|(x, _)| view.shows(*x, x + width));
        let clears_cursor = |x: f64| !(x - 2.0..x + width + 2.0).contains(&self.cursor_x);
        let free = visible().find(|(x, y)| clears_cursor(*x) && self.is_free(*x, x + width, *y));
        let vacant = || visible().find(|(x, y)| is_current && self.is_vacant(*x, x + width, *y));
        if let Some(&(x, y)) = free.or_else(vacant) {
            self.put(x, y, width, text.to_owned(), tone);
        }
    }

    /// Places the first of `texts` that fits inside a bar, in the leftmost gap between dots and lines.
    pub(super) fn inside(
        &mut self,
        x0: f64,
        x1: f64,
        y: f64,
        texts: &[String],
        tone: Tone,
        view: View,
    ) {
        let left = x0.max(view.from_x) + 8.0;
        // The view's edge clips, so leave room for the error in the estimated width.
        let right = x1.min(view.from_x + view.width - 8.0) - 4.0;
        let dots: Vec<f64> = self
            .dots
            .iter()
            .filter(|(x, dot_y)| *dot_y == y && (left - 14.0..right).contains(x))
            .map(|(x, _)| *x)
            .collect();
        let lines: Vec<(f64, f64)> =
            self.lines.iter().filter(|line| line.2 == y).map(|line| (line.0, line.1)).collect();
        let mut starts = vec![left];
        starts.extend(dots.iter().map(|x| (x + 9.0).max(left)));
        starts.extend(self.crossings(y + 4.0).map(|(_, x)| x + 5.0).filter(|x| *x > left));
        for text in texts {
            let width = measure::sans(text, LABEL);
            let is_free = |start: &f64| {
                start + width <= right
                    && self.is_free(*start, start + width, y + 4.0)
                    && !lines.iter().any(|(a, b)| *a < *start + width + 4.0 && *start - 4.0 < *b)
                    && dots.iter().all(|x| x + 7.0 < *start || start + width + 6.0 < *x)
            };
            if let Some(start) = starts.iter().copied().filter(is_free).reduce(f64::min) {
                return self.put(start, y + 4.0, width, text.clone(), tone);
            }
        }
    }

    /// Places a label above a bar: centered if possible, otherwise at either end.
    pub(super) fn above(&mut self, x0: f64, x1: f64, y: f64, text: &str, tone: Tone, view: View) {
        let (x0, x1) = (x0.max(view.from_x), x1.min(view.from_x + view.width));
        let width = measure::sans(text, LABEL);
        let baseline = y - BAR / 2.0 - 4.0;
        let middle = (x0 + x1 - width) / 2.0;
        if x1 - x0 < width {
            return;
        }
        for left in [middle, x0 + 4.0, x1 - width - 4.0] {
            if self.is_free(left, left + width, baseline) {
                return self.put(left, baseline, width, text.to_owned(), tone);
            }
        }
    }
}
