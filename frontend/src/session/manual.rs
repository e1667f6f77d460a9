//! The learner's own actions: single commands, and experiments from the list of faults.
//!
//! Invariant: an action joins the queue when it is pressed, and loads its code when its turn comes. A
//! slow download therefore cannot reorder two presses.

use std::rc::Rc;
use std::sync::Arc;

use frontend_core::faults::{self, Experiment, Lab};
use frontend_core::session::machine::{Action, Input, Phase, Press, Runtime};
use frontend_core::wording::literal;
use futures_util::future::LocalBoxFuture;
use leptos::prelude::*;
use lessons::lesson::Lesson;
use protocol::control::{Alarm, Clock, Control, ControlReply};
use protocol::ids::{Label, NodeId, OffsetMs};
use protocol::rules::RulesUpdate;
use script::driver::Driver as _;
use script::runner::RunError;
use script::runner::delivery::{held_messages, target_of};
use script::runner::experiment;
use script::{Command, ObjectCommand, parse_command};
use wasm_bindgen_futures::spawn_local;

use super::jobs::{LabRunner, Work};
use super::{LabError, Session};
use crate::chunks::load;

/// An experiment plays this fast, so that its result appears within a few seconds.
const EXPERIMENT_PACE: f64 = 0.1;
const LOAD_FAILED: &str = "Part of this page failed to load. Check your connection and try again.";

/// The node whose card has the pressed button, and the lesson.
type Card = (NodeId, Arc<Lesson>);
type Running<'a> = LocalBoxFuture<'a, Result<(), RunError>>;

impl Session {
    /// Whether an action still waits for the job during which it was pressed.
    pub(crate) fn has_queued_action(self) -> bool {
        self.deferred.get().is_some_and(|id| self.machine.read().is_queued(id))
    }

    /// Whether an experiment would wait for one of an author's steps, and for nothing else.
    pub(crate) fn can_queue_experiment(self) -> bool {
        self.is_recording()
            && matches!(self.machine.read().phase, Phase::Stepping(_))
            && !self.is_acting()
    }

