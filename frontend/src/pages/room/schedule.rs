//! The presenter's view of the plan: its length, and a list of stops to jump to.

use leptos::prelude::*;
use protocol::room::Target;
use protocol::room::plan::{Plan, Stop};
use protocol::room::presentation::PresentationRequest;

use crate::room::connection::RoomConnection;
use crate::room::widgets::count;

pub(super) fn summary(plan: &Plan) -> String {
    let minutes: u32 = plan.stops.iter().map(|stop| stop.minutes).sum();
    format!("{}, {}", count(plan.stops.len(), "stop"), count(minutes as usize, "minute"))
}

/// The room keeps its position after the workshop ends, so that Back can return to it.
pub(super) fn current_stop(connection: RoomConnection) -> Option<usize> {
    connection.workshop.with(|workshop| workshop.position.filter(|_| !workshop.has_ended))
}

pub(super) fn set_skipped(connection: RoomConnection, index: usize, is_skipped: bool) {
    connection.send(&PresentationRequest::SkipStop { index, is_skipped });
}

pub(super) fn stop_list(connection: RoomConnection) -> AnyView {
    let item = move |(index, stop): (usize, Stop)| {
        let go = move |_| {
            connection.go(Target::Stop(index));
            connection.panel.set(None);
        };
        let current = move || (current_stop(connection) == Some(index)).then_some("step");
        let is_skipped =
            Memo::new(move |_| connection.presentation.read().skipped.contains(&index));
        view! {
            <li>
                <button class="link-button" type="button" dir="auto" aria-current=current on:click=go>{stop.title}</button>
                <Show when=move || is_skipped.get()>
                    " Skipped. "
                    <button class="link-button" type="button" on:click=move |_| set_skipped(connection, index, false)>"Undo"</button>
                </Show>
            </li>
        }
    };
    let items =
        move || connection.plan.get().stops.into_iter().enumerate().map(item).collect_view();
    view! { <ol class="stop-list" aria-label="Go to a stop">{items}</ol> }.into_any()
}
