//! The two papers' claims and the lab's verdict on each.

use serde::{Deserialize, Serialize};

use crate::papers::case::Case;

/// Each paper's claim ID prefix and title.
pub const PAPERS: [(char, &str); 2] = [
    ('L', "The Leader You Never Elected"),
    ('C', "Coordinator Failure Domains in Durable-Object 2PC"),
];

/// The data for the `/claims` page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Findings {
    /// Every claim of the papers, in their order.
    pub claims: Vec<Claim>,
    /// Every case that is cited anywhere.
    pub cases: Vec<Case>,
}

/// A claim that one of the papers makes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Claim {
    /// The paper, the section and a keyword: `L5.strict`.
    pub id: String,
    /// The section that makes the claim: `L §5`.
    pub section: String,
    /// A paraphrase of the claim.
    pub says: String,
    /// The result of testing the claim.
    pub verdict: Verdict,
    /// The evidence: what the lab shows, under which condition, or why it does not test the claim.
    pub shown: String,
    /// The lesson step that demonstrates the result.
    #[serde(flatten)]
    pub at: Option<Place>,
}

/// A step of a lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    /// The lesson's slug.
    pub lesson: String,
    /// The variant's ID.
    pub variant: String,
    /// The step's ID.
    pub step: String,
}

impl Place {
    /// The URL that opens the lesson at this step.
    pub fn url(&self) -> String {
        format!("/lessons/{}?rules={}&step={}", self.lesson, self.variant, self.step)
    }
}

/// The result of testing a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// The claim holds.
    Holds,
    /// The claim holds under a condition that the paper does not state.
    HoldsIf,
    /// The claim is false, either in general or for the published code.
    Refuted,
    /// The lab does not test the claim.
    NotShown,
}

impl Verdict {
    /// Every verdict, with the most surprising first.
    pub const ALL: [Self; 4] = [Self::Refuted, Self::HoldsIf, Self::Holds, Self::NotShown];

    /// The display label.
    pub fn word(self) -> &'static str {
        match self {
            Self::Holds => "Holds",
            Self::HoldsIf => "Holds with a condition",
            Self::Refuted => "Refuted",
            Self::NotShown => "Not shown here",
        }
    }

    /// The CSS class.
    pub fn class(self) -> &'static str {
        match self {
            Self::Holds => "holds",
            Self::HoldsIf => "holds-if",
            Self::Refuted => "refuted",
            Self::NotShown => "not-shown",
        }
    }
}
