//! Lets the learner find the shortest pause or clock jump that loses an update.
//!
//! Each slider position is simulated immediately in the browser, and a button repeats the run on
//! Durable Objects. The result text always comes from an actual run ([`trial`]).

mod trial;

use std::collections::BTreeMap;

use frontend_core::playback::Playback;
use frontend_core::simulation::Simulation;
use frontend_core::wording::span;
use leptos::prelude::*;
use lessons::runner::Runner;
use wasm_bindgen_futures::spawn_local;

use crate::chunks::lazy_view;
use crate::client::lab_view::clock::diagram_clock;
use crate::client::lab_view::{LabView, Mode};
use crate::components::diagram::Diagram;

use trial::{TimingFault, TrialResult};

/// The slider's step and maximum.
const STEP_MS: u64 = 100;
const MAX_MS: u64 = 5_000;
/// The scripted TTL. A grant that is more than 10% longer indicates a slow connection.
const TTL_MS: u64 = 2_000;

/// The fault that a lesson's experiment varies, if the lesson has one.
fn fault_for_lesson(slug: &str) -> Option<TimingFault> {
    match slug {
        "the-paused-holder" => Some(TimingFault::Pause),
        "the-clock-jumps" => Some(TimingFault::ClockJump),
        _ => None,
    }
}

/// The experiment's heading, description and slider label.
fn texts(fault: TimingFault) -> [&'static str; 3] {
    match fault {
        TimingFault::Pause => [
            "How long can A safely pause?",
            "Client A acquires a 2 s lease, reads a balance of $100, and pauses. Just before A \
             resumes, client B requests the lease. If B gets it, B adds $20. Then A writes $95.",
            "A pauses for",
        ],
        TimingFault::ClockJump => [
            "How far can A's clock safely jump?",
            "Client A acquires a 2 s lease and reads a balance of $100. Then its clock jumps \
             backward. After 3 s, client B acquires the lease and adds $20. A checks its own \
             clock, and writes $95 if its lease still looks valid.",
            "A's clock jumps back by",
        ],
    }
}

/// Simulates one trial in the browser.
fn simulate(fault: TimingFault, ms: u64, has_fence: bool) -> Result<TrialResult, String> {
    let mut simulation = Simulation::new(trial::setup_script(has_fence), 0);
    let result = simulation.run(async |runner| trial::run(runner, fault, ms).await);
    result.map_err(|error| error.to_string())
}

/// The experiment for a lesson, if it has one.
pub(in crate::pages::lesson) fn threshold_experiment(slug: &str) -> Option<AnyView> {
    let fault = fault_for_lesson(slug)?;
    Some(lazy_view!(simulator, |fault: TimingFault| view! { <ThresholdExperiment fault /> }))
}

#[component]
fn ThresholdExperiment(fault: TimingFault) -> impl IntoView {
    let [question, description, label] = texts(fault);
    let ms = RwSignal::new(STEP_MS * 5);
    let has_fence = RwSignal::new(false);
    let result = Memo::new(move |_| simulate(fault, ms.get(), has_fence.get()));
    // Whether the update was lost, for each duration tried with the current fencing setting.
    let tried = RwSignal::new(BTreeMap::<u64, bool>::new());
    Effect::new(move |_| {
        let is_lost = result.with(|result| result.as_ref().is_ok_and(TrialResult::is_lost));
        tried.update(|tried| {
            tried.insert(ms.get_untracked(), is_lost);
        });
    });
    let fence_button = move |on: bool, text: &'static str| {
        let choose = move |_| {
            if has_fence.get_untracked() != on {
                tried.set(BTreeMap::new());
                has_fence.set(on);
            }
        };
        view! {
            <button type="button" aria-pressed=move || (has_fence.get() == on).to_string() on:click=choose>
                {text}
            </button>
        }
    };
    let marks = move || {
        let mark = |(ms, is_lost): (u64, bool)| {
            let fraction = (ms - STEP_MS) as f64 / (MAX_MS - STEP_MS) as f64;
            view! { <i data-kind=color(is_lost) style=format!("--at:{fraction:.4}")></i> }
        };
        tried.get().into_iter().map(mark).collect_view()
    };
    view! {
        <section class="card tryout" aria-label=question data-testid="edge">
            <h2>{question}</h2>
            <p>{description}</p>
            <label>
                <span>{label} " " <b class="mono">{move || span(ms.get())}</b></span>
                <input
                    type="range"
                    min=STEP_MS
                    max=MAX_MS
                    step=STEP_MS
                    prop:value=move || ms.get().to_string()
                    aria-valuetext=move || span(ms.get())
                    on:input=move |event| ms.set(event_target_value(&event).parse().unwrap_or(STEP_MS))
                />
            </label>
            <div class="edge-tried" aria-hidden="true">{marks}</div>
            <div class="segments" role="group" aria-label="Fencing">
                {fence_button(false, "Fencing off")} {fence_button(true, "Fencing on")}
            </div>
            <p class="edge-ending" aria-live="polite" data-kind=move || result.with(result_color)>
                {move || result.with(|result| describe(fault, result))}
            </p>
            <LiveTrial fault ms has_fence />
        </section>
    }
}

