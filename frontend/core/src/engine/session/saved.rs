//! Converts between a [`Record`] and its stored form, which every release can have written.

use lessons::former_names;
use protocol::trace::{TraceEvent, TraceKind};
use script::{Command, Script};
use serde::{Deserialize, Serialize};

use super::outline::Part;
use super::plan::Plan;
use super::record::{Answers, Position, Record, Run};

/// The stored form of a learner's record in a lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    /// The ID of a live lab to continue in, or an empty string.
    pub lab: String,
    /// The script variant.
    pub variant: String,
    /// Which step is open; 0 is the introduction.
    pub step: usize,
    #[serde(default)]
    pub answers: Answers,
    /// Whether a step was running when this was saved. Only older releases set it.
    #[serde(default)]
    pub running: bool,
    /// A hash of the script that ran in the lab. Releases up to 0.2 did not save one.
    #[serde(default)]
    pub digest: u32,
    /// The variant's step IDs, which locate `step` after the script changes. Empty if not saved.
    #[serde(default)]
    pub step_ids: Vec<String>,
    /// The number of steps that the learner has started. Older releases did not save it.
    #[serde(default)]
    pub n_reached: Option<usize>,
    /// The other variants that the learner has opened. Their `step` is unused.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub others: Vec<Self>,
}

/// `digest` identifies the lesson's script.
pub fn to_place(record: &Record, plan: &Plan, digest: u32) -> Place {
    let place = |variant: &str| {
        let Run { n_reached, answers, lab } = record.run_of(variant).clone();
        Place {
            lab: lab.unwrap_or_default(),
            variant: variant.to_owned(),
            answers,
            digest,
            step_ids: plan.step_ids(variant),
            n_reached: Some(n_reached),
            ..Place::default()
        }
    };
    let Position { variant, step } = &record.position;
    let others = record.runs.keys().filter(|other| *other != variant).map(|other| place(other));
    Place { step: *step, others: others.collect(), ..place(variant) }
}

/// `results` holds the latest answer to each question. Releases that saved only the open variant
/// have Part 1's answers nowhere else.
pub fn to_record(place: &Place, plan: &Plan, digest: u32, results: &Answers) -> Record {
    let is_known = |place: &&Place| {
        place.variant.is_empty() || plan.known_variant(&place.variant) == place.variant
    };
    let mut record = Record::after(plan.script.default_variant(), 0);
    for saved in place.others.iter().chain([place]).filter(is_known) {
        let is_current = saved.digest == digest;
        let renumber = |step| if is_current { step } else { renumber(saved, plan, step) };
        let variant = plan.known_variant(&saved.variant);
        let step = renumber(saved.step);
        let n_reached = match saved.n_reached {
            Some(n_reached) => renumber(n_reached + 1) - 1,
            None => last_answered(plan, variant, &saved.answers).max(step.saturating_sub(1)),
        };
        let is_resumable = is_current && !saved.running && !saved.lab.is_empty();
        let run = Run {
            n_reached: n_reached.min(plan.n_steps(variant)),
            answers: saved.answers.clone(),
            lab: is_resumable.then(|| saved.lab.clone()),
        };
        if run != Run::default() {
            record.runs.insert(variant.to_owned(), run);
        }
        if saved.variant == place.variant {
            record.position = Position::new(variant, step);
        }
    }
    if place.n_reached.is_none() && plan.part(&record.position.variant) == Some(Part::Two) {
        let first = plan.script.default_variant();
        let questions = plan.script.steps_of(first).filter_map(|step| step.prediction(first));
        let answers =
            questions.filter_map(|asked| Some((asked.id.clone(), *results.get(&asked.id)?)));
        let mut run = Run::default();
        run.answers.extend(answers);
        run.n_reached = last_answered(plan, first, &run.answers);
        record.runs.insert(first.to_owned(), run);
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
        Run { n_reached, answers: answers.collect(), lab: None }
    };
    // The open step's question or goal is still to do, unless its answer was imported.
    let is_answered = plan.prediction(variant, step).is_none_or(|it| results.contains_key(&it.id));
    let is_pending = !is_answered || plan.goal(variant, step).is_some();
    let mut record =
        Record::new(variant, step, run(variant, step.saturating_sub(is_pending.into())));
    if variant != first {
        record.runs.insert(first.to_owned(), run(first, plan.n_steps(first)));
    }
    record
}

