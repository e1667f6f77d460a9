//! Reuses parts of a page's prerendered HTML, so that its fixed text is written once, in its template.

use leptos::prelude::*;
use web_sys::Element;

thread_local! {
    static SHELL: Option<Element> = document().get_element_by_id("shell");
}

/// Keeps the prerendered page, which `shell.js` removes once the app has drawn.
pub(crate) fn retain() {
    SHELL.with(|_| ());
}

/// The content of the template's element that has this `data-part`.
pub(crate) fn part(name: &str) -> String {
    let selector = format!("[data-part={name}]");
    let element = SHELL.with(|shell| shell.as_ref()?.query_selector(&selector).ok()?);
    element.map(|element| element.inner_html()).unwrap_or_default()
}
