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
use crate::stage::Act;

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
enum Button {
    /// It follows the goal's text.
    Choice {
        label: &'static str,
    },
    Card {
        act: Act,
        node: &'static str,
        actor: &'static str,
        detail: &'static str,
    },
    /// Above the line with the index `before`.
    Gap {
        act: Act,
        actor: &'static str,
        before: usize,
        moment: &'static str,
    },
    /// On the map's arrow from `node`.
    Cut {
        node: &'static str,
        dependency: &'static str,
    },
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

const fn choice(label: &'static str) -> Button {
    Button::Choice { label }
}

const fn on_card(
    act: Act,
    node: &'static str,
    actor: &'static str,
    detail: &'static str,
) -> Button {
    Button::Card { act, node, actor, detail }
}

const fn crash(node: &'static str, actor: &'static str) -> Button {
    on_card(Act::Crash, node, actor, "")
}

const fn crash_coordinator(before: usize, moment: &'static str) -> Button {
    Button::Gap { act: Act::Crash, actor: "the coordinator", before, moment }
}

impl Button {
    fn control(self, press: Choice) -> Control {
        match self {
            Self::Choice { label } => Control::new(label, press),
            Self::Card { act, node, actor, detail } => {
                Control::on_card(act, node, actor, press).with_detail(detail)
            }
            Self::Gap { act, actor, before, moment } => {
                Control::in_gap(act, actor, before, moment, press).primary_if(true)
            }
            Self::Cut { node, dependency } => Control::on_dependency(node, dependency, press),
        }
    }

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
        let is_played = |button| self.played.0.contains(&button);
        let controls = self.rules.moves.iter().enumerate().map(|(index, it)| {
            let is_enabled = !is_played(it.button) && it.needs.is_none_or(is_played);
            it.button.control(Choice::Puzzle(index)).enabled_if(is_enabled)
        });
        match self.verdict {
            Verdict::Open(caption) => Board::open(caption, controls.collect()),
            Verdict::Missed(id) => Board::missed(id),
            Verdict::Won => Board::won(),
        }
    }

    pub(super) async fn play(&mut self, choice: &Choice, lab: &mut impl Lab) -> Result<(), String> {
        let Rules { setup, moves, then, judge, .. } = self.rules;
        let Choice::Puzzle(index) = *choice else { return Ok(()) };
        let chosen = moves[index];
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
