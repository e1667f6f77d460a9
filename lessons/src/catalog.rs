//! The course index.

pub mod path;
pub mod short;
pub mod track;

use serde::{Deserialize, Serialize};

use crate::manifest;
use short::{Version, full_slug, is_short};
use track::{Place, Track};

/// The slug of lesson 0.
pub const FIRST_LESSON: &str = "what-is-a-durable-object";

/// The slug of the one-hour path's first lesson, which "Start the course" opens.
pub const PATH_START: &str = manifest::PATH[0].slug();

/// A lesson's metadata.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The number by which plans and the CLI can name the lesson. Learners see its [`Place`]
    /// instead. An extra lesson has 0, like the first: see [`Self::is_numbered`].
    pub number: u32,
    /// The name used in file paths and URLs: `the-fence`.
    pub slug: String,
    /// The title.
    pub title: String,
    /// One or two sentences.
    pub summary: String,
    /// The estimated duration.
    pub minutes: u32,
    /// Whether the lesson is on the one-hour path.
    #[serde(default)]
    pub in_an_hour: bool,
}

impl Entry {
    /// Whether the lesson has a [`Self::number`], as opposed to an extra lesson.
    pub fn is_numbered(&self) -> bool {
        self.number > 0 || self.slug == FIRST_LESSON
    }

    /// The number, if any, followed by the title.
    pub fn heading(&self) -> String {
        match self.number {
            0 if !self.is_numbered() => self.title.clone(),
            number => format!("{number} {}", self.title),
        }
    }

    /// The lesson's track, or the appendix.
    pub fn track(&self) -> Option<&'static Track> {
        track::of(full_slug(&self.slug))
    }

    /// Whether the lesson is on the path or in a track. Such a lesson tells one story, so its page
    /// folds reference material and names no variant, which would give away the repair.
    pub fn is_story(&self) -> bool {
        self.in_an_hour || self.track().is_some_and(|track| !track.is_appendix())
    }

    /// The title, after the lesson's place in its track or on the one-hour path.
    pub fn label(&self) -> String {
        match Place::of(&self.slug) {
            Some(place) => format!("{} of {} · {}", place.number, place.n_lessons, self.title),
            None => self.title.clone(),
        }
    }

    /// The line above the title, with the lesson's place in the course and its duration.
    pub fn place(&self) -> String {
        match Place::of(&self.slug) {
            Some(Place { number, n_lessons, .. }) => {
                let name = self.track().map_or("One-hour path", |track| track.name);
                format!("{name} · {number} of {n_lessons} · about {} min", self.minutes)
            }
            None if self.slug.is_empty() => "Found by the model checker".to_owned(),
            None if Version::of(&self.slug) == Some(Version::Demo) => "Demo".to_owned(),
            None if is_short(&self.slug) => "Short version".to_owned(),
            None => format!("Extra lesson · about {} min", self.minutes),
        }
    }
}

/// The entry with this slug.
pub fn find<'a>(course: &'a [Entry], slug: &str) -> Option<&'a Entry> {
    course.iter().find(|entry| entry.slug == slug)
}

/// A track's entries, in order.
pub fn of_track<'a>(course: &'a [Entry], track: &Track) -> Vec<&'a Entry> {
    track.lessons.iter().filter_map(|slug| find(course, slug)).collect()
}

/// A heading and the entries for the path, for each track and for the appendix.
pub fn groups(course: &[Entry]) -> Vec<(String, Vec<&Entry>)> {
    let tracks = track::all()
        .map(|track| (format!("{}: {}", track.name, track.question), of_track(course, track)));
    [("The one-hour path".to_owned(), of_path(course))].into_iter().chain(tracks).collect()
}

/// The lessons of the one-hour path, in order.
pub fn of_path(course: &[Entry]) -> Vec<&Entry> {
    path::lessons().filter_map(|slug| find(course, slug)).collect()
}

/// The total duration of the one-hour path, with its challenges.
pub fn minutes_of_the_hour(course: &[Entry]) -> u32 {
    let minutes = |stop: &path::Stop| match stop {
        path::Stop::Lesson(slug) => Some(find(course, slug)?.minutes),
        path::Stop::Challenge(_) => Some(path::CHALLENGE_MINUTES),
    };
    manifest::PATH.iter().filter_map(minutes).sum()
}
