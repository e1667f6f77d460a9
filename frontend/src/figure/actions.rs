//! The action menus of a lesson's diagram. A card's menu has its node's controls.

use frontend_core::playback::Snapshot;
use leptos::prelude::*;
use protocol::ids::NodeId;

use crate::chunks::lazy_view;
use crate::components::diagram::selection::Selection;
use crate::components::node_controls;
use crate::session::Session;

/// Makes every node that the script declares selectable.
pub(super) fn selection(
    session: Session,
    newest: Memo<Snapshot>,
    selected: RwSignal<Vec<NodeId>>,
) -> Selection {
    let is_selectable = Callback::new(move |node| {
        session.track_script();
        match node {
            _ if session.is_at_goal() => false,
            NodeId::Client(name) => session.declarations().clients.contains(&name),
            node => session.declarations().objects.contains(&node),
        }
    });
    // In the sandbox, a menu stays open, because its actions come in sequences.
    let close = move || {
        if !session.is_recording() {
            selected.set(Vec::new());
        }
    };
    let on_run = Callback::new(move |()| close());
    let actions = Callback::new(move |node: NodeId| {
        lazy_view!(panels, |node: NodeId,
                            session: Session,
                            newest: Memo<Snapshot>,
                            on_run: Callback<()>| {
            let on_command = Callback::new(move |text: String| {
                session.run_command(&text);
                on_run.run(());
            });
            move || {
                let (scenario, can_skip_time) =
                    (node_controls::scenario(session), node_controls::can_skip_time(session));
                node_controls::row(node.clone(), &scenario, can_skip_time, newest, on_command)
            }
        })
    });
    Effect::new(move |_| {
        // Close the menu when the step changes, because its target may no longer apply.
        session.step.track();
        close();
    });
    Selection { selected, is_selectable, actions: Some(actions) }
}
