//! An attendee's notes: their votes, and the answers that the room has seen.

use leptos::prelude::*;
use lessons::lesson::Lesson;
use protocol::room::{self, Poll, Round, Topic};
use wasm_bindgen::JsCast as _;
use web_sys::Element;

use super::results::lessons_of;
use crate::browser::storage::{self, Vote};
use crate::browser::tab_title::set_title;
use crate::client::lesson;
use crate::loading::start_loading;
use crate::room::ballots::saved_rounds;
use crate::room::question::Question;
use crate::room::widgets::button;
use crate::sharing::file;

/// `/room/{code}/notes`: the copy in this browser, which outlives the room.
#[component]
pub(crate) fn NotesPage(code: String) -> impl IntoView {
    set_title("Your workshop notes");
    let earlier = storage::votes(&code).into_iter().filter_map(migrate);
    let rounds: Vec<_> = earlier.chain(saved_rounds(&code)).collect();
    view! {
        <main id="main" class="reading" tabindex="-1">
            <h1 class="serif">"Your workshop notes"</h1>
            <p><a href=format!("/room/{code}")>{format!("Back to room {}", code.to_uppercase())}</a></p>
            <Notes rounds=Signal::stored(rounds) />
        </main>
    }
}

/// Converts a vote that release 0.1 saved in the browser.
fn migrate(vote: Vote) -> Option<Round> {
    let (lesson, variant) = (vote.lesson.try_into().ok()?, vote.variant.try_into().ok()?);
    let question = room::Question { id: vote.question.try_into().ok()?, n_answers: 0 };
    Some(Round {
        id: 0,
        topic: Topic::Lesson { lesson, variant, step: 0 },
        poll: Poll { question, is_open: false, n_voted: 1, split: None, before: None },
        is_revealed: true,
        votes: [(0, vote.option.try_into().ok()?)].into(),
    })
}

#[component]
pub(super) fn Notes(#[prop(into)] rounds: Signal<Vec<Round>>) -> impl IntoView {
    move || {
        let rounds = last_votes(rounds.get());
        let loaded =
            start_loading(
                async move { lessons_of(&rounds).await.map(|lessons| (rounds, lessons)) },
            );
        move || {
            match loaded.get() {
            None => view! { <p class="soft" aria-busy="true">"Loading…"</p> }.into_any(),
            Some(Err(error)) => view! { <p role="alert">{error.to_string()}</p> }.into_any(),
            Some(Ok((rounds, _))) if rounds.is_empty() => {
                view! { <p>"No notes yet. A question that you voted on appears here after its answer is revealed."</p> }.into_any()
            }
            Some(Ok((rounds, lessons))) => contents(&rounds, &lessons),
        }
        }
    }
}

/// Keeps the last round of each question.
fn last_votes(rounds: Vec<Round>) -> Vec<Round> {
    let mut kept = Vec::<Round>::new();
    for round in rounds {
        kept.retain(|other| {
            other.topic != round.topic || other.poll.question != round.poll.question
        });
        kept.push(round);
    }
    kept
}

fn contents(rounds: &[Round], lessons: &[Lesson]) -> AnyView {
    let node = NodeRef::<leptos::html::Div>::new();
    let entries: Vec<_> = rounds.iter().filter_map(|round| entry(round, lessons)).collect();
    let has_removed = rounds.iter().any(|round| Question::from_round(round, lessons).is_none());
    let removed = "Some votes are not listed, because the course no longer has their questions.";
    // A lesson's takeaways give its answers away.
    let is_revealed = |lesson: &&Lesson| {
        let mut hidden = rounds.iter().filter(|round| !round.is_revealed);
        !hidden.any(|round| matches!(&round.topic, Topic::Lesson { lesson: slug, .. } if slug.as_str() == lesson.entry.slug))
    };
    let takeaways = lessons.iter().filter(is_revealed).map(|lesson| {
        view! {
            <h2 class="serif">{lesson.entry.title.clone()}</h2>
            <div class="text" inner_html=lesson.debrief_html.clone()></div>
        }
    });
    view! {
        <div class="room-actions">
            {button("Download notes", move || _ = node.get_untracked().and_then(|node| download(&node)))}
            <span class="soft">"The file works without this server."</span>
        </div>
        {has_removed.then(|| view! { <p class="soft">{removed}</p> })}
        <div class="taken-home" node_ref=node>{entries} {takeaways.collect_view()}</div>
    }
    .into_any()
}

fn entry(round: &Round, lessons: &[Lesson]) -> Option<AnyView> {
    let question = Question::from_round(round, lessons)?;
    let own = question.answer(usize::from(*round.votes.values().next()?))?;
    let correct =
        question.correct.filter(|_| round.is_revealed).and_then(|index| question.answer(index));
    let solution = correct.map(|correct| view! {
        {(correct != own).then(|| view! { <p>"Correct answer: " <span inner_html=correct.html.clone()></span></p> })}
        <div class="soft" inner_html=correct.explanation_html.clone()></div>
        {step_url(round, lessons).map(|url| view! { <p class="rerun"><a href=url>"Run this step again"</a></p> })}
    });
    let lead = if correct == Some(own) { "You chose the correct answer: " } else { "You chose: " };
    let entry = view! {
        <div class="taken">
            <p><b inner_html=question.html.clone()></b></p>
            <p>{lead} <span inner_html=own.html.clone()></span></p>
            {solution}
        </div>
    };
    Some(entry.into_any())
}

fn step_url(round: &Round, lessons: &[Lesson]) -> Option<String> {
    let Topic::Lesson { lesson: slug, variant, .. } = &round.topic else { return None };
    let lesson = lessons.iter().find(|lesson| lesson.entry.slug == slug.as_str())?;
    let step = lesson
        .steps
        .iter()
        .find(|step| step.prediction(round.poll.question.id.as_str()).is_some())?;
    Some(lesson::step_url(slug.as_str(), variant.as_str(), &step.id))
}

/// Saves the notes as one HTML file. Links to a plain-HTTP server are dropped: it is usually the
/// presenter's laptop.
fn download(notes: &Element) -> Option<()> {
    let copy: Element = notes.clone_node_with_deep(true).ok()?.dyn_into().ok()?;
    let origin = window().location().origin().ok()?;
    let is_public = origin.starts_with("https:");
    while let (false, Some(link)) = (is_public, copy.query_selector(".rerun").ok()?) {
        link.remove();
    }
    while let Some(link) = copy.query_selector("a[href^='/']").ok()? {
        match is_public {
            true => link.set_attribute("href", &format!("{origin}{}", link.get_attribute("href")?)),
            false => link.remove_attribute("href"),
        }
        .ok()?;
    }
    let html = format!(
        "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\">\
         <meta name=\"viewport\" content=\"width=device-width\"><title>Fencepost workshop notes</title>\
         <body style=\"max-width:42rem;margin:2rem auto;padding:0 1rem;font:1rem/1.5 system-ui\">\
         <h1>Workshop notes</h1>{}</body></html>",
        copy.inner_html()
    );
    file::save("fencepost.html", "text/html", html.as_bytes());
    Some(())
}
