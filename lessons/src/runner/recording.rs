//! What is done by hand, written down as it is done: the script of a scene grows while somebody
//! plays with it.
//!
//! Invariant: whoever plays the script from its beginning sees the same again. So it also says how
//! long to wait, where a lease ran out or an object did something by itself in between.

use std::rc::Rc;

use protocol::control::{ControlReply, OutboxAction};
use protocol::ids::{Label, Name, NodeId};
use protocol::rules::RulesUpdate;
use protocol::trace::{TraceEvent, TraceKind};

use super::report::{CommandReport, RunError};
use super::{EXPIRY_MARGIN_MS, Runner};
use crate::client::Client;
use crate::driver::Driver;
use crate::script::{Command, Line, ObjectAct, ReplyExpected, Step};

/// Waits are written in these, so that a script is readable.
const WAIT_STEP_MS: u64 = 500;
/// Whoever went away for an hour does not want to wait for an hour when it is played again.
const WAIT_MAX_MS: u64 = 60_000;
/// A longer title would be cut in the bar.
const TITLE_MAX: usize = 60;

/// Where the script was when the last deed had been done.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Kept {
    at_ms: u64,
    seq: u64,
}

impl<D: Driver + 'static> Runner<D> {
    /// From now on what is done by hand is written into the script.
    pub fn keep_deeds(&mut self) {
        self.kept = Some(Kept { at_ms: self.driver.now_ms(), seq: 0 });
    }

    /// Somebody or something more takes part, an object under these rules. The error says why not.
    pub async fn declare(&mut self, node: NodeId, rules: RulesUpdate) -> Result<(), String> {
        let cast = &mut self.script.cast;
        let is_taken = cast.objects.iter().any(|one| one.name() == node.name())
            || cast.clients.iter().any(|one| one.as_str() == node.name());
        if is_taken {
            return Err(format!("{} already exists: choose another name", node.name()));
        }
        match &node {
            NodeId::Client(name) => {
                cast.clients.push(name.clone());
                let client = Client::new(name.clone(), self.driver.now_ms());
                self.clients.insert(name.clone(), client);
            }
            NodeId::Object(..) => {
                cast.objects.push(node.clone());
                let preset = self.script.preset(&self.variant);
                let rules = RulesUpdate { preset: Some(rules.preset.unwrap_or(preset)), ..rules };
                if rules != RulesUpdate::from(preset) {
                    let driver = Rc::clone(&self.driver);
                    self.meanwhile(driver.set_rules(&node, rules.clone())).await?;
                }
                // With its rules it is on the stage from the beginning.
                self.script.setup.push(line(Command::Object(node, ObjectAct::Rules(rules))));
            }
            NodeId::Lab => return Err("a scenario cannot have a second lab".to_owned()),
        }
        Ok(())
    }

    /// Does a command and writes it down with what came of it. What was not possible leaves no line.
    pub(super) async fn perform_and_keep(
        &mut self,
        command: Command,
        kept: Kept,
    ) -> Result<CommandReport, RunError> {
        let failed = |problem| RunError::at(&line(command.clone()), problem);
        self.read_log().await.map_err(failed)?;
        let waits = self.waits_since(kept);
        let index = self.step_for(&command);
        let done = self.perform_once(command.clone()).await;
        self.read_log().await.map_err(failed)?;
        let is_done = done
            .as_ref()
            .is_ok_and(|done| !matches!(done.control, Some(ControlReply::Refused { .. })));
        if is_done {
            let outcome = done.as_ref().ok().and_then(|done| done.outcome.as_ref());
            let replies = outcome.map(|outcome| ReplyExpected {
                number: 0,
                only: Default::default(),
                outcome: outcome.word().to_owned(),
                fields: Vec::new(),
            });
            let step = &mut self.script.steps[index];
            step.lines.extend(waits.into_iter().map(line));
            let replies = replies.into_iter().collect();
            step.title = title(&command);
            step.lines.push(Line { replies, ..line(command) });
        } else {
            self.take_back(index);
        }
        let seq = self.log.last().map_or(0, |event| event.seq);
        self.kept = Some(Kept { at_ms: self.driver.now_ms(), seq });
        done
    }

    /// The step that this belongs to: the one under way, as long as nobody has got an answer in it.
    fn step_for(&mut self, command: &Command) -> usize {
        let before = self.next_step.checked_sub(1);
        let is_open = |step: &Step| step.id.starts_with(ID) && !step.lines.iter().any(ends_step);
        if let Some(index) = before.filter(|index| is_open(&self.script.steps[*index])) {
            return index;
        }
        let is_new = |id: &String| self.script.steps.iter().all(|step| step.id != *id);
        let id = (1_u32..).map(|n| format!("{ID}{n}")).find(is_new).unwrap_or_default();
        self.remark(TraceKind::step_begun(&id));
        let step = Step {
            number: 0,
            id,
            title: title(command),
            only: Default::default(),
            predicts: Vec::new(),
            lines: Vec::new(),
        };
        // What was to come would have been about another story.
        self.script.steps.truncate(self.next_step);
        self.script.steps.push(step);
        self.next_step += 1;
        self.next_step - 1
    }

    /// Takes out a step in which nothing was done, if the log has not heard of it.
    fn take_back(&mut self, index: usize) {
        let step = &self.script.steps[index];
        let is_told = !self.remarks.iter().any(|one| one.kind.step() == Some(step.id.as_str()));
        if step.lines.is_empty() && !is_told {
            self.remarks.retain(|one| one.kind.step() != Some(step.id.as_str()));
            self.script.steps.remove(index);
            self.next_step -= 1;
        }
    }

    /// What has to be waited for between two deeds.
    fn waits_since(&self, kept: Kept) -> Vec<Command> {
        let now_ms = self.driver.now_ms();
        let has_run_out = |until_ms: u64| kept.at_ms < until_ms && until_ms <= now_ms;
        let run_out = self.expiries_ms.iter().filter(|(lease, until_ms)| {
            has_run_out(**until_ms + EXPIRY_MARGIN_MS) && !is_given_back(&self.log, lease)
        });
        let waits: Vec<_> = run_out.map(|(lease, _)| Command::WaitExpiry(lease.clone())).collect();
        let moved = |event: &TraceEvent| event.seq > kept.seq && event.node.object_kind().is_some();
        if !waits.is_empty() || kept.seq == 0 || !self.log.iter().any(moved) {
            return waits;
        }
        let passed_ms = now_ms.saturating_sub(kept.at_ms).min(WAIT_MAX_MS);
        vec![Command::Wait(passed_ms.next_multiple_of(WAIT_STEP_MS))]
    }
}

