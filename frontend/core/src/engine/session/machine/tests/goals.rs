//! Goals and repairs in the paused holder, whose second step is a goal and whose third is a repair.

use super::world::{MISSING, WINNING};
use super::*;
use crate::engine::goal::Choice;
use crate::engine::session::saved;
use crate::testing::test_logs::played_lessons;

fn played_plan() -> Plan {
    let mut plans = played_lessons().into_iter().map(|(plan, _)| plan);
    plans.find(|plan| plan.lesson.as_deref() == Some("the-paused-holder")).unwrap()
}

fn at_goal() -> World {
    let mut world = World::new(Role::Learner, played_plan());
    (0..2).for_each(|_| world.advance(0));
    assert!(world.machine().awaits_goal(2));
    world
}

fn send(world: &mut World, input: Input) {
    world.send(input);
    world.settle();
}

#[test]
fn a_win_continues_in_its_own_lab() {
    let mut world = at_goal();
    send(&mut world, Input::Play(Choice::Expire));
    assert_eq!(world.machine().record.run().lab, None);
    send(&mut world, Input::Play(WINNING));
    assert_eq!(world.press(), Press::Open(3));
    world.reload();
    world.settle();
    (0..2).for_each(|_| world.advance(3));
    assert_eq!((world.tab().log.n_run, world.n_builds), (3, 1));
}

#[test]
fn a_win_is_remembered_after_a_reload_and_a_shown_goal_is_no_win() {
    let mut world = at_goal();
    send(&mut world, Input::Play(WINNING));
    world.reload();
    world.settle();
    assert_eq!(world.machine().record.run().won, ["lose-deposit"]);

    let mut world = at_goal();
    send(&mut world, Input::Next);
    assert!(!world.machine().awaits_goal(2) && world.machine().record.run().won.is_empty());
}

#[test]
fn next_after_a_miss_plays_the_script_in_a_new_lab() {
    let mut world = at_goal();
    send(&mut world, Input::Play(MISSING));
    assert_eq!(world.press(), Press::Run);
    send(&mut world, Input::Next);
    assert_eq!((world.press(), world.n_builds), (Press::Open(3), 2));
}

#[test]
fn a_new_lab_repeats_the_moves_after_a_lost_response() {
    let mut world = at_goal();
    send(&mut world, Input::Play(Choice::Expire));
    world.send(Input::Play(WINNING));
    world.end_job(Ending::ResponseLost);
    let effects = world.end_job(Ending::Success);
    assert!(effects.contains(&Effect::RunMove { choice: WINNING, is_first: false }));
    world.settle();
    assert_eq!(world.press(), Press::Open(3));
}

#[test]
fn a_wrong_repair_is_scored_and_leaves_its_question_open() {
    let mut world = at_goal();
    (0..2).for_each(|_| world.advance(0));
    send(&mut world, Input::Answer(1));
    assert_eq!((world.press(), world.machine().shown_repair), (Press::Ask, Some(1)));
    world.reload();
    world.settle();
    assert_eq!(world.send(Input::Answer(0)), []);
    assert_eq!(world.machine().failed_repairs, [1, 0]);
    send(&mut world, Input::Answer(3));
    assert_eq!((world.press(), world.machine().shown_repair), (Press::Show(4), None));
    assert_eq!(world.machine().answer_at(3), Some(1));
    // The lab's own playback is out of sight, so there is nothing to skip.
    assert_eq!(world.machine().next_press(world.tab().log, CursorState::Playing), Press::Show(4));
}

#[test]
fn a_position_saved_inside_a_goals_steps_opens_the_goal() {
    let (watched, played) = (lesson_plan("the-paused-holder"), played_plan());
    let convert = |step| {
        let place = saved::to_place(&Record::after("unguarded", step), &watched, 1);
        let place = saved::upgrade::StoredPlace::from(&place).upgrade(&played, 2, &BTreeMap::new());
        let record = saved::to_record(&place, &played);
        (record.position.step, record.run().n_reached)
    };
    assert_eq!([1, 2, 3, 4, 5].map(convert), [(1, 1), (2, 1), (2, 1), (2, 2), (3, 3)]);
}

#[test]
fn undo_and_a_reload_keep_the_earlier_moves_and_create_no_lab() {
    let mut world = at_goal();
    for input in [Input::Play(Choice::Expire), Input::Play(MISSING), Input::UndoMove] {
        send(&mut world, input);
    }
    let kept = world.machine().moves().0.to_vec();
    assert_eq!(kept, [Choice::Expire]);
    world.reload();
    send(&mut world, Input::RestoreMoves(kept));
    assert_eq!((world.tab().log.n_run, world.n_builds), (2, 1));
    send(&mut world, Input::Play(WINNING));
    assert_eq!((world.press(), world.n_builds), (Press::Open(3), 2));
}

#[test]
fn undo_takes_back_a_waiting_move_and_then_the_running_one() {
    let mut world = at_goal();
    world.send(Input::Play(Choice::Expire));
    world.send(Input::Play(WINNING));
    assert_eq!(world.send(Input::UndoMove), []);
    send(&mut world, Input::UndoMove);
    assert_eq!((world.machine().is_mid_goal(), world.tab().log.n_run), (false, 1));
}

#[test]
fn saved_moves_keep_their_meaning() {
    let saved =
        r#"[{"run":1},"expire","lose_reply",{"puzzle":2},{"message":["drop","a vote to=t"]}]"#;
    let dropped = Choice::Message(protocol::control::OutboxAction::Drop, "a vote to=t".into());
    assert_eq!(
        serde_json::from_str::<Vec<Choice>>(saved).unwrap(),
        [Choice::Run(1), Choice::Expire, Choice::LoseReply, Choice::Puzzle(2), dropped]
    );
}

#[test]
fn a_link_to_a_skipped_or_removed_step_opens_the_closest_one() {
    let plans = played_lessons();
    for (slug, variant, step, expected) in [
        ("the-paused-holder", "strict", "wakes", "strict wakes"),
        ("lost-replies", "repaired", "pay-once", "published repair"),
        ("lost-replies", "repaired", "unkeyed", "repaired keyed"),
        ("two-accounts-one-decision", "repaired", "dropped", "repaired phase-two"),
        ("the-coordinator-dies", "decided", "alone", "decided guess"),
        ("the-coordinator-dies", "vote", "alone", "vote alone"),
    ] {
        let (plan, _) = plans.iter().find(|it| it.0.lesson.as_deref() == Some(slug)).unwrap();
        let Position { variant, step } = plan.linked(variant, step);
        assert_eq!(format!("{variant} {}", plan.step_ids(&variant)[step - 1]), expected);
    }
}
