//! Raised hands, and the buttons that hand roles to attendees and take them back.

use leptos::prelude::*;
use protocol::ids::Label;
use room::{AttendeeId, ClientMessage, name_of};

use super::connection::RoomConnection;
use super::storage::Identity;
use super::widgets::button;

/// Only the earliest hands get buttons.
const HANDS_LISTED_MAX: usize = 20;

#[component]
pub(crate) fn Volunteers(
    connection: RoomConnection,
    /// The clients that an attendee can control.
    #[prop(into)]
    clients: Signal<Vec<Label>>,
) -> impl IntoView {
    let hands = Memo::new(move |_| connection.hands());
    let parts =
        Memo::new(move |_| connection.state.with(|state| Some(state.as_ref()?.roles.clone())));
    let offers = move |hand: AttendeeId| {
        let name = name_of(hand);
        let assign = |client: Label| {
            let label = format!("Let {name} control client {client}");
            command(connection, &label, ClientMessage::AssignRole { client, attendee: Some(hand) })
        };
        let lower = button(&format!("Lower {name}'s hand"), move || {
            connection.send(&ClientMessage::LowerHand(hand))
        });
        let warning = format!(
            "Make {name} the presenter? Their device will control the room until you take the role back."
        );
        let hand_over = button(&format!("Hand over to {name}"), move || {
            if window().confirm_with_message(&warning) == Ok(true) {
                send(connection, &ClientMessage::SetPresenter(hand));
            }
        });
        let assignments = clients.get().into_iter().map(assign).collect_view();
        view! { <div class="room-actions">{lower} {assignments} {hand_over}</div> }
    };
    let revoke = move |(client, holder): (Label, AttendeeId)| {
        let label = format!("Take client {client} back from {}", name_of(holder));
        command(connection, &label, ClientMessage::AssignRole { client, attendee: None })
    };
    let heading = move || match hands.read().len() {
        n if n > HANDS_LISTED_MAX => {
            format!("Raised hands: {n}. These are the first {HANDS_LISTED_MAX}.")
        }
        n => format!("Raised hands: {n}"),
    };
    view! {
        <h2 class="eyebrow room-heading">{heading}</h2>
        {move || hands.get().into_iter().take(HANDS_LISTED_MAX).map(offers).collect_view()}
        <div class="room-actions">
            {move || parts.get().into_iter().flatten().map(revoke).collect_view()}
            {take_back(connection)}
            {command(connection, "Bring everyone back", ClientMessage::RecallAll)}
        </div>
    }
}

/// A button that returns the presenter role to the host's screen, while another screen has it.
pub(super) fn take_back(connection: RoomConnection) -> AnyView {
    let host = Memo::new(move |_| {
        let host = match connection.identity {
            Identity::Remote => connection.backstage().host,
            _ => connection.number(),
        };
        host.filter(|_| connection.is_host() && host != connection.presenter())
    });
    (move || {
        Some(command(
            connection,
            "Take back the presenter role",
            ClientMessage::SetPresenter(host.get()?),
        ))
    })
    .into_any()
}

fn command(connection: RoomConnection, label: &str, message: ClientMessage) -> AnyView {
    button(label, move || send(connection, &message))
}

fn send(connection: RoomConnection, message: &ClientMessage) {
    connection.send(message);
    connection.panel.set(None);
}
