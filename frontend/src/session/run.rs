//! Running: the steps of the script, and acts by hand in between.
//!
//! Invariant: one future has the runner, from when there is a lab until there is another one, and
//! does one deed after the other, in the order in which they were asked for. What is done to an
//! object while it is at work reaches the object at once.

use std::pin::pin;

use futures_channel::mpsc::{UnboundedReceiver, UnboundedSender, unbounded};
use futures_util::StreamExt as _;
use futures_util::future::{AbortHandle, Either, abortable, select};
use leptos::prelude::*;
use lessons::driver::Driver as _;
use lessons::runner::{Check, RunError, Runner};
use lessons::script::{Command, ObjectAct, parse_command};
use protocol::control::{Alarm, Clock, Control, ControlReply};
use protocol::ids::{NodeId, OffsetMs};
use protocol::rules::RulesUpdate;
use wasm_bindgen_futures::spawn_local;

use super::steps::Press;
use super::{Heading, LabError, Session, divergence};
use crate::client::live::LabDriver;
use crate::playback::Playback;

/// How long a step's last picture stays when steps follow by themselves, in ms.
const READING_MS: u32 = 1_600;

/// What the runner is asked for.
pub(super) enum Deed {
    /// The step that is open.
    Step,
    /// So many steps one after the other, without a look at each; then perhaps on to the next.
    Steps { n: usize, and_on: bool },
    /// An act by hand.
    Act(Command),
    /// Somebody or something more takes part.
    Declare(NodeId, RulesUpdate),
}

/// Why the run loop returned.
#[derive(PartialEq, Eq)]
pub(super) enum RunEnd {
    /// The command queue was closed.
    Closed,
    /// The deployment reached its daily quota.
    QuotaExceeded,
}

/// What is still to be done.
pub(super) type Deeds = UnboundedReceiver<Deed>;

/// A run in one lab. Without this it ends where it is: nothing that it still waits for matters to
/// the lab that comes after.
pub(super) struct Run {
    deeds: UnboundedSender<Deed>,
    /// How many are not done yet.
    n_asked: usize,
    end: AbortHandle,
}

impl Drop for Run {
    fn drop(&mut self) {
        self.end.abort();
    }
}

