//! Reads the progress and the sandbox's drafts that earlier releases left in Web Storage.

use std::collections::BTreeMap;

use frontend_core::documents::{Document, Edit};
use frontend_core::session::record::Answers;
use lessons::former_names;
use serde::de::DeserializeOwned;

use super::{Progress, get, get_for_tab, place, sandbox_tab, tab_storage};
use crate::browser::documents::library;

/// Today's slug for one that was stored or exported.
pub(super) fn slug(stored: &str) -> String {
    former_names::current_slug(stored).to_owned()
}

/// Migrates former slugs. If both slugs have progress, the furthest step wins.
pub(super) fn progress(stored: BTreeMap<String, Progress>) -> BTreeMap<String, Progress> {
    let mut all = BTreeMap::<String, Progress>::new();
    for (name, progress) in stored {
        let known = all.entry(slug(&name)).or_default();
        if progress.step >= known.step {
            *known = progress;
        }
    }
    all
}

/// Reads a per-lesson value, falling back to the lesson's former slug.
pub(super) fn get_for_lesson<T: DeserializeOwned>(kind: &str, slug: &str) -> Option<T> {
    let read = |name: &str| get(&format!("{kind}.{name}"));
    read(slug).or_else(|| read(former_names::former_slug(slug)?))
}

/// Releases up to 0.2 kept only the last run's answers, in its place.
pub(super) fn answers(slug: &str) -> Option<Answers> {
    Some(place(slug)?.answers)
}

/// Release 0.2 kept typed text only in the tab. Moves it into the document of the script `in_url`,
/// oldest first and ending with the text to show.
pub(crate) fn adopt_drafts(document: &mut Document, in_url: &str) {
    let mut drafts: Vec<String> = get_for_tab("replaced-drafts").unwrap_or_default();
    let draft = sandbox_tab::get("draft");
    let is_current =
        draft.is_some() && sandbox_tab::get("draft-base").is_none_or(|base| base == in_url);
    drafts.extend(draft);
    drafts.extend((!is_current && !drafts.is_empty()).then(|| in_url.to_owned()));
    let saves: Vec<_> =
        drafts.into_iter().map(|text| document.write(&library(), text, Edit::Whole)).collect();
    if !saves.is_empty() && saves.iter().all(Result::is_ok) {
        sandbox_tab::set_open((in_url.to_owned(), document.clone(), None));
        sandbox_tab::set("draft", None);
        sandbox_tab::set("draft-base", None);
        _ = tab_storage().map(|storage| storage.remove_item("replaced-drafts"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_migrates_from_former_slugs() {
        let at = |step| Progress { step, of: 8 };
        let stored = [
            ("03-the-paused-holder", at(5)),
            ("04-the-fence", at(2)),
            ("the-fence", at(3)),
            ("the-lease", at(1)),
        ];
        let stored = stored.map(|(name, progress)| (name.to_owned(), progress));
        let found = progress(BTreeMap::from(stored));
        let found: Vec<_> =
            found.iter().map(|(slug, progress)| (slug.as_str(), progress.step)).collect();
        assert_eq!(found, [("the-fence", 3), ("the-lease", 1), ("the-paused-holder", 5)]);
    }
}
