//! The action menus of a lesson's diagram. A node's menu is its row from the fault tray, and a held
//! message's menu is its buttons from the message tray.

use leptos::prelude::*;
use lessons::runner::delivery::HeldMessage;
use protocol::ids::NodeId;

use crate::chunks::lazy_view;
use crate::components::diagram::menu::menus;
use crate::components::diagram::selection::{Selection, Target};
use crate::components::{fault_tray, message_tray};
use crate::playback::Snapshot;
use crate::session::Session;

/// Makes every node that the script declares, and every held message, selectable.
pub(super) fn selection(
    session: Session,
    newest: Memo<Snapshot>,
    waiting: Memo<Vec<HeldMessage>>,
) -> Selection {
    let selected = RwSignal::new(None::<Target>);
    let is_selectable = Callback::new(move |target: Target| {
        session.script_changed.track();
        match target {
            Target::Node(NodeId::Client(name)) => session.declarations().clients.contains(&name),
            Target::Node(node) => session.declarations().objects.contains(&node),
            Target::Message(message_id) => {
                waiting.with(|all| all.iter().any(|held| held.message == message_id))
            }
        }
    });
    // In the sandbox, a node's menu stays open, because its actions come in sequences.
    let close = move || {
        if !session.is_recording() || matches!(selected.get_untracked(), Some(Target::Message(_))) {
            selected.set(None);
        }
    };
    let on_command = Callback::new(move |text: String| {
        close();
        session.run_command(&text);
    });
    let actions = Callback::new(move |target: Target| match target {
        Target::Node(node) => {
            lazy_view!(panels, |node: NodeId,
                                session: Session,
                                newest: Memo<Snapshot>,
                                on_command: Callback<String>| {
                move || {
                    let scenario = fault_tray::scenario(session);
                    fault_tray::row(
                        node.clone(),
                        &scenario,
                        fault_tray::can_skip_time(session),
                        newest,
                        on_command,
                    )
                }
            })
        }
        Target::Message(message_id) => {
            let found = waiting
                .with_untracked(|all| all.iter().find(|held| held.message == message_id).cloned());
            found.map(|held| message_tray::action_buttons(&held, waiting, on_command)).into_any()
        }
    });
    Effect::new(move |_| {
        // Close the menu when the step changes, because its target may no longer apply.
        session.step.track();
        close();
    });
    Selection { selected, is_selectable, menus: Some(menus(actions)) }
}
