//! A question for the presenter's eyes, with its answer and every answer's reason.

use leptos::prelude::*;

use crate::room::question::{Answer, Question, numbered};

/// `totals` has the votes for each answer, once they are known.
pub(super) fn answer_key(question: Question, totals: Signal<Option<Vec<u32>>>) -> AnyView {
    let Question { html, answers, correct } = question;
    let row = |(number, Answer { index, html, explanation_html }): (usize, Answer)| {
        let mark = (correct == Some(index)).then(|| view! { <mark>"Correct:"</mark> " " });
        view! {
            <li>
                <b class="answer-number">{number.to_string()}</b>
                <span>{mark} <span dir="auto" inner_html=html></span></span>
                <b>{move || totals.get()?.get(index).copied()}</b>
                <div class="answer-reason soft" inner_html=explanation_html></div>
            </li>
        }
    };
    view! {
        <div class="schedule answer-key" role="group" aria-label="Question">
            <p class="question" dir="auto" inner_html=html></p>
            <ul class="room-list">{numbered(answers).map(row).collect_view()}</ul>
        </div>
    }
    .into_any()
}

/// The correct answer in one line.
pub(super) fn correct_answer(Question { answers, correct, .. }: Question) -> Option<AnyView> {
    let (number, answer) = numbered(answers).find(|(_, answer)| Some(answer.index) == correct)?;
    let line = view! {
        <p class="correct-answer">
            <b>"Answer"</b> <b class="answer-number">{number.to_string()}</b> <span dir="auto" inner_html=answer.html></span>
        </p>
    };
    Some(line.into_any())
}
