//! Plays the open goal's game in the session's lab.

use frontend_core::goal::{Board, Choice, Game, LessonLab, Standing};
use frontend_core::session::machine::Input;
use futures_util::future::LocalBoxFuture;
use leptos::prelude::*;
use lessons::lesson::Goal;
use script::runner::Runner;

use super::Session;
use crate::browser::storage;
use crate::client::live::LabDriver;

/// A move answers a press, so it plays much faster than a step.
const MOVE_PACE: f64 = 0.2;

/// A goal's ID, and its game in progress.
pub(super) type Playing = Option<(String, Game)>;
/// Whether the move was still possible.
type Played<'a> = LocalBoxFuture<'a, Result<bool, String>>;

/// The code of the games. Calling through pointers keeps it in the chunk that shows their moves.
#[derive(Clone, Copy)]
pub(super) struct Games {
    board: fn(&Game) -> Board,
    first_board: fn(&Goal) -> Option<Board>,
    run_move: for<'a> fn(
        Session,
        &'a mut Playing,
        &'a Choice,
        &'a mut Runner<LabDriver>,
        &'a LabDriver,
    ) -> Played<'a>,
}

impl Session {
    /// Until this is called, a goal has no board, and so no moves.
    pub(crate) fn enable_games(self) {
        if self.games.get_untracked().is_some() {
            return;
        }
        self.games.set(Some(Games {
            board: Game::board,
            first_board: |goal| Some(Game::new(goal)?.board()),
            run_move: |session, game, choice, runner, driver| {
                Box::pin(session.run_move(game, choice, runner, driver))
            },
        }));
        self.restore_moves();
    }

    fn restore_moves(self) {
        let open = untrack(|| self.goal(self.step.get())).map(|goal| goal.id);
        if let Some((_, moves)) = storage::goal_moves().filter(|(id, _)| open.as_ref() == Some(id))
        {
            self.dispatch(Input::RestoreMoves(moves));
        }
    }

    pub(super) fn save_moves(self) {
        let (id, moves) = self.machine.read().unfinished_play().unwrap_or_default();
        storage::set_goal_moves(&id, &moves);
    }

    /// The goal that a step is, if any.
    pub(crate) fn goal(self, step: usize) -> Option<Goal> {
        let variant = self.variant.get();
        self.machine.read_untracked().plan.goal(&variant, step).cloned()
    }

    /// Whether a step is a goal that has been neither won nor shown.
    pub(crate) fn awaits_goal(self, step: usize) -> bool {
        self.machine.read().awaits_goal(step)
    }

    /// Whether the learner's own moves have reached the goal with this ID.
    pub(crate) fn has_won(self, goal: &str) -> bool {
        self.machine.read().record.run().won.iter().any(|won| won == goal)
    }

    /// Whether a goal is open, whose moves are then the only faults.
    pub(crate) fn is_at_goal(self) -> bool {
        self.machine.read().is_at_goal()
    }

    pub(crate) fn can_undo_move(self) -> bool {
        !matches!(self.machine.read().moves(), ([], []))
    }

    pub(crate) fn undo_move(self) {
        self.dispatch(Input::UndoMove);
    }

    /// Whether the diagram has yet to show this move, which the learner has pressed.
    pub(crate) fn is_pending(self, choice: &Choice) -> bool {
        let machine = self.machine.read();
        let (done, queued) = machine.moves();
        queued.contains(choice) || self.is_playing() && done.last() == Some(choice)
    }

    /// The open goal's board. It changes only once the diagram has shown the move.
    pub(crate) fn board(self) -> Memo<Option<Board>> {
        let goal = Memo::new(move |_| self.goal(self.step.get()).filter(|_| !self.is_off_script()));
        Memo::new(move |shown: Option<&Option<Board>>| {
            let goal = goal.get()?;
            match (self.played.get().filter(|(id, _)| *id == goal.id), shown) {
                (Some(_), Some(Some(shown))) if self.is_playing() => Some(shown.clone()),
                (Some((_, board)), _) => Some(board),
                (None, _) => (self.games.get()?.first_board)(&goal),
            }
        })
    }

    pub(crate) fn play(self, choice: Choice) {
        self.dispatch(Input::Play(choice));
    }

    pub(crate) fn play_again(self) {
        self.dispatch(Input::PlayAgain);
    }

    pub(super) async fn make_move(
        self,
        game: &mut Playing,
        choice: &Choice,
        runner: &mut Runner<LabDriver>,
        driver: &LabDriver,
    ) -> Result<bool, String> {
        let games = self.games.get_untracked().ok_or("The goal has not loaded yet.")?;
        (games.run_move)(self, game, choice, runner, driver).await
    }

    /// Publishes the game's board, and returns its standing.
    pub(super) fn show_board(self, game: &Playing) -> Option<Standing> {
        let (id, game) = game.as_ref()?;
        let board = (self.games.get_untracked()?.board)(game);
        let standing = board.standing;
        self.played.set(Some((id.clone(), board)));
        Some(standing)
    }

    /// Runs a move. Without a `game`, it first starts the next step's.
    async fn run_move(
        self,
        game: &mut Playing,
        choice: &Choice,
        runner: &mut Runner<LabDriver>,
        driver: &LabDriver,
    ) -> Result<bool, String> {
        if game.is_none() {
            let step = runner.enter_next_step().await.map_err(|error| error.problem)?;
            *game = step.and_then(|step| {
                let machine = self.machine.try_read_untracked()?;
                let goal = machine.plan.goals.iter().find(|goal| goal.id == step.id)?;
                Some((step.id, Game::new(goal)?))
            });
        }
        let (_, game) = game.as_mut().ok_or("This page has no game for the goal. Reload it.")?;
        self.pace.set(MOVE_PACE);
        game.play(choice, &mut LessonLab { runner, driver }).await
    }
}
