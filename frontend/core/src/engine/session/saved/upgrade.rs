//! Converts a position that an earlier release saved, or that was saved with another version of the
//! lesson's script, to today's form and step numbers.

use lessons::former_names;
use protocol::trace::{TraceEvent, TraceKind};
use script::{Command, Script};
use serde::Deserialize;

use super::Place;
use crate::engine::session::outline::Part;
use crate::engine::session::plan::Plan;
use crate::engine::session::record::Answers;

/// A [`Place`] as any release has written it.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct StoredPlace {
    lab: String,
    variant: String,
    step: usize,
    #[serde(default)]
    pub answers: Answers,
    #[serde(default)]
    won: Vec<String>,
    /// Whether a step was running, which leaves the lab unusable.
    #[serde(default)]
    running: bool,
    #[serde(default)]
    digest: u32,
    #[serde(default)]
    step_ids: Vec<String>,
    /// A release that lacks this saved only the open variant.
    #[serde(default)]
    n_reached: Option<usize>,
    #[serde(default)]
    others: Vec<Self>,
}

impl StoredPlace {
    /// `digest` identifies today's script, and `results` holds the latest answer to each question.
    pub fn upgrade(&self, plan: &Plan, digest: u32, results: &Answers) -> Place {
        let is_current = self.digest == digest;
        let renumber = |step| if is_current { step } else { renumber(self, plan, step) };
        let variant = plan.known_variant(&self.variant);
        let step = renumber(self.step);
        let n_reached = match self.n_reached {
            Some(n_reached) => renumber(n_reached + 1) - 1,
            None => last_answered(plan, variant, &self.answers).max(step.saturating_sub(1)),
        };
        let mut others: Vec<_> =
            self.others.iter().map(|other| other.upgrade(plan, digest, results)).collect();
        if self.n_reached.is_none() && plan.part(variant) == Some(Part::Two) {
            others.push(part_one(plan, results));
        }
        Place {
            lab: if is_current && !self.running { self.lab.clone() } else { String::new() },
            variant: self.variant.clone(),
            step,
            answers: self.answers.clone(),
            won: self.won.clone(),
            digest,
            step_ids: plan.step_ids(variant),
            n_reached,
            others,
        }
    }
}

#[cfg(test)]
impl From<&Place> for StoredPlace {
    fn from(place: &Place) -> Self {
        protocol::json::from_str(&serde_json::to_string(place).unwrap()).unwrap()
    }
}

/// Rebuilds Part 1 from the learner's answers.
fn part_one(plan: &Plan, results: &Answers) -> Place {
    let variant = plan.script.default_variant();
    let questions = plan.script.steps_of(variant).filter_map(|step| step.prediction(variant));
    let answers = questions.filter_map(|it| Some((it.id.clone(), *results.get(&it.id)?))).collect();
    let n_reached = last_answered(plan, variant, &answers);
    Place { variant: variant.to_owned(), answers, n_reached, ..Place::default() }
}

/// Converts a step of the script that `place` was saved with to a step of today's script.
fn renumber(place: &StoredPlace, plan: &Plan, step: usize) -> usize {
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
pub(super) fn renumber_by_log(
    log: &[TraceEvent],
    plan: &Plan,
    variant: &str,
    step: usize,
) -> usize {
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
pub(super) fn is_from_earlier_script(log: &[TraceEvent], plan: &Plan, variant: &str) -> bool {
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
