//! The interface that both systems implement.

use protocol::ids::NodeId;
use protocol::trace::TraceEvent;
use script::client::Outcome;

use super::conditions::Conditions;
use super::moves::{Cue, Gap, Move};
use super::plan::Fix;
use crate::playback::verdict::Verdict;

/// What a move did.
#[derive(Clone, Copy)]
pub(super) struct Effect<'a> {
    /// The response to its last request.
    pub outcome: Option<&'a Outcome>,
    pub events: &'a [TraceEvent],
    /// The damage that those events did.
    pub verdict: &'a Verdict<'a>,
    /// What led to the run's damage, or else to the request that those events stopped.
    pub cause: Option<&'a str>,
    /// What those events have done to a balance.
    pub loss: Option<&'a Loss>,
}

/// The damage to a balance, as every page words it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Loss {
    pub headline: String,
    /// What the writer or the ledger didn't know.
    pub flaw: Option<String>,
}

/// How a system repeats a cue.
pub(super) enum Repeat {
    With(Move),
    /// This move has to come first.
    After(Move),
    /// The cue makes no sense in this design.
    Skip,
}

/// The rules of one system. It has no clock and does no I/O.
pub(super) trait Model {
    fn conditions(&self) -> &Conditions;
    /// Whether the move is possible, apart from what [`Conditions::allows`] checks.
    fn allows(&self, next: Move) -> bool;
    /// What happens next if the learner does nothing.
    fn next(&self) -> Option<Move>;
    /// The next move, if the system has reached `gap`.
    fn halt_at(&self, gap: Gap) -> Option<Move>;
    fn repeat(&self, cue: Cue) -> Repeat;
    /// The node that the move's commands may use for the first time.
    fn new_node(&self, _next: Move) -> Option<NodeId> {
        None
    }
    /// What follows the setup, before the first move.
    fn first_commands(&self) -> Vec<String> {
        Vec::new()
    }
    fn commands(&self, next: Move) -> Vec<String>;
    /// Returns a command that the effect has made due.
    fn apply(&mut self, done: Move, effect: Effect<'_>) -> Option<String>;
    /// Whether the latest move is a reason to stop.
    fn has_verdict(&self) -> bool;
    /// The fix that has kept the latest move from taking effect.
    fn acting_fix(&self) -> Option<Fix> {
        None
    }
    fn is_damaged(&self) -> bool;
    /// The balance, if nothing is in progress and no fault is in effect.
    fn balance_at_rest(&self) -> Option<i64>;
    /// Whether the latest move has finished a transfer, or every second update.
    fn has_ended_round(&self) -> bool;
}
