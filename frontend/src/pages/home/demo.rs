//! The paused-holder demo on the home page: a diagram and three step buttons.
//!
//! Invariant: the diagram's values all come from the event log. The buttons only advance the demo.

use leptos::prelude::*;
use lessons::catalogue::PATH_START;
use protocol::ids::NodeId;

use super::scenario::{DemoState, Ending, Phase};
use super::steps::{Position, RESTART_BUTTON, keep_focus, step_buttons};
use crate::browser::scroll;
use crate::client::lab_view::clock::diagram_clock;
use crate::components::badge::Badge;
use crate::components::diagram::Diagram;
use crate::components::diagram::selection::Selection;
use crate::components::notice::Notices;
use crate::components::transcript::LiveSentence;

const STEPS: [(&str, &str); 3] = [
    ("Pause A", "freeze client A, like a long GC pause"),
    ("Let B take over", "B waits for A's lease to expire"),
    ("Resume A", "A writes as if it still held the lease"),
];

/// The demo's diagram and controls.
#[component]
pub(super) fn Demo(demo: DemoState) -> impl IntoView {
    let lab_view = demo.lab_view;
    let snapshot = lab_view.snapshot();
    let selection = click_to_advance(demo);
    view! {
        <div class="opening">
            <div class="opening-controls">
                <Controls demo=demo />
            </div>
            <div class="opening-figure" data-testid="opening-stage">
                <Diagram playback=lab_view.playback snapshot clock=diagram_clock(lab_view, snapshot, false.into()) selection=Some(selection) />
                <Badge lab_view />
                <Verdict demo=demo />
            </div>
            <Notices lab_view=lab_view on_retry=move |()| demo.restart() />
            <LiveSentence playback=lab_view.playback cursor=lab_view.cursor />
        </div>
    }
}

/// Lets a click on client A or B in the diagram run that client's next step.
fn click_to_advance(demo: DemoState) -> Selection {
    let step_for = move |node: &NodeId| -> Option<fn(DemoState)> {
        let NodeId::Client(name) = node else { return None };
        if demo.ending.get().is_some() {
            return None;
        }
        match (name.as_str(), demo.phase.get()) {
            ("A", Phase::Initial) => Some(DemoState::pause),
            ("B", Phase::Paused) => Some(DemoState::take_over),
            ("A", Phase::TakenOver) => Some(DemoState::resume),
            _ => None,
        }
    };
    let selection = Selection::new(move |node| step_for(&node).is_some());
    Effect::new(move |_| {
        let run_step = selection.selected.get().first().and_then(|node| untrack(|| step_for(node)));
        if let Some(run_step) = run_step {
            selection.clear();
            run_step(demo);
        }
    });
    selection
}

#[component]
fn Controls(demo: DemoState) -> impl IntoView {
    let position = move || {
        let (index, is_running) = match demo.phase.get() {
            Phase::Initial => (0, false),
            Phase::CreatingLab => (0, true),
            Phase::Paused => (1, false),
            Phase::Waiting => (1, true),
            Phase::TakenOver => (2, false),
            Phase::Resumed => (2, true),
        };
        match demo.ending.get() {
            Some(Ending::Lost | Ending::Fenced) => Position::Ended(STEPS.len()),
            Some(Ending::Failed) => Position::Ended(index),
            None if is_running => Position::Running(index),
            None => Position::Ready(index),
        }
    };
    let run_step = move |index| match index {
        0 => demo.pause(),
        1 => demo.take_over(),
        _ => demo.resume(),
    };
    view! {
        {step_buttons(STEPS, position, run_step)}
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

/// A link to the first lesson.
fn first_lesson_link() -> impl IntoView {
    view! { <a class="button" href=format!("/lessons/{PATH_START}")>"Start the course"</a> }
}

/// Narrates the current phase, then shows the ending and a restart button.
#[component]
fn Verdict(demo: DemoState) -> impl IntoView {
    let shown_ending = move || demo.ending.get().filter(|_| !demo.lab_view.is_playing());
    // On a phone the result is below the diagram, so scroll to it.
    let node = NodeRef::<leptos::html::Div>::new();
    Effect::new(move |_| {
        if let (Some(_), Some(verdict)) = (shown_ending(), node.get()) {
            scroll::reveal_bottom(verdict.into());
            keep_focus(RESTART_BUTTON);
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
            Some(Ending::Failed) => "amber",
            None => "plain",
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
                Some(Ending::Failed) => {
                    view! {
                        <p>
                            <b>"A request failed, so its outcome is unknown."</b>
                            " It may or may not have taken effect. Run the demo again in a new lab."
                        </p>
                        {button("Run again", demo.fenced.get_untracked(), true)}
                    }
                        .into_any()
                }
            }}
        </div>
    }
}
