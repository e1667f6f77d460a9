//! The sandbox's saved scenarios, and the script that is being typed.
//!
//! Invariant: a save replaces only the version that this tab last read or wrote, and never removes
//! another scenario.

use serde::{Deserialize, Serialize};

use super::{PREFIX, get, set, try_set};

/// Bounds storage use.
pub(crate) const SCENARIOS_MAX: usize = 40;
const KEY: &str = "scenes";

/// A scenario written by the user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SavedScenario {
    /// The creation time in Unix milliseconds.
    pub(crate) id: u64,
    pub(crate) script: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SaveError {
    ListFull,
    /// The browser's storage is full or disabled.
    Storage,
}

/// The saved scenarios, most recent first.
pub(crate) fn all() -> Vec<SavedScenario> {
    get(KEY).unwrap_or_default()
}

/// Saves `script` in place of `base`. If another tab has changed `base`, saves it under a new ID.
pub(crate) fn save(
    base: Option<&SavedScenario>,
    script: String,
) -> Result<SavedScenario, SaveError> {
    let mut list = all();
    let saved = compare_and_swap(&mut list, base, script, js_sys::Date::now() as u64)?;
    try_set(KEY, &list).map(|()| saved).ok_or(SaveError::Storage)
}

fn compare_and_swap(
    list: &mut Vec<SavedScenario>,
    base: Option<&SavedScenario>,
    script: String,
    now_ms: u64,
) -> Result<SavedScenario, SaveError> {
    let id = match list.iter().position(|saved| Some(saved) == base) {
        Some(index) => list.remove(index).id,
        None if list.len() >= SCENARIOS_MAX => return Err(SaveError::ListFull),
        None => list.iter().map(|saved| saved.id + 1).fold(now_ms, u64::max),
    };
    let saved = SavedScenario { id, script };
    list.insert(0, saved.clone());
    Ok(saved)
}

pub(crate) fn delete(id: u64) {
    let mut list = all();
    list.retain(|saved| saved.id != id);
    set(KEY, &list);
}

/// The editor's unapplied text, unless it was typed over another `script`. Each tab has its own.
pub(crate) fn draft(script: &str) -> Option<String> {
    get_in_tab("draft").filter(|_| get_in_tab("draft-base").is_none_or(|base| base == script))
}

/// Stores or removes a script's text with its draft. Returns whether that succeeded.
pub(crate) fn set_draft(edit: Option<&(String, String)>) -> bool {
    let (script, draft) = edit.map(|(script, draft)| (script.as_str(), draft.as_str())).unzip();
    set_in_tab("draft-base", script);
    set_in_tab("draft", draft)
}

/// The drafts that Undo can bring back after `script` has opened, oldest first. The last may be one
/// that was typed over another script.
pub(crate) fn replaced_drafts(script: &str) -> Vec<String> {
    let mut all: Vec<String> = super::get_for_tab("replaced-drafts").unwrap_or_default();
    all.extend(get_in_tab("draft").filter(|text| draft(script).is_none() && !all.contains(text)));
    all
}

pub(crate) fn set_replaced_drafts(drafts: &[&str]) {
    super::set_for_tab("replaced-drafts", &drafts);
}

/// The URL fragment at which the user left one of the sandbox's two tabs.
pub(crate) fn last_fragment(tab: &str) -> Option<String> {
    get_in_tab(&format!("sandbox{tab}"))
}

pub(crate) fn set_last_fragment(tab: &str, fragment: &str) {
    set_in_tab(&format!("sandbox{tab}"), Some(fragment));
}

/// The URL fragment of this tab's scenario, if it is too long for a link.
pub(crate) fn oversized() -> Option<String> {
    get_in_tab("oversized")
}

/// A failure removes the old value, so that a reload never shows an outdated script.
pub(crate) fn set_oversized(fragment: Option<&str>) {
    if !set_in_tab("oversized", fragment) {
        set_in_tab("oversized", None);
    }
}

fn get_in_tab(name: &str) -> Option<String> {
    tab_storage()?.get_item(&format!("{PREFIX}{name}")).ok()?
}

fn set_in_tab(name: &str, text: Option<&str>) -> bool {
    let key = format!("{PREFIX}{name}");
    tab_storage().is_some_and(|storage| match text {
        Some(text) => storage.set_item(&key, text).is_ok(),
        None => storage.remove_item(&key).is_ok(),
    })
}

fn tab_storage() -> Option<web_sys::Storage> {
    web_sys::window()?.session_storage().ok()?
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn concurrent_edits_keep_both_versions() {
        let mut list = Vec::new();
        let base = compare_and_swap(&mut list, None, "base".into(), 7).unwrap();
        let first = compare_and_swap(&mut list, Some(&base), "first".into(), 7).unwrap();
        let second = compare_and_swap(&mut list, Some(&base), "second".into(), 7).unwrap();
        assert_eq!((first.id, second.id), (base.id, 8));
        assert_eq!(list, [second, first]);
    }

    #[test]
    fn a_full_list_accepts_edits_but_no_new_scenario() {
        let full: Vec<_> = (0..SCENARIOS_MAX as u64)
            .map(|id| SavedScenario { id, script: "old".into() })
            .collect();
        let mut list = full.clone();
        assert_eq!(compare_and_swap(&mut list, None, "new".into(), 99), Err(SaveError::ListFull));
        assert_eq!(list, full);
        assert_eq!(compare_and_swap(&mut list, full.first(), "new".into(), 99).unwrap().id, 0);
    }
}
