//! The "Inject faults" panel: the list of faults, and behind it the controls for each node.

use frontend_core::playback::Snapshot;
use leptos::prelude::*;

use super::fault_list::fault_list;
use super::icon::Icon;
use super::node_controls::all_controls;
use crate::browser::screen::narrow_screen;
use crate::components::stage::view::{Subject, show};
use crate::session::Session;

/// The fault injection panel. On a wide screen it takes the place of the text.
#[component]
pub(crate) fn FaultTray(
    session: Session,
    /// The lab's latest state.
    snapshot: Memo<Snapshot>,
    /// Whether the panel is open.
    open: RwSignal<bool>,
) -> impl IntoView {
    let close = move || {
        open.set(false);
        crate::browser::focus::focus("tray-button");
    };
    let on_key = move |event: web_sys::KeyboardEvent| {
        if event.key() == "Escape" {
            event.stop_propagation();
            close();
        }
    };
    let node = NodeRef::<leptos::html::Section>::new();
    Effect::new(move |_| {
        if let Some(node) = node.get() {
            let _ = node.focus();
            show(Subject::Run);
        }
    });
    session.prepare_fault();
    // A lesson's next page, or its restored one, needs its text.
    let position = Memo::new(move |_| {
        (session.step.get(), session.playback.read().off_script_start().is_some())
    });
    Effect::new(move |before: Option<(usize, bool)>| {
        let (step, is_off_script) = position.get();
        let has_moved = |(old_step, was_off)| old_step != step || was_off && !is_off_script;
        if before.is_some_and(has_moved) && !session.is_recording() {
            open.set(false);
        }
        (step, is_off_script)
    });
    // On a phone, the panel covers the result's explanation.
    let narrow = narrow_screen();
    let on_run = Callback::new(move |()| {
        if narrow.get_untracked() {
            close();
            show(Subject::Run);
        }
    });
    let shows_all = RwSignal::new(false);
    view! {
        <section
            class="tray"
            id="fault-tray"
            data-testid="tray"
            tabindex="-1"
            aria-label="Inject faults"
            node_ref=node
            on:keydown=on_key
        >
            <header>
                <h1>"Inject faults"</h1>
                <button
                    class="icon-button"
                    type="button"
                    aria-label="Close"
                    on:click=move |_| close()
                >
                    <Icon name="close" />
                </button>
            </header>
            <div class="tray-body">
                {fault_list(session, on_run)}
                <button
                    class="link-button"
                    type="button"
                    aria-expanded=move || shows_all.get().to_string()
                    on:click=move |_| shows_all.update(|it| *it = !*it)
                >
                    "All controls"
                </button>
                {move || shows_all.get().then(|| all_controls(session, snapshot))}
            </div>
        </section>
    }
}
