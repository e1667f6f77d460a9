//! Shares a length among cells that each have a minimum and an ideal size.

/// A length in diagram pixels: the minimum, then the ideal.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Span(pub(super) f64, pub(super) f64);

impl Span {
    pub(super) const fn fixed(length: f64) -> Self {
        Self(length, length)
    }

    pub(super) fn plus(self, other: Self) -> Self {
        Self(self.0 + other.0, self.1 + other.1)
    }

    pub(super) fn max(self, other: Self) -> Self {
        Self(self.0.max(other.0), self.1.max(other.1))
    }

    /// The length at `ease`, from 0 for the minimum to 1 for the ideal.
    pub(super) fn at(self, ease: f64) -> f64 {
        self.0 + (self.1 - self.0) * ease
    }
}

/// One cell of a row or column, and the space around it along that axis.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Cell {
    /// The gap to the previous cell, if there is one.
    pub(super) gap: Span,
    /// How much more the gap may take of the space that is left once every cell is ideal.
    pub(super) spread: f64,
    /// Space for what is drawn before the card, such as a fence.
    pub(super) before: Span,
    pub(super) size: Span,
    /// Space for what is drawn after the card, such as a label.
    pub(super) after: Span,
}

/// The length of the cells, end to end.
pub(super) fn length(cells: &[Cell]) -> Span {
    let mut total = Span::default();
    for (index, cell) in cells.iter().enumerate() {
        let gap = if index == 0 { Span::default() } else { cell.gap };
        total = total.plus(gap).plus(cell.before).plus(cell.size).plus(cell.after);
    }
    total
}

/// Centers the cells between `from` and `to`, as near their ideal size as fits. Returns each
/// cell's center and size.
pub(super) fn arrange(cells: &[Cell], from: f64, to: f64) -> Vec<(f64, f64)> {
    let total = length(cells);
    let ease = ((to - from - total.0) / (total.1 - total.0).max(1.0)).clamp(0.0, 1.0);
    let spread: f64 = cells.iter().skip(1).map(|cell| cell.spread).sum();
    let share = ((to - from - total.1) / spread.max(1.0)).clamp(0.0, 1.0);
    let mut position = (from + to - total.at(ease) - share * spread) / 2.0;
    let mut placed = Vec::new();
    for (index, cell) in cells.iter().enumerate() {
        let gap = if index == 0 { 0.0 } else { cell.gap.at(ease) + share * cell.spread };
        position += gap + cell.before.at(ease);
        let size = cell.size.at(ease);
        placed.push((position + size / 2.0, size));
        position += size + cell.after.at(ease);
    }
    placed
}
