//! Checks the IDs that links, saved answers and stored rooms contain, from release `ac394cdc` on.
#![cfg(feature = "publish")]

use lessons::catalog::short::full_slug;
use lessons::former_names::{current_step, lesson_with};
use lessons::lesson::Lesson;
use script::parse;

use crate::COURSE;

/// The words of each line that is not a comment.
fn records(fixture: &str) -> impl Iterator<Item = Vec<&str>> {
    fixture.lines().filter(|line| !line.starts_with('#')).map(|line| line.split(' ').collect())
}

fn lesson(slug: &str) -> &'static Lesson {
    COURSE
        .lessons
        .iter()
        .chain(&COURSE.short_versions)
        .find(|it| it.entry.slug == slug)
        .expect(slug)
}

#[test]
fn every_released_variant_and_step_opens() {
    for record in records(include_str!("released/steps.txt")) {
        let [slug, variant, ref steps @ ..] = record[..] else { panic!("{record:?}") };
        assert!(lesson(slug).variants.iter().any(|known| known.id == variant), "{slug} {variant}");
        for step in steps {
            if lesson(slug).step(step).is_some() {
                continue;
            }
            // A short version may select other steps, but its lesson keeps them.
            let slug = lesson_with(full_slug(slug), step);
            let script = parse(&lesson(slug).script).unwrap();
            let found = script.find_step(variant, current_step(slug, step));
            assert!(found.is_some(), "add {slug} {step} to former_names.rs");
        }
    }
}

/// A room stores its presenter's step as a number, so it depends on the steps before that one.
#[test]
fn every_released_step_keeps_its_number() {
    for record in records(include_str!("released/step-order.txt")) {
        let [slug, variant, ref released @ ..] = record[..] else { panic!("{record:?}") };
        let script = parse(&lesson(slug).script).unwrap();
        let current: Vec<_> = script.steps_of(variant).map(|step| step.id.as_str()).collect();
        assert!(
            current.starts_with(released),
            "{slug} {variant}: migrate the step of stored rooms"
        );
    }
}

#[test]
fn every_released_question_grades_a_stored_answer_as_before() {
    let has_changed = |record: &Vec<&str>| {
        let [slug, id, n_options, right] = record[..] else { panic!("{record:?}") };
        lesson(slug).steps.iter().find_map(|step| step.prediction(id)).is_none_or(|question| {
            Ok(question.options.len()) != n_options.parse()
                || question.options.iter().position(|option| option.right) != right.parse().ok()
        })
    };
    let changed: Vec<_> =
        records(include_str!("released/questions.txt")).filter(has_changed).collect();
    assert!(changed.is_empty(), "keep each as `### retired ID`: {changed:?}");
}

#[test]
fn every_released_fix_keeps_its_position_in_a_vote() {
    for record in records(include_str!("released/fixes.txt")) {
        let [slug, ref fixes @ ..] = record[..] else { panic!("{record:?}") };
        let challenge = COURSE.challenges.iter().find(|it| it.summary.slug == slug).expect(slug);
        for (index, fix) in fixes.iter().enumerate() {
            assert_eq!(challenge.fix_index(fix), Some(index), "{slug} {fix}");
        }
    }
}
