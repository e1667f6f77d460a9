//! Works out which updates a write erased or repeated, and what a balance should be.
//!
//! A write stores a value, not a change. Its deposit or debit is the difference from the value that
//! its client last saw. So each write has a parent, and a value contains exactly the updates of its
//! ancestors. The invariant checkers decide whether a write did harm. This module says how much.

use std::collections::BTreeMap;

use protocol::ids::{Label, NodeId};
use protocol::invariant::{Invariant, Violation};
use protocol::trace::{Storage, TraceEvent, TraceKind, sender_of};

/// Only a change to this key is a deposit or a debit.
const BALANCE: &str = "balance";

/// An applied write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Update {
    /// The index of its event.
    pub index: usize,
    pub writer: Option<Label>,
    pub value: i64,
    /// The deposit, or the debit if negative. `None` unless it changed an existing balance.
    pub amount: Option<i64>,
    /// The position of the write that it was computed from.
    parent: Option<usize>,
}

/// What an applied write did to its key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WriteEffect {
    pub key: Label,
    pub write: Update,
    /// The write whose value it replaced.
    pub replaced: Option<Update>,
    /// The index of the read, or of the client's own write, that it was computed from.
    pub basis: Option<usize>,
    /// The updates that it erased, oldest first.
    pub lost: Vec<Update>,
    /// The index of the earlier write with the same idempotency key.
    pub original: Option<usize>,
    /// `None` if the key is no balance, or if the log does not say what the client meant to add.
    pub books: Option<Books>,
}

/// A balance after a write, compared with the deposits and debits that were accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Books {
    /// What the balance should be.
    pub expected: i64,
    /// The money that this write created, or lost if negative.
    pub surplus: i64,
}

impl WriteEffect {
    /// Whether the write is known to have left the value no worse than it was.
    pub(crate) fn is_harmless(&self) -> bool {
        let is_same = self.replaced.as_ref().is_some_and(|old| old.value == self.write.value);
        match self.books {
            Some(books) => books.surplus == 0 || books.expected == self.write.value,
            None => is_same && self.original.is_some() && self.lost.is_empty(),
        }
    }

    pub(crate) fn is_balance(&self) -> bool {
        self.key.as_str() == BALANCE
    }
}

/// The history of one key.
#[derive(Clone, Debug, Default)]
struct Register {
    writes: Vec<Update>,
    /// For each client: the position of the last write that it saw, and the event at which it did.
    seen: BTreeMap<Label, (Option<usize>, usize)>,
    /// The stored value minus what it should be.
    surplus: i64,
}

/// The history of every resource's keys.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ledgers {
    registers: BTreeMap<(NodeId, Label), Register>,
    /// The index of the first write with each idempotency key.
    originals: BTreeMap<(NodeId, Label), usize>,
    /// Each change to a resource's surplus, with the index of its event.
    imbalances: Vec<(usize, NodeId, i64)>,
}

impl Ledgers {
    /// See [`crate::playback::Playback::imbalances`].
    pub(super) fn imbalances(&self, cursor: usize) -> Vec<(NodeId, i64)> {
        let mut latest: Vec<(NodeId, i64)> = Vec::new();
        for (_, node, surplus) in self.imbalances.iter().rev().filter(|(at, ..)| *at < cursor) {
            if latest.iter().all(|(other, _)| other != node) {
                latest.push((node.clone(), *surplus));
            }
        }
        latest.retain(|(_, surplus)| *surplus != 0);
        latest
    }

    /// Observes the event at `index`, and returns its effect if it is an applied write.
    pub(super) fn observe(
        &mut self,
        index: usize,
        event: &TraceEvent,
        violations: &[Violation],
    ) -> Option<WriteEffect> {
        let (node, client) = (&event.node, || event.request.as_ref().and_then(sender_of));
        match &event.kind {
            TraceKind::ValueRead { key, .. } => {
                let register = self.registers.entry((node.clone(), key.clone())).or_default();
                register.seen.insert(client()?, (register.writes.len().checked_sub(1), index));
                None
            }
            TraceKind::WriteApplied { key, value, write_id, .. } => {
                let violates = |invariant| violations.iter().any(|one| one.invariant == invariant);
                let first = write_id.clone().map(|id| self.originals.entry((node.clone(), id)));
                let original = first.map(|first| *first.or_insert(index));
                let original = original.filter(|_| violates(Invariant::OneEffectPerWriteId));
                let register = self.registers.entry((node.clone(), key.clone())).or_default();
                let write =
                    Update { index, writer: client(), value: *value, amount: None, parent: None };
                let before = register.surplus;
                let effect =
                    register.apply(key, write, violates(Invariant::NoLostUpdate), original);
                if register.surplus != before {
                    self.imbalances.push((index, node.clone(), register.surplus));
                }
                Some(effect)
            }
            TraceKind::Crashed { storage: Some(Storage::Lost), .. } => {
                self.registers.retain(|(at, _), _| at != node);
                self.originals.retain(|(at, _), _| at != node);
                self.imbalances.push((index, node.clone(), 0));
                None
            }
            _ => None,
        }
    }
}

impl Register {
    fn apply(
        &mut self,
        key: &Label,
        mut write: Update,
        is_lost_update: bool,
        original: Option<usize>,
    ) -> WriteEffect {
        let (latest, replaced) = (self.writes.len().checked_sub(1), self.writes.last().cloned());
        let seen = write.writer.as_ref().and_then(|writer| self.seen.get(writer)).copied();
        write.parent = seen.filter(|_| is_lost_update).map_or(latest, |(position, _)| position);
        let parent = write.parent.filter(|_| key.as_str() == BALANCE);
        write.amount = parent.map(|parent| write.value - self.writes[parent].value);
        // A client that has seen no value sets the balance, and the books start again from there.
        let books = seen.and(write.amount).zip(replaced.as_ref()).map(|(amount, replaced)| {
            let counted = if original.is_some() { 0 } else { amount };
            let expected = (replaced.value - self.surplus).saturating_add(counted);
            Books { expected, surplus: write.value - replaced.value - counted }
        });
        self.surplus = books.map_or(0, |books| write.value.saturating_sub(books.expected));
        let lost = self.missing_from(write.parent, latest);
        if let Some(writer) = &write.writer {
            self.seen.insert(writer.clone(), (Some(self.writes.len()), write.index));
        }
        self.writes.push(write.clone());
        let basis = seen.map(|(_, index)| index);
        WriteEffect { key: key.clone(), write, replaced, basis, lost, original, books }
    }

    /// The updates that the value at position `new` contains, and the one at `old` does not.
    fn missing_from(&self, mut old: Option<usize>, mut new: Option<usize>) -> Vec<Update> {
        let mut missing = Vec::new();
        while let Some(later) = old.max(new).filter(|_| old != new) {
            let update = &self.writes[later];
            if new > old {
                missing.push(update.clone());
                new = update.parent;
            } else {
                old = update.parent;
            }
        }
        missing.reverse();
        missing
    }
}
