//! Judges a trial: a run of a user's client under injected faults.
//!
//! The verdict is a pure function of the event log. The fault proxy between the client and the lab
//! logs what the Durable Objects cannot see: the task, each request and response, and how the
//! client exited ([`ClientLifecycle`]). The verdict depends on the stored counter or balance, not
//! on the client's output.
//!
//! A client that completed its task never fails. A case whose fault was not injected is
//! inconclusive.

use serde::{Deserialize, Serialize};

use crate::trace::TraceEvent;
pub use crate::trace::client_lifecycle::{ClientLifecycle, Task};

mod calls;
mod count;
mod ending;
mod lead;
mod pay;

use calls::Trial;

/// The amount of one payment.
pub const PAYMENT: i64 = 10;

/// The result of a case.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// Passed.
    Held,
    /// Failed.
    Broke,
    /// Inconclusive.
    ProvedNothing,
}

/// One piece of evidence for a verdict.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fact {
    /// The event's sequence number.
    pub seq: u64,
    /// What happened there.
    pub sentence: String,
}

/// The verdict.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Verdict {
    /// The result.
    pub outcome: Outcome,
    /// A summary in one or two sentences.
    pub sentence: String,
    /// What took effect, the last relevant response, and what the client did next.
    pub proof: Vec<Fact>,
    /// What to change in the program.
    pub advice: String,
}

impl Verdict {
    fn passed(sentence: &str) -> Self {
        let (proof, advice) = (Vec::new(), String::new());
        Self { outcome: Outcome::Held, sentence: sentence.to_owned(), proof, advice }
    }

    fn inconclusive(sentence: String, advice: &str) -> Self {
        let (proof, advice) = (Vec::new(), advice.to_owned());
        Self { outcome: Outcome::ProvedNothing, sentence, proof, advice }
    }

    fn failed(sentence: String, proof: Vec<Fact>, advice: impl Into<String>) -> Self {
        Self { outcome: Outcome::Broke, sentence, proof, advice: advice.into() }
    }
}

fn fact(seq: u64, sentence: impl Into<String>) -> Fact {
    Fact { seq, sentence: sentence.into() }
}

/// Judges the log of a case. Returns `None` if it has no trial, or a client is still running.
pub fn judge(events: &[TraceEvent]) -> Option<Verdict> {
    let trial = Trial::read(events)?;
    if let Some(verdict) = ending::check_inconclusive(&trial) {
        return Some(verdict);
    }
    let violation = match trial.task {
        Task::Count => count::judge(&trial),
        Task::Pay => pay::judge(&trial),
        Task::Lead => lead::judge(&trial),
    };
    Some(violation.or_else(|| ending::judge(&trial)).unwrap_or_else(|| ending::passed(&trial)))
}
