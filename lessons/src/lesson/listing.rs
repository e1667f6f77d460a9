//! The code that a lesson shows beside its diagram.

use serde::{Deserialize, Serialize};

/// A short function or handler.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listing {
    /// The name by which the lesson's steps select it.
    pub id: String,
    /// The heading, such as `Your function`.
    pub title: String,
    /// The code.
    pub lines: Vec<ListingLine>,
}

/// One line of a [`Listing`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListingLine {
    /// The highlighted code.
    pub html: String,
    /// The operation of the request that a client sends on this line, such as `write`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub operation: Option<String>,
    /// In a model's function, the index by which the log names this line, if a client can stand on it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub step_line: Option<usize>,
    /// What a coordinator or a participant does on this line, such as `vote-yes`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub activity: Option<String>,
    /// The safeguards that this line's request carries.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub arguments: Vec<Argument>,
    /// Whether the lesson's repair adds or changes this line.
    #[serde(default)]
    pub is_fix: bool,
}

/// A safeguard that a listing passes to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Argument {
    /// A fencing token: `token` in the code.
    Token,
    /// An idempotency key: `id` in the code.
    Key,
    /// The version for a compare-and-swap: `version` in the code.
    Version,
}

/// A code review's text, split so that each answer can be a comment on a line of the code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PullRequest {
    /// The step's text, without its code.
    pub description_html: String,
    /// The highlighted lines of the code.
    pub lines_html: Vec<String>,
    /// For each answer, the index of the line that it is about.
    pub answer_lines: Vec<usize>,
    /// A model with this code and the author's claim as its rules, in which the learner can fix it.
    pub model: Option<String>,
}

impl PullRequest {
    /// The answers' indices, from the top of the code to its end.
    pub fn shown_order(&self) -> Vec<usize> {
        (0..self.lines_html.len()).flat_map(|line| self.answers_on(line)).collect()
    }

    /// The indices of the answers about one line.
    pub fn answers_on(&self, line: usize) -> impl Iterator<Item = usize> {
        (0..self.answer_lines.len()).filter(move |answer| self.answer_lines[*answer] == line)
    }
}
