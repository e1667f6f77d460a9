//! Runs a client's function as a job. The runner and the search both use it.
//!
//! A job is one call of the function, with the attempts that follow an uncaught error or a crash. This
//! module has no clock and does no I/O, so its caller decides when each client runs.
//! [`Interpreter::next`] says what a client does next, and `advance` takes the result.
//!
//! Invariant: the code after a response runs as soon as that arrives. A client therefore always stands
//! before a request, before a look at its clock or in a sleep, and a pause falls between a check and
//! the request that it guards.

mod arguments;
mod cache;
mod code;
mod database;
mod deadlines;
mod invocation;
mod mishap;
mod requests;
mod responses;
mod rules;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use function::calls::{BEGIN, COMMIT, ROLLBACK};
use function::opaque::{RANDOM_DIGITS, RANDOM_PREFIX};
use function::{
    ExitKind, Host, Input, Passage, Process, Provenance, Reliance, START_MS, Span, Stop, Value,
};
use protocol::hash::fnv1a_32;
use protocol::ids::{Label, Name, ObjectKind};
use protocol::provider::Settlement;
use protocol::trace::{Basis, Dependency, JobState, JobTurn};

use crate::client::Outcome;
use crate::{ClientCommand, Script};
pub use code::{Code, Gap};
pub(crate) use code::{Origin, Role};
pub(crate) use deadlines::{DURATION_MAX_MS, deadlines_ms, next_change_ms};
use invocation::Entry;
pub use invocation::Invocation;
pub use mishap::Mishap;
pub use responses::Response;
pub(crate) use rules::{Values, stored_values};

/// The most looks at the clock that follow one another without a step of their own.
const CLOCK_READS_MAX: usize = 100;

/// One client's view of its job.
#[derive(Clone, Copy, Debug)]
pub struct Interpreter<'a> {
    /// The model that has its function.
    pub code: &'a Code,
    /// The client that runs it.
    pub client: &'a Label,
    declared: &'a function::Client,
}

/// Everything that decides what a client's job does next. The default is its start.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct JobRun {
    stage: Stage,
    /// The call that a step has begun, in place of the declared one.
    entry: Option<Arc<Entry>>,
    /// How many calls the steps have begun.
    n_calls: u32,
    /// Whether its random IDs are [opaque](function::opaque).
    pub(crate) hides_ids: bool,
    /// How often the job has started over.
    pub(crate) n_retries: u32,
    /// The random IDs that this attempt has made.
    n_ids: u32,
    /// When the current `sleep` ends.
    pub(crate) wakes_at_ms: Option<u64>,
    /// The leases that a watchdog renews, each with its TTL in ms.
    pub(crate) watched: Vec<(Name, u64)>,
    /// If set, the next confirmation leaves its payment processing.
    pub(crate) settlement: Option<Settlement>,
    /// That of the next request, if it is a statement.
    pub(crate) plan: sql::Plan,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
enum Stage {
    /// Before an attempt's first step.
    #[default]
    Starting,
    Working(Process),
    Ended,
    /// An assertion with this title has failed.
    Failed(Arc<str>),
}

/// A client's clocks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Clock {
    /// The held time since the run began.
    pub run_ms: u64,
    /// The skew of `Date.now()`.
    pub offset_ms: i64,
}

/// A client's next step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    /// It sends a request.
    Request(Box<ClientCommand>),
    /// Its sleep ends, at this time of the run.
    Waking(u64),
    /// It looks at its clock, or begins an attempt with a sleep.
    Local,
    /// Its job has ended.
    Nothing,
}

/// Where a client stands in its code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// The index of the line that a step such as `A continue to 4` names.
    pub line: usize,
    /// The name of its request, or else `sleep` or `clock`.
    pub call: &'static str,
    /// That call's code.
    pub(crate) span: Span,
}

impl Place {
    /// Its code on one line. The start and the end of a transaction have no code of their own.
    pub(crate) fn text(&self, source: &str) -> String {
        match self.call {
            BEGIN | COMMIT | ROLLBACK => self.call.to_owned(),
            _ => self.span.text(source),
        }
    }
}

