//! Estimates how much of the free plan's daily quotas the lessons use.

use std::collections::BTreeMap;

use lessons::manifest;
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
    pub(super) awake_ms: u32,
}

/// By slug: a lesson's length in minutes, and the usage of all its parts. A challenge has no length.
#[derive(Debug, Default)]
pub(super) struct Costs(BTreeMap<String, (Option<u32>, Cost)>);

type Metric = fn(&Cost) -> u32;

impl Costs {
    /// Adds one lab: a part of a lesson, or a challenge.
    pub(super) fn add(&mut self, slug: &str, minutes: Option<u32>, cost: Cost) {
        let (_, sum) = self.0.entry(slug.to_owned()).or_insert((minutes, Cost::default()));
        sum.requests += cost.requests;
        sum.rows_written += cost.rows_written;
        sum.awake_ms += cost.awake_ms;
    }

    /// Describes a workshop's usual hour and its worst case, on a line each.
    pub(super) fn summary(&self) -> [String; 2] {
        [
            describe("the one-hour path", |metric| self.path(metric)),
            describe("an hour of the costliest lessons", |metric| self.hour(metric)),
        ]
    }

    fn path(&self, metric: Metric) -> f64 {
        let stops = manifest::PATH.iter().filter_map(|stop| self.0.get(stop.slug()));
        stops.map(|(_, cost)| f64::from(metric(cost))).sum()
    }

    /// Fills an hour greedily with the lessons that cost the most per minute.
    fn hour(&self, metric: Metric) -> f64 {
        let per_minute = |(minutes, cost): &(Option<u32>, Cost)| {
            let minutes = f64::from((*minutes)?);
            Some((f64::from(metric(cost)) / minutes, minutes))
        };
        let mut lessons: Vec<_> = self.0.values().filter_map(per_minute).collect();
        lessons.sort_by(|(a, _), (b, _)| b.total_cmp(a));
        let (mut left, mut sum) = (60.0, 0.0);
        for (rate, minutes) in lessons {
            let minutes = minutes.min(left);
            left -= minutes;
            sum += rate * minutes;
        }
        sum
    }
}

fn describe(name: &str, total: impl Fn(Metric) -> f64) -> String {
    let (requests, rows) = (total(|cost| cost.requests), total(|cost| cost.rows_written));
    let awake_s = total(|cost| cost.awake_ms) / 1_000.0;
    let share = |each: f64, free: f64| each * LEARNERS / free * 100.0;
    format!(
        "{name}: {requests:.0} requests, {rows:.0} rows and {awake_s:.0} s active per learner; \
         {LEARNERS} learners use {:.0} %, {:.0} % and {:.0} % of the free daily quotas",
        share(requests, DAILY_QUOTA),
        share(rows, DAILY_QUOTA),
        share(awake_s, FREE_AWAKE_S),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lesson_costs_both_of_its_parts() {
        let mut costs = Costs::default();
        let cost = |rows_written| Cost { requests: 5, rows_written, awake_ms: 100_000 };
        costs.add("cheap", Some(50), cost(50));
        costs.add("the-paused-holder", Some(10), cost(100));
        costs.add("the-paused-holder", Some(10), cost(200));
        costs.add("middling", Some(30), cost(90));
        costs.add("renew-your-way-in", None, cost(200));
        assert_eq!(
            costs.summary(),
            [
                "the one-hour path: 15 requests, 500 rows and 300 s active per learner; 40 learners \
                 use 1 %, 20 % and 12 % of the free daily quotas",
                "an hour of the costliest lessons: 17 requests, 410 rows and 340 s active per \
                 learner; 40 learners use 1 %, 16 % and 13 % of the free daily quotas"
            ]
        );
    }
}
