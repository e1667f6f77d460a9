//! Chooses the run that the diagram shows: the search's or the user's own, and its variant.

use frontend_core::documents::Files;
use frontend_core::workbench::findings::adopted;
use leptos::prelude::*;
use script::amend;

use super::SandboxState;
use crate::components::stage::view::{Subject, show};
use crate::sharing::initial_scenario::InitialScenario;

pub(super) fn view(sandbox: SandboxState) -> AnyView {
    let owner = move |(is_found, label)| {
        let is_on = move || (sandbox.shows_found.get() == is_found).to_string();
        let choose = move |_| {
            sandbox.prefers_found.set(is_found);
            show(Subject::Run);
        };
        view! { <button class="chip" type="button" aria-pressed=is_on on:click=choose>{label}</button> }
    };
    let has_choice = Memo::new(move |_| sandbox.subject.read().is_some());
    let variants = Memo::new(move |_| {
        Some(sandbox.run.read().script.variants.clone()).filter(|it| it.len() > 1)
    });
    let variant = move |script::Variant { id, title, .. }| {
        let own = id.clone();
        let is_on = move || (*sandbox.session.variant.read() == own).to_string();
        view! { <button class="chip" type="button" aria-pressed=is_on on:click=move |_| sandbox.variant.set(id.clone())>{title}</button> }
    };
    view! {
        <div class="run-choice">
            {move || has_choice.get().then(|| view! {
                <div role="group" aria-label="Run">{[(true, "The search's run"), (false, "Your run")].map(owner)}</div>
            })}
            {move || variants.get().map(|all| view! {
                <div role="group" aria-label="Variant">{all.into_iter().map(variant).collect_view()}</div>
            })}
            {move || hint(sandbox)}
            <button class="link-button run-link" type="button" hidden=move || has_choice.get() || !sandbox.mistakes.read().is_empty() on:click=|_| show(Subject::Run)>"Show the run"</button>
        </div>
    }
    .into_any()
}

/// Says how to begin a run, or offers to continue one from an earlier step.
fn hint(sandbox: SandboxState) -> Option<AnyView> {
    let session = sandbox.session;
    let (step, n_steps) = (session.step.get(), session.n_steps());
    if sandbox.is_stale.get() || session.stepping.get() {
        return None;
    }
    if n_steps == 0 && sandbox.has_jobs.get() && !sandbox.shows_found.get() {
        return Some(
            view! { <p>"Select Step on a card, or pause a client beside a line."</p> }.into_any(),
        );
    }
    let fork = move |_| {
        let InitialScenario { text, script: before, variant, .. } = sandbox.run.get_untracked();
        let mut script = before.clone();
        let last = before.steps_of(&variant).take(step).last();
        script.steps.truncate(
            before.steps.iter().position(|it| Some(it) == last).map_or(0, |index| index + 1),
        );
        let text = amend(&text, &before, &script);
        let files = Files::of(&text);
        let text = Files { run: files.run.map(adopted), ..files }.text();
        sandbox.open(InitialScenario { text, script, variant, step });
        sandbox.prefers_found.set(false);
    };
    (step < n_steps).then(|| {
        view! {
            <p data-testid="place">
                {format!("You are at step {step} of {n_steps}. ")}
                <button class="link-button" type="button" on:click=fork>"Continue from here in a copy"</button>
            </p>
        }
        .into_any()
    })
}
