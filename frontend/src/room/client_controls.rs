//! Lets an attendee control one of the clients in the presenter's lab.

use frontend_core::playback::Snapshot;
use frontend_core::stage::{Control, Place};
use frontend_core::{job, narration};
use leptos::prelude::*;
use protocol::ids::{Label, NodeId};
use room::ClientMessage;

use super::connection::RoomConnection;
use crate::components::node_controls;
use crate::session::Session;

/// The client's buttons. Hiding the page, for example by locking the phone, pauses the client.
#[component]
pub(super) fn ClientControls(
    connection: RoomConnection,
    session: Session,
    client: Label,
) -> impl IntoView {
    let newest = Memo::new(move |_| session.playback.with(|log| log.snapshot_at(log.len())));
    let act = Callback::new(move |line: String| connection.send(&ClientMessage::RunCommand(line)));
    let name = client.clone();
    let handle = window_event_listener_untyped("visibilitychange", move |_| {
        let verb = if document().hidden() { "pause" } else { "resume" };
        connection.send(&ClientMessage::RunCommand(format!("{verb} {name}")));
    });
    on_cleanup(move || handle.remove());
    let node = NodeId::Client(client.clone());
    let last_event = move || {
        session.playback.with(|log| {
            log.events()
                .rev()
                .find(|event| event.node == node)
                .map(|it| narration::sentence(it, log.names()))
        })
    };
    let (script, variant) = (session.script(), session.variant.get_untracked());
    let step = script
        .interpreter(&variant, client.as_str())
        .map(|_| step_button(session, client.clone(), newest, act));
    let (node, scenario) = (NodeId::Client(client.clone()), node_controls::scenario(session));
    let row = node_controls::row(node, &scenario, false.into(), newest, act);
    view! {
        <section class="part-of-seat" aria-label=format!("You control client {client}") data-testid="part">
            <p class="soft">{format!("You control client {client}. Lock your phone to pause it.")}</p>
            <p role="status">{last_event}</p>
            <div class="client-buttons">{step} {row}</div>
        </section>
    }
}

/// Sends the next request of the client's function.
fn step_button(
    session: Session,
    client: Label,
    newest: Memo<Snapshot>,
    act: Callback<String>,
) -> AnyView {
    let step = Memo::new(move |_| {
        let (script, variant) = (session.script(), session.variant.read());
        let all = job::controls(&script, &variant, &session.playback.read(), &newest.read());
        all.into_iter().find(|it| matches!(&it.place, Place::Card(node) if node == client.as_str()))
    });
    let press = move |_| {
        if let Some(Control { press: job::Press::Command(line), is_enabled: true, .. }) =
            step.get_untracked()
        {
            act.run(line);
        }
    };
    let is_disabled = move || step.read().as_ref().is_none_or(|it| !it.is_enabled).to_string();
    let label = move || step.get().map(|it| format!("Step: {}", it.detail));
    view! { <button class="button primary" type="button" aria-disabled=is_disabled on:click=press>{label}</button> }
        .into_any()
}
