//! Web Storage for progress and settings. The site also works without it.
//!
//! Values are small, and the event log is never stored here.

pub(crate) mod sandbox_tab;
pub(crate) mod upgrade;

use std::collections::BTreeMap;

use frontend_core::documents::Drafts;
use frontend_core::goal::Choice;
use frontend_core::running::Tried;
use frontend_core::session::record::Answers;
use frontend_core::session::saved::Place;
use frontend_core::session::saved::upgrade::StoredPlace;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use upgrade::get_for_lesson;

const GOAL_MOVES: &str = "fencepost.moves";
const TRIED: &str = "fencepost.tried";
pub(super) const PREFIX: &str = "fencepost.";

/// The learner's furthest progress in a lesson.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Progress {
    /// The furthest step.
    pub(crate) step: usize,
    /// The total number of steps.
    pub(crate) of: usize,
}

impl Progress {
    pub(crate) fn is_done(self) -> bool {
        self.of > 0 && self.step >= self.of
    }

    /// Whether the lesson is done, including its Part 2 if it has one. A lesson can gain one after
    /// the learner has finished it, so the `finished` variants decide.
    pub(crate) fn is_done_with(self, part_two: Option<&str>, finished: &[String]) -> bool {
        let has_finished = |variant| finished.is_empty() || finished.iter().any(|id| id == variant);
        self.is_done() && part_two.is_none_or(has_finished)
    }
}

/// The digest of a lesson's script, a variant and a step.
pub(crate) type TabPosition = (u32, String, usize);

/// Loads the saved position in a lesson.
pub(crate) fn place(slug: &str) -> Option<StoredPlace> {
    get_for_lesson::<Option<StoredPlace>>("place", slug)?
}

/// The page of a lesson that this tab has open.
pub(crate) fn tab_position(slug: &str) -> Option<TabPosition> {
    get_for_tab(&format!("{PREFIX}position.{slug}"))
}

pub(crate) fn set_tab_position(slug: &str, position: &TabPosition) {
    set_for_tab(&format!("{PREFIX}position.{slug}"), position);
}

pub(crate) fn set_place(slug: &str, place: &Place) {
    set(&format!("place.{slug}"), place);
}

/// Progress of every lesson, by slug.
pub(crate) fn all_progress() -> BTreeMap<String, Progress> {
    upgrade::progress(get("progress").unwrap_or_default())
}

/// Saves progress. The stored step never decreases, and a lesson that is done stays done.
/// Returns the stored progress.
pub(crate) fn save_progress(slug: &str, reached: Progress, part_two: Option<&str>) -> Progress {
    let mut all = all_progress();
    let known = all.entry(slug.to_owned()).or_default();
    let merged = advance(*known, known.is_done_with(part_two, &finished(slug)), reached);
    if merged != *known {
        *known = merged;
        set("progress", &all);
    }
    merged
}

/// Sets the lesson that the header's Continue link opens (`site/scripts/site/progress.js`).
pub(crate) fn set_current_lesson(slug: &str) {
    set("last-lesson", &slug);
}

/// The latest answers in any run of a lesson.
pub(crate) fn answers(slug: &str) -> Answers {
    get_for_lesson("answers", slug).or_else(|| upgrade::answers(slug)).unwrap_or_default()
}

pub(crate) fn set_answers(slug: &str, answers: &Answers) {
    set(&format!("answers.{slug}"), answers);
}

/// The code that the learner has written in a lesson, by the ID of its question.
pub(crate) fn drafts(slug: &str) -> BTreeMap<String, Drafts> {
    get_for_lesson("code", slug).unwrap_or_default()
}

/// Returns `None` if the storage is full or disabled.
pub(crate) fn set_drafts(slug: &str, drafts: &BTreeMap<String, Drafts>) -> Option<()> {
    try_set(&format!("code.{slug}"), drafts)
}

/// Merges new progress into saved progress, whose lesson may have had another number of steps.
fn advance(known: Progress, is_done: bool, reached: Progress) -> Progress {
    let furthest = if is_done { reached.of } else { known.step.min(reached.of - 1) };
    Progress { step: reached.step.max(furthest), of: reached.of }
}

