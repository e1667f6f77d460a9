//! The course: one line for each lesson.

use serde::{Deserialize, Serialize};
use strum::EnumString;

/// One line of the catalogue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// From 1; the order of the course. 0: it is in no course.
    pub number: u32,
    /// The name of its files and its page: `the-fence`.
    pub slug: String,
    /// The title.
    pub title: String,
    /// Which part of the course.
    pub part: Part,
    /// One or two sentences.
    pub summary: String,
    /// How long it takes.
    pub minutes: u32,
    /// Whether it can be taken: every one can. Programs that read the index may ask.
    pub available: bool,
    /// Whether it is one of the few for those who have an hour.
    #[serde(default)]
    pub in_an_hour: bool,
}

impl Entry {
    /// Number and title: `4 The fence`.
    pub fn heading(&self) -> String {
        match self.number {
            0 => self.title.clone(),
            number => format!("{number} {}", self.title),
        }
    }

    /// Where it stands, and how long it takes: above its title.
    pub fn place(&self) -> String {
        match self.number {
            0 if self.slug.is_empty() => "Found by the model checker".to_owned(),
            0 => format!("Extra lesson · about {} min", self.minutes),
            number => format!("Lesson {number} · about {} min", self.minutes),
        }
    }
}

/// How long the lessons take that are for an hour.
pub fn minutes_of_the_hour(course: &[Entry]) -> u32 {
    course.iter().filter(|entry| entry.in_an_hour).map(|entry| entry.minutes).sum()
}

/// A part of the course.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString)]
#[strum(serialize_all = "snake_case")]
pub enum Part {
    /// Lessons 1 to 10.
    LeasesAndFences,
    /// Lessons 11 to 16.
    TheWorldOutside,
    /// Lessons 17 to 24.
    TwoPhaseCommit,
}

impl Part {
    /// Every part, in order.
    pub const ALL: [Self; 3] = [Self::LeasesAndFences, Self::TheWorldOutside, Self::TwoPhaseCommit];

    /// Its title.
    pub fn title(self) -> &'static str {
        match self {
            Self::LeasesAndFences => "Leases and fences",
            Self::TheWorldOutside => "Clocks, networks and external systems",
            Self::TwoPhaseCommit => "Two-phase commit",
        }
    }

    /// Its lessons. Those beside the course are in no part's list.
    pub fn lessons(self, course: &[Entry]) -> impl Iterator<Item = &Entry> {
        course.iter().filter(move |entry| entry.part == self && entry.number > 0)
    }
}
