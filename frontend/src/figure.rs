//! A lesson's interactive diagram, its invariants, and the panels that go with them.

mod actions;
mod anatomy;
mod stage;
pub(crate) mod staging;

use leptos::prelude::*;
use protocol::ids::ObjectKind;

use crate::chunks::lazy_view;
use crate::components::fault_tray::FaultTray;
use crate::components::icon::Icon;
use crate::components::invariant_strip::InvariantStrip;
use crate::components::money_line::MoneyLine;
use crate::inspector::dock::Dock;
pub(crate) use crate::inspector::dock::{PANES, initial_pane};
use crate::playback::Snapshot;
use crate::room::context::InRoom;
use crate::session::Session;

/// The interactive diagram, with the held messages, money line and invariants below it.
#[component]
pub(crate) fn Figure(
    session: Session,
    chapters: Memo<Vec<String>>,
    newest: Memo<Snapshot>,
) -> impl IntoView {
    let staged = staging::staged(session, session.step.into(), session.cursor.into());
    let snapshot = staged.snapshot;
    let has_accounts = Memo::new(move |_| {
        snapshot.read().objects.iter().any(|object| object.kind == ObjectKind::Account)
    });
    let money_line =
        move || lazy_view!(topics, |snapshot: Memo<Snapshot>| view! { <MoneyLine snapshot /> });
    let room = use_context::<InRoom>();
    view! {
        <section class="figure" id="stage" aria-label="Diagram">
            {room.map(|room| (room.hooks.missing_diagram)(room))}
            {stage::stage(session, staged, newest)}
            // The step's title for presentation mode, which hides the lesson text.
            <h2 class="presented serif">
                {move || {
                    let step = session.step.get();
                    chapters.with(|titles| titles.get(step.checked_sub(1)?).cloned())
                }}
            </h2>
            {move || has_accounts.get().then(money_line)}
            <div class="figure-footer">
                {(!anatomy::is_selected()).then(|| view! {
                    <InvariantStrip
                        playback=session.playback
                        snapshot
                        on_seek=move |n: usize| session.show_event(n)
                    />
                })}
                <button
                    class="pill show-again"
                    type="button"
                    data-testid="show-again"
                    hidden=move || {
                        let has_run = session.step.get() <= session.n_run.get();
                        let has_events = has_run && !is_outside_steps(session) || session.is_off_script();
                        !has_events || session.is_playing()
                    }
                    on:click=move |_| session.replay_step()
                >
                    <Icon name="again" />
                    <span>{move || if session.is_off_script() { "Replay" } else { "Replay step" }}</span>
                </button>
            </div>
        </section>
    }
}

/// The tabbed panel below the diagram, and the fault tray.
#[component]
pub(crate) fn Details(
    session: Session,
    snapshot: Memo<Snapshot>,
    /// The lab's latest state.
    newest: Memo<Snapshot>,
    /// The ID of the open tab.
    pane: RwSignal<&'static str>,
    /// Whether the tray is open.
    tray: RwSignal<bool>,
) -> impl IntoView {
    let fault_tray = move || {
        lazy_view!(panels, |session: Session, newest: Memo<Snapshot>, tray: RwSignal<bool>| {
            view! { <FaultTray session snapshot=newest open=tray /> }
        })
    };
    view! {
        <Dock lab_view=session.lab_view snapshot pane on_seek=move |n: usize| session.show_event(n) />
        {move || tray.get().then(fault_tray)}
    }
}

/// Whether the page is at the introduction or the debrief, which have no events to show.
pub(crate) fn is_outside_steps(session: Session) -> bool {
    let step = session.step.get();
    step == 0 || step > session.n_steps()
}
