//! An attendee's notes: the questions that the room has answered, their votes, and the takeaways.

mod download;
mod section;

use gloo_timers::callback::Interval;
use leptos::prelude::*;
use protocol::ids::Name;
use protocol::room::presentation::Notes;
use protocol::room::{self, Poll, Round, Topic};
use wasm_bindgen_futures::spawn_local;

use crate::browser::clock::format_date;
use crate::browser::storage::{self, Vote};
use crate::browser::tab_title::set_title;
use crate::loading::start_loading;
use crate::room::ballots::saved_notes;
use crate::room::connection::RoomConnection;
use crate::room::material::{Material, slug_of};
use crate::room::widgets::button;
use download::download;
use section::section;

const RETRY_MS: u32 = 200;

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
            {notes_view(notes, None)}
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
    let current = Memo::new(move |_| connection.workshop.get().stop?.content.script_name());
    (move || notes_view(notes.get(), current.get())).into_any()
}

/// `current` is the lesson that the room is at.
fn notes_view(mut notes: Notes, current: Option<Name>) -> AnyView {
    if notes == Notes::default() {
        return view! { <p>"No notes yet. Join the room in this browser to get them."</p> }
            .into_any();
    }
    notes.rounds = one_per_question(notes.rounds);
    let loaded = start_loading(async move { (Material::for_rounds(&notes.rounds).await, notes) });
    (move || match loaded.get() {
        None => view! { <p class="soft" aria-busy="true">"Loading…"</p> }.into_any(),
        Some((Err(error), _)) => view! { <p role="alert">{error.to_string()}</p> }.into_any(),
        Some((Ok(material), notes)) => contents(&notes, &material, current.as_ref()),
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

fn contents(notes: &Notes, material: &Material, current: Option<&Name>) -> AnyView {
    let node = NodeRef::<leptos::html::Div>::new();
    let title = if notes.title.is_empty() { "Fencepost workshop" } else { &notes.title }.to_owned();
    let mut slugs = Vec::new();
    for slug in notes.rounds.iter().map(slug_of) {
        if !slugs.contains(&slug) {
            slugs.push(slug);
        }
    }
    let sections = slugs.into_iter().map(|slug| {
        let rounds: Vec<_> = notes.rounds.iter().filter(|round| slug_of(round) == slug).collect();
        section(slug, &rounds, material, slug == current.map(Name::as_str))
    });
    let sections: Vec<_> = sections.collect();
    let has_removed = notes.rounds.iter().any(|round| material.question(round).is_none());
    let removed = "Some votes are not listed, because the course no longer has their questions.";
    let heading = view! { <h2 class="serif">{title.clone()}</h2> };
    // A click while a diagram is being drawn saves the file once it is there.
    let waiting = StoredValue::new_local(None::<Interval>);
    let save = move || {
        let title = title.clone();
        let try_save = move || {
            let Some(node) = node.get_untracked() else { return };
            if node.query_selector("[aria-busy=true]") == Ok(None) {
                let saving = download(node.into(), title.clone());
                spawn_local(async { _ = saving.await });
                waiting.set_value(None);
            }
        };
        waiting.set_value(Some(Interval::new(RETRY_MS, try_save.clone())));
        try_save();
    };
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
