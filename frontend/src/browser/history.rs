//! History entries for views that replace a page without loading a new URL: replays and recordings.
//!
//! Back and Forward reload the page, which then restores itself from the URL and the entry's state.
//! As with any other navigation, the reload also stops the old view's timers and connections.

use std::cell::RefCell;

use frontend_core::links;
use leptos::prelude::*;

thread_local! {
    /// The state of the entry that is on screen.
    static SHOWN: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// The state saved in the current history entry.
pub(crate) fn state() -> Option<String> {
    window().history().ok()?.state().ok()?.as_string()
}

/// Saves `state` in the current history entry.
pub(crate) fn save(state: &str) -> Option<()> {
    SHOWN.set(Some(state.to_owned()));
    window().history().ok()?.replace_state(&state.into(), "").ok()
}

/// Adds a history entry. Call [`save`] first, so that Back recognizes the entry it returns to.
pub(crate) fn push(state: &str, url: Option<&str>) -> Option<()> {
    SHOWN.set(Some(state.to_owned()));
    window().history().ok()?.push_state_with_url(&state.into(), "", url).ok()
}

/// Makes Back and Forward work between the entries of this page.
pub(crate) fn reload_on_traversal() {
    SHOWN.set(state());
    let handle = window_event_listener_untyped("popstate", |_| {
        // Anchors such as the skip link create entries without state.
        let target = state();
        if target.is_some() && SHOWN.with_borrow(|shown| *shown != target) {
            let _ = window().location().reload();
        }
    });
    on_cleanup(move || handle.remove());
}

/// Navigates to another page.
pub(crate) fn go_to(path: &str) {
    if let Some(window) = web_sys::window() {
        let _ = window.location().set_href(path);
    }
}

/// Replaces the current URL without adding a history entry. Clears the entry's state.
pub(crate) fn replace_url(url: &str) -> Option<()> {
    let history = web_sys::window()?.history().ok()?;
    history.replace_state_with_url(&wasm_bindgen::JsValue::NULL, "", Some(url)).ok()
}

/// The URL's fragment, with its `#`.
pub(crate) fn fragment() -> String {
    window().location().hash().unwrap_or_default()
}

/// The URL's query, without any text that followed the link.
pub(crate) fn query() -> Option<web_sys::UrlSearchParams> {
    let search = web_sys::window()?.location().search().ok()?;
    let query = web_sys::UrlSearchParams::new().ok()?;
    for (name, value) in links::params(&search) {
        query.append(links::trimmed(&name), links::trimmed(&value));
    }
    Some(query)
}
