//! One model for the questions of lessons and challenges, and those that a presenter writes.

use frontend_core::wording::plain;
use lessons::challenge::Challenge;
use lessons::html::escape_text;
use lessons::lesson::{Lesson, Prediction};
use room::plan::Choices;

/// A question that is ready to render. A presenter's text is escaped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Question {
    pub(crate) html: String,
    /// In display order.
    pub(crate) answers: Vec<Answer>,
    /// The [`Answer::index`] of the correct answer, if there is one and it is known.
    pub(crate) correct: Option<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Answer {
    /// Identifies the answer in a vote.
    pub(crate) index: usize,
    pub(crate) html: String,
    pub(crate) explanation_html: String,
}

impl Question {
    pub(crate) fn from_prediction(prediction: &Prediction) -> Self {
        let answer = |index: usize| Answer {
            index,
            html: prediction.options[index].text_html.clone(),
            explanation_html: prediction.options[index].explanation_html.clone(),
        };
        Self {
            html: prediction.question_html.clone(),
            answers: prediction.shown_order().into_iter().map(answer).collect(),
            correct: prediction.options.iter().position(|option| option.right),
        }
    }

    pub(crate) fn in_lesson(lesson: &Lesson, id: &str) -> Option<Self> {
        lesson.steps.iter().find_map(|step| step.prediction(id)).map(Self::from_prediction)
    }

    pub(crate) fn custom(text: &str, choices: &Choices) -> Self {
        let answers = choices.answers.iter().enumerate().map(|(index, text)| Answer {
            index,
            html: escape_text(text),
            explanation_html: String::new(),
        });
        let correct = choices.correct.map(usize::from);
        Self { html: escape_text(text), answers: answers.collect(), correct }
    }

    /// The choice among a challenge's fixes.
    pub(crate) fn from_fixes(challenge: &Challenge) -> Self {
        let answers = challenge.fixes.iter().enumerate().map(|(index, fix)| Answer {
            index,
            html: escape_text(&plain(&fix.title)),
            explanation_html: fix.explanation_html.clone(),
        });
        Self {
            html: escape_text(&plain(&challenge.fix_prompt)),
            answers: answers.collect(),
            correct: challenge.fix_index(&challenge.right_fix),
        }
    }

    pub(crate) fn answer(&self, index: usize) -> Option<&Answer> {
        self.answers.iter().find(|answer| answer.index == index)
    }
}

/// Pairs each answer with the number by which the room calls it. Letters would read as clients.
pub(crate) fn numbered(answers: Vec<Answer>) -> impl Iterator<Item = (usize, Answer)> {
    (1..).zip(answers)
}
