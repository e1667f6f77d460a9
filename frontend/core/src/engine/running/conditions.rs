//! The faults that are in effect.

use super::{Actor, Move};

/// The moves that began them, oldest first.
#[derive(Clone, Debug, Default)]
pub(super) struct Conditions(Vec<Move>);

impl Conditions {
    pub(super) fn is_clear(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn all(&self) -> &[Move] {
        &self.0
    }

    pub(super) fn has(&self, fault: Move) -> bool {
        self.0.contains(&fault)
    }

    pub(super) fn is_halted(&self, actor: Actor) -> bool {
        self.has(Move::Halt(actor))
    }

    pub(super) fn is_reachable(&self, actor: Actor) -> bool {
        !self.is_halted(actor) && !self.has(Move::Partition(actor))
    }

    /// The moves that end a fault.
    pub(super) fn repairs(&self) -> impl Iterator<Item = Move> {
        self.0.iter().filter_map(|fault| match *fault {
            Move::Halt(actor) => Some(Move::Recover(actor)),
            Move::Partition(actor) => Some(Move::Heal(actor)),
            _ => None,
        })
    }

    /// A fault cannot begin twice, or end before it has begun.
    pub(super) fn allows(&self, next: Move) -> bool {
        match next {
            Move::Recover(_) | Move::Heal(_) => self.repairs().any(|repair| repair == next),
            _ => !self.has(next),
        }
    }

    pub(super) fn apply(&mut self, done: Move) {
        match done {
            Move::Recover(actor) => self.end(Move::Halt(actor)),
            Move::Heal(actor) => self.end(Move::Partition(actor)),
            Move::CrashUndecided => self.0.push(Move::Halt(Actor::Coordinator)),
            _ => self.0.extend(done.is_fault().then_some(done)),
        }
    }

    pub(super) fn end(&mut self, fault: Move) {
        self.0.retain(|other| *other != fault);
    }
}
