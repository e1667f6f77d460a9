//! What the learner may do in each goal and attack, and the moves that show one way through an attack.

use super::super::Choice;

#[derive(Clone, Copy)]
pub(super) struct Terms {
    /// The client whose update has to be lost. Without one, the learner has to break a rule of the model.
    pub(super) victim: Option<usize>,
    /// Whether a second write wins instead. A lesson's faults make other calls too, which a rule about the
    /// balance would take for duplicates.
    pub(super) wins_by_second_write: bool,
    pub(super) delay: Delay,
    pub(super) losses: Losses,
    /// Whether the learner can give A's watchdog time to renew the lease.
    pub(super) offers_renewal: bool,
    /// Whether a retry ends at its write, so that the diagram has room to compare both keys.
    pub(super) ends_at_write: bool,
}

/// How the learner can let time pass, once.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Delay {
    None,
    /// A pauses for longer than its lease lasts.
    Pause,
    /// Every client in the middle of its job pauses, until a provider has forgotten its keys.
    Days,
}

/// Which one of A's messages the learner can drop.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Losses {
    None,
    /// Any, and B takes no part.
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
    offers_renewal: false,
    ends_at_write: false,
};
/// B's purchase must erase A's.
const PURCHASES: Terms = Terms { victim: Some(super::A), ..DEPOSIT };
const REFUND: Terms =
    Terms { victim: None, delay: Delay::None, losses: Losses::OfLoneClient, ..DEPOSIT };
const INVOICE: Terms = Terms { victim: None, losses: Losses::OutsideLock, ..DEPOSIT };

impl Terms {
    /// An attack's ID is its question's, with the number of its repair.
    pub(super) fn of(id: &str) -> Option<Self> {
        Some(match (id, id.rsplit_once('-')?.0) {
            ("stale-write-3", _) => Self { offers_renewal: true, ..DEPOSIT },
            ("lose-deposit", _) | (_, "stale-write" | "lock-free") => DEPOSIT,
            ("beat-fence", _) | (_, "gap") => PURCHASES,
            ("double-refund-2" | "double-refund-3", _) => Self { ends_at_write: true, ..REFUND },
            ("pay-twice", _) => Self { wins_by_second_write: true, ..REFUND },
            (_, "double-refund") => REFUND,
            ("charge-twice", _) | (_, "double-charge") => INVOICE,
            ("outwait-key", _) | (_, "expired-key") => Self { delay: Delay::Days, ..INVOICE },
            _ => return None,
        })
    }
}

/// The moves of Show me, a clicker and a presenter's what-if.
pub(in crate::engine::goal) fn moves(id: &str) -> Option<&'static [Choice]> {
    use Choice::{Alarm, Expire, LoseReply, LoseRequest};
    const A: Choice = Choice::Run(super::A);
    const B: Choice = Choice::Run(super::B);
    Some(match id {
        "stale-write-1" | "stale-write-4" => &[A, A, Expire, B, B, B, A],
        "stale-write-2" => &[A, A, A, Expire, B, B, B, B, A],
        "stale-write-3" => &[A, Alarm, A, Expire, B, B, B, A],
        "gap-1" | "gap-4" => &[A, A, Expire, B, B, A, B],
        "gap-2" => &[A, A, A, Expire, B, B, B, A, B],
        "gap-3" => &[A, A, A, Expire, B, B, B, A],
        "double-refund-1" => &[A, A, A, LoseRequest, A],
        "double-refund-2" | "double-refund-3" => &[A, A, A, LoseReply, A],
        "lock-free-2" => &[A, Expire, B, B, A],
        "lock-free-3" => &[Expire, B, A],
        "double-charge-1" => &[A, A, A, Expire, B, B, B, B, A],
        "double-charge-2" => &[A, A, A, LoseRequest, A, A, A, A],
        "double-charge-3" => &[A, A, LoseReply, A, A, A, A, A, A],
        "expired-key-1" => &[A, B, B, B, Expire, A],
        "expired-key-2" => &[A, A, B, B, B, B, Expire, A],
        "expired-key-3" => &[A, A, A, A, LoseReply, Expire, A, A, A],
        _ => return None,
    })
}
