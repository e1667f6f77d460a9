//! An attendee's controls at the bottom of a lesson.

use leptos::prelude::*;
use protocol::room::{Said, name_of};

use super::client_controls::ClientControls;
use super::context::InRoom;
use super::seat::RoomConnection;
use crate::client::reconnect::ConnectionState;
use crate::session::Session;

/// Replaces the Back and Next bar for attendees.
#[component]
pub(crate) fn AttendeeBar(room: InRoom, session: Session) -> impl IntoView {
    let seat = room.seat;
    let state = move || seat.state.get();
    let presenter = move || state().and_then(|state| state.driver).map(name_of);
    let words = move || match (seat.link.get(), presenter()) {
        (ConnectionState::Open, Some(presenter)) => format!("{presenter} is presenting"),
        (ConnectionState::Open, None) => "No presenter".to_owned(),
        _ => "Reconnecting…".to_owned(),
    };
    let part = Memo::new(move |_| seat.assigned_client());
    view! {
        {move || part.get().map(|client| view! { <ClientControls seat session client /> })}
        <footer class="transport follow-bar" aria-label="Room" data-testid="follow-bar">
            <p role="status">{words}</p>
            <div class="follow-acts">
                <button
                    class="button"
                    type="button"
                    data-testid="step-out"
                    on:click=move |_| room.solo.set(state().and_then(|state| state.shown))
                >
                    "Try it yourself"
                </button>
                <RaiseHandButton seat />
            </div>
        </footer>
    }
}

/// Lets an attendee ask to present, to control a client, or for help.
#[component]
pub(super) fn RaiseHandButton(seat: RoomConnection) -> impl IntoView {
    let has_raised = RwSignal::new(false);
    // The room lowers the hand when the presenter acts on it.
    Effect::new(move |_| {
        let me = seat.number();
        let hands = seat.state.with(|state| state.as_ref().map(|state| state.hands.clone()));
        has_raised.set(hands.zip(me).is_some_and(|(hands, me)| hands.contains(&me)));
    });
    let raise = move |_| {
        let up = !has_raised.get_untracked();
        has_raised.set(up);
        seat.send(&Said::RaiseHand(up));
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
