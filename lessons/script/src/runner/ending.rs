//! Logs the end of a run, at which a script's `at end` rules are due.

use protocol::ids::ObjectKind;
use protocol::trace::TraceKind;

use super::Runner;
use super::checks::{LOG_POLL_MS, LOG_TIMEOUT_MS};
use crate::driver::Driver;

/// Alarms can keep a log growing forever, so the wait for a quiet log has this many rounds at most.
const SETTLE_ROUNDS_MAX: usize = 50;

impl<D: Driver + 'static> Runner<D> {
    /// Whether the script has a rule for the end, and no step left.
    pub(super) fn is_due_to_end(&self) -> bool {
        self.next_step().is_none() && self.script.rules.iter().any(|rule| rule.is_at_end)
    }

    /// Logs the end of the run, if it is due.
    pub(super) async fn log_end(&mut self) -> Result<(), String> {
        if !self.is_due_to_end() {
            return Ok(());
        }
        if self.script.declarations.of_kind(ObjectKind::Transaction).next().is_some() {
            self.await_quiet_log().await?;
        }
        self.queue_lab_event(TraceKind::RunEnded);
        Ok(self.flush(None).await?)
    }

    /// A coordinator responds before its participants have committed, so wait for a quiet log.
    async fn await_quiet_log(&mut self) -> Result<(), String> {
        let mut deadline_ms = self.driver.now_ms() + LOG_TIMEOUT_MS;
        for _ in 0..SETTLE_ROUNDS_MAX {
            let n_events = self.log.len();
            self.read_log().await?;
            if self.log.len() > n_events {
                deadline_ms = self.driver.now_ms() + LOG_TIMEOUT_MS;
            } else if self.driver.now_ms() >= deadline_ms {
                break;
            }
            self.await_events(deadline_ms, LOG_POLL_MS).await;
        }
        Ok(())
    }
}
