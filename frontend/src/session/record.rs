//! The learner's record: their position, and their progress and answers in each variant.
//!
//! Invariant: the record is enough to rebuild any lab, so losing a lab loses nothing.

use std::collections::BTreeMap;

use crate::browser::storage::Answers;

/// The answer recorded when the learner skips a question. It is never a valid option index.
pub(crate) const NO_GUESS: usize = usize::MAX;

/// A page of a script.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Position {
    pub(crate) variant: String,
    /// 0 is the introduction. [`super::outline`] lists what follows the last step.
    pub(crate) step: usize,
}

impl Position {
    pub(crate) fn new(variant: &str, step: usize) -> Self {
        Self { variant: variant.to_owned(), step }
    }
}

/// What the learner has done in one variant.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Run {
    /// The number of steps that the learner has started.
    pub(crate) n_reached: usize,
    pub(crate) answers: Answers,
    /// A live lab to continue in. It is set only while no page is changing that lab, so a reload or
    /// a second tab never continues from the middle of a step.
    pub(crate) lab: Option<String>,
}

static NOT_STARTED: Run = Run { n_reached: 0, answers: Answers::new(), lab: None };

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Record {
    pub(super) position: Position,
    /// The runs, by variant.
    pub(super) runs: BTreeMap<String, Run>,
}

impl Record {
    /// A record with one run, which is open at `step`.
    pub(crate) fn new(variant: &str, step: usize, run: Run) -> Self {
        let mut record = Self { position: Position::new(variant, step), runs: BTreeMap::new() };
        if run != NOT_STARTED {
            *record.run_mut() = run;
        }
        record
    }

    /// A record in which the first `n_steps` have run, and the last of them is open.
    pub(crate) fn after(variant: &str, n_steps: usize) -> Self {
        Self::new(variant, n_steps, Run { n_reached: n_steps, ..Run::default() })
    }

    pub(super) fn run_of(&self, variant: &str) -> &Run {
        self.runs.get(variant).unwrap_or(&NOT_STARTED)
    }

    /// The run of the open variant.
    pub(super) fn run(&self) -> &Run {
        self.run_of(&self.position.variant)
    }

    pub(super) fn run_mut(&mut self) -> &mut Run {
        self.runs.entry(self.position.variant.clone()).or_default()
    }
}
