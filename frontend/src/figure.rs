//! A lesson's interactive diagram, and the panels that go with it.

mod actions;
mod anatomy;
pub(crate) mod listings;
mod scene;
mod stage;

use frontend_core::playback::Snapshot;
use frontend_core::session::outline::step_heading;
use leptos::prelude::*;

use crate::chunks::lazy_view;
use crate::components::fault_tray::FaultTray;
use crate::components::stake::Why;
use crate::inspector::dock::Dock;
pub(crate) use crate::inspector::dock::{initial_pane, linked_pane};
use crate::room::context::InRoom;
use crate::session::Session;
pub(crate) use scene::SessionStage;

/// The interactive diagram, with its caption and its stake.
#[component]
pub(crate) fn Figure(
    session: Session,
    stage: SessionStage,
    /// The ID of the dock's open tab.
    pane: RwSignal<&'static str>,
    /// Renders the sections of the papers that a lesson follows.
    #[prop(optional_no_strip)]
    sources: Option<Callback<(), AnyView>>,
) -> impl IntoView {
    let why = Why { sources, ..Why::new(Callback::new(move |n| session.show_event(n)), pane) };
    let room = use_context::<InRoom>();
    view! {
        <section class="figure" id="stage" aria-label="Diagram">
            {room.map(|room| (room.hooks.missing_diagram)(room))}
            {stage::stage(session, stage, why)}
            // The step's title for presentation mode, which hides the lesson text.
            <h2 class="presented serif">
                {move || {
                    let (script, variant) = (session.script(), session.variant.get());
                    let step = script.steps_of(&variant).nth(session.step.get().checked_sub(1)?)?;
                    Some(step_heading(session.outline().as_ref(), &script, &variant, step))
                }}
            </h2>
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
    /// Whether the tray is open, if the page has one.
    #[prop(optional)]
    tray: RwSignal<bool>,
) -> impl IntoView {
    let is_at_goal = Memo::new(move |_| session.is_at_goal());
    let fault_tray = move || {
        lazy_view!(panels, |session: Session, newest: Memo<Snapshot>, tray: RwSignal<bool>| {
            view! { <FaultTray session snapshot=newest open=tray /> }
        })
    };
    view! {
        <Dock lab_view=session.lab_view snapshot pane step=session.step is_at_goal on_seek=move |n: usize| session.show_event(n) />
        {move || tray.get().then(fault_tray)}
    }
}

/// Whether the page is at the introduction or the debrief, which have no events to show.
pub(crate) fn is_outside_steps(session: Session) -> bool {
    let step = session.step.get();
    step == 0 || step > session.n_steps()
}
