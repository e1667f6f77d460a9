//! Keeps what is typed into a stop's form as a document, until the stop is in a plan.

use frontend_core::documents::{Document, DocumentId, Edit, Kind};
use frontend_core::stops;
use leptos::prelude::*;
use room::plan::Stop;

use crate::browser::documents::{OpenDocument, change_library, confirm_unload, library};
use crate::room::storage::upgrade;

/// The stop that the form started from, and its edited version.
pub(super) fn from_text(text: &str) -> Option<(Stop, Stop)> {
    protocol::json::from_str(text).ok()
}

pub(super) fn describe(_: &DocumentId, text: &str) -> (String, String) {
    let Some((_, stop)) = from_text(text) else { return Default::default() };
    let title = if stop.title.trim().is_empty() { "Untitled".to_owned() } else { stop.title };
    (title, stops::kind(&stop.content).to_owned())
}

#[derive(Clone, Copy)]
pub(super) struct StopDraft {
    initial: StoredValue<Stop>,
    pub(super) document: OpenDocument,
}

impl StopDraft {
    /// Continues the draft `id`, or else the last one that started from `initial`.
    pub(super) fn open(initial: Stop, id: Option<DocumentId>) -> Self {
        upgrade::adopt_stop_draft();
        let library = library();
        let starts_here = |text: &str| from_text(text).is_some_and(|(from, _)| from == initial);
        let mut drafts = library.list(Kind::Stop).into_iter();
        let last = || Some(drafts.find(|it| !it.is_deleted && starts_here(&it.latest.text))?.id);
        let document = OpenDocument::new(match id.or_else(last) {
            Some(id) => Document::with_id(&library, id, String::new()),
            None => Document::with_text(&library, Kind::Stop, String::new()),
        });
        confirm_unload(move || document.is_at_risk());
        Self { initial: StoredValue::new(initial), document }
    }

    /// The stop to show in the form.
    pub(super) fn stop(self) -> Stop {
        let edited = from_text(&self.document.text.read_untracked());
        edited.map_or_else(|| self.initial.get_value(), |(_, stop)| stop)
    }

    pub(super) fn save(self, stop: &Stop) {
        let text = serde_json::to_string(&(self.initial.get_value(), stop)).unwrap_or_default();
        let edit = Edit::between(&self.document.text.read_untracked(), &text);
        self.document.save(|document, library| document.write(library, text, edit));
    }

    /// Moves the draft to the deleted ones, from where it can be restored.
    pub(super) fn discard(self) {
        self.close(|id| _ = change_library(|library| library.delete(id)));
    }

    /// The stop is in a plan now, so the draft is kept only if it has text that was overwritten.
    pub(super) fn finish(self) {
        self.close(|id| {
            change_library(|library| match library.versions(id).len() {
                0 | 1 => library.erase(id),
                _ => _ = library.delete(id),
            });
        });
    }

    fn close(self, remove: impl Fn(&DocumentId)) {
        let id = self.document.state.read_untracked().id().cloned();
        self.document.open(Document::with_text(&library(), Kind::Stop, String::new()));
        id.iter().for_each(remove);
    }
}
