//! The page: draws the log of a lab and lets a learner act in it.
//!
//! It owns no protocol rule: what it shows comes from `protocol`'s events, and what it
//! computes ("without this rule") it lets `protocol`'s machines compute.
//!
//! Reading order: `playback` (the log, and what it looks like at a cursor) is plain Rust,
//! as are `diagram`, `narration` and `explain`. `kinds` has a file for each kind of object,
//! with all that is special to it. `watch` is the one place with ground state, to which `session`
//! adds a lesson's; `live`, `socket` and `api` reach the lab, whose events come in by one door
//! (`live::log`); `pages` and `components` draw.
//!
//! There are two programs of pages: [`mount_first`] is all that the first page needs, [`mount`] is
//! everything. What both need and only one has is handed in, as a property or a context, so that
//! the linker leaves it out of the other.
#![allow(
    unreachable_pub,
    reason = "the component macro makes a public struct of properties for every component"
)]
// A page is one deep type where views keep theirs, which is everywhere but in the browser
// (.cargo/config.toml).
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

/// Puts the page that the address names on the document's body.
pub fn mount() {
    say_panics();
    leptos::mount::mount_to_body(app::App);
}

/// Puts the first page there, without what only the others need.
pub fn mount_first() {
    say_panics();
    let Some(body) = web_sys::window().and_then(|window| window.document()?.body()) else { return };
    hand_over::keep(leptos::mount::mount_to(body, app::FirstApp));
}

fn say_panics() {
    // Without this a mistake in the page would be the one word "unreachable".
    std::panic::set_hook(Box::new(|panic| {
        web_sys::console::error_1(&panic.to_string().into());
    }));
}
