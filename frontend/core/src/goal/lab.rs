//! The lab as a game sees it. Objects have the names that the lessons' scripts give them.

use lessons::driver::Driver;
use lessons::runner::Runner;
use lessons::script::parse_command;
use protocol::ids::NodeId;
use protocol::trace::TraceEvent;

use crate::program::{Call, Program, Response, TTL_MS, Target};

/// A call of `program` on the ledger's balance.
pub(super) fn call(program: Program, client: &str, amount: i64) -> Call {
    let node = |id: &str| NodeId::try_from(id.to_owned()).expect("a valid ID");
    let target = Target::new(node("resource/ledger"), "balance");
    Call::new(program, target.with_lock(node("lease/job-lock"), TTL_MS), client, amount, "refund-7")
}

/// A runner that has begun the goal's step, and its driver.
pub struct Lab<'a, D> {
    pub runner: &'a mut Runner<D>,
    pub driver: &'a D,
}

impl<D: Driver + 'static> Lab<'_, D> {
    /// Runs each line of `commands`. Returns the response to the last, if that is a request.
    pub(super) async fn run(&mut self, commands: &str) -> Result<Response, String> {
        let mut response = Response::Missing;
        for text in commands.lines().map(str::trim).filter(|line| !line.is_empty()) {
            let command =
                parse_command(&self.runner.script().cast, text).map_err(|it| it.problem)?;
            let report = self.runner.perform(command).await.map_err(|it| it.problem)?;
            report.accepted().map_err(|it| it.problem)?;
            if report.checks.iter().any(|check| !check.met) {
                return Err(format!("“{text}” timed out"));
            }
            response = report.outcome.as_ref().map_or(Response::Missing, Response::from);
        }
        Ok(response)
    }

    pub(super) async fn run_line(&mut self, call: &mut Call) -> Result<Response, String> {
        let response = self.run(&call.request().unwrap_or_default()).await?;
        call.receive(response);
        Ok(response)
    }

    /// The events of the goal's step.
    pub(super) async fn own_events(&self) -> Result<Vec<TraceEvent>, String> {
        let mut log = self.log().await?;
        Ok(log.split_off(log.iter().rposition(|event| event.kind.step().is_some()).unwrap_or(0)))
    }

    pub(super) async fn log(&self) -> Result<Vec<TraceEvent>, String> {
        Ok(self.driver.log_after(0).await?)
    }
}