/// How the ids of steps begin that were made by hand.
const ID: &str = "hand-";

/// Whether there is something to see: what follows is a step of its own.
fn ends_step(line: &Line) -> bool {
    matches!(
        &line.command,
        Command::Act { .. }
            | Command::Finish(_)
            | Command::Object(_, ObjectAct::Waiting { action: OutboxAction::Deliver, .. })
    )
}

/// Whether the lease was given back before its time was over.
fn is_given_back(log: &[TraceEvent], lease: &Name) -> bool {
    let last = log.iter().rev().filter(|event| event.node.name() == lease.as_str());
    let last = last.map(|event| &event.kind).find(|kind| {
        matches!(kind, TraceKind::LeaseGranted { .. } | TraceKind::LeaseReleased { .. })
    });
    matches!(last, Some(TraceKind::LeaseReleased { .. }))
}

fn line(command: Command) -> Line {
    Line { number: 0, only: Default::default(), command, replies: Vec::new() }
}

fn title(command: &Command) -> String {
    command.to_string().replace('"', "'").chars().take(TITLE_MAX).collect()
}

/// The next free name for another client: A to Z, then A2.
pub fn name_for_client(taken: &[Label]) -> Option<Label> {
    let rounds = (1_u32..).map(|round| if round == 1 { String::new() } else { round.to_string() });
    let names = rounds.flat_map(|round| ('A'..='Z').map(move |letter| format!("{letter}{round}")));
    let mut free = names.filter(|name| taken.iter().all(|one| one.as_str() != name));
    Label::try_from(free.next()?).ok()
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

    /// Lets time pass in which nobody does anything.
    fn pass(driver: &SimDriver, ms: u64) {
        let mut sleep = pin!(driver.sleep(ms));
        while sleep.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending() {
            assert!(driver.idle(), "the time goes on");
        }
    }

    const SCENE: &str = "title \"Late\"\nclients A\nlease orders\nrules orders repaired\n";

    #[test]
    fn what_is_done_by_hand_is_a_script_that_does_it_again() {
        let driver = Rc::new(SimDriver::new(1_000_000, Preset::Repaired));
        let mut runner = Runner::new(parse(SCENE).expect("a scene"), Rc::clone(&driver));
        runner.keep_deeds();
        let store = NodeId::Object(ObjectKind::Resource, "ledger".try_into().expect("a name"));
        let mut declare = |node| block_on(runner.declare(node, RulesUpdate::default()));
        declare(store.clone()).expect("it is new");
        declare(store).expect_err("there is one already");
        let name = name_for_client(&runner.script().cast.clients).expect("a name");
        let client = runner.declare(NodeId::Client(name), RulesUpdate::default());
        block_on(client).expect("it is new");
        let mut act = |text: &str| {
            let command = parse_command(&runner.script().cast, text).expect(text);
            let done = block_on(runner.perform(command));
            pass(&driver, 1_500);
            done.map(|done| done.outcome.map(|outcome| outcome.word()))
        };
        assert_eq!(act("A acquire orders ttl=2s"), Ok(Some("granted")));
        assert_eq!(act("A claim ledger"), Ok(Some("claimed")));
        assert_eq!(act("pause A"), Ok(None));
        act("pause A").expect_err("it is paused");
        assert_eq!(act("B acquire orders ttl=1min"), Ok(Some("granted")));
        assert_eq!(act("B claim ledger"), Ok(Some("claimed")));
        assert_eq!(act("resume A"), Ok(None));
        assert_eq!(act("A write ledger balance=1"), Ok(Some("fenced")));

        let text = runner.script().to_string();
        assert!(text.contains("wait until orders expires\n  pause A\n"), "{text}");
        assert!(!text.contains("wait until orders expires\n  B"), "waited for once: {text}");
        let again = parse(&text).expect(&text);
        assert_eq!(again.to_string(), text);
        let driver = Rc::new(SimDriver::new(5_000_000, Preset::Repaired));
        let reports = block_on(Runner::new(again, driver).run_to_end()).expect("a run");
        assert_eq!(reports.len(), 5, "one for each answer: {text}");
        let unmet = reports.iter().flat_map(|step| step.checks()).find(|check| !check.met);
        assert!(unmet.is_none(), "{unmet:?} in {text}");
    }
}
