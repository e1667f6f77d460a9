//! A fault that leaves the list says which other fault keeps it out.

use script::driver::Driver as _;

use super::Run;
use crate::engine::faults::{Lab, Unavailable, list, unavailable};
use crate::testing::test_logs::COURSE;

/// What a lesson's first scenario can't offer after its first step, and after each of `commands`.
fn after_each<const N: usize>(slug: &str, commands: [&str; N]) -> [Vec<Unavailable>; N] {
    let mut lessons = COURSE.lessons.iter();
    let lesson = lessons.find(|it| it.entry.slug == slug).unwrap();
    let script = lesson.parse_script().unwrap();
    let variant = script.variants[0].id.as_str();
    let step = script.steps_of(variant).next().map(|step| step.id.as_str());
    let mut run = Run::at(&script, variant, 1, 1);
    commands.map(|command| {
        run.enter(command);
        let lab = Lab::new(&run.log, &script, variant, lesson, step, run.driver.now_ms());
        unavailable(&lab, &list(&lab).faults)
    })
}

#[test]
fn a_paused_contender_disables_the_lock_servers_faults_until_it_resumes() {
    let [paused, resumed] = after_each("redlock", ["pause B", "resume B"]);
    assert!(paused[0].title.starts_with("Jump the clock"), "{paused:?}");
    assert_eq!(paused[0].reason, "Not available while B is paused. Resume B first.");
    assert_eq!(resumed, []);
}

#[test]
fn an_entry_names_only_the_fault_that_keeps_it_out() {
    let [down, both] = after_each("redlock", ["crash one at now and stay down", "pause B"]);
    assert_eq!(down, [], "another server can take the fault");
    assert!(both.iter().all(|it| !it.reason.contains("down")) && both.len() == 2, "{both:?}");
}

#[test]
fn a_crashed_lock_service_disables_the_holders_faults() {
    let [down] = after_each("the-paused-holder", ["crash job-lock at now and stay down"]);
    assert!(down.len() >= 2, "{down:?}");
    for entry in down {
        assert_eq!(
            entry.reason,
            "Not available while the lock service is down. Restart the lock service first."
        );
    }
}

#[test]
fn a_fault_that_another_server_can_take_needs_no_repair_of_this_one() {
    let [.., paused] =
        after_each("redlock", ["unreachable five from=A", "unreachable four from=A", "pause B"]);
    assert_eq!(paused.len(), 2);
    assert!(paused.iter().all(|it| it.reason.ends_with("paused. Resume B first.")), "{paused:?}");
}
