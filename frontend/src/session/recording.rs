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
        self.enqueue(Job::Action(Box::new(move |runner| {
            Box::pin(async move {
                self.execute_declare(runner, node, rules).await;
                true
            })
        })));
    }

    /// Sets whether the first action replaces a simulated lab with a live one.
    pub(crate) fn set_preview(self, is_preview: bool) {
        self.engine.update_value(|engine| engine.is_preview = is_preview);
    }

    /// Whether the lab is simulated only until the first action.
    pub(crate) fn is_preview(self) -> bool {
        self.engine.with_value(|engine| engine.is_preview)
    }

    /// Makes the next lab a live one, if this one is a preview. Returns whether it is.
    pub(crate) fn end_preview(self) -> bool {
        let was_preview = self.is_preview();
        if was_preview {
            self.set_preview(false);
            self.set_forces_simulator(false);
        }
        was_preview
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

    async fn execute_declare(
        self,
        runner: &mut Runner<LabDriver>,
        node: NodeId,
        rules: RulesUpdate,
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
