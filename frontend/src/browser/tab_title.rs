//! The browser tab's title.

pub(crate) fn set_title(text: &str) {
    if let Some(document) = web_sys::window().and_then(|window| window.document()) {
        document.set_title(&format!("{text} · Fencepost"));
    }
}