impl Session {
    /// Begins a run, which finds itself a lab. What is asked for meanwhile waits for it.
    pub(super) fn begin_run<F: Future<Output = ()> + 'static>(self, run: impl FnOnce(Deeds) -> F) {
        let (deeds, asked) = unbounded();
        let (run, end) = abortable(run(asked));
        self.engine.update_value(|engine| engine.run = Some(Run { deeds, n_asked: 0, end }));
        spawn_local(async move {
            // It has ended, or the page is in another lab.
            let _ = run.await;
        });
    }

    pub(super) fn ask_for(self, deed: Deed) {
        self.engine.update_value(|engine| {
            if let Some(run) = &mut engine.run {
                run.n_asked += 1;
                // Without a lab nobody takes it.
                let _ = run.deeds.unbounded_send(deed);
            }
        });
    }

    /// Executes queued commands in order, and listens for responses in between.
    pub(super) async fn run(self, mut runner: Runner<LabDriver>, mut deeds: Deeds) -> RunEnd {
        while let Some(deed) = next_deed(&mut runner, &mut deeds).await {
            self.keep_place();
            let goes_on = match deed {
                Deed::Step => self.do_step(&mut runner).await,
                Deed::Steps { n, and_on } => self.do_steps(&mut runner, n, and_on).await,
                Deed::Act(command) => self.do_act(&mut runner, command).await,
                Deed::Declare(node, rules) => {
                    self.do_declare(&mut runner, (node, rules)).await;
                    true
                }
            };
            if !goes_on {
                return RunEnd::QuotaExceeded;
            }
            self.engine.update_value(|engine| {
                if let Some(run) = &mut engine.run {
                    run.n_asked -= 1;
                }
            });
        }
        RunEnd::Closed
    }

    /// Runs the step that is open.
    pub(super) fn run_step(self) {
        if !self.stepping.get_untracked() {
            self.stepping.set(true);
            self.follow();
            self.ask_for(Deed::Step);
        }
    }

    async fn do_step(self, runner: &mut Runner<LabDriver>) -> bool {
        // What is played in the page by choice is looked at afterwards, event by event.
        self.fast_forward(self.stays_in_page());
        let done = self.run_checked_step(runner).await;
        self.fast_forward(false);
        if !self.end_step(done).await {
            return false;
        }
        if !untrack(|| self.is_walking()) {
            self.arrived();
        }
        true
    }

    /// Runs so many steps of a fresh lab one after the other, without looking at each.
    pub(super) fn run_up_to(self, n: usize, and_on: bool) {
        if n > 0 {
            self.stepping.set(true);
            self.ask_for(Deed::Steps { n, and_on });
        } else if and_on {
            self.next();
        }
    }

    async fn do_steps(self, runner: &mut Runner<LabDriver>, n: usize, and_on: bool) -> bool {
        let mut done = Ok(());
        self.fast_forward(true);
        for _ in 0..n {
            done = self.run_checked_step(runner).await;
            if done.is_err() {
                break;
            }
        }
        self.fast_forward(false);
        if !self.end_step(done).await {
            return false;
        }
        self.skip();
        if and_on {
            self.next();
        } else if self.stays_in_page() {
            // It was asked for at this point.
            self.stay();
        }
        true
    }

    /// Runs the next step, and reports the first difference from the script.
    async fn run_checked_step(self, runner: &mut Runner<LabDriver>) -> Result<(), RunError> {
        let step = runner.next_step().cloned();
        let question = step.as_ref().and_then(|step| step.prediction(runner.variant()));
        let expected = question.and_then(|question| self.expected_outcome(question));
        let done = runner.run_step().await;
        let mismatch = match &done {
            Ok(Some(report)) => divergence::mismatch(report, &self.cast(), expected.as_deref()),
            // A step that failed before it began is still the next one, and has changed nothing.
            Err(_) if runner.next_step() != step.as_ref() => {
                Some("The step stopped before it finished.".to_owned())
            }
            _ => None,
        };
        if let Some(reason) = mismatch {
            if self.engine.with_value(|engine| engine.answer_key.is_none()) {
                self.lab_error.set(Some(LabError::Unexpected(reason)));
            } else if self.divergence.with_untracked(Option::is_none) {
                self.playing.set(false);
                divergence::record(runner, &reason).await;
            }
        }
        let lacks_store = |check: &Check| !check.met && check.found == "no_store";
        if done?.is_some_and(|report| report.checks().any(lacks_store)) {
            self.lab_error.set(Some(LabError::NoStore));
        }
        Ok(())
    }

    fn fast_forward(self, enabled: bool) {
        if let Some(driver) = self.driver() {
            driver.set_fast_forward(enabled);
        }
    }

    /// Shows what the step led to; false if the daily quota ended the run.
    async fn end_step(self, done: Result<(), RunError>) -> bool {
        self.catch_up().await;
        let n_events = self.playback.with_untracked(Playback::len);
        self.engine.update_value(|engine| engine.told = n_events);
        self.stepping.set(false);
        self.keep_place();
        if done.is_err() && self.driver().is_some_and(|driver| driver.is_over_quota()) {
            return false;
        }
        if let Err(error) = done {
            self.playing.set(false);
            self.lab_error.set(Some(LabError::Failed(error.problem)));
        }
        true
    }

    /// Does something by hand, now or as soon as what is under way has ended.
    pub(crate) fn perform(self, command: Command) {
        if self.take_up(&command) {
            return;
        }
        // What is written down is done in its order.
        let run = |engine: &super::Engine| {
            !engine.keeps_deeds && engine.run.as_ref().is_some_and(|run| run.n_asked > 0)
        };
        let is_busy = self.engine.with_value(run);
        if let (true, Command::Object(object, act)) = (is_busy, &command)
            && let Some(control) = immediate(act)
        {
            let object = object.clone();
            let Some(driver) = self.driver() else { return };
            spawn_local(async move {
                let done = driver.control(&object, &control).await;
                if let Some(reason) = refusal(done.map(Some).map_err(|error| error.0)) {
                    self.lab_error.try_set(Some(LabError::Refused(reason)));
                }
            });
            return;
        }
        self.ask_for(Deed::Act(command));
    }

    /// The same for a line of the script language.
    pub(crate) fn perform_line(self, text: &str) {
        match parse_command(&self.cast(), text) {
            Ok(command) => self.perform(command),
            Err(error) => self.lab_error.set(Some(LabError::Refused(error.problem))),
        }
    }

    async fn do_act(self, runner: &mut Runner<LabDriver>, command: Command) -> bool {
        self.leave_rest();
        self.heading.set(Heading::Newest);
        let waits = matches!(
            command,
            Command::Wait(_) | Command::WaitExpiry(_) | Command::WaitField { .. }
        );
        self.fast_forward(waits && self.stays_in_page());
        let done = runner.perform(command).await;
        self.fast_forward(false);
        self.catch_up().await;
        match refusal(done.map(|report| report.control).map_err(|error| error.problem)) {
            Some(reason) => self.lab_error.set(Some(LabError::Refused(reason))),
            None => self.forget_refusal(),
        }
        self.take_script(runner.script());
        true
    }

    /// Plays on, or stops playing.
    pub(crate) fn toggle_playing(self) {
        let has_steps = untrack(|| self.n_steps()) > 0;
        let playing = has_steps && !self.playing.get_untracked();
        self.playing.set(playing);
        if playing {
            self.play_on();
        } else if untrack(|| self.is_walking()) {
            self.jump(self.cursor.get_untracked());
        }
    }

    /// Called when the cursor has arrived: the next step, if steps follow by themselves.
    pub(super) fn arrived(self) {
        if self.playing.try_get_untracked() == Some(true) && !self.stepping.get_untracked() {
            gloo_timers::callback::Timeout::new(READING_MS, move || self.play_on()).forget();
        }
    }

    fn play_on(self) {
        if self.playing.try_get_untracked() != Some(true) {
            return;
        }
        if self.stepping.get_untracked() || untrack(|| self.is_walking()) {
            return;
        }
        let step = self.step.get_untracked();
        match untrack(|| self.next_press()) {
            // Here somebody has to decide.
            Press::GoOn | Press::Ask | Press::Answer(_) => self.playing.set(false),
            _ if self.cursor.get_untracked() < untrack(|| self.rest_of_step(step)) => {
                self.walk_to(untrack(|| self.end_of_step(step)));
            }
            _ => self.next(),
        }
    }
}