/// Runs the trial on Durable Objects in a separate lab, and shows its diagram.
#[component]
fn LiveTrial(fault: TimingFault, ms: RwSignal<u64>, has_fence: RwSignal<bool>) -> impl IntoView {
    let lab_view = LabView::new(Playback::for_script(&trial::setup_script(false), ""));
    let has_begun = RwSignal::new(false);
    let trial_result = RwSignal::new(None::<Result<TrialResult, String>>);
    let begin = move |_| {
        has_begun.set(true);
        trial_result.set(None);
        let (ms, script) = (ms.get_untracked(), trial::setup_script(has_fence.get_untracked()));
        let generation = lab_view.reset(Playback::for_script(&script, ""));
        spawn_local(async move {
            let Some(driver) = lab_view.create_and_attach(generation).await else { return };
            let mut runner = Runner::timed(script, "", driver);
            let result = trial::run(&mut runner, fault, ms).await;
            lab_view.catch_up().await;
            lab_view.wait_for_arrival().await;
            if lab_view.is_current(generation) {
                trial_result.set(Some(result));
            }
        });
    };
    let diagram = move || {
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
                    <Diagram playback=lab_view.playback snapshot clock=diagram_clock(lab_view, snapshot, false.into()) />
                </div>
            }
        })
    };
    let result_view = move || {
        trial_result.with(|trial_result| {
            let result = trial_result.as_ref()?;
            Some(view! {
                <p class="edge-ending" data-testid="edge-live" data-kind=result_color(result)>
                    {describe(fault, result)} {slow_connection_note(result)}
                </p>
            })
        })
    };
    view! {
        <button class="button" type="button" on:click=begin>"Run on Durable Objects"</button>
        {diagram}
        <div aria-live="polite">{result_view}</div>
    }
}

fn color(is_lost: bool) -> &'static str {
    if is_lost { "red" } else { "green" }
}

fn result_color(result: &Result<TrialResult, String>) -> &'static str {
    color(result.as_ref().map_or(true, TrialResult::is_lost))
}

fn describe(fault: TimingFault, result: &Result<TrialResult, String>) -> String {
    let result = match result {
        Ok(result) => result,
        Err(problem) => return format!("The run stopped early: {problem}."),
    };
    let balance = result.balance;
    match (result.b_wrote, result.a_response.as_deref()) {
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
        (true, None) if fault == TimingFault::ClockJump => {
            format!(
                "A sees that its lease has expired and does not write. The balance stays \
                 ${balance}."
            )
        }
        (_, response) => {
            let response = response.unwrap_or("none");
            format!("The ledger's response to A: {response}. The balance is ${balance}.")
        }
    }
}

/// Notes an extended TTL, which makes the threshold differ from the simulation's.
fn slow_connection_note(result: &Result<TrialResult, String>) -> Option<String> {
    let ttl_ms = result.as_ref().ok()?.ttl_ms;
    (ttl_ms > TTL_MS + TTL_MS / 10)
        .then(|| format!(" Slow connection: A's lease was extended to {}.", span(ttl_ms)))
}
