//! Copying text to the clipboard.

use gloo_timers::future::TimeoutFuture;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Clipboard, Element, MouseEvent};

/// How long the copy status stays visible.
const STATUS_MS: u32 = 5_000;

/// The Clipboard API exists only in secure contexts (HTTPS or localhost).
fn clipboard() -> Option<Clipboard> {
    let clipboard = web_sys::window()?.navigator().clipboard();
    (!clipboard.is_undefined()).then_some(clipboard)
}

/// The `data-clipboard` attribute, which enables the Copy buttons inside an element.
pub(crate) fn mark() -> Option<&'static str> {
    clipboard().map(|_| "")
}

/// Copies the text and returns a status message.
pub(crate) fn copy(text: &str) -> impl Future<Output = &'static str> + use<> {
    // Start outside the future: some browsers allow the write only during the click handler.
    let writing = clipboard().map(|clipboard| JsFuture::from(clipboard.write_text(text)));
    async move {
        let is_copied = match writing {
            Some(writing) => writing.await.is_ok(),
            None => false,
        };
        if is_copied { "Copied" } else { "Select and copy manually" }
    }
}

/// Handles a click on a code block's Copy button.
///
/// Uses event delegation, because HTML generated at build time has no listeners.
pub(crate) fn copy_code_block(event: &MouseEvent) {
    let clicked = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let block = clicked.and_then(|button| button.closest("button").ok()??.closest(".sql").ok()?);
    let part = |selector| block.as_ref()?.query_selector(selector).ok()?;
    let (Some(statement), Some(status)) = (part("code"), part("[role=status]")) else { return };
    let copying = copy(statement.text_content().unwrap_or_default().trim_end());
    spawn_local(async move {
        status.set_text_content(Some(copying.await));
        TimeoutFuture::new(STATUS_MS).await;
        status.set_text_content(None);
    });
}
