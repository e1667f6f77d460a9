//! The goals of the two-phase commit challenges, and the damage that each does.

use protocol::invariant::Invariant;
use protocol::transaction::account::HoldState;
use protocol::transaction::coordinator::Phase;

use super::{ALICE, BOB, CommitGame, NAMES, State};
use crate::challenge::game::dollars;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Goal {
    /// COMMIT is logged, both participants are in doubt, and the coordinator is down.
    BlockedAfterCommit,
    /// Alice's balance is negative.
    Overdraft,
    /// The coordinator has finished, and at least this many participants are in doubt.
    Stranded { n_participants: usize },
    /// The payer committed a transfer that the payee aborted.
    MoneyDestroyed,
    /// The payee committed a transfer that the payer aborted.
    MoneyCreated,
}

impl CommitGame {
    pub(super) fn reached_goal(&self, state: &State) -> Option<Goal> {
        self.goals.iter().copied().find(|goal| goal.is_reached(self, state))
    }
}

impl Goal {
    fn is_reached(self, game: &CommitGame, state: &State) -> bool {
        let phase = state.coordinator(0).phase;
        match self {
            Self::BlockedAfterCommit => {
                state.is_down && phase == Phase::Commit && in_doubt(state).count() == 2
            }
            Self::Overdraft => state.balance(ALICE) < 0,
            Self::Stranded { n_participants } => {
                phase.is_over() && in_doubt(state).count() >= n_participants
            }
            Self::MoneyDestroyed => split(game, state).is_some_and(|(_, delta)| delta < 0),
            Self::MoneyCreated => split(game, state).is_some_and(|(_, delta)| delta > 0),
        }
    }

    /// The sentence that is true until the goal is reached.
    fn negation(self) -> &'static str {
        match self {
            Self::BlockedAfterCommit => "No crash leaves both participants in doubt of a COMMIT.",
            Self::Overdraft => "Alice isn't overdrawn.",
            Self::Stranded { n_participants: 1 } => "No reservation outlasts the transaction.",
            Self::Stranded { .. } => "At most one reservation outlasts the transaction.",
            Self::MoneyDestroyed => "No money vanishes.",
            Self::MoneyCreated => "No money is created.",
        }
    }

    /// The invariant that the event log shows as violated. Blocking violates none.
    pub(super) fn invariant(self) -> Option<Invariant> {
        match self {
            Self::BlockedAfterCommit => None,
            Self::Overdraft => Some(Invariant::NoOverdraft),
            Self::Stranded { .. } => Some(Invariant::NothingLeftPrepared),
            Self::MoneyDestroyed | Self::MoneyCreated => Some(Invariant::Agreement),
        }
    }

    pub(super) fn damage(self, game: &CommitGame, state: &State) -> String {
        let amount = dollars(game.amounts[0].abs());
        match self {
            Self::BlockedAfterCommit => format!(
                "The transfer is committed, but Bob isn't paid, and Alice's {amount} is frozen \
                 until the coordinator restarts."
            ),
            Self::Overdraft => {
                format!("Alice is overdrawn: her balance is {}.", dollars(state.balance(ALICE)))
            }
            Self::Stranded { .. } if state.hold(0, ALICE) == Some(HoldState::Prepared) => format!(
                "The coordinator has finished, so no message will ever release Alice's {amount}."
            ),
            Self::Stranded { .. } => {
                "The coordinator has finished, so Bob will never learn the outcome.".to_owned()
            }
            Self::MoneyDestroyed | Self::MoneyCreated => {
                let (committer, delta) = split(game, state).unwrap_or_default();
                let fate = if delta < 0 { "has vanished" } else { "has appeared from nowhere" };
                let (committer, aborter) = (NAMES[committer], NAMES[1 - committer]);
                format!(
                    "{committer} committed and {aborter} aborted: {} {fate}.",
                    dollars(delta.abs())
                )
            }
        }
    }
}

/// What holds until a goal is reached, followed by the damage in `state` that no goal covers.
pub(super) fn guarantee(game: &CommitGame, state: &State) -> String {
    let (others, agreement) = match game.goals {
        [others @ .., Goal::MoneyDestroyed, Goal::MoneyCreated] => {
            (others, Some("No participant commits while the other aborts."))
        }
        goals => (goals, None),
    };
    let caveat = if state.is_down && in_doubt(state).next().is_some() {
        Some(
            "The money is still stuck while the coordinator is down: no timeout can free it safely.",
        )
    } else if game.retries_only_aborts && state.coordinator(0).fence > 1 {
        Some(
            "The retry can still reverse the coordinator's ABORT, which the diagram marks in red. \
             Preventing that takes a write-once decision.",
        )
    } else {
        None
    };
    let sentences = others.iter().map(|goal| goal.negation()).chain(agreement).chain(caveat);
    sentences.collect::<Vec<_>>().join(" ")
}

pub(super) fn in_doubt(state: &State) -> impl Iterator<Item = usize> {
    [ALICE, BOB].into_iter().filter(|account| state.hold(0, *account) == Some(HoldState::Prepared))
}

/// Finds a participant that committed a transfer that the other aborted, and the change that it
/// applied.
pub(super) fn split(game: &CommitGame, state: &State) -> Option<(usize, i64)> {
    (0..game.amounts.len()).find_map(|txn| {
        let committer = match (state.hold(txn, ALICE)?, state.hold(txn, BOB)?) {
            (HoldState::Committed, HoldState::Aborted) => ALICE,
            (HoldState::Aborted, HoldState::Committed) => BOB,
            _ => return None,
        };
        Some((committer, game.delta(txn, committer)))
    })
}
