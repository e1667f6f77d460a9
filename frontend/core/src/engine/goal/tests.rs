//! Plays every goal in the simulator, and judges each run by the objects' stored state.

pub(crate) mod cases;

use std::collections::BTreeSet;

use script::sim_driver::block_on;

use super::{Game, Standing};
use crate::diagram::layout::grid::tests::all_rows;
use crate::diagram::layout::grid::{Grid, Hosting, View};
use crate::diagram::layout::picture::Drawing;
use crate::diagram::layout::picture::tests::check_picture;
use crate::engine::stage::Place;
use crate::testing::fidelity::plays::{GOALS, Play, PlayedGoal};
use crate::testing::test_logs::COURSE;
use cases::Case;

fn cases() -> impl Iterator<Item = (&'static str, &'static PlayedGoal, &'static Case)> {
    GOALS.iter().map(|played| (played.goal.id.as_str(), played, Case::of(&played.goal.id)))
}

fn played(id: &str) -> &'static PlayedGoal {
    GOALS.iter().find(|played| played.goal.id == id).unwrap()
}

#[test]
fn the_script_reaches_each_goal_in_rows_that_fit() {
    for (goal, played, case) in cases() {
        let mut run = played.scripted();
        assert!(run.has(case.reached) && run.has(case.rest), "{goal}");
        let (log, mut snapshot) = run.staged(played.step());
        snapshot.emphasis.show_scripted_damage(played.step());
        // The diagram in a 1366×680 window.
        let hosting = Some(Hosting { is_simulated: false, has_own_clients: true });
        let view = View { width: 860.0, height: 520.0, hosting, ..View::default() };
        let grid = Grid::new(&log, &snapshot, view);
        assert!(
            snapshot.emphasis.picture.is_some() || grid.above().iter().all(|row| !row.is_in_step),
            "{goal}"
        );
    }
}

#[test]
fn a_run_wins_exactly_if_it_reaches_the_goal_and_the_lesson_continues_from_it() {
    for (goal, played, case) in cases() {
        for play @ Play { moves, board, .. } in &played.plays {
            let (mut run, place) = (played.replay(play), format!("{goal}: {moves:?}"));
            let (log, mut snapshot) = run.staged(played.step());
            let is_reached = run.has(case.reached) && (case.condition)(&log, played.step());
            assert_eq!(board.standing == Standing::Won, is_reached, "{place}");
            if board.caption.starts_with("No harm") {
                assert!(case.harmless.iter().any(|state| run.has(state)), "{place}");
            }
            snapshot.emphasis.show_scripted_damage(played.step());
            check_picture(&log, &snapshot, &place);
            if is_reached {
                assert!(run.has(case.rest), "{place}");
                let later = block_on(run.runner.run_to_end()).unwrap();
                assert!(later.iter().all(|step| step.is_as_expected()), "{place}");
            }
        }
        assert!(played.plays.iter().any(|play| play.board.standing == Standing::Won), "{goal}");
    }
}

#[test]
fn a_lesson_words_exactly_the_misses_and_the_statuses_that_its_game_reaches() {
    for (goal, played, _) in cases() {
        let misses = BTreeSet::from_iter(played.plays.iter().filter_map(|play| play.board.miss));
        assert_eq!(misses, played.goal.misses.iter().map(|(id, _)| &**id).collect(), "{goal}");
        for (id, caption) in &played.goal.statuses {
            assert!(played.plays.iter().any(|it| it.captions.contains(caption)), "{goal}: {id}");
        }
    }
}

#[test]
fn a_goal_about_a_clock_shows_its_jump() {
    for goal in ["two-holders", "stop-watchdog"] {
        let (log, snapshot) = played(goal).scripted().staged(played(goal).step());
        assert!(all_rows(&log, &snapshot).iter().any(|row| row.text.contains("clock is set")));
    }
}

#[test]
fn every_control_is_on_something_that_its_step_draws() {
    for (goal, played, case) in cases() {
        let mut gaps = Vec::new();
        let (log, snapshot) = played.begin().0.staged(played.step());
        let grid =
            Grid::new(&log, &snapshot, View { width: 390.0, height: 320.0, ..View::default() });
        let map = played
            .step()
            .picture
            .as_ref()
            .map(|it| Drawing::new(it, &log, &snapshot, (390.0, 320.0)));
        for control in Game::new(&played.goal).unwrap().board().controls {
            let is_drawn = match (&control.place, &map) {
                (Place::Card(name), Some(map)) => map.boxes.iter().any(|it| it.node.name() == name),
                (Place::Card(name), None) => {
                    grid.columns.iter().any(|it| it.nodes.iter().map(|it| it.name()).eq([name]))
                }
                (Place::Dependency(name), Some(map)) => {
                    map.dependencies.iter().any(|it| it.node.name() == name)
                }
                (Place::Gap { before, .. }, _) => {
                    let lesson =
                        COURSE.lessons.iter().find(|it| it.goals.contains(&played.goal)).unwrap();
                    let code = lesson
                        .listings
                        .iter()
                        .find(|it| it.id == played.step().listings[0])
                        .unwrap();
                    gaps.extend(code.lines[..*before].last().map(|line| line.html.clone()));
                    true
                }
                (place, _) => *place == Place::Text,
            };
            assert!(is_drawn, "{goal}: {}", control.label);
        }
        let is_in_place = gaps.iter().zip(case.gaps).all(|(line, part)| line.contains(part));
        assert!(is_in_place && gaps.len() == case.gaps.len(), "{goal} has gaps below {gaps:?}");
    }
}
