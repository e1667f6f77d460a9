//! x: where each event and each time is on the axis, and which ticks it has.
//!
//! By time, events that stand closer than [`GAP_MIN`] are drawn apart, and the ticks move with
//! them, so that nothing overlaps and no tick lies.

use crate::playback::tracks::{At, Tracks};

/// Space before the first event and after the last.
pub(super) const MARGIN_LEFT: f64 = 18.0;
const MARGIN_RIGHT: f64 = 64.0;

/// The least distance between two events.
pub const GAP_MIN: f64 = 9.0;

/// So many times [`IDLE_WIDTH`] is the room for all that is tried again in vain.
const RETRIES_WIDTH: f64 = 1.8;

/// When nothing happens for longer than this, somebody reads, and the story must not shrink
/// while they do.
const IDLE_MS: u64 = 1_500;
/// So wide is such a time drawn, where all of them together leave enough for the others.
const IDLE_WIDTH: f64 = 60.0;

/// So many ticks in view, if the events allow it.
const TICKS_MIN: usize = 5;
/// Half of the widest name of a tick.
pub(super) const TICK_HALF: f64 = 18.0;
/// Below this nothing can be told apart.
const TICK_STEP_MIN_MS: u64 = 10;

/// What x means.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Axis {
    /// One step for each event.
    Order,
    /// The time.
    #[default]
    Time,
}

/// What lies between an event and the one before it.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Gap {
    /// So many ms.
    Time(u64),
    /// A long time in which nothing happened.
    Idle,
    /// The event is one more try in vain; all of them share one place.
    Retry,
}

/// A stretch of the log that is drawn shorter than it was.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Cut {
    /// Its left edge.
    pub left: f64,
    /// Its right edge.
    pub right: f64,
    /// How long it was.
    pub ms: u64,
    /// How often the same was tried again in it; 0 when nothing happened at all.
    pub n_retries: u32,
}

/// Where each event is on the axis.
#[derive(Clone, Debug, PartialEq, Default)]
pub struct Scale {
    /// For each event its x.
    pub xs: Vec<f64>,
    times_ms: Vec<u64>,
    n_retries: Vec<u32>,
    /// The first event of the story; what was set up before it takes no room.
    pub(super) first: usize,
    /// Pixels for one ms; only by time.
    slope: f64,
    /// How wide the whole diagram is.
    pub width: f64,
}

