//! What the page shows of an attempt, a hint and a verdict.

use serde::{Deserialize, Serialize};

use crate::replay::Replay;

/// An attempt after its last move.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct View {
    /// The IDs of the moves played so far.
    pub moves: Vec<String>,
    /// The actors whose code is shown.
    pub actors: Vec<Actor>,
    /// The code of the services that the actors call. They have no moves.
    pub services: Vec<Actor>,
    /// The moves on offer, in a stable order. Empty after a win.
    pub choices: Vec<Choice>,
    /// Whether the goal is reached. On fixed code, this means that the fix is broken.
    pub is_won: bool,
    /// The goal, if the fix replaces the challenge's own.
    pub goal: Option<String>,
    /// What holds until the goal is reached, and any visible damage that this doesn't rule out.
    pub guarantee: String,
    /// The label for a win's damage to the ledger, if no invariant of the event log detects it.
    pub ledger_harm: Option<String>,
    /// Whether the coordinator's epoch is part of the challenge.
    pub has_epochs: bool,
    /// Whether the clients write without their fencing tokens.
    pub is_unfenced: bool,
    /// The script that draws this attempt, with one step per move. A win has further steps, which
    /// show the damage. The script for a prefix of the moves is a prefix of this text.
    pub replay: Replay,
}

/// A client, a coordinator or a participant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Actor {
    /// The actor's name in the script: `A`.
    pub id: String,
    /// The display name: "Client A".
    pub name: String,
    /// The code that the actor runs.
    pub code: Vec<CodeLine>,
    /// Whether that is the source of a model's functions. Otherwise, it is pseudocode.
    pub is_typescript: bool,
}

/// A line of an actor's code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CodeLine {
    /// The code, which may be indented.
    pub text: String,
    /// The line's latest result: "$100".
    pub comment: Option<String>,
    /// Whether the actor runs this line next.
    pub is_current: bool,
}

impl CodeLine {
    pub(super) fn plain(text: &str) -> Self {
        Self { text: text.to_owned(), comment: None, is_current: false }
    }
}

/// A move on offer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// The ID for links: lowercase letters, digits and hyphens.
    pub id: String,
    /// The button's label: "Deliver PREPARE to Bob".
    pub label: String,
    /// The [`Actor::id`] of the actor that the move advances. `None` for a fault.
    pub actor: Option<String>,
    /// Whether the move can be played now.
    pub is_enabled: bool,
    /// The move's budget ("0 of 1 left"), or why it is disabled.
    pub note: Option<String>,
    /// What the move does, and to which actor or message.
    pub kind: MoveKind,
}

/// What a move does. Actors are named by their [`Actor::id`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MoveKind {
    /// A client runs its next line.
    Step {
        /// The client.
        client: String,
        /// The line in a word, such as `write`. `None` once the client has ended.
        line: Option<String>,
    },
    /// The lease's holder, if there is one, pauses until the lease expires.
    Pause(Option<String>),
    /// This coordinator crashes.
    Crash(String),
    /// This coordinator restarts.
    Restart(String),
    /// This coordinator or participant stops waiting.
    TimeOut(String),
    /// This client sends its request again.
    Retry(String),
    /// A message leaves the network.
    Message {
        /// The sender.
        from: String,
        /// The recipient.
        to: String,
        /// The message type: `prepare`.
        operation: String,
        /// How many such messages were sent before it, and are still in flight.
        n_earlier: usize,
        /// Whether the call fails instead of arriving.
        fails: bool,
    },
    /// A client sends its next request, and the response is lost.
    DropResponse {
        /// The client.
        client: String,
        /// The service that responds.
        from: String,
    },
}

/// Why an attempt is not a win.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Miss {
    /// Whether the run has ended. Otherwise, it has done damage that only looks like the goal.
    pub has_ended: bool,
    /// One or two sentences about this run.
    pub reason: String,
}

/// What the model checker knows about an attempt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Advice {
    /// The length of a shortest win from the start. `None` if the code has no win.
    pub fewest_moves: Option<usize>,
    /// A shortest win from the current state: empty after a win, and `None` if no win is left.
    pub win: Option<Vec<String>>,
    /// The length of the longest prefix of the moves that still has a win.
    pub last_winnable: Option<usize>,
}

/// The result of model checking a fix.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FixVerdict {
    /// The fixed code has a counterexample.
    Broken {
        /// The move IDs of a shortest counterexample.
        moves: Vec<String>,
        /// The damage that it does.
        violation: String,
    },
    /// No schedule within the bounds reaches the goal.
    Holds {
        /// The number of distinct states checked.
        n_states: usize,
        /// The bounds: "2 clients, with up to 1 lease expiry".
        bounds: String,
    },
}
