//! Searches every order of each attack, and judges it by the stored balance.

use std::collections::BTreeSet;

use lessons::lesson::{Attempts, Lesson};
use test_support::sweep;

use super::scene::AttackResult;
use super::*;
use crate::engine::goal::{Game, Kind, job};
use crate::playback::Tone;
use crate::testing::fidelity::plays::ATTACKS;
use crate::testing::test_logs::{COURSE, random};

impl Game {
    pub(crate) fn is_blocked(&self, choice: &Choice) -> bool {
        matches!(&self.kind, Kind::Job(it) if it.is_held_by_a() && *choice == Choice::Run(job::B))
    }
}

/// Each repair that has an attack, with its lesson and whether it is the right one.
fn repairs() -> Vec<(&'static Lesson, Repair, bool)> {
    let mut all = Vec::new();
    for lesson in &COURSE.lessons {
        for question in lesson.steps.iter().flat_map(|step| &step.predictions) {
            for (index, option) in question.options.iter().enumerate() {
                if lesson.attack(&Attempts::variant(&question.id, index)).is_some() {
                    all.push((
                        lesson,
                        Repair::new(lesson, question, index, false).unwrap(),
                        option.right,
                    ));
                }
            }
        }
    }
    all
}

#[test]
fn the_search_breaks_every_wrong_repair_and_no_right_one() {
    assert_eq!((repairs().len(), ATTACKS.len()), (19, 19));
    for (_, repair, is_right) in repairs() {
        let (id, mut results) = (repair.id.as_str(), BTreeSet::new());
        let played = ATTACKS.iter().find(|it| it.goal.id == id).unwrap();
        if played.has_provider() {
            // `job` has the tests of these.
            continue;
        }
        // The correct balance, and those that the attack's task asks for.
        let (correct, damaged) = match id.rsplit_once('-').unwrap().0 {
            "stale-write" | "lock-free" => (115, &[95][..]),
            "gap" => (10, &[40, 70][..]),
            _ => (120, &[100, 140][..]),
        };
        let store = played.step().nodes.iter().find(|it| ["ledger", "wallet"].contains(&it.name()));
        let store = store.unwrap();
        for play in &played.plays {
            let (mut run, result) = (played.finish(play), repair.result(&play.board));
            let mut has = |balance: &i64| run.has(&format!("{}.balance={balance}", store.name()));
            let is_broken = result == AttackResult::Broken;
            let is_harmless = !is_broken && play.board.miss != Some(job::OTHER_VICTIM);
            assert_eq!(
                (has(&correct), damaged.iter().any(has)),
                (is_harmless, is_broken),
                "{id}: {play:?}"
            );
            assert!(!play.board.caption.is_empty(), "{id}: {play:?}");
            results.insert(result);
        }
        assert_eq!(results.contains(&AttackResult::Broken), !is_right, "{id}");
        assert_eq!(results.contains(&AttackResult::Gap), id == "stale-write-4", "{id}");
        assert_eq!(
            played.goal.search_result.is_empty(),
            !is_right,
            "{id}: only a right repair has @holds"
        );
    }
}

#[test]
fn the_scripted_moves_decide_each_attack_with_their_last() {
    for (lesson, repair, is_right) in repairs() {
        let mut runs = (0..20).map(|n| Run::new(lesson, &repair.id, &Moves::Scripted(n)).unwrap());
        let run = runs.find(|run| repair.is_decided_by(run)).expect(&repair.id);
        let expected = if is_right { AttackResult::Held } else { AttackResult::Broken };
        assert_eq!((repair.result(&run.board), run.is_playing), (expected, false), "{}", repair.id);
    }
}

#[test]
fn sweep_a_report_agrees_with_the_diagram_and_explains_only_a_decided_attack() {
    let repairs = repairs();
    for seed in sweep::cases(0..88) {
        let ((lesson, repair, _), next) = (&repairs[seed as usize % repairs.len()], random(seed));
        let mut attack = Attack::new(Moves::Own(Vec::new()));
        for _ in 0..40 {
            let run = Run::new(lesson, &repair.id, &attack.moves).unwrap();
            let (scene, place) =
                (repair.scene(&attack, &run), format!("{}: {attack:?}", repair.id));
            let is_harmful =
                scene.report.tone == Tone::Harm || run.board.miss == Some(job::OTHER_VICTIM);
            assert_eq!(run.preview.snapshot.emphasis.has_harm(), is_harmful, "{place}");
            assert_eq!(scene.report.html.is_empty(), !repair.is_decided_by(&run), "{place}");
            let offered = Vec::from_iter(scene.controls.iter().filter(|it| it.is_enabled));
            attack.handle(match next() % 30 {
                0 => Input::Show,
                1..4 => Input::Undo,
                _ if run.is_playing => Input::Advance,
                _ => match &offered[next() as usize % offered.len()].press {
                    Press::Attack(input) => input.clone(),
                    Press::Open(_) => panic!("{place}: the question is still open"),
                },
            });
        }
    }
}

#[test]
fn a_hint_is_for_the_latest_miss_and_stays_during_the_next_try() {
    let (lesson, repair, _) = repairs().into_iter().find(|it| it.1.id == "stale-write-2").unwrap();
    let scene = |attack: &Attack| {
        repair.scene(attack, &Run::new(lesson, &repair.id, &attack.moves).unwrap())
    };
    let (a, b, pause) = (&Choice::Run(job::A), &Choice::Run(job::B), &Choice::Expire);
    let mut attack = Attack::new(Moves::Own(Vec::new()));
    for (moves, hint) in [
        (&[a, a, pause, a][..], "A's check has to pass"),
        (&[a, a, a, pause, b, b, a, b, b], "B's write has to come before A's"),
    ] {
        moves.iter().for_each(|choice| attack.handle(Input::Play((*choice).clone())));
        let missed = scene(&attack);
        let Press::Attack(try_again) = missed.controls[0].press.clone() else { panic!("{hint}") };
        attack.handle(try_again);
        assert!(missed.report.note.contains(hint), "{}", missed.report.note);
        assert_eq!(scene(&attack).report.note, missed.report.note);
    }
}

#[test]
fn a_watchdogs_renewal_does_not_move_its_client_in_the_code() {
    let listings = |moves: &[Choice]| {
        let run = |lesson| Run::new(lesson, "stale-write-3", &Moves::Own(moves.to_vec()));
        COURSE.lessons.iter().find_map(run).unwrap().listings
    };
    let moves = [Choice::Run(job::A), Choice::Alarm, Choice::Expire];
    assert_eq!(listings(&moves), listings(&moves[..1]));
}
