//! The middle of a lesson's page, and the details at its right: the stage with what can be done in
//! it, what must hold, tables, source and transcript.

use leptos::prelude::*;
use lessons::runner::delivery;
use lessons::script::Command;
use protocol::invariant::{Invariant, Violation};
use protocol::trace::DeliveryMode;

pub(in crate::pages) use super::point::point;
use super::{hold, is_between_steps};
use crate::client::watch::now::stage_clock;
use crate::components::fault_tray::FaultTray;
use crate::components::icon::Icon;
use crate::components::invariant_strip::InvariantStrip;
use crate::components::lanes::Lanes;
use crate::components::message_tray::MessageTray;
use crate::components::money_line::MoneyLine;
use crate::components::source::Source;
use crate::components::stage::Stage;
use crate::components::stage::hold::Hold;
use crate::components::tables::Tables;
use crate::components::tabs::{Tab, Tabs};
use crate::components::transcript::Transcript;
use crate::kinds;
use crate::playback::Scene;
use crate::room::context::{InRoom, Role};
use crate::session::Session;

/// The details. On a wide screen they are folded until somebody wants one: the picture is the
/// largest thing.
pub(super) const PANES: [Tab; 4] = [
    ("lanes", "Timeline"),
    ("tables", "Tables"),
    ("source", "Source"),
    ("transcript", "Transcript"),
];

/// No pane is open.
pub(in crate::pages) const FOLDED: &str = "";

/// The stage, with what can be done in it, and the invariants below it.
#[component]
pub(in crate::pages) fn Figure(
    session: Session,
    chapters: Memo<Vec<String>>,
    scene: Memo<Scene>,
    newest: Memo<Scene>,
) -> impl IntoView {
    let waiting = Memo::new(move |_| session.playback.with(|log| delivery::waiting(log.events())));
    // Whoever follows looks on.
    let is_led = use_context::<InRoom>().is_some_and(|room| room.role == Role::Attendee);
    let hold = if is_led { Hold::nothing() } else { hold::hold(session, newest, waiting) };
    let point = Signal::derive(move || point(session));
    let act = Callback::new(move |text: String| session.perform_line(&text));
    let delivers = session
        .script()
        .steps
        .iter()
        .flat_map(|step| &step.lines)
        .any(|line| matches!(line.command, Command::Delivery(DeliveryMode::Manual)));
    let is_lost = Memo::new(move |_| {
        let cursor = session.cursor.get();
        session.playback.with(|log| {
            let lost = |one: &&Violation| one.invariant == Invariant::MoneyConserved;
            let lost = log.violations().iter().find(lost);
            lost.and_then(|one| log.index_of_seq(one.seq)).is_some_and(|index| index < cursor)
        })
    });
    view! {
        <section class="figure" id="stage" aria-label="Diagram">
            <Stage scene=scene now_ms=stage_clock(*session, scene) hold=hold point=point draw_object=kinds::draw />
            // Before a room, where the words of the step are not shown.
            <h2 class="presented serif">
                {move || {
                    let step = session.step.get();
                    chapters.with(|titles| titles.get(step.checked_sub(1)?).cloned())
                }}
            </h2>
            <button
                class="pill show-again"
                type="button"
                data-testid="show-again"
                hidden=move || {
                    let has_run = session.step.get() <= session.n_run.get();
                    is_between_steps(session) || !has_run || session.is_walking()
                }
                on:click=move |_| session.show_again()
            >
                <Icon name="again" />
                <span>"Replay step"</span>
            </button>
            {(!is_led).then(|| view! { <MessageTray all=waiting keeps_place=delivers act=act /> })}
            <MoneyLine scene=scene is_lost=is_lost />
            <InvariantStrip
                playback=session.playback
                cursor=session.cursor
                on_seek=move |n: usize| session.show_event(n)
            />
        </section>
    }
}

/// What goes with the picture: the lanes below it, the tabs at its right, and the tray over all.
#[component]
pub(in crate::pages) fn Details(
    session: Session,
    scene: Memo<Scene>,
    /// How things stand now.
    newest: Memo<Scene>,
    /// Which of them is open.
    pane: RwSignal<&'static str>,
    narrow: RwSignal<bool>,
    /// Whether the tray is open.
    tray: RwSignal<bool>,
) -> impl IntoView {
    view! {
        <div
            class="lanes-pane"
            id="panel-lanes"
            aria-labelledby="tab-lanes"
            role="tabpanel"
            tabindex="-1"
        >
            <Lanes
                playback=session.playback
                cursor=session.cursor
                on_seek=move |n: usize| session.show_event(n)
            />
        </div>
        <aside class="side" aria-label="Details">
            <h2 class="sr-only">"Details"</h2>
            <Tabs label="Details" tabs=&PANES selected=pane />
            {move || {
                (!narrow.get() && pane.get() != FOLDED)
                    .then(|| {
                        view! {
                            <button
                                class="icon-button fold"
                                type="button"
                                aria-label="Close details"
                                on:click=move |_| pane.set(FOLDED)
                            >
                                <Icon name="close" />
                            </button>
                        }
                    })
            }}
            <Panels session=session scene=scene pane=pane />
        </aside>
        {move || {
            tray.get().then(|| view! { <FaultTray session=session scene=newest open=tray /> })
        }}
    }
}

#[component]
fn Panels(session: Session, scene: Memo<Scene>, pane: RwSignal<&'static str>) -> impl IntoView {
    let decided_by = Memo::new(move |_| {
        let cursor = session.cursor.get();
        session.playback.with(|log| {
            let events = (0..cursor).rev().filter_map(|index| log.event(index));
            // The line of the last decision stays until there is another one.
            events.take(12).find_map(|event| event.decided_by.clone())
        })
    });
    let hidden = move |id: &'static str| pane.get() != id;
    view! {
        <div
            class="pane"
            role="tabpanel"
            id="panel-tables"
            aria-labelledby="tab-tables"
            tabindex="0"
            hidden=move || hidden("tables")
        >
            <Tables scene=scene />
        </div>
        <div
            class="pane"
            role="tabpanel"
            id="panel-source"
            aria-labelledby="tab-source"
            tabindex="0"
            hidden=move || hidden("source")
        >
            <Source decided_by=decided_by is_shown=Signal::derive(move || pane.get() == "source") />
        </div>
        <div
            class="pane"
            role="tabpanel"
            id="panel-transcript"
            aria-labelledby="tab-transcript"
            tabindex="0"
            hidden=move || hidden("transcript")
        >
            <Transcript
                playback=session.playback
                cursor=session.cursor
                on_seek=move |n: usize| session.show_event(n)
                is_shown=Signal::derive(move || !hidden("transcript"))
            />
        </div>
    }
}
