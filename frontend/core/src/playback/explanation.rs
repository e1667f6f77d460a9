//! Explains a finding at three lengths: a label, a caption and the answer to "Why?". Every page, every
//! export and the command line render these.
//!
//! [`Cause`] has what led to the damage. The modules here say what the damage is, and which safeguard
//! was missing: one each for a [write](mod@write), a stated [rule], and the other [invariants](invariant).

use super::cause::{Cause, Length};
use super::history::History;
use super::verdict::{Damage, Finding};
use super::{Names, Playback};
use crate::wording::capitalize;

pub(super) mod label;
mod invariant;
mod rule;
pub(crate) mod safeguard;
pub(crate) mod write;

/// What a finding did, and what led to it. Its [label](label::current) needs no cause.
pub(crate) struct Explanation<'a> {
    log: &'a Playback,
    finding: &'a Finding,
    pub(crate) cause: Cause,
}

/// The answer to "Why?".
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answer {
    /// What the events show about a user's code. It comes first, because the caption has told the events.
    pub diagnosis: Option<String>,
    /// The events that led to the result, in their order.
    pub cause: Option<String>,
    /// Their result, with code in backticks.
    pub sentence: String,
    /// The indexes of the evidence, in log order. All are before the snapshot's cursor.
    pub events: Vec<usize>,
}

impl<'a> Explanation<'a> {
    /// No event before `start` counts.
    pub(crate) fn of(log: &'a Playback, finding: &'a Finding, start: usize) -> Self {
        Self { log, finding, cause: Cause::of_finding(log, finding, start) }
    }

    /// The explanation of a run's worst damage.
    pub(crate) fn of_run(log: &'a Playback) -> Option<Self> {
        Some(Self::of(log, log.verdict_on(0..log.len()).headline()?, 0))
    }

    pub(crate) fn caption(&self, names: &Names) -> String {
        let result = self.result(names);
        self.opening(names).map_or(result.clone(), |cause| format!("{cause} {result}"))
    }

    /// The part of the caption that says what led to the damage.
    pub(crate) fn opening(&self, names: &Names) -> Option<String> {
        self.cause.text(self.length(), self.log, names)
    }

    /// The main mistake in the clients' code, in one sentence.
    pub(crate) fn mistake(&self, names: &Names) -> Option<String> {
        self.cause.diagnoses(self.log, names).into_iter().next()
    }

    /// The part of the caption that says what the damage is.
    pub(crate) fn result(&self, names: &Names) -> String {
        match &self.finding.damage {
            Damage::BrokenRule(broken) => rule::result(self, names, broken, self.length()),
            Damage::Write(effect) => write::result(self.log, names, self.finding, effect),
            _ => invariant::result(self.log, names, self.finding),
        }
    }

    /// How much of the cause the caption has. The result of a write says itself what its client knew.
    pub(crate) fn length(&self) -> Length {
        if self.finding.broken_rule().is_some() { Length::Caption } else { Length::Faults }
    }

    pub(crate) fn why(&self, history: History<'_>) -> Answer {
        let (finding, names) = (self.finding, &history.snapshot.emphasis.names);
        let answer = match &finding.damage {
            Damage::BrokenRule(broken) => {
                let result = Answer::new(rule::result(self, names, broken, Length::Whole));
                Answer { diagnosis: diagnosis(&self.cause, history), ..result }
            }
            Damage::Write(effect) => write::mechanism(history, &self.cause, effect),
            _ => invariant::mechanism(history, finding)
                .unwrap_or_else(|| Answer::new(finding.sentence.clone())),
        };
        answer.citing(self.log.evidence_of(finding, history.start)).after(&self.cause, history)
    }
}

/// What a cause shows about the clients' code.
pub(crate) fn diagnosis(cause: &Cause, history: History<'_>) -> Option<String> {
    let names = &history.snapshot.emphasis.names;
    let repeat = cause.repeat.map(|updates| write::repeat(history.log, names, updates));
    cause
        .diagnoses(history.log, names)
        .into_iter()
        .chain(repeat)
        .reduce(|all, next| format!("{all} {next}"))
}

impl Answer {
    pub(crate) fn new(sentence: String) -> Self {
        Self { sentence: capitalize(&sentence), ..Self::default() }
    }

    /// Any diagnosis, and then the cause with its result.
    pub fn paragraphs(&self) -> impl Iterator<Item = String> + use<> {
        let story = self
            .cause
            .as_ref()
            .map_or(self.sentence.clone(), |it| format!("{it} {}", self.sentence));
        self.diagnosis.clone().into_iter().chain([story])
    }

    pub fn text(&self) -> String {
        Vec::from_iter(self.paragraphs()).join(" ")
    }

    /// Opens the answer with what led to its result.
    pub(crate) fn after(self, cause: &Cause, history: History<'_>) -> Self {
        let opening = cause.text(Length::Whole, history.log, &history.snapshot.emphasis.names);
        Self { cause: opening, ..self }.citing(cause.events(Length::Whole))
    }

    pub(crate) fn citing(mut self, events: impl IntoIterator<Item = usize>) -> Self {
        self.events.extend(events);
        self.events.sort_unstable();
        self.events.dedup();
        self
    }
}
