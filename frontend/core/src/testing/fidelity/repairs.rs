//! Takes back each variant's change to the objects' rules, and requires another outcome.

use script::sim_driver::block_on;
use script::{Line, VariantFilter};

use super::exemptions::{self, assert_exempt};
use super::run::{Story, is_rule, lessons};

/// Gives `story` the rules of its lesson's first variant, unless it has them already.
fn with_first_rules(mut story: Story) -> Option<Story> {
    let (first, setup) = (story.script.variants[0].id.clone(), &mut story.script.setup);
    let differs = |line: &Line| line.only.includes(&first) != line.only.includes(&story.variant);
    setup.iter().find(|line| is_rule(line) && differs(line))?;
    setup.retain(|line| !is_rule(line) || line.only.includes(&first));
    setup
        .iter_mut()
        .filter(|line| is_rule(line))
        .for_each(|line| line.only = VariantFilter::default());
    Some(story)
}

fn first_failing_step(story: &Story) -> Option<&str> {
    let mut run = story.run(0);
    story.lesson.focus.iter().map(|it| it.step.as_str()).find(|_| {
        let report = block_on(run.runner.run_step());
        block_on(run.runner.idle(200)).unwrap();
        !report.is_ok_and(|report| report.unwrap().is_as_expected())
    })
}

#[test]
fn no_variant_ends_as_expected_without_its_rules() {
    let stories = Vec::from_iter(lessons().filter_map(with_first_rules));
    assert!(stories.len() > 20);
    let found = stories.iter().filter(|story| first_failing_step(story).is_none()).map(Story::name);
    assert_exempt(found, exemptions::VARIANTS);
}

#[test]
fn the_replay_of_a_slow_audit_call_needs_the_atomic_write() {
    let story = lessons().find(|story| story.name() == "half-a-step repaired");
    assert_eq!(first_failing_step(&story.and_then(with_first_rules).unwrap()), Some("stored"));
}
