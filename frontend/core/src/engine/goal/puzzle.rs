//! A game with a few fixed moves, each of which can be made once. The learner finds the right move,
//! or the right order. Its words are in the lesson's Markdown, under the IDs that it uses here.
//!
//! Invariant: only a move's own commands depend on the choice. The commands that follow it and the
//! judgment are functions of the log.

mod alarm;
mod audit;
mod bucket;
mod cancellation;
mod crash_point;
mod cycle;
mod failover;
mod flush;
mod hand_over;
mod offline;
mod outage;
mod output_gate;
mod overdraft;
mod paxos;
mod redelivery;
mod redlock;
mod reshard;
mod second_vote;
mod shipment;
mod three_phase;
mod watchdog;

use lessons::lesson::MoveText;
use protocol::trace::{TraceEvent, TraceKind, Verb};

use super::{Board, Choice, Control, Lab, START};
use crate::engine::stage::{Act, Place};

const PUZZLES: &[Rules] = &[
    alarm::RULES,
    audit::RULES,
    bucket::RULES,
    cancellation::RULES,
    crash_point::RULES,
    cycle::RULES,
    failover::RULES,
    flush::RULES,
    hand_over::RULES,
    offline::RULES,
    outage::RULES,
    output_gate::RULES,
    overdraft::RULES,
    paxos::RULES,
    redelivery::RULES,
    redlock::RULES,
    reshard::RULES,
    second_vote::RULES,
    shipment::RULES,
    three_phase::RULES,
    watchdog::RULES,
];

/// Its functions get only the events of the goal's step.
struct Rules {
    /// The goal's ID.
    goal: &'static str,
    /// The commands that precede the first move.
    setup: &'static str,
    /// A tab saves a move as its index, so new ones go last.
    moves: &'static [Move],
    /// What the clients and the timers do after each move. Each function sees what the earlier ones
    /// have done, and each of its lines waits for the messages that it causes.
    then: &'static [fn(&[TraceEvent]) -> &'static str],
    judge: fn(&[TraceEvent]) -> Judgment,
}

struct Move {
    /// The ID of the lesson's `@move`.
    id: &'static str,
    button: Button,
    effect: Effect,
    turn: Turn,
}

