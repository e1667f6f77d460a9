//! A repair that the learner writes.

use std::ops::Range;

use script::Script;
use script::job::Interpreter;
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
    /// The other starting points from which a function must do what the starter does without faults.
    pub trials: Vec<Trial>,
    /// What the calls that the learner may need return and throw. Code is in backticks.
    pub calls: Vec<String>,
    /// Names the call to look at. Code is in backticks.
    pub hint: String,
    /// One for each of the question's options.
    pub suggestions: Vec<Suggestion>,
}

/// A starting point that the model doesn't declare.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trial {
    /// The start of a sentence: `With $73 in the ledger`.
    pub premise: String,
    /// The script's command that brings it about.
    pub command: String,
}

/// One of a question's options, as an edit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Suggestion {
    /// The label of its button.
    pub label: String,
    /// What replaces the starter. `None` for a change to a server.
    pub code: Option<String>,
}

impl Editor {
    /// An editor for the functions of `client`, or else of all clients. `script` is the parse of `file`.
    /// `None` unless they are written in TypeScript.
    pub fn of_functions(file: &str, script: &Script, client: Option<&str>) -> Option<Self> {
        let lines = Vec::from_iter(file.split_inclusive('\n'));
        let Range { start, end } = function_lines(script, client)?;
        Some(Self {
            before: lines[..start].concat(),
            starter: lines[start..end].concat().trim_end().to_owned(),
            after: lines[end..].concat(),
            ..Self::default()
        })
    }

    /// The whole file, with `code` in place of the starter.
    pub fn file(&self, code: &str) -> String {
        format!("{}{code}\n{}", self.before, self.after)
    }
}

/// The indexes of the lines from the first function through the last.
fn function_lines(script: &Script, client: Option<&str>) -> Option<Range<usize>> {
    let variant = script.default_variant();
    script.code(variant).filter(|code| !code.is_converted())?;
    let is_own = |it: &Interpreter<'_>| client.is_none_or(|name| it.client.as_str() == name);
    let lines =
        script.interpreters(variant).into_iter().filter(is_own).flat_map(Interpreter::line_numbers);
    let numbers = Vec::from_iter(lines.map(|(_, number)| number));
    Some(numbers.iter().min()? - 1..*numbers.iter().max()?)
}

/// For each of `lines`, whether `before` lacks it. Each of its lines accounts for only one.
pub fn new_lines<'a>(lines: impl Iterator<Item = &'a str>, before: &str) -> Vec<bool> {
    let mut unchanged = Vec::from_iter(before.lines().map(str::trim));
    let is_new = |line: &str| {
        let twin = unchanged.iter().position(|other| *other == line.trim());
        twin.map(|position| unchanged.remove(position)).is_none()
    };
    lines.map(is_new).collect()
}
