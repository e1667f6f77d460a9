//! Maps former lesson slugs and moved steps to their current locations, for old links, bookmarks
//! and browser storage.
//!
//! A former slug starts with its file's number, which is not the lesson's position in the course.

/// Steps that moved to another lesson: the former lesson, the step ID and the current lesson.
const MOVED_STEPS: [(&str, &str, &str); 4] = [
    ("partition", "enough", "the-clock-jumps"),
    ("partition", "far", "the-clock-jumps"),
    ("somebody-elses-store", "back", "a-file-in-a-bucket"),
    ("somebody-elses-store", "file", "a-file-in-a-bucket"),
];

/// Returns the slug of the lesson that now contains this step.
pub fn lesson_with<'a>(slug: &'a str, step: &str) -> &'a str {
    let moved = MOVED_STEPS.iter().find(|(from, id, _)| (*from, *id) == (slug, step));
    moved.map_or(slug, |(_, _, to)| to)
}

/// All former slugs. The current slug is the part after the number.
const NUMBERED: [&str; 24] = [
    "01-one-name-one-writer",
    "02-the-lease",
    "03-the-paused-holder",
    "04-the-fence",
    "05-the-fencepost",
    "06-before-the-first-write",
    "07-renewal-is-not-acquisition",
    "08-lost-replies",
    "09-somebody-elses-store",
    "10-redlock",
    "11-the-clock-jumps",
    "12-partition",
    "13-one-hot-key",
    "14-the-bootstrap-cycle",
    "15-two-accounts-one-decision",
    "16-the-coordinator-dies",
    "17-the-decision-you-make-twice",
    "18-nobody-set-the-alarm",
    "19-overdraft-by-two-honest-votes",
    "20-the-fence-of-a-coordinator",
    "21-blast-radius",
    "22-where-consensus-is-the-answer",
    "23-a-transfer-under-a-lease",
    "24-half-a-step",
];

/// Returns each former slug with its current slug.
pub fn all() -> impl Iterator<Item = (&'static str, &'static str)> {
    NUMBERED.into_iter().filter_map(|former| Some((former, former.split_once('-')?.1)))
}

/// Maps a former slug to the current one. Any other name is returned unchanged.
pub fn current_slug(name: &str) -> &str {
    all().find(|(former, _)| *former == name).map_or(name, |(_, current)| current)
}

/// Returns the lesson's former slug, if it had one.
pub fn former_slug(slug: &str) -> Option<&'static str> {
    all().find(|(_, current)| *current == slug).map(|(former, _)| former)
}

// Deprecated aliases of released names.

#[deprecated(note = "renamed to `current_slug`")]
pub use self::current_slug as today;

#[deprecated(note = "renamed to `former_slug`")]
pub use self::former_slug as before;
