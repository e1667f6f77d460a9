//! The numbers of a run with a lock: the clients' amounts, the TTL and the length of a pause.

use super::Actor;

/// A longer TTL is a multiple of this.
const TTL_STEP_S: u64 = 30;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Settings {
    /// What A and B add to the balance.
    pub(super) amounts: [i64; 2],
    pub ttl_s: u64,
    /// The time that passes while the lock's holder is paused.
    pub pause_s: u64,
}

impl Settings {
    pub const TTL_MAX_S: u64 = 120;
    /// A pause can outlast any TTL.
    pub const PAUSE_MAX_S: u64 = 150;

    pub(super) const COURSE: Self = Self { amounts: [-5, 20], ttl_s: 30, pause_s: 40 };

    pub(super) fn ttl_ms(self) -> u64 {
        self.ttl_s * 1_000
    }

    pub(super) fn pause_ms(self) -> u64 {
        self.pause_s * 1_000
    }

    pub(super) fn amount(self, client: Actor) -> i64 {
        self.amounts[client.index()]
    }

    /// What a report calls this client's update.
    pub(super) fn noun(self, client: Actor) -> &'static str {
        if self.amount(client) < 0 { "debit" } else { "deposit" }
    }

    /// What a report calls either client's update.
    pub(super) fn common_noun(self) -> &'static str {
        if self.amount(Actor::A) < 0 { "update" } else { "deposit" }
    }

    /// With a TTL that outlasts the pause. `None` if the slider has no such TTL.
    pub(super) fn with_longer_ttl(self) -> Option<Self> {
        let ttl_s = (self.pause_s.max(self.ttl_s) + 1).next_multiple_of(TTL_STEP_S);
        (ttl_s <= Self::TTL_MAX_S).then_some(Self { ttl_s, ..self })
    }

    /// With a pause in which the lock expires.
    pub(super) fn with_long_pause(self) -> Self {
        if self.pause_s < self.ttl_s { Self { pause_s: self.ttl_s + 10, ..self } } else { self }
    }
}
