//! The controls on an actor's card or box: its main acts, and a menu with the others.

use frontend_core::stage::{Control, Place};
use leptos::prelude::*;
use protocol::ids::NodeId;

use super::Stage;
use super::button::buttons;
use super::menu::menu;

/// The most buttons that any one card has.
pub(crate) fn n_buttons_max(controls: &[Control]) -> usize {
    let on_cards = || controls.iter().filter(|it| matches!(it.place, Place::Card(_)));
    let n_beside = |own: &Control| on_cards().filter(|it| it.place == own.place).count();
    on_cards().map(n_beside).max().unwrap_or(0)
}

/// On a card that several nodes share, every control is in the menu, which names its node.
pub(crate) fn controls(stage: Stage, nodes: Signal<Vec<NodeId>>, title: String) -> AnyView {
    let own = Memo::new(move |_| {
        stage.controls_at(|place| match place {
            Place::Card(name) | Place::Menu(name) => {
                nodes.read().iter().any(|it| it.name() == name)
            }
            _ => false,
        })
    });
    let is_main = move |it: &Control| nodes.read().len() == 1 && matches!(it.place, Place::Card(_));
    let main = Memo::new(move |_| own.get().into_iter().filter(is_main).collect());
    let more: Memo<Vec<_>> = Memo::new(move |_| {
        own.get().into_iter().filter(|it| it.is_enabled && !is_main(it)).collect()
    });
    let name = Signal::derive(move || match more.read().iter().any(|it| it.act.is_some()) {
        true => format!("Actions for {title}"),
        false => format!("More faults for {title}"),
    });
    view! {
        {buttons(stage, main)}
        <Show when=move || !more.read().is_empty()>{menu(stage, name, more)}</Show>
    }
    .into_any()
}
