//! Works out which updates a write erased or repeated, and what a balance should be.
//!
//! A write stores a value, not a change. Its deposit or debit is the difference from the value that
//! it was computed from. `updates` finds that value, and the updates that the write
//! erased. This module says what they were worth.

use super::Lineage;
use super::retries::Retry;
use crate::ids::{Label, NodeId};
use crate::sorted::SortedMap;
use crate::trace::{OFF_SCRIPT_STEP, Storage, TraceEvent, TraceKind, sender_of};

/// Only a change to this key is a deposit or a debit.
const BALANCE: &str = "balance";

/// An applied write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Update {
    /// The index of its event.
    pub index: usize,
    /// The client that sent it.
    pub writer: Option<Label>,
    /// The value that it stored.
    pub value: i64,
    /// The deposit, or the debit if negative. `None` unless it changed an existing balance.
    pub amount: Option<i64>,
}

/// What an applied write did to its key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WriteEffect {
    /// The key that it wrote.
    pub key: Label,
    /// Whether the key's values have names, and so are no amounts.
    pub is_state: bool,
    /// The write itself.
    pub write: Update,
    /// The write whose value it replaced.
    pub replaced: Option<Update>,
    /// The index of the read, or of the client's own write, that it was computed from.
    pub basis: Option<usize>,
    /// Whether it was already in flight when the value that it replaced was written.
    pub is_late: bool,
    /// The updates that it erased, oldest first. An update that was applied twice is listed once.
    pub lost: Vec<Update>,
    /// The index of the earlier write with the same idempotency key. Without a key, that of the
    /// first attempt, provided that the value now contains the operation twice.
    pub original: Option<usize>,
    /// The deposit or debit that it added for the second time.
    pub repeated: Option<i64>,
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
    /// The rest of the difference from `expected`: earlier damage that the balance still has.
    pub earlier_surplus: i64,
}

impl WriteEffect {
    /// Whether the write is known to have left the value no worse than it was.
    pub fn is_harmless(&self) -> bool {
        match self.books {
            Some(books) => books.surplus == 0,
            None => self.keeps_value(),
        }
    }

    /// Whether it stored the value that was there already.
    pub fn keeps_value(&self) -> bool {
        self.replaced.as_ref().is_some_and(|old| old.value == self.write.value)
    }

    /// Whether its key holds an amount of money.
    pub fn is_balance(&self) -> bool {
        self.key.as_str() == BALANCE && !self.is_state
    }
}

/// A change that a client meant to make once. Retries, and updates with one idempotency key, are
/// one operation.
#[derive(Clone, Debug)]
struct Operation {
    first: Update,
    /// How often the stored value contains it.
    n_stored: usize,
}

/// The history of one key.
#[derive(Clone, Debug, Default)]
struct Register {
    latest: Option<Update>,
    /// The position of each write's operation, by the index of the write's event.
    positions: SortedMap<usize, usize>,
    /// The position of the operation with each idempotency key.
    keyed: SortedMap<Label, usize>,
    operations: Vec<Operation>,
    /// Each update's value, by the index of its event.
    values: SortedMap<usize, i64>,
    /// Each write that may be a retry, with the write that it would repeat.
    suspects: Vec<(usize, usize)>,
    /// The stored value minus what it should be.
    surplus: i64,
}

/// The history of every resource's keys.
#[derive(Clone, Debug, Default)]
pub(super) struct Ledgers {
    registers: SortedMap<(NodeId, Label), Register>,
    /// The index of the first write with each idempotency key.
    originals: SortedMap<(NodeId, Label), usize>,
    /// Each change to a resource's surplus, with the index of its event.
    imbalances: Vec<(usize, NodeId, i64)>,
}

