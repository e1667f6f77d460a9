//! Estimates how long a room spends at a stop. The rates are assumptions, not measurements.

use serde::{Deserialize, Serialize};

/// To show and explain one step or one page.
const SCREEN_SECONDS: u32 = 30;
/// To read a question, vote, and explain the answer.
const VOTE_SECONDS: u32 = 90;
/// A split vote gets two minutes of discussion, and every second vote is assumed to split.
const DISCUSSION_SECONDS: u32 = 60;
/// To read a question, take a show of hands, and explain the answer.
const SHOW_OF_HANDS_SECONDS: u32 = 60;
/// The words on one projected page.
const PAGE_WORDS: usize = 120;

/// What takes time at a stop.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
    /// The attack, the vote and the verdicts, which add up to [`Self::CHALLENGE`].
    pub const CHALLENGE_PARTS: [Self; 3] = [
        Self { n_screens: Self::CHALLENGE.n_screens - 2, n_votes: 0, ..Self::CHALLENGE },
        Self::QUESTION,
        Self { n_screens: 2, n_votes: 0, activity_minutes: 0 },
    ];

    /// One step of a lesson. A code review takes a minute to read.
    pub fn step(has_question: bool, is_review: bool) -> Self {
        Self { n_screens: 1, n_votes: has_question.into(), activity_minutes: is_review.into() }
    }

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
        self.seconds(true).div_ceil(60)
    }

    /// The duration. Without audience devices, each vote is a show of hands.
    pub fn seconds(self, has_devices: bool) -> u32 {
        let vote =
            if has_devices { VOTE_SECONDS + DISCUSSION_SECONDS } else { SHOW_OF_HANDS_SECONDS };
        self.n_screens * SCREEN_SECONDS + self.n_votes * vote + self.activity_minutes * 60
    }
}

impl core::iter::Sum for Estimate {
    fn sum<I: Iterator<Item = Self>>(parts: I) -> Self {
        parts.fold(Self::default(), |sum, part| Self {
            n_screens: sum.n_screens + part.n_screens,
            n_votes: sum.n_votes + part.n_votes,
            activity_minutes: sum.activity_minutes + part.activity_minutes,
        })
    }
}
