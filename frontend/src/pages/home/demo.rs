//! The paused-holder demo on the home page: a diagram and three step buttons.
//!
//! Invariant: the diagram's values all come from the event log. The buttons only advance the demo.

use leptos::prelude::*;
use lessons::catalogue::FIRST_LESSON;
use protocol::ids::{NodeId, ObjectKind};

use super::scenario::{DemoState, Ending, Phase};
use crate::browser::focus::{self, focus_in_place};
use crate::browser::scroll;
use crate::client::lab_view::clock::diagram_clock;
use crate::components::badge::Badge;
use crate::components::diagram::Diagram;
use crate::components::diagram::context::Context;
use crate::components::diagram::objects::{lease, resource};
use crate::components::diagram::selection::{Selection, Target};
use crate::components::icon::Icon;
use crate::components::notice::Notices;
use crate::components::transcript::LiveSentence;
use crate::layout::frame::Frame;
use crate::wording::title;

/// The element ID of the button that restarts the demo.
const RESTART_BUTTON: &str = "again";

/// The element ID of a step button.
fn step_button_id(number: usize) -> String {
    format!("act-{number}")
}

/// Moves focus to `id` if it was lost because the pressed button became disabled.
fn keep_focus(id: String) {
    scroll::after_paint(move || {
        if focus::is_lost() {
            focus_in_place(&id);
        }
    });
}

/// The demo's diagram and controls.
#[component]
pub(super) fn Demo(demo: DemoState) -> impl IntoView {
    let lab_view = demo.lab_view;
    let snapshot = lab_view.snapshot();
    let selection = click_to_advance(demo);
    view! {
        <section class="opening" aria-labelledby="opening-title">
            <div class="opening-text">
                <p class="tagline">
                    "A hands-on course on leases, fencing tokens and two-phase commit. It runs on \
                     Cloudflare Durable Objects: tiny servers that each have their own database."
                </p>
                <h1 id="opening-title" class="serif">
                    "A paused process does not know that it was paused."
                </h1>
                <p class="serif lead">
                    "Clients A and B share a balance, stored in a ledger. To change it, a client \
                     needs the lease: a lock that expires. Try to make A write without it."
                </p>
                <nav class="home-links" aria-label="Start here">
                    <a href="#one-hour-path">"The one-hour path"</a>
                    <a href=first_lesson_url()>"New to Durable Objects?"</a>
                </nav>
                <Controls demo=demo />
            </div>
            <div class="opening-figure" data-testid="opening-stage">
                <Diagram snapshot=snapshot now_ms=diagram_clock(lab_view, snapshot) selection=selection draw_object=draw_object />
                <Badge lab_view />
                <Verdict demo=demo />
            </div>
            <Notices lab_view=lab_view on_restart=move |_| demo.restart() />
            <LiveSentence playback=lab_view.playback cursor=lab_view.cursor />
        </section>
    }
}

/// Lets a click on client A or B in the diagram run that client's next step.
fn click_to_advance(demo: DemoState) -> Selection {
    let selected = RwSignal::new(None::<Target>);
    let step_for = move |target: &Target| -> Option<fn(DemoState)> {
        let Target::Node(NodeId::Client(name)) = target else { return None };
        match (name.as_str(), demo.phase.get()) {
            ("A", Phase::Initial) => Some(DemoState::pause),
            ("B", Phase::Paused) => Some(DemoState::take_over),
            ("A", Phase::TakenOver) => Some(DemoState::resume),
            _ => None,
        }
    };
    Effect::new(move |_| {
        let run_step = selected.get().and_then(|target| untrack(|| step_for(&target)));
        if let Some(run_step) = run_step {
            selected.set(None);
            run_step(demo);
        }
    });
    Selection {
        selected,
        is_selectable: Callback::new(move |target| step_for(&target).is_some()),
        menus: None,
    }
}

/// Draws the lease and the ledger. Other kinds appear only if an external client creates them in
/// this lab. They get a plain title, which keeps their drawing code out of this page's wasm bundle.
fn draw_object(
    node: NodeId,
    kind: ObjectKind,
    context: Context,
    frame: Memo<Option<Frame>>,
) -> AnyView {
    match kind {
        ObjectKind::Lease => lease::draw(node, context, frame),
        ObjectKind::Resource => resource::draw(node, context, frame),
        _ => view! { <text class="title" text-anchor="middle">{title(&node)}</text> }.into_any(),
    }
}