/// What a client's code has done between two steps.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Turn {
    /// Whether the job goes on, stops or starts over.
    pub kind: JobTurn,
    /// The condition under which it has stopped the job, or set out to start over.
    pub(crate) condition: Option<Span>,
    /// The `continue` or `throw` by which it gives up on this attempt or iteration.
    pub(crate) exit: Option<Span>,
    /// The code of the error that its request has thrown.
    pub(crate) thrown: Option<Arc<str>>,
    /// The loop whose next iteration it has begun.
    pub(crate) repeated: Option<Span>,
    /// The exits and assertions that it has passed.
    pub(crate) passed: Vec<Span>,
    /// See [`JobState::skips`]. Only a step with a provenance has any.
    pub(crate) skips: Vec<Basis>,
}

/// The host of one stretch of a client's code.
struct Tracer<'a> {
    interpreter: Interpreter<'a>,
    hides_ids: bool,
    n_calls: u32,
    n_retries: u32,
    n_ids: u32,
    turn: Turn,
    provenance: Option<Provenance>,
}

/// A process at its next step.
struct Standing<'a> {
    process: Process,
    stop: Stop,
    tracer: Tracer<'a>,
}

impl Script {
    /// Whether its jobs put it on held time. A coordinator object runs on real time, so beside one, only a
    /// model that needs a clock does.
    pub(crate) fn implies_held_time(&self) -> bool {
        let has_coordinator = self.declarations.of_kind(ObjectKind::Transaction).next().is_some();
        !self.jobs.is_empty()
            || self.models.iter().any(|it| !has_coordinator || it.code.needs_clock())
    }

    /// The interpreter for `client`, if it has a job in `variant`.
    pub fn interpreter(&self, variant: &str, client: &str) -> Option<Interpreter<'_>> {
        self.code(variant)?.interpreters().find(|it| it.client.as_str() == client)
    }

    /// The interpreter of each client that has a job in `variant`, in the order of their declarations.
    pub fn interpreters(&self, variant: &str) -> Vec<Interpreter<'_>> {
        let clients = self.declarations.clients.iter();
        clients.filter_map(|client| self.interpreter(variant, client.as_str())).collect()
    }
}

impl JobRun {
    /// Whether the client has taken a step in this attempt, and the job has not ended.
    pub fn is_working(&self) -> bool {
        self.process().is_some()
    }

    /// Whether the job has ended.
    pub fn has_ended(&self) -> bool {
        matches!(self.stage, Stage::Ended | Stage::Failed(_))
    }

    pub(crate) fn process(&self) -> Option<&Process> {
        if let Stage::Working(process) = &self.stage { Some(process) } else { None }
    }

    /// The title of the assertion that has ended the job.
    pub(crate) fn failed_assertion(&self) -> Option<&str> {
        if let Stage::Failed(title) = &self.stage { Some(title) } else { None }
    }

    fn start_over(&mut self) {
        self.reset(Stage::Starting, self.n_retries + 1);
    }

    /// Forgets all but the call.
    /// Whether a fault has been set for the next request.
    pub(crate) fn is_about_to_send(&self) -> bool {
        self.settlement.is_some() || !self.plan.is_default()
    }

    fn reset(&mut self, stage: Stage, n_retries: u32) {
        let (entry, n_calls, hides_ids) = (self.entry.take(), self.n_calls, self.hides_ids);
        *self = Self { stage, entry, n_calls, hides_ids, n_retries, ..Self::default() };
    }

    /// Takes the process after a renaming of every opaque ID, which frees the names that the job has made.
    pub(crate) fn take_renamed(&mut self, process: Option<Process>) {
        if let Some(process) = process {
            self.stage = Stage::Working(process);
        }
        if self.hides_ids {
            (self.n_retries, self.n_ids) = (0, 0);
        }
    }
}

