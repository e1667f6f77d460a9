//! What the learner may do in each goal.

#[derive(Clone, Copy)]
pub(super) struct Terms {
    /// The client whose update has to be lost. Without one, the learner has to break a rule of the model.
    pub(super) victim: Option<usize>,
    /// Whether a second write wins instead. A lesson's faults make other calls too, which a rule about the
    /// balance would take for duplicates.
    pub(super) wins_by_second_write: bool,
    pub(super) delay: Delay,
    pub(super) losses: Losses,
}

/// How the learner can let time pass, once.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Delay {
    /// A pauses for longer than its lease lasts.
    Pause,
    /// Every client in the middle of its job pauses, until a provider has forgotten its keys.
    Days,
}

/// Which one of A's messages the learner can drop.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Losses {
    None,
    /// Any. B takes no part, and no time passes.
    OfLoneClient,
    /// Any but the lock service's, whose loss would only make both clients wait for the TTL.
    OutsideLock,
}

/// A's charge must erase B's deposit.
const DEPOSIT: Terms = Terms {
    victim: Some(super::B),
    wins_by_second_write: false,
    delay: Delay::Pause,
    losses: Losses::None,
};
const INVOICE: Terms = Terms { victim: None, losses: Losses::OutsideLock, ..DEPOSIT };

impl Terms {
    pub(super) fn of(goal: &str) -> Option<Self> {
        Some(match goal {
            "lose-deposit" => DEPOSIT,
            "beat-fence" => Self { victim: Some(super::A), ..DEPOSIT },
            "pay-twice" => Self {
                victim: None,
                wins_by_second_write: true,
                losses: Losses::OfLoneClient,
                ..DEPOSIT
            },
            "charge-twice" => INVOICE,
            "outwait-key" => Self { delay: Delay::Days, ..INVOICE },
            _ => return None,
        })
    }
}
