//! Runs the lines of a client's job.

use protocol::ids::Label;

use super::Runner;
use crate::JobCommand;
use crate::client::Outcome;
use crate::driver::Driver;

/// `continue` gives up on a job that starts over this often.
const RETRIES_MAX: u32 = 3;

impl<D: Driver + 'static> Runner<D> {
    /// Returns the outcome of the last request. A job that has ended does nothing.
    pub(super) async fn run_job(
        &mut self,
        client: &Label,
        command: JobCommand,
    ) -> Result<Option<Outcome>, String> {
        self.check_job(client)?;
        let first = self.client_mut(client)?.job().clone();
        let mut last = None;
        loop {
            let interpreter = self.script.interpreter(&self.variant, client.as_str());
            let (Some(interpreter), Some(own)) = (interpreter, self.clients.get_mut(client)) else {
                return Ok(last);
            };
            let state = own.job().clone();
            let Some(line) = interpreter.line(&state) else { return Ok(last) };
            if command == JobCommand::Crash {
                own.crash(interpreter, self.driver.now_ms());
                return Ok(None);
            }
            if matches!(command, JobCommand::Continue(Some(line)) if state.line >= line)
                || state.n_retries > first.n_retries + RETRIES_MAX
            {
                return Ok(last);
            }
            let place = format!("line {} of job {}", state.line + 1, interpreter.job.name);
            let is_lock = line.request().is_some_and(|it| it.acquires().is_some());
            let outcome = match interpreter.command(&state, self.job_ms()) {
                Some(request) => self.run_client_command(client, &request, false).await,
                None => {
                    let left_ms = state.wakes_at_ms.unwrap_or(0).saturating_sub(self.job_ms());
                    self.wait(left_ms).await.map(|()| None)
                }
            };
            let outcome = outcome.map_err(|problem| format!("{place}: {problem}"))?;
            if command == JobCommand::CrashAfterNext {
                return Box::pin(self.run_job(client, JobCommand::Crash)).await;
            }
            let has_moved = self.end_line(client, outcome.as_ref());
            // After a lost response, a resend is a new line. After two, the object may be down.
            let is_waiting = !has_moved && (is_lock || last == outcome);
            last = outcome;
            if command == JobCommand::Next || is_waiting {
                return Ok(last);
            }
        }
    }

    pub(super) fn check_job(&mut self, client: &Label) -> Result<(), String> {
        if self.script.job_of(&self.variant, client).is_none() {
            return Err(format!("{client} has no job: declare one above the first step"));
        }
        match self.is_paused(client)? {
            true => Err(format!("{client} is paused: resume it first")),
            false => Ok(()),
        }
    }

    fn end_line(&mut self, client: &Label, outcome: Option<&Outcome>) -> bool {
        let times_ms = (self.driver.now_ms(), self.job_ms());
        let interpreter = self.script.interpreter(&self.variant, client.as_str());
        let own = interpreter.zip(self.clients.get_mut(client));
        own.and_then(|(interpreter, own)| own.end_line(interpreter, outcome, times_ms)).is_some()
    }

    /// The time by which a job sleeps and reads `now`.
    fn job_ms(&self) -> u64 {
        self.held.as_ref().map_or(0, |held| held.now_ms - held.start_ms)
    }
}
