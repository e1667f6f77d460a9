//! The faults that a replay repeats.

use super::moves::Cue;
use super::{Design, Record, Settings};

/// A new run that begins by repeating the faults of another.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan {
    pub(super) design: Design,
    pub(super) settings: Settings,
    pub(super) balance: i64,
    pub(super) cues: Vec<Cue>,
    /// The damage that the design is meant to fix.
    pub(super) before: Option<String>,
    /// The replay stops when this takes effect, unless a fault is still to come.
    pub(super) fix: Option<Fix>,
}

/// One of the two parts of a design.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fix {
    Guard,
    Keys,
}

impl Plan {
    pub(super) fn new(design: Design, cues: Vec<Cue>) -> Self {
        let Record { settings, balance, .. } = Record::new(design);
        Self { design, settings, balance, cues, before: None, fix: None }
    }

    pub(super) fn repeating(record: Record) -> Self {
        let Record { design, settings, balance, moves } = record;
        Self { settings, balance, ..Self::new(design, moves.into_iter().map(Cue::Exact).collect()) }
    }

    pub(super) fn start(&self) -> Record {
        Record { settings: self.settings, balance: self.balance, ..Record::new(self.design) }
    }
}