/// The completed variants of a lesson.
pub(crate) fn finished(slug: &str) -> Vec<String> {
    get_for_lesson("finished", slug).unwrap_or_default()
}

/// Marks a variant as completed.
pub(crate) fn mark_finished(slug: &str, variant: &str) {
    let mut all = finished(slug);
    if !all.iter().any(|known| known == variant) {
        all.push(variant.to_owned());
        set(&format!("finished.{slug}"), &all);
    }
}

/// The latest attacks that the player made on a challenge, as move IDs.
pub(crate) fn attacks(slug: &str) -> Vec<Vec<String>> {
    get(&format!("attacks.{slug}")).unwrap_or_default()
}

pub(crate) fn update_attacks(slug: &str, edit: impl FnOnce(&mut Vec<Vec<String>>)) {
    let mut all = attacks(slug);
    edit(&mut all);
    set(&format!("attacks.{slug}"), &all);
}

/// The moves of the player's shortest win, or none.
pub(crate) fn best_win(slug: &str) -> Vec<String> {
    get(&format!("best.{slug}")).unwrap_or_default()
}

/// Saves a win if it is the shortest so far, and returns the shortest.
pub(crate) fn save_win(slug: &str, moves: Vec<String>) -> Vec<String> {
    let best = best_win(slug);
    if moves.is_empty() || (1..=moves.len()).contains(&best.len()) {
        return best;
    }
    set(&format!("best.{slug}"), &moves);
    moves
}

/// One lesson's exported progress. It omits the lab id, which grants write access to the lab.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ExportedProgress {
    #[serde(flatten)]
    pub(crate) progress: Progress,
    /// The completed variants.
    #[serde(default)]
    pub(crate) finished: Vec<String>,
    #[serde(default)]
    pub(crate) answers: Answers,
    /// A challenge's shortest win.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) best: Vec<String>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) code: BTreeMap<String, Drafts>,
}

/// Exports all progress, for transfer to another browser.
pub(crate) fn export_progress() -> BTreeMap<String, ExportedProgress> {
    let export = |(slug, progress): (String, Progress)| {
        let (finished, answers, best) = (finished(&slug), answers(&slug), best_win(&slug));
        let code = drafts(&slug);
        (slug, ExportedProgress { progress, finished, answers, best, code })
    };
    all_progress().into_iter().map(export).collect()
}

/// Merges exported progress without losing local progress.
pub(crate) fn import_progress(others: BTreeMap<String, ExportedProgress>) {
    let mut all = all_progress();
    for (slug, mut exported) in others {
        let slug = upgrade::slug(&slug);
        exported.finished.iter().for_each(|variant| mark_finished(&slug, variant));
        exported.answers.append(&mut answers(&slug));
        set_answers(&slug, &exported.answers);
        save_win(&slug, exported.best);
        for (question, other) in exported.code {
            let mut own = drafts(&slug);
            own.entry(question).or_default().merge(other);
            set_drafts(&slug, &own);
        }
        let known = all.entry(slug.clone()).or_default();
        if further(*known, exported.progress) != *known {
            *known = exported.progress;
            // Without a place, the lesson opens at its progress.
            set(&format!("place.{slug}"), &None::<Place>);
            set_for_tab(&format!("{PREFIX}position.{slug}"), &None::<TabPosition>);
        }
    }
    set("progress", &all);
    // The site's header listens for this, and the browser sends it only to other tabs.
    _ = web_sys::Event::new("storage")
        .map(|event| leptos::prelude::window().dispatch_event(&event));
}

/// Returns the progress with the larger completed fraction.
fn further(known: Progress, other: Progress) -> Progress {
    // The number of steps can differ between releases.
    if other.step * known.of.max(1) > known.step * other.of.max(1) { other } else { known }
}

/// Whether the visitor has caused a lost update on the home page.
pub(crate) fn has_lost_update() -> bool {
    get::<String>("lost-update").is_some()
}

pub(crate) fn set_has_lost_update() {
    set("lost-update", &"caused");
}

/// The URL of a public deployment, for links shared from localhost.
pub(crate) fn deployment_url() -> Option<String> {
    get("copy")
}

pub(crate) fn set_deployment_url(url: &str) {
    set("copy", &url);
}

