//! The paused holder, at work when the page opens: the stage, and three buttons.
//!
//! Invariant: every number on the page comes from the log. The buttons only move the story on.

use leptos::prelude::*;
use protocol::ids::{NodeId, ObjectKind};

use super::story::{Act, Ending, Story};
use crate::browser::focus::{self, focus_in_place};
use crate::browser::scroll;
use crate::client::watch::now::stage_clock;
use crate::components::icon::Icon;
use crate::components::notice::Notices;
use crate::components::stage::Stage;
use crate::components::stage::hold::{Hold, Thing};
use crate::components::transcript::LiveSentence;
use crate::diagram::frame::Frame;
use crate::kinds::context::Context;
use crate::kinds::{lease, resource};
use crate::wording::title;

/// The button that begins the story anew.
const AGAIN: &str = "again";

/// The id of a button of the story.
fn act_id(number: usize) -> String {
    format!("act-{number}")
}

/// Whoever goes by keyboard has just pressed what is now switched off, and goes on from here.
fn keep_focus(id: String) {
    scroll::once_drawn(move || {
        if focus::is_lost() {
            focus_in_place(&id);
        }
    });
}

/// The scene with its controls.
#[component]
pub(super) fn Opening(
    /// What is played.
    story: Story,
) -> impl IntoView {
    let watch = story.watch;
    let scene = watch.scene();
    let hold = hold(story);
    view! {
        <section class="opening" aria-labelledby="opening-title">
            <div class="opening-text">
                <p class="eyebrow">"A lab for leases, fencing tokens and two-phase commit"</p>
                <h1 id="opening-title" class="serif">
                    "A paused process does not know that it was paused."
                </h1>
                <p class="serif lead">
                    "A lease is a lock that expires. It gets a higher number, its token, each time it \
                     is granted. Only the holder may write to the ledger. Break that."
                </p>
                <Controls story=story />
            </div>
            <div class="opening-figure" data-testid="opening-stage">
                <Stage scene=scene now_ms=stage_clock(watch, scene) hold=hold draw_object=draw_object />
                <Verdict story=story />
            </div>
            <Notices watch=watch on_again=move |_| story.begin() />
            <LiveSentence playback=watch.playback cursor=watch.cursor />
        </section>
    }
}

/// In the picture A and B do what the button says that is next.
fn hold(story: Story) -> Hold {
    let taken = RwSignal::new(None::<Thing>);
    let next = move |thing: &Thing| -> Option<fn(Story)> {
        let Thing::Node(NodeId::Client(name)) = thing else { return None };
        match (name.as_str(), story.act.get()) {
            ("A", Act::Works) => Some(Story::pause),
            ("B", Act::Paused) => Some(Story::let_in),
            ("A", Act::Entered) => Some(Story::wake),
            _ => None,
        }
    };
    Effect::new(move |_| {
        let go = taken.get().and_then(|thing| untrack(|| next(&thing)));
        if let Some(go) = go {
            taken.set(None);
            go(story);
        }
    });
    Hold { taken, offers: Callback::new(move |thing| next(&thing).is_some()), menus: None }
}

/// The lease and the ledger. Other kinds are here only if somebody's own program has made one in
/// this lab; their drawings are most of what this page does without, so they are only named.
fn draw_object(
    node: NodeId,
    kind: ObjectKind,
    context: Context,
    frame: Memo<Option<Frame>>,
) -> AnyView {
    match kind {
        ObjectKind::Lease => lease::drawing::draw(node, context, frame),
        ObjectKind::Resource => resource::drawing::draw(node, context, frame),
        _ => view! { <text class="title" text-anchor="middle">{title(&node)}</text> }.into_any(),
    }
}

