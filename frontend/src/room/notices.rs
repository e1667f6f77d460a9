//! Notices for connection problems, an absent presenter, and a vote that a solo attendee may miss.

use leptos::prelude::*;

use super::connection::RoomConnection;
use super::context::{InRoom, Role};
use super::storage::Identity;
use super::volunteers::take_back;
use super::widgets::button;
use crate::client::reconnect::ConnectionState;
use crate::components::polling_notice::PollingNotice;

#[component]
pub(crate) fn RoomNotices(connection: RoomConnection) -> impl IntoView {
    let solo = use_context::<InRoom>().filter(|room| room.role == Role::Solo);
    let is_away =
        Memo::new(move |_| connection.is_presenter_away() && !connection.workshop.read().has_ended);
    let is_voting = Memo::new(move |_| connection.is_voting_open());
    // After a handover to an attendee, the host stays the same, and the projector needs no notice.
    let is_displaced = Memo::new(move |_| {
        connection.identity == Identity::Presenter
            && connection.is_host()
            && !connection.is_presenter()
            && connection.backstage().host == connection.presenter()
    });
    move || {
        let (text, action) = if !connection.is_connected() {
            ("Not connected to the room. Reconnecting…".to_owned(), None)
        } else if let Some(problem) = connection.error.get() {
            (problem, Some(button("Dismiss", move || connection.error.set(None))))
        } else if is_away.get() {
            let advice = match connection.identity {
                Identity::Remote => "Open the presenter link on the projector to continue.",
                _ => "Votes are saved.",
            };
            (format!("The presenter is disconnected. {advice}"), Some(take_back(connection)))
        } else if is_displaced.get() {
            (
                "Another device is presenting with the presenter link.".to_owned(),
                Some(take_back(connection)),
            )
        } else {
            let room = solo.filter(|_| is_voting.get())?;
            (
                "Voting is open.".to_owned(),
                Some(button("Return and vote", move || room.solo.set(None))),
            )
        };
        Some(notice(text, action))
    }
}

/// Tells an attendee why the diagram is stale or delayed. `link` is the connection to the lab.
pub(crate) fn attendee_lab_notice(link: RwSignal<ConnectionState>) -> AnyView {
    let is_outdated = Memo::new(move |_| link.get() == ConnectionState::Outdated);
    let content = move || match is_outdated.get() {
        true => notice(
            "Fencepost has been updated. Reload to see the current diagram.".to_owned(),
            Some(button("Reload", || _ = window().location().reload())),
        ),
        false => PollingNotice().into_any(),
    };
    content.into_any()
}

fn notice(text: String, action: Option<AnyView>) -> AnyView {
    view! {
        <div class="notice inline room-notice" data-kind="amber" role="status" data-testid="room-notice">
            <p>{text}</p>
            {action}
        </div>
    }
    .into_any()
}
