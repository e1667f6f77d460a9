//! The length at which it breaks: the reader chooses how long A pauses, or how far its clock jumps,
//! and finds the edge by trying.
//!
//! Each length is tried at once on the machines in this page; a button does the same on real
//! objects. What is said is what they did ([`trial`]).

mod trial;

use std::collections::BTreeMap;
use std::rc::Rc;

use leptos::prelude::*;
use lessons::runner::Runner;
use lessons::sim_driver::{SimDriver, block_on};
use wasm_bindgen_futures::spawn_local;

use crate::chunks::lazy_view;
use crate::client::lab_view::clock::diagram_clock;
use crate::client::lab_view::{LabView, Mode, PRESET};
use crate::components::diagram::Diagram;
use crate::components::diagram::objects;
use crate::session;
use crate::wording::span;

use trial::{Ending, Length};

/// The slider's step and its end, in ms.
const STEP_MS: u64 = 100;
const END_MS: u64 = 5_000;
/// The lease is to last so long. Much longer, and the line was slow.
const TTL_MS: u64 = 2_000;

/// Whether a lesson is about a length of time.
fn length_of(slug: &str) -> Option<Length> {
    match slug {
        "the-paused-holder" => Some(Length::Pause),
        "the-clock-jumps" => Some(Length::Jump),
        _ => None,
    }
}

/// What is asked, what happens, and what the slider sets.
fn words(length: Length) -> [&'static str; 3] {
    match length {
        Length::Pause => [
            "How long can A safely pause?",
            "Client A acquires a 2 s lease, reads a balance of $100, and pauses. Just before A \
             resumes, client B requests the lease. If B gets it, B adds $20. Then A writes $95.",
            "A pauses for",
        ],
        Length::Jump => [
            "How far can A's clock safely jump?",
            "Client A acquires a 2 s lease and reads a balance of $100. Then its clock jumps \
             backward. After 3 s, client B acquires the lease and adds $20. A checks its own \
             clock, and writes $95 if its lease still looks valid.",
            "A's clock jumps back by",
        ],
    }
}

/// What happens at one length, on the machines in this page.
fn in_page(length: Length, ms: u64, has_fence: bool) -> Result<Ending, String> {
    let driver = Rc::new(SimDriver::new(0, PRESET));
    let mut runner = Runner::new(trial::cast(has_fence), driver);
    block_on(trial::run(&mut runner, length, ms))
}

/// The slider, for a lesson that is about a length.
pub(in crate::pages::lesson) fn edge(slug: &str) -> Option<AnyView> {
    let length = length_of(slug)?;
    Some(lazy_view!(simulator, |length: Length| view! { <Edge length /> }))
}

#[component]
fn Edge(length: Length) -> impl IntoView {
    let [question, story, label] = words(length);
    let ms = RwSignal::new(STEP_MS * 5);
    let has_fence = RwSignal::new(false);
    let ending = Memo::new(move |_| in_page(length, ms.get(), has_fence.get()));
    // How it went at each length that was tried, with the fence as it is.
    let tried = RwSignal::new(BTreeMap::<u64, bool>::new());
    Effect::new(move |_| {
        let is_lost = ending.with(|ending| ending.as_ref().is_ok_and(Ending::is_lost));
        tried.update(|tried| {
            tried.insert(ms.get_untracked(), is_lost);
        });
    });
    let fence = move |on: bool, word: &'static str| {
        let choose = move |_| {
            if has_fence.get_untracked() != on {
                tried.set(BTreeMap::new());
                has_fence.set(on);
            }
        };
        view! {
            <button type="button" aria-pressed=move || (has_fence.get() == on).to_string() on:click=choose>
                {word}
            </button>
        }
    };
    let marks = move || {
        let mark = |(ms, is_lost): (u64, bool)| {
            let share = (ms - STEP_MS) as f64 / (END_MS - STEP_MS) as f64;
            view! { <i data-kind=kind(is_lost) style=format!("--at:{share:.4}")></i> }
        };
        tried.get().into_iter().map(mark).collect_view()
    };
    view! {
        <section class="card tryout" aria-label=question data-testid="edge">
            <h2>{question}</h2>
            <p>{story}</p>
            <label>
                <span>{label} " " <b class="mono">{move || span(ms.get())}</b></span>
                <input
                    type="range"
                    min=STEP_MS
                    max=END_MS
                    step=STEP_MS
                    prop:value=move || ms.get().to_string()
                    aria-valuetext=move || span(ms.get())
                    on:input=move |event| ms.set(event_target_value(&event).parse().unwrap_or(STEP_MS))
                />
            </label>
            <div class="edge-tried" aria-hidden="true">{marks}</div>
            <div class="segments" role="group" aria-label="Fencing">
                {fence(false, "Fencing off")} {fence(true, "Fencing on")}
            </div>
            <p class="edge-ending" aria-live="polite" data-kind=move || ending.with(kind_of)>
                {move || ending.with(|ending| told(length, ending))}
            </p>
            <OnObjects length ms has_fence />
        </section>
    }
}

