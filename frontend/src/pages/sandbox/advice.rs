//! Reports how a script ended, and offers to replay it with a change.

use frontend_core::stage::{Control, Report, Scene};
use frontend_core::what_if::rules::Replay;
use frontend_core::what_if::{Advice, Outcome};
use leptos::prelude::*;

use crate::components::stage::Stage;
use crate::components::stage::report::report;

#[derive(Clone, PartialEq)]
pub(super) enum Choice {
    Replay(Box<Replay>),
    /// Adds this line to the editor.
    AddRule(String),
}

#[derive(Clone, PartialEq)]
pub(super) struct Ending {
    /// The outcome of the run that this one replays.
    pub(super) before: Option<Outcome>,
    pub(super) outcome: Option<Outcome>,
    pub(super) advice: Option<Advice>,
}

/// `on_choose` is called with the change that the user picks.
pub(super) fn card(ending: Memo<Ending>, on_choose: Callback<Choice>) -> AnyView {
    let stage = Stage::new(move || scene(ending.get()), move |change| on_choose.run(change));
    let is_empty = move || ending.with(|it| it.outcome.is_none() && it.advice.is_none());
    view! { <div class="advice" hidden=is_empty>{report(stage, ().into_any())}</div> }.into_any()
}

fn scene(Ending { before, outcome, advice }: Ending) -> Scene<Choice> {
    let mut scene = Scene::of_controls(Vec::new());
    if let Some(outcome) = outcome {
        scene.report = Report {
            before: before.map(|it| it.text),
            ..Report::new(outcome.tone, outcome.text, "")
        };
    }
    if let Some(Advice { text, recipe, offers, rule }) = advice {
        scene.report.text = text;
        scene.report.link = recipe.map(|url| ("See the recipe", url));
        scene.controls.extend(
            offers
                .into_iter()
                .map(|(label, change)| Control::new(label, Choice::Replay(Box::new(change)))),
        );
        scene.controls.extend(rule.map(|line| Control::new("Add a rule", Choice::AddRule(line))));
    }
    scene
}
