//! Connects [`frontend_core::documents`] to `localStorage` and to the views.

use frontend_core::documents::{Document, Library, NotSaved, Storage};
use leptos::prelude::*;

use super::storage::{PREFIX, storage};

struct BrowserStorage;

impl Storage for BrowserStorage {
    fn keys(&self) -> Vec<String> {
        let keys = storage().map(|storage| js_sys::Object::keys(&storage)).unwrap_or_default();
        keys.iter()
            .filter_map(|key| Some(key.as_string()?.strip_prefix(PREFIX)?.to_owned()))
            .collect()
    }

    fn get(&self, key: &str) -> Option<String> {
        storage()?.get_item(&format!("{PREFIX}{key}")).ok()?
    }

    fn set(&self, key: &str, value: &str) -> Result<(), NotSaved> {
        storage().ok_or(NotSaved)?.set_item(&format!("{PREFIX}{key}"), value).map_err(|_| NotSaved)
    }

    fn remove(&self, key: &str) {
        _ = storage().map(|storage| storage.remove_item(&format!("{PREFIX}{key}")));
    }
}

thread_local! {
    /// Notifies when this tab or another one changes the library.
    static CHANGED: ArcTrigger = ArcTrigger::new();
}

pub(crate) fn library() -> Library<'static> {
    Library::new(&BrowserStorage, js_sys::Date::now() as u64)
}

/// Like [`library`], and the calling effect or view runs again after each change.
pub(crate) fn tracked_library() -> Library<'static> {
    CHANGED.with(Track::track);
    library()
}

pub(crate) fn change_library<T>(change: impl FnOnce(&Library<'_>) -> T) -> T {
    let result = change(&library());
    CHANGED.with(Notify::notify);
    result
}

/// The document on screen. Cheap to copy.
#[derive(Clone, Copy)]
pub(crate) struct OpenDocument {
    pub(crate) state: RwSignal<Document>,
    pub(crate) text: Memo<String>,
    /// Whether the library has the text on screen.
    pub(crate) is_saved: Memo<bool>,
    /// Whether the last save failed. It is retried whenever the library changes.
    pub(crate) has_failed: RwSignal<bool>,
}

impl OpenDocument {
    pub(crate) fn new(document: Document) -> Self {
        let state = RwSignal::new(document);
        let open = Self {
            state,
            text: Memo::new(move |_| state.read().text().to_owned()),
            is_saved: Memo::new(move |_| state.read().is_saved(&tracked_library())),
            has_failed: RwSignal::new(state.read_untracked().has_unsaved_edit()),
        };
        // A page in the back/forward cache misses the `storage` events.
        for event in ["storage", "pageshow"] {
            let listener = window_event_listener_untyped(event, |_| change_library(|_| ()));
            on_cleanup(move || listener.remove());
        }
        Effect::new(move |_| {
            tracked_library();
            if open.has_failed.get_untracked() {
                open.keep();
            }
        });
        open
    }

    /// Shows another document.
    pub(crate) fn open(self, document: Document) {
        self.has_failed.set(document.has_unsaved_edit());
        self.state.set(document);
    }

    pub(crate) fn keep(self) {
        self.save(|document, library| document.keep(library));
    }

    pub(crate) fn save(
        self,
        edit: impl FnOnce(&mut Document, &Library<'_>) -> Result<(), NotSaved>,
    ) {
        let result = edit(&mut self.state.write(), &library());
        self.has_failed.set(result.is_err());
        // A failure must not cause its own retry.
        if result.is_ok() {
            change_library(|_| ());
        }
    }

    /// Whether closing the page would lose an edit.
    pub(crate) fn is_at_risk(self) -> bool {
        self.state.read_untracked().has_unsaved_edit()
    }
}

/// Has the browser ask before it leaves the page, while work would be lost.
pub(crate) fn confirm_unload(is_at_risk: impl Fn() -> bool + 'static) {
    let listener = window_event_listener_untyped("beforeunload", move |event| {
        if is_at_risk() {
            event.prevent_default();
        }
    });
    on_cleanup(move || listener.remove());
}
