//! Invariants and reachability properties of the atomic commit models.
//!
//! Each property has one bit, set by the step that violates or satisfies it. The bits describe only
//! the last step, because accumulating them would multiply the number of states.

use core::fmt;

use crate::model::Property;

/// An invariant or a reachability property of a transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum TransferProperty {
    /// AC1, agreement: no participant's outcome differs from another's or from the decision.
    Agreement,
    /// AC2, validity: the transaction commits only if every participant has prepared.
    Validity,
    /// AC3, stability: a decision is never reversed.
    Stability,
    /// AC4, termination: no in-doubt participant is deadlocked.
    NobodyStuck,
    /// AC4: no reservation remains after the transaction has finished.
    NothingLeft,
    /// All clients receive the same outcome.
    SameTold,
    /// A client receives an outcome only after it is decided, and it matches the decision.
    ToldWhatIsDecided,
    /// No account is overdrawn.
    NoOverdraft,
    /// The total balance is unchanged once every participant has learned the decision.
    MoneyConserved,
    /// A client receives "committed" only if the committed legs match its request.
    ToldOfItsOwnLegs,
    /// Reachable: every participant commits and the transaction finishes.
    Commits,
    /// Reachable: the transaction aborts and finishes.
    Aborts,
    /// Reachable: a vote arrives after the coordinator has stopped waiting for it.
    LateVote,
    /// Reachable: a participant is in doubt after the coordinator has crashed.
    InDoubt,
    /// Reachable: two clients receive a response.
    TwoTold,
}

impl TransferProperty {
    /// Every property, in declaration order.
    pub const ALL: [Self; 15] = [
        Self::Agreement,
        Self::Validity,
        Self::Stability,
        Self::NobodyStuck,
        Self::NothingLeft,
        Self::SameTold,
        Self::ToldWhatIsDecided,
        Self::NoOverdraft,
        Self::MoneyConserved,
        Self::ToldOfItsOwnLegs,
        Self::Commits,
        Self::Aborts,
        Self::LateVote,
        Self::InDoubt,
        Self::TwoTold,
    ];

    /// Whether this is an invariant (true in every state) rather than a reachability property.
    pub const fn is_always(self) -> bool {
        matches!(
            self,
            Self::Agreement
                | Self::Validity
                | Self::Stability
                | Self::NobodyStuck
                | Self::NothingLeft
                | Self::SameTold
                | Self::ToldWhatIsDecided
                | Self::NoOverdraft
                | Self::MoneyConserved
                | Self::ToldOfItsOwnLegs
        )
    }

    /// The display label.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Agreement => "agreement",
            Self::Validity => "validity",
            Self::Stability => "stability",
            Self::NobodyStuck => "termination",
            Self::NothingLeft => "no orphaned reservations",
            Self::SameTold => "consistent responses",
            Self::ToldWhatIsDecided => "response matches the decision",
            Self::NoOverdraft => "no overdraft",
            Self::MoneyConserved => "money conserved",
            Self::ToldOfItsOwnLegs => "result matches the request",
            Self::Commits => "commits",
            Self::Aborts => "aborts",
            Self::LateVote => "a late vote",
            Self::InDoubt => "in doubt without a coordinator",
            Self::TwoTold => "two clients get a response",
        }
    }

    /// One sentence that describes the violation, or the state that was reached.
    pub const fn description(self) -> &'static str {
        match self {
            Self::Agreement => {
                "One participant committed a transaction that another participant or the \
                 coordinator aborted."
            }
            Self::Validity => {
                "The transaction committed even though not every participant had prepared its part."
            }
            Self::Stability => "A decision was made and then reversed.",
            Self::NobodyStuck => {
                "A participant is blocked forever: it is in doubt, no message is in flight and no \
                 alarm is set."
            }
            Self::NothingLeft => {
                "The transaction has finished, but a participant still holds a reservation for it."
            }
            Self::SameTold => "Two clients received different outcomes for the same transaction.",
            Self::ToldWhatIsDecided => {
                "A client received an outcome that doesn't match the decision."
            }
            Self::NoOverdraft => "An account has a negative balance.",
            Self::MoneyConserved => {
                "Every participant has learned the outcome, but the total balance has changed."
            }
            Self::ToldOfItsOwnLegs => {
                "A client was told that its transfer committed, but the committed transfer \
                 differs from its request."
            }
            Self::Commits => "Every participant committed.",
            Self::Aborts => "The transaction aborted.",
            Self::LateVote => "A vote arrived after the coordinator stopped waiting for it.",
            Self::InDoubt => "A participant is in doubt after the coordinator crashed.",
            Self::TwoTold => "Two clients received a response.",
        }
    }

    pub(crate) const fn bit(self) -> u32 {
        1 << self as u32
    }
}

impl Property for TransferProperty {
    const ALL: &'static [Self] = &Self::ALL;

    fn label(self) -> &'static str {
        self.label()
    }

    fn description(self) -> &'static str {
        self.description()
    }

    fn is_always(self) -> bool {
        self.is_always()
    }

    fn bit(self) -> u32 {
        self.bit()
    }
}

impl fmt::Display for TransferProperty {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.label())
    }
}
