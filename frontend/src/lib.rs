//! The web front end: renders a lab's event log and lets the learner act on the lab.
//!
//! It contains no protocol logic. Events and what-if results come from the `protocol` crate.
//!
//! Start with `playback`, which derives the state at a cursor from the log. Like `diagram`,
//! `narration` and `explain`, it is plain Rust. `kinds` has one file per object kind. `client`
//! connects to a lab, `client::watch` holds its reactive state, and `session` adds a lesson's
//! state. `browser` wraps browser APIs. `pages` and `components` render.
//!
//! Pages ship in two wasm bundles: [`mount_first`] starts the small home bundle, and [`mount`]
//! starts the full app. Code specific to one bundle is injected through props or context, so that
//! the linker can drop it from the other.
#![allow(
    unreachable_pub,
    reason = "the component macro makes a public struct of properties for every component"
)]
// Views are deeply nested types in native builds, which do not erase them (see .cargo/config.toml).
#![recursion_limit = "256"]

mod app;
mod arrival;
mod browser;
mod client;
mod components;
mod diagram;
mod explain;
mod hand_over;
mod inspector;
mod kinds;
mod narration;
mod notify;
mod pages;
mod playback;
mod player;
mod room;
#[cfg(test)]
mod test_logs;
mod searching;
mod session;
mod sharing;
#[cfg(test)]
mod stills;
mod wording;

use leptos::mount::{mount_to, mount_to_body};
use wasm_bindgen::JsCast as _;

pub use player::play;

/// Mounts the full app, which renders the page for the current URL.
pub fn mount() {
    log_panics();
    match app_root() {
        Some(root) => mount_to(root, app::App).forget(),
        None => mount_to_body(app::ArticleExperiments),
    }
}

/// Mounts only the home page.
pub fn mount_first() {
    log_panics();
    if let Some(root) = app_root() {
        hand_over::keep(mount_to(root, pages::home::HomePage));
    }
}

/// The element that views render into. Static pages have none.
fn app_root() -> Option<web_sys::HtmlElement> {
    web_sys::window()?.document()?.get_element_by_id("app")?.dyn_into().ok()
}

fn log_panics() {
    // Without a hook, a wasm panic is reported only as "unreachable".
    std::panic::set_hook(Box::new(|panic| {
        web_sys::console::error_1(&panic.to_string().into());
    }));
}
