//! Withholds each kind of fault from a run, and requires another outcome.

use std::collections::BTreeSet;

use protocol::control::{FaultAction, OutboxAction};
use protocol::ids::Label;
use protocol::provider::KEY_TTL_MS;
use protocol::trace::TraceEvent;
use script::client::Outcome;
use script::job::Response;
use script::sim_driver::block_on;
use script::{ClientCommand, Command, Line, ObjectCommand, Script, parse_command};

use super::exemptions::{self, assert_exempt};
use super::plays::{GOALS, Play, PlayedGoal};
use super::recorder::Recorder;
use super::run::{Story, attempts, is_rule};
use crate::engine::goal::{Lab, LessonLab, Standing};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fault {
    Pause,
    Crash,
    Clock,
    Network,
    Operator,
    /// A wait in which a provider forgets its keys.
    KeyExpiry,
}

/// Finds the faults in a sequence of commands.
#[derive(Default)]
struct Faults {
    withheld: BTreeSet<Fault>,
    seen: BTreeSet<Fault>,
    paused: BTreeSet<Label>,
}

impl Faults {
    fn without(faults: impl IntoIterator<Item = Fault>) -> Self {
        Self { withheld: faults.into_iter().collect(), ..Self::default() }
    }

    fn withholds(&mut self, command: &Command) -> bool {
        use ObjectCommand as Object;
        let fault = match command {
            Command::Pause(client) => {
                self.paused.insert(client.clone());
                Fault::Pause
            }
            Command::Resume(client) if self.paused.remove(client) => Fault::Pause,
            Command::Wait(_) | Command::WaitExpiry(_) if !self.paused.is_empty() => Fault::Pause,
            Command::Wait(ms) if *ms >= KEY_TTL_MS => Fault::KeyExpiry,
            Command::Object(_, Object::Crash(_)) | Command::Job(_, script::JobCommand::Crash) => {
                Fault::Crash
            }
            Command::Object(_, Object::Restart) if self.seen.contains(&Fault::Crash) => {
                Fault::Crash
            }
            Command::SetClock(..) | Command::Object(_, Object::Clock(_)) => Fault::Clock,
            Command::Object(_, Object::Fault(it)) if it.action != FaultAction::Hold => {
                Fault::Network
            }
            Command::Message(..)
            | Command::Object(_, Object::Waiting { action: OutboxAction::Drop, .. }) => {
                Fault::Network
            }
            Command::Client { action: ClientCommand::Send { request, .. }, .. }
                if request.operation().as_str() == "delete" =>
            {
                Fault::Operator
            }
            _ => return false,
        };
        self.seen.insert(fault);
        self.withheld.contains(&fault)
    }
}

struct Shielded<'a>(LessonLab<'a, Recorder>, &'a mut Faults);

impl Lab for Shielded<'_> {
    fn script(&self) -> (&Script, &str) {
        self.0.script()
    }

    async fn perform(&mut self, text: &str) -> Result<Response, String> {
        match self.1.withholds(&parse_command(&self.0.runner.script().declarations, text).unwrap())
        {
            true => Ok(Response::Missing),
            false => self.0.perform(text).await,
        }
    }

    async fn settle(&mut self) -> Result<(), String> {
        self.0.settle().await
    }

    async fn log(&self) -> Result<Vec<TraceEvent>, String> {
        self.0.log().await
    }
}

fn wins(goal: &PlayedGoal, play: &Play, faults: &mut Faults) -> bool {
    let (mut run, mut game) = goal.begin();
    for choice in &play.moves {
        block_on(game.play(choice, &mut Shielded(run.lab(), faults))).unwrap();
    }
    game.board().standing == Standing::Won
}

#[test]
fn no_goal_is_won_without_its_faults() {
    let mut found = Vec::new();
    for goal in GOALS.iter() {
        for play in goal.plays.iter().filter(|play| play.board.standing == Standing::Won) {
            let mut faults = Faults::default();
            assert!(wins(goal, play, &mut faults));
            if !goal.has_provider() {
                found.extend(needless(&goal.goal.id, faults, |faults| wins(goal, play, faults)));
            } else {
                // A game with a provider allows two faults in one run, and either may be enough.
                assert!(!wins(goal, play, &mut Faults::without(faults.seen)), "{play:?}");
            }
        }
    }
    assert_exempt(found, exemptions::GOALS);
}

