//! A client's place in its job.
//!
//! The log has what each step took in, and not the function's state. So a reload replays the function,
//! and its compiled form is no stored format.
//!
//! Invariant: an attempt knows nothing that an earlier one has learned.

use function::{Provenance, SiteKind};
use protocol::ids::{FencingToken, Label, Name};
use protocol::object::Reply;
use protocol::provider::Settlement;
use protocol::trace::{Iteration, JobInput, JobState, JobTurn, TraceKind};

use super::{Client, Outcome, Reads};
use crate::ClientCommand;
use crate::PlanChange;
use crate::job::{Clock, Interpreter, Invocation, JobRun, Next, Turn};

/// Everything that decides what a client's job and its watchdogs do next.
#[derive(PartialEq, Eq, Hash)]
pub(crate) struct JobMemory {
    run: JobRun,
    /// Each watchdog's token, and when it next renews its lease.
    renewals: Vec<(Option<FencingToken>, Option<u64>)>,
}

impl Client {
    /// The client's place in its job.
    pub fn job(&self) -> &JobRun {
        &self.job
    }

    pub(crate) fn job_mut(&mut self) -> &mut JobRun {
        &mut self.job
    }

    /// A client that knows what this one does, under another name.
    pub(crate) fn under_name(&self, name: &Label) -> Self {
        Self { name: name.clone(), ..self.clone() }
    }

    pub(crate) fn job_memory(&self) -> JobMemory {
        let renewal = |(lease, _): &(Name, u64)| {
            (self.token(lease), self.job_renewal(lease).map(|(at_ms, _)| at_ms))
        };
        JobMemory {
            run: self.job.clone(),
            renewals: self.job.watched.iter().map(renewal).collect(),
        }
    }

    /// The held time at which the job's watchdog next renews a lease, and the TTL that it asks for.
    pub(crate) fn job_renewal(&self, lease: &Name) -> Option<(u64, u64)> {
        let (_, ttl_ms) = *self.job.watched.iter().find(|(own, _)| own == lease)?;
        let now_ms = self.held_ms?;
        Some((now_ms + self.renews_in_ms(now_ms, (lease, ttl_ms), true)?, ttl_ms))
    }

    /// What the job does next, at this time of the run.
    pub(crate) fn next_step(
        &self,
        interpreter: Interpreter<'_>,
        run_ms: u64,
    ) -> Result<Next, String> {
        interpreter.next(&self.job, Clock { run_ms, offset_ms: self.clock_offset_ms })
    }

    /// Logs the next request as the job's, with the responses that it depends on.
    pub(crate) fn note_basis(&mut self, interpreter: Interpreter<'_>, run_ms: u64) {
        let clock = Clock { run_ms, offset_ms: self.clock_offset_ms };
        let provenance = self.provenance.as_ref();
        self.basis =
            provenance.and_then(|it| interpreter.basis(&self.job, clock, it)).map(Box::new);
    }

    /// Undoes [`Self::note_basis`], if the request was never sent.
    pub(crate) fn drop_basis(&mut self) {
        self.basis = None;
    }

    /// Stops following what the job's requests depend on.
    pub(crate) fn stop_tracing(&mut self) {
        self.provenance = None;
    }

    /// Makes the job's next request leave its payment processing, if that is a confirmation.
    pub(crate) fn slow_payment(&mut self, settlement: Settlement) {
        self.job.settlement = Some(settlement);
    }

    /// Changes the plan of the job's next request, if that is a statement.
    pub(crate) fn change_plan(&mut self, change: PlanChange) {
        match change {
            PlanChange::Reorder(n_rows) => self.job.plan.rotation = n_rows,
            PlanChange::Stall(n_rows) => self.job.plan.stall = Some(n_rows),
        }
    }

    /// Takes the outcome of the job's next step, which only a request has. Returns `None` if the client
    /// stays where it is.
    pub(crate) fn end_step(
        &mut self,
        interpreter: Interpreter<'_>,
        outcome: Option<&Outcome>,
        (now_ms, run_ms): (u64, u64),
    ) -> Result<Option<Turn>, String> {
        let Some((turn, iteration)) = self.advance(interpreter, outcome, run_ms)? else {
            return Ok(None);
        };
        let response = match outcome {
            Some(Outcome::Reply(reply)) => serde_json::to_string(reply).ok(),
            _ => None,
        };
        let code = interpreter.code;
        let passed = code.sites().filter(|site| turn.passed.contains(&site.span));
        let held = passed.filter_map(|site| match &site.kind {
            SiteKind::Assertion(title) => Some((title.to_string(), true)),
            _ => None,
        });
        let failed = self.job.failed_assertion().map(|title| (title.to_owned(), false));
        let state = JobState {
            input: Some(JobInput { run_ms, response }),
            thrown: turn.thrown.as_deref().map(str::to_owned),
            iteration,
            assertions: held.chain(failed).collect(),
            skips: turn.skips.clone(),
            ..self.job_state(interpreter)
        };
        let (condition, state) = (turn.condition.map(|it| it.text(&code.source)), Box::new(state));
        self.log_event(now_ms, None, TraceKind::JobMoved { turn: turn.kind, condition, state });
        Ok(Some(turn))
    }

