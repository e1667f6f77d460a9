//! A challenge for the presenter, on the remote and in print: what to say, a solution and the fix.

use leptos::prelude::*;
use lessons::challenge::{Challenge, Fix};
use lessons::plan::Estimate;

use super::projected_place;
use super::solution::{Solution, code};
use super::standings::Standings;
use crate::components::inline_code::with_code;
use crate::pages::challenge::place::Screen;
use crate::pages::room::answer_key::answer_key;
use crate::room::connection::RoomConnection;
use crate::room::question::Question;
use crate::room::widgets::prose;

const VOTE_SCRIPT: &str = "Only one of these fixes holds. Read them out, and allow a minute to \
    compare the code. The judge is a model checker: a program that tries every order of moves, up \
    to a bound, and reports any attack. After the vote, one press attacks a wrong fix, and the \
    next attacks the right one.";

pub(in crate::pages::room) fn on_remote(
    connection: RoomConnection,
    challenge: Challenge,
) -> AnyView {
    let place = Memo::new(move |_| projected_place(connection));
    let screen = Memo::new(move |_| place.get().screen);
    let attack = move |challenge: &Challenge| {
        let played = Signal::derive(move || place.get().attack);
        let standings = Standings::track(connection, challenge.summary.slug.clone());
        let planned = Signal::derive(move || {
            standings
                .read()
                .replayed(&played.get())
                .map_or_else(|| played.get(), |it| it.moves.clone())
        });
        let right_fix = find_fix(challenge, &challenge.right_fix)
            .map(|(number, fix)| with_code(&format!("The right fix is {number}: {}.", fix.title)));
        view! {
            <p role="status" hidden=!connection.has_devices><b>{move || standings.read().summary()}</b></p>
            <div hidden=move || !played.read().is_empty()>{task(challenge, connection.has_devices)}</div>
            {solution(Solution::new(challenge, planned), played)}
            <p class="soft"><b>"Don't say this before the vote. "</b> {right_fix}</p>
        }
        .into_any()
    };
    (move || match screen.get() {
        Screen::Attack => untrack(|| attack(&challenge)),
        Screen::Fixes => view! {
            {vote()}
            <details><summary>"If you explain before a second vote"</summary>{prose(&challenge.explanation_html)}</details>
        }.into_any(),
        Screen::Verdict(id) | Screen::Retry(id) => verdict(&challenge, &id).into_any(),
    })
    .into_any()
}

pub(in crate::pages::room) fn in_print(challenge: &Challenge, has_devices: bool) -> AnyView {
    let shortest = Solution::new(challenge, Signal::default());
    view! {
        {task(challenge, has_devices)}
        {code(&challenge.summary.slug)}
        {solution(shortest, Signal::default())}
        {shortest.diagram(challenge)}
        {vote()}
        {answer_key(Question::from_fixes(challenge), Signal::default())}
        {explanation(challenge)}
    }
    .into_any()
}

fn task(challenge: &Challenge, has_devices: bool) -> AnyView {
    let minutes = Estimate::CHALLENGE.activity_minutes;
    let task = match has_devices {
        true => format!(
            "Attendees play on their devices: they choose what runs next, and what fails. Allow \
             {minutes} minutes. Next then replays the best attack, so ask its author to explain. \
             Without a winner, it plays a shortest solution."
        ),
        false => {
            "Ask the audience how they would reach the goal. Then play the solution.".to_owned()
        }
    };
    view! {
        {prose(&challenge.setup_html)}
        <p class="text"><b>"Goal: "</b> {with_code(&challenge.summary.goal)}</p>
        <p class="text">{task}</p>
    }
    .into_any()
}

fn solution(solution: Solution, played: Signal<Vec<String>>) -> AnyView {
    view! { <h3>"Solution, one move per press"</h3> {solution.moves(played)} }.into_any()
}

fn explanation(challenge: &Challenge) -> AnyView {
    view! { <h3>"Why the first attack worked"</h3> {prose(&challenge.explanation_html)} }.into_any()
}

fn vote() -> AnyView {
    view! { <h3>"Vote on the fix"</h3> <p class="text">{VOTE_SCRIPT}</p> }.into_any()
}

fn find_fix<'a>(challenge: &'a Challenge, id: &str) -> Option<(usize, &'a Fix)> {
    challenge.fix_index(id).map(|index| (index + 1, &challenge.fixes[index]))
}

fn verdict(challenge: &Challenge, id: &str) -> Option<AnyView> {
    let (number, fix) = find_fix(challenge, id)?;
    let result = if id == challenge.right_fix { "holds" } else { "fails" };
    let text = view! {
        <h3>{with_code(&format!("Fix {number} {result}: {}", fix.title))}</h3>
        <p class="soft">"The projector plays an attack on the changed code."</p>
        {prose(&fix.explanation_html)}
        {(id == challenge.right_fix).then(|| explanation(challenge))}
    };
    Some(text.into_any())
}
