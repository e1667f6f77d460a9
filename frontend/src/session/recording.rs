//! A scene that grows while somebody plays with it: what is done by hand becomes its script.

use std::rc::Rc;

use leptos::prelude::*;
use lessons::runner::Runner;
use lessons::script::Script;
use protocol::ids::NodeId;
use protocol::rules::RulesUpdate;

use super::open::Start;
use super::run::Deed;
use super::{LabError, Session};
use crate::client::live::LabDriver;
use crate::playback::Playback;

impl Session {
    /// From the next lab on, what is done by hand is written into the script.
    pub(crate) fn keep_deeds(self) {
        self.engine.update_value(|engine| engine.keeps_deeds = true);
    }

    /// Somebody or something more takes part.
    pub(crate) fn declare(self, node: NodeId, rules: RulesUpdate) {
        self.ask_for(Deed::Declare(node, rules));
    }

    /// Plays another script in a fresh lab, its first steps at once.
    pub(crate) fn play_script(self, script: Script, start: Start) {
        // The settings of the script before are not those of this one.
        let is_known = |id: &String| script.variants.iter().any(|one| one.id == *id);
        if !self.variant.with_untracked(is_known) {
            self.variant.set(script.default_variant().to_owned());
        }
        self.engine.update_value(|engine| engine.script = Rc::new(script));
        self.rewritten.notify();
        self.start(start);
    }

    pub(super) async fn do_declare(
        self,
        runner: &mut Runner<LabDriver>,
        (node, rules): (NodeId, RulesUpdate),
    ) {
        match runner.declare(node.clone(), rules).await {
            Ok(()) => {
                self.playback.update(|log| log.declare(&node));
                self.take_script(runner.script());
            }
            Err(problem) => self.lab_error.set(Some(LabError::Refused(problem))),
        }
    }

    /// Shows what has been written down, and the step that it belongs to.
    pub(super) fn take_script(self, script: &Script) {
        let (keeps, is_same) =
            self.engine.with_value(|engine| (engine.keeps_deeds, *engine.script == *script));
        if !keeps || is_same {
            return;
        }
        let n_events = self.playback.with_untracked(Playback::len);
        self.engine.update_value(|engine| {
            engine.script = Rc::new(script.clone());
            engine.told = n_events;
        });
        self.rewritten.notify();
        let n_run = self.n_run.get_untracked();
        if self.step.get_untracked() != n_run {
            self.set_step(n_run);
        }
    }
}
