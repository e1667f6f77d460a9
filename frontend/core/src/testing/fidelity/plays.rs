//! The ways to play each goal.

use std::sync::LazyLock;

use lessons::lesson::{Goal, StepFocus};
use protocol::ids::ObjectKind;
use script::sim_driver::block_on;

use super::run::{Run, Story};
use crate::engine::goal::tests::cases::Case;
use crate::engine::goal::{Board, Choice, Game, Standing};
use crate::engine::session::plan::Plan;
use crate::testing::test_logs::{COURSE, random};

const N_WALKS: u64 = 20;

pub(crate) static GOALS: LazyLock<Vec<PlayedGoal>> = LazyLock::new(|| {
    let mut all = Vec::new();
    for mut lesson in COURSE.lessons.clone() {
        let plan = Plan::with_goals(lesson.parse_script().unwrap(), &mut lesson);
        for goal in lesson.goals.clone() {
            let story = Story::new(&lesson.entry.slug, &goal.variant, &plan.script, &lesson);
            let mut played = PlayedGoal { goal, story, plays: Vec::new() };
            played.plays = match Case::of(&played.goal.id).is_endless {
                true => played.walk(),
                false => played.enumerate(),
            };
            all.push(played);
        }
    }
    all
});

pub(crate) struct PlayedGoal {
    pub(crate) goal: Goal,
    pub(super) story: Story,
    pub(crate) plays: Vec<Play>,
}

/// The moves of a finished game.
#[derive(Debug)]
pub(crate) struct Play {
    pub(crate) moves: Vec<Choice>,
    /// The caption before each move.
    pub(crate) captions: Vec<String>,
    pub(crate) board: Board,
}

impl PlayedGoal {
    pub(crate) fn has_provider(&self) -> bool {
        self.story.script.declarations.of_kind(ObjectKind::Provider).next().is_some()
    }

    pub(super) fn position(&self) -> usize {
        self.story.lesson.focus.iter().position(|step| step.step == self.goal.id).unwrap()
    }

    pub(crate) fn step(&self) -> &StepFocus {
        &self.story.lesson.focus[self.position()]
    }

    /// The run of "Show me".
    pub(crate) fn scripted(&self) -> Run<'_> {
        self.story.run(self.position() + 1)
    }

    pub(crate) fn begin(&self) -> (Run<'_>, Game) {
        let mut run = self.story.run(self.position());
        block_on(run.runner.enter_next_step()).unwrap();
        (run, Game::new(&self.goal).unwrap())
    }

    /// Repeats a play with a minute before each move, which must not change its result.
    pub(crate) fn replay(&self, play: &Play) -> Run<'_> {
        let (mut run, mut game) = self.begin();
        for choice in &play.moves {
            block_on(run.runner.idle(60_000)).unwrap();
            block_on(game.play(choice, &mut run.lab())).unwrap();
        }
        assert_eq!(game.board(), play.board, "{}: {:?}", self.goal.id, play.moves);
        run
    }

    /// Plays to the end. `choose` gets the earlier moves and the possible ones.
    fn play(&self, mut choose: impl FnMut(&[Choice], Vec<Choice>) -> Choice) -> Play {
        let ((mut run, mut game), mut moves, mut futile) = (self.begin(), Vec::new(), None);
        let mut captions = Vec::new();
        while game.board().standing == Standing::Open {
            let (before, place) = (game.board(), format!("{}: {moves:?}", self.goal.id));
            let n_chars = before.caption.chars().count();
            assert!((1..=110).contains(&n_chars), "{place}: add or shorten a @status: {before:?}");
            captions.push(before.caption.clone());
            let mut choices = before.choices();
            // A client could ask for a held lock forever.
            choices.retain(|choice| Some(choice) != futile.as_ref());
            assert!(!choices.is_empty() && moves.len() < 200, "stuck: {place}");
            let choice = choose(&moves, choices);
            block_on(game.play(&choice, &mut run.lab())).expect(&place);
            let after = game.board();
            futile = (after.controls == before.controls && after.held == before.held)
                .then(|| choice.clone());
            moves.push(choice);
        }
        Play { moves, captions, board: game.board() }
    }

    fn walk(&self) -> Vec<Play> {
        let next = random(1);
        let walk = |_| self.play(|_, mut choices| choices.remove(next() as usize % choices.len()));
        (0..N_WALKS).map(walk).collect()
    }

    fn enumerate(&self) -> Vec<Play> {
        let (mut plays, mut openings) = (Vec::new(), vec![Vec::new()]);
        while let Some(opening) = openings.pop() {
            plays.push(self.play(|moves, mut choices| {
                opening.get(moves.len()).cloned().unwrap_or_else(|| {
                    openings.extend(choices.drain(1..).map(|other| [moves, &[other]].concat()));
                    choices.remove(0)
                })
            }));
        }
        plays
    }
}
