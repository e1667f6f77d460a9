//! Runs the machine's jobs: loading a lab, and then its steps and actions.
//!
//! Invariant: one future owns the runner for the lifetime of a lab. Leaving the lab aborts that
//! future, so a late response cannot affect the next lab.

use std::pin::pin;
use std::rc::Rc;

use frontend_core::goal::Choice;
use frontend_core::recovery::Failure;
use frontend_core::session::machine::{Input, Intent, Load, Problem, Role, Runtime};
use frontend_core::session::record::{Record, Run};
use frontend_core::session::{divergence, saved};
use futures_channel::mpsc::{UnboundedReceiver, UnboundedSender, unbounded};
use futures_util::StreamExt as _;
use futures_util::future::{AbortHandle, Either, LocalBoxFuture, abortable, select};
use leptos::prelude::*;
use protocol::trace::{Code, TraceEvent};
use script::driver::Driver as _;
use script::runner::{CommandReport, RunError, Runner, StepReport};
use wasm_bindgen_futures::spawn_local;

use super::goal::Playing;
use super::{LabError, Mode, Session};
use crate::client::lab_view::open::{SIMULATOR_FAILED, simulated_lab};
use crate::client::live::LabDriver;
use crate::client::retry::Retry;
use crate::client::socket::ConnectionState;

/// A real lease lasts an hour at most, so after a longer break a counterexample needs a new lab.
const LAB_AGE_MAX_MS: u64 = 50 * 60_000;

pub(super) type LabRunner = Runner<LabDriver>;

/// What a manual action does. It runs again if its lab is replaced before it has finished.
pub(super) type Work = Rc<dyn Fn(&mut LabRunner) -> LocalBoxFuture<'_, Result<(), RunError>>>;

pub(super) enum Job {
    Step,
    Action(usize),
    Move { choice: Choice, is_first: bool },
}

/// A handle to one lab's future. Dropping it aborts the future.
pub(super) struct JobLoop {
    jobs: UnboundedSender<Job>,
    end: AbortHandle,
}

impl Drop for JobLoop {
    fn drop(&mut self) {
        self.end.abort();
    }
}

impl Session {
    pub(super) fn start_loading(self, load: Load) {
        self.mode.set(Mode::Starting);
        let (jobs, queue) = unbounded();
        let (lab, end) = abortable(async move {
            if let Err(failure) = self.run_lab(load, queue).await {
                self.dispatch(Input::Failed(failure));
            }
        });
        self.shell.write_value().job_loop = Some(JobLoop { jobs, end });
        // An error only means that the future was aborted.
        spawn_local(async move { _ = lab.await });
    }

    pub(super) fn enqueue(self, job: Job) {
        if self.connection.get() == ConnectionState::Stopped {
            self.retry_now();
        }
        if let Some(job_loop) = &self.shell.read_value().job_loop {
            // The machine starts jobs only in a lab whose future is running.
            _ = job_loop.jobs.unbounded_send(job);
        }
    }

    /// Returns when the lab fails, even in the middle of a job.
    async fn run_lab(self, load: Load, jobs: UnboundedReceiver<Job>) -> Result<(), Failure> {
        let (driver, mode) = self.create_driver(&load).await?;
        if let Load::Connect(_) = load {
            if let Some(record) = self.migrate_room(&driver.log().after(0)) {
                self.open(record, Runtime::Live, Intent::Look);
                return Ok(());
            }
            // A stored lab whose setup never named its variant cannot be continued.
            if driver.log().last_seq() <= 1 {
                return Err(Failure::Unusable("The lab was never set up.".to_owned()));
            }
        }
        let work = async {
            let (runner, game) = self.fill_lab(&load, &driver, mode).await?;
            self.run_jobs(runner, game, &driver, jobs).await
        };
        driver.until_failure(work).await
    }

    async fn create_driver(self, load: &Load) -> Result<(Rc<LabDriver>, Mode), Failure> {
        let preset = self.playback.read_untracked().preset();
        let simulate = async |mode| Some((Rc::new(simulated_lab(preset).await?), mode));
        let created = match load {
            Load::Connect(lab) => {
                let (driver, _) =
                    Retry::brief().run(async || LabDriver::connect(lab).await).await?;
                Some((Rc::new(driver), Mode::Live(lab.clone())))
            }
            Load::Preview { .. } => simulate(Mode::Preview).await,
            _ if self.runtime() == Runtime::Simulator => simulate(Mode::Simulated).await,
            Load::Build { .. } => self.create_lab(self.generation()).await,
        };
        created.ok_or_else(|| Failure::Unavailable(SIMULATOR_FAILED.to_owned()))
    }

