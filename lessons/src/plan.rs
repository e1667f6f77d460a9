//! Workshop plans: timed agendas with presenter notes.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::estimate::Estimate;
use crate::talk::Closing;

/// The duration of the built-in plan for the demo.
pub const DEMO_MINUTES: u32 = 10;

/// A workshop's agenda.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Plan {
    /// The total duration.
    pub minutes: u32,
    /// The workshop's title.
    pub title: String,
    /// The agenda items, in order.
    #[serde(rename = "stop")]
    pub stops: Vec<Stop>,
}

/// An agenda item: a lesson, a challenge, or another activity with a title.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stop {
    /// The slug of a lesson, a short version or a challenge. They share one namespace.
    #[serde(default)]
    pub lesson: Option<String>,
    /// The item's title. A lesson or a challenge needs none.
    #[serde(default)]
    pub title: Option<String>,
    /// The planned duration.
    pub minutes: u32,
    /// The presenter's talking points and questions. A lesson or a challenge defaults to its note
    /// in the [`PresenterGuide`].
    #[serde(default)]
    pub notes: String,
    /// Whether the item can be skipped if time runs short.
    #[serde(default)]
    pub can_be_skipped: bool,
}

/// Text that only a presenter's pages download: the contents of `/presenter-guide.json`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct PresenterGuide {
    /// The text of each slide in the built-in plans, by title.
    pub slides: BTreeMap<String, String>,
    /// How to present each lesson and challenge, by slug.
    pub notes: BTreeMap<String, String>,
    /// What takes time in each lesson, short version, challenge and article, by slug. The build
    /// computes it.
    #[serde(default)]
    pub estimates: BTreeMap<String, Estimate>,
    /// What each lesson adds to the closing slide, by the slug of the full lesson.
    #[serde(default)]
    pub closings: BTreeMap<String, Closing>,
}

/// A workshop's progress relative to its plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The minute at which the current item is scheduled to end.
    pub until_minute: u32,
    /// The number of minutes behind schedule.
    pub n_late: u32,
    /// The index of the next skippable item, if the workshop is behind schedule.
    pub to_skip: Option<usize>,
}

impl Plan {
    /// Whether the plan leaves time to vote on devices. The demo is timed for a show of hands.
    pub fn is_timed_for_devices(&self) -> bool {
        self.minutes != DEMO_MINUTES
    }

    /// The progress at `minute`, where `stop` is the index of the current item.
    #[deprecated(note = "it counts a delay only from the end of the current item")]
    pub fn progress(&self, stop: usize, minute: u32) -> Progress {
        let until_minute = self.stops.iter().take(stop + 1).map(|stop| stop.minutes).sum();
        let n_late = minute.saturating_sub(until_minute);
        let ahead = self.stops.iter().enumerate().skip(stop + 1);
        let to_skip = ahead.filter(|(_, stop)| stop.can_be_skipped).map(|(index, _)| index).next();
        Progress { until_minute, n_late, to_skip: to_skip.filter(|_| n_late > 0) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[allow(deprecated, reason = "released programs still call it")]
    fn late_workshop_suggests_the_next_skippable_stop() {
        let stop = |minutes, can_be_skipped| Stop {
            lesson: None,
            title: Some("Talk".to_owned()),
            minutes,
            notes: String::new(),
            can_be_skipped,
        };
        let stops = vec![stop(3, false), stop(12, false), stop(5, true)];
        let plan = Plan { minutes: 20, title: String::new(), stops };
        let at = |stop, minute| {
            let Progress { until_minute, n_late, to_skip } = plan.progress(stop, minute);
            (until_minute, n_late, to_skip)
        };
        assert_eq!(at(0, 2), (3, 0, None));
        assert_eq!(at(1, 15), (15, 0, None));
        assert_eq!(at(1, 18), (15, 3, Some(2)));
        assert_eq!(at(2, 25), (20, 5, None));
    }
}
