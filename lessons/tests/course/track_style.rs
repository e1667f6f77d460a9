//! Checks that the tracks' lessons are short, name their actions, and say everything once.
#![cfg(feature = "publish")]

use std::collections::BTreeSet;

use lessons::html::plain_text;
use lessons::lesson::{Lesson, merge_steps};
use script::{Script, Step};
use serde_json::Value;

use crate::COURSE;

const STEPS_MAX: usize = 7;

/// A lesson as a learner plays it, in which each goal is one step.
struct Played {
    lesson: Lesson,
    script: Script,
}

impl Played {
    fn all() -> impl Iterator<Item = Self> {
        COURSE.lessons.iter().map(|lesson| {
            let (mut lesson, mut script) = (lesson.clone(), script::parse(&lesson.script).unwrap());
            merge_steps(&mut script, &mut lesson);
            Self { lesson, script }
        })
    }

    fn in_tracks() -> impl Iterator<Item = Self> {
        Self::all().filter(|it| it.lesson.entry.track().is_some_and(|track| !track.is_appendix()))
    }

    /// Part 1 and what Part 2 shows, each step with its variant.
    fn steps(&self) -> Vec<(&str, &Step)> {
        let first = self.script.default_variant();
        let mut steps: Vec<_> = self.script.steps_of(first).map(|step| (first, step)).collect();
        if let Some(then) = &self.lesson.then {
            let shown = self.script.steps_of(&then.variant).skip_while(|step| step.id != then.from);
            steps.extend(shown.map(|step| (then.variant.as_str(), step)));
        }
        steps
    }
}

#[test]
fn a_track_lesson_has_at_most_seven_steps() {
    let counts = Played::in_tracks().map(|it| (it.steps().len(), it.lesson.entry.slug));
    let too_long: Vec<_> = counts.filter(|(n_steps, _)| *n_steps > STEPS_MAX).collect();
    assert!(too_long.is_empty(), "a track's lesson has at most {STEPS_MAX} steps: {too_long:?}");
}

/// A goal is exempt, because its moves have their own buttons.
#[test]
fn every_track_step_that_runs_commands_names_its_action() {
    let mut unnamed = Vec::new();
    for played in Played::in_tracks() {
        for (variant, step) in played.steps() {
            let is_goal = played.lesson.goals.iter().any(|goal| goal.id == step.id);
            let runs_commands = step.lines.iter().any(|line| line.only.includes(variant));
            let has_action = played
                .lesson
                .focus_of(variant)
                .iter()
                .any(|it| it.step == step.id && it.action.is_some());
            if runs_commands && !is_goal && !has_action {
                unnamed.push(format!("{} {variant} {}", played.lesson.entry.slug, step.id));
            }
        }
    }
    assert!(unnamed.is_empty(), "add an @action to each of these steps: {unnamed:#?}");
}

#[test]
fn no_paragraph_or_question_is_shown_twice() {
    let mut repeated = Vec::new();
    for played in Played::all() {
        let lesson = &played.lesson;
        let mut texts = vec![lesson.intro_html.as_str()];
        for (variant, step) in played.steps() {
            let prose = lesson.step(&step.id).unwrap();
            let question = step.prediction(variant).and_then(|asked| prose.prediction(&asked.id));
            texts.push(&prose.html);
            texts.extend(lesson.lead_in(variant, &step.id));
            texts.extend(prose.in_variant(variant));
            texts.extend(question.map(|question| question.question_html.as_str()));
        }
        let mut seen = BTreeSet::new();
        for paragraph in texts.iter().flat_map(|html| html.split("</p>")).map(plain_text) {
            if !paragraph.is_empty() && !seen.insert(paragraph.clone()) {
                repeated.push(format!("{}: {paragraph}", lesson.entry.slug));
            }
        }
    }
    assert!(repeated.is_empty(), "{repeated:#?}");
}

/// Every string of more than one word, which leaves out IDs.
fn phrases(value: &Value) -> Vec<String> {
    match value {
        Value::String(text) if text.contains(' ') => vec![plain_text(text)],
        Value::Array(items) => items.iter().flat_map(phrases).collect(),
        Value::Object(fields) => {
            let shown = fields.iter().filter(|(name, _)| *name != "script" && *name != "measure");
            shown.flat_map(|(_, value)| phrases(value)).collect()
        }
        _ => Vec::new(),
    }
}

/// Retired questions are exempt, because stored rooms show them as they were asked. The appendix
/// defines the paper's term once.
#[test]
fn lessons_say_lock_service_instead_of_authority() {
    let is_authority = |word: &str| ["authority", "authorities"].contains(&word);
    let mut found = BTreeSet::new();
    for lesson in COURSE.lessons.iter().chain(&COURSE.short_versions) {
        let (mut lesson, script) = (lesson.clone(), script::parse(&lesson.script).unwrap());
        for (prose, step) in lesson.steps.iter_mut().zip(&script.steps) {
            prose.predictions.retain(|it| step.predicts.iter().any(|asked| asked.id == it.id));
        }
        for phrase in phrases(&serde_json::json!(lesson)) {
            if phrase.to_lowercase().split(|c: char| !c.is_alphabetic()).any(is_authority) {
                found.insert(format!("{}: {phrase}", lesson.entry.slug));
            }
        }
    }
    let (definitions, uses): (Vec<_>, Vec<_>) = found
        .iter()
        .partition(|it| it.contains("which the paper's code calls the lease authority"));
    assert!(definitions.len() == 1 && uses.is_empty(), "{found:#?}");
}
