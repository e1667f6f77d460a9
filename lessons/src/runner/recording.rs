//! Records manual commands by appending them to the running script.
//!
//! Invariant: replaying the script gives the same outcomes. So the recording includes a wait
//! wherever a lease expired, or an object acted by itself, between two commands.

use std::rc::Rc;

use protocol::control::OutboxAction;
use protocol::ids::{Label, Name, NodeId};
use protocol::rules::RulesUpdate;
use protocol::trace::{TraceEvent, TraceKind};

use super::Runner;
use super::expiry::EXPIRY_MARGIN_MS;
use super::report::{CommandReport, RunError};
use super::step_id::{MANUAL_PREFIX, step_marker};
use super::step_title::step_title;
use crate::client::Client;
use crate::driver::Driver;
use crate::script::{Command, Line, ObjectCommand, ReplyExpected, Step};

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

impl<D: Driver + 'static> Runner<D> {
    /// Starts recording manual commands into the script.
    pub fn start_recording(&mut self) {
        self.recording = Some(Recording { at_ms: self.driver.now_ms(), seq: 0 });
    }

    /// Adds a client, or an object with `rules`, to the running script. Fails if the name is taken.
    pub async fn declare(&mut self, node: NodeId, rules: RulesUpdate) -> Result<(), String> {
        let declarations = &mut self.script.cast;
        let is_taken = declarations.objects.iter().any(|object| object.name() == node.name())
            || declarations.clients.iter().any(|client| client.as_str() == node.name());
        if is_taken {
            return Err(format!("{} already exists: choose another name", node.name()));
        }
        match &node {
            NodeId::Client(name) => {
                declarations.clients.push(name.clone());
                // An experiment may have used this client before a reload.
                let client = Client::restore(name.clone(), self.driver.now_ms(), &self.log);
                self.clients.insert(name.clone(), client);
            }
            NodeId::Object(..) => {
                declarations.objects.push(node.clone());
                let preset = self.script.preset(&self.variant);
                let rules = RulesUpdate { preset: Some(rules.preset.unwrap_or(preset)), ..rules };
                if rules != RulesUpdate::from(preset) {
                    let driver = Rc::clone(&self.driver);
                    self.while_polling(driver.set_rules(&node, rules.clone())).await?;
                }
                // A `rules` line in the setup makes the diagram show the object from the start.
                self.script.setup.push(line(Command::Object(node, ObjectCommand::Rules(rules))));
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
        let index = self.step_for(short_title(&command));
        let result = self.perform_manual(command.clone()).await;
        let report = result.as_ref().ok().filter(|report| report.accepted().is_ok());
        let done = report.map(|_| command.clone()).into_iter().collect();
        self.append_to_step(index, waits, done, &command).await?;
        if let Some(report) = report {
            let step = &mut self.script.steps[index];
            step.title = short_title(&command);
            if let (Some(line), Some(outcome)) = (step.lines.last_mut(), &report.outcome) {
                line.replies.push(ReplyExpected {
                    number: 0,
                    only: Default::default(),
                    outcome: outcome.word().to_owned(),
                    fields: Vec::new(),
                });
            }
        }
        result
    }

    /// Appends the commands that succeeded to the step at `index`, after their `waits`.
    pub(super) async fn append_to_step(
        &mut self,
        index: usize,
        waits: Vec<Command>,
        done: Vec<Command>,
        first: &Command,
    ) -> Result<(), RunError> {
        if done.is_empty() {
            self.discard_empty_step(index);
            return Ok(());
        }
        self.script.steps[index].lines.extend(waits.into_iter().chain(done).map(line));
        self.read_log_for(first).await?;
        if let Some(recording) = &mut self.recording {
            recording.at_ms = self.driver.now_ms();
            recording.seq = self.log.last().map_or(0, |event| event.seq);
        }
        Ok(())
    }

    /// Reads the log, and reports a failure as one of `command`.
    async fn read_log_for(&mut self, command: &Command) -> Result<(), RunError> {
        self.read_log().await.map_err(|problem| RunError::at(&line(command.clone()), problem))
    }

    /// Returns the index of the step to record into: the current recorded step if it has not ended
    /// (see [`ends_step`]), or else a new one.
    fn step_for(&mut self, title: String) -> usize {
        let before = self.next_step.checked_sub(1);
        let is_open =
            |step: &Step| step.id.starts_with(MANUAL_PREFIX) && !step.lines.iter().any(ends_step);
        if let Some(index) = before.filter(|index| is_open(&self.script.steps[*index])) {
            return index;
        }
        self.begin_step(MANUAL_PREFIX, title)
    }

    /// Appends an empty step, queues its marker, and returns its index.
    pub(super) fn begin_step(&mut self, id_prefix: &str, title: String) -> usize {
        let is_new = |id: &String| self.script.steps.iter().all(|step| step.id != *id);
        let id = (1_u32..).map(|n| format!("{id_prefix}{n}")).find(is_new).unwrap_or_default();
        self.queue_lab_event(step_marker(&id));
        let step = Step {
            number: 0,
            id,
            title,
            only: Default::default(),
            predicts: Vec::new(),
            lines: Vec::new(),
        };
        // The remaining steps assume a history that no longer applies.
        self.script.steps.truncate(self.next_step);
        self.script.steps.push(step);
        self.next_step += 1;
        self.next_step - 1
    }

    /// Removes a step if it has no commands and its start has not been logged.
    fn discard_empty_step(&mut self, index: usize) {
        let step = &self.script.steps[index];
        let is_logged =
            !self.lab_events.iter().any(|event| event.kind.step() == Some(step.id.as_str()));
        if step.lines.is_empty() && !is_logged {
            let step = self.script.steps.remove(index);
            self.withdraw_marker(&step.id);
            self.next_step -= 1;
        }
    }

    /// The wait commands that reproduce the time since the last manual command.
    pub(super) async fn waits_before(
        &mut self,
        command: &Command,
        previous: Recording,
    ) -> Result<Vec<Command>, RunError> {
        self.read_log_for(command).await?;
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
        Command::Act { .. }
            | Command::Finish(_)
            | Command::Object(_, ObjectCommand::Waiting { action: OutboxAction::Deliver, .. })
    )
}

/// Whether the lease's latest grant was released.
fn was_released(log: &[TraceEvent], lease: &Name) -> bool {
    let last = log.iter().rev().filter(|event| event.node.name() == lease.as_str());
    let last = last.map(|event| &event.kind).find(|kind| {
        matches!(kind, TraceKind::LeaseGranted { .. } | TraceKind::LeaseReleased { .. })
    });
    matches!(last, Some(TraceKind::LeaseReleased { .. }))
}

fn line(command: Command) -> Line {
    Line { number: 0, only: Default::default(), command, replies: Vec::new() }
}

/// The next free name for another client: A to Z, then A2.
pub fn name_for_client(taken: &[Label]) -> Option<Label> {
    let rounds = (1_u32..).map(|round| if round == 1 { String::new() } else { round.to_string() });
    let names =
        rounds.flat_map(|round| ('A'..='Z').map(move |initial| format!("{initial}{round}")));
    let mut free = names.filter(|name| taken.iter().all(|label| label.as_str() != name));
    Label::try_from(free.next()?).ok()
}

// Deprecated aliases of released names.

impl<D: Driver + 'static> Runner<D> {
    /// The former name of [`Self::start_recording`].
    #[deprecated(note = "renamed to `start_recording`")]
    pub fn keep_deeds(&mut self) {
        self.start_recording()
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::task::{Context, Waker};

    use protocol::ids::ObjectKind;
    use protocol::rules::Preset;

    use super::*;
    use crate::script::{parse, parse_command};
    use crate::sim_driver::{SimDriver, block_on};

    /// Advances the simulated clock without running a command.
    fn advance_clock(driver: &SimDriver, ms: u64) {
        let mut sleep = pin!(driver.sleep(ms));
        while sleep.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending() {
            assert!(driver.idle(), "the clock advances");
        }
    }

    const SCENARIO: &str = "title \"Late\"\nclients A\nlease orders\nrules orders repaired\n";

    #[test]
    fn recorded_commands_replay_with_the_same_outcomes() {
        let driver = Rc::new(SimDriver::new(1_000_000, Preset::Repaired));
        let mut runner = Runner::new(parse(SCENARIO).expect("valid script"), Rc::clone(&driver));
        runner.start_recording();
        let store = NodeId::Object(ObjectKind::Resource, "ledger".try_into().expect("a name"));
        let mut declare = |node| block_on(runner.declare(node, RulesUpdate::default()));
        declare(store.clone()).expect("the name is free");
        declare(store).expect_err("the name is taken");
        let name = name_for_client(&runner.script().cast.clients).expect("a name");
        let client = runner.declare(NodeId::Client(name), RulesUpdate::default());
        block_on(client).expect("the name is free");
        let mut act = |text: &str| {
            let command = parse_command(&runner.script().cast, text).expect(text);
            let result = block_on(runner.perform(command));
            advance_clock(&driver, 1_500);
            result.map(|report| report.outcome.map(|outcome| outcome.word()))
        };
        assert_eq!(act("A acquire orders ttl=2s"), Ok(Some("granted")));
        assert_eq!(act("A claim ledger"), Ok(Some("claimed")));
        assert_eq!(act("pause A"), Ok(None));
        act("pause A").expect_err("A is already paused");
        assert_eq!(act("B acquire orders ttl=1min"), Ok(Some("granted")));
        assert_eq!(act("B claim ledger"), Ok(Some("claimed")));
        assert_eq!(act("resume A"), Ok(None));
        assert_eq!(act("A write ledger balance=1"), Ok(Some("fenced")));

        let text = runner.script().to_string();
        assert!(text.contains("wait until orders expires\n  pause A\n"), "{text}");
        assert!(!text.contains("wait until orders expires\n  B"), "waited for once: {text}");
        assert!(text.contains("step hand-1 \"A requests the lease on orders\""), "{text}");
        let reparsed = parse(&text).expect(&text);
        assert_eq!(reparsed.to_string(), text);
        let driver = Rc::new(SimDriver::new(5_000_000, Preset::Repaired));
        let reports = block_on(Runner::new(reparsed, driver).run_to_end()).expect("a run");
        assert_eq!(reports.len(), 5, "one step per response: {text}");
        let unmet = reports.iter().flat_map(|step| step.checks()).find(|check| !check.met);
        assert!(unmet.is_none(), "{unmet:?} in {text}");
    }
}
