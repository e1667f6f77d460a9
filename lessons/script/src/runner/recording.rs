//! Records manual commands by appending them to the running script.
//!
//! Invariant: replaying the script gives the same outcomes. So the recording includes a wait
//! wherever a lease expired, or an object acted by itself, between two commands.
//!
//! Invariant: the script changes only after a command has succeeded.

use std::rc::Rc;

use protocol::control::OutboxAction;
use protocol::ids::{Name, NodeId};
use protocol::rules::RulesUpdate;
use protocol::sorted::SortedSet;
use protocol::trace::{ObjectRecord, TraceEvent, TraceKind};

use super::Runner;
use super::expiry::EXPIRY_MARGIN_MS;
use super::new_nodes::{before_client, before_object};
use super::report::{CommandReport, RunError};
use super::step_id::{MANUAL_PREFIX, step_marker};
use super::step_title::step_title;
use crate::client::Client;
use crate::driver::Driver;
use crate::{Command, FieldExpected, Line, ObjectCommand, ReplyExpected, Step};
use protocol::trace::field::record_field;

/// Recorded waits are rounded up to a multiple of this, for readability.
const WAIT_STEP_MS: u64 = 500;
/// Recorded waits are capped, so that a replay does not repeat a long break.
const WAIT_MAX_MS: u64 = 60_000;
/// The playback bar would truncate a longer step title.
const TITLE_MAX: usize = 60;

/// The state of a recording after its last manual command.
#[derive(Clone, Copy, Debug)]
pub(super) struct Recording {
    at_ms: u64,
    /// The log position.
    seq: u64,
}

/// The step that commands are recorded into, if they succeed.
pub(super) enum Destination {
    LastStep,
    /// A step with this ID, which replaces the steps that have not run.
    NewStep(String),
}

