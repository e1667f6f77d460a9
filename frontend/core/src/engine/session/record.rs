//! The learner's record: their position, and their progress and answers in each variant.
//!
//! Invariant: the record is enough to rebuild any lab, so losing a lab loses nothing.

use std::collections::BTreeMap;

/// The chosen option, by question ID.
pub type Answers = BTreeMap<String, usize>;

/// The answer recorded when the learner skips a question. It is never a valid option index.
pub const NO_GUESS: usize = usize::MAX;

/// A page of a script.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Position {
    pub variant: String,
    /// 0 is the introduction. [`super::outline`] lists what follows the last step.
    pub step: usize,
}

impl Position {
    pub fn new(variant: &str, step: usize) -> Self {
        Self { variant: variant.to_owned(), step }
    }
}

/// What the learner has done in one variant.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Run {
    /// The number of steps that the learner has started.
    pub n_reached: usize,
    pub answers: Answers,
    /// The IDs of the goals that the learner has reached without being shown how.
    pub won: Vec<String>,
    /// A live lab to continue in. It is set only while no page is changing that lab, so a reload or
    /// a second tab never continues from the middle of a step.
    pub lab: Option<String>,
}

static NOT_STARTED: Run = Run { n_reached: 0, answers: Answers::new(), won: Vec::new(), lab: None };

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Record {
    pub position: Position,
    /// The runs, by variant.
    pub runs: BTreeMap<String, Run>,
}

impl Record {
    /// A record with one run, which is open at `step`.
    pub fn new(variant: &str, step: usize, run: Run) -> Self {
        let mut record = Self { position: Position::new(variant, step), runs: BTreeMap::new() };
        if run != NOT_STARTED {
            *record.run_mut() = run;
        }
        record
    }

    /// A record in which the first `n_steps` have run, and the last of them is open.
    pub fn after(variant: &str, n_steps: usize) -> Self {
        Self::new(variant, n_steps, Run { n_reached: n_steps, ..Run::default() })
    }

    pub(crate) fn run_of(&self, variant: &str) -> &Run {
        self.runs.get(variant).unwrap_or(&NOT_STARTED)
    }

    /// The run of the open variant.
    pub fn run(&self) -> &Run {
        self.run_of(&self.position.variant)
    }

    pub(crate) fn run_mut(&mut self) -> &mut Run {
        self.runs.entry(self.position.variant.clone()).or_default()
    }
}
