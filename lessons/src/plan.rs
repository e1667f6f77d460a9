//! Workshop plans: timed agendas with presenter notes.

mod estimate;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::lesson::Closing;

pub use estimate::*;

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

impl Plan {
    /// Whether the plan leaves time to vote on devices. The demo is timed for a show of hands.
    pub fn is_timed_for_devices(&self) -> bool {
        self.minutes != DEMO_MINUTES
    }
}
