//! An attendee's notes on one lesson or challenge, or on the presenter's own questions.

use leptos::prelude::*;
use lessons::challenge::Challenge;
use lessons::focus::Focus;
use lessons::lesson::Lesson;
use lessons::short::full_slug;
use protocol::room::{Round, Topic};

use crate::chunks::lazy_view;
use crate::client::lesson::step_url;
use crate::pages::room::challenge::solution::{Solution, code};
use crate::pages::room::key_diagram::key_diagram;
use crate::pages::room::screens::{self, Screen};
use crate::room::material::Material;
use crate::room::question::Answer;
use crate::room::widgets::prose;

/// `is_current` says that the room is at this lesson, and may have more votes on it.
pub(super) fn section(
    slug: Option<&str>,
    rounds: &[&Round],
    material: &Material,
    is_current: bool,
) -> Option<AnyView> {
    let entries = || rounds.iter().filter_map(|round| entry(round, material)).collect::<Vec<_>>();
    let Some(slug) = slug else {
        let heading = view! { <h2 class="serif">"The presenter's questions"</h2> };
        return Some(view! { {heading} {entries()} }.into_any());
    };
    let (url, body) = match material.challenge(slug).cloned() {
        Some(text) => {
            let is_revealed = rounds.iter().all(|round| round.is_revealed);
            let (setup, explanation) = (prose(&text.setup_html), prose(&text.explanation_html));
            let slug = slug.to_owned();
            let url = format!("/challenges/{slug}");
            let listings = lazy_view!(challenge, |slug: String| code(&slug));
            let solution = is_revealed.then(|| {
                let diagram = lazy_view!(challenge, |text: Challenge| {
                    Solution::new(&text.summary.slug, Signal::default()).diagram(&text)
                });
                view! { {diagram} {explanation} }
            });
            (url, view! { {setup} {listings} {solution} {entries()} }.into_any())
        }
        None => {
            let (lesson, focus) = material.lesson_with_focus(slug)?;
            let body = lesson_notes(lesson, focus, rounds, material, is_current);
            (format!("/lessons/{}", full_slug(slug)), body)
        }
    };
    let title = material.title(slug)?.to_owned();
    Some(view! { <h2 class="serif"><a href=url>{title}</a></h2> {body} }.into_any())
}

/// Each question follows the screens that lead to it. The rest of the lesson waits for the last answer,
/// which it would give away.
fn lesson_notes(
    lesson: &Lesson,
    focus: &Focus,
    rounds: &[&Round],
    material: &Material,
    is_current: bool,
) -> AnyView {
    let (mut parts, mut written, mut rest) = (Vec::new(), Vec::<Screen>::new(), Vec::new());
    let script = lesson.timed_script().unwrap_or_default();
    let diagram = |screen: &Screen| key_diagram(&script, focus, screen).into_any();
    for round in rounds {
        let Some((url, mut before, asking, after)) = locate(lesson, focus, round) else {
            parts.extend(entry(round, material));
            continue;
        };
        before.retain(|screen| !written.contains(screen));
        parts.extend(before.iter().flat_map(|screen| [screen.text(), diagram(screen)]));
        parts.extend([asking.text()].into_iter().chain(entry(round, material)));
        if round.is_revealed {
            parts.push(diagram(&asking));
            parts.push(view! { <p><a href=url>"Run this step again"</a></p> }.into_any());
        }
        written.extend(before.into_iter().chain([asking]));
        rest = after;
    }
    let has_vote_to_come = is_current && rest.iter().any(|screen| screen.question.is_some());
    if rounds.iter().all(|round| round.is_revealed) && !has_vote_to_come {
        rest.retain(|screen| !written.contains(screen));
        parts.extend(rest.iter().flat_map(|screen| [screen.text(), diagram(screen)]));
    }
    parts.into_any()
}

/// The URL of the step that asked a round's question, and the screens before, at and after it.
fn locate(
    lesson: &Lesson,
    focus: &Focus,
    round: &Round,
) -> Option<(String, Vec<Screen>, Screen, Vec<Screen>)> {
    let Topic::Lesson { variant, .. } = &round.topic else { return None };
    let mut steps = lesson.steps.iter();
    let step = steps.find(|step| step.prediction(round.poll.question.id.as_str()).is_some())?;
    let script = lesson.timed_script().ok()?;
    let (variant, index) = script.find_step(variant.as_str(), &step.id)?;
    let mut before = screens::of_lesson(lesson, focus, Some(variant));
    let position = before.iter().position(|it| it.variant == variant && it.step == index + 1)?;
    let after = before.split_off(position + 1);
    let asking = before.pop()?;
    Some((step_url(full_slug(&lesson.entry.slug), variant, &step.id), before, asking, after))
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
    let entry = view! {
        <div class="taken">
            <p dir="auto"><b inner_html=question.html.clone()></b></p>
            {own.map(|own| describe(lead, own))}
            {correct.filter(|_| correct != own).map(|correct| describe("Correct answer: ", correct))}
        </div>
    };
    Some(entry.into_any())
}
