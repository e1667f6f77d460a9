//! The document that one tab has on screen, and how its edits become versions.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{
    COMPOSITION_BYTES_MAX, DocumentId, Files, Kind, Library, NotSaved, TYPING_BYTES_MAX, Version,
};

/// How a text has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Edit {
    /// A few characters were added.
    Insertion,
    /// A character was removed, or an input method replaced a few.
    Deletion,
    /// A paste, a change to a selection, a run or a button's change, which is a version of its own.
    Whole,
}

impl Edit {
    /// Classifies a change in a text field.
    pub fn between(before: &str, after: &str) -> Self {
        let shared = |pairs: &mut dyn Iterator<Item = (char, char)>| -> usize {
            pairs.take_while(|(a, b)| a == b).map(|(a, _)| a.len_utf8()).sum()
        };
        let n_start = shared(&mut before.chars().zip(after.chars()));
        let (before, after) = (&before[n_start..], &after[n_start..]);
        let n_end = shared(&mut before.chars().rev().zip(after.chars().rev()));
        let (removed, added) = (&before[..before.len() - n_end], &after[..after.len() - n_end]);
        // An input method replaces a few characters on each keystroke, and Backspace removes one.
        let is_keystroke = match added {
            "" => removed.chars().count() == 1,
            _ => !added.contains(|c: char| c.is_ascii()) && removed.len() <= COMPOSITION_BYTES_MAX,
        };
        match removed {
            _ if added.len() > TYPING_BYTES_MAX => Self::Whole,
            "" => Self::Insertion,
            _ if is_keystroke => Self::Deletion,
            _ => Self::Whole,
        }
    }
}

/// Why a text has left its saved document, which stays as it was.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fork {
    /// Another tab has changed the document.
    Conflict,
    /// Another script was pasted over it.
    Replacement,
    /// The caller asked for it.
    Copy,
}

/// What this tab has done to the latest version.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
enum Typing {
    /// Nothing, so the next edit starts a new version.
    #[default]
    Stopped,
    Inserting,
    /// It has been deleting from this text, unless a version has that text.
    Deleting(Option<String>),
}

/// A tab stores this for a reload. Field names must not change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Document {
    kind: Kind,
    /// `None` until the first save, unless the document was opened by name.
    id: Option<DocumentId>,
    text: String,
    /// The text that this tab opened or last saved. A save is a compare-and-swap against it.
    base: String,
    #[serde(skip)]
    typing: Typing,
    #[serde(skip)]
    pub fork: Option<Fork>,
}

impl Document {
    /// Opens the saved document whose text this is, or else a new one. Opening saves nothing.
    pub fn with_text(library: &Library<'_>, kind: Kind, text: String) -> Self {
        let saved =
            library.list(kind).into_iter().find(|it| !it.is_deleted && it.latest.text == text);
        Self::new(kind, saved.map(|saved| saved.id), text)
    }

    /// Opens the latest version of a document, or `default` if it has none.
    pub fn with_id(library: &Library<'_>, id: DocumentId, default: String) -> Self {
        let text = library.latest(&id).map_or(default, |version| version.text);
        Self::new(id.kind, Some(id), text)
    }

    fn new(kind: Kind, id: Option<DocumentId>, text: String) -> Self {
        Self { kind, id, base: text.clone(), text, typing: Typing::Stopped, fork: None }
    }

