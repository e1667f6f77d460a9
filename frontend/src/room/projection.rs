//! Tells the room what the projector shows, for attendees to follow and for the remote to explain.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use room::ClientMessage;
use room::presentation::Cue;

use super::context::InRoom;
use super::paging::PageNumber;

/// One press causes several changes, and each message is a row write. They are sent together.
const DEBOUNCE_MS: u32 = 80;
/// A scenario's step can have a title of any length.
const EFFECT_CHARS_MAX: usize = 250;

/// The cue during an animation.
pub(crate) const FINISH_LABEL: &str = "Skip to the result";
pub(crate) const FINISH_EFFECT: &str = "only skips to the end of this animation";

/// `effect` completes the sentence "The next press …".
pub(crate) fn cue(label: &str, effect: &str, back_reopens: bool) -> Cue {
    let effect: String = effect.chars().take(EFFECT_CHARS_MAX).collect();
    let mut cue = Cue::default();
    (cue.label, cue.effect) = (label.to_owned(), format!("The next press {effect}."));
    cue.back_reopens = back_reopens;
    cue
}

impl InRoom {
    /// Keeps the room's copy of [`Self::projection`] current. `next` applies once the presenter has
    /// turned all the `pages`.
    pub(crate) fn project(self, pages: Option<PageNumber>, next: Signal<Cue>) {
        let Self { connection, visit, .. } = self;
        let projection = Memo::new(move |_| {
            let turn = |(page, n)| cue("Next", &format!("turns to page {page} of {n}"), false);
            let mut projection = self.projection.get();
            let own = || pages.and_then(PageNumber::next).map_or_else(|| next.get(), turn);
            projection.cue = Some(self.replay_cue().unwrap_or_else(own));
            projection
        });
        // Replacing the timer cancels it, and so does leaving the screen.
        let timer = StoredValue::new_local(None);
        Effect::new(move |_| {
            // Resend after every reconnect.
            connection.session.track();
            let request = ClientMessage::Project { visit, projection: projection.get() };
            let send = move || connection.request_if_connected(&request);
            timer.set_value(Some(Timeout::new(DEBOUNCE_MS, send)));
        });
    }
}
