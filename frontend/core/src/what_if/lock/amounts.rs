//! The money in the lock scenario. It has no sliders: the user changes it in the script.

use lessons::script::{ClientCommand, Command, Term, TimedScript, Value};

use crate::what_if::commands;

/// Keeps every sum far below the largest value that a store accepts.
const AMOUNT_MAX: i64 = 1_000_000_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Amounts {
    pub(super) opening: i64,
    /// What A takes.
    pub(super) debit: i64,
    /// What B adds. Only this update is ever retried after it has landed.
    pub(super) deposit: i64,
}

impl Amounts {
    pub(super) const DEFAULT: Self = Self { opening: 100, debit: 5, deposit: 20 };

    /// Reads a script's first write, and the first debit and deposit after it.
    pub(super) fn guess(script: &TimedScript) -> Option<Self> {
        let written = commands(script).filter_map(|command| match command {
            Command::Act {
                act: ClientCommand::Write { value, .. } | ClientCommand::Apply { value, .. },
                ..
            } => constant(value),
            _ => None,
        });
        let written: Vec<_> = written.collect();
        let (opening, updates) = written.split_first()?;
        Some(Self {
            opening: *opening,
            debit: -*updates.iter().find(|amount| **amount < 0)?,
            deposit: *updates.iter().find(|amount| **amount > 0)?,
        })
    }

    /// The balance once both updates have landed.
    pub(super) fn correct_balance(self) -> i64 {
        self.opening - self.debit + self.deposit
    }
}

/// The number that a value ends with: -5 for `A.balance-5`.
fn constant(value: &Value) -> Option<i64> {
    let &(is_subtracted, Term::Number(number)) = value.terms.last()? else { return None };
    let sign = if is_subtracted { -1 } else { 1 };
    (-AMOUNT_MAX..=AMOUNT_MAX).contains(&number).then(|| sign * number)
}
