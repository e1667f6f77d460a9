//! Replays a script without each of its faults in turn, to show which ones mattered.
//!
//! A script has no branches, so its clients still retry, or write late, without the fault that made
//! them do so. A replay can therefore show that a fault is needed, but it clears a fault only if the
//! log doesn't link that fault to the damage either.

use script::{ClientCommand, Command, Line, MessageFault, ObjectCommand, Script};

use super::{outcome, simulate};
use crate::playback::cause::{Cause, LinkKind};
use crate::playback::{Playback, Tone};
use crate::wording::literal;

/// Each fault costs a simulation.
const FAULTS_MAX: usize = 8;

/// The faults of a script, by what a replay without each one has shown.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Ablation {
    /// Without any one of these, the damage is gone.
    needed: Vec<Line>,
    /// Without any one of these, the same cause does the same damage.
    idle: Vec<Line>,
}

impl Ablation {
    /// `log` is the run of `script`, which has damage.
    pub(super) async fn of(script: &Script, log: &Playback, between_runs: impl AsyncFn()) -> Self {
        let mut ablation = Self::default();
        let before = (outcome(log), links(log));
        let steps = script.steps.iter().enumerate();
        let lines = steps.flat_map(|(step, it)| (0..it.lines.len()).map(move |line| (step, line)));
        let faults =
            lines.filter(|(step, line)| is_fault(&script.steps[*step].lines[*line].command));
        for (step, line) in faults.take(FAULTS_MAX) {
            between_runs().await;
            let Some(replay) = simulate(&without(script, step, line)) else { continue };
            let replay = replay.checking(log.requested_invariants());
            let after = (outcome(&replay), links(&replay));
            let fault = script.steps[step].lines[line].clone();
            if after.0.tone == Tone::Protection {
                ablation.needed.push(fault);
            } else if after == before {
                ablation.idle.push(fault);
            }
        }
        ablation
    }

    /// What the replays have shown, with code in backticks.
    pub(super) fn sentences(&self) -> Vec<String> {
        let name = |line: &Line| format!("`{}`", literal(&line.command.to_string()));
        let sentence = |lines: &[Line], opening: &str| {
            let names =
                lines.iter().map(name).reduce(|all, name| format!("{all}, or without {name}"))?;
            Some(format!("{opening} without {names}."))
        };
        let needed = sentence(&self.needed, "A replay has no damage");
        let idle = sentence(&self.idle, "The damage is the same");
        needed.into_iter().chain(idle).collect()
    }
}

/// The kinds of event that led to the worst damage.
fn links(log: &Playback) -> Vec<LinkKind> {
    let worst = log.verdict_on(0..log.len()).headline();
    let links = worst.into_iter().flat_map(|finding| Cause::of_finding(log, finding, 0).faults);
    links.map(|link| link.kind).collect()
}

fn is_fault(command: &Command) -> bool {
    use ObjectCommand::{Clock, Crash, Fault};
    matches!(
        command,
        Command::Pause(_)
            | Command::SetClock(..)
            | Command::Message(..)
            | Command::Object(_, Crash(_) | Clock(_) | Fault(_))
            | Command::Client {
                action: ClientCommand::Resolve { .. } | ClientCommand::ForceRelease { .. },
                ..
            }
    )
}

/// The script without a fault, and without the command that ends it.
fn without(script: &Script, step: usize, line: usize) -> Script {
    let mut script = script.clone();
    let end = match script.steps[step].lines.remove(line).command {
        Command::Pause(client) => Some(Command::Resume(client)),
        Command::Message(client, MessageFault::HoldRequest | MessageFault::HoldDuplicate) => {
            Some(Command::DeliverRequest(client, 1))
        }
        _ => None,
    };
    if let Some(end) = end {
        let mut later = script.steps.iter_mut().enumerate().skip(step);
        later.any(|(position, it)| {
            let first = if position == step { line } else { 0 };
            let found = it.lines[first..].iter().position(|line| line.command == end);
            found.map(|offset| it.lines.remove(first + offset)).is_some()
        });
    }
    script
}
