//! The questions in an attendee's notes, each with its premise, their vote and the answer.

use frontend_core::stops::without_subtitle;
use frontend_core::wording::plain;
use leptos::prelude::*;
use lessons::catalog::short::{full_slug, is_short};
use lessons::html::escape_text;
use lessons::lesson::{Lesson, StepFocus};
use room::{Round, Topic};

use crate::client::lesson::step_url;
use crate::room::material::Material;
use crate::room::question::Answer;
use crate::room::widgets::prose;

/// Whether the room has seen a correct answer that the attendee did not give.
pub(super) fn is_missed(round: &Round, material: &Material) -> bool {
    let correct = material.question(round).and_then(|it| it.correct).filter(|_| round.is_revealed);
    correct.is_some_and(|correct| round.votes.values().all(|own| usize::from(*own) != correct))
}

pub(super) fn list(
    heading: &'static str,
    rounds: &[&Round],
    material: &Material,
) -> Option<AnyView> {
    let entries: Vec<_> = rounds.iter().filter_map(|round| entry(round, material)).collect();
    (!entries.is_empty()).then(|| view! { <h2 class="serif">{heading}</h2> {entries} }.into_any())
}

/// What a lesson or a challenge had said before its question, and the URL of that place.
fn setting(round: &Round, material: &Material) -> Option<(AnyView, String)> {
    let Topic::Lesson { lesson, variant, .. } = &round.topic else { return None };
    let (slug, variant) = (lesson.as_str(), variant.as_str());
    let (html, url) = match material.challenge(slug) {
        Some(challenge) => (challenge.setup_html.clone(), format!("/challenges/{slug}")),
        None => {
            let lesson = material.lesson(slug)?;
            let mut steps = lesson.steps.iter();
            let step =
                steps.find(|step| step.prediction(round.poll.question.id.as_str()).is_some())?;
            (
                story_before(lesson, variant, &step.id)
                    + &step.html
                    + step.in_variant(variant).unwrap_or_default(),
                step_url(full_slug(slug), variant, &step.id),
            )
        }
    };
    let title = without_subtitle(material.title(slug)?).to_owned();
    Some((view! { <h3>{title}</h3> {prose(&html)} }.into_any(), url))
}

/// A short version's introduction, and the captions of the scenario's earlier steps, as HTML.
fn story_before(lesson: &Lesson, variant: &str, step: &str) -> String {
    let steps = lesson.focus_of(variant);
    let Some(end) = steps.iter().position(|it| it.step == step) else { return String::new() };
    let start = StepFocus::scenario_start(&steps, end);
    let captions: Vec<_> =
        steps[start..end].iter().filter_map(|it| it.caption.as_deref()).collect();
    let introduction =
        if start == 0 && is_short(&lesson.entry.slug) { &lesson.intro_html } else { "" };
    format!("{introduction}<p>{}</p>", escape_text(&plain(&captions.join(" "))))
}

fn entry(round: &Round, material: &Material) -> Option<AnyView> {
    let question = material.question(round)?;
    let own = round.votes.values().next().and_then(|index| question.answer(usize::from(*index)));
    let correct =
        question.correct.filter(|_| round.is_revealed).and_then(|index| question.answer(index));
    let describe = |lead: &'static str, answer: &Answer| {
        let reason = round.is_revealed.then(|| answer.explanation_html.clone());
        view! {
            <p>{lead} <span dir="auto" inner_html=answer.html.clone()></span></p>
            <div class="soft" inner_html=reason></div>
        }
    };
    let lead = if correct == own { "You chose the correct answer: " } else { "You chose: " };
    let (premise, link) = setting(round, material).unzip();
    let entry = view! {
        <div class="taken">
            {premise}
            <p dir="auto"><b inner_html=question.html.clone()></b></p>
            {own.map(|own| describe(lead, own))}
            {correct.filter(|_| correct != own).map(|correct| describe("Correct answer: ", correct))}
            {link.filter(|_| round.is_revealed).map(|url| view! { <p><a href=url>"Run this again"</a></p> })}
        </div>
    };
    Some(entry.into_any())
}
