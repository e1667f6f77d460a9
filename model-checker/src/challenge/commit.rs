//! The two-phase commit challenges' model: transfers between Alice and Bob, one message at a time.
//!
//! Every transfer has started before the first move. A move delivers a message together with its
//! response, except in challenges where the learner also delivers the votes. An alarm fires only
//! when a move fires it.

mod actors;
mod caption;
mod catalog;
mod choices;
mod goal;
mod miss;
mod moves;
mod script;
mod system;

use protocol::transaction::TwoPhaseRules;

use super::game::{Game, describe_bounds};
use super::{Actor, Choice};
use crate::replay::Replay;
pub(super) use catalog::CHALLENGES;
use goal::Goal;
use moves::Move;
use system::{Event, State};

/// The participants' names in scripts, by index.
const ACCOUNTS: [&str; 2] = ["alice", "bob"];
/// The participants' names in text, by index.
const NAMES: [&str; 2] = ["Alice", "Bob"];
const ALICE: usize = 0;
const BOB: usize = 1;
/// The transaction names, by index. Faults and retries affect only the first.
const TRANSACTIONS: [&str; 3] = ["t1", "t2", "t3"];

/// A two-phase commit challenge, with or without a fix.
pub(super) struct CommitGame {
    rules: TwoPhaseRules,
    balances: [i64; 2],
    /// What Alice pays Bob in each transaction. Negative if Bob pays Alice.
    amounts: &'static [i64],
    /// Whether a vote needs a move of its own.
    delays_votes: bool,
    /// Whether messages to Bob need moves.
    delays_bob: bool,
    budget: Budget,
    /// Whether the app retries only after it is told that the transfer aborted.
    retries_only_aborts: bool,
    on_timeout: OnTimeout,
    /// Whether a participant aborts on COMMIT if the debit would overdraw it.
    rechecks_on_commit: bool,
    /// Reaching any of these wins.
    goals: &'static [Goal],
    changed_goal: Option<&'static str>,
    coordinator_code: Vec<(Handler, &'static str)>,
    participant_code: Vec<(Handler, &'static str)>,
}

/// How many times each limited move can be played.
#[derive(Clone, Copy, Default, Hash)]
struct Budget {
    crashes: u8,
    vote_timeouts: u8,
    failures: u8,
    retries: u8,
    participant_timeouts: u8,
}

/// What an in-doubt participant does when its timer fires.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OnTimeout {
    AskCoordinator,
    Abort,
    Commit,
    /// Copies the other participant's outcome, or commits if both voted yes.
    AskPeer,
}

/// The event that a line of code handles, which places its results and the current-line marker.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Handler {
    Prepare,
    Votes,
    Decision,
    Acks,
    Commit,
    Abort,
    Timeout,
    /// A participant's epoch check.
    Epoch,
    /// A line that shows no result.
    Other,
}

impl CommitGame {
    /// The change to a participant's balance in a transaction.
    fn delta(&self, txn: usize, account: usize) -> i64 {
        if account == ALICE { -self.amounts[txn] } else { self.amounts[txn] }
    }

    /// The participants whose messages the learner delivers.
    fn controlled_accounts(&self) -> &'static [usize] {
        if self.delays_bob { &[ALICE, BOB] } else { &[ALICE] }
    }

    fn has_one_transaction(&self) -> bool {
        self.amounts.len() == 1
    }
}

impl Game for CommitGame {
    type State = State;
    type Move = Move;

    fn start(&self) -> State {
        self.opening().after
    }

    fn offered(&self, state: &State) -> Vec<Move> {
        choices::offered(self, state)
    }

    fn is_enabled(&self, state: &State, offered: Move) -> bool {
        choices::is_enabled(self, state, offered)
    }

    fn play(&self, state: &State, enabled: Move) -> State {
        self.transition(state, enabled).after
    }

    fn is_won(&self, state: &State) -> bool {
        self.reached_goal(state).is_some()
    }

    fn is_finished(&self, state: &State) -> bool {
        state.in_flight().next().is_none()
            && (0..self.amounts.len()).all(|txn| state.coordinator(txn).phase.is_over())
    }

    fn wrong_damage(&self, state: &State) -> Option<String> {
        miss::wrong_damage(self, state)
    }

    fn explain_miss(&self, moves: &[Move], states: &[State]) -> Option<String> {
        miss::explain(self, moves, states)
    }

    fn responses(&self, state: &State, enabled: Move) -> Option<Vec<&'static str>> {
        Some(self.transition(state, enabled).events.iter().filter_map(Event::sent_kind).collect())
    }

    fn choice(&self, state: &State, offered: Move) -> Choice {
        choices::choice(self, state, offered)
    }

    fn actors(&self, moves: &[Move]) -> Vec<Actor> {
        actors::describe(self, moves)
    }

    fn replay(&self, moves: &[Move]) -> Replay {
        script::build(self, moves)
    }

    fn completed_replay(&self, moves: &[Move]) -> Replay {
        script::build_completed(self, moves)
    }

    fn damage(&self, state: &State) -> String {
        self.reached_goal(state).map(|goal| goal.damage(self, state)).unwrap_or_default()
    }

    fn guarantee(&self, state: &State) -> String {
        goal::guarantee(self, state)
    }

    fn has_epochs(&self) -> bool {
        self.budget.retries > 0
    }

    fn bounds(&self) -> String {
        let Budget { crashes, vote_timeouts, failures, retries, participant_timeouts } =
            self.budget;
        let budgets = [
            (crashes, "coordinator crash", "coordinator crashes"),
            (vote_timeouts, "vote timeout", "vote timeouts"),
            (failures, "failed call", "failed calls"),
            (retries, "retry", "retries"),
            (participant_timeouts, "participant timeout", "participant timeouts"),
        ];
        let plural = if self.has_one_transaction() { "" } else { "s" };
        let size = format!("{} transfer{plural} between 2 participants", self.amounts.len());
        describe_bounds(&size, &budgets)
    }

    fn changed_goal(&self) -> Option<&'static str> {
        self.changed_goal
    }
}
