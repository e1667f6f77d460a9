//! Checks that links and saved positions from earlier releases still find their steps.
#![cfg(feature = "publish")]

use lessons::former_names::{current_position, current_step, former_steps, lesson_with};
use script::Script;

/// Each released variant: its lesson, its ID and its steps.
fn released() -> impl Iterator<Item = (&'static str, &'static str, Vec<String>)> {
    include_str!("../../src/former_steps.txt").lines().map(|line| {
        let mut words = line.split(' ');
        (words.next().unwrap(), words.next().unwrap(), words.map(str::to_owned).collect())
    })
}

fn script(slug: &str) -> Script {
    crate::COURSE.lessons.iter().find(|it| it.entry.slug == slug).unwrap().parse_script().unwrap()
}

/// Returns the lesson and the step that a link opens.
fn follow(slug: &str, variant: &str, step: &str) -> Option<(String, String)> {
    let slug = lesson_with(slug, step);
    let script = script(slug);
    let (variant, position) = script.find_step(variant, current_step(slug, step))?;
    Some((slug.to_owned(), script.steps_of(variant).nth(position)?.id.clone()))
}

#[test]
fn every_released_link_opens_a_step() {
    for (slug, variant, steps) in released() {
        assert!(script(slug).variants.iter().any(|known| known.id == variant), "{slug} {variant}");
        for step in steps {
            assert!(follow(slug, variant, &step).is_some(), "{slug}?rules={variant}&step={step}");
        }
    }
}

#[test]
fn link_to_a_moved_or_removed_step_opens_its_replacement() {
    for ((slug, variant, step), (lesson, replacement)) in [
        (("somebody-elses-store", "plain", "file"), ("a-file-in-a-bucket", "file")),
        (("partition", "adds", "enough"), ("the-clock-jumps", "far")),
        (("the-lease", "kept", "jump"), ("the-clock-jumps", "ahead")),
        (("the-fence", "per-key", "restart"), ("the-fence", "stale")),
        (("nobody-set-the-alarm", "published", "late"), ("nobody-set-the-alarm", "late")),
    ] {
        assert_eq!(follow(slug, variant, step), Some((lesson.into(), replacement.into())));
    }
    assert_eq!(follow("the-fence", "per-key", "file"), None);
}

#[test]
fn position_saved_as_a_number_keeps_its_step() {
    for (slug, variant, steps) in released() {
        let current: Vec<_> = script(slug).steps_of(variant).map(|step| step.id.clone()).collect();
        let former = former_steps(slug, variant).unwrap();
        let convert = |position| current_position(position, &former, &current);
        assert_eq!(convert(0), 0);
        for (index, id) in steps.iter().enumerate().filter(|(_, id)| current.contains(id)) {
            assert_eq!(current.get(convert(index + 1) - 1), Some(id), "{slug} {variant}");
        }
        assert!(convert(steps.len() + 1) > current.len(), "{slug} {variant}");
    }
}

#[test]
fn position_at_a_removed_step_moves_to_the_next_page() {
    let ids = |text: &str| text.split(' ').map(str::to_owned).collect::<Vec<_>>();
    let (former, current) = (ids("a b c d"), ids("a c"));
    let positions: Vec<_> = (0..=6).map(|at| current_position(at, &former, &current)).collect();
    assert_eq!(positions, [0, 1, 2, 2, 3, 3, 4]);
}
