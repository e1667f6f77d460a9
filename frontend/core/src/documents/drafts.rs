//! The code that a learner has written for one repair.
//!
//! Invariant: only an edit replaces a learner's own version. A suggestion, another tab and an import
//! each leave it among the others.

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drafts {
    /// What the editor showed last.
    pub shown: Option<String>,
    /// The learner's own versions, oldest first.
    own: Vec<String>,
}

impl Drafts {
    /// The learner has changed `old` into `new`, which `is_own` unless it is blank or the course's.
    pub fn edit(&mut self, old: &str, new: &str, is_own: bool) {
        self.own.retain(|it| it != old && it != new);
        self.own.extend(is_own.then(|| new.to_owned()));
        self.shown = Some(new.to_owned());
    }

    /// The own version to offer while the editor has `code`. Taking each offer leads through them all.
    pub fn other_than(&self, code: &str) -> Option<&str> {
        let earlier = self.own.iter().take_while(|it| *it != code).last();
        earlier.or(self.own.last()).map(String::as_str).filter(|it| *it != code)
    }

    /// Adds the versions from another browser.
    pub fn merge(&mut self, mut other: Self) {
        other.own.retain(|it| !self.own.contains(it));
        self.own.splice(..0, other.own);
        self.shown = self.shown.take().or(other.shown);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn offers(drafts: &Drafts, code: &str) -> Vec<String> {
        let next = |code: &&str| drafts.other_than(code);
        std::iter::successors(Some(code), next).skip(1).take(3).map(str::to_owned).collect()
    }

    #[test]
    fn typing_changes_one_version_and_an_edited_suggestion_is_another() {
        let mut drafts = Drafts::default();
        drafts.edit("starter", "a", true);
        drafts.edit("a", "ab", true);
        assert_eq!(drafts.other_than("ab"), None);
        assert_eq!(offers(&drafts, "suggestion"), ["ab"]);
        drafts.edit("suggestion", "c", true);
        assert_eq!(offers(&drafts, "c"), ["ab", "c", "ab"]);
        drafts.edit("c", "", false);
        assert_eq!(offers(&drafts, ""), ["ab"]);
    }

    #[test]
    fn two_tabs_that_edit_one_version_keep_both_results() {
        let mut drafts = Drafts::default();
        for (old, new) in [("starter", "a"), ("a", "first"), ("a", "second")] {
            drafts.edit(old, new, true);
        }
        assert_eq!(drafts.own, ["first", "second"]);
    }

    #[test]
    fn the_first_stored_format_opens_and_merges_without_a_loss() {
        let stored: Drafts = serde_json::from_str(include_str!("drafts-1.json")).unwrap();
        let mut drafts = Drafts::default();
        drafts.merge(stored.clone());
        drafts.merge(stored.clone());
        assert_eq!((&drafts, stored.own.len()), (&stored, 2));
        drafts.edit("starter", "local", true);
        drafts.merge(stored);
        assert_eq!((drafts.shown.as_deref(), drafts.own.len()), (Some("local"), 3));
    }
}
