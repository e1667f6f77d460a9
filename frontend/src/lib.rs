//! The web front end: renders a lab's event log and lets the learner act on the lab.
//!
//! It contains no protocol logic. Events and what-if results come from the `protocol` crate.
//!
//! [`frontend_core`] has the logic that needs no browser. Here, `client` connects to a lab,
//! `client::lab_view` holds its reactive state, and `session` adds a lesson's state. `pages`,
//! `figure` and `components` render.
//!
//! `docs/frontend.md` has the module layers and the code behind each screen.
#![allow(
    unreachable_pub,
    reason = "the component macro makes a public struct of properties for every component"
)]
// Views are deeply nested types in native builds, which do not erase them (see .cargo/config.toml).
#![recursion_limit = "256"]

mod app;
mod loading;
mod browser;
mod chunks;
mod client;
mod compiler;
mod components;
mod figure;
mod inspector;
mod notify;
mod pages;
mod node_api;
mod repair;
mod room;
mod running;
mod session;
mod sharing;
#[cfg(test)]
mod prerender;

use leptos::mount::{mount_to, mount_to_body};
use wasm_bindgen::JsCast as _;

/// Renders the page for the current URL. Does nothing in Node.
pub fn mount() {
    log_panics();
    let Some(document) = web_sys::window().and_then(|window| window.document()) else { return };
    match document.get_element_by_id("app") {
        Some(root) => mount_to(root.unchecked_into(), app::App).forget(),
        None => mount_to_body(app::ArticleExperiments),
    }
}

fn log_panics() {
    // Without a hook, a wasm panic is reported only as "unreachable".
    std::panic::set_hook(Box::new(|panic| {
        web_sys::console::error_1(&panic.to_string().into());
    }));
}
