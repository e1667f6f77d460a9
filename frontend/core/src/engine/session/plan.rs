//! What a session knows about its script before anything runs: its steps, pages and questions.

use std::collections::BTreeMap;
use std::sync::Arc;

use lessons::catalog::short::is_short;
use lessons::former_names;
use lessons::lesson::{Goal, Lesson, Skipped, adapt_for_learner};
use protocol::control::OutboxAction;
use script::{Command, ObjectCommand, Predict, Script, Step};

use super::outline::{Outline, Page, Part};
use super::record::{NO_GUESS, Position};

/// A script, and how it is presented. Steps count from 1 within a variant.
#[derive(Clone, Debug)]
pub struct Plan {
    pub script: Arc<Script>,
    /// Set if the script is a lesson with two parts.
    pub outline: Option<Outline>,
    /// The lesson's slug, or `None` for a scenario.
    pub lesson: Option<String>,
    /// The goals that have been merged into the script.
    pub goals: Arc<[Goal]>,
    /// The option that works, for each question that asks for a repair.
    pub(super) repairs: BTreeMap<String, usize>,
    /// The IDs of the questions whose repair the learner writes.
    pub(super) editors: Vec<String>,
    /// The steps that the learner skips, each with the closest one that the script still has.
    pub skipped: Vec<(Skipped, String)>,
}

impl Plan {
    pub fn of_scenario(script: Script) -> Self {
        Self {
            script: Arc::new(script),
            outline: None,
            lesson: None,
            goals: Arc::default(),
            repairs: BTreeMap::new(),
            editors: Vec::new(),
            skipped: Vec::new(),
        }
    }

    pub fn of_lesson(script: Script, lesson: &Lesson) -> Self {
        let questions = lesson.steps.iter().flat_map(|step| &step.predictions);
        let repairs = questions.filter(|question| question.is_repair());
        let repairs = repairs.filter_map(|question| Some((question.id.clone(), question.right()?)));
        Self {
            outline: Outline::of(lesson, &script),
            lesson: Some(lesson.entry.slug.clone()),
            repairs: repairs.collect(),
            editors: lesson.editors.iter().map(|it| it.question.clone()).collect(),
            ..Self::of_scenario(script)
        }
    }

    /// The plan of a lesson in which each goal is one step. Changes `lesson` to match.
    pub fn with_goals(mut script: Script, lesson: &mut Lesson) -> Self {
        let watched = Self::of_scenario(script.clone());
        adapt_for_learner(&mut script, lesson);
        let plan = Self::of_lesson(script, lesson);
        let closest = |skipped: &Skipped| {
            let [before, mut after] = [&watched, &plan].map(|it| it.step_ids(&skipped.variant));
            let mut later = before.into_iter().skip_while(|id| *id != skipped.step);
            Some((skipped.clone(), later.find(|id| after.contains(id)).or_else(|| after.pop())?))
        };
        Self {
            goals: lesson.goals.as_slice().into(),
            skipped: lesson.skipped.iter().filter_map(closest).collect(),
            ..plan
        }
    }

    /// The page that a link to a step opens: the variant's introduction if there is no such step.
    pub fn linked(&self, variant: &str, step: &str) -> Position {
        let step = former_names::current_step(self.lesson.as_deref().unwrap_or_default(), step);
        let step = self.skipped.iter().find(|it| it.0.is(variant, step)).map_or(step, |it| &it.1);
        let found = self.script.find_step(variant, self.merged_id(variant, step));
        found
            .map_or(Position::new(variant, 0), |(variant, index)| Position::new(variant, index + 1))
    }

    pub fn goal(&self, variant: &str, step: usize) -> Option<&Goal> {
        let id = &self.step(variant, step)?.id;
        self.goals.iter().find(|goal| goal.id == *id)
    }

    /// The ID of the goal that replaces a step, or else the step's own.
    pub(super) fn merged_id<'a>(&'a self, variant: &str, step: &'a str) -> &'a str {
        self.goals.iter().find(|goal| goal.replaces(variant, step)).map_or(step, |goal| &goal.id)
    }

    pub(crate) fn is_wrong_repair(&self, question: &str, option: usize) -> bool {
        option != NO_GUESS && self.repairs.get(question).is_some_and(|right| *right != option)
    }

    /// `variant` if the script has it, or else the default one.
    pub(crate) fn known_variant<'a>(&'a self, variant: &'a str) -> &'a str {
        let is_known = self.script.variants.iter().any(|known| known.id == variant);
        if is_known { variant } else { self.script.default_variant() }
    }

    pub fn step_ids(&self, variant: &str) -> Vec<String> {
        self.script.steps_of(variant).map(|step| step.id.clone()).collect()
    }

    pub fn n_steps(&self, variant: &str) -> usize {
        self.script.steps_of(variant).count()
    }

    fn step(&self, variant: &str, step: usize) -> Option<&Step> {
        let mut steps = self.script.steps.iter().filter(|step| step.only.includes(variant));
        steps.nth(step.checked_sub(1)?)
    }

    /// Whether the setup gives objects a state that an empty log lacks, such as a balance.
    pub(crate) fn has_initial_state(&self, variant: &str) -> bool {
        let mut setup = self.script.setup.iter().filter(|line| line.only.includes(variant));
        let opening = self.script.code(variant).and_then(|code| code.opening_requests().ok());
        setup.any(|line| matches!(line.command, Command::Client { .. }))
            || opening.is_some_and(|requests| !requests.is_empty())
    }

    pub fn part(&self, variant: &str) -> Option<Part> {
        self.outline.as_ref()?.part(variant)
    }

    pub fn page(&self, variant: &str, step: usize) -> Page {
        Page::at(self.outline.as_ref(), variant, step, self.n_steps(variant))
    }

    /// The page that a position stands for. Part 2 follows the last step of Part 1 directly.
    /// A position beyond the last page stands for that page.
    pub fn resolve(&self, position: &Position) -> Position {
        let variant = self.known_variant(&position.variant);
        match (&self.outline, self.part(variant)) {
            (Some(outline), Some(Part::One)) if position.step > outline.n_first => {
                Position::new(outline.variant(Part::Two), outline.n_shared + 1)
            }
            _ => Position::new(variant, position.step.min(self.last_page(variant))),
        }
    }

    /// The step number of the variant's last page.
    pub fn last_page(&self, variant: &str) -> usize {
        self.n_steps(variant) + 1
    }

    /// The number that the learner sees for a step, and the lesson's number of steps.
    pub fn numbering(&self, variant: &str, step: usize) -> (usize, usize) {
        match self.outline.as_ref().zip(self.part(variant)) {
            Some((outline, part)) => (outline.number(part, step), outline.n_total),
            None => (step, self.n_steps(variant)),
        }
    }

    /// The script's `predict` directive for a step.
    pub fn prediction(&self, variant: &str, step: usize) -> Option<&Predict> {
        self.step(variant, step)?.prediction(variant)
    }

    /// A step's first command, if it acts on a held message and the step has no question. A short
    /// version never waits for a delivery, and a goal has its own.
    pub fn initial_delivery(&self, variant: &str, step: usize) -> Option<&Command> {
        let step = self.step(variant, step).filter(|_| self.goal(variant, step).is_none())?;
        let first = step.lines.iter().find(|line| line.only.includes(variant))?;
        let is_manual = matches!(
            first.command,
            Command::Object(_, ObjectCommand::Waiting { action: OutboxAction::Deliver, .. })
        ) && step.prediction(variant).is_none()
            && !self.lesson.as_deref().is_some_and(is_short);
        is_manual.then_some(&first.command)
    }
}
