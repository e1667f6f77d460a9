//! The room's results, for a host: the hardest questions, and the export.

use frontend_core::stops::is_challenge;
use leptos::prelude::*;
use room::presentation::Win;
use room::{ClientMessage, Round};
use wasm_bindgen_futures::spawn_local;

use super::challenge::standings;
use crate::chunks::load;
use crate::loading::start_loading;
use crate::room::connection::RoomConnection;
use crate::room::csv;
use crate::room::material::{Material, slug_of};
use crate::room::notices::dropped_rounds;
use crate::room::question::Question;
use crate::room::widgets::button;
use crate::sharing::file;

const HARDEST_MAX: usize = 3;

pub(super) fn export_button(connection: RoomConnection) -> AnyView {
    let export = button("Export results as CSV", move || {
        connection.send(&ClientMessage::GetResults);
        connection.is_exporting.set_value(untrack(|| connection.is_connected()));
    });
    let warning =
        move || dropped_rounds(connection).map(|text| view! { <p class="soft">{text}</p> });
    view! { {export} {warning} }.into_any()
}

/// Saves a CSV file when the results that [`export_button`] asked for arrive.
pub(super) fn download_on_arrival(connection: RoomConnection) {
    Effect::new(move |_| {
        let is_requested = |_: &_| std::mem::take(&mut *connection.is_exporting.write_value());
        let Some(rounds) = connection.results.get().filter(is_requested) else { return };
        let name = format!("results-{}.csv", connection.code.get_value());
        let wins = connection.wins.get_untracked();
        spawn_local(async move {
            match export(&rounds, &wins).await {
                Ok(csv) => file::save(&name, "text/csv", csv.as_bytes()),
                Err(problem) => connection.error.set(Some(problem)),
            }
        });
    });
}

async fn export(rounds: &[Round], wins: &[Win]) -> Result<String, String> {
    let mut material = Material::for_rounds(rounds).await.map_err(|error| error.to_string())?;
    let mut scores = csv::Scores::new();
    for win in wins.iter().filter(|win| is_challenge(win.challenge.as_str())) {
        // Checking a win runs its challenge's models.
        let slug = win.challenge.as_str();
        material.load(slug).await.map_err(|error| error.to_string())?;
        let score = load!(challenge, standings::score => fn(&Win) -> Option<usize>).await;
        let score = score.map_err(|_| "The code that checks wins did not load. Try again.")?;
        if let Some(n_moves) = score(win) {
            scores.entry(slug).or_default().push(n_moves);
        }
    }
    Ok(csv::results(rounds, &scores, &material))
}

/// The hardest questions, followed by the export button.
pub(super) fn summary(connection: RoomConnection) -> AnyView {
    Effect::new(move |_| {
        // Retry after every reconnect.
        connection.session.track();
        connection.request_if_connected(&ClientMessage::GetResults);
    });
    let rounds = Memo::new(move |_| connection.results.get());
    let list = move || {
        let rounds = rounds.get()?;
        let loaded = start_loading(async move { (Material::for_rounds(&rounds).await, rounds) });
        Some(move || match loaded.get()? {
            (Ok(material), rounds) => Some(hardest_list(&rounds, &material)),
            (Err(error), _) => Some(view! { <p role="alert">{error.to_string()}</p> }.into_any()),
        })
    };
    view! {
        <section class="schedule room-results" aria-label="Results">
            <h2 class="eyebrow">"Hardest questions"</h2>
            {list}
            {export_button(connection)}
        </section>
    }
    .into_any()
}

fn hardest_list(rounds: &[Round], material: &Material) -> AnyView {
    let item = |(round, question, n_correct): (&Round, Question, u32)| {
        let answer = question.correct.and_then(|index| question.answer(index));
        let title = slug_of(round).and_then(|slug| material.title(slug));
        view! {
            <li>
                <span>
                    <small class="soft">{title.map(str::to_owned)}</small>
                    <span dir="auto" inner_html=question.html.clone()></span>
                    <small class="soft" inner_html=answer.map(|answer| format!("Answer: <bdi>{}</bdi>", answer.html))></small>
                </span>
                <b>{format!("{n_correct} of {} correct", round.poll.n_voted)}</b>
            </li>
        }
    };
    let items: Vec<_> = hardest(rounds, material).into_iter().map(item).collect();
    match items.is_empty() {
        true => view! { <p>"No question got a wrong vote."</p> }.into_any(),
        false => view! { <ol class="room-list" data-testid="hardest">{items}</ol> }.into_any(),
    }
}

/// The questions with the lowest share of correct votes in their first round, with that count.
fn hardest<'a>(rounds: &'a [Round], material: &Material) -> Vec<(&'a Round, Question, u32)> {
    let (mut topics, mut ranked) = (Vec::new(), Vec::new());
    for round in rounds.iter().filter(|round| round.poll.n_voted > 0) {
        if !topics.contains(&&round.topic)
            && let Some(question) = material.question(round)
            && let Some(&n_correct) =
                question.correct.and_then(|it| round.poll.split.as_ref()?.get(it))
            && n_correct < round.poll.n_voted
        {
            ranked.push((round, question, n_correct));
        }
        topics.push(&round.topic);
    }
    ranked.sort_by(|(a, _, n_a), (b, _, n_b)| (n_a * b.poll.n_voted).cmp(&(n_b * a.poll.n_voted)));
    ranked.truncate(HARDEST_MAX);
    ranked
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn questions_are_ranked_by_the_share_of_correct_votes_in_their_first_round() {
        let round = |(text, correct, split): (&str, Option<u8>, [u32; 2])| -> Round {
            let choices = json!({ "answers": ["Yes", "No"], "correct": correct });
            serde_json::from_value(json!({
                "id": 1, "is_revealed": true, "votes": {},
                "topic": { "custom": { "text": text, "occurrence": 0, "choices": choices } },
                "poll": {
                    "question": { "id": "custom", "n_answers": 2 },
                    "is_open": false, "n_voted": split[0] + split[1], "split": split,
                },
            }))
            .unwrap()
        };
        let rounds = [
            ("easy", Some(0), [9, 0]),
            ("opinion", None, [0, 9]),
            ("half", Some(0), [1, 1]),
            ("half", Some(0), [0, 9]),
            ("tenth", Some(1), [0, 0]),
            ("tenth", Some(1), [27, 3]),
        ]
        .map(round);
        let ranked = hardest(&rounds, &Material::default());
        let ranked: Vec<_> = ranked.iter().map(|(_, it, n)| (it.html.as_str(), *n)).collect();
        assert_eq!(ranked, [("tenth", 3), ("half", 1)]);
    }
}