    pub(crate) fn begin(
        &mut self,
        interpreter: Interpreter<'_>,
        invocation: &Invocation,
        now_ms: u64,
    ) -> Result<(), String> {
        self.replace_job(interpreter, invocation)?;
        let invocation = Some(invocation.to_string());
        let state = Box::new(JobState { invocation, ..self.job_state(interpreter) });
        self.log_event(
            now_ms,
            None,
            TraceKind::JobMoved { turn: JobTurn::Begins, condition: None, state },
        );
        Ok(())
    }

    pub(crate) fn crash(&mut self, interpreter: Interpreter<'_>, now_ms: u64) {
        self.lose_memory(interpreter);
        let (turn, state) = (JobTurn::Crashes, Box::new(self.job_state(interpreter)));
        self.log_event(now_ms, None, TraceKind::JobMoved { turn, condition: None, state });
    }

    /// Resets the count of retries, unless a request depends on it. Attempts that are alike then have
    /// the same [memory](Self::job_memory).
    pub(crate) fn forget_retries(&mut self, interpreter: Interpreter<'_>) {
        self.iterations.clear();
        if !interpreter.code.model.program.makes_random_ids() {
            self.job.n_retries = 0;
        }
    }

    /// Takes a logged step again. `None` if that fails, or leads to another place.
    pub(super) fn replay_move(
        &mut self,
        interpreter: Interpreter<'_>,
        turn: JobTurn,
        state: &JobState,
    ) -> Option<()> {
        if turn == JobTurn::Crashes {
            self.lose_memory(interpreter);
            return Some(());
        } else if let Some(text) = &state.invocation {
            return self.replace_job(interpreter, &Invocation::parse(text).ok()?).ok();
        }
        let JobInput { run_ms, response } = state.input.as_ref()?;
        let outcome = match (self.next_step(interpreter, *run_ms).ok()?, response) {
            (Next::Request(command), Some(text)) => {
                let (ClientCommand::Send { object, .. } | ClientCommand::Claim { object, .. }) =
                    *command
                else {
                    return None;
                };
                Some(Outcome::Reply(Reply::read(object.object_kind()?, text).ok()?))
            }
            (Next::Request(_), None) => Some(Outcome::Silence),
            _ => None,
        };
        self.advance(interpreter, outcome.as_ref(), *run_ms).ok()??;
        (self.job_state(interpreter).line == state.line).then_some(())
    }

    fn advance(
        &mut self,
        interpreter: Interpreter<'_>,
        outcome: Option<&Outcome>,
        run_ms: u64,
    ) -> Result<Option<(Turn, Option<Iteration>)>, String> {
        let (mut run, clock) =
            (self.job.clone(), Clock { run_ms, offset_ms: self.clock_offset_ms });
        let turn = interpreter.advance(&mut run, outcome, clock, &mut self.provenance)?;
        self.job = run;
        let Some(turn) = turn else { return Ok(None) };
        let iteration = turn.repeated.map(|_| match self.job.process() {
            Some(process) if !self.iterations.contains(process) => {
                self.iterations.push(process.clone());
                Iteration::Advances
            }
            None if self.job.has_ended() => Iteration::Advances,
            _ => Iteration::Repeats,
        });
        if turn.kind == JobTurn::Retries {
            self.forget_attempt();
        }
        Ok(Some((turn, iteration)))
    }

    fn replace_job(
        &mut self,
        interpreter: Interpreter<'_>,
        invocation: &Invocation,
    ) -> Result<(), String> {
        interpreter.begin(&mut self.job, invocation)?;
        self.forget_attempt();
        Ok(())
    }

    fn lose_memory(&mut self, interpreter: Interpreter<'_>) {
        interpreter.crash(&mut self.job);
        self.forget_attempt();
        self.beliefs.clear();
    }

    fn forget_attempt(&mut self) {
        self.tokens.clear();
        self.reads = Reads::default();
        self.provenance = self.provenance.as_ref().map(|_| Provenance::default());
        self.iterations.clear();
    }

    fn job_state(&self, interpreter: Interpreter<'_>) -> JobState {
        let place = interpreter.place(&self.job);
        JobState {
            line: place.as_ref().map_or(interpreter.code.source.lines().count(), |it| it.line),
            call: place.and_then(|it| it.call.try_into().ok()),
            n_retries: self.job.n_retries,
            wakes_at_ms: self.job.wakes_at_ms,
            ..JobState::default()
        }
    }
}
