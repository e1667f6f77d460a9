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

pub use player::play;

/// Mounts the full app, which renders the page for the current URL.
pub fn mount() {
    log_panics();
    leptos::mount::mount_to_body(app::App);
}

/// Mounts only the home page.
pub fn mount_first() {
    log_panics();
    let Some(body) = web_sys::window().and_then(|window| window.document()?.body()) else { return };
    hand_over::keep(leptos::mount::mount_to(body, app::FirstApp));
}

fn log_panics() {
    // Without a hook, a wasm panic is reported only as "unreachable".
    std::panic::set_hook(Box::new(|panic| {
        web_sys::console::error_1(&panic.to_string().into());
    }));
}
