//! Reads what earlier releases left in this browser about its rooms.

use frontend_core::documents::{Document, Kind};
use room::presentation::Notes;
use room::{Poll, Question, Round, Topic};
use serde::Deserialize;

use super::Scope;
use crate::browser::documents::library;

/// Release 0.2 saved only the rounds of an attendee's notes.
pub(crate) fn notes(code: &str) -> Notes {
    let rounds = Scope::Browser.load(&format!("rounds.{code}")).unwrap_or_default();
    Notes { rounds, ..Notes::default() }
}

/// Release 0.1 saved each vote in the browser. Adds those to the notes, as their first rounds.
pub(crate) fn with_saved_votes(mut notes: Notes, code: &str) -> Notes {
    let votes: Vec<Vote> = Scope::Browser.load(&format!("votes.{code}")).unwrap_or_default();
    notes.rounds = votes.into_iter().filter_map(to_round).chain(notes.rounds).collect();
    notes
}

#[derive(Deserialize)]
struct Vote {
    lesson: String,
    variant: String,
    question: String,
    option: usize,
}

fn to_round(vote: Vote) -> Option<Round> {
    let (lesson, variant) = (vote.lesson.try_into().ok()?, vote.variant.try_into().ok()?);
    let question = Question { id: vote.question.try_into().ok()?, n_answers: 0 };
    Some(Round {
        id: 0,
        topic: Topic::Lesson { lesson, variant, step: 0 },
        poll: Poll { question, is_open: false, n_voted: 1, split: None, before: None },
        is_revealed: true,
        votes: [(0, vote.option.try_into().ok()?)].into(),
    })
}

/// Release 0.2 kept one draft of a stop in the tab. Moves it into the library.
pub(crate) fn adopt_stop_draft() {
    const SLOT: &str = "stop-draft";
    let library = library();
    if let Some(text) = Scope::Tab.get(SLOT).filter(|text| !text.is_empty())
        && Document::with_text(&library, Kind::Stop, text).keep(&library).is_ok()
    {
        Scope::Tab.remove(SLOT);
    }
}