impl<'a> Interpreter<'a> {
    /// The name of the client's function.
    pub fn name(self) -> &'a str {
        let program = &self.code.model.program;
        let mut names = program.reachable_from(self.declared.function).into_iter();
        names.find_map(|it| Some(program.name_of(it)).filter(|it| !it.is_empty())).unwrap_or("job")
    }

    /// Whether the function runs again after an uncaught error or a crash.
    pub fn retries(self) -> bool {
        self.declared.retries
    }

    /// Whether the two clients differ only in their names.
    pub(crate) fn runs_as(self, other: Self) -> bool {
        let call = |it: Self| (it.declared.function, it.declared.retries);
        call(self) == call(other)
    }

    /// What the client does next. This is the only place that decides it.
    ///
    /// # Errors
    /// Fails if a request's arguments are invalid. The message starts with their line.
    pub fn next(self, run: &JobRun, clock: Clock) -> Result<Next, String> {
        let Some(Standing { process, stop, .. }) = self.standing(run, clock, None)? else {
            return Ok(Next::Nothing);
        };
        Ok(match (stop, run.wakes_at_ms) {
            (Stop::Request(request), _) => {
                let command = requests::command(self, &request, run);
                let problem = |problem| self.code.at(self.span_of(&process), problem);
                Next::Request(Box::new(command.map_err(problem)?))
            }
            (_, Some(at_ms)) => Next::Waking(at_ms),
            _ => Next::Local,
        })
    }

    /// Where the client stands. `None` once its job has ended.
    pub fn place(self, run: &JobRun) -> Option<Place> {
        let Standing { process, stop, .. } = self.standing(run, Clock::default(), None).ok()??;
        let call = match stop {
            Stop::Request(request) => request.call.name,
            Stop::Sleep(_) => "sleep",
            _ => "clock",
        };
        let span = self.span_of(&process);
        Some(Place { line: self.code.step_line(span)?, call, span })
    }

    /// The line and the inputs of the client's next request.
    pub(crate) fn basis(
        self,
        run: &JobRun,
        clock: Clock,
        provenance: &Provenance,
    ) -> Option<Basis> {
        let standing = self.standing(run, clock, Some(provenance.clone())).ok()??;
        let provenance =
            standing.tracer.provenance.filter(|_| matches!(standing.stop, Stop::Request(_)))?;
        let basis =
            self.basis_at(self.span_of(&standing.process), &provenance.inputs(), &provenance)?;
        let caller = standing
            .process
            .call_site(&self.code.model.program)
            .filter(|_| !self.code.is_converted());
        Some(Basis { caller: caller.and_then(|span| self.code.step_line(span)), ..basis })
    }

    fn basis_at(self, span: Span, inputs: &[Reliance], provenance: &Provenance) -> Option<Basis> {
        let dependency = |(Input { response, field }, check): &Reliance| Dependency {
            check: check.and_then(|span| self.code.step_line(span)),
            age: provenance.n_responses() - 1 - response,
            field: field.as_deref().and_then(|it| it.try_into().ok()),
        };
        Some(Basis {
            line: self.code.step_line(span)?,
            caller: None,
            is_loop: false,
            inputs: inputs.iter().map(dependency).collect(),
        })
    }

    /// Where the log's latest move of the client has left it, or else its start. `None` once its job has
    /// ended.
    pub fn logged_place(self, latest: Option<&JobState>) -> Option<(usize, String)> {
        match latest {
            None => self.place(&JobRun::default()).map(|it| (it.line, it.call.to_owned())),
            Some(JobState { line, call: Some(call), .. }) => Some((*line, call.to_string())),
            // An earlier release logged only the line.
            Some(JobState { line, .. }) => {
                let gap = self.gaps().into_iter().find(|gap| gap.line == *line)?;
                Some((gap.line, gap.call.to_string()))
            }
        }
    }

    /// Whether the client stands at the line with this index, or further down in the same function.
    pub fn has_reached(self, run: &JobRun, line: usize) -> bool {
        let standing = self.standing(run, Clock::default(), None).ok().flatten();
        standing.is_none_or(|it| {
            let trace = it.process.trace(&self.code.model.program);
            trace.into_iter().any(|span| self.code.is_at_or_below(span, line))
        })
    }

    /// Takes the result of the [next](Self::next) step, which only a request has, and runs the code
    /// that follows. Returns `None` if the client stays where it is, to send its request again. A
    /// search passes no `provenance`, because it explains nothing.
    ///
    /// # Errors
    /// Fails if that code has a mistake. The message starts with its line.
    pub fn advance(
        self,
        run: &mut JobRun,
        outcome: Option<&Outcome>,
        clock: Clock,
        provenance: &mut Option<Provenance>,
    ) -> Result<Option<Turn>, String> {
        let standing = self.standing(run, clock, provenance.clone())?;
        let Some(Standing { mut process, stop, mut tracer }) = standing else { return Ok(None) };
        let first_id = tracer.n_ids;
        let result = match (stop, outcome) {
            (Stop::Request(request), Some(outcome)) => {
                (run.settlement, run.plan) = Default::default();
                let completion = responses::take(self, run, &request, outcome);
                let problem = |problem| self.code.at(self.span_of(&process), problem);
                let Some(result) = completion.map_err(problem)? else { return Ok(None) };
                database::update_connection(&mut process, &request, outcome);
                Some(result)
            }
            (Stop::Clock, _) => Some(Ok(clock.now())),
            _ => run.wakes_at_ms.take().map(|_| Ok(Value::Undefined)),
        };
        if let Some(result) = result {
            let is_error = result.is_err();
            if let Err(Value::Error(error)) = &result {
                tracer.turn.thrown.clone_from(&error.code);
            }
            process.resume(result);
            tracer
                .provenance
                .iter_mut()
                .for_each(|it| it.respond(&process, &self.code.model.program, is_error));
        }
        let stop = tracer.run(&mut process, clock, Role::Condition)?;
        let Tracer { n_ids, mut turn, provenance: mut traced, .. } = tracer;
        if let Some(traced) = &mut traced {
            let skips = traced.take_skips().into_iter();
            turn.skips.extend(skips.filter_map(|it| {
                Some(Basis { is_loop: it.is_loop, ..self.basis_at(it.span, &it.inputs, traced)? })
            }));
        }
        if turn.repeated.is_some() {
            let has_failed = outcome.is_some_and(|it| Response::from(it) != Response::Accepted);
            let is_start = self.start(run, first_id)?.process == process;
            if has_failed && run.process().map_or(is_start, |before| *before == process) {
                return Ok(None);
            }
            if is_start {
                run.start_over();
                return Ok(Some(Turn { kind: JobTurn::Retries, ..turn }));
            }
        }
        (run.n_ids, *provenance) = (n_ids, traced);
        match stop {
            Stop::Request(_) | Stop::Clock => run.stage = Stage::Working(process),
            Stop::Sleep(ms) => {
                (run.stage, run.wakes_at_ms) = (Stage::Working(process), Some(clock.run_ms + ms));
            }
            Stop::Returned(_) => run.reset(Stage::Ended, 0),
            Stop::AssertionFailed(title) => run.reset(Stage::Failed(title), 0),
            Stop::Threw(_) => {
                self.crash(run);
                turn.kind = if run.has_ended() { JobTurn::Stops } else { JobTurn::Retries };
            }
        }
        Ok(Some(turn))
    }

    /// Gives the client a new job.
    pub(crate) fn begin(self, run: &mut JobRun, invocation: &Invocation) -> Result<(), String> {
        let client = self.client;
        if run.is_working() {
            return Err(format!(
                "{client} is in the middle of its job: add `{client} continue` first"
            ));
        }
        let entry = Some(Arc::new(invocation.resolve(&self.code.model.program)?));
        let begun = JobRun { entry, n_calls: run.n_calls + 1, ..JobRun::default() };
        self.next(&begun, Clock::default())?;
        *run = begun;
        Ok(())
    }

    /// Starts the job over, or ends it, without its `finally` blocks.
    pub(crate) fn crash(self, run: &mut JobRun) {
        match self.declared.retries {
            true => run.start_over(),
            false => run.reset(Stage::Ended, 0),
        }
    }

    /// `None` once the job has ended.
    fn standing(
        self,
        run: &JobRun,
        clock: Clock,
        provenance: Option<Provenance>,
    ) -> Result<Option<Standing<'a>>, String> {
        let Standing { mut process, mut tracer, .. } = match &run.stage {
            Stage::Starting => self.start(run, 0)?,
            Stage::Working(process) => {
                let tracer = self.tracer(run, run.n_ids);
                Standing { process: process.clone(), stop: Stop::Clock, tracer }
            }
            Stage::Ended | Stage::Failed(_) => return Ok(None),
        };
        tracer.provenance = provenance;
        let stop = tracer.run(&mut process, clock, Role::Request)?;
        Ok(Some(Standing { process, stop, tracer }))
    }

    /// An attempt before its first step, whose random IDs are numbered from `first_id`.
    fn start(self, run: &JobRun, first_id: u32) -> Result<Standing<'a>, String> {
        let (program, mut tracer) = (&self.code.model.program, self.tracer(run, first_id));
        let mut process = match &run.entry {
            Some(entry) => Process::start_with(program, entry.function, &entry.arguments),
            None => Process::start(program, self.declared.function),
        };
        let stop = process.run(program, &mut tracer).map_err(|it| self.code.at(it.span, it))?;
        if !matches!(stop, Stop::Request(_) | Stop::Sleep(_) | Stop::Clock) {
            let problem =
                format!("{}'s function ends before its first request: await one", self.client);
            return Err(self.code.at(self.declared.span, problem));
        }
        Ok(Standing { process, stop, tracer })
    }

    fn tracer(self, run: &JobRun, n_ids: u32) -> Tracer<'a> {
        let (condition, exit, thrown, repeated, passed, skips) = Default::default();
        let turn =
            Turn { kind: JobTurn::Continues, condition, exit, thrown, repeated, passed, skips };
        let JobRun { hides_ids, n_calls, n_retries, .. } = *run;
        Tracer { interpreter: self, hides_ids, n_calls, n_retries, n_ids, turn, provenance: None }
    }

    /// The innermost code that the user has written, on the way to a process's next step.
    fn span_of(self, process: &Process) -> Span {
        let trace = process.trace(&self.code.model.program);
        trace.into_iter().rfind(|span| self.code.step_line(*span).is_some()).unwrap_or_default()
    }
}

