//! What can be searched: states, what can happen in each, and what must hold.

use core::fmt::Display;
use core::hash::Hash;

/// What must hold, and what must be possible.
pub trait Claims: Copy + PartialEq + 'static {
    /// All of them.
    const ALL: &'static [Self];

    /// Its words: those of the page's strip, where a log shows it, too.
    fn words(self) -> &'static str;

    /// What is so when it is broken, in one sentence.
    fn meaning(self) -> &'static str;

    /// Whether it must hold in every state, rather than be possible in some.
    fn is_always(self) -> bool;

    /// Its place among the bits of a state.
    fn bit(self) -> u32;
}

/// A state space.
pub trait World {
    /// One state.
    type State: Hash;
    /// One step.
    type Action: Display;
    /// What is looked at.
    type Claim: Claims;

    /// The state in which everything begins.
    fn start(&self) -> Self::State;

    /// What can happen next, always in the same order.
    fn actions(&self, state: &Self::State) -> Vec<Self::Action>;

    /// The state after it; nothing when it cannot happen.
    fn next(&self, last: &Self::State, action: &Self::Action) -> Option<Self::State>;

    /// What the last step broke or showed, by the bits of the claims.
    fn told_bits(state: &Self::State) -> u32;
}

/// Those of the claims whose bits are set.
pub fn told<C: Claims>(bits: u32) -> impl Iterator<Item = C> {
    C::ALL.iter().copied().filter(move |claim| bits & claim.bit() != 0)
}

/// Everything that must hold.
pub fn always<C: Claims>() -> impl Iterator<Item = C> {
    C::ALL.iter().copied().filter(|claim| claim.is_always())
}
