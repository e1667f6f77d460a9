//! Logs the end of a run, at which a script's `at end` rules are due.

use protocol::ids::ObjectKind;
use protocol::trace::TraceKind;

use super::Runner;
use super::checks::LOG_TIMEOUT_MS;
use crate::driver::Driver;

impl<D: Driver + 'static> Runner<D> {
    /// Whether the script has a rule for the end, no step left, and no job with work to do.
    pub(super) fn is_due_to_end(&self) -> bool {
        self.may_end() && !self.has_open_job()
    }

    fn may_end(&self) -> bool {
        self.next_step().is_none()
            && self.script.stated_rules(&self.variant).any(|rule| rule.is_at_end)
    }

    /// Logs the end of the run, if it is due.
    pub(super) async fn log_end(&mut self) -> Result<(), String> {
        // Only the log shows whether a client that polls is idle.
        if self.may_end() && self.clients.values().any(|it| self.may_poll(it)) {
            self.flush(None).await?;
            self.read_log().await?;
        }
        if !self.is_due_to_end() {
            return Ok(());
        }
        if self.script.declarations.of_kind(ObjectKind::Transaction).next().is_some() {
            // A coordinator responds before its participants have committed.
            self.await_log(LOG_TIMEOUT_MS, |_| false).await?;
        }
        self.queue_lab_event(TraceKind::RunEnded);
        Ok(self.flush(None).await?)
    }
}
