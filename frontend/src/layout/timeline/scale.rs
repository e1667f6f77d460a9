//! The timeline's x axis: maps events and times to x coordinates and chooses the ticks.
//!
//! On the time axis, events closer than [`GAP_MIN`] are spread apart. The ticks move with them, so
//! that nothing overlaps and every tick stays accurate.

use crate::playback::tracks::{At, Tracks};

/// Space before the first event and after the last.
pub(super) const MARGIN_LEFT: f64 = 18.0;
const MARGIN_RIGHT: f64 = 64.0;

/// The minimum distance between two events.
pub const GAP_MIN: f64 = 9.0;

/// The width of a collapsed run of failed retries, as a multiple of [`IDLE_WIDTH`].
const RETRIES_WIDTH: f64 = 1.8;

/// A longer gap between events is collapsed. It usually means that the user is reading, and at full
/// scale it would compress the rest of the timeline.
const IDLE_MS: u64 = 1_500;
/// The width of a collapsed gap. It is reduced if the gaps together would crowd out the events.
const IDLE_WIDTH: f64 = 60.0;

/// The minimum number of visible ticks to aim for.
const TICKS_MIN: usize = 5;
/// Half the width of the widest tick label.
pub(super) const TICK_HALF: f64 = 18.0;
/// The smallest interval between ticks.
const TICK_STEP_MIN_MS: u64 = 10;

/// The quantity on the x axis.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Axis {
    /// Events are evenly spaced.
    Order,
    /// Events are spaced by elapsed time.
    #[default]
    Time,
}

/// The interval between an event and its predecessor.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Gap {
    /// An interval drawn to scale, in milliseconds.
    Time(u64),
    /// An interval longer than [`IDLE_MS`].
    Idle,
    /// The event is part of a failed retry. Consecutive retries share one x coordinate.
    Retry,
}

/// An interval of the log that is drawn collapsed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CollapsedSpan {
    pub left: f64,
    pub right: f64,
    /// The actual duration.
    pub ms: u64,
    /// The number of retries in the interval, or 0 if it was idle.
    pub n_retries: u32,
}

/// The mapping from events and times to x coordinates.
#[derive(Clone, Debug, PartialEq, Default)]
pub struct Scale {
    /// The x coordinate of each event.
    pub xs: Vec<f64>,
    times_ms: Vec<u64>,
    n_retries: Vec<u32>,
    /// The index of the first event after setup. Setup events take no space.
    pub(super) first: usize,
    /// Pixels per millisecond, or 0 on the order axis.
    slope: f64,
    /// The total width of the timeline.
    pub width: f64,
}

impl Scale {
    /// Spaces the events to fit `width * zoom`. The scale grows wider if they do not fit at the
    /// minimum spacing.
    pub fn new(tracks: &Tracks, axis: Axis, width: f64, zoom: f64) -> Self {
        let (times_ms, n_retries) = (tracks.times_ms.clone(), tracks.n_retries.clone());
        let n = times_ms.len();
        let first = tracks.begun_at.unwrap_or(n);
        let mut scale = Self { first, times_ms, n_retries, width, ..Self::default() };
        let gaps: Vec<Gap> = (first + 1..n).map(|index| scale.gap_before(index)).collect();
        let available = (width * zoom - MARGIN_LEFT - MARGIN_RIGHT).max(80.0);
        let starts_run = |index: usize| {
            gaps[index] == Gap::Retry && (index == 0 || gaps[index - 1] != Gap::Retry)
        };
        let n_runs = (0..gaps.len()).filter(|index| starts_run(*index)).count() as f64;
        let n_idle = gaps.iter().filter(|gap| **gap == Gap::Idle).count() as f64;
        let n_collapsed = n_idle + n_runs * RETRIES_WIDTH;
        let idle_width = IDLE_WIDTH.min(available * 0.4 / n_collapsed.max(1.0)).max(GAP_MIN);
        let step = match axis {
            Axis::Order => {
                let n_steps = gaps.iter().filter(|gap| **gap != Gap::Retry).count() as f64;
                let available = available - n_runs * idle_width * RETRIES_WIDTH;
                (available / n_steps.max(1.0)).clamp(14.0 * zoom.max(1.0), 84.0 * zoom)
            }
            Axis::Time => {
                scale.slope = time_slope(&gaps, available - n_collapsed * idle_width);
                GAP_MIN
            }
        };
        let mut x = MARGIN_LEFT;
        scale.xs = vec![x; (first + 1).min(n)];
        for (index, gap) in gaps.iter().enumerate() {
            x += match gap {
                Gap::Retry if starts_run(index) => idle_width * RETRIES_WIDTH,
                Gap::Retry => 0.0,
                Gap::Idle if axis == Axis::Time => idle_width,
                Gap::Idle => step,
                Gap::Time(ms) => step.max(*ms as f64 * scale.slope),
            };
            scale.xs.push(x);
        }
        scale.width = (x + MARGIN_RIGHT).max(width);
        scale
    }

