//! What there is to find in the sandbox: which design survives which fault, and how a transfer can end.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use strum::{EnumIter, IntoStaticStr};

use super::deposits::Deposits;
use super::moves::Cue;
use super::plan::Plan;
use super::record::OPENING_BALANCE;
use super::{Actor, Design, Fault, Guard, Move, Press, Settings};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Entry {
    Cell { guard: Guard, has_keys: bool, fault: Fault },
    Outcome(Outcome),
}

/// What a fault can do to a transfer. Browsers save the names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumIter, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Outcome {
    InDoubt,
    Blocked,
    Committed,
    Aborted,
    LuckyGuess,
    WrongGuess,
}

/// The entries that the learner has seen a run of.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tried(BTreeSet<String>);

impl Entry {
    /// Starts its run.
    pub fn press(self, settings: Settings) -> Press {
        Press::Replay(match self {
            Self::Cell { guard, has_keys, fault } => {
                Deposits::new(guard, has_keys, settings, OPENING_BALANCE).trial(fault)
            }
            Self::Outcome(outcome) => outcome.plan(Actor::Alice),
        })
    }

    fn id(self) -> String {
        match self {
            Self::Cell { guard, has_keys, fault } => {
                // Keys change only what a retry does, so the other columns need no second run.
                let has_keys = has_keys && fault == Fault::LostResponse;
                format!("{}.{}", Design::Deposits { guard, has_keys }.id(), <&str>::from(fault))
            }
            Self::Outcome(outcome) => <&str>::from(outcome).to_owned(),
        }
    }
}

impl Outcome {
    pub fn title(self) -> &'static str {
        match self {
            Self::InDoubt => "Money in doubt",
            Self::Blocked => "A blocked payment",
            Self::Committed => "A delayed commit",
            Self::Aborted => "A clean abort",
            Self::LuckyGuess => "A lucky guess",
            Self::WrongGuess => "A wrong guess",
        }
    }

    /// A run that ends in this outcome. `guesser` is the participant that gives up, if one has to.
    pub(super) fn plan(self, guesser: Actor) -> Plan {
        let [step, crash, restart] =
            [Move::Run, Move::Halt, Move::Recover].map(|it| it(Actor::Coordinator));
        let rest = match self {
            Self::InDoubt => vec![step, crash],
            Self::Blocked => vec![step, crash, Move::Spend(Actor::Bob)],
            Self::Committed => vec![step, crash, restart],
            Self::Aborted => vec![Move::CrashUndecided, restart],
            Self::LuckyGuess => vec![Move::CrashUndecided, Move::GiveUp(guesser), restart],
            Self::WrongGuess => vec![step, crash, Move::GiveUp(guesser), restart],
        };
        // The request, two PREPAREs and the first vote.
        Plan::new(Design::Transfers, [step; 4].into_iter().chain(rest).map(Cue::Move).collect())
    }
}

impl Tried {
    pub fn has(&self, entry: Entry) -> bool {
        self.0.contains(&entry.id())
    }

    pub fn add(&mut self, entry: Entry) {
        self.0.insert(entry.id());
    }
}
