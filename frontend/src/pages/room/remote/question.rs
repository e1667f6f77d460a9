//! The current question on the remote, with its answer and every answer's reason.

use leptos::prelude::*;

use crate::room::connection::RoomConnection;
use crate::room::question::{Answer, Question, lettered};
use crate::room::vote::{tip, turnout, vote_again};

pub(super) const CARD_ID: &str = "remote-question";

pub(super) fn card(connection: RoomConnection, question: Question) -> AnyView {
    let Question { html, answers, correct } = question;
    let row = |(letter, Answer { index, html, explanation_html }): (char, Answer)| {
        let mark = (correct == Some(index)).then(|| view! { <mark>"Correct:"</mark> " " });
        view! {
            <li>
                <b class="answer-letter">{letter.to_string()}</b>
                <span>{mark} <span inner_html=html></span></span>
                <b>{move || connection.poll()?.split?.get(index).copied()}</b>
                <div class="answer-reason soft" inner_html=explanation_html></div>
            </li>
        }
    };
    view! {
        <section id=CARD_ID class="schedule" aria-label="Question" data-testid="remote-question">
            <p class="question" inner_html=html></p>
            <ul class="room-list">{lettered(answers).map(row).collect_view()}</ul>
        </section>
    }
    .into_any()
}

/// The turnout while voting is open, and then what to do about the result.
pub(super) fn status(connection: RoomConnection, correct: Option<usize>) -> AnyView {
    let can_revote = Memo::new(move |_| connection.can_revote());
    let text = move || match connection.is_voting_open() {
        true => Some(turnout(connection)),
        false => Some(tip(connection, correct.filter(|_| can_revote.get())?)?.to_owned()),
    };
    view! {
        <div class="lead-vote">
            <p role="status">{text}</p>
            {move || can_revote.get().then(|| vote_again(connection))}
        </div>
    }
    .into_any()
}
