//! The one-hour path: its lessons and challenges, in order.

use crate::manifest::PATH;

/// The time that the path allows for a challenge.
pub const CHALLENGE_MINUTES: u32 = 5;

/// A lesson or a challenge on the path, by slug.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stop {
    /// A lesson.
    Lesson(&'static str),
    /// A challenge, which the learner can skip.
    Challenge(&'static str),
}

impl Stop {
    /// The lesson's or the challenge's slug.
    pub const fn slug(self) -> &'static str {
        let (Self::Lesson(slug) | Self::Challenge(slug)) = self;
        slug
    }
}

/// The slugs of the path's lessons.
pub fn lessons() -> impl Iterator<Item = &'static str> {
    PATH.iter().filter(|stop| matches!(stop, Stop::Lesson(_))).map(|stop| stop.slug())
}

/// A lesson's position among the path's lessons, counting from 1.
pub fn number(slug: &str) -> Option<usize> {
    lessons().position(|other| other == slug).map(|index| index + 1)
}

/// The challenge that follows a lesson on the path.
pub fn challenge_after(lesson: &str) -> Option<&'static str> {
    PATH.windows(2).find_map(|pair| match pair {
        [before, Stop::Challenge(slug)] if before.slug() == lesson => Some(*slug),
        _ => None,
    })
}

/// The lessons before and after a challenge on the path.
pub fn lessons_around(challenge: &str) -> Option<[&'static str; 2]> {
    PATH.windows(3).find_map(|stops| match stops {
        [before, Stop::Challenge(slug), after] if *slug == challenge => {
            Some([before.slug(), after.slug()])
        }
        _ => None,
    })
}
