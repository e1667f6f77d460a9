//! A lesson, in the form that the front end loads from `/lessons/SLUG.json`.
//!
//! Prose is trusted HTML, rendered from Markdown at build time. The script is plain text, which
//! the front end parses ([`Lesson::parse_script`]) and runs.

mod editor;
mod focus;
mod goal;
mod listing;
mod picture;
mod talk;

use protocol::hash::fnv1a_64;
use serde::{Deserialize, Serialize};

use crate::catalog::Entry;
use crate::papers::case::Case;
use script::{Script, ScriptError, parse};

pub use editor::*;
pub use focus::*;
pub use goal::*;
pub use listing::*;
pub use picture::*;
pub use talk::*;

/// The most invariants that the diagram shows while they hold.
pub const INVARIANTS_MAX: usize = 3;

/// A compiled lesson. The default is an empty one, for a diagram that is outside the course.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
    /// The JSON of the scripts' [compiled models](script::compiler::preload), if they have any. It stays
    /// text, so that only such a lesson loads the code that reads it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub models: Option<String>,
    /// An optional second script, whose steps are measured instead of animated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub measure: Option<String>,
    /// The keywords of the invariants that the lesson is about. If empty, the front end chooses.
    pub invariants: Vec<String>,
    /// What the diagram emphasizes in each step of every variant, in order.
    pub focus: Vec<StepFocus>,
    /// Whether the diagram shows the inside of one Durable Object instead of the whole lab.
    pub shows_anatomy: bool,
    /// What Part 2 has changed, if the two diagrams of Compare do not show it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub comparison: Option<String>,
    /// The code that the steps show.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub listings: Vec<Listing>,
    /// Where each optional ending starts, which the takeaways offer.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub endings: Vec<SecondHalf>,
    /// The steps that a learner plays instead of watching.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub goals: Vec<Goal>,
    /// The steps that only a room watches.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub skipped: Vec<Skipped>,
    /// The repairs that the learner writes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub editors: Vec<Editor>,
    /// The runs of the repairs that the learner can choose.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attempts: Option<Attempts>,
    /// What a step with [`Replacement::Designs`] compares.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub designs: Option<Designs>,
    /// The questions that a presenter can answer with one of the attempts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub what_ifs: Vec<WhatIf>,
    /// What a short version projects in place of its takeaways' text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub takeaway: Option<Takeaway>,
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

    /// The focus of each step of one variant, in order.
    pub fn focus_of(&self, variant: &str) -> Vec<StepFocus> {
        self.focus.iter().filter(|step| step.variant == variant).cloned().collect()
    }

    /// The focus of a variant's step, counting from 1.
    pub fn focus_at(&self, variant: &str, step: usize) -> Option<&StepFocus> {
        self.focus.iter().filter(|step| step.variant == variant).nth(step.checked_sub(1)?)
    }

    /// The question with this ID, and its step.
    pub fn question(&self, id: &str) -> Option<(&StepProse, &Prediction)> {
        self.steps.iter().find_map(|step| Some((step, step.prediction(id)?)))
    }

    /// The scripted run of a question's option, if our objects can run it.
    pub fn attempt(&self, question: &str, option: usize) -> Option<&StepFocus> {
        let variant = Attempts::variant(question, option);
        self.attempts.as_ref()?.steps.iter().find(|step| step.variant == variant)
    }

    /// The editor of the question with this ID.
    pub fn editor(&self, question: &str) -> Option<&Editor> {
        self.editors.iter().find(|editor| editor.question == question)
    }

    /// The what-if that has this ID, or had it when a room stored it.
    pub fn what_if(&self, id: &str) -> Option<&WhatIf> {
        let id = crate::former_names::current_what_if(id);
        self.what_ifs.iter().find(|what_if| what_if.id == id)
    }

    /// Whether a variant has the step with this ID.
    pub fn has_step(&self, variant: &str, step: &str) -> bool {
        self.focus.iter().any(|it| it.variant == variant && it.step == step)
    }

    /// The action of a step that runs as soon as it opens, because it has no question.
    pub fn immediate_action(&self, script: &Script, variant: &str, step: usize) -> Option<&str> {
        let asks =
            script.steps_of(variant).nth(step.checked_sub(1)?)?.prediction(variant).is_some();
        self.focus_at(variant, step)?.action.as_deref().filter(|_| !asks)
    }

    /// The code that a step shows, counting from 1. The introduction, 0, shows the first step's.
    pub fn listings_at(&self, variant: &str, step: usize) -> Vec<&Listing> {
        self.focus_at(variant, step.max(1)).map(|step| self.listings_of(step)).unwrap_or_default()
    }

    /// The code that a step of the lesson, or of its attempts, shows.
    pub fn listings_of(&self, step: &StepFocus) -> Vec<&Listing> {
        step.listings
            .iter()
            .filter_map(|id| self.listings.iter().find(|listing| listing.id == *id))
            .collect()
    }
}

/// A script with one step, and a variant for each repair or what-if that can be watched.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempts {
    /// The script.
    pub script: String,
    /// Each variant's step.
    pub steps: Vec<StepFocus>,
}

impl Attempts {
    /// The variant for a question's option: `gap-1` for the first.
    pub fn variant(question: &str, option: usize) -> String {
        format!("{question}-{}", option + 1)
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
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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

    /// The index of the correct option.
    pub fn right(&self) -> Option<usize> {
        self.options.iter().position(|option| option.right)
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
