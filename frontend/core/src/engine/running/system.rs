//! Either system, with the record of its moves.

use super::deposits::Deposits;
use super::model::{Effect, Model};
use super::record::MOVES_MAX;
use super::transfers::Transfers;
use super::transfers::progress::Leg;
use super::{Actor, Design, Move, Record};

/// A new lab repeats a run of at most this many moves whole. A longer one could fill that lab too.
const REPLAYED_MAX: usize = 30;

/// A system after the moves in its record.
#[derive(Clone, Debug)]
pub struct System {
    pub record: Record,
    pub(super) state: State,
    /// Whether a request that no move sent has changed the lab.
    pub(super) has_diverged: bool,
    /// The part of the record since a round last ended at rest.
    tail: Record,
}

#[derive(Clone, Debug)]
pub(super) enum State {
    Deposits(Box<Deposits>),
    Transfers(Box<Transfers>),
}

impl System {
    /// The state before the first move of `record`.
    pub fn at_start_of(record: &Record) -> Self {
        let &Record { design, settings, balance, .. } = record;
        let state = match design {
            Design::Deposits { guard, has_keys } => {
                State::Deposits(Box::new(Deposits::new(guard, has_keys, settings, balance)))
            }
            Design::Transfers => State::Transfers(Box::new(Transfers::new(balance))),
        };
        let record = Record { balance, ..record.restarted() };
        Self { tail: record.clone(), record, state, has_diverged: false }
    }

    pub(super) fn model(&self) -> &dyn Model {
        match &self.state {
            State::Deposits(deposits) => deposits.as_ref(),
            State::Transfers(transfers) => transfers.as_ref(),
        }
    }

    pub(super) fn is_full(&self) -> bool {
        self.record.moves.len() >= MOVES_MAX
    }

    /// Whether an update or a transfer is in progress, with no fault to keep it from finishing.
    pub(super) fn is_mid_round(&self) -> bool {
        self.model().conditions().is_clear() && self.model().balance_at_rest().is_none()
    }

    /// Whether only a new run can follow.
    pub fn is_over(&self) -> bool {
        self.model().is_damaged() || self.has_diverged || self.is_full()
    }

    pub(super) fn allows(&self, next: Move) -> bool {
        let model = self.model();
        (next == Move::Expire || !self.is_over())
            && model.conditions().allows(next)
            && model.allows(next)
    }

    /// The next move toward an actor's next line. Time that is due passes first.
    pub(super) fn step_of(&self, actor: Actor) -> Option<Move> {
        let next = match self.model().next() {
            None | Some(Move::Run(_)) => Move::Run(actor),
            Some(due) => due,
        };
        let is_up = !self.model().conditions().is_halted(actor);
        (is_up && !self.is_over() && self.allows(next)).then_some(next)
    }

    pub(super) fn apply(&mut self, done: Move, effect: Effect<'_>) -> Option<String> {
        if self.model().has_ended_round()
            && let Some(balance) = self.model().balance_at_rest()
        {
            self.tail = Record { balance, ..self.record.restarted() };
        }
        self.tail.moves.push(done);
        self.record.moves.push(done);
        match &mut self.state {
            State::Deposits(deposits) => deposits.apply(done, effect),
            State::Transfers(transfers) => transfers.apply(done, effect),
        }
    }

    /// Whether one of the `stuck` clients has got to a result since `before`, or all of the `stuck`
    /// participants have.
    pub(super) fn has_progressed(&self, before: &Self, stuck: &[Actor]) -> bool {
        let has_finished = match (&self.state, &before.state) {
            (State::Deposits(now), State::Deposits(before)) => {
                stuck.iter().any(|it| now.has_progressed(before, *it))
            }
            (State::Transfers(now), State::Transfers(before)) => {
                let is_free = |it: &Actor| now.transfer.leg(*it) != Leg::InDoubt;
                now.transfer.is_done
                    || now.transfer.number > before.upcoming().number
                    || !stuck.is_empty() && stuck.iter().all(is_free)
            }
            _ => false,
        };
        let is_at_rest = self.record != before.record && self.model().balance_at_rest().is_some();
        has_finished || is_at_rest || self.model().is_damaged()
    }

    /// The record from which another lab can continue.
    pub fn continuation(&self) -> Record {
        let moves = &self.record.moves;
        // What a restarted counter does depends on every token before it.
        let is_whole = moves.len() <= REPLAYED_MAX || moves.contains(&Move::LoseStorage);
        if is_whole { &self.record } else { &self.tail }.clone()
    }
}
