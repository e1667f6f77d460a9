//! Invariants and reachability properties of the atomic commit models.
//!
//! Each property has one bit, set by the step that violates or satisfies it. The bits describe only
//! the last step, because accumulating them would multiply the number of states.

use crate::model::properties;

properties! {
    /// An invariant or a reachability property of a transfer.
    TransferProperty:
    /// AC1, agreement: no participant's outcome differs from another's or from the decision.
    Agreement: logged Agreement
        "One participant committed a transaction that another participant or the \
         coordinator aborted.",
    /// AC2, validity: the transaction commits only if every participant has prepared.
    Validity: logged Validity
        "The transaction committed even though not every participant had prepared its part.",
    /// AC3, stability: a decision is never reversed.
    Stability: logged Stability
        "A decision was made and then reversed.",
    /// AC4, termination: no in-doubt participant is deadlocked.
    Termination: logged NobodyStuck
        "A participant is blocked forever: it is in doubt, no message is in flight and no \
         alarm is set.",
    /// AC4: no reservation remains after the transaction has finished.
    NoOrphanedReservation: logged NothingLeftPrepared
        "The transaction has finished, but a participant still holds a reservation for it.",
    /// All clients receive the same outcome.
    ConsistentResponses: logged SameOutcomeTold
        "Two clients received different outcomes for the same transaction.",
    /// A client receives an outcome only after it is decided, and it matches the decision.
    ResponseMatchesDecision: always "response matches the decision"
        "A client received an outcome that doesn't match the decision.",
    /// No account is overdrawn.
    NoOverdraft: logged NoOverdraft
        "An account has a negative balance.",
    /// The total balance is unchanged once every participant has learned the decision.
    MoneyConserved: logged MoneyConserved
        "Every participant has learned the outcome, but the total balance has changed.",
    /// A client receives "committed" only if the committed legs match its request.
    ResultMatchesRequest: logged ResultMatchesRequest
        "A client was told that its transfer committed, but the committed transfer \
         differs from its request.",
    /// Reachable: every participant commits and the transaction finishes.
    Commits: sometimes "commits"
        "Every participant committed.",
    /// Reachable: the transaction aborts and finishes.
    Aborts: sometimes "aborts"
        "The transaction aborted.",
    /// Reachable: a vote arrives after the coordinator has stopped waiting for it.
    LateVote: sometimes "a late vote"
        "A vote arrived after the coordinator stopped waiting for it.",
    /// Reachable: a participant is in doubt after the coordinator has crashed.
    InDoubt: sometimes "in doubt without a coordinator"
        "A participant is in doubt after the coordinator crashed.",
    /// Reachable: two clients receive a response.
    TwoResponses: sometimes "two clients get a response"
        "Two clients received a response.",
}
