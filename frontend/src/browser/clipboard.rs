//! Copying text to the clipboard.

use wasm_bindgen_futures::JsFuture;
use web_sys::Clipboard;

/// The Clipboard API exists only in secure contexts (HTTPS or localhost).
fn clipboard() -> Option<Clipboard> {
    let clipboard = web_sys::window()?.navigator().clipboard();
    (!clipboard.is_undefined()).then_some(clipboard)
}

/// Copies the text and returns whether the browser allowed it.
pub(crate) fn write(text: &str) -> impl Future<Output = bool> + use<> {
    // Start outside the future: some browsers allow the write only during the click handler.
    let writing = clipboard().map(|clipboard| JsFuture::from(clipboard.write_text(text)));
    async move {
        match writing {
            Some(writing) => writing.await.is_ok(),
            None => false,
        }
    }
}

/// Like [`write()`], and returns a status message.
pub(crate) fn copy(text: &str) -> impl Future<Output = &'static str> + use<> {
    let writing = write(text);
    async move { if writing.await { "Copied" } else { "Select and copy manually" } }
}
