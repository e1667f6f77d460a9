//! The playback bar's More menu, and the confirmation for Start over.

use leptos::prelude::*;

use crate::browser::focus::focus;
use crate::components::event_slider::event_slider;
use crate::components::icon::Icon;
use crate::components::keys::Dialog;
use crate::session::Session;

const BUTTON: &str = "more-button";
const MENU: &str = "more-menu";

/// A button that closes the menu and runs `action`. `key` is its shortcut, or empty.
pub(crate) fn menu_item(
    icon: &'static str,
    label: &'static str,
    key: &'static str,
    action: Callback<()>,
) -> AnyView {
    let shortcut = (!key.is_empty()).then_some(key);
    let on_click = move |_| {
        // A dialog returns focus to where it was, and this item will be hidden by then.
        focus(BUTTON);
        action.run(());
    };
    view! {
        <button type="button" popovertarget=MENU popovertargetaction="hide" aria-keyshortcuts=shortcut on:click=on_click>
            <Icon name=icon />
            {label}
            {shortcut.map(|key| view! { <kbd class="key" aria-hidden="true">{key}</kbd> })}
        </button>
    }
    .into_any()
}

#[component]
pub(super) fn MoreMenu(session: Session, items: Option<AnyView>) -> impl IntoView {
    let is_confirming = RwSignal::new(false);
    let play = Callback::new(move |()| session.toggle_autoplay());
    let confirm = Callback::new(move |()| is_confirming.set(true));
    let undo = Callback::new(move |()| session.undo_start_over());
    let is_autoplaying = Memo::new(move |_| session.is_autoplaying());
    let play_item = move || match is_autoplaying.get() {
        true => menu_item("pause", "Stop", "Space", play),
        false => menu_item("play", "Play all steps", "Space", play),
    };
    let can_undo = Memo::new(move |_| session.step.get() == 0 && session.has_previous_record());
    let restart_item = move || match can_undo.get() {
        true => menu_item("back", "Back to previous run", "", undo),
        false => menu_item("first", "Start over", "", confirm),
    };
    let start_over = move |_| {
        is_confirming.set(false);
        session.start_over();
    };
    view! {
        <button class="button" type="button" id=BUTTON data-testid="more" popovertarget=MENU>
            "More"
        </button>
        <div class="more-menu" id=MENU popover="auto">
            {play_item}
            {items}
            {restart_item}
            {event_slider(session.lab_view, Callback::new(move |n| session.show_event(n)))}
        </div>
        <Dialog title="Start over?" open=is_confirming>
            <p>"You return to the beginning, and any answers here are cleared."</p>
            <div class="actions">
                <button class="button primary" type="button" on:click=start_over>"Start over"</button>
                <button class="button" type="button" on:click=move |_| is_confirming.set(false)>
                    "Cancel"
                </button>
            </div>
        </Dialog>
    }
}