#[component]
fn Controls(story: Story) -> impl IntoView {
    let act = story.act;
    Effect::new(move |before: Option<Act>| {
        let now = act.get();
        let next = match now {
            Act::Works => 1,
            Act::Paused => 2,
            Act::Entered => 3,
            Act::Opening | Act::Waits | Act::Woken => return now,
        };
        if before.is_some() {
            keep_focus(act_id(next));
        }
        now
    });
    let step =
        move |number: usize, label: &'static str, hint: &'static str, at: Act, go: fn(Story)| {
            let state = move || match act.get() {
                now if now == at => "now",
                Act::Opening if at == Act::Works => "busy",
                Act::Waits if at == Act::Paused => "busy",
                now if now > at => "done",
                _ => "ahead",
            };
            view! {
                <li data-state=state>
                    <button
                        type="button"
                        id=act_id(number)
                        class="act"
                        disabled=move || act.get() != at
                        on:click=move |_| go(story)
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
            {step(1, "Pause A", "a long garbage collection, a closed laptop", Act::Works, Story::pause)}
            {step(2, "Let B in", "it waits until A's lease has run out", Act::Paused, Story::let_in)}
            {step(3, "Wake A: it writes", "A still believes what it believed", Act::Entered, Story::wake)}
        </ol>
        <div class="fence-switch">
            <p id="fence-label">"The fence"</p>
            <div class="segments" role="group" aria-labelledby="fence-label">
                <button
                    type="button"
                    data-testid="fence-off"
                    aria-pressed=move || (!story.fenced.get()).to_string()
                    on:click=move |_| story.set_fence(false)
                >
                    "Off"
                </button>
                <button
                    type="button"
                    data-testid="fence-on"
                    aria-pressed=move || story.fenced.get().to_string()
                    on:click=move |_| story.set_fence(true)
                >
                    "On"
                </button>
            </div>
            <p class="soft">
                {move || {
                    if story.fenced.get() {
                        "The ledger admits no token below the highest it has seen."
                    } else {
                        "The ledger writes whatever it is sent."
                    }
                }}
            </p>
        </div>
    }
}

/// Where the course begins.
fn first_lesson() -> impl IntoView {
    view! { <a class="button" href="/lessons/the-lease">"Lesson 1: the lease"</a> }
}

#[component]
fn Verdict(story: Story) -> impl IntoView {
    let text = move || {
        let settled = !story.watch.is_walking();
        match (story.act.get(), story.ending.get()) {
            (Act::Woken, Some(ending)) if settled => Some(ending),
            _ => None,
        }
    };
    // On a phone it is below the picture.
    let node = NodeRef::<leptos::html::Div>::new();
    Effect::new(move |_| {
        if let (Some(_), Some(verdict)) = (text(), node.get()) {
            scroll::end_in_sight(verdict.into());
            keep_focus(AGAIN.to_owned());
        }
    });
    let waiting = move || match story.act.get() {
        Act::Works => {
            "A holds the lease and renews it in time. This is a recording: with your first click it \
             happens anew, on real objects."
        }
        Act::Opening => "A lab of your own is being made…",
        Act::Paused => "A is paused and renews nothing. Its lease runs out.",
        Act::Waits => "B was refused: A's lease has still some time to run. B waits.",
        Act::Entered => {
            "B has the lease and has added 20. A sleeps, and still wants to take off 5."
        }
        Act::Woken => "A writes what it worked out before its pause.",
    };
    let again = move |fenced: bool| {
        move |_| {
            story.fenced.set(fenced);
            story.begin();
            story.watch.skip();
        }
    };
    let button = move |label: &'static str, fenced: bool, primary: bool| {
        view! {
            <button
                id=AGAIN
                class="button"
                class:primary=primary
                type="button"
                on:click=again(fenced)
            >
                {label}
            </button>
        }
    };
    view! {
        <div class="verdict" data-testid="verdict" node_ref=node data-kind=move || match text() {
            Some(Ending::Lost) => "red",
            Some(Ending::Fenced) => "green",
            _ => "plain",
        }>
            {move || match text() {
                None => {
                    view! { <p>{waiting()}</p> }.into_any()
                }
                Some(Ending::Lost) => {
                    view! {
                        <p>
                            <b>"B's 20 are gone."</b>
                            " A wrote under an old token, and nothing stopped it: A had no way to know, and nobody else looked."
                        </p>
                        {button("Again, with the fence on", true, true)}
                        {first_lesson()}
                    }
                        .into_any()
                }
                Some(Ending::Fenced) => {
                    view! {
                        <p>
                            <b>"Fenced."</b>
                            " A's token is below the mark that B has left, so the ledger refused the write. The ledger looked at a number, not at a clock."
                        </p>
                        <p>
                            <b>"So are we safe now? "</b>
                            "Not yet. "
                            <a href="/lessons/before-the-first-write">
                                "A stale write that comes before B's first"
                            </a>
                            " still gets in, and so does "
                            <a href="/lessons/renewal-is-not-acquisition">
                                "a holder that wakes and renews"
                            </a>
                            "."
                        </p>
                        {button("Again, without", false, false)}
                        {first_lesson()}
                    }
                        .into_any()
                }
                Some(Ending::Harmless) => {
                    view! {
                        <p>
                            <b>"No harm done:"</b>
                            " nobody else had been in. Pause A, and let B in before you wake it."
                        </p>
                        {button("Again", story.fenced.get_untracked(), true)}
                    }
                        .into_any()
                }
            }}
        </div>
    }
}
