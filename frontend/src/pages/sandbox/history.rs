//! What Undo returns to.
//!
//! Invariant: Undo never drops text that it has not restored itself.

/// Bounds the memory that Undo uses.
const ENTRIES_MAX: usize = 100;

/// Text that the user has typed, and that is not part of the scenario.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Typed {
    /// The editor's text, if it differs from the script.
    pub(super) draft: Option<String>,
    /// The command line's text.
    pub(super) command: Option<String>,
}

pub(super) struct History<V> {
    /// What each action has replaced, oldest first: a version, text, or both.
    entries: Vec<(Option<V>, Typed)>,
    /// The text that Undo has last put in each field.
    restored: Typed,
}

impl<V> History<V> {
    pub(super) fn new() -> Self {
        Self { entries: Vec::new(), restored: Typed::default() }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Whether [`Self::pop`] would return a version, and not only text.
    pub(super) fn changes_version(&self) -> bool {
        self.entries.last().is_some_and(|(version, _)| version.is_some())
    }

    pub(super) fn push(&mut self, version: Option<V>, replaced: Typed) {
        self.entries.push((version, replaced));
        if self.entries.len() > ENTRIES_MAX {
            self.entries.remove(0);
        }
    }

    /// Returns the previous version, and the text to put back. If that overwrites newer text among the
    /// `current` fields, the next call returns it.
    pub(super) fn pop(&mut self, current: Typed) -> Option<(Option<V>, Typed)> {
        let (version, typed) = self.entries.pop()?;
        let displace =
            |current: Option<String>, back: &Option<String>, restored: &mut Option<String>| {
                back.as_ref()?;
                let earlier = std::mem::replace(restored, back.clone());
                current.filter(|text| Some(text) != earlier.as_ref() && Some(text) != back.as_ref())
            };
        let displaced = Typed {
            draft: displace(current.draft, &typed.draft, &mut self.restored.draft),
            command: displace(current.command, &typed.command, &mut self.restored.command),
        };
        if displaced != Typed::default() {
            self.push(None, displaced);
        }
        Some((version, typed))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn draft(text: &str) -> Typed {
        Typed { draft: Some(text.to_owned()), command: None }
    }

    #[test]
    fn a_draft_that_undo_overwrites_comes_back_with_the_next_undo() {
        let mut history = History::new();
        history.push(Some(0), Typed::default());
        history.push(Some(1), draft("old"));
        assert_eq!(history.pop(draft("new")), Some((Some(1), draft("old"))));
        assert_eq!(history.pop(draft("old")), Some((None, draft("new"))));
        assert_eq!(history.pop(draft("new")), Some((Some(0), Typed::default())));
        assert!(history.is_empty());
    }

    #[test]
    fn undo_walks_back_through_the_drafts_that_it_has_restored() {
        let mut history = History::new();
        history.push(Some(0), draft("first"));
        history.push(Some(1), draft("second"));
        assert_eq!(history.pop(Typed::default()), Some((Some(1), draft("second"))));
        assert_eq!(history.pop(draft("second")), Some((Some(0), draft("first"))));
        assert!(history.is_empty());
    }
}