/// Reports a run that has no fault, or that `ends_alike` without one of them.
fn needless(name: &str, faults: Faults, ends_alike: impl Fn(&mut Faults) -> bool) -> Vec<String> {
    let none = faults.seen.is_empty().then(|| format!("{name}: no fault in its own steps"));
    let needless = faults.seen.into_iter().filter(|it| ends_alike(&mut Faults::without([*it])));
    needless.map(|fault| format!("{name}: needs no {fault:?}")).chain(none).collect()
}

/// Runs `lines` after `n_steps` of `story`. Returns the responses, and whether the final assertions hold.
///
/// A script cannot branch, so a client stops at its first response that is not the `scripted` one.
fn action(
    story: &Story,
    n_steps: usize,
    lines: &[Line],
    faults: &mut Faults,
    scripted: &[Option<&str>],
) -> (Vec<Option<&'static str>>, bool) {
    let (mut run, mut stopped) = (story.run(n_steps), Vec::new());
    let (mut responses, mut is_met) = (vec![None; lines.len()], true);
    let last_action = lines.iter().rposition(|line| {
        line.only.includes(&story.variant) && !matches!(line.command, Command::Expect(_))
    });
    for (index, Line { command, only, .. }) in lines.iter().enumerate() {
        let client = match command {
            Command::Client { client, .. } | Command::Job(client, _) => Some(client),
            _ => None,
        };
        if !only.includes(&story.variant)
            || faults.withholds(command)
            || client.is_some_and(|client| stopped.contains(&client))
        {
            continue;
        }
        // A message that the script delivers may never have been sent.
        let Ok(report) = block_on(run.runner.perform(command.clone())) else { continue };
        is_met &= Some(index) <= last_action || report.checks[0].met;
        responses[index] = report.outcome.as_ref().map(Outcome::word);
        stopped.extend(
            client.filter(|_| scripted.get(index).is_some_and(|it| *it != responses[index])),
        );
    }
    (responses, is_met)
}

fn needless_in_script(name: &str, story: &Story, n_steps: usize, lines: &[Line]) -> Vec<String> {
    let mut faults = Faults::default();
    let (scripted, is_met) = action(story, n_steps, lines, &mut faults, &[]);
    assert!(is_met, "{name}");
    needless(name, faults, |faults| action(story, n_steps, lines, faults, &scripted).1)
}

#[test]
fn no_script_reaches_its_goal_without_its_faults() {
    let found = GOALS.iter().flat_map(|played| {
        let (story, id) = (&played.story, &played.goal.id);
        let step = story.script.steps.iter().find(|step| step.id == *id).unwrap();
        needless_in_script(id, story, played.position(), &step.lines)
    });
    assert_exempt(found, exemptions::GOALS);
}

#[test]
fn no_attempt_ends_as_expected_without_its_faults() {
    let found = attempts().flat_map(|mut story| {
        // The rules at the start of the setup select the lab's preset, so they stay there.
        let n_rules = story.script.setup.iter().take_while(|line| is_rule(line)).count();
        let mut lines = story.script.setup.split_off(n_rules);
        lines.extend(story.script.steps_of(&story.variant).flat_map(|step| step.lines.clone()));
        needless_in_script(&story.variant, &story, 0, &lines)
    });
    assert_exempt(found, exemptions::ATTEMPTS);
}

#[test]
fn no_two_attempts_share_their_code_and_their_run() {
    let mut runs = Vec::new();
    for story in attempts() {
        let log = story.run_to_end().log();
        let events = log.events().filter(|event| event.kind.marker().is_none());
        let run: Vec<_> = events.map(|event| (event.node.clone(), event.kind.clone())).collect();
        let run = (run, story.lesson.focus[0].listings.clone());
        assert!(!runs.contains(&run), "{}", story.name());
        runs.push(run);
    }
    assert!(runs.len() > 30);
}
