//! The interface that the lease model and the two-phase commit model implement.

use core::fmt::Display;
use core::hash::Hash;
pub(super) use protocol::provider::dollars;

use super::{Actor, Choice, Error};
use crate::replay::Replay;

/// A model whose transitions a learner chooses.
pub(super) trait Game {
    /// A global state.
    type State: Clone + Hash;
    /// A move, which displays as its ID.
    type Move: Copy + Display;

    fn start(&self) -> Self::State;

    /// The moves to show, including disabled ones, in a stable order.
    fn offered(&self, state: &Self::State) -> Vec<Self::Move>;

    /// Whether an offered move can be played.
    fn is_enabled(&self, state: &Self::State, offered: Self::Move) -> bool;

    /// Plays an enabled move.
    fn play(&self, state: &Self::State, enabled: Self::Move) -> Self::State;

    fn is_won(&self, state: &Self::State) -> bool;

    /// Whether all the work is finished, so that any remaining fault would change nothing.
    fn is_finished(&self, state: &Self::State) -> bool;

    /// Describes damage that looks like a win, and what the goal still needs.
    fn wrong_damage(&self, state: &Self::State) -> Option<String>;

    /// Says why a run of the flawed code ended without a win. `states` surround the moves.
    fn explain_miss(&self, moves: &[Self::Move], states: &[Self::State]) -> Option<String>;

    /// The kinds of response that a move gets, without their values. `None` for a line that the fix
    /// added, unless it stops its client.
    fn responses(&self, state: &Self::State, enabled: Self::Move) -> Option<Vec<&'static str>>;

    /// Whether the move would run a line of code that the fix added.
    fn runs_added_line(&self, _state: &Self::State, _enabled: Self::Move) -> bool {
        false
    }

    /// Describes an offered move.
    fn choice(&self, state: &Self::State, offered: Self::Move) -> Choice;

    /// The actors after `moves`.
    fn actors(&self, moves: &[Self::Move]) -> Vec<Actor>;

    /// The services that the actors call.
    fn services(&self) -> Vec<Actor> {
        Vec::new()
    }

    /// The script for `moves`. After a win, it continues until the damage is visible.
    fn replay(&self, moves: &[Self::Move]) -> Replay;

    /// The script for `moves`, and then for what the code does next by itself.
    fn completed_replay(&self, moves: &[Self::Move]) -> Replay;

    /// Describes the damage in a winning state.
    fn damage(&self, state: &Self::State) -> String;

    /// Says what holds until the goal is reached, and what damage in `state` that doesn't rule out.
    fn guarantee(&self, state: &Self::State) -> String;

    /// Labels a win's damage to the ledger, if no invariant of the event log detects it.
    fn ledger_harm(&self, _state: &Self::State) -> Option<String> {
        None
    }

    /// Whether the coordinator's epoch is part of the challenge.
    fn has_epochs(&self) -> bool {
        false
    }

    /// Whether the clients write without their fencing tokens.
    fn is_unfenced(&self) -> bool {
        false
    }

    /// Describes what a search of this model covers.
    fn bounds(&self) -> String;

    /// The goal, if a fix replaced the challenge's own.
    fn changed_goal(&self) -> Option<&'static str> {
        None
    }
}

/// A challenge's flawed model, and the fixes on offer.
pub(super) struct Definition<G: 'static> {
    pub(super) slug: &'static str,
    pub(super) flawed: fn() -> G,
    pub(super) fixes: &'static [Fix<G>],
}

impl<G> Definition<G> {
    pub(super) fn fix_ids(&self) -> Vec<&'static str> {
        self.fixes.iter().map(|(id, _)| *id).collect()
    }

    pub(super) fn with_fix(&self, fix: Option<&str>) -> Result<G, Error> {
        let mut game = (self.flawed)();
        if let Some(fix) = fix {
            let found = self.fixes.iter().find(|(id, _)| *id == fix);
            let (_, apply) = found.ok_or_else(|| Error::UnknownFix(fix.to_owned()))?;
            apply(&mut game);
        }
        Ok(game)
    }
}

/// A fix's ID, and its change to the flawed model.
pub(super) type Fix<G> = (&'static str, fn(&mut G));

/// Formats a budget: `0 of 1 left`.
pub(super) fn budget_note(n_left: u8, n_total: u8) -> String {
    format!("{n_left} of {n_total} left")
}

/// Formats the size of a model and its nonzero budgets: `2 clients, with up to 1 lease expiry`. Each
/// budget has a singular and a plural noun.
pub(super) fn describe_bounds(size: &str, budgets: &[(u8, &str, &str)]) -> String {
    let budgets = budgets.iter().filter(|(n, ..)| *n > 0);
    let budgets: Vec<String> = budgets
        .map(|(n, singular, plural)| format!("{n} {}", if *n == 1 { singular } else { plural }))
        .collect();
    if budgets.is_empty() {
        return size.to_owned();
    }
    format!("{size}, with up to {}", budgets.join(" and "))
}

/// Starts the last step of a win's script, whose assertions follow.
pub(super) fn begin_damage_step(replay: &mut Replay, damage: &str) {
    replay.begin_step("damage".to_owned(), "The damage", damage);
}

/// Converts a name or a number from a challenge's definition to its validated type.
pub(super) fn valid<T: TryFrom<V>, V>(value: V) -> T {
    T::try_from(value).unwrap_or_else(|_| panic!("a challenge has an invalid name or number"))
}