impl Ledgers {
    /// See [`super::Checkers::imbalances`].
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
    /// `retry` is set if it follows an unacknowledged write, without a key.
    pub(super) fn observe(
        &mut self,
        index: usize,
        event: &TraceEvent,
        lineage: Option<&Lineage>,
        retry: Option<Retry>,
        is_state: bool,
    ) -> Option<WriteEffect> {
        let retried = retry.filter(|it| it.is_certain).map(|it| it.first);
        let node = &event.node;
        match &event.kind {
            TraceKind::WriteApplied { key, value, write_id, .. } => {
                let first = write_id.clone().map(|id| self.originals.entry((node.clone(), id)));
                let original = first.map(|first| *first.or_insert(index)).filter(|at| *at != index);
                let register = self.registers.entry((node.clone(), key.clone())).or_default();
                let parent = lineage?.parent.filter(|_| key.as_str() == BALANCE && !is_state);
                let amount = parent.map(|parent| value - register.values[&parent]);
                let writer = event.request.as_ref().and_then(sender_of);
                let write = Update { index, writer, value: *value, amount };
                if lineage?.update == index {
                    register.add_update(&write, write_id.as_ref(), retried);
                }
                register.positions.insert(index, register.positions[&lineage?.update]);
                register
                    .suspects
                    .extend(retry.filter(|it| !it.is_certain).map(|it| (index, it.first)));
                let before = register.surplus;
                let effect = register.apply(key, is_state, write, lineage?, original);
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
            // Only a lesson has this step. Its clients do retry, so the totals count those retries.
            kind if kind.step() == Some(OFF_SCRIPT_STEP) => {
                for ((resource, _), register) in self.registers.iter_mut() {
                    if register.confirm_retries() {
                        self.imbalances.push((index, resource.clone(), register.surplus));
                    }
                }
                None
            }
            _ => None,
        }
    }
}

impl Register {
    fn add_update(&mut self, update: &Update, write_id: Option<&Label>, retried: Option<usize>) {
        let next = self.operations.len();
        let position = match write_id {
            Some(id) => *self.keyed.entry(id.clone()).or_insert(next),
            None => retried.and_then(|first| self.positions.get(&first).copied()).unwrap_or(next),
        };
        if position == next {
            self.operations.push(Operation { first: update.clone(), n_stored: 0 });
        }
        self.positions.insert(update.index, position);
        self.values.insert(update.index, update.value);
    }

    fn apply(
        &mut self,
        key: &Label,
        is_state: bool,
        write: Update,
        lineage: &Lineage,
        original: Option<usize>,
    ) -> WriteEffect {
        let own = self.positions[&lineage.update];
        let n_before = self.operations[own].n_stored;
        let lost = self.recount(lineage);
        let Operation { first, n_stored } = &self.operations[own];
        let is_repeat = *n_stored > n_before.max(1);
        let extra = write.amount.filter(|_| is_repeat);
        let counted = if first.index == write.index { write.amount } else { Some(0) };
        let replaced = self.latest.replace(write.clone());
        // A client that has seen no value sets the balance, and the books start again from there.
        let counted =
            counted.filter(|_| key.as_str() == BALANCE && !is_state && lineage.basis.is_some());
        let books = counted.zip(replaced.as_ref()).map(|(counted, replaced)| {
            let expected = replaced.value.saturating_sub(self.surplus).saturating_add(counted);
            let amounts = lost.iter().filter_map(|update| update.amount);
            let surplus = amounts.fold(extra.unwrap_or(0), i64::saturating_sub);
            let earlier_surplus = write.value.saturating_sub(expected).saturating_sub(surplus);
            Books { expected, surplus, earlier_surplus }
        });
        self.surplus = books.map_or(0, |books| write.value.saturating_sub(books.expected));
        WriteEffect {
            key: key.clone(),
            is_state,
            is_late: replaced.as_ref().is_some_and(|replaced| replaced.index > lineage.sent),
            repeated: extra.filter(|_| extra == first.amount),
            basis: lineage.basis,
            write,
            replaced,
            lost,
            original: original.or(is_repeat.then_some(first.index)),
            books,
        }
    }

    /// Counts each suspect that has repeated an amount as a retry. Returns whether there was one.
    fn confirm_retries(&mut self) -> bool {
        let before = self.surplus;
        for (retry, first) in std::mem::take(&mut self.suspects) {
            let (Some(&own), Some(&original)) =
                (self.positions.get(&retry), self.positions.get(&first))
            else {
                continue;
            };
            let amounts = [own, original].map(|position| self.operations[position].first.amount);
            if let [Some(amount), Some(other)] = amounts
                && own != original
                && amount == other
            {
                self.operations[original].n_stored +=
                    std::mem::take(&mut self.operations[own].n_stored);
                self.positions.values_mut().filter(|it| **it == own).for_each(|it| *it = original);
                self.surplus = self.surplus.saturating_add(amount);
            }
        }
        self.surplus != before
    }

    /// Counts the operations in the new value, and returns those that it no longer contains.
    fn recount(&mut self, lineage: &Lineage) -> Vec<Update> {
        for update in &lineage.added {
            self.operations[self.positions[update]].n_stored += 1;
        }
        let mut lost = Vec::new();
        for update in &lineage.erased {
            let operation = &mut self.operations[self.positions[update]];
            operation.n_stored -= 1;
            lost.extend((operation.n_stored == 0).then(|| operation.first.clone()));
        }
        lost
    }
}
