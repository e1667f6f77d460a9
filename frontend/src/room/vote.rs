//! A question in a room: the ballot while voting is open, then the results and the answer.

use leptos::prelude::*;
use lessons::lesson::Prediction;
use protocol::room::{Advice, Ballot, Poll, Request, advice, name_of};

use super::connection::RoomConnection;
use super::context::InRoom;
use super::question::{Answer, Question, lettered};
use super::widgets::button;
use crate::browser::scroll;
use crate::components::prediction::Grading;

/// Whether a card shows the correct answer.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Solution {
    Hidden,
    /// The run diverged from the script.
    Ungraded,
    Revealed(usize),
}

/// The question before a step of a lesson.
pub(crate) fn lesson_vote(
    room: InRoom,
    prediction: &Prediction,
    grading: Memo<Option<Grading>>,
    narrow: RwSignal<bool>,
) -> AnyView {
    let (connection, question) = (room.connection, Question::from_prediction(prediction));
    let graded = question.correct.map_or(Solution::Hidden, Solution::Revealed);
    let is_revealed = Memo::new(move |_| connection.workshop.read().is_revealed);
    // Without the presenter's lab, an attendee has no run to grade by.
    let has_no_lab = move || room.missing_diagram.get().is_some();
    let solution = Memo::new(move |_| match grading.get() {
        _ if connection.is_voting_open() => Solution::Hidden,
        Some(Grading::Graded) => graded,
        Some(Grading::Ungraded) => Solution::Ungraded,
        None if is_revealed.get() && has_no_lab() => graded,
        None => Solution::Hidden,
    });
    // A phone fits either the question or the diagram. The bottom bar repeats the verdict.
    Effect::new(move |_| {
        let target = if is_revealed.get() && !untrack(has_no_lab) { "stage" } else { "question" };
        if narrow.get_untracked() {
            scroll::page_to(target);
        }
    });
    let card = Card::new(connection, Some(prediction.id.clone()), solution);
    Effect::new(move |_| {
        room.verdict.set(matches!(solution.get(), Solution::Revealed(_)).then(|| card.heading()));
    });
    on_cleanup(move || _ = room.verdict.try_set(None));
    view! {
        <div id="question" class="question-place room-question" tabindex="-1">{card.view(question)}</div>
    }
    .into_any()
}

/// A question outside a lesson: the presenter's own, or a challenge's.
pub(crate) fn custom_vote(
    connection: RoomConnection,
    question: Question,
    solution: Memo<Solution>,
) -> AnyView {
    Card::new(connection, None, solution).view(question)
}

#[derive(Clone, Copy)]
struct Card {
    connection: RoomConnection,
    poll: Memo<Option<Poll>>,
    is_in_lesson: bool,
    is_open: Memo<bool>,
    solution: Memo<Solution>,
    /// The answer that is selected but not submitted.
    picked: RwSignal<Option<usize>>,
    pending: Memo<Option<usize>>,
    counted: Memo<Option<usize>>,
}

impl Card {
    /// With an `id`, the card ignores a poll on another question.
    fn new(connection: RoomConnection, id: Option<String>, solution: Memo<Solution>) -> Self {
        let is_in_lesson = id.is_some();
        let poll = Memo::new(move |_| {
            connection
                .poll()
                .filter(|poll| id.as_deref().is_none_or(|id| poll.question.id.as_str() == id))
        });
        let is_open = Memo::new(move |_| poll.get().is_some_and(|poll| poll.is_open));
        let round = Memo::new(move |_| connection.workshop.read().round);
        let picked = RwSignal::new(None);
        Effect::watch(move || round.get(), move |_, _, _| picked.set(None), false);
        // A late vote's rejection no longer applies once voting reopens.
        let dismiss_rejection = move |is_open: &bool, _: Option<&bool>, _| {
            if *is_open {
                connection.error.set(None);
            }
        };
        Effect::watch(move || is_open.get(), dismiss_rejection, false);
        let pending = Memo::new(move |_| {
            let ballot = connection.ballots.read().pending?;
            (round.get()? == ballot.round).then_some(usize::from(ballot.answer))
        });
        let counted = Memo::new(move |_| connection.own_vote());
        Self { connection, poll, is_in_lesson, is_open, solution, picked, pending, counted }
    }

    fn can_vote(self) -> bool {
        self.is_open.get() && !self.connection.is_presenter()
    }

