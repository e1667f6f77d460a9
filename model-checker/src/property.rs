//! What must hold, and what must be possible, in every state of a transfer: one bit each, set
//! by the step that breaks or shows it.
//!
//! The bits tell about the last step only, so that they do not multiply the states.

use core::fmt;

use crate::model::Claims;

/// One thing that must hold, or must be possible.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Claim {
    /// AC1: no leg ends otherwise than another, or than what is decided.
    Agreement,
    /// AC2: it commits only when everybody holds its leg.
    Validity,
    /// AC3: what was decided is never decided otherwise.
    Stability,
    /// AC4: whoever is in doubt has somebody to wait for.
    NobodyStuck,
    /// AC4: when it is over, nothing is held.
    NothingLeft,
    /// Callers are told the same.
    SameTold,
    /// A caller is told what is decided, and not before.
    ToldWhatIsDecided,
    /// No account is overdrawn.
    NoOverdraft,
    /// When it is decided and everybody has been told, there is as much money as before.
    MoneyConserved,
    /// Whoever is told that it committed asked for what was committed.
    ToldOfItsOwnLegs,
    /// It commits everywhere and is done.
    Commits,
    /// It aborts and is done.
    Aborts,
    /// A vote comes when nobody waits for it.
    LateVote,
    /// An account is in doubt after the coordinator has crashed.
    InDoubt,
    /// Two callers are answered.
    TwoTold,
}

impl Claim {
    /// All of them.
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

    /// Whether it must hold in every state, rather than be possible in some.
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

    /// Its words.
    pub const fn words(self) -> &'static str {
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

    /// What is so when it is broken, or shown, in one sentence.
    pub const fn meaning(self) -> &'static str {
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

impl Claims for Claim {
    const ALL: &'static [Self] = &Self::ALL;

    fn words(self) -> &'static str {
        self.words()
    }

    fn meaning(self) -> &'static str {
        self.meaning()
    }

    fn is_always(self) -> bool {
        self.is_always()
    }

    fn bit(self) -> u32 {
        self.bit()
    }
}

impl fmt::Display for Claim {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.words())
    }
}
