//! Predicts when a workshop will finish, and which stop to skip if that is too late.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use room::plan::Stop;

pub(crate) const MINUTE_MS: u64 = 60_000;
/// A presenter can make up a smaller delay without skipping anything.
const LATE_MINUTES_MIN: i64 = 2;

/// Where a workshop is. All times are in Unix milliseconds.
pub(crate) struct Progress<'a> {
    pub(crate) stops: &'a [Stop],
    pub(crate) skipped: &'a BTreeSet<usize>,
    /// The index of the current stop.
    pub(crate) position: usize,
    /// The share of that stop which is still to come, without and with the screen that is open.
    pub(crate) share_left: RangeInclusive<f64>,
    pub(crate) started_at_ms: u64,
    pub(crate) stop_started_at_ms: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Forecast {
    pub(crate) finish_ms: u64,
    /// Negative if the workshop will finish early.
    pub(crate) minutes_late: i64,
    /// The shortest optional stop that makes up for the delay, or else the longest.
    pub(crate) to_skip: Option<usize>,
}

impl Forecast {
    pub(crate) fn is_late(self) -> bool {
        self.minutes_late >= LATE_MINUTES_MIN
    }
}

impl Progress<'_> {
    /// Assumes that everything still to come takes its planned time.
    pub(crate) fn forecast(&self, now_ms: u64) -> Option<Forecast> {
        let planned_ms = |stop: &Stop| u64::from(stop.minutes) * MINUTE_MS;
        let current_ms = planned_ms(self.stops.get(self.position)?) as f64;
        let spent_ms = now_ms.saturating_sub(self.stop_started_at_ms) as f64;
        let (least, most) = self.share_left.clone().into_inner();
        let left_ms = (current_ms - spent_ms).clamp(current_ms * least, current_ms * most) as u64;
        let later = self.stops.iter().enumerate().skip(self.position + 1);
        let later = later.filter(|(index, _)| !self.skipped.contains(index));
        let later_ms: u64 = later.clone().map(|(_, stop)| planned_ms(stop)).sum();

        let finish_ms = now_ms + left_ms + later_ms;
        let due_ms = self.started_at_ms + self.stops.iter().map(planned_ms).sum::<u64>();
        let minutes_late = ((finish_ms as f64 - due_ms as f64) / MINUTE_MS as f64).round() as i64;
        let optional = later.filter(|(_, stop)| stop.is_optional && stop.minutes > 0);
        let best = optional.min_by_key(|(_, stop)| {
            let surplus = i64::from(stop.minutes) - minutes_late;
            (surplus < 0, surplus.abs())
        });
        let to_skip = best.map(|(index, _)| index).filter(|_| minutes_late >= LATE_MINUTES_MIN);
        Some(Forecast { finish_ms, minutes_late, to_skip })
    }
}

/// [`Progress::share_left`] at one of a stop's screens, given the seconds that each takes.
pub(crate) fn share_left(seconds: &[u32], screen: usize) -> RangeInclusive<f64> {
    let total = f64::from(seconds.iter().sum::<u32>().max(1));
    let from = |first: usize| f64::from(seconds.iter().skip(first).sum::<u32>()) / total;
    from(screen + 1)..=from(screen)
}

#[cfg(test)]
mod tests {
    use room::plan::Content;

    use super::*;

    /// The finish minute, the delay and the stop to skip, in a plan of 3 + 10 + 7 + 3 minutes.
    fn at(
        (position, since): (usize, u64),
        share_left: RangeInclusive<f64>,
        minute: u64,
        skipped: &[usize],
    ) -> (u64, i64, Option<usize>) {
        let slide = Stop::new("", Content::Slide(String::new()));
        let stops = [(3, false), (10, false), (7, true), (3, true)]
            .map(|(minutes, is_optional)| Stop { minutes, is_optional, ..slide.clone() });
        let progress = Progress {
            stops: &stops,
            skipped: &skipped.iter().copied().collect(),
            position,
            share_left,
            started_at_ms: 0,
            stop_started_at_ms: since * MINUTE_MS,
        };
        let found = progress.forecast(minute * MINUTE_MS).unwrap();
        (found.finish_ms / MINUTE_MS, found.minutes_late, found.to_skip)
    }

    #[test]
    fn a_delay_carries_over_to_the_next_stop() {
        assert_eq!(at((0, 0), 0.0..=1.0, 2, &[]), (23, 0, None));
        assert_eq!(at((0, 0), 0.0..=1.0, 13, &[]), (33, 10, Some(2)));
        assert_eq!(at((1, 13), 0.9..=1.0, 13, &[]), (33, 10, Some(2)));
    }

    #[test]
    fn the_pace_within_a_stop_shows_before_the_stop_ends() {
        let seconds = [30, 180, 60, 30];
        assert_eq!(at((1, 3), share_left(&seconds, 0), 7, &[]), (26, 3, Some(3)));
        assert_eq!(at((1, 3), share_left(&seconds, 1), 7, &[]), (23, 0, None));
        assert_eq!(at((1, 3), share_left(&seconds, 3), 7, &[]), (18, -5, None));
    }

    #[test]
    fn a_skipped_stop_moves_the_finish_and_is_not_suggested_again() {
        assert_eq!(at((1, 13), 0.9..=1.0, 13, &[2]), (26, 3, Some(3)));
        assert_eq!(at((1, 13), 0.9..=1.0, 13, &[2, 3]), (23, 0, None));
    }
}