/// Converts a step of the script that `place` was saved with to a step of today's script.
fn renumber(place: &Place, plan: &Plan, step: usize) -> usize {
    let saved = Some(place.step_ids.clone()).filter(|ids| !ids.is_empty());
    let listed = || former_names::former_steps(plan.lesson.as_deref()?, &place.variant);
    let Some(former) = saved.or_else(listed) else { return step };
    let variant = plan.known_variant(&place.variant);
    let former: Vec<_> = former.iter().map(|id| plan.merged_id(variant, id).to_owned()).collect();
    former_names::current_position(step, &former, &plan.step_ids(variant))
}

/// A room's `step` in today's script, if its lab ran another script and has to be replaced.
pub fn migrated_step(log: &[TraceEvent], plan: &Plan, variant: &str, step: usize) -> Option<usize> {
    if is_from_earlier_script(log, plan, variant) {
        return Some(renumber_by_log(log, plan, variant, step));
    }
    (!has_setup_of(&plan.script, variant, log)).then_some(step)
}

/// Whether a lab holds its clocks and its messages, if the script's steps rely on that.
fn has_setup_of(script: &Script, variant: &str, log: &[TraceEvent]) -> bool {
    let has = |is_kind: fn(&TraceKind) -> bool| log.iter().any(|it| is_kind(&it.kind));
    let sets_delivery = script
        .setup
        .iter()
        .any(|it| it.only.includes(variant) && matches!(it.command, Command::Delivery(_)));
    (!script.holds_time || has(TraceKind::is_time_marker))
        && (!sets_delivery || has(|it| matches!(it, TraceKind::DeliverySet { .. })))
}

/// Like [`renumber`], for a room, which saves no step IDs. Its `log` has those that have run.
fn renumber_by_log(log: &[TraceEvent], plan: &Plan, variant: &str, step: usize) -> usize {
    let logged = logged_steps(log, plan);
    let listed = plan.lesson.as_deref().and_then(|slug| former_names::former_steps(slug, variant));
    let current = plan.step_ids(variant);
    let former = listed.filter(|listed| listed.starts_with(&logged)).unwrap_or_else(|| {
        let rest = current.iter().skip_while(|id| Some(*id) != logged.last()).skip(1);
        logged.iter().chain(rest).cloned().collect()
    });
    former_names::current_position(step, &former, &current)
}

/// Whether a lesson's `log` has other steps than today's script.
fn is_from_earlier_script(log: &[TraceEvent], plan: &Plan, variant: &str) -> bool {
    !plan.step_ids(variant).starts_with(&logged_steps(log, plan))
}

/// The IDs of the lesson's present and former steps in `log`.
fn logged_steps(log: &[TraceEvent], plan: &Plan) -> Vec<String> {
    let Some(slug) = &plan.lesson else { return Vec::new() };
    let is_scripted = |id: &&str| {
        let is_removed = former_names::current_step(former_names::lesson_with(slug, id), id) != *id;
        is_removed || plan.script.steps.iter().any(|step| step.id == *id)
    };
    log.iter()
        .filter_map(|event| event.kind.step())
        .filter(is_scripted)
        .map(str::to_owned)
        .collect()
}

fn last_answered(plan: &Plan, variant: &str, answers: &Answers) -> usize {
    let is_answered = |step: &usize| {
        plan.prediction(variant, *step).is_some_and(|question| answers.contains_key(&question.id))
    };
    (1..=plan.n_steps(variant)).rfind(is_answered).unwrap_or(0)
}

#[cfg(test)]
mod tests;