    /// Calls `plan` with the lab's latest state.
    pub(crate) fn plan<T>(self, lesson: &Lesson, plan: impl FnOnce(&Lab<'_>) -> T) -> T {
        let (script, variant) = (self.script(), self.variant.get());
        let (log, step) = (self.playback.read(), self.step_id(self.latest_page()));
        plan(&Lab::new(&log, &script, &variant, lesson, step.as_deref(), self.now_ms()))
    }

    /// Runs the experiment that `plan` returns when its turn comes, which may be in a new lab.
    pub(crate) fn run_experiment(self, plan: impl Fn() -> Result<Experiment, String> + 'static) {
        self.act(true, async move |runner| {
            self.play_experiment(runner, untrack(&plan).map_err(rejection)?).await
        });
    }

    async fn play_experiment(
        self,
        runner: &mut LabRunner,
        experiment: Experiment,
    ) -> Result<(), RunError> {
        self.skip();
        self.pace.set(EXPERIMENT_PACE);
        experiment.run(runner).await
    }

    /// Runs a client up to the line with this index, and pauses it until its locks have expired.
    pub(crate) fn pause_before(self, client: Label, line: usize, lesson: Arc<Lesson>) {
        self.run_experiment(move || {
            let pause = self.plan(&lesson, |lab| faults::pause_before(lab, &client, line));
            pause.ok_or_else(|| format!("{client} no longer has a job."))
        });
    }

    /// Runs the button on a node's card. Where the lab has more to do than that `command`, such as a
    /// resumed client's write, it runs as an experiment.
    pub(crate) fn run_card(self, node: NodeId, command: String, lesson: Arc<Lesson>) {
        match parse_command(&self.declarations(), &command) {
            Ok(command) if !untrack(|| self.is_acting()) => {
                self.queue_command(command, Some((node, lesson)))
            }
            _ => self.run_command(&command),
        }
    }

    /// Adds a client or object to an author's script.
    pub(crate) fn declare(self, node: NodeId, rules: RulesUpdate) {
        self.act(false, async move |runner| {
            runner.declare(node.clone(), rules.clone()).await.map_err(rejection)?;
            self.playback.update(|log| log.declare(&node));
            Ok(())
        });
    }

    /// Parses a line of the script language and passes it to [`Self::perform`].
    pub(crate) fn run_command(self, text: &str) {
        match parse_command(&self.declarations(), text) {
            Ok(command) => self.perform(command),
            Err(error) => self.lab_error.set(Some(LabError::Rejected(literal(&error.problem)))),
        }
    }

    /// Executes a manual command, either immediately or after the queued jobs.
    pub(crate) fn perform(self, command: Command) {
        if self.run_step_if_matching(&command) {
            return;
        }
        self.perform_unscripted(command);
    }

    /// Runs the next step if `command` matches its initial delivery. Returns whether it does.
    fn run_step_if_matching(self, command: &Command) -> bool {
        let step = match untrack(|| self.next_press()) {
            Press::Run => self.step.get_untracked(),
            Press::Open(step) => step,
            _ => return false,
        };
        let held = held_messages(self.playback.read_untracked().events());
        let is_match = self.machine.with_untracked(|machine| {
            let first = machine.plan.initial_delivery(machine.variant(), step);
            let target = first.and_then(|first| target_of(&held, first));
            target.is_some() && target == target_of(&held, command)
        });
        if is_match {
            self.dispatch(Input::RunStep(step));
        }
        is_match
    }

    fn perform_unscripted(self, command: Command) {
        // A manual request may be waiting for this control. A scripted step is never disturbed, and
        // a recording needs its commands in order.
        let may_overtake =
            !self.is_recording() && self.machine.read_untracked().phase == Phase::Acting;
        if let (true, Command::Object(object, action)) = (may_overtake, &command)
            && let Some(control) = immediate_control(action)
        {
            return self.send_control(object.clone(), control);
        }
        self.queue_command(command, None);
    }

    fn queue_command(self, command: Command, card: Option<Card>) {
        self.act(true, async move |runner| {
            let execute = load!(panels, Session::execute => fn(Session, &mut LabRunner, Command, Option<Card>) -> Running<'_>);
            let execute = execute.await.map_err(|_| rejection(LOAD_FAILED.to_owned()))?;
            execute(self, runner, command.clone(), card.clone()).await
        });
    }

    fn execute(self, runner: &mut LabRunner, command: Command, card: Option<Card>) -> Running<'_> {
        let plan = |(node, lesson): Card| {
            untrack(|| self.plan(&lesson, |lab| faults::on_card(lab, &node)))
        };
        if let Some(experiment) = card.and_then(plan) {
            return Box::pin(self.play_experiment(runner, experiment));
        }
        let waits = matches!(
            command,
            Command::Wait(_) | Command::WaitExpiry(_) | Command::WaitField { .. }
        );
        self.pace.set(1.0);
        if let Some(driver) = self.driver() {
            driver.set_fast_forward(waits && self.runtime() == Runtime::Simulator);
        }
        Box::pin(async move {
            match self.is_recording() {
                true => runner.perform(command).await?.accepted(),
                false => runner.run_experiment(None, "", &mut experiment::once(command)).await,
            }
        })
    }

    fn send_control(self, object: NodeId, control: Control) {
        let Some(driver) = self.driver() else { return };
        spawn_local(async move {
            let reason = match driver.control(&object, &control).await {
                Ok(ControlReply::Refused { reason }) => reason,
                Ok(_) => return,
                Err(error) => error.0,
            };
            self.lab_error.try_set(Some(LabError::Rejected(reason)));
        });
    }

    /// Queues `work` on the lab's latest state, and shows its events.
    fn act(
        self,
        needs_lab: bool,
        work: impl AsyncFn(&mut LabRunner) -> Result<(), RunError> + 'static,
    ) {
        let work = Rc::new(work);
        let boxed: Work = Rc::new(move |runner| {
            let work = Rc::clone(&work);
            Box::pin(async move { work(runner).await })
        });
        let id = self.shell.read_value().actions.len();
        self.shell.write_value().actions.push(boxed);
        self.deferred.set(untrack(|| self.is_busy()).then_some(id));
        self.dispatch(Input::Act(Action { id, needs_lab }));
    }
}

fn rejection(problem: String) -> RunError {
    RunError { line: 0, command: String::new(), problem }
}

/// Converts an action to a control request, if it can be sent without the runner.
fn immediate_control(action: &ObjectCommand) -> Option<Control> {
    Some(match action {
        ObjectCommand::Rules(update) => Control::Rules(update.clone()),
        ObjectCommand::Crash(crash) => Control::Crash(crash.clone()),
        ObjectCommand::Restart => Control::Restart,
        ObjectCommand::Clock(offset_ms) => {
            Control::Clock(Clock { offset_ms: OffsetMs::try_from(*offset_ms).ok()? })
        }
        ObjectCommand::Alarm(action) => Control::Alarm(Alarm { action: *action }),
        _ => return None,
    })
}