    pub fn id(&self) -> Option<&DocumentId> {
        self.id.as_ref()
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    /// Whether the library lists this text as the document's latest version.
    pub fn is_saved(&self, library: &Library<'_>) -> bool {
        let latest =
            self.id().filter(|id| !library.is_deleted(id)).and_then(|id| library.latest(id));
        latest.is_some_and(|version| version.text == self.text)
    }

    /// Whether the last edit could not be saved.
    pub fn has_unsaved_edit(&self) -> bool {
        self.text != self.base
    }

    /// Leaves the saved document as it is. The next edit is saved in a new one.
    pub fn detach(&mut self, library: &Library<'_>, reason: Fork) {
        if self.id.take().is_some_and(|id| library.latest(&id).is_some()) {
            self.fork = Some(reason);
        }
    }

    /// Saves what is now in the document's text field. The run beside a model stays, unless another file
    /// was pasted over it.
    pub fn input(&mut self, library: &Library<'_>, file: String) -> Result<(), NotSaved> {
        let before = Files::of(&self.text);
        let edit = Edit::between(before.file, &file);
        let mut text = Files { file: &file, ..before }.text();
        if self.kind == Kind::Scenario && edit == Edit::Whole && replaces(before.file, &file) {
            text = file;
            self.detach(library, Fork::Replacement);
            // Cutting the text and pasting it back returns to the same document.
            self.id = Self::with_text(library, self.kind, text.clone()).id;
            self.base = if self.id.is_some() { text.clone() } else { String::new() };
        }
        self.write(library, text, edit)
    }

    /// Saves the run beside a scenario's file.
    pub fn input_run(&mut self, library: &Library<'_>, run: &str) -> Result<(), NotSaved> {
        let before = Files::of(&self.text);
        let edit = Edit::between(before.run.unwrap_or_default(), run);
        self.write(library, Files { run: Some(run), ..before }.text(), edit)
    }

    /// Makes `text` the document's text, even if it cannot be saved.
    pub fn write(
        &mut self,
        library: &Library<'_>,
        text: String,
        edit: Edit,
    ) -> Result<(), NotSaved> {
        self.text = text;
        let typing = std::mem::take(&mut self.typing);
        let mut latest = self.id().and_then(|id| library.latest(id));
        let is_newer = |it: &Version| it.text != self.base && it.text != self.text;
        // A plan belongs to its room, so both tabs' texts become versions of the one document.
        if self.kind != Kind::Plan && latest.take_if(|it| is_newer(it)).is_some() {
            self.detach(library, Fork::Conflict);
        }
        let is_blank = |text: &str| text.trim().is_empty();
        if latest.is_some() || !is_blank(&self.text) || !is_blank(&self.base) {
            let id = self.id.get_or_insert_with(|| library.unused_id(self.kind)).clone();
            self.typing = self.store(library, &id, latest, (typing, edit))?;
            library.undelete(&id);
        }
        self.base.clone_from(&self.text);
        Ok(())
    }

    /// Saves the text as it is, in a version that no typing replaces.
    pub fn keep(&mut self, library: &Library<'_>) -> Result<(), NotSaved> {
        self.write(library, self.text.clone(), Edit::Whole)
    }

    fn store(
        &self,
        library: &Library<'_>,
        id: &DocumentId,
        latest: Option<Version>,
        (typing, edit): (Typing, Edit),
    ) -> Result<Typing, NotSaved> {
        let version = |text: &str, is_draft| Version {
            text: text.to_owned(),
            at_ms: library.now_ms,
            is_draft,
        };
        let new = version(&self.text, edit != Edit::Whole);
        let is_own_draft = match latest {
            Some(latest) if latest.text == self.text => {
                if latest.is_draft && !new.is_draft {
                    library.replace_latest(id, &new)?;
                }
                return Ok(if new.is_draft { typing } else { Typing::Stopped });
            }
            Some(latest) => {
                latest.is_draft && latest.text == self.base && typing != Typing::Stopped
            }
            None => {
                // The first edit of an example or a link also saves the original.
                if self.base != self.text && !self.base.trim().is_empty() {
                    library.append(id, &version(&self.base, false))?;
                }
                false
            }
        };
        let mut typing = match (edit, typing) {
            (Edit::Whole, _) => Typing::Stopped,
            (Edit::Insertion, _) => Typing::Inserting,
            (Edit::Deletion, _) if !is_own_draft => Typing::Deleting(None),
            (Edit::Deletion, Typing::Deleting(from)) => Typing::Deleting(from),
            (Edit::Deletion, _) => Typing::Deleting(Some(self.base.clone())),
        };
        // Holding Backspace removes much in small edits, so the text from before them is kept.
        if let Typing::Deleting(from) = &mut typing
            && let Some(from) = from.take_if(|from| from.len() > self.text.len() + TYPING_BYTES_MAX)
        {
            library.replace_latest(id, &version(&from, false))?;
            library.append(id, &new)?;
        } else if is_own_draft && new.is_draft {
            library.replace_latest(id, &new)?;
        } else {
            library.append(id, &new)?;
        }
        Ok(typing)
    }
}

/// Whether fewer than half of the lines of `before` are left in `after`.
fn replaces(before: &str, after: &str) -> bool {
    let left: BTreeSet<&str> = after.lines().map(str::trim).collect();
    let lines = || before.lines().map(str::trim).filter(|line| !line.is_empty());
    let n_lines = lines().count();
    // An edit within a short script changes most of its lines too.
    (n_lines == 0 || n_lines > 2)
        && 2 * lines().filter(|line| left.contains(line)).count() < n_lines.max(1)
}
