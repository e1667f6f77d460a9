//! Checks that a prediction question gets the same answer in both places that compute it: the build
//! when the step ends, and the UI from the log at any later time.

use std::rc::Rc;

use lessons::publish::Source;
use script::answer;
use script::runner::Runner;
use script::sim_driver::{SimDriver, block_on};
use script::{Script, parse};

fn scripts() -> Vec<(String, Script)> {
    let read = |source: Source| (source.slug.to_owned(), parse(&source.script).unwrap());
    Source::all().unwrap().into_iter().map(read).collect()
}

/// Runs a script with a pause of `pause_ms` after each step. For each question, returns its ID, its
/// answer at the end of the step, and its answer as computed later from the log.
fn answers(script: &Script, variant: &str, pause_ms: u64) -> Vec<(String, [Option<String>; 2])> {
    let driver = Rc::new(SimDriver::new(1_700_000_000_000, script.preset(variant)));
    let mut runner = Runner::new(script.clone(), variant, Rc::clone(&driver));
    let mut reports = Vec::new();
    while let Some(report) = block_on(runner.run_step()).unwrap() {
        reports.push(report);
        block_on(runner.idle(pause_ms)).unwrap();
    }
    let log = driver.world().log().to_vec();
    let step_start = |id: &str| log.iter().position(|event| event.kind.step() == Some(id));
    let mut results = Vec::new();
    for (index, report) in reports.iter().enumerate() {
        let step = script.steps.iter().find(|step| step.id == report.step).unwrap();
        // A step without commands asks for a repair, which has no outcome.
        let Some(prediction) = step.prediction(variant).filter(|_| !step.lines.is_empty()) else {
            continue;
        };
        let next = reports.get(index + 1).and_then(|next| step_start(&next.step));
        let later = answer(prediction, log[..next.unwrap_or(log.len())].iter().rev());
        results.push((prediction.id.clone(), [report.answer.clone(), later]));
    }
    results
}

#[test]
fn answer_from_the_log_matches_answer_at_end_of_step() {
    let mut n_questions = 0;
    for (name, script) in scripts() {
        for variant in &script.variants {
            for pause_ms in [0, 20_000] {
                for (id, [immediate, later]) in answers(&script, &variant.id, pause_ms) {
                    n_questions += 1;
                    assert!(immediate.is_some(), "{name} [{}] {id}", variant.id);
                    assert_eq!(immediate, later, "{name} [{}] {id}, {pause_ms}", variant.id);
                }
            }
        }
    }
    assert!(n_questions > 100, "{n_questions}");
}

#[test]
fn unrouted_request_takes_its_answer_from_the_gateway() {
    let (_, script) =
        scripts().into_iter().find(|(name, _)| name == "the-bootstrap-cycle").unwrap();
    let results = answers(&script, "cycle", 0);
    let rollback = results.iter().find(|(id, _)| id == "first-rollback").unwrap();
    assert_eq!(rollback.1, [Some("no_route".to_owned()), Some("no_route".to_owned())]);
}
