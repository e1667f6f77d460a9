//! Places the timeline's labels so that they do not overlap.

use super::shapes::{BAR, LABEL, PlacedLabel, Tone, View};
use crate::layout::measure;

/// The labels placed so far, and the obstacles that new labels must avoid.
#[derive(Default)]
pub(super) struct Labels {
    pub(super) placed: Vec<PlacedLabel>,
    /// The centers of the dots, which a label inside a bar must not cover.
    pub(super) dots: Vec<(f64, f64)>,
    /// Horizontal lines that a label inside a bar must not cover, as (left, right, y).
    pub(super) lines: Vec<(f64, f64, f64)>,
    /// The extent of each placed label, as (left, right, baseline).
    occupied: Vec<(f64, f64, f64)>,
}

impl Labels {
    fn is_free(&self, x0: f64, x1: f64, baseline: f64) -> bool {
        self.occupied
            .iter()
            .all(|(a, b, y)| (y - baseline).abs() > LABEL + 1.0 || x1 + 6.0 < *a || *b + 6.0 < x0)
    }

    fn put(&mut self, x: f64, y: f64, width: f64, text: String, tone: Tone) {
        self.occupied.push((x, x + width, y));
        self.placed.push(PlacedLabel { x, y, text, tone });
    }

    /// Places a label beside a dot, trying above right, below right, then above left. Omits the
    /// label if every position is occupied or would be clipped.
    pub(super) fn beside(&mut self, x: f64, y: f64, text: &str, tone: Tone, view: View, gap: f64) {
        let width = measure::sans(text, LABEL);
        let right_edge = view.from_x + view.width;
        let (above, below) = (y - BAR / 2.0 - 4.0, y + BAR / 2.0 + LABEL + 1.0);
        let right =
            if x + gap + width > right_edge && x < right_edge { x - width - gap } else { x + gap };
        for (left, baseline) in [(right, above), (right, below), (x - width - gap, above)] {
            if view.shows(left, left + width) && self.is_free(left, left + width, baseline) {
                return self.put(left, baseline, width, text.to_owned(), tone);
            }
        }
    }

    /// Places the first of `texts` that fits inside a bar, in the leftmost gap between its dots.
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
        let right = x1.min(view.from_x + view.width) - 4.0;
        let dots: Vec<f64> = self
            .dots
            .iter()
            .filter(|(x, dot_y)| *dot_y == y && (left - 14.0..right).contains(x))
            .map(|(x, _)| *x)
            .collect();
        let lines: Vec<(f64, f64)> =
            self.lines.iter().filter(|line| line.2 == y).map(|line| (line.0, line.1)).collect();
        let starts = || std::iter::once(left).chain(dots.iter().map(|x| (x + 9.0).max(left)));
        for text in texts {
            let width = measure::sans(text, LABEL);
            let is_free = |start: &f64| {
                start + width <= right
                    && self.is_free(*start, start + width, y + 4.0)
                    && !lines.iter().any(|(a, b)| *a < *start + width + 4.0 && *start - 4.0 < *b)
                    && dots.iter().all(|x| x + 7.0 < *start || start + width + 6.0 < *x)
            };
            if let Some(start) = starts().find(is_free) {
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
