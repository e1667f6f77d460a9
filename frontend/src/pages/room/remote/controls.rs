//! The remote's Back and Next, from its buttons or from a clicker.

use leptos::prelude::*;
use room::{ClientMessage, Press};

use crate::components::keys::{self, KeyAction};
use crate::room::advance::Advance;
use crate::room::connection::RoomConnection;
use crate::room::projection::cue;

pub(super) fn is_unreachable(connection: RoomConnection) -> bool {
    !connection.is_connected() || connection.is_presenter_away()
}

fn press(connection: RoomConnection, press: Press) {
    match untrack(|| connection.is_blank()) {
        true => connection.set_blank(false),
        false => connection.send(&ClientMessage::Press(press)),
    }
}

pub(super) fn listen_to_clicker(connection: RoomConnection) {
    keys::listen_for(KeyAction::Next, move || press(connection, Press::Next));
    keys::listen_for(KeyAction::Back, move || press(connection, Press::Back));
    keys::listen_for(KeyAction::Blank, move || {
        connection.set_blank(!untrack(|| connection.is_blank()))
    });
}

/// Back and Next, as the presenter's page describes them.
pub(super) fn buttons(connection: RoomConnection) -> AnyView {
    let is_unreachable = move || is_unreachable(connection);
    let cue = Memo::new(move |_| match connection.is_blank() {
        true => Some(cue("Show the screen", "shows the screen, which is black now", false)),
        false => connection.presentation.read().projection.cue.clone(),
    });
    let is_at_end = move || {
        Advance::without_script(connection) == Advance::Nothing && connection.replay().is_none()
    };
    let cannot_advance = move || is_unreachable() || (is_at_end() && !connection.is_blank());
    let reopens = move || cue.get().is_some_and(|cue| cue.back_reopens);
    view! {
        <p class="lead-cue" data-testid="cue">
            {move || Some(cue.get().filter(|_| !cannot_advance())?.effect)}
            {move || (reopens() && !is_unreachable()).then_some(" Back reopens voting.")}
        </p>
        <button class="button" type="button" disabled=is_unreachable on:click=move |_| press(connection, Press::Back)>"Back"</button>
        <button class="button primary" type="button" disabled=cannot_advance on:click=move |_| press(connection, Press::Next)>
            {move || cue.get().map_or("Next".to_owned(), |cue| cue.label)}
        </button>
    }
    .into_any()
}
