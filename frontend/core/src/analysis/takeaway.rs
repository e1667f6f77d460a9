//! Simulates the two runs that end a lesson in a talk.

use lessons::lesson::{Comparison, Lesson, RunEnd, StepFocus};
use script::Script;

use crate::analysis::explain::stake::result_tone;
use crate::analysis::two_runs::{Run, dilemma};
use crate::engine::simulation::{START_MS, Simulation};

/// `None` if a run cannot be simulated.
pub fn runs(comparison: &Comparison, script: &Script, lesson: &Lesson) -> Option<Vec<Run>> {
    match comparison {
        Comparison::Steps(ends) => ends.iter().map(|end| run(end, script, lesson)).collect(),
        Comparison::InDoubt => Some(dilemma()),
    }
}

fn run(
    RunEnd { title, variant, step, .. }: &RunEnd,
    script: &Script,
    lesson: &Lesson,
) -> Option<Run> {
    let mut simulation = Simulation::of_variant(script.clone(), variant.clone(), START_MS);
    simulation.run_to_end().ok()?;
    let log = simulation.playback();
    let steps = lesson.focus_of(variant);
    let mut snapshot = log.at_rest(&steps, step - 1)?;
    // The whole scenario is the subject, and not its last step.
    let first = StepFocus::scenario_start(&steps, step - 1);
    snapshot.emphasis.step_start = Some(log.steps().get(first)?.start);
    // What follows the fault is summarized if necessary, so that the fault stays in view.
    snapshot.emphasis.is_paced = true;
    let result = (
        result_tone(&snapshot),
        lesson.focus_at(variant, *step)?.result.clone().unwrap_or_default(),
    );
    Some(Run { title: title.clone(), log, snapshot, result })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::playback::Tone;
    use crate::testing::test_logs::COURSE;

    #[test]
    fn a_takeaway_goes_from_a_broken_run_to_a_repaired_one() {
        let mut n_checked = 0;
        for lesson in &COURSE.short_versions {
            let Some(takeaway) =
                lesson.takeaway.as_ref().filter(|it| it.runs != Comparison::InDoubt)
            else {
                continue;
            };
            let both = runs(&takeaway.runs, &lesson.parse_script().unwrap(), lesson).unwrap();
            // A map counts its own results.
            if both[0].snapshot.emphasis.picture.is_none() {
                let is_sound = both.iter().map(|run| run.result.0 == Tone::Protection);
                assert!(is_sound.eq([false, true]), "{}", lesson.entry.slug);
                assert!(both.iter().all(|run| !run.result.1.is_empty()), "{}", lesson.entry.slug);
                n_checked += 1;
            }
        }
        assert_eq!(n_checked, 7);
    }
}