impl Clock {
    fn now(self) -> Value {
        Value::Number(START_MS + self.run_ms.cast_signed() + self.offset_ms)
    }
}

impl Tracer<'_> {
    /// Runs a process to its next step. A `job` line has no step for the clock, which a condition
    /// reads at once and a request reads when it is sent. So this also passes the clock in that `role`.
    fn run(&mut self, process: &mut Process, clock: Clock, role: Role) -> Result<Stop, String> {
        let Interpreter { code, .. } = self.interpreter;
        for _ in 0..CLOCK_READS_MAX {
            let mut provenance = self.provenance.take();
            let stop = process.run_traced(&code.model.program, self, provenance.as_mut());
            self.provenance = provenance;
            match stop.map_err(|it| code.at(it.span, it))? {
                Stop::Clock if code.role(self.interpreter.span_of(process)) == Some(role) => {
                    process.resume(Ok(clock.now()));
                }
                stop => return Ok(stop),
            }
        }
        let span = self.interpreter.span_of(process);
        Err(code.at(span, function::Error::endless(span)))
    }
}

impl Host for Tracer<'_> {
    /// It is a hash, so that a run can be repeated.
    fn random_id(&mut self) -> Option<Arc<str>> {
        let later = if self.n_ids == 0 { String::new() } else { format!(" {}", self.n_ids) };
        let call = if self.n_calls == 0 { String::new() } else { format!(" in {}", self.n_calls) };
        let text = format!("{} {}{later}{call}", self.n_retries, self.interpreter.client);
        self.n_ids += 1;
        let hash = fnv1a_32(text.into_bytes()) >> 8;
        // A renaming hands out the lowest numbers.
        let (prefix, hash) =
            if self.hides_ids { (RANDOM_PREFIX, hash | 1 << 23) } else { ("r", hash) };
        Some(format!("{prefix}{hash:0RANDOM_DIGITS$x}").into())
    }

    fn observe(&mut self, span: Span, passage: Passage) {
        match passage {
            Passage::Loop => self.turn.repeated = Some(span),
            Passage::Assertion => self.turn.passed.push(span),
            Passage::Exit { exit, is_last } => {
                let condition = exit.condition.filter(|_| self.interpreter.code.is_own_exit(span));
                self.turn.passed.extend(condition.map(|_| span));
                if is_last {
                    (self.turn.kind, self.turn.condition) = (JobTurn::Stops, condition);
                } else if condition.is_some()
                    && matches!(exit.kind, ExitKind::Continue | ExitKind::Throw)
                {
                    (self.turn.exit, self.turn.condition) = (Some(span), condition);
                }
            }
        }
    }
}