impl<D: Driver + 'static> Runner<D> {
    /// Starts recording manual commands into the script.
    pub fn start_recording(&mut self) {
        self.recording = Some(Recording { at_ms: self.driver.now_ms(), seq: 0 });
    }

    /// Adds a client, or an object with `rules`, to the running script. Fails if the name is taken.
    pub async fn declare(&mut self, node: NodeId, rules: RulesUpdate) -> Result<(), String> {
        let declarations = &self.script.declarations;
        let is_taken = declarations.objects.iter().any(|object| object.name() == node.name())
            || declarations.clients.iter().any(|client| client.as_str() == node.name());
        if is_taken {
            return Err(format!("{} already exists: choose another name", node.name()));
        }
        match &node {
            NodeId::Client(name) => {
                self.script = before_client(&self.script)?;
                self.script.declarations.clients.push(name.clone());
                // An experiment may have used this client before a reload.
                let client = Client::restore(name.clone(), None, self.driver.now_ms(), &self.log)
                    .ok_or_else(|| format!("{name} has run a job in this lab: reset it first"))?
                    .with_value_names(&self.script.declarations);
                self.clients.insert(name.clone(), client);
                self.advance_clients(self.time_ms());
            }
            NodeId::Object(..) => {
                let mut script = before_object(&self.script, &self.variant, &node)?;
                let preset = script.preset(&self.variant);
                let rules = RulesUpdate { preset: Some(rules.preset.unwrap_or(preset)), ..rules };
                if rules != RulesUpdate::from(preset) {
                    let driver = Rc::clone(&self.driver);
                    self.while_polling(driver.set_rules(&node, rules.clone())).await?;
                }
                script.declarations.objects.push(node.clone());
                // A `rules` line in the setup makes the diagram show the object from the start.
                script.setup.push(Line::of(Command::Object(node, ObjectCommand::Rules(rules))));
                self.script = script;
            }
            NodeId::Lab => return Err("a scenario cannot have a second lab".to_owned()),
        }
        Ok(())
    }

    /// Runs a command and records it with its outcome, unless it fails or its control is rejected.
    pub(super) async fn perform_and_record(
        &mut self,
        command: Command,
        previous: Recording,
    ) -> Result<CommandReport, RunError> {
        let waits = self.waits_before(&command, previous).await?;
        let destination = self.destination_of_command();
        let result = self.perform_manual(command.clone()).await;
        let report = result.as_ref().ok().filter(|report| report.accepted().is_ok());
        let done = report.map(|report| {
            let replies = report.outcome.iter().map(|outcome| ReplyExpected {
                number: 0,
                only: Default::default(),
                outcome: outcome.word().to_owned(),
                fields: Vec::new(),
            });
            Line { replies: replies.collect(), ..Line::of(command.clone()) }
        });
        self.append_to_script(
            destination,
            short_title(&command),
            waits,
            done.into_iter().collect(),
        )
        .await?;
        result
    }

    /// Records the lines that succeeded, after their `waits`. Without any, the script is unchanged.
    pub(super) async fn append_to_script(
        &mut self,
        destination: Destination,
        title: String,
        waits: Vec<Command>,
        done: Vec<Line>,
    ) -> Result<(), RunError> {
        let Some(first) = done.first().map(|line| line.command.clone()) else {
            if let Destination::NewStep(id) = destination {
                self.withdraw_marker(&id);
            }
            return Ok(());
        };
        if let Destination::NewStep(id) = destination {
            // The remaining steps assume a history that no longer applies.
            self.script.steps.truncate(self.next_step);
            self.script.steps.push(Step {
                number: 0,
                id,
                title: String::new(),
                only: Default::default(),
                predicts: Vec::new(),
                lines: Vec::new(),
            });
            self.next_step += 1;
        }
        let step = &mut self.script.steps[self.next_step - 1];
        step.title = title;
        step.lines.extend(waits.into_iter().map(Line::of).chain(done));
        self.log_end().await.map_err(|problem| RunError::at(&Line::of(first.clone()), problem))?;
        self.read_log_for(&first).await?;
        if let Some(recording) = &mut self.recording {
            recording.at_ms = self.driver.now_ms();
            recording.seq = self.log.last().map_or(0, |event| event.seq);
        }
        Ok(())
    }

    /// Reads the log, and reports a failure as one of `command`.
    async fn read_log_for(&mut self, command: &Command) -> Result<(), RunError> {
        self.read_log().await.map_err(|problem| RunError::at(&Line::of(command.clone()), problem))
    }

    /// A command continues the script's last step, if that was recorded and has not ended (see
    /// [`ends_step`]). A step in the middle is never changed, because later steps depend on it.
    fn destination_of_command(&mut self) -> Destination {
        let is_open =
            |step: &Step| step.id.starts_with(MANUAL_PREFIX) && !step.lines.iter().any(ends_step);
        let steps = &self.script.steps;
        if self.next_step == steps.len() && steps.last().is_some_and(is_open) {
            return Destination::LastStep;
        }
        self.begin_step(MANUAL_PREFIX)
    }

    /// Chooses an unused step ID, and queues its marker.
    pub(super) fn begin_step(&mut self, id_prefix: &str) -> Destination {
        let is_new = |id: &String| self.script.steps.iter().all(|step| step.id != *id);
        let id = (1_u32..).map(|n| format!("{id_prefix}{n}")).find(is_new).unwrap_or_default();
        self.queue_lab_event(step_marker(&id));
        Destination::NewStep(id)
    }

    /// The wait commands that reproduce the time since the last manual command.
    pub(super) async fn waits_before(
        &mut self,
        command: &Command,
        previous: Recording,
    ) -> Result<Vec<Command>, RunError> {
        self.read_log_for(command).await?;
        if self.held.is_some() {
            return Ok(self.waits_for_transactions(previous));
        }
        let now_ms = self.driver.now_ms();
        let has_elapsed = |until_ms: u64| previous.at_ms < until_ms && until_ms <= now_ms;
        let expired = self.expiries_ms.iter().filter(|(lease, until_ms)| {
            has_elapsed(**until_ms + EXPIRY_MARGIN_MS) && !was_released(&self.log, lease)
        });
        let waits: Vec<_> = expired.map(|(lease, _)| Command::WaitExpiry(lease.clone())).collect();
        let recent = self.log.iter().rev().take_while(|event| event.seq > previous.seq);
        let changed_at_ms = recent.filter(|event| is_change(event)).map(|event| event.at_ms).max();
        Ok(match changed_at_ms.filter(|_| waits.is_empty() && previous.seq > 0) {
            Some(at_ms) => {
                let elapsed_ms = now_ms.min(at_ms + WAIT_STEP_MS).saturating_sub(previous.at_ms);
                vec![Command::Wait(elapsed_ms.min(WAIT_MAX_MS).next_multiple_of(WAIT_STEP_MS))]
            }
            None => waits,
        })
    }

    /// On held time, a wait of some length would spend TTLs that the user did not. So this waits for
    /// the states that the transactions have reached since the last manual command.
    fn waits_for_transactions(&self, previous: Recording) -> Vec<Command> {
        let recent = self.log.iter().filter(|event| previous.seq > 0 && event.seq > previous.seq);
        let changed = recent.filter_map(|event| match (&event.kind, &event.record) {
            (
                TraceKind::HoldCommitted { transaction, .. }
                | TraceKind::HoldAborted { transaction, .. },
                _,
            ) => Some((&event.node, transaction.as_str())),
            (_, Some(ObjectRecord::Transaction(_))) => Some((&event.node, "phase")),
            _ => None,
        });
        let wait = |(object, field): (&NodeId, &str)| {
            let value =
                FieldExpected::Word(record_field(self.log.record(object)?, field).to_string());
            Some(Command::WaitField { object: object.clone(), field: field.to_owned(), value })
        };
        let declared =
            changed.filter(|(object, _)| self.script.declarations.objects.contains(object));
        declared.collect::<SortedSet<_>>().into_iter().filter_map(wait).collect()
    }
}