    /// Brings a new driver to the state that `load` asks for, and shows its log.
    async fn fill_lab(
        self,
        load: &Load,
        driver: &Rc<LabDriver>,
        mode: Mode,
    ) -> Result<(LabRunner, Playing), Failure> {
        let (script, variant) = ((*self.script()).clone(), self.variant.get_untracked());
        let (mut runner, n_steps, is_hidden) = match *load {
            Load::Connect(_) => {
                (Runner::restore(script, Rc::clone(driver), &driver.log().after(0)), 0, true)
            }
            Load::Preview { n_steps } => {
                (Runner::new(script, &variant, Rc::clone(driver)), n_steps, true)
            }
            Load::Build { n_steps, is_hidden } => {
                (Runner::new(script, &variant, Rc::clone(driver)), n_steps, is_hidden)
            }
        };
        if runner.has_lost_job() {
            return Err(Failure::Unusable("The lab's log doesn't match its model.".to_owned()));
        }
        if let Some(start_recording) = self.shell.read_value().start_recording {
            start_recording(&mut runner);
        }
        let mut connection = Some(self.connect(Rc::clone(driver)));
        let mut show = || {
            let Some(connection) = connection.take() else { return };
            self.replace_log(self.empty_log());
            self.show(connection, mode.clone());
        };
        if !is_hidden {
            show();
        }
        driver.set_fast_forward(true);
        let set_up = driver.until_stopped(runner.ensure_set_up()).await;
        let mut result = set_up.map_err(|error| self.problem(0, error));
        for step in 1..=n_steps {
            if result.is_ok() {
                result =
                    self.run_step(&mut runner, driver).await.map_err(|it| self.problem(step, it));
            }
        }
        let (mut game, moves) = (None, self.machine.read_untracked().moves().0.to_vec());
        for choice in &moves {
            if result.is_ok() {
                let made = self.make_move(&mut game, choice, &mut runner, driver).await;
                result = made.map(drop).map_err(|message| Problem { step: n_steps + 1, message });
            }
        }
        end_job(driver).await?;
        show();
        self.show_board(&game);
        let is_still =
            n_steps > 0 && (mode == Mode::Preview || self.runtime() == Runtime::Simulator);
        self.shell.write_value().frozen_mode = mode.is_simulated().then_some(mode);
        self.finish_job(driver, result.err());
        if is_still && untrack(|| !self.is_busy() && !self.is_replay()) {
            // The simulator's timers keep running, but the user asked for this exact position.
            self.stop_following();
        }
        Ok((runner, game))
    }

    /// A room saves no digest of its script, so only its log can show that the script has changed.
    /// Returns the room's position in today's script, if it has.
    fn migrate_room(self, log: &[TraceEvent]) -> Option<Record> {
        let machine = self.machine.read_untracked();
        let (plan, variant) = (&machine.plan, machine.variant());
        let step = saved::upgrade::migrated_step(log, plan, variant, machine.step());
        let step = step.filter(|_| machine.role == Role::Presenter)?;
        Some(Record::new(variant, step, Run::default()))
    }

    /// Runs jobs as they come, and listens for responses in between.
    async fn run_jobs(
        self,
        mut runner: LabRunner,
        mut game: Playing,
        driver: &LabDriver,
        mut jobs: UnboundedReceiver<Job>,
    ) -> Result<(), Failure> {
        while let Some(job) = next_job(&mut runner, &mut jobs).await {
            match job {
                Job::Step | Job::Move { .. } if self.is_too_old(driver) => {
                    return Err(Failure::Unusable("The lab's leases are about to expire.".into()));
                }
                Job::Step => {
                    let step = self.n_run.get_untracked() + 1;
                    self.pace.set(1.0);
                    // If the simulator was chosen, run at full speed and play the events afterward.
                    driver.set_fast_forward(self.runtime() == Runtime::Simulator);
                    let result = self.run_step(&mut runner, driver).await;
                    end_job(driver).await?;
                    self.shell.write_value().last_step_end = self.playback.read_untracked().len();
                    self.finish_job(driver, result.err().map(|error| self.problem(step, error)));
                }
                Job::Move { choice, is_first } => {
                    game.take_if(|_| is_first);
                    let result = self.make_move(&mut game, &choice, &mut runner, driver).await;
                    end_job(driver).await?;
                    if let Ok(was_possible) = result {
                        self.dispatch(Input::Played(
                            self.show_board(&game).filter(|_| was_possible),
                        ));
                    }
                    let step = self.step.get_untracked();
                    self.finish_job(driver, result.err().map(|message| Problem { step, message }));
                }
                Job::Action(id) => {
                    let work = Rc::clone(&self.shell.read_value().actions[id]);
                    let result = driver.until_stopped(work(&mut runner)).await;
                    end_job(driver).await?;
                    if self.is_recording() && *runner.script() != *self.script() {
                        self.shell.write_value().last_step_end =
                            self.playback.read_untracked().len();
                        self.dispatch(Input::Recorded(runner.script().clone()));
                    }
                    self.finish_job(driver, None);
                    match result {
                        Ok(()) => self.clear_rejection(),
                        Err(error) => self.lab_error.set(Some(LabError::Rejected(error.problem))),
                    }
                }
            }
        }
        Ok(())
    }

