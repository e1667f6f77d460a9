//! What a reader can do in the picture of a lesson: to a client or an object what the tray "Inject
//! faults" offers for it, to a letter that waits what the strip below offers.

use leptos::prelude::*;
use lessons::runner::delivery::Waiting;
use protocol::ids::NodeId;

use crate::chunks::lazy_view;
use crate::components::diagram::menu::menus;
use crate::components::diagram::selection::{Hold, Thing};
use crate::components::{fault_tray, message_tray};
use crate::playback::Scene;
use crate::session::Session;

/// Everything that the script knows by name can be acted on, and each letter that waits now.
pub(super) fn hold(session: Session, newest: Memo<Scene>, waiting: Memo<Vec<Waiting>>) -> Hold {
    let taken = RwSignal::new(None::<Thing>);
    let offers = Callback::new(move |thing: Thing| {
        session.rewritten.track();
        match thing {
            Thing::Node(NodeId::Client(name)) => session.cast().clients.contains(&name),
            Thing::Node(node) => session.cast().objects.contains(&node),
            Thing::Letter(letter) => {
                waiting.with(|all| all.iter().any(|one| one.message == letter))
            }
        }
    });
    let act = Callback::new(move |text: String| {
        taken.set(None);
        session.perform_line(&text);
    });
    let acts = Callback::new(move |thing: Thing| match thing {
        Thing::Node(node) => {
            lazy_view!(panels, |node: NodeId,
                                session: Session,
                                newest: Memo<Scene>,
                                act: Callback<String>| {
                move || {
                    let scenario = fault_tray::scenario(session);
                    fault_tray::row(node.clone(), &scenario, session.stays_in_page(), newest, act)
                }
            })
        }
        Thing::Letter(letter) => {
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
    Hold { taken, offers, menus: Some(menus(acts)) }
}
