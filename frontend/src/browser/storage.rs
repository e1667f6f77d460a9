//! What the browser keeps between visits: progress, the lab and place of each lesson, the
//! theme. Nothing here is needed: with storage switched off, the page forgets, that is all.
//!
//! Invariant: what is kept is small and never the log; the log is the lab's. What an earlier release
//! kept under a lesson's former name is found, and from then on kept under today's.

use std::collections::BTreeMap;

use lessons::former_names;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

const PREFIX: &str = "fencepost.";

/// Where the learner is in a lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Place {
    /// The lab in which it runs.
    pub(crate) lab: String,
    /// Which variant of the script.
    pub(crate) variant: String,
    /// Which step is open; 0 is the introduction.
    pub(crate) step: usize,
    /// The option chosen, by question.
    #[serde(default)]
    pub(crate) answers: BTreeMap<String, usize>,
    /// A step was being run when this was kept.
    #[serde(default)]
    pub(crate) running: bool,
}

/// How far a learner ever got in a lesson.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Progress {
    /// The furthest step.
    pub(crate) step: usize,
    /// How many there are.
    pub(crate) of: usize,
}

impl Progress {
    /// Whether the lesson was taken to its end.
    pub(crate) fn is_done(self) -> bool {
        self.of > 0 && self.step >= self.of
    }
}

/// The lesson's place, if there is one.
pub(crate) fn place(slug: &str) -> Option<Place> {
    of_lesson("place", slug)
}

/// Keeps a lesson's place.
pub(crate) fn set_place(slug: &str, place: &Place) {
    set(&format!("place.{slug}"), place);
}

/// Progress of every lesson, by slug.
pub(crate) fn all_progress() -> BTreeMap<String, Progress> {
    under_todays_names(get("progress").unwrap_or_default())
}

/// An earlier release may have gone on under the former name: the furthest step counts.
fn under_todays_names(kept: BTreeMap<String, Progress>) -> BTreeMap<String, Progress> {
    let mut all = BTreeMap::<String, Progress>::new();
    for (name, progress) in kept {
        let known = all.entry(former_names::today(&name).to_owned()).or_default();
        if progress.step >= known.step {
            *known = progress;
        }
    }
    all
}

/// Keeps the furthest step of a lesson; going back does not lose it.
pub(crate) fn note_progress(slug: &str, reached: Progress) {
    let mut all = all_progress();
    let known = all.entry(slug.to_owned()).or_default();
    if reached.step > known.step || reached.of != known.of {
        *known = Progress { step: reached.step.max(known.step), of: reached.of };
        set("progress", &all);
    }
}

/// The variants of a lesson that were taken to their end.
pub(crate) fn finished(slug: &str) -> Vec<String> {
    of_lesson("finished", slug).unwrap_or_default()
}

/// Keeps that this one was, too.
pub(crate) fn note_finished(slug: &str, variant: &str) {
    let mut all = finished(slug);
    if !all.iter().any(|known| known == variant) {
        all.push(variant.to_owned());
        set(&format!("finished.{slug}"), &all);
    }
}

/// What was taken to its end in one lesson, and how far one is in it. Without the name of its lab,
/// which is the permission to act in it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Taken {
    #[serde(flatten)]
    pub(crate) progress: Progress,
    /// The variants that were taken to their end.
    #[serde(default)]
    pub(crate) finished: Vec<String>,
}

/// How far one is in every lesson, to be taken to another browser.
pub(crate) fn taken() -> BTreeMap<String, Taken> {
    let of = |(slug, progress): (String, Progress)| {
        let finished = finished(&slug);
        (slug, Taken { progress, finished })
    };
    all_progress().into_iter().map(of).collect()
}

/// Takes in what another browser knew. Nothing that was reached here is lost.
pub(crate) fn take_in(others: BTreeMap<String, Taken>) {
    let mut all = all_progress();
    for (slug, taken) in others {
        let slug = former_names::today(&slug).to_owned();
        taken.finished.iter().for_each(|variant| note_finished(&slug, variant));
        let known = all.entry(slug).or_default();
        *known = further(*known, taken.progress);
    }
    set("progress", &all);
}

/// The one that is further on in its lesson.
fn further(known: Progress, other: Progress) -> Progress {
    // Releases may differ in how many steps there are.
    if other.step * known.of.max(1) > known.step * other.of.max(1) { other } else { known }
}

/// A scene that somebody has made.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct OwnScene {
    /// When it was begun, in ms since 1970, which is also its name.
    pub(crate) id: u64,
    /// Its script.
    pub(crate) script: String,
}

/// More would fill a browser's storage, and nobody looks through them.
const SCENES_MAX: usize = 40;

/// One's own scenes, the last one first.
pub(crate) fn scenes() -> Vec<OwnScene> {
    get("scenes").unwrap_or_default()
}

/// Keeps a scene, in place of what it was before.
pub(crate) fn keep_scene(scene: OwnScene) {
    let mut all = scenes();
    all.retain(|one| one.id != scene.id);
    all.insert(0, scene);
    all.truncate(SCENES_MAX);
    set("scenes", &all);
}

