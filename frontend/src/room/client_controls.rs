//! Somebody in the room acts as a client of the lesson, on the driver's lab.

use leptos::prelude::*;
use protocol::ids::{Label, NodeId};
use protocol::room::Said;

use super::seat::RoomSeat;
use crate::components::fault_tray;
use crate::session::Session;

/// What the client can do, above the bar. To lock one's phone is to be paused.
#[component]
pub(super) fn Part(seat: RoomSeat, session: Session, client: Label) -> impl IntoView {
    let newest = Memo::new(move |_| session.playback.with(|log| log.scene_at(log.len())));
    let act = Callback::new(move |line: String| seat.say(&Said::Act(line)));
    let name = client.clone();
    let handle = window_event_listener_untyped("visibilitychange", move |_| {
        let verb = if document().hidden() { "pause" } else { "resume" };
        seat.say(&Said::Act(format!("{verb} {name}")));
    });
    on_cleanup(move || handle.remove());
    let row = fault_tray::row(NodeId::Client(client.clone()), &session.cast(), false, newest, act);
    view! {
        <section class="part-of-seat" aria-label=format!("You control client {client}") data-testid="part">
            <p class="eyebrow">{format!("You control client {client}. Lock your phone to pause it.")}</p>
            {row}
        </section>
    }
}
