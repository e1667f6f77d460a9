//! What a room page shows before it has joined, and after its connection has closed.

use frontend_core::wording::thousands;
use leptos::prelude::*;
use room::{ATTENDEES_MAX, POLLING_ATTENDEES_MAX};

use crate::client::reconnect::ConnectionState;
use crate::room::connection::{CloseReason, RoomConnection};
use crate::room::notices::TALK_GONE;
use crate::room::widgets::button;

/// Shows `page` from the first room state until the connection closes permanently.
pub(super) fn unless_closed(
    connection: RoomConnection,
    page: impl Fn() -> AnyView + Send + 'static,
) -> AnyView {
    let status = Memo::new(move |_| (connection.closed.get(), connection.state.read().is_some()));
    let warning = move || {
        (connection.link.get() == ConnectionState::Lost).then_some(match connection.has_devices {
            true => "The room is not responding. Check your connection. This page keeps retrying.",
            false => TALK_GONE,
        })
    };
    (move || match status.get() {
        (Some(reason), _) => explain(connection, reason),
        (None, false) => message("Joining…", view! { <p role="status">{warning}</p> }.into_any()),
        (None, true) => untrack(&page),
    })
    .into_any()
}

pub(super) fn message(title: &'static str, body: AnyView) -> AnyView {
    view! {
        <main id="main" class="lone" tabindex="-1">
            <h1 class="serif">{title}</h1>
            {body}
        </main>
    }
    .into_any()
}

fn explain(connection: RoomConnection, reason: CloseReason) -> AnyView {
    let link = |href: &'static str, label: &'static str| {
        view! { <p><a href=href>{label}</a></p> }.into_any()
    };
    let retry = || {
        view! { {button("Try again", move || connection.reconnect())} {link("/", "All lessons")} }
            .into_any()
    };
    let (title, text, action) = match reason {
        CloseReason::Ended => (
            "Room not found",
            "This room does not exist, was deleted or has expired. Check the code.",
            link("/room", "Join or create a room"),
        ),
        CloseReason::Full => (
            "The room is full",
            &*format!(
                "A room holds {} attendees, and {POLLING_ATTENDEES_MAX} of them can be on networks \
                 that block WebSockets. Try again after an attendee leaves, or take the lessons on \
                 your own.",
                thousands(ATTENDEES_MAX)
            ),
            retry(),
        ),
        CloseReason::Closed => (
            "The room is closed",
            "It has been idle, and opens again when its presenter returns.",
            retry(),
        ),
        CloseReason::Replaced => (
            "You joined this room in another tab",
            "The room accepts only your newest connection, so this tab is disconnected.",
            button("Continue in this tab", move || connection.reconnect()),
        ),
    };
    message(title, view! { <p class="serif">{text.to_owned()}</p> {action} }.into_any())
}
