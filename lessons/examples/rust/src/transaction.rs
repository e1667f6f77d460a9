//! The coordinator's record of a transaction, and the status that clients see.

use serde::{Deserialize, Serialize};

use crate::account::{Decision, Settlement};
use crate::legs::Legs;
use crate::validate::{Id, Timestamp};

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Run {
    pub txn_id: Id,
    pub legs: Legs,
    pub created_at: Option<Timestamp>,
    /// A deadline for starting. A transaction that has started can commit after it, so it is not
    /// stored.
    #[serde(skip_serializing)]
    pub not_after_ms: Option<Timestamp>,
}

#[derive(Serialize, Deserialize)]
pub struct Transaction {
    pub run: Run,
    pub decision: Option<Decision>,
    pub cause: Option<Cause>,
    /// The participants that have not responded to the decision.
    pub pending: Vec<Id>,
    #[serde(default)]
    pub mismatches: Vec<Mismatch>,
    pub retries: u32,
}

/// Why a transaction aborted.
#[derive(Serialize, Deserialize)]
pub struct Cause {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub account: Option<Id>,
    pub reason: String,
}

/// A participant's final response that does not confirm the decision.
#[derive(Serialize, Deserialize)]
pub struct Mismatch {
    pub account: Id,
    #[serde(flatten)]
    pub settlement: Settlement,
}

#[derive(Serialize)]
#[serde(tag = "outcome", rename_all = "kebab-case")]
pub enum Outcome {
    Unknown {
        pending: Vec<Id>,
    },
    Preparing {
        pending: Vec<Id>,
    },
    Committed(Progress),
    Aborted(Progress),
    Mixed {
        decision: &'static str,
        #[serde(flatten)]
        progress: Progress,
        mismatches: Vec<Mismatch>,
    },
    Conflict,
    /// The transaction is too old to tell whether it ran.
    Expired,
    /// The transaction never started and never will.
    Timeout,
}

#[derive(Serialize)]
pub struct Progress {
    #[serde(flatten)]
    cause: Option<Cause>,
    pending: Vec<Id>,
}

impl Transaction {
    pub fn new(run: Run) -> Self {
        let pending = run.legs.iter().map(|leg| leg.account.clone()).collect();
        Self { run, decision: None, cause: None, pending, mismatches: Vec::new(), retries: 0 }
    }

    pub fn into_outcome(self) -> Outcome {
        let Self { decision, cause, pending, mismatches, .. } = self;
        let Some(decision) = decision else { return Outcome::Preparing { pending } };
        let progress = Progress { cause, pending };
        let decision = match decision {
            Decision::Committed if mismatches.is_empty() => return Outcome::Committed(progress),
            Decision::Aborted if mismatches.is_empty() => return Outcome::Aborted(progress),
            Decision::Committed => "committed",
            Decision::Aborted => "aborted",
        };
        Outcome::Mixed { decision, progress, mismatches }
    }
}
