//! The lab as a game sees it. Objects have the names that the lessons' scripts give them.

use protocol::trace::{TraceEvent, TraceKind};
use script::Script;
use script::driver::Driver;
use script::job::Response;
use script::runner::Runner;

use crate::engine::command;

const POLL_MS: u64 = 50;
const SETTLE_MAX_MS: u64 = 15_000;

/// Where a game's commands run. A test withholds the faults here, without the game's knowledge.
#[allow(async_fn_in_trait, reason = "every future runs on one thread")]
pub trait Lab {
    /// The lab's script, and the variant that it runs.
    fn script(&self) -> (&Script, &str);

    /// Runs one command. Returns its response, if it is a request.
    async fn perform(&mut self, command: &str) -> Result<Response, String>;

    /// Waits until no message between objects is on its way.
    async fn settle(&mut self) -> Result<(), String>;

    async fn log(&self) -> Result<Vec<TraceEvent>, String>;

    /// The events of the goal's step.
    async fn own_events(&self) -> Result<Vec<TraceEvent>, String> {
        let mut log = self.log().await?;
        Ok(log.split_off(log.iter().rposition(|event| event.kind.step().is_some()).unwrap_or(0)))
    }

    /// Runs each line of `commands`, and returns the last response.
    async fn run(&mut self, commands: &str) -> Result<Response, String> {
        let mut response = Response::Missing;
        for command in commands.lines().map(str::trim).filter(|line| !line.is_empty()) {
            response = self.perform(command).await?;
        }
        Ok(response)
    }
}

/// A runner that has begun the goal's step, and its driver.
pub struct LessonLab<'a, D> {
    pub runner: &'a mut Runner<D>,
    pub driver: &'a D,
}

impl<D: Driver + 'static> Lab for LessonLab<'_, D> {
    fn script(&self) -> (&Script, &str) {
        (self.runner.script(), self.runner.variant())
    }

    async fn perform(&mut self, text: &str) -> Result<Response, String> {
        let (_, report) = command::perform(self.runner, text).await?;
        if report.checks.iter().any(|check| !check.met) {
            return Err(format!("“{text}” timed out"));
        }
        Ok(report.outcome.as_ref().map_or(Response::Missing, Response::from))
    }

    async fn settle(&mut self) -> Result<(), String> {
        let deadline_ms = self.driver.now_ms() + SETTLE_MAX_MS;
        while has_message_in_flight(&self.own_events().await?) {
            if self.driver.now_ms() > deadline_ms {
                return Err("a message between two Durable Objects timed out".to_owned());
            }
            self.runner.idle(POLL_MS).await?;
        }
        Ok(())
    }

    async fn log(&self) -> Result<Vec<TraceEvent>, String> {
        Ok(self.driver.log_after(0).await?)
    }
}

/// A message stays in the outbox of a sender that has crashed, so it doesn't count.
fn has_message_in_flight(events: &[TraceEvent]) -> bool {
    use TraceKind::*;
    let departures = |event: &TraceEvent| match event.kind {
        MessageSent { .. } | MessageReleased { .. } => 1,
        MessageHeld { .. }
        | MessageDropped { .. }
        | MessageFailed { .. }
        | MessageDelivered { .. } => -1,
        _ => 0,
    };
    events.iter().filter(|event| departures(event) > 0).any(|sent| {
        let own = events.iter().filter(|event| event.request == sent.request);
        let is_crash = |it: &TraceEvent| it.node == sent.node && matches!(it.kind, Crashed { .. });
        own.map(departures).sum::<i32>() > 0 && !events.iter().any(is_crash)
    })
}
