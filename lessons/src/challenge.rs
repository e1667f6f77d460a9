//! A challenge's text, as the front end loads it from `/challenges/SLUG.json`.
//!
//! The moves, the fewest-moves figure and the verdicts on the fixes are not here: the model checker
//! computes them (`model_checker::challenge`).

use serde::{Deserialize, Serialize};

use crate::lesson::Editor;

/// A challenge's entry in `/challenges/index.json`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChallengeSummary {
    /// `get-past-the-fence`. No lesson has the same slug.
    pub slug: String,
    /// The title.
    pub title: String,
    /// The protocol under attack.
    pub topic: Topic,
    /// The goal, as one sentence of plain text.
    pub goal: String,
    /// The slug of the lesson that teaches the idea.
    pub lesson: String,
    /// That lesson's title.
    pub lesson_title: String,
}

/// The protocol that a challenge attacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Topic {
    /// Leases and fencing tokens.
    Leases,
    /// Two-phase commit.
    TwoPhaseCommit,
}

impl Topic {
    /// The heading for this topic's challenges.
    pub fn label(self) -> &'static str {
        match self {
            Self::Leases => "Leases and fencing",
            Self::TwoPhaseCommit => "Two-phase commit",
        }
    }
}

/// The text of one challenge.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Challenge {
    /// The entry in the index.
    pub summary: ChallengeSummary,
    /// The position in the index, from 1.
    pub number: usize,
    /// `easy`, `medium` or `hard`.
    #[serde(default)]
    pub difficulty: String,
    /// The situation, shown before the goal.
    pub setup_html: String,
    /// The first hint, which is a question to think about.
    pub hint_html: String,
    /// Why the attack works, shown after a win.
    pub explanation_html: String,
    /// The flaw in one sentence of plain text, shown below the diagram after a win.
    #[serde(default)]
    pub cause: String,
    /// The question above the fixes, as plain text.
    pub fix_prompt: String,
    /// Three or four fixes, in display order.
    pub fixes: Vec<Fix>,
    /// The ID of the fix that holds, for grading a room's vote. A test compares it with the model
    /// checker's verdicts.
    #[serde(default)]
    pub right_fix: String,
    /// The JSON of the [compiled models](script::compiler::preload) that its clients run, with and
    /// without each fix. A two-phase commit challenge has none.
    #[serde(default)]
    pub models: Option<String>,
    /// Lets the learner write a fix, with a suggestion for each of the others. It needs a model.
    #[serde(default)]
    pub editor: Option<Editor>,
}

impl Challenge {
    /// The zero-based position of a fix, which is also its answer in a room's vote.
    pub fn fix_index(&self, id: &str) -> Option<usize> {
        self.fixes.iter().position(|fix| fix.id == id)
    }
}

/// A plausible fix, which may be wrong.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fix {
    /// The ID for links and for the model checker.
    pub id: String,
    /// The title, as plain text.
    pub title: String,
    /// The code change.
    pub change: Vec<ChangeLine>,
    /// Why the fix works or fails, shown with the verdict.
    pub explanation_html: String,
}

/// A line of a code change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeLine {
    /// Whether the fix adds, removes or keeps the line.
    pub kind: ChangeKind,
    /// The code, without a leading `+` or `-`.
    pub text: String,
}

/// What a fix does to a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ChangeKind {
    /// The line is unchanged.
    Context,
    /// The fix adds the line.
    Added,
    /// The fix removes the line.
    Removed,
}
