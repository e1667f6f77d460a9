//! Validates a lesson's prose against its script, and both against the simulator.

use std::rc::Rc;

use super::page::Page;
use super::question::Question;
use super::simulate::START_MS;
use crate::lesson::{Lesson, SecondHalf, Skipped};
use script::runner::{Runner, StepReport};
use script::sim_driver::{SimDriver, block_on};
use script::{Predict, Script, Step};

const NO_OUTCOME: &str = "the step has no outcome. A single lock server's reply doesn't count, \
    so ask about stored state: predict ID by OBJECT.FIELD";

/// Collects validation errors.
#[derive(Default)]
struct Errors(Vec<String>);

impl Errors {
    fn require(&mut self, met: bool, problem: impl FnOnce() -> String) {
        if !met {
            self.0.push(problem());
        }
    }
}

fn has_text(text: &str) -> bool {
    !text.trim().is_empty()
}

/// Checks that the prose and the script have the same variants, steps and questions.
pub(super) fn structure(script: &Script, page: &Page) -> Vec<String> {
    let mut errors = Errors::default();
    errors.require(has_text(&page.intro), || "add an introduction above the first ##".to_owned());
    errors.require(has_text(&page.debrief), || "add ## debrief".to_owned());
    errors.require(!page.sources.is_empty(), || "add ## sources".to_owned());
    errors.require(has_text(&page.notes), || "add ## notes for a presenter".to_owned());
    let mut directives = page.steps.values().flat_map(|step| &step.directives);
    let shows_designs = page.designs.is_none() || directives.any(|it| it.name == "designs");
    errors.require(shows_designs, || "add @designs to the step that shows them".to_owned());
    errors.require(!script.variants.is_empty(), || "the script has no variants".to_owned());
    for variant in &script.variants {
        let id = &variant.id;
        let text = page.variants.get(id);
        errors.require(text.is_some_and(|text| has_text(text)), || format!("add ## variant {id}"));
    }
    let is_variant = |id: &String| script.variants.iter().any(|variant| variant.id == *id);
    for id in page.variants.keys() {
        errors.require(is_variant(id), || format!("the script has no variant {id}"));
    }
    let then = page.front_matter.then.iter().map(|start| ("then", start));
    let endings = page.front_matter.endings.iter().map(|start| ("ending", start));
    for (field, SecondHalf { variant, from }) in then.chain(endings) {
        let exists = script.steps_of(variant).any(|step| step.id == *from);
        let is_other = is_variant(variant) && *variant != script.default_variant();
        errors.require(exists && is_other, || {
            format!("{field}: {variant} must be a non-default variant with a step {from}")
        });
    }
    for Skipped { variant, step } in &page.front_matter.skipped {
        let exists = is_variant(variant) && script.steps_of(variant).any(|it| it.id == *step);
        errors.require(exists, || format!("skip: the script has no step {step} in {variant}"));
    }
    for id in page.steps.keys() {
        let is_step = script.steps.iter().any(|step| step.id == *id);
        errors.require(is_step, || format!("the script has no step {id}"));
    }
    for step in &script.steps {
        let id = &step.id;
        let Some(prose) = page.steps.get(id) else {
            errors.require(false, || format!("add ## step {id}"));
            continue;
        };
        for variant in script.variants.iter().filter(|variant| step.only.includes(&variant.id)) {
            let own = prose.in_variant.get(&variant.id).map_or("", String::as_str);
            errors.require(has_text(&prose.text) || has_text(own), || {
                format!("step {id}: add text for variant {}", variant.id)
            });
        }
        for variant in prose.in_variant.keys() {
            errors.require(is_variant(variant), || format!("step {id}: no variant {variant}"));
        }
        questions(step, &prose.questions, &mut errors);
    }
    errors.0
}

fn questions(step: &Step, questions: &[Question], errors: &mut Errors) {
    let id = &step.id;
    for Predict { id: predict_id, .. } in &step.predicts {
        let exists = questions.iter().any(|question| question.id == *predict_id);
        errors.require(exists, || format!("step {id}: add ### predict {predict_id}"));
    }
    for question in questions {
        let name = &question.id;
        let is_in_script = step.predicts.iter().any(|predict| predict.id == *name);
        errors.require(is_in_script != question.is_retired, || match is_in_script {
            true => format!("step {id}: the script asks {name}, which is retired"),
            false => format!("step {id}: the script does not ask {name}"),
        });
        errors.require(has_text(&question.text), || format!("{name}: add the question's text"));
        let n_options = question.options.len();
        errors.require((3..=4).contains(&n_options), || {
            format!("{name}: give 3 or 4 answers, not {n_options}")
        });
        let n_right = question.options.iter().filter(|option| option.right).count();
        errors.require(n_right == 1, || format!("{name}: {n_right} answers are right"));
        for option in &question.options {
            let is_complete = has_text(&option.text) && has_text(&option.explanation);
            errors.require(is_complete, || {
                format!("{name}: add an indented explanation below: {}", option.text)
            });
            // Learners who chose another answer also see this explanation.
            let praises = option.explanation.starts_with("Right");
            errors.require(!praises, || {
                format!("{name}: explain the answer without starting with \"Right\"")
            });
        }
    }
}

/// Checks the script's assertions and the correct answers in the simulator.
pub(super) fn behavior(script: &Script, lesson: &Lesson) -> Vec<String> {
    let mut errors = Errors::default();
    for variant in &script.variants {
        let driver = Rc::new(SimDriver::new(START_MS, script.preset(&variant.id)));
        let mut runner = Runner::new(script.clone(), &variant.id, Rc::clone(&driver));
        match block_on(runner.run_to_end()) {
            Ok(reports) => {
                for report in &reports {
                    outcomes(script, lesson, &variant.id, report, &mut errors);
                }
            }
            Err(error) => errors.0.push(format!("[{}] {error}", variant.id)),
        }
    }
    errors.0
}

fn outcomes(
    script: &Script,
    lesson: &Lesson,
    variant: &str,
    report: &StepReport,
    errors: &mut Errors,
) {
    for check in report.checks() {
        errors.require(check.met, || {
            let line = check.line;
            format!("[{variant}] line {line}: {} but {}", check.expected, check.found)
        });
    }
    let step = script.steps.iter().find(|step| step.id == report.step);
    let predict = step.and_then(|step| step.prediction(variant));
    let question = predict.and_then(|predict| lesson.step(&report.step)?.prediction(&predict.id));
    let right = question.and_then(|question| question.options.iter().find(|option| option.right));
    let Some(right) = right else { return };
    // A repair has no outcome, and neither has its step.
    errors.require(right.outcome == report.answer.as_deref().unwrap_or_default(), || {
        let (step, actual) = (&report.step, report.answer.as_deref().unwrap_or(NO_OUTCOME));
        format!("[{variant}] step {step}: the right answer is {}, but: {actual}", right.outcome)
    });
}
