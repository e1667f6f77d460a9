//! A game with a few fixed moves, each of which can be made once. The learner finds the right move,
//! or the right order.
//!
//! Invariant: only a move's own commands depend on the choice. The commands that follow it and the
//! verdict are functions of the log.

pub(super) mod alarm;
pub(super) mod audit;
pub(super) mod bucket;
pub(super) mod crash_point;
pub(super) mod cycle;
pub(super) mod failover;
pub(super) mod offline;
pub(super) mod outage;
pub(super) mod overdraft;
pub(super) mod paxos;
pub(super) mod redlock;
pub(super) mod reshard;
pub(super) mod three_phase;
pub(super) mod watchdog;

use protocol::trace::TraceEvent;

use super::{Board, Choice, Control, Lab};

/// Its functions get only the events of the goal's step.
pub(super) struct Rules {
    /// The caption before the first move.
    prompt: &'static str,
    /// The commands that precede the first move.
    setup: &'static str,
    moves: &'static [Move],
    /// What the clients and the timers do after each move. Each line waits for the messages that it causes.
    then: fn(&[TraceEvent]) -> &'static str,
    judge: fn(&[TraceEvent]) -> Verdict,
}

#[derive(Clone, Copy)]
struct Move {
    button: Button,
    effect: Effect,
    /// The move that must come first.
    needs: Option<Button>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Button {
    /// Below the diagram.
    Bar { label: &'static str, detail: &'static str, is_fault: bool },
    /// On the map's arrow from the node with this name.
    Cut(&'static str),
    /// On the map's box for the object with this name.
    Crash(&'static str),
}

#[derive(Clone, Copy)]
enum Effect {
    Fixed(&'static str),
    Computed(fn(&Played) -> String),
}

/// The moves so far, including the current one.
#[derive(Default)]
struct Played(Vec<Button>);

enum Verdict {
    Open(&'static str),
    /// The ID of the lesson's `@miss`.
    Missed(&'static str),
    Won,
}

const fn action(label: &'static str, detail: &'static str) -> Button {
    Button::Bar { label, detail, is_fault: false }
}

const fn fault(label: &'static str, detail: &'static str) -> Button {
    Button::Bar { label, detail, is_fault: true }
}

impl Button {
    const fn runs(self, commands: &'static str) -> Move {
        Move { button: self, effect: Effect::Fixed(commands), needs: None }
    }

    /// For commands that depend on the other moves.
    const fn computes(self, commands: fn(&Played) -> String) -> Move {
        Move { button: self, effect: Effect::Computed(commands), needs: None }
    }
}

impl Move {
    const fn after(self, other: Self) -> Self {
        Self { needs: Some(other.button), ..self }
    }
}

impl Played {
    fn has(&self, wanted: Move) -> bool {
        self.0.contains(&wanted.button)
    }
}

pub(super) struct Puzzle {
    rules: Rules,
    played: Played,
    verdict: Verdict,
}

impl Puzzle {
    pub(super) fn new(rules: Rules) -> Self {
        Self { verdict: Verdict::Open(rules.prompt), rules, played: Played::default() }
    }

    pub(super) fn board(&self) -> Board {
        let mut board = match self.verdict {
            Verdict::Open(caption) => Board::open(caption, Vec::new()),
            Verdict::Missed(id) => return Board::missed(id),
            Verdict::Won => return Board::won(),
        };
        let is_played = |button| self.played.0.contains(&button);
        for &Move { button, needs, .. } in self.rules.moves {
            let choice = Choice::Puzzle(button);
            let is_enabled = !is_played(button) && needs.is_none_or(is_played);
            match button {
                Button::Bar { label, detail, .. } => {
                    board.controls.push(Control::new(choice, label, detail, is_enabled));
                }
                Button::Cut(_) | Button::Crash(_) => {
                    board.on_map.extend(is_enabled.then_some(choice))
                }
            }
        }
        board
    }

    pub(super) async fn play(&mut self, choice: &Choice, lab: &mut impl Lab) -> Result<(), String> {
        let Rules { setup, moves, then, judge, .. } = self.rules;
        let Some(chosen) = moves.iter().find(|it| Choice::Puzzle(it.button) == *choice) else {
            return Ok(());
        };
        if self.played.0.is_empty() {
            lab.run(setup).await?;
        }
        self.played.0.push(chosen.button);
        let commands = match chosen.effect {
            Effect::Fixed(commands) => commands,
            Effect::Computed(commands) => &commands(&self.played),
        };
        lab.run(commands).await?;
        lab.settle().await?;
        for command in then(&lab.own_events().await?).lines() {
            lab.run(command).await?;
            lab.settle().await?;
        }
        self.verdict = judge(&lab.own_events().await?);
        Ok(())
    }
}
