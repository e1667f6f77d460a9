//! What a reader can do in the picture of a lesson: to a client or an object what the tray "Inject
//! faults" offers for it, to a letter that waits what the strip below offers.

use leptos::prelude::*;
use lessons::runner::delivery::Waiting;
use protocol::ids::NodeId;

use crate::chunks::lazy_view;
use crate::components::diagram::menu::menus;
use crate::components::diagram::selection::{Selection, Target};
use crate::components::{fault_tray, message_tray};
use crate::playback::Snapshot;
use crate::session::Session;

/// Everything that the script knows by name can be acted on, and each letter that waits now.
pub(super) fn hold(
    session: Session,
    newest: Memo<Snapshot>,
    waiting: Memo<Vec<Waiting>>,
) -> Selection {
    let taken = RwSignal::new(None::<Target>);
    let offers = Callback::new(move |thing: Target| {
        session.rewritten.track();
        match thing {
            Target::Node(NodeId::Client(name)) => session.cast().clients.contains(&name),
            Target::Node(node) => session.cast().objects.contains(&node),
            Target::Letter(letter) => {
                waiting.with(|all| all.iter().any(|one| one.message == letter))
            }
        }
    });
    let act = Callback::new(move |text: String| {
        taken.set(None);
        session.perform_line(&text);
    });
    let acts = Callback::new(move |thing: Target| match thing {
        Target::Node(node) => {
            lazy_view!(panels, |node: NodeId,
                                session: Session,
                                newest: Memo<Snapshot>,
                                act: Callback<String>| {
                move || {
                    let scenario = fault_tray::scenario(session);
                    fault_tray::row(node.clone(), &scenario, session.stays_in_page(), newest, act)
                }
            })
        }
        Target::Letter(letter) => {
            let found =
                waiting.with_untracked(|all| all.iter().find(|one| one.message == letter).cloned());
            found.map(|one| message_tray::acts(&one, waiting, act)).into_any()
        }
    });
    Effect::new(move |_| {
        // A menu is about the picture that it was opened in.
        session.step.track();
        taken.set(None);
    });
    Selection { taken, offers, menus: Some(menus(acts)) }
}
