//! A learner's attack on a repair. Each change of its moves is simulated again from the start.
//!
//! Invariant: its report says whether the repair is right only once a run has decided that.

mod run;
mod scene;
#[cfg(test)]
mod tests;

pub use run::Run;
pub use scene::{Press, Repair};

use super::Choice;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attack {
    pub moves: Moves,
    /// Whether a run has broken the repair, or met its safeguard. It stays set during another try.
    pub is_decided: bool,
    /// The hint for the miss after which the learner has started over.
    hint: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Moves {
    Own(Vec<Choice>),
    /// At most this many of the repair's scripted moves.
    Scripted(usize),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    Play(Choice),
    Undo,
    /// Starts over, with the hint for the miss that has led to it.
    Restart(Option<String>),
    /// Starts the scripted moves, or skips to their end.
    Show,
    /// Makes the next scripted move.
    Advance,
    /// The moves so far have decided the attack.
    Decide,
}

impl Attack {
    /// What a learner sees when they return to a finished question.
    pub const FINISHED: Self =
        Self { moves: Moves::Scripted(usize::MAX), is_decided: true, hint: None };

    pub fn new(moves: Moves) -> Self {
        Self { moves, is_decided: false, hint: None }
    }

    pub fn own_moves(&self) -> Option<&[Choice]> {
        match &self.moves {
            Moves::Own(moves) => Some(moves),
            Moves::Scripted(_) => None,
        }
    }

    pub fn handle(&mut self, input: Input) {
        match (input, &mut self.moves) {
            (Input::Play(choice), Moves::Own(moves)) => moves.push(choice),
            (Input::Undo, Moves::Own(moves)) => drop(moves.pop()),
            (Input::Restart(hint), _) => (self.moves, self.hint) = (Moves::Own(Vec::new()), hint),
            (Input::Show, Moves::Own(_)) => self.moves = Moves::Scripted(1),
            (Input::Show, Moves::Scripted(_)) => *self = Self::FINISHED,
            (Input::Advance, Moves::Scripted(n)) => *n = n.saturating_add(1),
            (Input::Decide, _) => self.is_decided = true,
            // These were meant for moves that have since been replaced.
            (Input::Play(_) | Input::Undo | Input::Advance, _) => {}
        }
    }
}
