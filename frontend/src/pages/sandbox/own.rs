//! The controls of a scenario that the user builds: where to continue it, and the rules to replay it with.

use frontend_core::playback::Tone;
use frontend_core::session::machine::Intent;
use frontend_core::session::record::Record;
use frontend_core::what_if::{self, rules::Replay};
use futures_util::future::{AbortHandle, abortable};
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use script::amend;
use wasm_bindgen_futures::spawn_local;

use super::SandboxState;
use super::advice::{self, Choice, Ending};
use super::state::Run;
use crate::sharing::initial_scenario::InitialScenario;

pub(super) fn controls(sandbox: SandboxState) -> AnyView {
    view! {
        {move || fork_prompt(sandbox)}
        {replays(sandbox)}
        <VariantSwitch sandbox />
    }
    .into_any()
}

/// Offers fixes once the last step has played, so that the offer never comes before the damage.
fn replays(sandbox: SandboxState) -> AnyView {
    let session = sandbox.session;
    let is_at_rest = Memo::new(move |_| !session.is_busy() && !session.is_playing());
    let is_at_end = Memo::new(move |_| session.step.get() >= session.n_steps());
    // The replays would hold up the run itself, and its progress.
    let has_run = Memo::new(move |_| !session.is_busy() && is_at_end.get());
    let found = RwSignal::new(None);
    Effect::new(move |search: Option<Option<AbortHandle>>| {
        search.flatten().inspect(AbortHandle::abort);
        found.set(None);
        if !has_run.get() {
            return None;
        }
        let (script, variant) = (sandbox.script.get(), session.variant.get());
        let (search, handle) = abortable(async move {
            let advice = what_if::advice(&script, &variant, async || TimeoutFuture::new(0).await);
            found.try_set(advice.await);
        });
        // An error only means that the script has changed again.
        spawn_local(async move { _ = search.await });
        Some(handle)
    });
    let report = Memo::new(move |_| {
        if !is_at_rest.get() || !is_at_end.get() {
            return Ending { before: None, outcome: None, advice: None };
        }
        let before = sandbox.run.read().before.clone();
        let outcome = Some(what_if::outcome(&session.playback.read()))
            .filter(|it| before.is_some() || it.tone != Tone::Protection);
        Ending { before, outcome, advice: found.get() }
    });
    let replay = move |choice| match choice {
        Choice::Replay(replay) => {
            let Replay { script, before } = *replay;
            sandbox.replay(Run { scenario: InitialScenario::at_end(script), before: Some(before) });
        }
        Choice::AddRule(line) => sandbox.add_line(&line),
    };
    advice::card(report, Callback::new(replay))
}

/// Before the end of the script, shows the current step and offers to continue from it in a copy.
fn fork_prompt(sandbox: SandboxState) -> Option<AnyView> {
    let session = sandbox.session;
    let (step, n_steps) = (session.step.get(), session.n_steps());
    if step >= n_steps || session.stepping.get() {
        return None;
    }
    let fork = move |_| {
        let (before, variant) = (sandbox.script.get_untracked(), session.variant.get_untracked());
        let mut script = before.clone();
        let last = before.steps_of(&variant).take(step).last();
        let n_kept =
            before.steps.iter().position(|it| Some(it) == last).map_or(0, |index| index + 1);
        script.steps.truncate(n_kept);
        let text = amend(&sandbox.run.read_untracked().scenario.text, &before, &script);
        sandbox.open(InitialScenario { text, script, variant, step });
    };
    Some(
        view! {
            <p class="card" data-testid="place">
                {format!("You are at step {step} of {n_steps}. ")}
                <button class="link-button" type="button" on:click=fork>"Continue from here in a copy"</button>
            </p>
        }
        .into_any(),
    )
}

/// Buttons that select a variant, if the script has more than one.
#[component]
fn VariantSwitch(sandbox: SandboxState) -> impl IntoView {
    let session = sandbox.session;
    move || {
        let variants = sandbox.script.read().variants.clone();
        (variants.len() > 1).then(|| {
            let buttons = variants.into_iter().map(|choice| {
                let id = choice.id.clone();
                let play = move |_| {
                    // Run the new variant up to the current step.
                    let up_to = session.step.get_untracked().min(session.script().steps_of(&choice.id).count());
                    session.open(Record::after(&choice.id, up_to), session.runtime(), Intent::Look);
                };
                let is_on = move || (*session.variant.read() == id).to_string();
                view! { <button class="chip" type="button" aria-pressed=is_on on:click=play>{choice.title}</button> }
            });
            view! {
                <h2>"Rules"</h2>
                <div class="chips">{buttons.collect_view()}</div>
            }
        })
    }
}
