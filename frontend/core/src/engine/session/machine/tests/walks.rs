//! Seeded random walks through every lesson, in two tabs, on a network that fails at any point.

use test_support::sweep;

use super::super::*;
use super::lesson_plans;
use super::world::{Ending, MISSING, WINNING, World};
use crate::engine::goal::Choice;
use crate::engine::session::outline::Page;
use crate::testing::test_logs::{played_lessons, random};

const N_WALKS: u64 = 4_000;
const N_MOVES: usize = 80;

/// What the learner remembers having done, kept without the machine's help.
#[derive(Default)]
struct Memory {
    answers: BTreeMap<(String, String), usize>,
    /// The furthest page that was opened, by variant.
    furthest: BTreeMap<String, usize>,
    /// The position after the latest change, in any tab.
    position: Position,
    /// How many live labs the user's actions can have requested.
    builds_max: usize,
}

fn user_input(world: &World, next: &impl Fn() -> u64) -> Input {
    let variants = &world.plan.script.variants;
    let variant = variants.get(next() as usize % variants.len().max(1)).map_or("", |it| &it.id);
    let anywhere = Position::new(variant, next() as usize % (world.plan.n_steps(variant) + 3));
    let is_at_goal = world.machine().awaits_goal(world.machine().step());
    match (next() % 43, world.press()) {
        (0..8, _) if is_at_goal => Input::Play(Choice::Expire),
        (8..12, _) if is_at_goal => Input::Play(WINNING),
        (12..15, _) if is_at_goal => Input::Play(MISSING),
        (15..18, _) if is_at_goal => Input::PlayAgain,
        (18..22, _) if is_at_goal => Input::UndoMove,
        (40, _) => Input::Play(WINNING),
        (41, _) => Input::PlayAgain,
        (42, _) => Input::ShowRepair(None),
        (0..20, Press::Ask | Press::Answer) => Input::Answer(next() as usize % 4),
        (0..20, Press::Continue) => Input::StartPartTwo,
        (0..20, _) => Input::Next,
        (20..24, _) => Input::Back,
        (24..28, _) => Input::Show(anywhere),
        (28..32, _) => Input::Act(Action { id: 0, needs_lab: true }),
        (32 | 33, _) => Input::Return,
        (34, _) => Input::Retry,
        (35, _) => Input::SetRuntime([Runtime::Live, Runtime::Simulator][next() as usize % 2]),
        (36, _) => Input::ShowLatest,
        (37, _) => Input::Answer(next() as usize % 3),
        (38, _) => Input::ToggleAutoplay,
        _ => Input::Jump(anywhere),
    }
}

fn make_user_move(world: &mut World, memory: &mut Memory, input: Input) {
    world.sync();
    let (machine, log) = (world.machine(), world.tab().log);
    if let (Input::Answer(option), Some(question)) =
        (&input, machine.unanswered_question(machine.step(), log))
    {
        let first = memory.answers.entry((machine.variant().into(), question.into()));
        let check = |first: &mut usize| {
            assert!(world.plan.is_wrong_repair(question, *first), "a question is asked once");
        };
        first.and_modify(check).or_insert(*option);
    }
    let is_looking = matches!(
        input,
        Input::Back | Input::Show(_) | Input::Jump(_) | Input::ShowLatest | Input::Return
    );
    if !is_looking || machine.role == Role::Presenter {
        memory.builds_max += 2;
    }
    let rewinds = machine.role == Role::Presenter && matches!(input, Input::Act(_));
    let before = machine.record.position.clone();
    let is_saved = world.send(input).contains(&Effect::Save);
    let Position { variant, step } = world.machine().record.position.clone();
    assert!(is_saved || before == world.machine().record.position);
    if is_saved {
        memory.position = Position::new(&variant, step);
    }
    let furthest = memory.furthest.entry(variant).or_default();
    *furthest = if rewinds { step } else { step.max(*furthest) };
}

