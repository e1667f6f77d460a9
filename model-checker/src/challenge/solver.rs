//! Searches a [`Game`] for a shortest win, with the same explorer as every other model.

use super::game::Game;
use crate::explorer::{Explorer, Verdict};
use crate::model::{Model, Property};

/// The result of a search.
pub(super) struct Solution<M> {
    /// A shortest win, if there is one.
    pub(super) win: Option<Vec<M>>,
    /// The number of distinct states visited.
    pub(super) n_states: usize,
}

/// Searches every schedule that continues from `state`.
pub(super) fn solve<G: Game>(game: &G, state: &G::State) -> Solution<G::Move> {
    if game.is_won(state) {
        return Solution { win: Some(Vec::new()), n_states: 1 };
    }
    let mut explorer = Explorer::new(Continuation { game, state });
    let win = match explorer.advance(usize::MAX) {
        Some(Verdict::Broken { schedule, .. }) => Some(schedule),
        Some(Verdict::Clean) | None => None,
    };
    Solution { win, n_states: explorer.progress().n_states }
}

/// The rest of a game, as a model in which a win violates the only invariant.
struct Continuation<'a, G: Game> {
    game: &'a G,
    state: &'a G::State,
}

impl<G: Game> Model for Continuation<'_, G> {
    /// The game's state, and whether it is a win.
    type State = (G::State, bool);
    type Action = G::Move;
    type Property = GoalNotReached;
    type Tables = ();

    fn start(&self) -> Self::State {
        (self.state.clone(), false)
    }

    fn actions(&self, (state, _): &Self::State) -> Vec<G::Move> {
        self.game.offered(state)
    }

    fn next(&self, (last, _): &Self::State, action: &G::Move) -> Option<Self::State> {
        let state = self.game.is_enabled(last, *action).then(|| self.game.play(last, *action))?;
        let is_won = self.game.is_won(&state);
        Some((state, is_won))
    }

    fn property_bits((_, is_won): &Self::State) -> u32 {
        u32::from(*is_won)
    }
}

#[derive(Clone, Copy, PartialEq)]
struct GoalNotReached;

impl Property for GoalNotReached {
    const ALL: &'static [Self] = &[Self];

    fn label(self) -> &'static str {
        "goal not reached"
    }

    fn description(self) -> &'static str {
        "The schedule reached the challenge's goal."
    }

    fn is_always(self) -> bool {
        true
    }

    fn bit(self) -> u32 {
        1
    }
}
