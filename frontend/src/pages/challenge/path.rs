//! A challenge as a stop on the one-hour path.

use lessons::catalog::path;

use crate::browser::storage;

/// The URL of the path's next lesson, if the learner has finished the one before this challenge and
/// not the one after it.
pub(super) fn next_lesson_url(challenge: &str) -> Option<String> {
    let [before, after] = path::lessons_around(challenge)?;
    let progress = storage::all_progress();
    let is_done = |slug: &str| progress.get(slug).is_some_and(|saved| saved.is_done());
    (is_done(before) && !is_done(after)).then(|| format!("/lessons/{after}"))
}
