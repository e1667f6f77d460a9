//! The paused holder, at work when the page opens: the stage, and three buttons.
//!
//! Invariant: every number on the page comes from the log. The buttons only move the story on.

use leptos::prelude::*;
use lessons::catalogue::FIRST_LESSON;
use protocol::ids::{NodeId, ObjectKind};

use super::scenario::{Act, Ending, Story};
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

/// The button that begins the story anew.
const AGAIN: &str = "again";

/// The id of a button of the story.
fn act_id(number: usize) -> String {
    format!("act-{number}")
}

/// Whoever goes by keyboard has just pressed what is now switched off, and goes on from here.
fn keep_focus(id: String) {
    scroll::after_paint(move || {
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
    let lab_view = story.lab_view;
    let snapshot = lab_view.snapshot();
    let hold = hold(story);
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
                <Controls story=story />
            </div>
            <div class="opening-figure" data-testid="opening-stage">
                <Diagram snapshot=snapshot now_ms=diagram_clock(lab_view, snapshot) hold=hold draw_object=draw_object />
                <Badge lab_view />
                <Verdict story=story />
            </div>
            <Notices lab_view=lab_view on_again=move |_| story.begin() />
            <LiveSentence playback=lab_view.playback cursor=lab_view.cursor />
        </section>
    }
}

/// In the picture A and B do what the button says that is next.
fn hold(story: Story) -> Selection {
    let taken = RwSignal::new(None::<Target>);
    let next = move |thing: &Target| -> Option<fn(Story)> {
        let Target::Node(NodeId::Client(name)) = thing else { return None };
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
    Selection { taken, offers: Callback::new(move |thing| next(&thing).is_some()), menus: None }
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
        ObjectKind::Lease => lease::draw(node, context, frame),
        ObjectKind::Resource => resource::draw(node, context, frame),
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
            {step(1, "Pause A", "freeze client A, like a long GC pause", Act::Works, Story::pause)}
            {step(2, "Let B take over", "B waits for A's lease to expire", Act::Paused, Story::let_in)}
            {step(3, "Resume A", "A writes as if it still held the lease", Act::Entered, Story::wake)}
        </ol>
        <div class="fence-switch">
            <p id="fence-label">"Fencing"</p>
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

/// Where the course begins.
fn first_lesson() -> impl IntoView {
    view! { <a class="button" href=first_lesson_url()>"Start the course"</a> }
}

#[component]
fn Verdict(story: Story) -> impl IntoView {
    let text = move || {
        let settled = !story.lab_view.is_walking();
        match (story.act.get(), story.ending.get()) {
            (Act::Woken, Some(ending)) if settled => Some(ending),
            _ => None,
        }
    };
    // On a phone it is below the picture.
    let node = NodeRef::<leptos::html::Div>::new();
    Effect::new(move |_| {
        if let (Some(_), Some(verdict)) = (text(), node.get()) {
            scroll::reveal_bottom(verdict.into());
            keep_focus(AGAIN.to_owned());
        }
    });
    let waiting = move || match story.act.get() {
        Act::Works => {
            "Client A holds the lease. Its token is a number that grows with each takeover. \
             Freeze client A with the first button to start a live run."
        }
        Act::Opening => "Setting up your Durable Objects…",
        Act::Paused => "A is paused and cannot renew, so its lease will expire.",
        Act::Waits => "B was rejected because A's lease has not expired yet. B will retry.",
        Act::Entered => {
            "B now holds the lease and has added $20. A is still paused, about to subtract $5."
        }
        Act::Woken => "A writes the balance that it computed before the pause.",
    };
    let again = move |fenced: bool| {
        move |_| {
            story.fenced.set(fenced);
            story.begin();
            story.lab_view.skip();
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
                            <b>"B's $20 is gone."</b>
                            " A overwrote it using a stale token. A could not know that its \
                             lease had expired, and the ledger did not check."
                        </p>
                        {button("Run again with fencing", true, true)}
                        {first_lesson()}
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
                        {first_lesson()}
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
                        {button("Run again", story.fenced.get_untracked(), true)}
                    }
                        .into_any()
                }
            }}
        </div>
    }
}
