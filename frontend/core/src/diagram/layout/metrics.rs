//! The sizes of a diagram's text and rows.

/// A narrower diagram has smaller text and tighter spacing.
const COMPACT_WIDTH: f64 = 480.0;
/// 40-stage-cards.css has the same limit.
pub(super) const CARD_WIDTH_MAX: f64 = 224.0;
/// The least height of a row, which is also the least size of a target.
const PITCH_MIN: f64 = 24.0;
/// The greatest height of a row, as a multiple of its text size.
const PITCH_MAX_EM: f64 = 3.0;

/// The sizes in one frame, in pixels at the default font size.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Metrics {
    pub is_compact: bool,
    pub text: f64,
    /// The height of a row.
    pub pitch: f64,
    /// The height of the names above the rows.
    pub head: f64,
    pub column_min: f64,
}

impl Metrics {
    pub(super) fn of(width: f64) -> Self {
        let is_compact = width < COMPACT_WIDTH;
        let (text, head, column_min) =
            if is_compact { (12.0, 18.0, 65.0) } else { (14.0, 24.0, 86.0) };
        Self { is_compact, text, pitch: PITCH_MIN, head, column_min }
    }

    /// The height of everything but the rows.
    pub(super) fn overhead(self) -> f64 {
        self.head + if self.is_compact { 2.0 } else { 4.0 }
    }

    /// The height of a frame that has room for `n_slots`.
    pub(super) fn height_of(self, n_slots: usize) -> f64 {
        self.overhead() + n_slots as f64 * self.pitch
    }

    /// How many rows a frame of this height has room for.
    pub(super) fn n_slots(self, height: f64) -> usize {
        ((height - self.overhead()) / self.pitch).max(2.0) as usize
    }

    /// Lets `n_rows` fill a frame of this height.
    pub(super) fn spread(&mut self, height: f64, n_rows: usize) {
        let even = (height - self.overhead()) / n_rows.max(1) as f64;
        self.pitch = even.min(self.text * PITCH_MAX_EM).floor().max(self.pitch);
    }
}
