//! Estimates how long a room spends at a stop. The rates are assumptions, not measurements.

use serde::{Deserialize, Serialize};

/// To show and explain one step or one page.
const SCREEN_SECONDS: u32 = 30;
/// To read a question, vote, and explain the answer.
const VOTE_SECONDS: u32 = 90;
/// A split vote gets two minutes of discussion, and every second vote is assumed to split.
const DISCUSSION_SECONDS: u32 = 60;
/// The words on one projected page.
const PAGE_WORDS: usize = 120;

/// What takes time at a stop.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Estimate {
    /// The steps and pages.
    pub n_screens: u32,
    /// The votes, each with its discussion.
    pub n_votes: u32,
    /// The time in which attendees read code, talk to a neighbor or play.
    pub activity_minutes: u32,
}

impl Estimate {
    /// One question.
    pub const QUESTION: Self = Self { n_screens: 0, n_votes: 1, activity_minutes: 0 };
    /// Five minutes of play, a solution at two moves per screen, a vote and two verdicts.
    pub const CHALLENGE: Self = Self { n_screens: 9, n_votes: 1, activity_minutes: 5 };

    /// A text that the presenter pages through.
    pub fn text(text: &str) -> Self {
        let n_pages = text.split_whitespace().count().div_ceil(PAGE_WORDS).max(1);
        Self { n_screens: n_pages as u32, ..Self::default() }
    }

    /// A slide. If it asks a question, attendees discuss it.
    pub fn slide(text: &str) -> Self {
        Self { activity_minutes: if text.contains('?') { 2 } else { 0 }, ..Self::text(text) }
    }

    /// A scenario. Attendees explore one without steps, for as long as they play a challenge.
    pub fn scenario(n_steps: usize) -> Self {
        let activity_minutes = if n_steps == 0 { Self::CHALLENGE.activity_minutes } else { 0 };
        Self { n_screens: 1 + n_steps as u32, n_votes: 0, activity_minutes }
    }

    /// The duration, rounded up.
    pub fn minutes(self) -> u32 {
        let voting = self.n_votes * (VOTE_SECONDS + DISCUSSION_SECONDS);
        (self.n_screens * SCREEN_SECONDS + voting).div_ceil(60) + self.activity_minutes
    }
}