    /// The selected answer, if it differs from the submitted one.
    fn unsent(self) -> Option<usize> {
        let submitted = self.pending.get().or(self.counted.get());
        self.picked.get().filter(|picked| submitted != Some(*picked))
    }

    fn selected(self) -> Option<usize> {
        let tentative = self.picked.get().or(self.pending.get());
        tentative.filter(|_| self.is_open.get()).or(self.counted.get())
    }

    /// The wrong answer to explain: an attendee's own, or the room's favorite on the projector.
    fn explained_mistake(self) -> Option<usize> {
        let Solution::Revealed(correct) = self.solution.get() else { return None };
        if !self.connection.is_presenter() {
            return self.counted.get().filter(|own| *own != correct);
        }
        let split = self.poll.get()?.split?;
        // A show of hands has no totals, and a lesson lists its most tempting mistake first.
        let is_assumed = !self.connection.has_devices && self.is_in_lesson;
        most_popular_wrong(&split, correct).filter(|it| split[*it] > 0 || is_assumed)
    }

    fn heading(self) -> &'static str {
        match (self.solution.get(), self.counted.get()) {
            (Solution::Ungraded, _) => "Not graded: the run diverged from the script",
            (Solution::Revealed(correct), Some(own)) if own == correct => "Correct",
            (Solution::Revealed(_), Some(_)) => "Not quite",
            (Solution::Revealed(_), None) => "Answer",
            _ if self.poll.read().is_none() || !self.connection.has_devices => "Question",
            _ => "Voting is closed",
        }
    }

    fn status(self) -> String {
        let status = match (self.unsent(), self.pending.get(), self.counted.get()) {
            _ if !self.is_open.get() => self.heading(),
            _ if !self.connection.has_devices => "Show of hands, or a letter in the chat",
            _ if self.connection.is_presenter() => return turnout(self.connection),
            (Some(_), ..) => "Your choice is not submitted yet.",
            (_, Some(_), _) if self.connection.is_connected() => "Sending your vote…",
            (_, Some(_), _) => "Your vote will be sent when you reconnect.",
            (_, _, Some(_)) => "You have voted. You can still change your vote.",
            _ => "Voting is open.",
        };
        status.to_owned()
    }

    fn view(self, Question { html, answers, correct }: Question) -> AnyView {
        let connection = self.connection;
        let submit = move |event: web_sys::SubmitEvent| {
            event.prevent_default();
            if let Some((round, answer)) =
                untrack(|| connection.workshop.get().round.zip(self.unsent()))
            {
                connection.cast(Ballot { round, answer: answer as u8 });
            }
        };
        let state = move || match self.solution.get() {
            _ if self.is_open.get() => "open",
            Solution::Hidden => "running",
            _ => "answered",
        };
        let can_revote = Memo::new(move |_| connection.is_presenter() && connection.can_revote());
        let mut explanations: Vec<_> = lettered(answers.clone()).collect();
        explanations.sort_by_key(|(_, answer)| Some(answer.index) != correct);
        let explanations: Vec<_> = explanations
            .into_iter()
            .map(|(letter, answer)| self.explanation(letter, answer))
            .collect();
        // Collapsed, because on a projector the tip would give the answer away.
        let tip = move || {
            let correct = correct.or(connection.backstage().correct.map(usize::from))?;
            let tip = tip(connection, correct, false)?;
            Some(view! { <details><summary>"Presenter tip"</summary><p>{tip}</p></details> })
        };
        view! {
            <form class="card prediction ballot" data-testid="prediction" data-state=state on:submit=submit>
                <p class="ballot-status" role="status" data-testid="vote">{move || self.status()}</p>
                <fieldset data-testid=move || self.poll.get()?.split.map(|_| "split")>
                    <legend><span class="question" dir="auto" inner_html=html></span></legend>
                    {lettered(answers).map(|(letter, answer)| self.row(letter, answer)).collect_view()}
                </fieldset>
                <Show when=move || self.can_vote()>
                    <button
                        class="button primary wide"
                        type="submit"
                        data-testid="predict"
                        aria-disabled=move || self.unsent().is_none().to_string()
                    >
                        {move || if self.counted.get().is_some() { "Change vote" } else { "Vote" }}
                    </button>
                </Show>
                <Show when=move || can_revote.get()>
                    <div class="room-actions">{vote_again(connection)} {tip}</div>
                </Show>
                {explanations}
            </form>
        }
        .into_any()
    }

    fn row(self, letter: char, Answer { index, html, .. }: Answer) -> AnyView {
        let state = move || match self.solution.get() {
            Solution::Revealed(correct) if correct == index => "right",
            _ if self.explained_mistake() == Some(index) => "wrong",
            Solution::Revealed(_) => "other",
            _ => "open",
        };
        let bar = move |split: Vec<u32>, is_first_round: bool| {
            let n = split.get(index).copied().unwrap_or(0);
            let width = format!("{}%", 70 * n / split.iter().sum::<u32>().max(1));
            let unit = if is_first_round { " in round 1" } else { "" };
            view! { <span class="vote-bar" class:before=is_first_round><i style:width=width></i>{n} {unit}</span> }
        };
        let bars = move || {
            let Poll { split, before, .. } =
                self.poll.get().filter(|_| self.connection.has_devices)?;
            Some((bar(split?, false), before.map(|before| bar(before, true))))
        };
        view! {
            <label class="option" data-state=state>
                <input
                    type="radio"
                    name="answer"
                    prop:checked=move || self.selected() == Some(index)
                    disabled=move || !self.can_vote()
                    on:change=move |_| self.picked.set(Some(index))
                />
                <b class="answer-letter">{letter.to_string()}</b>
                <span>
                    {move || (state() == "right").then(|| view! { <b role="img" aria-label="Correct answer:">"✓ "</b> })}
                    {move || (state() == "wrong").then(|| view! { <b role="img" aria-label="Wrong answer:">"✕ "</b> })}
                    <span dir="auto" inner_html=html></span>
                    {bars}
                </span>
            </label>
        }
        .into_any()
    }

    /// Explains the correct answer and one wrong answer, below the results.
    fn explanation(self, letter: char, answer: Answer) -> AnyView {
        let (index, html) = (answer.index, answer.explanation_html);
        (move || {
            let subject = match self.solution.get() {
                _ if html.is_empty() => return None,
                Solution::Revealed(correct) if correct == index => "Why:".to_owned(),
                _ if self.explained_mistake() != Some(index) => return None,
                _ if self.connection.is_presenter() => format!("Why not {letter}:"),
                _ => "About your choice:".to_owned(),
            };
            Some(view! { <div class="explanation"><b>{subject}</b><div inner_html=html.clone()></div></div> })
        })
        .into_any()
    }
}

