//! Checks that the faults of a lesson's step keep to its code, its map and its vocabulary.

use lessons::lesson::{Picture, StepFocus};
use protocol::ids::{NodeId, ObjectKind};
use script::driver::Driver as _;
use script::sim_driver::block_on;
use test_support::sweep;

use super::exemptions::{LISTINGS, is_exempt};
use super::listings::{deviations, transcript};
use super::run::{Run, lessons};
use crate::analysis::explain::caption;
use crate::diagram::layout::grid::tests::visible_rows;
use crate::diagram::layout::picture::tests::check_picture;
use crate::diagram::map::MapState;
use crate::diagram::sequence;
use crate::engine::faults::{self, Experiment};
use crate::testing::test_logs::random;

fn entries(run: &Run<'_>, step: &StepFocus) -> Vec<Experiment> {
    let (log, script, now_ms) = (run.log(), run.runner.script(), run.driver.now_ms());
    let lab =
        faults::Lab::new(&log, script, &step.variant, &run.story.lesson, Some(&step.step), now_ms);
    let list = faults::list(&lab);
    [list.follow_ups, list.faults].concat()
}

/// Runs `entry`, and returns how it has left the step's system.
fn inject(run: &mut Run<'_>, step: &StepFocus, entry: &Experiment) -> Vec<String> {
    block_on(entry.clone().run(&mut run.runner)).unwrap();
    let ((log, snapshot), mut found) = (run.staged(step), Vec::new());
    let (_, events) = log.experiment_at(log.len()).unwrap();
    assert_eq!(snapshot.emphasis.picture, step.picture);
    check_picture(&log, &snapshot, &format!("{} {}", run.story.name(), entry.title));
    if let Some(Picture::Map(map)) = &step.picture {
        for tile in MapState::new(map, &log, &snapshot)
            .tiles
            .iter()
            .filter(|it| it.place.node != NodeId::Lab)
        {
            let is_down = log
                .snapshot_at(log.len())
                .object(&tile.place.node)
                .is_some_and(|it| it.host.is_down());
            assert_eq!(tile.lines[0] == "down", is_down);
        }
    }
    // Each transfer has a new coordinator, for which only a map has no room.
    let added = run.runner.script().declarations.objects.iter().filter(|node| {
        !run.story.script.declarations.objects.contains(node)
            && (step.picture.is_some() || node.object_kind() != Some(ObjectKind::Transaction))
    });
    found.extend(added.map(|node| format!("adds {node}")));
    let mut texts = visible_rows(&log, &snapshot);
    texts.extend([entry.title.clone(), entry.description.clone()]);
    texts.extend(caption::of_staged(&log, &snapshot.emphasis, events));
    texts.retain(|text| step.hides_tokens && (text.contains("token") || text.contains("fence")));
    [found, texts].concat()
}

#[test]
fn sweep_a_fault_stays_inside_its_lessons_system() {
    let (stories, next) = (Vec::from_iter(lessons()), random(112));
    // A step is open both before and after it runs.
    let places = stories.iter().flat_map(|story| {
        let steps = story.lesson.focus.iter().enumerate();
        steps.flat_map(move |(index, step)| [index, index + 1].map(|n_run| (story, step, n_run)))
    });
    let (mut found, mut transcripts) = (Vec::new(), Vec::new());
    for (story, step, n_run) in sweep::cases(places) {
        for mut entry in entries(&story.run(n_run), step) {
            let (mut run, mut place) =
                (story.run(n_run), format!("{} {} {n_run}", story.name(), step.step));
            for _ in 0..if step.listings.is_empty() { 1 } else { 3 } {
                place += &format!(" > {}", entry.title);
                found.extend(
                    inject(&mut run, step, &entry).iter().map(|it| format!("{place}: {it}")),
                );
                let mut later = entries(&run, step);
                // Every job has ended.
                if later.is_empty() && story.script.has_jobs(&story.variant) {
                    break;
                }
                entry = later.remove(next() as usize % later.len());
            }
            transcripts.push(transcript(&place, &run, Some(step)));
        }
    }
    found.extend(deviations(&transcripts).into_iter().filter(|it| !is_exempt(it, LISTINGS)));
    assert!(found.is_empty() && transcripts.len() > 100, "{found:#?}");
}

#[test]
fn no_fault_repairs_the_route_that_the_bootstrap_cycle_has_erased() {
    let story = lessons().find(|story| story.name() == "the-bootstrap-cycle cycle").unwrap();
    let step = story.lesson.focus.last().unwrap();
    let offered = entries(&story.run_to_end(), step);
    assert!(!offered.is_empty());
    for entry in offered {
        let mut run = story.run_to_end();
        assert!(
            inject(&mut run, step, &entry).is_empty() && run.has("gateway.route=0"),
            "{entry:?}"
        );
    }
}

#[test]
fn coordinators_on_one_node_crash_and_restart_together() {
    let story = lessons().find(|story| story.name() == "blast-radius shared").unwrap();
    let (mut run, step) = (story.run(1), &story.lesson.focus[0]);
    for (title, n_down) in [("Crash the shared node", 3), ("Restart the shared node", 0)] {
        let entry = entries(&run, step).into_iter().find(|it| it.title.starts_with(title));
        assert!(inject(&mut run, step, &entry.unwrap()).is_empty());
        let (_, snapshot) = run.staged(step);
        assert_eq!(snapshot.objects.iter().filter(|it| it.host.is_down()).count(), n_down);
    }
}

#[test]
fn a_fault_leaves_the_earlier_rows_of_a_paced_step_as_they_were() {
    let story = lessons().find(|it| it.name() == "the-coordinator-dies-demo decided").unwrap();
    let (mut run, step) = (story.run(2), &story.lesson.focus[1]);
    let n_rows = |run: &Run<'_>| {
        let (log, snapshot) = run.staged(step);
        let end = log.off_script_start().unwrap_or(log.len());
        sequence::rows(&log, &snapshot, 0).iter().filter(|row| row.index < end).count()
    };
    let before = n_rows(&run);
    let entry = entries(&run, step).into_iter().find(|it| it.title == "Partition Bob");
    inject(&mut run, step, &entry.unwrap());
    assert_eq!(n_rows(&run), before);
}

#[test]
fn a_partition_shows_on_the_map() {
    let story = lessons().find(|story| story.name() == "blast-radius own").unwrap();
    let (mut run, step) = (story.run(1), &story.lesson.focus[0]);
    let entry = entries(&run, step).into_iter().find(|it| it.title == "Partition Frank");
    assert!(inject(&mut run, step, &entry.unwrap()).is_empty());
    let ((log, snapshot), Some(Picture::Map(map))) = (run.staged(step), &step.picture) else {
        panic!("no map")
    };
    assert_eq!(MapState::new(map, &log, &snapshot).tally.headline, "1 of 3 transfers stuck");
}
