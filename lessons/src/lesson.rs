//! A lesson, in the form that the front end loads from `/lessons/SLUG.json`.
//!
//! Prose is trusted HTML, rendered from Markdown at build time. The script is plain text, which
//! the front end parses ([`Lesson::parse_script`]) and runs.

use protocol::hash::fnv1a_64;
use serde::{Deserialize, Serialize};

use crate::case::Case;
use crate::catalogue::Entry;
use script::{Script, ScriptError, parse};

/// A compiled lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lesson {
    /// The lesson's entry in the course index.
    pub entry: Entry,
    /// The paper sections that the lesson covers: `L §5`.
    pub paper: Vec<String>,
    /// The case studies that the lesson reproduces.
    pub cases: Vec<Case>,
    /// The IDs of the papers' claims that the lesson tests.
    pub claims: Vec<String>,
    /// The introduction.
    pub intro_html: String,
    /// The prose for each of the script's variants, with the default first.
    pub variants: Vec<VariantProse>,
    /// Where the lesson continues after the first variant.
    #[serde(default)]
    pub then: Option<SecondHalf>,
    /// The prose for each of the script's steps, in order.
    pub steps: Vec<StepProse>,
    /// The closing summary.
    pub debrief_html: String,
    /// Links to the source code that determines the lesson's outcomes.
    pub sources: Vec<SourceLink>,
    /// The script.
    pub script: String,
    /// An optional second script, whose steps are measured instead of animated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub measure: Option<String>,
}

impl Lesson {
    /// Parses the script.
    pub fn parse_script(&self) -> Result<Script, ScriptError> {
        parse(&self.script)
    }

    /// The prose of a step.
    pub fn step(&self, id: &str) -> Option<&StepProse> {
        self.steps.iter().find(|step| step.id == id)
    }

    /// What Part 2 changes, if this is the first step that it shows.
    pub fn lead_in(&self, variant: &str, step: &str) -> Option<&str> {
        self.then.as_ref().filter(|then| then.variant == variant && then.from == step)?;
        self.variants.iter().find(|prose| prose.id == variant).map(|prose| prose.html.as_str())
    }
}

/// A second run of the script under different rules, which add or remove the fix. It is shown from
/// the first step that differs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecondHalf {
    /// The ID of the variant to switch to.
    pub variant: String,
    /// The ID of the first step to show. The learner has already seen the earlier steps.
    pub from: String,
}

/// The prose of one variant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VariantProse {
    /// The variant's ID in the script.
    pub id: String,
    /// The label in the variant selector.
    pub title: String,
    /// Explains which rule differs and what to watch for.
    pub html: String,
    /// The seconds that a live run waits, rounded up.
    pub live_seconds: u32,
}

/// The prose of one step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepProse {
    /// The step's ID in the script.
    pub id: String,
    /// The step's title in the script.
    pub title: String,
    /// The prose shown in every variant.
    pub html: String,
    /// Additional prose for specific variants.
    pub variant_html: Vec<VariantHtml>,
    /// The questions that can precede the step. The script selects one for each variant. The
    /// others remain for the votes that rooms have stored.
    pub predictions: Vec<Prediction>,
}

impl StepProse {
    /// The additional prose for `variant`, if any.
    pub fn in_variant(&self, variant: &str) -> Option<&str> {
        let found = self.variant_html.iter().find(|prose| prose.variant == variant);
        found.map(|prose| prose.html.as_str())
    }

    /// The question with this ID.
    pub fn prediction(&self, id: &str) -> Option<&Prediction> {
        self.predictions.iter().find(|prediction| prediction.id == id)
    }
}

/// Prose that belongs to one variant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VariantHtml {
    /// The variant's ID.
    pub variant: String,
    /// The prose.
    pub html: String,
}

/// A question to answer before the decisive step runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prediction {
    /// The question's ID in the script.
    pub id: String,
    /// The question.
    pub question_html: String,
    /// Three or four answers; exactly one is right.
    pub options: Vec<PredictionOption>,
}

impl Prediction {
    /// Whether the learner chooses a repair. Its options predict no outcome, and its step runs nothing.
    pub fn is_repair(&self) -> bool {
        self.options.iter().all(|option| option.outcome.is_empty())
    }

    /// The option indices in display order, which depends only on the question's ID. Saved answers
    /// use the original indices.
    pub fn shown_order(&self) -> Vec<usize> {
        // FNV's lowest bits are poorly mixed.
        let mut seed = fnv1a_64(self.id.bytes()) >> 16;
        let mut order: Vec<usize> = (0..self.options.len()).collect();
        // A Fisher-Yates shuffle.
        for n in (2..=order.len()).rev() {
            order.swap(n - 1, usize::try_from(seed % n as u64).unwrap_or(0));
            seed /= n as u64;
        }
        order
    }
}

/// One answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PredictionOption {
    /// The predicted outcome, as scripts spell it: `applied`, `fenced`. It is compared with the
    /// run's outcome. A golden test verifies the correct option's outcome. Empty for a repair.
    pub outcome: String,
    /// The option's text: what will happen and why.
    pub text_html: String,
    /// Explains why the option is correct or incorrect.
    pub explanation_html: String,
    /// Whether this is the correct option.
    pub right: bool,
}

/// A link from a lesson to a declaration in the source code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceLink {
    /// The link text.
    pub label: String,
    /// The file's path, relative to the repository root.
    pub file: String,
    /// The function, type or field.
    pub anchor: String,
    /// The declaration's line number, starting at 1.
    pub line: u32,
}

/// Maps a source file's repository path, as used in traces and lessons, to its URL on this site.
///
/// The site serves the files under `worker/protocol/src` that it was built from.
pub fn source_url(file: &str) -> String {
    format!("/source/{}", file.strip_prefix("worker/protocol/src/").unwrap_or(file))
}
