//! Maps former lesson slugs and steps to their current locations, for old links, bookmarks and
//! browser storage.
//!
//! A former slug starts with its file's number, which is not the lesson's position in the course.

/// Steps that moved to another lesson: the former lesson, the step ID and the current lesson.
const MOVED_STEPS: [(&str, &str, &str); 7] = [
    ("partition", "enough", "the-clock-jumps"),
    ("partition", "far", "the-clock-jumps"),
    ("somebody-elses-store", "back", "a-file-in-a-bucket"),
    ("somebody-elses-store", "file", "a-file-in-a-bucket"),
    ("the-lease", "jump", "the-clock-jumps"),
    ("the-lease", "put-right", "the-clock-jumps"),
    ("the-lease", "two-believe", "the-clock-jumps"),
];

/// Removed steps: the lesson, the step ID and the closest remaining step. A moved step is listed
/// under the lesson that it moved to.
const REMOVED_STEPS: &[(&str, &str, &str)] = &[
    ("the-paused-holder-demo", "works", "pause"),
    ("the-coordinator-dies-short", "second", "guess"),
    ("the-coordinator-dies-short", "back", "restarts"),
    ("before-the-first-write", "begins", "lands"),
    ("before-the-first-write", "unclaimed", "again"),
    ("before-the-first-write", "works", "pause"),
    ("before-the-first-write", "writes", "lands"),
    ("blast-radius", "late", "dies"),
    ("half-a-step", "overtaken", "lease"),
    ("lost-replies", "asks-again", "lost-write"),
    ("lost-replies", "lost-grant", "lost-write"),
    ("lost-replies", "pay-once", "repair"),
    ("lost-replies", "retry", "twice"),
    ("lost-replies", "works", "lost-write"),
    ("nobody-set-the-alarm", "between", "waits"),
    ("nobody-set-the-alarm", "hand", "waits"),
    ("one-hot-key", "done", "both"),
    ("one-name-one-writer", "in-order", "again"),
    ("one-name-one-writer", "lost", "hand-over"),
    ("one-name-one-writer", "spelling", "two-maps"),
    ("one-name-one-writer", "swapped", "two-maps"),
    ("partition", "late", "cut"),
    ("partition", "other-line", "cut"),
    ("partition", "shares", "merge"),
    ("partition", "two-shops", "cut"),
    ("partition", "works", "cut"),
    ("redlock", "counter", "late"),
    ("redlock", "order", "late"),
    ("redlock", "works", "late"),
    ("renewal-is-not-acquisition", "gap", "write"),
    ("renewal-is-not-acquisition", "pause", "gone"),
    ("renewal-is-not-acquisition", "works", "gone"),
    ("somebody-elses-store", "gap", "counted"),
    ("the-bootstrap-cycle", "emergency", "repaired"),
    ("the-bootstrap-cycle", "open", "works"),
    ("the-clock-jumps", "date", "ahead"),
    ("the-clock-jumps", "enough", "far"),
    ("the-clock-jumps", "jump", "ahead"),
    ("the-clock-jumps", "looks", "takes-over"),
    ("the-clock-jumps", "no-date", "ahead"),
    ("the-clock-jumps", "put-right", "ahead"),
    ("the-clock-jumps", "right", "ahead"),
    ("the-clock-jumps", "two-believe", "ahead"),
    ("the-coordinator-dies", "again", "back"),
    ("the-decision-you-make-twice", "callers", "again"),
    ("the-decision-you-make-twice", "overtaken", "again"),
    ("the-decision-you-make-twice", "two", "again"),
    ("the-fence", "restart", "stale"),
    ("the-fence", "works", "pause"),
    ("the-fencepost", "reads", "pause"),
    ("the-fencepost", "same-gap", "gap"),
    ("the-lease", "leaves", "alarm"),
    ("the-paused-holder", "delay", "wakes"),
    ("the-paused-holder", "too-late", "repair"),
    ("two-accounts-one-decision", "dropped", "no"),
    ("two-accounts-one-decision", "price", "late"),
    ("two-leaders", "wakes", "late"),
    ("where-consensus-is-the-answer", "cut", "three"),
];

/// The steps behind a position that was saved as a number alone, as releases up to `6ff03a06` did.
/// Each line has a lesson, a variant and its step IDs at that time. Editing a lesson never changes it.
const FORMER_STEPS: &str = include_str!("former_steps.txt");

/// Titles that released plan files can use to name a lesson, with its slug.
const FORMER_TITLES: [(&str, &str); 4] = [
    ("before-the-first-write", "Fence the old holder before you read"),
    ("lost-replies", "Lost replies: idempotency keys"),
    ("lost-replies", "Lost replies: deleting the lock"),
    ("lost-replies", "Lost replies: retries without a lock"),
];

/// The titles that a lesson had in earlier releases, oldest first.
pub fn former_titles(slug: &str) -> impl Iterator<Item = &'static str> {
    FORMER_TITLES.iter().filter(move |(own, _)| *own == slug).map(|(_, title)| *title)
}

/// Returns the slug of the lesson that now contains this step.
pub fn lesson_with<'a>(slug: &'a str, step: &str) -> &'a str {
    let moved = MOVED_STEPS.iter().find(|(from, id, _)| (*from, *id) == (slug, step));
    moved.map_or(slug, |(_, _, to)| to)
}

/// Maps a removed step of this lesson to its replacement. Any other step is returned unchanged.
pub fn current_step<'a>(slug: &str, step: &'a str) -> &'a str {
    let removed = REMOVED_STEPS.iter().find(|(lesson, id, _)| (*lesson, *id) == (slug, step));
    removed.map_or(step, |(_, _, replacement)| replacement)
}

/// Maps a what-if's former ID to its current one. Any other ID is returned unchanged.
pub(crate) fn current_what_if(id: &str) -> &str {
    match id {
        "half-transfer-4" => "bob-down",
        _ => id,
    }
}

/// Returns the step IDs that a position refers to, if it was saved without them. An empty `variant`
/// means the lesson's first.
pub fn former_steps(slug: &str, variant: &str) -> Option<Vec<String>> {
    FORMER_STEPS.lines().find_map(|line| {
        let mut words = line.split(' ');
        let is_match = words.next()? == slug && [words.next()?, ""].contains(&variant);
        is_match.then(|| words.map(str::to_owned).collect())
    })
}

/// Converts a position among the `former` steps to one among the `current` steps. Position 0 is the
/// introduction. A removed step becomes the next one that remains, or the page after the last step.
pub fn current_position(position: usize, former: &[String], current: &[String]) -> usize {
    let Some(index) = position.checked_sub(1) else { return 0 };
    let mut ahead = former.iter().skip(index);
    let found = ahead.find_map(|id| current.iter().position(|other| other == id));
    1 + found.unwrap_or(current.len() + index.saturating_sub(former.len()))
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