fn short_title(command: &Command) -> String {
    step_title(command).chars().take(TITLE_MAX).collect()
}

/// Whether a later command can depend on this event of an object. Inquiries and retries that fail
/// change no outcome, and they continue for as long as the user reads.
fn is_change(event: &TraceEvent) -> bool {
    event.node.object_kind().is_some()
        && !matches!(
            event.kind,
            TraceKind::AlarmFired { .. }
                | TraceKind::DecisionInquired { .. }
                | TraceKind::RecoveryStarted { .. }
                | TraceKind::MessageSent { .. }
                | TraceKind::MessageFailed { .. }
                | TraceKind::MessageDropped { .. }
        )
}

/// Whether the line has a visible result, so that the next command starts a new step.
fn ends_step(line: &Line) -> bool {
    matches!(
        &line.command,
        Command::Client { .. }
            | Command::Job(..)
            | Command::Finish(_)
            | Command::DeliverRequest(..)
            | Command::DropHeldRequest(..)
            | Command::Evict(..)
            | Command::Object(_, ObjectCommand::Waiting { action: OutboxAction::Deliver, .. })
    )
}

fn is_release(kind: &TraceKind) -> bool {
    matches!(kind, TraceKind::LeaseReleased { .. } | TraceKind::Unlocked { .. })
}

/// Whether the latest grant of a lease, or of a server's lock, was released.
fn was_released(log: &[TraceEvent], lease: &Name) -> bool {
    let last = log.iter().rev().filter(|event| event.node.name() == lease.as_str());
    let last = last.map(|event| &event.kind).find(|kind| {
        is_release(kind)
            || matches!(kind, TraceKind::LeaseGranted { .. } | TraceKind::Locked { .. })
    });
    last.is_some_and(is_release)
}

#[cfg(test)]
mod tests;
