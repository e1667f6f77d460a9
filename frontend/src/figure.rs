//! A lesson's interactive diagram, its invariants, and the panels that go with them.

mod actions;
mod anatomy;
mod caption;
mod stage;
mod staging;

use leptos::prelude::*;
use protocol::invariant::{Invariant, Violation};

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
pub(crate) use caption::step_caption;

/// The interactive diagram, with the held messages, money line and invariants below it.
#[component]
pub(crate) fn Figure(
    session: Session,
    chapters: Memo<Vec<String>>,
    snapshot: Memo<Snapshot>,
    newest: Memo<Snapshot>,
) -> impl IntoView {
    let is_lost = Memo::new(move |_| {
        let cursor = session.cursor.get();
        session.playback.with(|log| {
            let lost = |violation: &&Violation| violation.invariant == Invariant::MoneyConserved;
            let lost = log.violations().iter().find(lost);
            lost.and_then(|violation| log.index_of_seq(violation.seq))
                .is_some_and(|index| index < cursor)
        })
    });
    let room = use_context::<InRoom>();
    view! {
        <section class="figure" id="stage" aria-label="Diagram">
            {room.map(|room| (room.hooks.missing_diagram)(room))}
            {stage::stage(session, snapshot, newest)}
            // The step's title for presentation mode, which hides the lesson text.
            <h2 class="presented serif">
                {move || {
                    let step = session.step.get();
                    chapters.with(|titles| titles.get(step.checked_sub(1)?).cloned())
                }}
            </h2>
            <MoneyLine snapshot=snapshot is_lost=is_lost />
            <div class="figure-footer">
                {(!anatomy::is_selected()).then(|| view! {
                    <InvariantStrip
                        playback=session.playback
                        cursor=session.cursor
                        on_seek=move |n: usize| session.show_event(n)
                    />
                })}
                <button
                    class="pill show-again"
                    type="button"
                    data-testid="show-again"
                    hidden=move || {
                        let has_run = session.step.get() <= session.n_run.get();
                        is_outside_steps(session) || !has_run || session.is_playing()
                    }
                    on:click=move |_| session.replay_step()
                >
                    <Icon name="again" />
                    <span>"Replay step"</span>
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