pub(crate) fn set_last_room(room: &str) {
    set("last-room", &room);
}

/// A private deployment's access code, saved by `site/scripts/deployment/access.js`.
pub(crate) fn access_code() -> Option<String> {
    get("access")
}

/// Removes this code, unless another has replaced it. Returns whether it is gone.
pub(crate) fn forget_access_code(code: &str) -> bool {
    let is_saved = || access_code().as_deref() == Some(code);
    if is_saved() {
        set("access", &None::<String>);
    }
    !is_saved()
}

/// The room that this browser joined last. While it is open, its code admits new labs.
pub(crate) fn last_room() -> Option<String> {
    get("last-room")
}

pub(crate) fn is_access_notice_dismissed() -> bool {
    get::<String>("access-notice").is_some()
}

pub(crate) fn dismiss_access_notice() {
    set("access-notice", &"dismissed");
}

/// Returns `true` once a day, which is how long a spent budget lasts.
pub(crate) fn claim_budget_notice() -> bool {
    let reset = super::clock::next_day_ms().to_string();
    let is_first = get::<String>("budget-notice").as_ref() != Some(&reset);
    set("budget-notice", &reset);
    is_first
}

/// The ID of the goal that this tab is playing, and its finished moves.
pub(crate) fn goal_moves() -> Option<(String, Vec<Choice>)> {
    get_for_tab(GOAL_MOVES)
}

/// Returns `None` if the storage is full or disabled.
pub(crate) fn set_goal_moves(goal: &str, moves: &[Choice]) -> Option<()> {
    set_for_tab(GOAL_MOVES, &(goal, moves))
}

/// The part of the sandbox's table that this tab has filled in.
pub(crate) fn tried() -> Option<Tried> {
    get_for_tab(TRIED)
}

pub(crate) fn set_tried(tried: &Tried) {
    set_for_tab(TRIED, tried);
}

fn get_for_tab<T: DeserializeOwned>(key: &str) -> Option<T> {
    protocol::json::from_str(&tab_storage()?.get_item(key).ok()??).ok()
}

fn set_for_tab(key: &str, value: &impl Serialize) -> Option<()> {
    tab_storage()?.set_item(key, &serde_json::to_string(value).ok()?).ok()
}

pub(crate) fn tab_storage() -> Option<web_sys::Storage> {
    web_sys::window()?.session_storage().ok()?
}

pub(super) fn storage() -> Option<web_sys::Storage> {
    web_sys::window()?.local_storage().ok().flatten()
}

fn get<T: DeserializeOwned>(key: &str) -> Option<T> {
    let text = storage()?.get_item(&format!("{PREFIX}{key}")).ok().flatten()?;
    protocol::json::from_str(&text).ok()
}

fn set<T: Serialize>(key: &str, value: &T) {
    try_set(key, value);
}

fn try_set(key: &str, value: &impl Serialize) -> Option<()> {
    storage()?.set_item(&format!("{PREFIX}{key}"), &serde_json::to_string(value).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn import_never_lowers_local_progress() {
        let at = |step, of| Progress { step, of };
        assert_eq!(further(at(3, 8), at(5, 8)), at(5, 8));
        assert_eq!(further(at(8, 8), at(5, 8)), at(8, 8));
        assert_eq!(further(at(8, 8), at(9, 12)), at(8, 8), "that release has more steps");
        assert_eq!(further(Progress::default(), at(1, 8)), at(1, 8));
    }

    #[test]
    fn completion_survives_a_change_in_the_number_of_steps() {
        let at = |step, of| Progress { step, of };
        assert_eq!(advance(at(6, 6), true, at(1, 8)), at(8, 8));
        assert_eq!(advance(at(6, 6), false, at(1, 8)), at(6, 8));
        assert_eq!(advance(at(7, 9), false, at(1, 5)), at(4, 5), "fewer steps do not finish it");
    }

    #[test]
    fn full_progress_without_part_two_is_not_done() {
        let full = Progress { step: 6, of: 6 };
        assert!(!full.is_done_with(Some("strict"), &["unguarded".into()]));
        assert!(full.is_done_with(Some("strict"), &["unguarded".into(), "strict".into()]));
        assert!(full.is_done_with(None, &["unguarded".into()]));
    }
}
