//! Decides whether a tab joins a room with its key.

use leptos::prelude::*;

use crate::browser::history::replace_url;
use crate::client::api;
use crate::room::storage;

/// The URL fragment that asks to present with the key saved in this browser.
pub(super) const PRESENT: &str = "present";
/// Longer than any one-word anchor on a room page.
const KEY_LENGTH_MIN: usize = 16;

#[derive(Clone)]
pub(super) struct Credentials {
    pub(super) key: Option<String>,
    /// Whether the user asked to present from this tab.
    pub(super) wants_to_present: bool,
}

/// A second tab of the host's browser is an attendee's preview, unless no screen is presenting.
pub(super) async fn for_screen(code: String) -> Credentials {
    let claims_role = presenter_fragment().is_some();
    let mut key = tab_key(&code);
    if let (None, Some(saved)) = (&key, storage::saved_key(&code)) {
        let room = api::room(&code).await;
        if room.is_ok_and(|room| room.workshop.is_presenter_away) {
            storage::set_tab_key(&code, &saved);
            key = Some(saved);
        }
    }
    Credentials { key, wants_to_present: claims_role }
}

/// The key that this tab was opened with. Removes it from the URL, which may be projected.
pub(super) fn tab_key(code: &str) -> Option<String> {
    let Some(fragment) = presenter_fragment() else { return storage::tab_key(code) };
    replace_url(&window().location().pathname().ok()?);
    // A mistyped link must not replace a key that is known to work.
    let key = storage::saved_key(code).or((fragment != PRESENT).then_some(fragment))?;
    storage::set_tab_key(code, &key);
    Some(key)
}

fn presenter_fragment() -> Option<String> {
    let hash = window().location().hash().ok()?;
    let text = hash.strip_prefix('#')?;
    let is_key = text.len() >= KEY_LENGTH_MIN && text.chars().all(|c| c.is_ascii_alphanumeric());
    (is_key || text == PRESENT).then(|| text.to_owned())
}

/// In a tab that already shows the room, a presenter link changes only the fragment.
pub(super) fn reload_on_presenter_link() {
    let handle = window_event_listener(leptos::ev::hashchange, |_| {
        if presenter_fragment().is_some() {
            _ = window().location().reload();
        }
    });
    on_cleanup(move || handle.remove());
}

/// Reloads a tab that joined with the key, once another tab has forgotten that key.
pub(super) fn reload_on_forget(code: String) {
    let handle = window_event_listener(leptos::ev::storage, move |_| {
        if storage::saved_key(&code).or_else(|| storage::tab_key(&code)).is_none() {
            _ = window().location().reload();
        }
    });
    on_cleanup(move || handle.remove());
}