/// Forgets a scene.
pub(crate) fn forget_scene(id: u64) {
    let mut all = scenes();
    all.retain(|one| one.id != id);
    set("scenes", &all);
}

/// The address of a copy that others can open, where this one is on one's own machine.
pub(crate) fn copy_address() -> Option<String> {
    get("copy")
}

/// Keeps it.
pub(crate) fn set_copy_address(address: &str) {
    set("copy", &address);
}

/// The theme chosen: `light` or `dark`; nothing when the system decides.
pub(crate) fn theme() -> Option<String> {
    get("theme")
}

/// Keeps the theme.
pub(crate) fn set_theme(theme: Option<&str>) {
    set("theme", &theme);
}

/// The secret of a seat, and whether it is this very page that had it.
pub(crate) fn seat(room: &str) -> Option<(String, bool)> {
    let key = format!("{PREFIX}room.{room}");
    let kept = |storage: Option<web_sys::Storage>| storage?.get_item(&key).ok().flatten();
    let of_page = kept(storage_of_page()).map(|secret| (secret, true));
    of_page.or_else(|| kept(storage()).map(|secret| (secret, false)))
}

/// Keeps the secret of a seat: for this page, and for when the browser comes back.
pub(crate) fn set_seat(room: &str, secret: &str) {
    for storage in [storage_of_page(), storage()].into_iter().flatten() {
        let _ = storage.set_item(&format!("{PREFIX}room.{room}"), secret);
    }
}

/// What somebody has said in a room.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Vote {
    pub(crate) lesson: String,
    pub(crate) variant: String,
    pub(crate) step: String,
    pub(crate) question: String,
    pub(crate) option: usize,
}

/// All votes of this browser in a room, in their order.
pub(crate) fn votes(room: &str) -> Vec<Vote> {
    get(&format!("votes.{room}")).unwrap_or_default()
}

/// Keeps a vote; a later one on the same question replaces it.
pub(crate) fn note_vote(room: &str, vote: Vote) {
    let mut all = votes(room);
    let is_same = |one: &Vote| (&one.lesson, &one.question) == (&vote.lesson, &vote.question);
    all.retain(|one| !is_same(one));
    all.push(vote);
    set(&format!("votes.{room}"), &all);
}

/// When a plan was begun in a room, in ms since 1970, and which one.
pub(crate) fn plan(room: &str) -> Option<(usize, u64)> {
    get(&format!("plan.{room}"))
}

/// Keeps it.
pub(crate) fn set_plan(room: &str, plan: Option<(usize, u64)>) {
    set(&format!("plan.{room}"), &plan);
}

/// The leader's key, where this page has been opened with it.
pub(crate) fn room_key(room: &str) -> Option<String> {
    storage_of_page()?.get_item(&format!("{PREFIX}key.{room}")).ok().flatten()
}

/// Keeps it for this page alone: another window of the same browser may be on a wall.
pub(crate) fn set_room_key(room: &str, key: &str) {
    if let Some(storage) = storage_of_page() {
        let _ = storage.set_item(&format!("{PREFIX}key.{room}"), key);
    }
}

/// It outlasts a reload, and is no other page's.
fn storage_of_page() -> Option<web_sys::Storage> {
    web_sys::window()?.session_storage().ok().flatten()
}

fn storage() -> Option<web_sys::Storage> {
    web_sys::window()?.local_storage().ok().flatten()
}

/// What is kept of a lesson under its name, or else under its former one.
fn of_lesson<T: DeserializeOwned>(what: &str, slug: &str) -> Option<T> {
    let under = |name: &str| get(&format!("{what}.{name}"));
    under(slug).or_else(|| under(former_names::before(slug)?))
}

fn get<T: DeserializeOwned>(key: &str) -> Option<T> {
    let text = storage()?.get_item(&format!("{PREFIX}{key}")).ok().flatten()?;
    serde_json::from_str(&text).ok()
}

fn set<T: Serialize>(key: &str, value: &T) {
    if let (Some(storage), Ok(text)) = (storage(), serde_json::to_string(value)) {
        let _ = storage.set_item(&format!("{PREFIX}{key}"), &text);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_from_elsewhere_never_lowers_what_is_there() {
        let at = |step, of| Progress { step, of };
        assert_eq!(further(at(3, 8), at(5, 8)), at(5, 8));
        assert_eq!(further(at(8, 8), at(5, 8)), at(8, 8));
        assert_eq!(further(at(8, 8), at(9, 12)), at(8, 8), "that release has more steps");
        assert_eq!(further(Progress::default(), at(1, 8)), at(1, 8));
    }

    #[test]
    fn progress_is_found_under_a_former_name() {
        let at = |step| Progress { step, of: 8 };
        let kept = [
            ("03-the-paused-holder", at(5)),
            ("04-the-fence", at(2)),
            ("the-fence", at(3)),
            ("the-lease", at(1)),
        ];
        let kept = kept.map(|(name, progress)| (name.to_owned(), progress));
        let found = under_todays_names(BTreeMap::from(kept));
        let found: Vec<_> = found.iter().map(|(slug, one)| (slug.as_str(), one.step)).collect();
        assert_eq!(found, [("the-fence", 3), ("the-lease", 1), ("the-paused-holder", 5)]);
    }
}
