//! The tracks that follow the one-hour path, and the appendix.

use crate::catalog::path;
use crate::manifest::{APPENDIX, TRACKS};

/// A few lessons that answer one question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Track {
    /// The anchor on the home page.
    pub id: &'static str,
    /// A short name, for where the question does not fit.
    pub name: &'static str,
    /// The title.
    pub question: &'static str,
    /// What the last lesson's takeaways say to it.
    pub answer: &'static str,
    /// The lessons' slugs, in order.
    pub lessons: &'static [&'static str],
}

impl Track {
    /// Whether this is the [`APPENDIX`].
    pub fn is_appendix(&self) -> bool {
        self.id == APPENDIX.id
    }

    /// The first lesson that is not done.
    pub fn first_unfinished(&self, is_done: impl Fn(&str) -> bool) -> Option<&'static str> {
        self.lessons.iter().copied().find(|slug| !is_done(slug))
    }
}

/// The tracks, and then the appendix.
pub fn all() -> impl Iterator<Item = &'static Track> {
    TRACKS.iter().chain([&APPENDIX])
}

/// The track or appendix that contains a lesson.
pub fn of(slug: &str) -> Option<&'static Track> {
    all().find(|track| track.lessons.contains(&slug))
}

/// The first unfinished track, preferring one in which a lesson is done.
pub fn suggest(is_done: impl Fn(&str) -> bool) -> Option<&'static Track> {
    let unfinished = TRACKS.iter().filter(|track| track.first_unfinished(&is_done).is_some());
    unfinished.min_by_key(|track| !track.lessons.iter().any(|slug| is_done(slug)))
}

/// A lesson's place in its track, in the appendix or on the path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Place {
    /// The number that learners see, counting from 1.
    pub number: usize,
    /// The number of lessons there.
    pub n_lessons: usize,
    /// The previous lesson's slug.
    pub previous: Option<&'static str>,
    /// The next lesson's slug.
    pub next: Option<&'static str>,
}

impl Place {
    /// `None` unless `slug` names a full lesson.
    pub fn of(slug: &str) -> Option<Self> {
        let slugs = of(slug).map_or_else(|| path::lessons().collect(), |it| it.lessons.to_vec());
        let index = slugs.iter().position(|other| *other == slug)?;
        Some(Self {
            number: index + 1,
            n_lessons: slugs.len(),
            previous: slugs[..index].last().copied(),
            next: slugs.get(index + 1).copied(),
        })
    }
}
