//! Opens a challenge by its slug, with an optional fix and a list of moves.

use core::fmt;
use std::sync::Arc;

use super::game::Definition;
use super::lease::LeaseGame;
use super::play::{Playable, ReplayEnd};
use super::{Advice, Error, FixVerdict, MOVES_MAX, Miss, View, commit, lease};

/// A challenge, an optional fix, and the legal moves played so far.
#[derive(Clone)]
pub struct Attempt {
    game: Arc<dyn Playable>,
    moves: Vec<String>,
    is_fixed: bool,
    stopped_at: Option<usize>,
}

impl Attempt {
    /// Plays `moves` from the start. To undo, pass one move fewer.
    ///
    /// # Errors
    /// If the challenge or the fix is unknown, a move is illegal, or there are too many moves. In a
    /// browser, a lease challenge also needs its models to be [preloaded](script::compiler::preload).
    pub fn new(slug: &str, fix: Option<&str>, moves: &[String]) -> Result<Self, Error> {
        let game = build(slug, fix)?;
        if moves.len() > MOVES_MAX {
            return Err(Error::TooManyMoves(moves.len()));
        }
        game.check(moves)?;
        Ok(Self { game, moves: moves.to_vec(), is_fixed: fix.is_some(), stopped_at: None })
    }

    /// Plays an attack on the original code against fixed code. A client runs the lines that the
    /// fix added when it reaches them, and moves that the fix made impossible are skipped.
    ///
    /// # Errors
    /// If the fix is unknown, or [`Self::new`] rejects the attack on the original code.
    pub fn adapted(slug: &str, fix: &str, attack: &[String]) -> Result<Self, Error> {
        let original = Self::new(slug, None, attack)?.game.responses(attack);
        let game = build(slug, Some(fix))?;
        let moves = game.adapt(attack);
        let mut pairs = game.responses(&moves).into_iter().zip(original);
        let stopped_at = pairs.find_map(|((index, new), (_, old))| (new != old).then_some(index));
        Ok(Self { game, moves, is_fixed: true, stopped_at })
    }

    /// In an [adapted](Self::adapted) attack, the index of the first move that gets another kind of
    /// response than it got from the original code.
    pub fn stopped_at(&self) -> Option<usize> {
        self.stopped_at
    }

    /// Why an attack on the original code is not a win, once it has ended or if it looks like one.
    /// Does not search, so it reveals no dead end.
    pub fn miss(&self) -> Option<Miss> {
        if self.is_fixed { None } else { self.game.miss(&self.moves) }
    }

    /// Describes the current state. Does not search.
    pub fn view(&self) -> View {
        self.game.view(&self.moves, ReplayEnd::LastMove)
    }

    /// Like [`Self::view`], but the replay goes on without the attacker. A lease's clients finish one at
    /// a time, and a rejected client's job is run again. A participant in doubt times out.
    pub fn completed_view(&self) -> View {
        self.game.view(&self.moves, ReplayEnd::Completion)
    }

    /// Searches for a shortest win, from the start and from the current state.
    pub fn advice(&self) -> Advice {
        self.game.advice(&self.moves)
    }
}

impl fmt::Debug for Attempt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Attempt").field("moves", &self.moves).finish_non_exhaustive()
    }
}

/// Searches every schedule of the fixed code for a win.
///
/// # Errors
/// If the challenge or the fix is unknown.
pub fn verdict(slug: &str, fix: &str) -> Result<FixVerdict, Error> {
    Ok(build(slug, Some(fix))?.verdict())
}

/// Returns the IDs of a challenge's fixes, in display order.
///
/// # Errors
/// If the challenge is unknown.
pub fn fixes(slug: &str) -> Result<Vec<&'static str>, Error> {
    let lease = find(&lease::CHALLENGES, slug).map(Definition::fix_ids);
    lease.or_else(|_| find(&commit::CHALLENGES, slug).map(Definition::fix_ids))
}

fn build(slug: &str, fix: Option<&str>) -> Result<Arc<dyn Playable>, Error> {
    Ok(match find(&lease::CHALLENGES, slug) {
        Ok(lease) => Arc::new(LeaseGame::new(lease.with_fix(fix)?, &(lease.flawed)())?),
        Err(_) => Arc::new(find(&commit::CHALLENGES, slug)?.with_fix(fix)?),
    })
}

fn find<G>(all: &'static [Definition<G>], slug: &str) -> Result<&'static Definition<G>, Error> {
    all.iter()
        .find(|known| known.slug == slug)
        .ok_or_else(|| Error::UnknownChallenge(slug.to_owned()))
}
