//! What Undo returns to.
//!
//! Invariant: Undo never drops text. What it overwrites goes back into the history.

/// Bounds the memory that Undo uses.
const ENTRIES_MAX: usize = 100;

/// Text that the user has typed, and that is not part of the scenario.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Typed {
    /// The editor's text.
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
    /// Starts with the `drafts` of an earlier page, whose versions are gone.
    pub(super) fn new(drafts: Vec<String>) -> Self {
        let entry = |draft| (None, Typed { draft: Some(draft), command: None });
        Self { entries: drafts.into_iter().map(entry).collect(), restored: Typed::default() }
    }

    /// Oldest first.
    pub(super) fn drafts(&self) -> Vec<&str> {
        self.entries.iter().filter_map(|(_, typed)| typed.draft.as_deref()).collect()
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

    /// Returns the previous version, and the text to put back. If that overwrites new text among the
    /// `current` fields, the next call returns it. Text that Undo has already shown comes last, so that
    /// it doesn't block the way to the older versions.
    pub(super) fn pop(&mut self, current: Typed) -> Option<(Option<V>, Typed)> {
        let (version, typed) = self.entries.pop()?;
        let (mut new, mut shown) = (Typed::default(), Typed::default());
        let fields = [
            (
                current.draft,
                &typed.draft,
                &mut self.restored.draft,
                [&mut new.draft, &mut shown.draft],
            ),
            (
                current.command,
                &typed.command,
                &mut self.restored.command,
                [&mut new.command, &mut shown.command],
            ),
        ];
        for (text, back, restored, [new, shown]) in fields {
            if back.is_some() && text != *back {
                let kept = if text == *restored { shown } else { new };
                *kept = text;
                restored.clone_from(back);
            }
        }
        if shown != Typed::default() {
            self.entries.insert(0, (None, shown));
        }
        if new != Typed::default() {
            self.push(None, new);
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
        let mut history = History::new(Vec::new());
        history.push(Some(0), Typed::default());
        history.push(Some(1), draft("old"));
        assert_eq!(history.pop(draft("new")), Some((Some(1), draft("old"))));
        assert_eq!(history.pop(draft("old")), Some((None, draft("new"))));
    }

    #[test]
    fn undo_walks_back_through_every_version_and_drops_no_draft() {
        let mut history = History::new(Vec::new());
        history.push(Some(0), draft("first"));
        history.push(Some(1), draft("second"));
        assert_eq!(history.pop(Typed::default()), Some((Some(1), draft("second"))));
        assert_eq!(history.pop(draft("second")), Some((Some(0), draft("first"))));
        assert_eq!(history.pop(draft("first")), Some((None, draft("second"))));
        assert_eq!(history.pop(draft("second")), Some((None, draft("first"))));
    }
}
