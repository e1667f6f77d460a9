//! An attendee's notes: the questions that the room has answered, their votes, and the takeaways.

use leptos::prelude::*;
use lessons::html::escape_text;
use lessons::short::full_slug;
use protocol::room::presentation::Notes;
use protocol::room::{self, Poll, Round, Topic};
use wasm_bindgen::JsCast as _;
use web_sys::Element;

use crate::browser::clock::format_date;
use crate::browser::storage::{self, Vote};
use crate::browser::tab_title::set_title;
use crate::client::lesson;
use crate::loading::start_loading;
use crate::room::ballots::saved_notes;
use crate::room::connection::RoomConnection;
use crate::room::material::{Material, slug_of};
use crate::room::question::Answer;
use crate::room::widgets::{button, prose};
use crate::sharing::file;

/// The parts of a lesson's text that need this page's code.
const CONTROLS: &str = ".copying, .experiment, button";

/// `/room/{code}/notes`: the copy in this browser, which outlives the room.
#[component]
pub(crate) fn NotesPage(code: String) -> impl IntoView {
    set_title("Your workshop notes");
    let earlier = storage::votes(&code).into_iter().filter_map(migrate);
    let mut notes = saved_notes(&code);
    notes.rounds = earlier.chain(notes.rounds).collect();
    view! {
        <main id="main" class="reading" tabindex="-1">
            <h1 class="serif">"Your workshop notes"</h1>
            <p><a href=format!("/room/{code}")>{format!("Back to room {}", code.to_uppercase())}</a></p>
            {notes_view(notes)}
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

/// The notes of an attendee who is in the room.
pub(super) fn current_notes(connection: RoomConnection) -> AnyView {
    let notes = Memo::new(move |_| connection.ballots.read().notes.clone());
    (move || notes_view(notes.get())).into_any()
}

fn notes_view(mut notes: Notes) -> AnyView {
    if notes == Notes::default() {
        return view! { <p>"No notes yet. Join the room in this browser to get them."</p> }
            .into_any();
    }
    notes.rounds = one_per_question(notes.rounds);
    let loaded = start_loading(async move { (Material::for_rounds(&notes.rounds).await, notes) });
    (move || match loaded.get() {
        None => view! { <p class="soft" aria-busy="true">"Loading…"</p> }.into_any(),
        Some((Err(error), _)) => view! { <p role="alert">{error.to_string()}</p> }.into_any(),
        Some((Ok(material), notes)) => contents(&notes, &material),
    })
    .into_any()
}

/// Keeps the last round in which the attendee voted, or else the first.
fn one_per_question(rounds: Vec<Round>) -> Vec<Round> {
    let mut kept = Vec::<Round>::new();
    for round in rounds {
        let is_same =
            |it: &&mut Round| it.topic == round.topic && it.poll.question == round.poll.question;
        match kept.iter_mut().find(is_same) {
            Some(_) if round.votes.is_empty() => {}
            Some(earlier) => *earlier = round,
            None => kept.push(round),
        }
    }
    kept
}

fn contents(notes: &Notes, material: &Material) -> AnyView {
    let node = NodeRef::<leptos::html::Div>::new();
    let title = if notes.title.is_empty() { "Fencepost workshop" } else { &notes.title }.to_owned();
    let mut slugs = Vec::new();
    for slug in notes.rounds.iter().map(slug_of) {
        if !slugs.contains(&slug) {
            slugs.push(slug);
        }
    }
    let sections: Vec<_> = slugs.into_iter().map(|slug| section(slug, notes, material)).collect();
    let has_removed = notes.rounds.iter().any(|round| material.question(round).is_none());
    let removed = "Some votes are not listed, because the course no longer has their questions.";
    let heading = view! { <h2 class="serif">{title.clone()}</h2> };
    let save = move || _ = node.get_untracked().and_then(|node| download(&node, &title));
    view! {
        <div class="room-actions">{button("Download notes", save)}</div>
        {has_removed.then(|| view! { <p class="soft">{removed}</p> })}
        <div class="taken-home" node_ref=node>
            {heading}
            <p class="soft">{notes.started_at_ms.map(|at_ms| format_date(at_ms, &[("dateStyle", "long")]))}</p>
            {sections}
            <h2 class="serif">"Where to continue"</h2>
            <ul>
                <li><a href="/">"The full course"</a></li>
                <li><a href="/in-our-system">"Production recipes"</a> ", with code to copy"</li>
                <li><a href="/docs/deployment#run-locally">"Run Fencepost on your own computer"</a></li>
            </ul>
            <p class="soft">"The links work for as long as you can reach the workshop's server."</p>
        </div>
    }
    .into_any()
}

/// The notes on one lesson or challenge, or on the presenter's own questions.
fn section(slug: Option<&str>, notes: &Notes, material: &Material) -> Option<AnyView> {
    let mut rounds = notes.rounds.iter().filter(|round| slug_of(round) == slug);
    let entries: Vec<_> = rounds.clone().filter_map(|round| entry(round, material)).collect();
    let Some(slug) = slug else {
        return Some(
            view! { <h2 class="serif">"The presenter's questions"</h2> {entries} }.into_any(),
        );
    };
    let (url, setup, takeaways) = match (material.challenge(slug), material.lesson(slug)) {
        (Some(it), _) => (format!("/challenges/{slug}"), &it.setup_html, &it.explanation_html),
        (_, it) => (format!("/lessons/{}", full_slug(slug)), &it?.intro_html, &it?.debrief_html),
    };
    // The takeaways give the answers away.
    let takeaways = rounds.all(|round| round.is_revealed).then(|| prose(takeaways));
    let title = material.title(slug)?.to_owned();
    Some(view! { <h2 class="serif"><a href=url>{title}</a></h2> {prose(setup)} {entries} {takeaways} }.into_any())
}

fn entry(round: &Round, material: &Material) -> Option<AnyView> {
    let question = material.question(round)?;
    let own = round.votes.values().next().and_then(|index| question.answer(usize::from(*index)));
    let correct =
        question.correct.filter(|_| round.is_revealed).and_then(|index| question.answer(index));
    let describe = |lead: &'static str, answer: &Answer| {
        let reason = round.is_revealed.then(|| answer.explanation_html.clone());
        view! {
            <p>{lead} <span inner_html=answer.html.clone()></span></p>
            <div class="soft" inner_html=reason></div>
        }
    };
    let lead = if correct == own { "You chose the correct answer: " } else { "You chose: " };
    let step = asking_step(round, material);
    let link = step.as_ref().filter(|_| round.is_revealed).map(|(url, _)| {
        view! { <p><a href=url.clone()>"Run this step again"</a></p> }
    });
    let entry = view! {
        <div class="taken">
            {step.map(|(_, html)| prose(html))}
            <p><b inner_html=question.html.clone()></b></p>
            {own.map(|own| describe(lead, own))}
            {correct.filter(|_| correct != own).map(|correct| describe("Correct answer: ", correct))}
            {link}
        </div>
    };
    Some(entry.into_any())
}

/// The URL and the text of the lesson step that asked a round's question.
fn asking_step<'a>(round: &Round, material: &'a Material) -> Option<(String, &'a str)> {
    let Topic::Lesson { lesson: slug, variant, .. } = &round.topic else { return None };
    let mut steps = material.lesson(slug.as_str())?.steps.iter();
    let step = steps.find(|step| step.prediction(round.poll.question.id.as_str()).is_some())?;
    Some((lesson::step_url(full_slug(slug.as_str()), variant.as_str(), &step.id), &step.html))
}

