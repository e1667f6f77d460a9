//! One model for the questions of lessons and those that a presenter writes.

use lessons::html::escape_text;
use lessons::lesson::{Lesson, Prediction};
use protocol::room::plan::Choices;
use protocol::room::{Round, Topic};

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

    /// Returns `None` if the round's question is no longer in its lesson.
    pub(crate) fn from_round(round: &Round, lessons: &[Lesson]) -> Option<Self> {
        match &round.topic {
            Topic::Custom { text, choices, .. } => Some(Self::custom(text, choices)),
            Topic::Lesson { lesson, .. } => {
                let lesson =
                    lessons.iter().find(|candidate| candidate.entry.slug == lesson.as_str())?;
                Self::in_lesson(lesson, round.poll.question.id.as_str())
            }
        }
    }

    pub(crate) fn answer(&self, index: usize) -> Option<&Answer> {
        self.answers.iter().find(|answer| answer.index == index)
    }
}

/// Pairs answers, in display order, with the letters by which the room calls them.
pub(crate) fn lettered<T>(answers: Vec<T>) -> impl Iterator<Item = (char, T)> {
    ('A'..='Z').zip(answers)
}

/// The text of a question's or an answer's HTML.
pub(super) fn plain_text(html: &str) -> String {
    let between_tags =
        html.split('<').map(|part| part.split_once('>').map_or(part, |(_, text)| text));
    let entities = [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#39;", "'"), ("&amp;", "&")];
    let text = between_tags.collect::<String>().trim().replace('\n', " ");
    entities.iter().fold(text, |text, (entity, character)| text.replace(entity, character))
}