/// The same in a lab of its own, in a picture.
#[component]
fn OnObjects(length: Length, ms: RwSignal<u64>, has_fence: RwSignal<bool>) -> impl IntoView {
    let lab_view = LabView::new(session::log(&trial::cast(false), ""));
    let has_begun = RwSignal::new(false);
    let ending = RwSignal::new(None::<Result<Ending, String>>);
    let begin = move |_| {
        has_begun.set(true);
        ending.set(None);
        let (ms, script) = (ms.get_untracked(), trial::cast(has_fence.get_untracked()));
        let lab = lab_view.reset(session::log(&script, ""));
        spawn_local(async move {
            let Some(driver) = lab_view.make_lab(lab).await else { return };
            let mut runner = Runner::new(script, driver);
            let ended = trial::run(&mut runner, length, ms).await;
            lab_view.catch_up().await;
            lab_view.arrival().await;
            if lab_view.is_current(lab) {
                ending.set(Some(ended));
            }
        });
    };
    let picture = move || {
        has_begun.get().then(|| {
            let snapshot = lab_view.snapshot();
            view! {
                <div class="edge-stage">
                    <p class="soft">
                        {move || match lab_view.mode.get() {
                            Mode::Starting => "Setting up a lab…",
                            Mode::Simulated => "Live labs are unavailable, so this run is simulated in your browser.",
                            _ => "Running on Durable Objects, in a separate lab.",
                        }}
                    </p>
                    <Diagram snapshot=snapshot now_ms=diagram_clock(lab_view, snapshot) draw_object=objects::draw />
                </div>
            }
        })
    };
    let result = move || {
        ending.with(|ending| {
            let ended = ending.as_ref()?;
            Some(view! {
                <p class="edge-ending" data-testid="edge-live" data-kind=kind_of(ended)>
                    {told(length, ended)} {slow_line(ended)}
                </p>
            })
        })
    };
    view! {
        <button class="button" type="button" on:click=begin>"Run on Durable Objects"</button>
        {picture}
        <div aria-live="polite">{result}</div>
    }
}

fn kind(is_lost: bool) -> &'static str {
    if is_lost { "red" } else { "green" }
}

fn kind_of(ending: &Result<Ending, String>) -> &'static str {
    kind(ending.as_ref().map_or(true, Ending::is_lost))
}

fn told(length: Length, ending: &Result<Ending, String>) -> String {
    let ending = match ending {
        Ok(ending) => ending,
        Err(problem) => return format!("The run stopped early: {problem}."),
    };
    let balance = ending.balance;
    match (ending.b_wrote, ending.answer.as_deref()) {
        (false, Some("applied")) => {
            format!(
                "A still holds the lease, so B is rejected. A writes ${balance}, and no update \
                 is lost."
            )
        }
        (true, Some("applied")) => {
            format!("B took over, but A's stale write of ${balance} succeeded. B's $20 is lost.")
        }
        (true, Some("fenced")) => {
            format!("B took over, and the fence rejected A's write. The balance stays ${balance}.")
        }
        (true, None) if length == Length::Jump => {
            format!(
                "A sees that its lease has expired and does not write. The balance stays \
                 ${balance}."
            )
        }
        (_, answer) => {
            let answer = answer.unwrap_or("none");
            format!("The ledger's response to A: {answer}. The balance is ${balance}.")
        }
    }
}

/// Where the line was slow, the edge is not where it was in the page.
fn slow_line(ending: &Result<Ending, String>) -> Option<String> {
    let ttl_ms = ending.as_ref().ok()?.ttl_ms;
    (ttl_ms > TTL_MS + TTL_MS / 10)
        .then(|| format!(" Slow connection: A's lease was extended to {}.", span(ttl_ms)))
}
