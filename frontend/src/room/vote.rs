//! A question in a room: the ballot while voting is open, then the results and the answer.

use leptos::prelude::*;
use lessons::lesson::Prediction;
use room::{Advice, Ballot, ClientMessage, Poll, advice, name_of};

use super::arrival::{announce_question, announce_result};
use super::connection::RoomConnection;
use super::context::InRoom;
use super::question::{Answer, Question, numbered};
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
    let id = prediction.id.clone();
    // Until the room hears of this question, its round is the previous one.
    let is_revealed = Memo::new(move |_| {
        connection.workshop.read().is_revealed
            && connection.poll().is_some_and(|poll| poll.question.id.as_str() == id)
    });
    // A repair has no run to grade by, and neither has an attendee without the presenter's lab.
    let is_repair = prediction.is_repair();
    let has_no_run = move || is_repair || room.missing_diagram.get().is_some();
    let solution = Memo::new(move |_| match grading.get() {
        _ if connection.is_voting_open() => Solution::Hidden,
        Some(Grading::Graded) => graded,
        Some(Grading::Ungraded) => Solution::Ungraded,
        None if is_revealed.get() && has_no_run() => graded,
        None => Solution::Hidden,
    });
    // The ballot and its verdict are at the top of a phone's page.
    Effect::new(move |_| {
        is_revealed.track();
        if narrow.get_untracked() {
            scroll::scroll_up();
        }
    });
    let card = Card::new(connection, Some(prediction.id.clone()), solution);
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
    is_open: Memo<bool>,
    solution: Memo<Solution>,
    pending: Memo<Option<usize>>,
    counted: Memo<Option<usize>>,
}

impl Card {
    /// With an `id`, the card ignores a poll on another question.
    fn new(connection: RoomConnection, id: Option<String>, solution: Memo<Solution>) -> Self {
        let poll = Memo::new(move |_| {
            connection
                .poll()
                .filter(|poll| id.as_deref().is_none_or(|id| poll.question.id.as_str() == id))
        });
        let is_open = Memo::new(move |_| poll.get().is_some_and(|poll| poll.is_open));
        let round = Memo::new(move |_| connection.workshop.read().round);
        // A late vote's rejection no longer applies once voting reopens.
        let dismiss_rejection = move |is_open: &bool, _: Option<&bool>, _| {
            if *is_open {
                connection.error.set(None);
            }
        };
        Effect::watch(move || is_open.get(), dismiss_rejection, false);
        Effect::new(move |was_open: Option<bool>| {
            let is_open = is_open.get();
            match (is_open, was_open) {
                _ if untrack(|| connection.is_projector()) => {}
                (true, _) => announce_question(),
                (false, Some(true)) => announce_result(),
                _ => {}
            }
            is_open
        });
        let pending = Memo::new(move |_| {
            let ballot = connection.ballots.read().pending?;
            (round.get()? == ballot.round).then_some(usize::from(ballot.answer))
        });
        let counted = Memo::new(move |_| connection.own_vote());
        Self { connection, poll, is_open, solution, pending, counted }
    }

    fn can_vote(self) -> bool {
        self.is_open.get() && !self.connection.is_projector()
    }

    fn selected(self) -> Option<usize> {
        self.pending.get().filter(|_| self.is_open.get()).or(self.counted.get())
    }

    fn cast(self, answer: usize) {
        if let Some(round) = self.connection.workshop.with_untracked(|now| now.round) {
            self.connection.cast(Ballot { round, answer: answer as u8 });
        }
    }

    /// Whether this attendee chose an answer or, on the projector, whether anyone did.
    fn is_chosen(self, index: usize) -> bool {
        match self.connection.is_projector() {
            true => self.poll.get().and_then(|poll| poll.split?.get(index).copied()) > Some(0),
            false => self.counted.get() == Some(index),
        }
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
        let status = match (self.pending.get(), self.counted.get()) {
            _ if !self.is_open.get() => self.heading(),
            _ if !self.connection.has_devices => "Show of hands, or a number in the chat",
            _ if self.connection.is_projector() => return turnout(self.connection),
            (Some(_), _) if self.connection.is_connected() => "Sending your vote…",
            (Some(_), _) => "Your vote will be sent when you reconnect.",
            (_, Some(_)) => "You have voted. You can still change your vote.",
            _ => "Voting is open. Select an answer.",
        };
        status.to_owned()
    }

    fn view(self, Question { html, answers, correct }: Question) -> AnyView {
        let connection = self.connection;
        let state = move || match self.solution.get() {
            _ if self.is_open.get() => "open",
            Solution::Hidden => "running",
            _ => "answered",
        };
        // From the end of voting until the answer, a projector shows only the totals.
        let shows_tally = move || {
            connection.has_devices
                && self.poll.read().as_ref().is_some_and(|poll| !poll.is_open)
                && !connection.workshop.read().is_revealed
                && self.solution.get() == Solution::Hidden
        };
        let can_revote = Memo::new(move |_| connection.is_presenter() && connection.can_revote());
        let mut explanations: Vec<_> = numbered(answers.clone()).collect();
        explanations.sort_by_key(|(_, answer)| Some(answer.index) != correct);
        let explanations: Vec<_> = explanations
            .into_iter()
            .map(|(number, answer)| self.explanation(number, answer))
            .collect();
        view! {
            <form class="card prediction ballot" data-testid="prediction" class:tally=shows_tally data-state=state on:submit=|event| event.prevent_default()>
                <p class="ballot-status" role="status" data-testid="vote">{move || self.status()}</p>
                <fieldset data-testid=move || self.poll.get()?.split.map(|_| "split")>
                    <legend><span class="question" dir="auto" inner_html=html></span></legend>
                    {numbered(answers).map(|(number, answer)| self.row(number, answer)).collect_view()}
                </fieldset>
                <Show when=move || can_revote.get()>
                    <div class="room-actions">{vote_again(connection)}</div>
                </Show>
                {explanations}
            </form>
        }
        .into_any()
    }

    fn row(self, number: usize, Answer { index, html, .. }: Answer) -> AnyView {
        let state = move || match self.solution.get() {
            Solution::Revealed(correct) if correct == index => "right",
            Solution::Revealed(_) if self.is_chosen(index) => "wrong",
            Solution::Revealed(_) => "other",
            _ => "open",
        };
        let bar = move |split: Vec<u32>, is_first_round: bool| {
            let n = split.get(index).copied().unwrap_or(0);
            let width = format!("{}%", 70 * n / split.iter().sum::<u32>().max(1));
            let unit = if is_first_round { " in round 1" } else { "" };
            view! { <span class="vote-bar" class:before=is_first_round><i style:width=width></i><span>{n} {unit}</span></span> }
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
                    on:change=move |_| self.cast(index)
                />
                <b class="answer-number">{number.to_string()}</b>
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

    /// Explains the correct answer and each chosen one. Present mode leaves that to the presenter.
    fn explanation(self, number: usize, answer: Answer) -> AnyView {
        let (index, html) = (answer.index, answer.explanation_html);
        (move || {
            let subject = match self.solution.get() {
                _ if html.is_empty() => return None,
                Solution::Revealed(correct) if correct == index => "Why:".to_owned(),
                Solution::Hidden | Solution::Ungraded => return None,
                _ if !self.is_chosen(index) => return None,
                _ if self.connection.is_projector() => format!("Why not {number}:"),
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
    button("Vote again", move || connection.request_for_round(ClientMessage::RepeatRound))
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
