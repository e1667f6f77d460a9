//! Runs the user's own commands.
//!
//! Invariant: a command that the runner itself rejects leaves no trace in the log.

use protocol::trace::NOTE_LENGTH_MAX;

use super::{CommandReport, RunError, Runner};
use crate::driver::Driver;
use crate::{Command, Line, ObjectCommand};

impl<D: Driver + 'static> Runner<D> {
    /// Runs a manual command, such as one from the sandbox.
    pub async fn perform(&mut self, command: Command) -> Result<CommandReport, RunError> {
        self.ensure_set_up().await?;
        match self.recording {
            // `wait 0ms` only triggers setup, so it is not recorded.
            Some(position) if command != Command::Wait(0) => {
                self.perform_and_record(command, position).await
            }
            _ => self.perform_manual(command).await,
        }
    }

    pub(super) async fn perform_manual(
        &mut self,
        command: Command,
    ) -> Result<CommandReport, RunError> {
        let line = Line::of(command);
        self.validate(&line.command).await.map_err(|problem| RunError::at(&line, problem))?;
        self.is_manual = true;
        let report = self.perform_line(&line).await;
        self.is_manual = false;
        let report = report?;
        self.flush(None).await.map_err(|error| RunError::at(&line, error.0))?;
        Ok(report)
    }

    /// Rejects a command that would otherwise fail after its first events were logged.
    async fn validate(&mut self, command: &Command) -> Result<(), String> {
        match command {
            Command::Client { client, action, .. } if !self.is_paused(client)? => {
                let request = self.check_request(client, action).await?;
                request.and_then(|(_, request)| request.problem()).map_or(Ok(()), Err)
            }
            Command::Job(client, _) => self.check_job(client),
            Command::DeliverRequest(client, nth) | Command::DropHeldRequest(client, nth) => {
                self.held_request(client, *nth).await.map(drop)
            }
            Command::Finish(client) => self.oldest_request(client).map(drop),
            Command::WaitExpiry(lease) => self.expiry_ms(lease).await.map(drop),
            Command::Object(from, ObjectCommand::Waiting { message, to, nth, .. }) => {
                self.await_held(from, (message, to.as_ref(), *nth)).await.map(drop)
            }
            Command::Note(text) if text.chars().count() > NOTE_LENGTH_MAX => {
                let length = text.chars().count();
                Err(format!("the note has {length} characters: use at most {NOTE_LENGTH_MAX}"))
            }
            _ => Ok(()),
        }
    }
}