#[derive(Clone, Copy)]
enum Button {
    /// It follows the goal's text.
    Choice,
    /// On the card of the node with this name.
    Card(Act, &'static str),
    /// Above the line with this index in the first listing.
    Gap(Act, usize),
    /// On the map's arrow from the node with this name.
    Cut(&'static str),
}

#[derive(Clone, Copy)]
enum Effect {
    Fixed(&'static str),
    Computed(fn(&Played) -> String),
}

/// When a move is possible.
#[derive(Clone, Copy)]
enum Turn {
    Any,
    First,
    NotFirst,
    /// Once the move with this ID has been made.
    After(&'static str),
}

/// The IDs of the moves so far, including the current one.
#[derive(Default)]
struct Played(Vec<&'static str>);

enum Judgment {
    /// The ID of the lesson's `@status`.
    Open(&'static str),
    /// The ID of the lesson's `@miss`.
    Missed(&'static str),
    Won,
}

impl Button {
    const fn runs(self, id: &'static str, commands: &'static str) -> Move {
        Move { id, button: self, effect: Effect::Fixed(commands), turn: Turn::Any }
    }

    /// For commands that depend on the other moves.
    const fn computes(self, id: &'static str, commands: fn(&Played) -> String) -> Move {
        Move { id, button: self, effect: Effect::Computed(commands), turn: Turn::Any }
    }

    fn control(self, label: String, press: Choice) -> Control {
        let (act, place) = match self {
            Self::Choice => return Control::new(label, press),
            Self::Card(act, node) => (act, Place::Card(node.to_owned())),
            // A gap names its actor only to tell it from another, and a puzzle's gaps have one.
            Self::Gap(act, before) => (act, Place::Gap { actor: String::new(), before }),
            Self::Cut(node) => (Act::Cut, Place::Dependency(node.to_owned())),
        };
        Control::acting(act, place, label, press).primary_if(matches!(self, Self::Gap(..)))
    }
}

impl Move {
    const fn when(self, turn: Turn) -> Self {
        Self { turn, ..self }
    }
}

impl Played {
    fn has(&self, id: &str) -> bool {
        self.0.contains(&id)
    }

    fn allows(&self, next: &Move) -> bool {
        let is_due = match next.turn {
            Turn::Any => true,
            Turn::First => self.0.is_empty(),
            Turn::NotFirst => !self.0.is_empty(),
            Turn::After(id) => self.has(id),
        };
        is_due && !self.has(next.id)
    }
}

/// The operations of the requests that `client` has sent, in order.
fn requests<'a>(events: &'a [TraceEvent], client: &str) -> Vec<&'a Verb> {
    let own = events.iter().filter(|event| event.node.name() == client);
    own.filter_map(|event| match &event.kind {
        TraceKind::RequestSent { operation, .. } => Some(operation),
        _ => None,
    })
    .collect()
}

fn was_granted(events: &[TraceEvent], client: &str) -> bool {
    events.iter().any(|event| {
        matches!(&event.kind, TraceKind::LeaseGranted { holder, .. } if holder.as_str() == client)
    })
}

fn any(events: &[TraceEvent], is: fn(&TraceKind) -> bool) -> bool {
    events.iter().any(|event| is(&event.kind))
}

pub(super) struct Puzzle {
    rules: &'static Rules,
    played: Played,
    judgment: Judgment,
}

impl Puzzle {
    /// `None` unless the goal with this ID is a puzzle.
    pub(super) fn new(goal: &str) -> Option<Self> {
        let rules = PUZZLES.iter().find(|rules| rules.goal == goal)?;
        Some(Self { rules, played: Played::default(), judgment: Judgment::Open(START) })
    }

    /// A move without a text has no button, which a test reports.
    pub(super) fn board(&self, texts: &[MoveText]) -> Board {
        let controls = self.rules.moves.iter().enumerate().filter_map(|(index, it)| {
            let text = texts.iter().find(|text| text.id == it.id)?;
            let control = it.button.control(text.label.clone(), Choice::Puzzle(index));
            Some(control.with_detail(&text.detail).enabled_if(self.played.allows(it)))
        });
        match self.judgment {
            Judgment::Open(status) => Board::at(status, controls.collect()),
            Judgment::Missed(id) => Board::missed(id),
            Judgment::Won => Board::won(),
        }
    }

    pub(super) async fn play(&mut self, choice: &Choice, lab: &mut impl Lab) -> Result<(), String> {
        let Rules { setup, moves, then, judge, .. } = self.rules;
        let Choice::Puzzle(index) = *choice else { return Ok(()) };
        let chosen = &moves[index];
        if self.played.0.is_empty() {
            lab.run(setup).await?;
        }
        self.played.0.push(chosen.id);
        let commands = match chosen.effect {
            Effect::Fixed(commands) => commands,
            Effect::Computed(commands) => &commands(&self.played),
        };
        lab.run(commands).await?;
        lab.settle().await?;
        for react in *then {
            for command in react(&lab.own_events().await?).lines() {
                lab.run(command).await?;
                lab.settle().await?;
            }
        }
        self.judgment = judge(&lab.own_events().await?);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::test_logs::COURSE;

    #[test]
    fn a_lesson_labels_exactly_the_moves_of_its_puzzle() {
        for rules in PUZZLES {
            let mut goals = COURSE.lessons.iter().flat_map(|lesson| &lesson.goals);
            let goal = goals.find(|goal| goal.id == rules.goal).expect(rules.goal);
            assert_eq!(
                Vec::from_iter(goal.moves.iter().map(|it| it.id.as_str())),
                Vec::from_iter(rules.moves.iter().map(|it| it.id)),
                "the @move lines of {}",
                goal.id
            );
        }
    }
}
