//! Voting status for a question, and the results once voting closes.

use leptos::prelude::*;
use lessons::lesson::Prediction;
use protocol::room::{Advice, Poll, Said, advice};

use super::context::{InRoom, Role};
use crate::session::Session;

/// Counts the votes for the lesson's answer.
pub(crate) fn n_right(question: &Prediction, split: &[u32]) -> u32 {
    let right = question.options.iter().zip(split).filter(|(option, _)| option.right);
    right.map(|(_, n)| n).sum()
}

/// Shown with the question.
#[component]
pub(crate) fn Vote(room: InRoom, session: Session, prediction: Prediction) -> impl IntoView {
    let seat = room.seat;
    let id = prediction.id.clone();
    let poll = Memo::new(move |_| seat.poll().filter(|poll| poll.question.id.as_str() == id));
    let n_voters =
        move || seat.state.with(|state| state.as_ref().map_or(0, |state| state.n_voters));
    let is_presenter = room.role == Role::Presenter;
    let has_run = move || session.step.get() <= session.n_run.get();
    let question = prediction.question_html.clone();
    let open = move |poll: &Poll| {
        let words = match is_presenter {
            true => format!("{} of {} have voted", poll.n_voted, n_voters().max(poll.n_voted)),
            false if session.open_question().is_some() => "Voting is open.".to_owned(),
            false => "You have voted. Results appear when voting closes.".to_owned(),
        };
        view! { <p role="status" data-testid="vote">{words}</p> }.into_any()
    };
    let closed = move |poll: &Poll, split: &[u32]| {
        let rows = prediction.shown_order().into_iter().map(|index| {
            let of = |split: &[u32]| {
                let n_voted: u32 = split.iter().sum();
                let n = split.get(index).copied().unwrap_or(0);
                (n, 100.0 * f64::from(n) / f64::from(n_voted.max(1)))
            };
            let (n, percent) = of(split);
            let before = poll.before.as_deref().map(of);
            view! {
                <li>
                    <span inner_html=prediction.options[index].text_html.clone()></span>
                    <b class="mono">{n}</b>
                    {before.map(|(n, percent)| view! {
                        <i class="before" style:width=format!("{percent:.0}%") title=format!("Previous vote: {n}")></i>
                    })}
                    <i style:width=format!("{percent:.0}%")></i>
                </li>
            }
        });
        let rows = rows.collect_view();
        let advice =
            advice(n_right(&prediction, split), split.iter().sum()).map(|advice| match advice {
                Advice::ExplainAgain => {
                    "Under a third chose the lesson's answer. Explain, then vote again."
                }
                Advice::TalkAndVoteAgain => {
                    "The room is split. Have attendees discuss in pairs for two minutes, then vote \
                 again."
                }
                Advice::GoOn => "Most chose the lesson's answer. Run the step.",
            });
        let leads = is_presenter.then(|| view! {
            // Collapsed, because on a projector the tip would give the answer away.
            <details>
                <summary>"Presenter tip"</summary>
                <p>{advice.unwrap_or("No votes were cast.")}</p>
            </details>
            {move || (!has_run()).then(|| view! {
                <button class="button" type="button" on:click=move |_| seat.send(&Said::VoteAgain)>
                    "Vote again"
                </button>
            })}
        });
        let question = question.clone();
        view! {
            {move || (!has_run()).then(|| view! { <p class="question" inner_html=question.clone()></p> })}
            <ol class="split" data-testid="split">{rows}</ol>
            {leads}
        }
        .into_any()
    };
    view! {
        <div class="vote">
            {move || poll.get().map(|poll| match &poll.split {
                None => open(&poll),
                Some(split) => closed(&poll, split),
            })}
            {move || seat.refusal.get().map(|why| view! { <p role="alert">{why}</p> })}
        </div>
    }
}
