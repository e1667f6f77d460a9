//! Runs commands that are not in the script as one step of their own.
//!
//! Invariant: an experiment's marker is logged before its effects, so every view of the lab can tell
//! where the script's events end, and which outcome the experiment sets out to show.

use protocol::trace::TraceKind;

use super::step_id::EXPERIMENT_PREFIX;
use super::{RunError, Runner};
use crate::client::Outcome;
use crate::driver::Driver;
use crate::{Command, Line};

pub use super::step_id::{OFF_SCRIPT_STEP, is_experiment, is_user_action};

/// Takes the last command's outcome, if it was a request. Returns the next command, with the
/// response that it requires.
pub type NextCommand<'f, 'a> =
    dyn FnMut(Option<&Outcome>) -> Option<(Command, Option<&'a str>)> + 'f;

/// The [`NextCommand`] of an experiment with one command.
pub fn once<'a>(command: Command) -> Box<NextCommand<'a, 'a>> {
    let mut only = Some((command, None));
    Box::new(move |_| only.take())
}

impl<D: Driver + 'static> Runner<D> {
    /// How long one request of an experiment takes on this connection. A second round trip logs its
    /// response.
    pub fn experiment_request_ms(&self) -> u64 {
        2 * self.scaler.expected_rtt_ms()
    }

    /// Runs the commands that `next` returns, until one fails or its control is rejected. While
    /// recording, those that succeed become one step with this title. The log gets the keyword of the
    /// `outcome` that the experiment sets out to show.
    ///
    /// A request can come with the response that the later commands depend on, such as `granted`.
    /// Its client retries once if no response arrives. After any other response, the experiment stops.
    ///
    /// TTLs are not lengthened on a slow connection, because the user is waiting for the result.
    pub async fn run_experiment(
        &mut self,
        outcome: Option<&str>,
        title: &str,
        next: &mut NextCommand<'_, '_>,
    ) -> Result<(), RunError> {
        self.ensure_set_up().await?;
        let Some(first) = next(None) else { return Ok(()) };
        let recorded = match self.recording {
            Some(recording) => {
                let waits = self.waits_before(&first.0, recording).await?;
                let name = outcome.map_or(String::new(), |outcome| format!("{outcome}-"));
                let prefix = format!("{EXPERIMENT_PREFIX}{name}");
                Some((self.begin_step(&prefix), waits))
            }
            None => {
                self.queue_lab_event(TraceKind::step_begun(OFF_SCRIPT_STEP, outcome));
                None
            }
        };
        let mut done = Vec::new();
        self.scaler.is_suspended = true;
        let result = self.perform_while_expected(first, next, &mut done).await;
        self.scaler.is_suspended = false;
        match recorded {
            Some((destination, waits)) => {
                let done = done.into_iter().map(Line::of).collect();
                self.append_to_script(destination, title.to_owned(), waits, done).await?;
            }
            // If the marker is still queued, nothing has happened, and the run is on its script.
            None if done.is_empty() => self.withdraw_marker(OFF_SCRIPT_STEP),
            None => {}
        }
        result
    }

    /// Adds each command that ran to `done`.
    async fn perform_while_expected<'a>(
        &mut self,
        first: (Command, Option<&'a str>),
        next: &mut NextCommand<'_, 'a>,
        done: &mut Vec<Command>,
    ) -> Result<(), RunError> {
        let mut pending = Some(first);
        while let Some((command, expected)) = pending {
            let mut may_retry = expected.is_some();
            let outcome = loop {
                let report = self.perform_manual(command.clone()).await?;
                report.accepted()?;
                done.push(command.clone());
                let has_failed =
                    matches!(report.outcome, Some(Outcome::Silence | Outcome::Unavailable(_)));
                if !has_failed || !std::mem::take(&mut may_retry) {
                    break report.outcome;
                }
            };
            if expected.is_some() && outcome.as_ref().map(Outcome::word) != expected {
                break;
            }
            pending = next(outcome.as_ref());
        }
        Ok(())
    }
}