    fn gap_before(&self, index: usize) -> Gap {
        match self.times_ms[index] - self.times_ms[index - 1] {
            _ if self.is_retry(index) => Gap::Retry,
            ms if ms > IDLE_MS => Gap::Idle,
            ms => Gap::Time(ms),
        }
    }

    /// Whether an event is part of a failed retry, and so shares its x with adjacent retries.
    pub fn is_retry(&self, index: usize) -> bool {
        index > self.first && self.n_retries[index] > 0
    }

    /// The x coordinate of a point in the log. A time after the last event is capped at the width.
    pub fn x(&self, at: At) -> f64 {
        match at {
            At::Event(index) => self.xs.get(index).copied().unwrap_or(MARGIN_LEFT),
            At::Between(first, second) => {
                (self.x(At::Event(first)) + self.x(At::Event(second))) / 2.0
            }
            At::Time(time_ms) => self.x_of_time(time_ms),
        }
    }

    fn x_of_time(&self, time_ms: u64) -> f64 {
        let after = self.times_ms.partition_point(|value| *value <= time_ms);
        if after == 0 {
            return MARGIN_LEFT;
        }
        let (x0, t0) = (self.xs[after - 1], self.times_ms[after - 1]);
        match self.xs.get(after) {
            Some(x1) => {
                let fraction = (time_ms - t0) as f64 / (self.times_ms[after] - t0).max(1) as f64;
                x0 + (x1 - x0) * fraction
            }
            None => (x0 + (time_ms - t0) as f64 * self.slope).min(self.width),
        }
    }

    /// The cursor for a click at `x`: the position just after the nearest event.
    pub fn cursor_at(&self, x: f64) -> usize {
        let after = self.xs.partition_point(|value| *value <= x);
        if after == 0 {
            return usize::from(self.xs.first().is_some_and(|first| first - x < GAP_MIN));
        }
        let nearer_next = self.xs.get(after).is_some_and(|next| next - x < x - self.xs[after - 1]);
        after + usize::from(nearer_next)
    }

    /// The position and label of each tick between `from_x` and `to_x`.
    pub fn ticks(&self, from_x: f64, to_x: f64) -> Vec<(f64, String)> {
        let Some(start_ms) = self.times_ms.get(self.first) else { return Vec::new() };
        if self.slope == 0.0 {
            return self.order_ticks(from_x, to_x);
        }
        let mut step_ms = nice_step(90.0 / self.slope);
        loop {
            let ticks = self.ticks_every(step_ms, *start_ms, (from_x, to_x));
            // Spreading out dense events can stretch an interval beyond the view. Try a finer one.
            if ticks.len() >= TICKS_MIN || step_ms <= TICK_STEP_MIN_MS {
                return ticks;
            }
            step_ms = finer_step(step_ms);
        }
    }

    fn ticks_every(
        &self,
        step_ms: u64,
        start_ms: u64,
        (from_x, to_x): (f64, f64),
    ) -> Vec<(f64, String)> {
        let mut ticks: Vec<(f64, String)> = Vec::new();
        let (low, high) = self.in_view(from_x, to_x);
        for index in low.saturating_sub(1).max(self.first)..high {
            let from_ms = self.times_ms[index];
            let until_ms = match self.times_ms.get(index + 1) {
                Some(_) if !matches!(self.gap_before(index + 1), Gap::Time(_)) => continue,
                Some(next_ms) => *next_ms,
                None => self.time_at(to_x),
            };
            let first = (from_ms - start_ms).div_ceil(step_ms);
            for n in first..=((until_ms - start_ms) / step_ms).min(first + 400) {
                let x = self.x_of_time(start_ms + n * step_ms);
                let is_clear = ticks.last().is_none_or(|(before, _)| x - before > 44.0);
                // Skip a label that the right edge would clip.
                if is_clear && x >= from_x && x <= to_x - TICK_HALF {
                    ticks.push((x, seconds(n * step_ms)));
                }
            }
        }
        ticks
    }

