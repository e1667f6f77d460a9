//! Plays move IDs in any [`Game`], and hides its state and move types.

use super::game::Game;
use super::solver::solve;
use super::{Advice, Error, FixVerdict, MOVES_MAX, Miss, View};

/// A game, addressed by move IDs. The other methods expect moves that passed `check`.
pub(super) trait Playable: Send + Sync {
    fn check(&self, ids: &[String]) -> Result<(), Error>;
    fn adapt(&self, attack: &[String]) -> Vec<String>;
    fn view(&self, ids: &[String], end: ReplayEnd) -> View;
    fn advice(&self, ids: &[String]) -> Advice;
    fn miss(&self, ids: &[String]) -> Option<Miss>;
    /// Each move's index and [`Game::responses`].
    fn responses(&self, ids: &[String]) -> Vec<(usize, Vec<&'static str>)>;
    fn verdict(&self) -> FixVerdict;
}

/// Where a view's replay stops.
pub(super) enum ReplayEnd {
    LastMove,
    /// After what the code does next by itself.
    Completion,
}

impl<G: Game + Send + Sync> Playable for G {
    fn check(&self, ids: &[String]) -> Result<(), Error> {
        let index = History::of(self, ids).moves.len();
        ids.get(index).map_or(Ok(()), |id| Err(Error::IllegalMove { index, id: id.clone() }))
    }

    fn adapt(&self, attack: &[String]) -> Vec<String> {
        let mut history = History::of(self, &[]);
        for id in attack {
            while let Some(next) = history.find(id) {
                let is_added = self.runs_added_line(history.state(), next);
                history.push(next);
                if !is_added {
                    break;
                }
            }
        }
        move_ids(&history.moves)
    }

    fn view(&self, ids: &[String], end: ReplayEnd) -> View {
        let history = History::of(self, ids);
        let state = history.state();
        let is_won = self.is_won(state);
        let offered = if is_won { Vec::new() } else { self.offered(state) };
        let mut choices: Vec<_> = offered.iter().map(|next| self.choice(state, *next)).collect();
        if ids.len() == MOVES_MAX {
            for choice in &mut choices {
                choice.is_enabled = false;
                choice.note = Some(format!("the limit is {MOVES_MAX} moves"));
            }
        }
        View {
            moves: ids.to_vec(),
            actors: self.actors(&history.moves),
            services: self.services(),
            choices,
            is_won,
            goal: self.changed_goal().map(str::to_owned),
            guarantee: self.guarantee(state),
            ledger_harm: self.ledger_harm(state),
            has_epochs: self.has_epochs(),
            is_unfenced: self.is_unfenced(),
            replay: match end {
                ReplayEnd::LastMove => self.replay(&history.moves),
                ReplayEnd::Completion => self.completed_replay(&history.moves),
            },
        }
    }

    fn advice(&self, ids: &[String]) -> Advice {
        let history = History::of(self, ids);
        let win_after = |n_moves: usize| {
            let win = solve(self, &history.states[n_moves]).win;
            win.filter(|win| n_moves + win.len() <= MOVES_MAX)
        };
        let fewest_moves = win_after(0).map(|win| win.len());
        let win = fewest_moves.and_then(|_| win_after(ids.len()));
        let last_winnable = match (&win, fewest_moves) {
            (Some(_), _) => Some(ids.len()),
            (None, None) => None,
            // A prefix of a winnable attempt is winnable, so a binary search finds the last one.
            (None, Some(_)) => {
                let lengths: Vec<usize> = (1..ids.len()).collect();
                Some(lengths.partition_point(|n_moves| win_after(*n_moves).is_some()))
            }
        };
        Advice { fewest_moves, win: win.as_deref().map(move_ids), last_winnable }
    }

    fn miss(&self, ids: &[String]) -> Option<Miss> {
        let history = History::of(self, ids);
        let state = history.state();
        if self.is_won(state) {
            return None;
        }
        let can_move = self.offered(state).into_iter().any(|next| self.is_enabled(state, next));
        let (is_over, is_at_limit) = (self.is_finished(state) || !can_move, ids.len() == MOVES_MAX);
        let reason = match self.wrong_damage(state) {
            Some(damage) => damage,
            None if is_over => self.explain_miss(&history.moves, &history.states)?,
            None if is_at_limit => format!("The run has reached the limit of {MOVES_MAX} moves."),
            None => return None,
        };
        Some(Miss { has_ended: is_over || is_at_limit, reason })
    }

    fn responses(&self, ids: &[String]) -> Vec<(usize, Vec<&'static str>)> {
        let History { moves, states, .. } = History::of(self, ids);
        let of = |index: usize| Some((index, Game::responses(self, &states[index], moves[index])?));
        (0..moves.len()).filter_map(of).collect()
    }

    fn verdict(&self) -> FixVerdict {
        let solution = solve(self, &self.start());
        let Some(win) = solution.win else {
            return FixVerdict::Holds { n_states: solution.n_states, bounds: self.bounds() };
        };
        let end = win.iter().fold(self.start(), |state, next| self.play(&state, *next));
        FixVerdict::Broken { moves: move_ids(&win), violation: self.damage(&end) }
    }
}

/// The moves played so far, and the state before and after each.
struct History<'a, G: Game> {
    game: &'a G,
    moves: Vec<G::Move>,
    states: Vec<G::State>,
}

impl<'a, G: Game> History<'a, G> {
    /// Plays `ids` up to the first illegal move.
    fn of(game: &'a G, ids: &[String]) -> Self {
        let mut history = Self { game, moves: Vec::new(), states: vec![game.start()] };
        for id in ids {
            let Some(next) = history.find(id) else { break };
            history.push(next);
        }
        history
    }

    fn state(&self) -> &G::State {
        &self.states[self.moves.len()]
    }

    /// The move with this ID, if it can be played now.
    fn find(&self, id: &str) -> Option<G::Move> {
        let (game, state) = (self.game, self.state());
        if game.is_won(state) || self.moves.len() == MOVES_MAX {
            return None;
        }
        let mut offered = game.offered(state).into_iter();
        offered.find(|next| next.to_string() == id && game.is_enabled(state, *next))
    }

    fn push(&mut self, next: G::Move) {
        self.states.push(self.game.play(self.state(), next));
        self.moves.push(next);
    }
}

fn move_ids<M: ToString>(moves: &[M]) -> Vec<String> {
    moves.iter().map(M::to_string).collect()
}