/// Saves the notes as one HTML file, with absolute links.
fn download(notes: &Element, title: &str) -> Option<()> {
    let copy: Element = notes.clone_node_with_deep(true).ok()?.dyn_into().ok()?;
    copy.first_element_child()?.remove();
    while let Some(control) = copy.query_selector(CONTROLS).ok()? {
        control.remove();
    }
    // These links open a panel of the lesson's page.
    while let Some(link) = copy.query_selector("a[href^='#']").ok()? {
        link.remove_attribute("href").ok()?;
    }
    let origin = window().location().origin().ok()?;
    while let Some(link) = copy.query_selector("a[href^='/']").ok()? {
        link.set_attribute("href", &format!("{origin}{}", link.get_attribute("href")?)).ok()?;
    }
    let title = escape_text(title);
    let html = format!(
        "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\">\
         <meta name=\"viewport\" content=\"width=device-width\"><title>{title}</title>\
         <style>body{{max-width:42rem;margin:2rem auto;padding:0 1rem;font:1rem/1.5 system-ui}}\
         pre{{white-space:pre-wrap}}dfn{{font-style:inherit}}.soft{{color:#555}}\
         .taken{{margin:1.5rem 0;padding-left:1rem;border-left:3px solid #ccc}}</style>\
         <h1>{title}</h1>{}</html>",
        copy.inner_html()
    );
    file::save("fencepost.html", "text/html", html.as_bytes());
    Some(())
}
