//! Runs the steps of a client's job.

use protocol::ids::Label;
use protocol::trace::{Code, JobTurn};

use super::Runner;
use crate::client::{Client, Outcome};
use crate::driver::Driver;
use crate::job::{Interpreter, Next, Response};
use crate::{JobCommand, Line, compiler};

/// `continue` gives up on a job that starts over this often.
const RETRIES_MAX: usize = 3;
/// It also gives up after this many iterations of the function's loops.
const ITERATIONS_MAX: usize = 20;

impl<D: Driver + 'static> Runner<D> {
    /// Returns the outcome of the last request. A job that has ended does nothing.
    pub(super) async fn run_job(
        &mut self,
        client: &Label,
        command: &JobCommand,
    ) -> Result<Option<Outcome>, String> {
        self.check_job(client)?;
        if let JobCommand::Begin(invocation) = command {
            let now_ms = self.driver.now_ms();
            let (interpreter, own) = self.job_of(client)?;
            return own.begin(interpreter, invocation, now_ms).map(|()| None);
        }
        let (mut last, mut n_retries, mut n_iterations) = (None, 0, 0);
        while n_retries <= RETRIES_MAX && n_iterations <= ITERATIONS_MAX {
            let (now_ms, run_ms) = (self.driver.now_ms(), self.run_ms());
            let (interpreter, own) = self.job_of(client)?;
            let Some(place) = interpreter.place(own.job()) else { break };
            match *command {
                JobCommand::Crash => {
                    own.crash(interpreter, now_ms);
                    self.close_connections(Some(client)).await?;
                }
                JobCommand::SlowPayment(settlement) => own.slow_payment(settlement),
                JobCommand::Plan(change) => own.change_plan(change),
                JobCommand::Continue(Some(line)) if interpreter.has_reached(own.job(), line) => {}
                _ => {
                    let at = interpreter.code.at(place.span, "");
                    let next = own.next_step(interpreter, run_ms)?;
                    own.note_basis(interpreter, run_ms);
                    let outcome = self.take_step(client, next).await;
                    self.client_mut(client)?.drop_basis();
                    let outcome = outcome.map_err(|it| at + &it)?;
                    if *command == JobCommand::CrashAfterNext {
                        return Box::pin(self.run_job(client, &JobCommand::Crash)).await;
                    }
                    let times_ms = (self.driver.now_ms(), self.run_ms());
                    let (interpreter, own) = self.job_of(client)?;
                    let turn = own.end_step(interpreter, outcome.as_ref(), times_ms)?;
                    let is_silent = outcome.as_ref().map(Response::from) == Some(Response::Missing);
                    if is_silent || own.job().failed_assertion().is_some() {
                        self.close_connections(Some(client)).await?;
                    }
                    // After a lost response, a resend is a new step. After two, the object may be down.
                    let is_lock = matches!(place.call, "acquire" | "lock")
                        || outcome.as_ref().is_some_and(|it| it.code() == Code::Waiting);
                    let is_waiting = turn.is_none() && (is_lock || last == outcome);
                    last = outcome;
                    n_retries += turn.iter().filter(|it| it.kind == JobTurn::Retries).count();
                    n_iterations += turn.iter().filter(|it| it.repeated.is_some()).count();
                    if *command != JobCommand::Next && !is_waiting {
                        continue;
                    }
                }
            }
            break;
        }
        Ok(last)
    }

    async fn take_step(&mut self, client: &Label, next: Next) -> Result<Option<Outcome>, String> {
        match next {
            Next::Request(request) => {
                return self.run_client_command(client, &request, false).await;
            }
            Next::Waking(at_ms) => self.wait(at_ms.saturating_sub(self.run_ms())).await?,
            Next::Local | Next::Nothing => {}
        }
        Ok(None)
    }

    /// The setup, with the rules and the first values that the model's objects need.
    pub(super) fn setup_lines(&self) -> Result<Vec<Line>, String> {
        match self.script.code(&self.variant) {
            None if self.script.has_jobs(&self.variant) => Err(compiler::MISSING.to_owned()),
            Some(code) if let Some(problem) = code.problem_at_start() => Err(problem),
            _ => self.script.setup_with_default_rules(&self.variant),
        }
    }

    pub(super) fn check_job(&mut self, client: &Label) -> Result<(), String> {
        match self.job_of(client)?.1.paused_since_ms() {
            Some(_) => Err(format!("{client} is paused: resume it first")),
            None => Ok(()),
        }
    }

    fn job_of(&mut self, client: &Label) -> Result<(Interpreter<'_>, &mut Client), String> {
        let interpreter = self.script.interpreter(&self.variant, client.as_str());
        let problem = || format!("{client} has no job: give it a function in the model");
        interpreter.zip(self.clients.get_mut(client)).ok_or_else(problem)
    }

    /// The time by which a job sleeps and reads its clock.
    fn run_ms(&self) -> u64 {
        self.held.as_ref().map_or(0, |held| held.now_ms - held.start_ms)
    }
}
