//! Reads what a write has destroyed from the log's verdict.

use crate::engine::running::Actor;
use crate::engine::running::model::Effect;

/// A client's write that erased updates worth `lost` dollars, or repeated its own, or both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::engine::running) struct Damage {
    pub client: Actor,
    pub lost: i64,
    pub is_repeat: bool,
}

impl Damage {
    pub(super) fn of(client: Actor, Effect { verdict, .. }: Effect<'_>) -> Option<Self> {
        let lost = verdict.lost_updates().filter_map(|update| update.amount).sum();
        let is_repeat = verdict.has_duplicate();
        (lost != 0 || is_repeat).then_some(Self { client, lost, is_repeat })
    }
}
