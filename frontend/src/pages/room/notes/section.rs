//! An attendee's notes on one stop.

use frontend_core::wording::count;
use leptos::prelude::*;
use lessons::catalog::short::full_slug;
use lessons::challenge::Challenge;
use lessons::lesson::Lesson;
use room::plan::{Content, Stop};
use room::presentation::Notes;

use crate::chunks::lazy_view;
use crate::pages::challenge::place::Place;
use crate::pages::room::challenge::solution::Solution;
use crate::pages::room::key_diagram::key_diagram;
use crate::pages::room::screens;
use crate::room::material::{Material, slug_of};
use crate::room::widgets::{plain_text, prose};

/// `is_current` says that the room is at this stop, and may have more votes on it.
pub(super) fn section(
    stop: &Stop,
    notes: &Notes,
    material: &Material,
    is_current: bool,
) -> Option<AnyView> {
    let link = |url: String, title: &str| view! { <a href=url>{title.to_owned()}</a> }.into_any();
    let (heading, body) = match &stop.content {
        Content::Lesson(slug) => {
            let slug = slug.as_str();
            let rounds = || notes.rounds.iter().filter(|round| slug_of(round) == Some(slug));
            if is_current && rounds().any(|round| !round.is_revealed) {
                return None;
            }
            let (url, body) = match material.challenge(slug) {
                Some(text) => (format!("/challenges/{slug}"), challenge(text.clone(), notes)),
                None => {
                    let found = material.lesson(slug)?;
                    (
                        format!("/lessons/{}", full_slug(slug)),
                        lesson(found, is_current.then(|| rounds().count()))?,
                    )
                }
            };
            (link(url, material.title(slug)?), Some(body))
        }
        Content::Article(slug) => (link(format!("/{slug}"), &stop.title), None),
        Content::Slide(text) => (stop.title.clone().into_any(), Some(plain_text(text))),
        Content::Scenario(_) | Content::Question(_) => (stop.title.clone().into_any(), None),
    };
    Some(view! { <h2 class="serif">{heading}</h2> {body} }.into_any())
}

/// The takeaways and the last diagram. While the room is at this lesson and has answered only
/// `n_answered` of its questions, they would give the others away.
fn lesson(lesson: &Lesson, n_answered: Option<usize>) -> Option<AnyView> {
    let (screens, script) = (screens::of_lesson(lesson, None), lesson.parse_script().ok()?);
    if n_answered.is_some_and(|n| n < screens.iter().filter(|it| it.question.is_some()).count()) {
        return None;
    }
    let diagram = screens.iter().rev().find_map(|screen| key_diagram(&script, lesson, screen));
    Some((prose(&lesson.debrief_html), diagram).into_any())
}

/// The diagram shows the attendee's own attack, or else a shortest one.
fn challenge(text: Challenge, notes: &Notes) -> AnyView {
    let own = notes.wins.iter().filter(|win| win.challenge.as_str() == text.summary.slug);
    let attack: Vec<_> = own.flat_map(|win| win.move_ids().map(str::to_owned)).collect();
    let win = (!attack.is_empty()).then(|| {
        let place = Place { attack: attack.clone(), ..Place::default() };
        let url = format!("/challenges/{}#{}", text.summary.slug, place.to_fragment());
        view! { <p>"You broke it in " {count(attack.len(), "move")} ". " <a href=url>"Replay your attack"</a></p> }
    });
    let explanation = prose(&text.explanation_html);
    let diagram = lazy_view!(challenge, |text: Challenge, attack: Vec<String>| {
        Solution::new(&text, attack.into()).diagram(&text)
    });
    (win, explanation, diagram).into_any()
}
