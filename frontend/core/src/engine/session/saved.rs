//! Converts between a [`Record`] and its stored form.

#[cfg(test)]
mod tests;
pub mod upgrade;

use protocol::hash::fnv1a_32;
use serde::Serialize;

use super::plan::Plan;
use super::record::{Answers, Position, Record, Run};

/// The stored form of a learner's record in a lesson. [`upgrade::StoredPlace`] reads it back.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Place {
    /// The ID of a live lab to continue in, or an empty string.
    lab: String,
    /// The script variant.
    variant: String,
    /// Which step is open; 0 is the introduction.
    step: usize,
    answers: Answers,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    won: Vec<String>,
    /// A hash of the script that ran in the lab.
    digest: u32,
    /// The variant's step IDs, which locate `step` after the script changes.
    step_ids: Vec<String>,
    /// The number of steps that the learner has started.
    n_reached: usize,
    /// The other variants that the learner has opened. Their `step` is unused.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    others: Vec<Self>,
}

/// Identifies what a lesson runs: its published `script`, and the steps that `plan` replaces or skips.
pub fn digest(script: &str, plan: &Plan) -> u32 {
    let replaced = plan.goals.iter().flat_map(|goal| &goal.steps);
    let changed = replaced.chain(plan.skipped.iter().map(|it| &it.0.step));
    // A lab resumes on the time that its log records, so that declaration makes no difference.
    let script = script.replacen("time held\n", "", 1);
    fnv1a_32(script.bytes().chain(changed.flat_map(|id| id.bytes())))
}

/// `digest` identifies the lesson's script.
pub fn to_place(record: &Record, plan: &Plan, digest: u32) -> Place {
    let place = |variant: &str| {
        let Run { n_reached, answers, won, lab } = record.run_of(variant).clone();
        Place {
            lab: lab.unwrap_or_default(),
            variant: variant.to_owned(),
            answers,
            won,
            digest,
            step_ids: plan.step_ids(variant),
            n_reached,
            ..Place::default()
        }
    };
    let Position { variant, step } = &record.position;
    let others = record.runs.keys().filter(|other| *other != variant).map(|other| place(other));
    Place { step: *step, others: others.collect(), ..place(variant) }
}

/// Skips any variant that the lesson does not have.
pub fn to_record(place: &Place, plan: &Plan) -> Record {
    let is_known = |place: &&Place| {
        place.variant.is_empty() || plan.known_variant(&place.variant) == place.variant
    };
    let mut record = Record::after(plan.script.default_variant(), 0);
    for saved in place.others.iter().chain([place]).filter(is_known) {
        let variant = plan.known_variant(&saved.variant);
        let run = Run {
            n_reached: saved.n_reached.min(plan.n_steps(variant)),
            answers: saved.answers.clone(),
            won: saved.won.clone(),
            lab: Some(saved.lab.clone()).filter(|lab| !lab.is_empty()),
        };
        if run != Run::default() {
            record.runs.insert(variant.to_owned(), run);
        }
        if saved.variant == place.variant {
            record.position = Position::new(variant, saved.step);
        }
    }
    record
}

/// The record of a learner who has reached the step with this `number`, as imported progress says.
pub fn from_progress(number: usize, plan: &Plan, results: &Answers) -> Record {
    let first = plan.script.default_variant();
    let (variant, step) = match &plan.outline {
        Some(outline) => {
            let (part, step) = outline.locate(number);
            (outline.variant(part), step)
        }
        None => (first, number),
    };
    let step = step.min(plan.n_steps(variant));
    let run = |variant: &str, n_reached: usize| {
        let questions = (1..=n_reached).filter_map(|step| plan.prediction(variant, step));
        let answers = questions.filter_map(|it| Some((it.id.clone(), *results.get(&it.id)?)));
        Run { n_reached, answers: answers.collect(), ..Run::default() }
    };
    // The open step's question or goal is still to do, unless its answer was imported. A wrong repair
    // stays the first choice, but leaves its question open.
    let is_finished =
        |id: &String| results.get(id).is_some_and(|it| !plan.is_wrong_repair(id, *it));
    let is_answered = plan.prediction(variant, step).is_none_or(|it| is_finished(&it.id));
    let is_pending = !is_answered || plan.goal(variant, step).is_some();
    let open = Run { n_reached: step.saturating_sub(is_pending.into()), ..run(variant, step) };
    let mut record = Record::new(variant, step, open);
    if variant != first {
        record.runs.insert(first.to_owned(), run(first, plan.n_steps(first)));
    }
    record
}