    fn is_too_old(self, driver: &LabDriver) -> bool {
        let age_ms = driver.now_ms().saturating_sub(self.playback.read_untracked().start_ms());
        let is_lesson = self.machine.read_untracked().plan.lesson.is_some();
        is_lesson && !self.script().holds_time && driver.lab().is_some() && age_ms > LAB_AGE_MAX_MS
    }

    fn finish_job(self, driver: &LabDriver, problem: Option<Problem>) {
        self.dispatch(Input::Finished { lab: driver.lab().map(str::to_owned), problem });
    }

    /// Runs the next step, and reports the first difference from the script.
    async fn run_step(self, runner: &mut LabRunner, driver: &LabDriver) -> Result<(), RunError> {
        let step = runner.next_step().cloned();
        let question = step.as_ref().and_then(|step| step.prediction(runner.variant()));
        let expected = question.and_then(|question| self.expected_outcome(question));
        let result = driver.until_stopped(runner.run_step()).await;
        let mismatch = match &result {
            Ok(Some(report)) => step.as_ref().and_then(|step| {
                divergence::mismatch(
                    step,
                    report,
                    &runner.script().declarations,
                    expected.as_deref(),
                )
            }),
            // A step that failed before it began is still the next one, and has changed nothing.
            Err(_) if runner.next_step() != step.as_ref() && driver.failure().is_none() => {
                Some("The step stopped before it finished.".to_owned())
            }
            _ => None,
        };
        if let Some(reason) = mismatch {
            if self.machine.read_untracked().plan.lesson.is_none() {
                let mut checks = result.iter().flatten().flat_map(StepReport::checks);
                let failed = checks.find(|check| !check.met).map(|check| check.line);
                let line = failed.or(result.as_ref().err().map(|error| error.line));
                self.lab_error
                    .set(Some(LabError::Unexpected(self.at_line(line.unwrap_or(0), reason))));
            } else if driver.log().after(0).iter().all(|event| divergence::reason(event).is_none())
            {
                divergence::record(runner, &reason).await;
            }
        }
        let lacks_store = |command: &CommandReport| {
            command.checks.iter().any(|check| !check.met)
                && command.outcome.as_ref().is_some_and(|it| it.code() == Code::NoStore)
        };
        if result?.is_some_and(|report| report.commands.iter().any(lacks_store)) {
            self.lab_error.set(Some(LabError::NoStore));
        }
        Ok(())
    }

    fn problem(self, step: usize, error: RunError) -> Problem {
        Problem { step, message: self.at_line(error.line, error.problem) }
    }

    /// Names the line of a user's own script. A lesson's script is not on screen, and a recorded
    /// command has the line 0.
    fn at_line(self, line: usize, message: String) -> String {
        let is_own = self.machine.read_untracked().plan.lesson.is_none();
        if is_own && line > 0 { format!("Line {line}: {message}") } else { message }
    }
}

/// Waits for the events of the job's requests.
async fn end_job(driver: &LabDriver) -> Result<(), Failure> {
    driver.set_fast_forward(false);
    if driver.failure().is_none() {
        // Any error that matters is the driver's failure.
        _ = driver.catch_up().await;
    }
    driver.failure().map_or(Ok(()), |error| Err(error.into()))
}

/// Waits for the next job, and handles responses in the meantime. A transfer's client may wait for
/// minutes, until the learner delivers the last vote.
async fn next_job(runner: &mut LabRunner, jobs: &mut UnboundedReceiver<Job>) -> Option<Job> {
    loop {
        match select(jobs.next(), pin!(runner.listen())).await {
            Either::Left((job, _)) => return job,
            Either::Right((Ok(()), _)) => {}
            // Stop listening. The next job will report the error.
            Either::Right((Err(_), _)) => break,
        }
    }
    jobs.next().await
}
