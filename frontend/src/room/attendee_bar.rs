//! An attendee's controls at the bottom of a lesson.

use leptos::prelude::*;
use room::{ClientMessage, name_of};

use super::client_controls::ClientControls;
use super::connection::RoomConnection;
use super::context::InRoom;
use crate::client::reconnect::ConnectionState;
use crate::session::Session;

/// Replaces the Back and Next bar for attendees.
#[component]
pub(crate) fn AttendeeBar(room: InRoom, session: Session) -> impl IntoView {
    let connection = room.connection;
    let status = move || match connection.presenter() {
        _ if connection.link.get() == ConnectionState::Paused => "Paused".to_owned(),
        _ if !connection.is_connected() => "Reconnecting…".to_owned(),
        Some(presenter) if !connection.is_presenter_away() => {
            format!("{} is presenting", name_of(presenter))
        }
        _ => "No presenter".to_owned(),
    };
    let assigned_client = Memo::new(move |_| {
        let is_in_script = |client: &_| session.declarations().clients.contains(client);
        // The ballot needs the whole screen.
        connection.assigned_client().filter(is_in_script).filter(|_| !connection.is_voting_open())
    });
    view! {
        {move || assigned_client.get().map(|client| view! { <ClientControls connection session client /> })}
        <footer class="transport follow-bar" aria-label="Room" data-testid="follow-bar">
            <p role="status">{status}</p>
            <div class="follow-acts" hidden=room.is_projector>
                <button
                    class="button"
                    type="button"
                    data-testid="step-out"
                    on:click=move |_| room.solo.set(connection.workshop.get().stop.zip(connection.presenter_position()))
                >
                    "Try it yourself"
                </button>
                <RaiseHandButton connection />
            </div>
        </footer>
    }
}

/// Lets an attendee ask to present, to control a client, or for help.
#[component]
pub(crate) fn RaiseHandButton(connection: RoomConnection) -> impl IntoView {
    let has_raised = RwSignal::new(false);
    // The room lowers the hand when the presenter acts on it.
    Effect::new(move |_| {
        has_raised.set(connection.number().is_some_and(|me| connection.hands().contains(&me)));
    });
    let raise = move |_| {
        let up = !has_raised.get_untracked();
        connection.send(&ClientMessage::RaiseHand(up));
        if connection.error.read_untracked().is_none() {
            has_raised.set(up);
        }
    };
    view! {
        <button
            class="button"
            type="button"
            aria-pressed=move || has_raised.get().to_string()
            on:click=raise
        >
            {move || if has_raised.get() { "Hand raised" } else { "Raise hand" }}
        </button>
    }
}
