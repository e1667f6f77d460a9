//! One file for each route.

use wasm_bindgen::JsValue;

/// Leaves for another page.
pub(crate) fn go_to(path: &str) {
    if let Some(window) = web_sys::window() {
        let _ = window.location().set_href(path);
    }
}

/// Puts another address into the bar, with no step back to the one before.
fn replace_address(address: &str) -> Option<()> {
    let history = web_sys::window()?.history().ok()?;
    history.replace_state_with_url(&JsValue::NULL, "", Some(address)).ok()
}

pub(crate) mod break_it;
pub(crate) mod embedded;
mod history;
pub(crate) mod home;
pub(crate) mod labs;
pub(crate) mod lesson;
pub(crate) mod not_found;
pub(crate) mod progress;
pub(crate) mod room;
pub(crate) mod schedule;
pub(crate) mod workbench;
