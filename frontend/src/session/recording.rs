//! Records manual commands into the scenario's script.

use std::rc::Rc;

use leptos::prelude::*;
use lessons::runner::Runner;
use lessons::script::Script;
use protocol::ids::NodeId;
use protocol::rules::RulesUpdate;

use super::open::Start;
use super::run::Job;
use super::{LabError, Session};
use crate::client::live::LabDriver;
use crate::playback::Playback;

impl Session {
    /// Records manual commands into the script, starting with the next lab.
    pub(crate) fn start_recording(self) {
        self.engine.update_value(|engine| engine.start_recording = Some(Runner::start_recording));
    }

    /// Whether manual commands are recorded into the script.
    pub(crate) fn is_recording(self) -> bool {
        self.engine.with_value(|engine| engine.start_recording.is_some())
    }

    /// Adds a client or object to the scenario.
    pub(crate) fn declare(self, node: NodeId, rules: RulesUpdate) {
        self.enqueue(Job::Declare(node, rules));
    }

    /// Replaces the script and runs it in a new lab.
    pub(crate) fn play_script(self, script: Script, start: Start) {
        // The new script may not have the selected variant.
        let is_known = |id: &String| script.variants.iter().any(|variant| variant.id == *id);
        if !self.variant.with_untracked(is_known) {
            self.variant.set(script.default_variant().to_owned());
        }
        self.engine.update_value(|engine| engine.script = Rc::new(script));
        self.script_changed.notify();
        self.start(start);
    }

    pub(super) async fn execute_declare(
        self,
        runner: &mut Runner<LabDriver>,
        (node, rules): (NodeId, RulesUpdate),
    ) {
        match runner.declare(node.clone(), rules).await {
            Ok(()) => {
                self.playback.update(|log| log.declare(&node));
                self.sync_script(runner.script());
            }
            Err(problem) => self.lab_error.set(Some(LabError::Rejected(problem))),
        }
    }

    /// While recording, adopts the runner's updated script and opens its latest step.
    pub(super) fn sync_script(self, script: &Script) {
        if !self.is_recording() || self.engine.with_value(|engine| *engine.script == *script) {
            return;
        }
        let n_events = self.playback.with_untracked(Playback::len);
        self.engine.update_value(|engine| {
            engine.script = Rc::new(script.clone());
            engine.last_step_end = n_events;
        });
        self.script_changed.notify();
        let n_run = self.n_run.get_untracked();
        if self.step.get_untracked() != n_run {
            self.set_step(n_run);
        }
    }
}