/// Something happens that the user did not ask for. It must not move them.
fn make_other_move(world: &mut World, memory: &mut Memory, kind: u64) {
    world.sync();
    let mut expected = world.machine().record.position.clone();
    match kind {
        0 | 1 => {
            world.reload();
            // Two tabs share one saved position.
            if world.tabs.len() > 1 {
                expected = world.machine().record.position.clone();
            }
            assert!(world.tabs.len() > 1 || expected == memory.position);
            memory.builds_max += 2 * usize::from(world.machine().role == Role::Presenter);
        }
        2 => world.expire_labs(),
        3 => drop(world.end_job(Ending::Fallback)),
        4 | 5 => drop(world.end_job(Ending::RequestLost)),
        6 | 7 => drop(world.end_job(Ending::ResponseLost)),
        8..14 => world.settle(),
        _ => drop(world.end_job(Ending::Success)),
    }
    assert_eq!(world.machine().record.position, expected);
}

fn assert_nothing_is_lost(world: &World, memory: &Memory) {
    let machine = world.machine();
    for ((variant, question), option) in &memory.answers {
        assert_eq!(machine.record.run_of(variant).answers.get(question), Some(option));
    }
    for (variant, step) in &memory.furthest {
        let n_steps = world.plan.n_steps(variant);
        assert!(
            machine.n_unlocked(variant) + 1 >= n_steps.min(*step),
            "{variant} {step} is locked"
        );
    }
    assert!(world.n_builds <= memory.builds_max, "{} labs", world.n_builds);
    if machine.phase == Phase::Idle {
        assert_eq!(
            world.tab().log.n_run,
            machine.record.run().n_reached + usize::from(machine.is_mid_goal()),
            "the log matches the text"
        );
    }
}

fn walk(plan: &Plan, seed: u64) {
    let next = random(seed);
    let role = if seed.is_multiple_of(8) && plan.goals.is_empty() {
        Role::Presenter
    } else {
        Role::Learner
    };
    let mut world = World::new(role, plan.clone());
    let mut memory =
        Memory { position: world.machine().record.position.clone(), ..Memory::default() };
    memory.builds_max = 2 * usize::from(role == Role::Presenter);
    let has_two_tabs = seed % 3 == 1 && role == Role::Learner;
    for _ in 0..N_MOVES {
        match next() % 40 {
            0..18 => {
                let input = user_input(&world, &next);
                make_user_move(&mut world, &mut memory, input);
            }
            18 | 19 if has_two_tabs && world.tabs.len() == 1 => world.open_tab(),
            18 | 19 => {
                world.active = next() as usize % world.tabs.len();
                world.sync();
            }
            kind => make_other_move(&mut world, &mut memory, kind - 20),
        }
        assert_nothing_is_lost(&world, &memory);
    }

    // The saved position is that of the tab that moved last, which must be this one.
    world.send(Input::Back);
    world.settle();
    let page = |world: &World| plan.page(world.machine().variant(), world.machine().step());
    for n_presses in 0.. {
        if page(&world) == Page::Takeaways {
            break;
        }
        assert!(n_presses < 100, "Next does not finish the lesson: {:?}", world.machine());
        world.advance(0);
    }
    memory.builds_max = usize::MAX;
    world.reload();
    world.settle();
    assert_eq!(page(&world), Page::Takeaways);
    assert_nothing_is_lost(&world, &memory);
}

#[test]
fn sweep_no_walk_loses_a_position_or_an_answer_and_each_can_be_finished() {
    walk_through(&lesson_plans());
}

#[test]
fn sweep_the_same_holds_with_goals_that_are_won_missed_and_abandoned() {
    walk_through(&played_lessons().into_iter().map(|(plan, _)| plan).collect::<Vec<_>>());
}

fn walk_through(plans: &[Plan]) {
    for seed in sweep::cases(0..N_WALKS) {
        let plan = &plans[seed as usize % plans.len()];
        let result = std::panic::catch_unwind(|| walk(plan, seed));
        assert!(result.is_ok(), "seed {seed} in {:?}", plan.lesson);
    }
}
