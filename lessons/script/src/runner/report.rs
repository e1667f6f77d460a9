//! The results and errors of a run.

use core::fmt;

use protocol::control::ControlReply;

use super::Check;
use crate::Line;
use crate::client::Outcome;
use crate::driver::DriverError;

/// The results of one step.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StepReport {
    /// The step's ID.
    pub step: String,
    /// Its commands, in order.
    pub commands: Vec<CommandReport>,
    /// The outcome that a prediction is checked against ([`answer`](crate::answer::answer)), or
    /// `None` if the step has no question.
    pub answer: Option<String>,
}

impl StepReport {
    /// The results of all assertions in the step.
    pub fn checks(&self) -> impl Iterator<Item = &Check> {
        self.commands.iter().flat_map(|command| &command.checks)
    }

    /// Whether all assertions passed.
    pub fn is_as_expected(&self) -> bool {
        self.checks().all(|check| check.met)
    }
}

/// The result of one command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommandReport {
    /// The line number in the script, starting at 1, or 0 for a manual command.
    pub line: usize,
    /// The command as text.
    pub command: String,
    /// The client's outcome, if the command produced one.
    pub outcome: Option<Outcome>,
    /// The reply to a control request, if the command sent one.
    pub control: Option<ControlReply>,
    /// The results of the command's assertions.
    pub checks: Vec<Check>,
}

impl CommandReport {
    /// Fails with the object's reason if it rejected the command's control request.
    pub fn accepted(&self) -> Result<(), RunError> {
        let Some(ControlReply::Refused { reason }) = &self.control else { return Ok(()) };
        Err(RunError { line: self.line, command: self.command.clone(), problem: reason.clone() })
    }
}

/// An error that stops a run: an invalid command or an unreachable lab.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunError {
    /// The line number in the script, starting at 1, or 0 for a manual command.
    pub line: usize,
    /// The command as text.
    pub command: String,
    /// The cause and how to fix it.
    pub problem: String,
}

impl fmt::Display for RunError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: `{}`: {}", self.line, self.command, self.problem)
    }
}

impl std::error::Error for RunError {}

impl RunError {
    /// Creates an error for `line`.
    pub(super) fn at(line: &Line, problem: String) -> Self {
        Self { line: line.number, command: line.command.to_string(), problem }
    }
}

impl From<DriverError> for String {
    fn from(error: DriverError) -> Self {
        error.0
    }
}
