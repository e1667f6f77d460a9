//! A repair that the learner writes.

use serde::{Deserialize, Serialize};

/// The function that a question lets the learner edit, and the fixed parts of the file around it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Editor {
    /// The ID of its question.
    pub question: String,
    /// The lines above the function, which declare the objects.
    pub before: String,
    /// The function that has just failed.
    pub starter: String,
    /// The lines below the function, which declare the clients, the faults and the rules.
    pub after: String,
    /// The clients that take the first steps of every run, in order.
    pub opening: Vec<String>,
    /// What the calls that the learner may need return and throw. Code is in backticks.
    pub calls: Vec<String>,
    /// Names the call to look at. Code is in backticks.
    pub hint: String,
    /// One for each of the question's options.
    pub suggestions: Vec<Suggestion>,
}

/// One of a question's options, as an edit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Suggestion {
    /// The label of its button.
    pub label: String,
    /// What replaces the starter. `None` for a change to a server, which has a scripted run.
    pub code: Option<String>,
}
