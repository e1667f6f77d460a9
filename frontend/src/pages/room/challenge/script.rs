//! A challenge on the remote: what to tell the room, a solution and the right fix.

use leptos::prelude::*;
use lessons::challenge::{Challenge, Fix};
use lessons::estimate::Estimate;
use search::challenge::{Attempt, Query, Request, Response};

use super::projected_place;
use super::standings::standings;
use crate::components::inline_code::with_code;
use crate::pages::challenge::checker::Checker;
use crate::pages::challenge::place::{Place, Screen};
use crate::room::connection::RoomConnection;
use crate::room::question::letter;
use crate::room::widgets::prose;

const VOTE_SCRIPT: &str = "Only one of these fixes holds. Read them out, and allow a minute to \
    compare the code. The judge is a model checker: a program that tries every order of moves, up \
    to a bound, and reports any attack.";

pub(in crate::pages::room) fn script(connection: RoomConnection, challenge: Challenge) -> AnyView {
    let place = Memo::new(move |_| projected_place(connection));
    let screen = Memo::new(move |_| place.get().screen);
    (move || match screen.get() {
        Screen::Attack => untrack(|| attack(connection, challenge.clone(), place)),
        Screen::Fixes => view! {
            <h2>"Vote on the fix"</h2>
            <p class="text">{VOTE_SCRIPT}</p>
        }
        .into_any(),
        Screen::Verdict(id) | Screen::Retry(id) => verdict(&challenge, &id).into_any(),
    })
    .into_any()
}

fn find_fix<'a>(challenge: &'a Challenge, id: &str) -> Option<(char, &'a Fix)> {
    challenge.fix_index(id).map(|index| (letter(index), &challenge.fixes[index]))
}

fn verdict(challenge: &Challenge, id: &str) -> Option<AnyView> {
    let (letter, fix) = find_fix(challenge, id)?;
    let result = if id == challenge.right_fix { "holds" } else { "fails" };
    let text = view! {
        <h2>{with_code(&format!("Fix {letter} {result}: {}", fix.title))}</h2>
        <p class="soft">"The projector plays an attack on the changed code. Let it finish."</p>
        {prose(&fix.explanation_html)}
    };
    Some(text.into_any())
}

fn attack(connection: RoomConnection, challenge: Challenge, place: Memo<Place>) -> AnyView {
    let slug = StoredValue::new(challenge.summary.slug.clone());
    let request = Memo::new(move |_| {
        Some(Request::new(&slug.read_value(), None, &place.read().attack, Query::Advice))
    });
    let checker = Checker::new(request);
    // The presenter's moves, and the shortest way on. It stays in place during the next search.
    let solution = Memo::new(move |earlier: Option<&Option<Vec<String>>>| {
        let Some(Response::Advice(advice)) = checker.response(&request.get()?) else {
            return earlier?.clone();
        };
        let moves = [place.get().attack, advice.win.unwrap_or_default()].concat();
        let steps = Attempt::new(&slug.read_value(), None, &moves).ok()?.view().replay.steps;
        Some(steps.into_iter().take(moves.len()).map(|step| step.meaning).collect())
    });
    let item = move |(number, meaning): (usize, String)| {
        let current = move || (place.read().attack.len() == number).then_some("step");
        view! { <li aria-current=current>{with_code(&meaning)}</li> }
    };
    let moves = move || {
        match (solution.get(), checker.failure.get()) {
        (Some(moves), _) => {
            view! { <ol class="stop-list" data-testid="solution">{(1..).zip(moves).map(item).collect_view()}</ol> }
                .into_any()
        }
        (_, Some(problem)) => view! { <p role="alert">{problem}</p> }.into_any(),
        _ => view! { <p class="soft" aria-busy="true">"Searching for a solution…"</p> }.into_any(),
    }
    };
    let right_fix = find_fix(&challenge, &challenge.right_fix)
        .map(|(letter, fix)| with_code(&format!("The right fix is {letter}: {}.", fix.title)));
    let task = format!(
        "Attendees play on their devices: they choose what runs next, and what fails. Allow {} \
         minutes. Then ask a winner to explain, or play the solution.",
        Estimate::CHALLENGE.activity_minutes
    );
    view! {
        <p role="status"><b>{standings(connection, slug.get_value())}</b></p>
        <div hidden=move || !place.read().attack.is_empty()>
            {prose(&challenge.setup_html)}
            <p class="text"><b>"Goal: "</b> {with_code(&challenge.summary.goal)}</p>
            <p class="text">{task}</p>
        </div>
        <h2>"Solution"</h2>
        {moves}
        {prose(&challenge.explanation_html)}
        <p class="soft"><b>"Don't say this before the vote. "</b> {right_fix}</p>
    }
    .into_any()
}
