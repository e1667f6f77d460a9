//! A goal: steps that a learner plays instead of watching.
//!
//! A lesson is published as a room watches it. [`adapt_for_learner`] derives the lesson that a
//! learner plays, in which each goal is one step.

use serde::{Deserialize, Serialize};

use crate::lesson::{Lesson, RowLabel, StepFocus, StepProse};
use script::{Script, Step, VariantFilter};

/// What the learner must make happen, and the scripted steps that show one way to do it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Goal {
    /// The ID of the merged step. It also selects the front end's game.
    pub id: String,
    /// The variant that has the goal.
    pub variant: String,
    /// The consecutive steps that it replaces.
    pub steps: Vec<String>,
    /// The step's title.
    pub title: String,
    /// The situation.
    pub html: String,
    /// The goal, in one sentence.
    pub task: String,
    /// What to try after a miss that has no hint of its own.
    pub hint: Option<String>,
    /// The ID of each miss that has its own hint, and that hint.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub miss_hints: Vec<(String, String)>,
    /// The name of the first call in the clients' function, if the script has a model.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_call: Option<String>,
    /// The buttons of a puzzle.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub moves: Vec<MoveText>,
    /// Each state of an unfinished run: the ID that the game gives it, and its caption.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub statuses: Vec<(String, String)>,
    /// The IDs of the listings to show. If empty, those of the last step.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub listings: Vec<String>,
    /// Each way to miss: the ID that the game gives it, and its caption.
    #[serde(default)]
    pub misses: Vec<(String, String)>,
    /// The caption of every win.
    pub caption: String,
    /// What every win teaches.
    pub won_html: String,
    /// The author's wording for rows, which must fit every run.
    pub row_labels: Vec<RowLabel>,
}

/// The words on a puzzle's button.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MoveText {
    /// The ID that the puzzle gives the move.
    pub id: String,
    /// It makes sense out of context: `Crash server 3`.
    pub label: String,
    /// A second line, such as `stays down`. May be empty.
    pub detail: String,
}

impl Goal {
    /// Notes the job that the goal's variant has in `script`.
    pub fn with_job(self, script: &Script) -> Self {
        let mut gaps = script.interpreters(&self.variant).into_iter().flat_map(|it| it.gaps());
        Self { first_call: gaps.next().map(|gap| gap.call.to_string()), ..self }
    }

    /// Whether the goal replaces this step.
    pub fn replaces(&self, variant: &str, step: &str) -> bool {
        self.variant == variant && self.steps.iter().any(|own| own == step)
    }
}

/// A step that a learner skips, because they have played what it shows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Skipped {
    /// The variant's ID.
    pub variant: String,
    /// The step's ID.
    pub step: String,
}

impl Skipped {
    /// Whether it is this step.
    pub fn is(&self, variant: &str, step: &str) -> bool {
        self.variant == variant && self.step == step
    }
}

/// Merges each goal's steps, and leaves out the skipped ones. Part 2 fast-forwards through those at
/// its start, and the others don't run.
pub fn adapt_for_learner(script: &mut Script, lesson: &mut Lesson) {
    merge_steps(script, lesson);
    merge_focus(lesson);
    for skipped @ Skipped { variant, step } in &lesson.skipped {
        let next = script.steps_of(variant).skip_while(|it| it.id != *step).nth(1);
        let then = lesson.then.as_mut().filter(|it| skipped.is(&it.variant, &it.from));
        if let Some((then, next)) = then.zip(next) {
            then.from.clone_from(&next.id);
        } else {
            remove_steps(script, variant, |it| it.id == *step);
            lesson.focus.retain(|it| !skipped.is(&it.variant, &it.step));
        }
    }
}

/// The other variants keep the steps.
fn remove_steps(script: &mut Script, variant: &str, is_removed: impl Fn(&Step) -> bool) {
    let others = script.variants.iter().map(|it| &it.id).filter(|id| *id != variant);
    script.steps.retain_mut(|step| {
        if !is_removed(step) {
            return true;
        }
        step.only.0 = others.clone().filter(|id| step.only.includes(id)).cloned().collect();
        !step.only.0.is_empty()
    });
}

/// Replaces each goal's steps with one that runs all of their commands and asks no question.
pub fn merge_steps(script: &mut Script, lesson: &mut Lesson) {
    for goal in &lesson.goals {
        let is_replaced = |step: &Step| goal.steps.contains(&step.id);
        let Some(first) = script.steps.iter().position(is_replaced) else { continue };
        let replaced = script.steps.iter().filter(|step| is_replaced(step));
        let lines = replaced.flat_map(|step| &step.lines);
        let merged = Step {
            number: script.steps[first].number,
            id: goal.id.clone(),
            title: goal.title.clone(),
            only: VariantFilter(vec![goal.variant.clone()]),
            predicts: Vec::new(),
            lines: lines.filter(|line| line.only.includes(&goal.variant)).cloned().collect(),
        };
        script.steps.insert(first, merged);
        remove_steps(script, &goal.variant, is_replaced);
        for then in lesson.then.iter_mut().filter(|it| goal.replaces(&it.variant, &it.from)) {
            then.from.clone_from(&goal.id);
        }
        lesson.steps.push(StepProse {
            id: goal.id.clone(),
            title: goal.title.clone(),
            html: goal.html.clone(),
            variant_html: Vec::new(),
            predictions: Vec::new(),
        });
    }
}

/// Does the same for the diagram. A goal has the damage of its last step.
fn merge_focus(lesson: &mut Lesson) {
    for goal in &lesson.goals {
        let is_replaced = |step: &StepFocus| goal.replaces(&step.variant, &step.step);
        let Some(first) = lesson.focus.iter().position(is_replaced) else { continue };
        let replaced: Vec<_> = lesson.focus.extract_if(.., |step| is_replaced(step)).collect();
        let last = &replaced[replaced.len() - 1];
        let listings = if goal.listings.is_empty() { &last.listings } else { &goal.listings };
        let merged = StepFocus {
            listings: listings.clone(),
            step: goal.id.clone(),
            nodes: replaced.iter().flat_map(|step| step.nodes.clone()).collect(),
            caption: Some(goal.caption.clone()),
            row_labels: goal.row_labels.clone(),
            starts_scenario: replaced[0].starts_scenario,
            // A win can take any number of moves.
            n_commands: usize::MAX,
            action: None,
            hides_timers: true,
            ..last.clone()
        };
        lesson.focus.insert(first, merged);
        // The goal's rows stay on screen until the next scenario.
        let continues =
            |step: &&mut StepFocus| step.variant == goal.variant && !step.starts_scenario;
        for step in lesson.focus[first + 1..].iter_mut().take_while(continues) {
            step.hides_timers = true;
        }
    }
}
