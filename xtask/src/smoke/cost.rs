//! Estimates how much of the free plan's daily quotas the lessons use.

use std::collections::BTreeMap;

use serde::Deserialize;

/// The daily quota for Durable Object requests and, separately, for rows written.
const DAILY_QUOTA: f64 = 100_000.0;
/// The daily duration quota in seconds: 13,000 GB-s at 128 MB per object.
const FREE_AWAKE_S: f64 = 13_000.0 / 0.128;
const LEARNERS: f64 = 40.0;

/// A lab's usage.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
pub(super) struct Cost {
    pub(super) requests: u32,
    pub(super) rows_written: u32,
    /// Older releases omit this field.
    #[serde(default)]
    pub(super) awake_ms: u32,
}

/// By slug: the lesson's length in minutes, and its highest usage across variants.
#[derive(Debug, Default)]
pub(super) struct Costs(BTreeMap<&'static str, (u32, Cost)>);

impl Costs {
    pub(super) fn add(&mut self, slug: &'static str, minutes: u32, cost: Cost) {
        let (_, most) = self.0.entry(slug).or_insert((minutes, cost));
        most.requests = most.requests.max(cost.requests);
        most.rows_written = most.rows_written.max(cost.rows_written);
        most.awake_ms = most.awake_ms.max(cost.awake_ms);
    }

    /// Describes a workshop's worst-case hour.
    pub(super) fn summary(&self) -> String {
        let requests = self.hour(|cost| cost.requests);
        let rows = self.hour(|cost| cost.rows_written);
        let awake_s = self.hour(|cost| cost.awake_ms) / 1_000.0;
        let share = |each: f64, free: f64| each * LEARNERS / free * 100.0;
        format!(
            "an hour of the costliest lessons: {requests:.0} requests, {rows:.0} rows and \
             {awake_s:.0} s active per learner; {LEARNERS} learners use {:.0} %, {:.0} % and {:.0} % of the free daily quotas",
            share(requests, DAILY_QUOTA),
            share(rows, DAILY_QUOTA),
            share(awake_s, FREE_AWAKE_S),
        )
    }

    /// Fills an hour greedily with the lessons that cost the most per minute.
    fn hour(&self, metric: fn(&Cost) -> u32) -> f64 {
        let rate = |(minutes, cost): &(u32, Cost)| f64::from(metric(cost)) / f64::from(*minutes);
        let mut lessons: Vec<_> = self.0.values().collect();
        lessons.sort_by(|a, b| rate(b).total_cmp(&rate(a)));
        let (mut left, mut sum) = (60.0, 0.0);
        for lesson in lessons {
            let minutes = f64::from(lesson.0).min(left);
            left -= minutes;
            sum += rate(lesson) * minutes;
        }
        sum
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_summary_fills_an_hour_with_the_costliest_lessons() {
        let mut costs = Costs::default();
        let cost = |rows_written| Cost { requests: 5, rows_written, awake_ms: 100_000 };
        costs.add("cheap", 50, cost(50));
        costs.add("dear", 10, cost(100));
        costs.add("dear", 10, cost(200));
        costs.add("middling", 30, cost(90));
        assert_eq!(
            costs.summary(),
            "an hour of the costliest lessons: 12 requests, 310 rows and 240 s active per learner; 40 \
             learners use 0 %, 12 % and 9 % of the free daily quotas"
        );
    }
}