    /// The collapsed intervals between `from_x` and `to_x`.
    pub fn collapsed_spans(&self, from_x: f64, to_x: f64) -> Vec<CollapsedSpan> {
        let (low, high) = self.in_view(from_x, to_x);
        let mut spans = Vec::new();
        for index in low.max(self.first + 1)..(high + 1).min(self.xs.len()) {
            let until = match self.gap_before(index) {
                Gap::Idle if self.slope > 0.0 => index,
                Gap::Retry if !self.is_retry(index - 1) => {
                    let after = (index..self.xs.len()).find(|next| !self.is_retry(*next));
                    after.unwrap_or(self.xs.len()) - 1
                }
                _ => continue,
            };
            spans.push(CollapsedSpan {
                left: self.xs[index - 1],
                right: self.xs[index],
                ms: self.times_ms[until] - self.times_ms[index - 1],
                n_retries: self.n_retries[until],
            });
        }
        spans
    }

    fn order_ticks(&self, from_x: f64, to_x: f64) -> Vec<(f64, String)> {
        let (low, high) = self.in_view(from_x, to_x);
        let step = self.xs.get(self.first + 1).map_or(60.0, |x| x - self.xs[self.first]);
        let every = [1_usize, 2, 5, 10, 20, 50, 100]
            .into_iter()
            .find(|every| *every as f64 * step > 44.0)
            .unwrap_or(200);
        let numbers = (low..high).filter(|index| (index + 1).is_multiple_of(every));
        numbers.map(|index| (self.xs[index], (index + 1).to_string())).collect()
    }

    fn time_at(&self, x: f64) -> u64 {
        let after = self.xs.partition_point(|value| *value <= x);
        if after == 0 {
            return self.times_ms[0];
        }
        let (x0, t0) = (self.xs[after - 1], self.times_ms[after - 1]);
        let beyond = ((x - x0) / self.slope.max(1e-9)) as u64;
        match (self.xs.get(after), self.times_ms.get(after)) {
            (Some(x1), Some(t1)) => t0 + ((t1 - t0) as f64 * (x - x0) / (x1 - x0).max(1.0)) as u64,
            _ => t0 + beyond,
        }
    }

    /// The half-open range of event indexes between `from_x` and `to_x`.
    pub fn in_view(&self, from_x: f64, to_x: f64) -> (usize, usize) {
        let low = self.xs.partition_point(|x| *x < from_x).max(self.first);
        let high = self.xs.partition_point(|x| *x <= to_x);
        (low, high.max(low))
    }
}

/// Finds the pixels per millisecond at which the gaps fill `available`, given that each gap takes
/// at least [`GAP_MIN`].
fn time_slope(gaps: &[Gap], available: f64) -> f64 {
    let in_ms = |gap: &Gap| if let Gap::Time(ms) = gap { Some(*ms as f64) } else { None };
    let gaps_ms: Vec<f64> = gaps.iter().filter_map(in_ms).collect();
    let mut slope = available / gaps_ms.iter().sum::<f64>().max(1.0);
    for _ in 0..6 {
        let (mut narrow, mut wide_ms) = (0.0, 0.0);
        for gap_ms in &gaps_ms {
            if gap_ms * slope < GAP_MIN { narrow += GAP_MIN } else { wide_ms += gap_ms }
        }
        if wide_ms == 0.0 {
            break;
        }
        slope = ((available - narrow) / wide_ms).max(0.004);
    }
    slope.clamp(0.004, 3.0)
}

const STEPS_MS: [u64; 17] = [
    10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 20_000, 60_000, 120_000, 300_000, 600_000,
    1_800_000, 3_600_000,
];

fn nice_step(at_least_ms: f64) -> u64 {
    let at_least_ms = at_least_ms.max(50.0);
    STEPS_MS.into_iter().find(|step| *step as f64 >= at_least_ms).unwrap_or(7_200_000)
}

/// The next smaller tick interval.
fn finer_step(step_ms: u64) -> u64 {
    STEPS_MS.into_iter().rev().find(|step| *step < step_ms).unwrap_or(TICK_STEP_MIN_MS)
}

fn seconds(ms: u64) -> String {
    match ms {
        0 => "0 s".to_owned(),
        60_000.. => format!("{}:{:02}", ms / 60_000, ms / 1000 % 60),
        _ if ms.is_multiple_of(1000) => format!("{} s", ms / 1000),
        _ => format!("{} s", (ms as f64 / 1000.0)),
    }
}