/// What is to be done next. Until that comes, replies are heard when they come: a caller of a
/// transfer may wait for minutes, until somebody has delivered the last vote.
async fn next_deed(runner: &mut Runner<LabDriver>, deeds: &mut Deeds) -> Option<Deed> {
    loop {
        match select(deeds.next(), pin!(runner.listen())).await {
            Either::Left((deed, _)) => return deed,
            Either::Right((Ok(()), _)) => {}
            // Whoever asks for something next is told what is wrong.
            Either::Right((Err(_), _)) => break,
        }
    }
    deeds.next().await
}

/// Why something that was done by hand had no effect, if it had none.
fn refusal(done: Result<Option<ControlReply>, String>) -> Option<String> {
    match done {
        Err(problem) => Some(problem),
        Ok(Some(ControlReply::Refused { reason })) => Some(reason),
        Ok(_) => None,
    }
}

/// What can be done to an object without the runner.
fn immediate(act: &ObjectAct) -> Option<Control> {
    Some(match act {
        ObjectAct::Rules(update) => Control::Rules(update.clone()),
        ObjectAct::Crash(crash) => Control::Crash(crash.clone()),
        ObjectAct::Restart => Control::Restart,
        ObjectAct::Clock(offset_ms) => {
            Control::Clock(Clock { offset_ms: OffsetMs::try_from(*offset_ms).ok()? })
        }
        ObjectAct::Alarm(action) => Control::Alarm(Alarm { action: *action }),
        _ => return None,
    })
}