/// The index of the wrong answer with the most votes. A tie goes to the first.
pub(crate) fn most_popular_wrong(split: &[u32], correct: usize) -> Option<usize> {
    (0..split.len()).rev().filter(|index| *index != correct).max_by_key(|index| split[*index])
}

/// Counts the votes, and names the last few attendees who have not voted.
pub(crate) fn turnout(connection: RoomConnection) -> String {
    let (n_voted, backstage) =
        (connection.poll().map_or(0, |poll| poll.n_voted), connection.backstage());
    let count = match n_voted + backstage.n_waiting {
        0 => return "Voting is open, but no attendee is connected.".to_owned(),
        n_voters => format!("{n_voted} of {n_voters} have voted"),
    };
    let names: Vec<_> = backstage.waiting.into_iter().map(name_of).collect();
    if names.is_empty() || names.len() < backstage.n_waiting as usize {
        return count;
    }
    format!("{count}. Waiting for {}.", names.join(", "))
}

pub(crate) fn vote_again(connection: RoomConnection) -> AnyView {
    button("Vote again", move || connection.request_for_round(Request::RepeatRound))
}

/// Suggests what to do after a round, following the peer instruction method.
pub(crate) fn tip(
    connection: RoomConnection,
    correct: usize,
    is_late: bool,
) -> Option<&'static str> {
    let split = connection.poll()?.split?;
    Some(match advice(*split.get(correct)?, split.iter().sum())? {
        Advice::ExplainAgain | Advice::TalkAndVoteAgain if is_late => {
            "Many are wrong, but you are late. Reveal the answer, and explain it."
        }
        Advice::ExplainAgain => "Under a third are correct. Explain, then select Vote again.",
        Advice::TalkAndVoteAgain => {
            "The room is split. Have attendees discuss in pairs for two minutes, then select Vote again."
        }
        Advice::GoOn => "Most are correct. Reveal the answer.",
    })
}