#[component]
fn Controls(demo: DemoState) -> impl IntoView {
    let phase = demo.phase;
    Effect::new(move |previous: Option<Phase>| {
        let current = phase.get();
        let next = match current {
            Phase::Initial => 1,
            Phase::Paused => 2,
            Phase::TakenOver => 3,
            Phase::CreatingLab | Phase::Waiting | Phase::Resumed => return current,
        };
        if previous.is_some() {
            keep_focus(step_button_id(next));
        }
        current
    });
    let step = move |number: usize,
                     label: &'static str,
                     hint: &'static str,
                     enabled_in: Phase,
                     run_step: fn(DemoState)| {
        let state = move || match phase.get() {
            current if current == enabled_in => "now",
            Phase::CreatingLab if enabled_in == Phase::Initial => "busy",
            Phase::Waiting if enabled_in == Phase::Paused => "busy",
            current if current > enabled_in => "done",
            _ => "ahead",
        };
        view! {
            <li data-state=state>
                <button
                    type="button"
                    id=step_button_id(number)
                    class="act"
                    disabled=move || phase.get() != enabled_in
                    on:click=move |_| run_step(demo)
                >
                    <span class="act-number" aria-hidden="true">
                        {move || {
                            match state() {
                                "done" => view! { <Icon name="check" /> }.into_any(),
                                "busy" => "…".into_any(),
                                _ => number.into_any(),
                            }
                        }}
                    </span>
                    <span class="act-words">
                        <b>{label}</b>
                        <span>{hint}</span>
                    </span>
                </button>
            </li>
        }
    };
    view! {
        <ol class="acts">
            {step(1, "Pause A", "freeze client A, like a long GC pause", Phase::Initial, DemoState::pause)}
            {step(2, "Let B take over", "B waits for A's lease to expire", Phase::Paused, DemoState::take_over)}
            {step(3, "Resume A", "A writes as if it still held the lease", Phase::TakenOver, DemoState::resume)}
        </ol>
        <div class="fence-switch">
            <p id="fence-label">"Fencing"</p>
            <div class="segments" role="group" aria-labelledby="fence-label">
                <button
                    type="button"
                    data-testid="fence-off"
                    aria-pressed=move || (!demo.fenced.get()).to_string()
                    on:click=move |_| demo.set_fence(false)
                >
                    "Off"
                </button>
                <button
                    type="button"
                    data-testid="fence-on"
                    aria-pressed=move || demo.fenced.get().to_string()
                    on:click=move |_| demo.set_fence(true)
                >
                    "On"
                </button>
            </div>
            <p class="soft">
                {move || {
                    if demo.fenced.get() {
                        "The ledger rejects tokens below the highest it has seen."
                    } else {
                        "The ledger accepts every write."
                    }
                }}
            </p>
        </div>
    }
}

fn first_lesson_url() -> String {
    format!("/lessons/{FIRST_LESSON}")
}

/// A link to the first lesson.
fn first_lesson_link() -> impl IntoView {
    view! { <a class="button" href=first_lesson_url()>"Start the course"</a> }
}

/// Narrates the current phase, then shows the ending and a restart button.
#[component]
fn Verdict(demo: DemoState) -> impl IntoView {
    let shown_ending = move || {
        let settled = !demo.lab_view.is_playing();
        match (demo.phase.get(), demo.ending.get()) {
            (Phase::Resumed, Some(ending)) if settled => Some(ending),
            _ => None,
        }
    };
    // On a phone the result is below the diagram, so scroll to it.
    let node = NodeRef::<leptos::html::Div>::new();
    Effect::new(move |_| {
        if let (Some(_), Some(verdict)) = (shown_ending(), node.get()) {
            scroll::reveal_bottom(verdict.into());
            keep_focus(RESTART_BUTTON.to_owned());
        }
    });
    let narration = move || match demo.phase.get() {
        Phase::Initial => {
            "Client A holds the lease. Its token is a number that grows with each takeover. \
             Freeze client A with the first button to start a live run."
        }
        Phase::CreatingLab => "Setting up your Durable Objects…",
        Phase::Paused => "A is paused and cannot renew, so its lease will expire.",
        Phase::Waiting => "B was rejected because A's lease has not expired yet. B will retry.",
        Phase::TakenOver => {
            "B now holds the lease and has added $20. A is still paused, about to subtract $5."
        }
        Phase::Resumed => "A writes the balance that it computed before the pause.",
    };
    let on_restart = move |fenced: bool| {
        move |_| {
            demo.fenced.set(fenced);
            demo.restart();
            demo.lab_view.skip();
        }
    };
    let button = move |label: &'static str, fenced: bool, primary: bool| {
        view! {
            <button
                id=RESTART_BUTTON
                class="button"
                class:primary=primary
                type="button"
                on:click=on_restart(fenced)
            >
                {label}
            </button>
        }
    };
    view! {
        <div class="verdict" data-testid="verdict" node_ref=node data-kind=move || match shown_ending() {
            Some(Ending::Lost) => "red",
            Some(Ending::Fenced) => "green",
            _ => "plain",
        }>
            {move || match shown_ending() {
                None => {
                    view! { <p>{narration()}</p> }.into_any()
                }
                Some(Ending::Lost) => {
                    view! {
                        <p>
                            <b>"B's $20 is gone."</b>
                            " A overwrote it using a stale token. A could not know that its \
                             lease had expired, and the ledger did not check."
                        </p>
                        {button("Run again with fencing", true, true)}
                        {first_lesson_link()}
                    }
                        .into_any()
                }
                Some(Ending::Fenced) => {
                    view! {
                        <p>
                            <b>"Fenced."</b>
                            " The ledger had already seen B's higher token, so it rejected A's \
                             write. It compared two numbers and needed no clock."
                        </p>
                        <p>
                            <b>"So are we safe now? "</b>
                            "Not yet. "
                            <a href="/lessons/before-the-first-write">
                                "A stale write that arrives before B's first write"
                            </a>
                            " still gets through, and so does "
                            <a href="/lessons/renewal-is-not-acquisition">
                                "a holder that resumes and renews its lease"
                            </a>
                            "."
                        </p>
                        {button("Run again without fencing", false, false)}
                        {first_lesson_link()}
                    }
                        .into_any()
                }
                Some(Ending::Harmless) => {
                    view! {
                        <p>
                            <b>"No harm done:"</b>
                            " no other client had written. Pause A, and let B take over before \
                             you resume A."
                        </p>
                        {button("Run again", demo.fenced.get_untracked(), true)}
                    }
                        .into_any()
                }
            }}
        </div>
    }
}
