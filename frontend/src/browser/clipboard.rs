//! The clipboard, for what readers take along.

use gloo_timers::future::TimeoutFuture;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Clipboard, Element, MouseEvent};

/// How long it is said that a statement was copied.
const SAID_MS: u32 = 5_000;

/// A page that did not come over HTTPS, or from this machine, has none.
fn clipboard() -> Option<Clipboard> {
    let clipboard = web_sys::window()?.navigator().clipboard();
    (!clipboard.is_undefined()).then_some(clipboard)
}

/// `data-clipboard` of a text: without it no statement in it has a button.
pub(crate) fn mark() -> Option<&'static str> {
    clipboard().map(|_| "")
}

/// Copies a text, and tells what became of it.
pub(crate) fn copy(text: &str) -> impl Future<Output = &'static str> + use<> {
    // Not in the future: some browsers allow it only while they handle the click.
    let writing = clipboard().map(|clipboard| JsFuture::from(clipboard.write_text(text)));
    async move {
        let is_copied = match writing {
            Some(writing) => writing.await.is_ok(),
            None => false,
        };
        if is_copied { "Copied" } else { "Select and copy manually" }
    }
}

/// Copies the statement whose button was clicked, if it was one.
///
/// The HTML of a text was made at build time, so its buttons cannot listen themselves: the
/// element around the text does.
pub(crate) fn copy_statement(event: &MouseEvent) {
    let clicked = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let block = clicked.and_then(|button| button.closest("button").ok()??.closest(".sql").ok()?);
    let part = |selector| block.as_ref()?.query_selector(selector).ok()?;
    let (Some(statement), Some(status)) = (part("code"), part("[role=status]")) else { return };
    let copying = copy(statement.text_content().unwrap_or_default().trim_end());
    spawn_local(async move {
        status.set_text_content(Some(copying.await));
        TimeoutFuture::new(SAID_MS).await;
        status.set_text_content(None);
    });
}
