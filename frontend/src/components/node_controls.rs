//! The controls for one node at a time: its requests, its faults and its rules.
//!
//! Each control runs one script command, which it shows as its tooltip. Pause, Crash and Restart are
//! on the cards.

mod buttons;
mod client;
mod object;

use frontend_core::kinds::scenario::Scenario;
use frontend_core::playback::Snapshot;
use frontend_core::session::machine::Runtime;
use leptos::prelude::*;
use protocol::ids::NodeId;

use crate::session::{Mode, Session};

/// A choice of node, and that node's controls. `snapshot` is the lab's latest state.
pub(crate) fn all_controls(session: Session, snapshot: Memo<Snapshot>) -> AnyView {
    let scenario = Memo::new(move |_| {
        session.track_script();
        snapshot.track();
        scenario(session)
    });
    let nodes = Memo::new(move |_| scenario.read().declarations.nodes().collect::<Vec<_>>());
    let chosen = RwSignal::new(None::<NodeId>);
    // Undo or another scenario can remove the chosen node.
    let shown = Memo::new(move |_| {
        let nodes = nodes.read();
        chosen.get().filter(|node| nodes.contains(node)).or_else(|| nodes.first().cloned())
    });
    let choice = move |node: NodeId| {
        let node = StoredValue::new(node);
        let is_shown = move || shown.read().as_ref() == Some(&*node.read_value());
        view! {
            <button type="button" aria-pressed=move || is_shown().to_string() on:click=move |_| chosen.set(Some(node.get_value()))>
                {move || snapshot.read().emphasis.names.title(&node.read_value())}
            </button>
        }
    };
    let on_command = Callback::new(move |text: String| session.run_command(&text));
    let can_skip_time = can_skip_time(session);
    view! {
        <div class="segments node-choice" role="group" aria-label="Node">
            <For each=move || nodes.get() key=NodeId::clone children=choice />
        </div>
        {move || match shown.get() {
            Some(node) => row(node, &scenario.read(), can_skip_time, snapshot, on_command),
            None => view! { <p class="soft">"This scenario has no nodes yet."</p> }.into_any(),
        }}
    }
    .into_any()
}

/// The scenario of the session's current variant. Empty once the session is disposed.
pub(crate) fn scenario(session: Session) -> Scenario {
    let variant = session.variant.try_get();
    let mut scenario =
        variant.map(|variant| Scenario::new(&session.script(), &variant)).unwrap_or_default();
    scenario.declarations = session.declarations();
    scenario
}

/// Whether real time can be fast-forwarded to a lease's expiry, which only the simulator can do.
pub(crate) fn can_skip_time(session: Session) -> Signal<bool> {
    Signal::derive(move || {
        session.mode.get() == Mode::Simulated && session.runtime() == Runtime::Simulator
    })
}

/// The controls for one client or object.
pub(crate) fn row(
    node: NodeId,
    scenario: &Scenario,
    can_skip_time: Signal<bool>,
    snapshot: Memo<Snapshot>,
    on_command: Callback<String>,
) -> AnyView {
    match node {
        NodeId::Client(_) => client::row(node, scenario, snapshot, on_command),
        NodeId::Object(..) | NodeId::Lab => {
            object::row(node, scenario, can_skip_time, snapshot, on_command)
        }
    }
}
