//! What a lesson gives its presenter: notes on each screen, likely questions, and closing advice.

use serde::{Deserialize, Serialize};

use crate::lesson::Listing;

/// What to say at one step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Notes {
    /// For the step itself, or for its vote.
    pub html: String,
    /// For after the answer has been revealed. May be empty.
    pub revealed_html: String,
}

/// A question that audiences ask, which a replay of the story answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WhatIf {
    /// The replay's variant in the script of the lesson's [`Attempts`](crate::lesson::Attempts).
    pub id: String,
    /// Such as `What if the TTL is longer?`
    pub question: String,
    /// What the presenter says.
    pub answer_html: String,
    /// Steps that can raise the question, each with its variant. The first that a version of the lesson
    /// has does so. If this is empty, its first step does.
    pub from: Vec<(String, String)>,
    /// The lessons and challenges whose answer the replay gives away, by slug.
    pub spoils: Vec<String>,
}

/// The projector's last screen of a short version: one sentence above two runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Takeaway {
    /// What the runs show.
    pub heading: String,
    /// The runs.
    pub runs: Comparison,
}

/// Two runs, side by side.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Comparison {
    /// The broken run and the repaired run.
    Steps([RunEnd; 2]),
    /// The two runs that a participant in doubt cannot tell apart.
    InDoubt,
}

/// The step after which a run is drawn.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunEnd {
    /// What sets this run apart from the other.
    pub title: String,
    /// The variant's ID.
    pub variant: String,
    /// The step's number, from 1.
    pub step: usize,
}

/// What a lesson adds to a plan's closing slide.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Closing {
    /// What to do at work.
    pub advice_html: String,
    /// The finished function, if the lesson has one.
    pub listings: Vec<Listing>,
}
