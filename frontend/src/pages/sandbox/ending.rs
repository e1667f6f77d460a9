//! Says how a script without jobs has ended, and finds the changes to replay it with.

use frontend_core::playback::Tone;
use frontend_core::stage::{Control, Report, Scene};
use frontend_core::what_if::{self, Advice};
use futures_util::future::{AbortHandle, abortable};
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use lessons::scenarios::described_scenarios;
use wasm_bindgen_futures::spawn_local;

use super::SandboxState;
use super::verdict::Press;
use crate::session::LabError;

const ONLY_SETUP: &str =
    "This script has no steps yet. Type some, or select a card in the diagram to record them.";

/// It waits until the last step has played, so that an offer never comes before the damage.
pub(super) fn scene(sandbox: SandboxState) -> Memo<Scene<Press>> {
    let session = sandbox.session;
    let is_at_end = Memo::new(move |_| session.step.get() >= session.n_steps());
    let has_ended =
        Memo::new(move |_| !session.is_busy() && !session.is_playing() && is_at_end.get());
    let advice = advice(sandbox, is_at_end);
    let examples = Vec::from_iter(described_scenarios());
    let description = Memo::new(move |_| {
        let script = &sandbox.run.read().script;
        let own = examples.iter().find(|(example, _)| example == script).map(|(_, text)| *text);
        own.or(script.steps.is_empty().then_some(ONLY_SETUP)).unwrap_or_default()
    });
    Memo::new(move |_| {
        let mut scene = Scene::of_controls(Vec::new());
        if has_ended.get() {
            let (run, replays) = (sandbox.run.read(), sandbox.replays.read());
            let before = replays.iter().rfind(|(text, _)| *text == run.text).map(|it| it.1.clone());
            let outcome = what_if::outcome(&session.playback.read());
            if before.is_some() || outcome.tone != Tone::Protection {
                scene.report = Report {
                    before: before.map(|it| it.text),
                    ..Report::new(outcome.tone, outcome.text, "")
                };
            }
        }
        if let Some(Advice { text, recipe, offers, rule }) =
            advice.get().filter(|_| has_ended.get())
        {
            scene.report.text = text;
            scene.report.link = recipe.map(|url| ("See the recipe", url));
            let offer = |(label, change)| Control::new(label, Press::Replay(Box::new(change)));
            scene.controls.extend(offers.into_iter().map(offer));
            scene
                .controls
                .extend(rule.map(|line| Control::new("Add a rule", Press::AddLine(line))));
        }
        if scene.report.headline.is_empty() {
            scene.report.note = description.get().to_owned();
        }
        scene
    })
}

fn advice(sandbox: SandboxState, is_at_end: Memo<bool>) -> RwSignal<Option<Advice>> {
    let (session, found) = (sandbox.session, RwSignal::new(None));
    // It outlasts the error's notice, which the user can dismiss.
    let has_stopped = Memo::new(move |had: Option<&bool>| {
        let has_failed = matches!(*session.lab_error.read(), Some(LabError::Failed(_)));
        !session.is_busy() && (has_failed || had == Some(&true))
    });
    // The replays would hold up the run itself and its progress, or repeat a run that was canceled.
    let is_due = Memo::new(move |_| {
        !has_stopped.get()
            && !session.is_busy()
            && is_at_end.get()
            && sandbox.subject.read().is_none()
    });
    let script = Memo::new(move |_| sandbox.run.read().script.clone());
    Effect::new(move |search: Option<Option<AbortHandle>>| {
        search.flatten().inspect(AbortHandle::abort);
        found.set(None);
        if !is_due.get() {
            return None;
        }
        let (script, variant) = (script.get(), session.variant.get());
        let (search, handle) = abortable(async move {
            let advice = what_if::advice(&script, &variant, async || TimeoutFuture::new(0).await);
            found.try_set(advice.await);
        });
        // An error only means that the script has changed again.
        spawn_local(async move { _ = search.await });
        Some(handle)
    });
    found
}