impl Scale {
    /// Places the events from the first of the story on so that all of them fit into `width`, or
    /// as many as there is room for. `zoom` stretches that.
    pub fn new(tracks: &Tracks, axis: Axis, width: f64, zoom: f64) -> Self {
        let (times_ms, n_retries) = (tracks.times_ms.clone(), tracks.n_retries.clone());
        let n = times_ms.len();
        let first = tracks.begun_at.unwrap_or(n);
        let mut scale = Self { first, times_ms, n_retries, width, ..Self::default() };
        let gaps: Vec<Gap> = (first + 1..n).map(|index| scale.gap_before(index)).collect();
        let room = (width * zoom - MARGIN_LEFT - MARGIN_RIGHT).max(80.0);
        let is_run =
            |nth: usize| gaps[nth] == Gap::Retry && (nth == 0 || gaps[nth - 1] != Gap::Retry);
        let n_runs = (0..gaps.len()).filter(|nth| is_run(*nth)).count() as f64;
        let n_idle = gaps.iter().filter(|gap| **gap == Gap::Idle).count() as f64;
        let n_cut = n_idle + n_runs * RETRIES_WIDTH;
        let idle_width = IDLE_WIDTH.min(room * 0.4 / n_cut.max(1.0)).max(GAP_MIN);
        let step = match axis {
            Axis::Order => {
                let n_steps = gaps.iter().filter(|gap| **gap != Gap::Retry).count() as f64;
                let room = room - n_runs * idle_width * RETRIES_WIDTH;
                (room / n_steps.max(1.0)).clamp(14.0 * zoom.max(1.0), 84.0 * zoom)
            }
            Axis::Time => {
                scale.slope = time_slope(&gaps, room - n_cut * idle_width);
                GAP_MIN
            }
        };
        let mut x = MARGIN_LEFT;
        scale.xs = vec![x; (first + 1).min(n)];
        for (nth, gap) in gaps.iter().enumerate() {
            x += match gap {
                Gap::Retry if is_run(nth) => idle_width * RETRIES_WIDTH,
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

    /// Whether this event is one more try in vain, which shares its place with the others.
    pub fn is_retry(&self, index: usize) -> bool {
        index > self.first && self.n_retries[index] > 0
    }

    /// Where this point is. A time beyond the log is as far as the picture goes.
    pub fn x(&self, at: At) -> f64 {
        match at {
            At::Event(index) => self.xs.get(index).copied().unwrap_or(MARGIN_LEFT),
            At::Between(one, other) => (self.x(At::Event(one)) + self.x(At::Event(other))) / 2.0,
            At::Time(time_ms) => self.x_of_time(time_ms),
        }
    }

    fn x_of_time(&self, time_ms: u64) -> f64 {
        let after = self.times_ms.partition_point(|known| *known <= time_ms);
        if after == 0 {
            return MARGIN_LEFT;
        }
        let (x0, t0) = (self.xs[after - 1], self.times_ms[after - 1]);
        match self.xs.get(after) {
            Some(x1) => {
                let share = (time_ms - t0) as f64 / (self.times_ms[after] - t0).max(1) as f64;
                x0 + (x1 - x0) * share
            }
            None => (x0 + (time_ms - t0) as f64 * self.slope).min(self.width),
        }
    }

    /// The cursor that a click at this x stands for: the nearest event has happened.
    pub fn cursor_at(&self, x: f64) -> usize {
        let after = self.xs.partition_point(|known| *known <= x);
        if after == 0 {
            return usize::from(self.xs.first().is_some_and(|first| first - x < GAP_MIN));
        }
        let nearer_next = self.xs.get(after).is_some_and(|next| next - x < x - self.xs[after - 1]);
        after + usize::from(nearer_next)
    }

    /// Times worth a tick between two x, with their labels.
    pub fn ticks(&self, from_x: f64, to_x: f64) -> Vec<(f64, String)> {
        let Some(start_ms) = self.times_ms.get(self.first) else { return Vec::new() };
        if self.slope == 0.0 {
            return self.order_ticks(from_x, to_x);
        }
        let mut step_ms = nice_step(90.0 / self.slope);
        loop {
            let ticks = self.ticks_every(step_ms, *start_ms, (from_x, to_x));
            // Where many events stand apart a step of the slope is wider than the view.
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
                // A name at the very edge would be cut.
                if is_clear && x >= from_x && x <= to_x - TICK_HALF {
                    ticks.push((x, seconds(n * step_ms)));
                }
            }
        }
        ticks
    }

    /// The stretches in view that are drawn shorter than they were.
    pub fn cuts(&self, from_x: f64, to_x: f64) -> Vec<Cut> {
        let (low, high) = self.in_view(from_x, to_x);
        let mut cuts = Vec::new();
        for index in low.max(self.first + 1)..(high + 1).min(self.xs.len()) {
            let until = match self.gap_before(index) {
                Gap::Idle if self.slope > 0.0 => index,
                Gap::Retry if !self.is_retry(index - 1) => {
                    let after = (index..self.xs.len()).find(|next| !self.is_retry(*next));
                    after.unwrap_or(self.xs.len()) - 1
                }
                _ => continue,
            };
            cuts.push(Cut {
                left: self.xs[index - 1],
                right: self.xs[index],
                ms: self.times_ms[until] - self.times_ms[index - 1],
                n_retries: self.n_retries[until],
            });
        }
        cuts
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
        let after = self.xs.partition_point(|known| *known <= x);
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

    /// The events between two x: first, and one past the last.
    pub fn in_view(&self, from_x: f64, to_x: f64) -> (usize, usize) {
        let low = self.xs.partition_point(|x| *x < from_x).max(self.first);
        let high = self.xs.partition_point(|x| *x <= to_x);
        (low, high.max(low))
    }
}

/// Pixels for one ms, so that the gaps that are wider than the least fill the room.
fn time_slope(gaps: &[Gap], room: f64) -> f64 {
    let in_ms = |gap: &Gap| if let Gap::Time(ms) = gap { Some(*ms as f64) } else { None };
    let gaps_ms: Vec<f64> = gaps.iter().filter_map(in_ms).collect();
    let mut slope = room / gaps_ms.iter().sum::<f64>().max(1.0);
    for _ in 0..6 {
        let (mut narrow, mut wide_ms) = (0.0, 0.0);
        for passed_ms in &gaps_ms {
            if passed_ms * slope < GAP_MIN { narrow += GAP_MIN } else { wide_ms += passed_ms }
        }
        if wide_ms == 0.0 {
            break;
        }
        slope = ((room - narrow) / wide_ms).max(0.004);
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

/// The next smaller one.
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
