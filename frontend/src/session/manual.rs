//! The learner's own actions: single commands, and experiments from the list of faults.

use leptos::prelude::*;
use lessons::driver::Driver as _;
use lessons::focus::Focus;
use lessons::runner::{RunError, Runner};
use lessons::script::{Command, ObjectCommand, parse_command};
use protocol::control::{Alarm, Clock, Control, ControlReply};
use protocol::ids::{NodeId, OffsetMs};
use wasm_bindgen_futures::spawn_local;

use super::run::Job;
use super::{LabError, Session};
use crate::chunks::load;
use crate::client::live::LabDriver;
use crate::faults::{Experiment, Lab};

/// An experiment plays this fast, so that its result appears within a few seconds.
const EXPERIMENT_PACE: f64 = 0.1;
const LOAD_FAILED: &str = "Part of this page failed to load. Check your connection and try again.";

impl Session {
    /// Whether a manual action is queued or running.
    pub(crate) fn is_acting(self) -> bool {
        self.n_actions.get() > 0
    }

    /// Calls `plan` with the lab's latest state.
    pub(crate) fn plan<T>(self, focus: &Focus, plan: impl FnOnce(&Lab<'_>) -> T) -> T {
        let (script, variant) = (self.script(), self.variant.get());
        let (log, step) = (self.playback.read(), self.step_id(self.return_step()));
        plan(&Lab::new(&log, &script, &variant, focus, step.as_deref(), self.now_ms()))
    }

    /// Runs an entry of the list of faults.
    pub(crate) fn run_experiment(self, experiment: Experiment) {
        self.act(async move |runner| {
            self.skip();
            self.pace.set(EXPERIMENT_PACE);
            experiment.run(runner).await
        });
    }

    /// Parses a line of the script language and passes it to [`Self::perform`].
    pub(crate) fn run_command(self, text: &str) {
        match parse_command(&self.declarations(), text) {
            Ok(command) => self.perform(command),
            Err(error) => self.lab_error.set(Some(LabError::Rejected(error.problem))),
        }
    }

    /// Executes a manual command, either immediately or after the queued jobs.
    pub(crate) fn perform(self, command: Command) {
        if self.run_step_if_matching(&command) {
            return;
        }
        spawn_local(async move {
            let perform = load!(panels, Session::perform_unscripted => fn(Session, Command)).await;
            match perform {
                _ if self.step.is_disposed() => {}
                Ok(perform) => perform(self, command),
                Err(_) => self.lab_error.set(Some(LabError::Rejected(LOAD_FAILED.to_owned()))),
            }
        });
    }

    fn perform_unscripted(self, command: Command) {
        // A manual request may be waiting for this control. A scripted step is never disturbed, and
        // a recording needs its commands in order.
        let may_overtake =
            !self.is_recording() && untrack(|| self.is_acting() && !self.stepping.get());
        if let (true, Command::Object(object, action)) = (may_overtake, &command)
            && let Some(control) = immediate_control(action)
        {
            return self.send_control(object.clone(), control);
        }
        self.act(async move |runner| {
            self.pace.set(1.0);
            let waits = matches!(
                command,
                Command::Wait(_) | Command::WaitExpiry(_) | Command::WaitField { .. }
            );
            self.fast_forward(waits && self.forces_simulator());
            match self.is_recording() {
                true => runner.perform(command).await?.accepted(),
                false => runner.run_experiment("", vec![command]).await,
            }
        });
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
    fn act(self, work: impl AsyncFnOnce(&mut Runner<LabDriver>) -> Result<(), RunError> + 'static) {
        self.autoplay.set(false);
        if self.end_preview() {
            self.run_again(untrack(|| self.n_reached()));
        }
        *self.n_actions.write() += 1;
        self.enqueue(Job::Action(Box::new(move |runner| {
            Box::pin(async move {
                self.leave_pause_position();
                self.show_newest();
                let result = work(runner).await;
                self.fast_forward(false);
                let can_continue = self.end_action(result).await;
                self.sync_script(runner.script());
                *self.n_actions.write() -= 1;
                can_continue
            })
        })));
    }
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
