//! A lock server: what the page says of it.

use protocol::server::LockServer;
use protocol::trace::TraceKind;

use super::menu_action::{ByHand, button};
use super::scenario::Scenario;
use super::verdict::Verdict;
use crate::playback::Object;
use crate::wording::{capital, span, whose};

pub(super) mod rejection;

/// What happened at a lock server, as a sentence; `here` is the server in the middle of one.
pub(super) fn sentence(here: &str, sender: Option<&str>, event: &TraceKind) -> Option<String> {
    let (at_start, whose) = (capital(here), whose(sender));
    let text = match event {
        TraceKind::Locked { value, ttl_ms, .. } => {
            format!("{at_start} grants its lock to `{value}` for {}.", span(*ttl_ms))
        }
        TraceKind::LockRefused { remaining_ms, .. } => format!(
            "{whose} lock request is rejected: {here} is locked for another {}.",
            span(*remaining_ms)
        ),
        TraceKind::Unlocked { value, presented } if value == presented => {
            format!("{at_start} releases the lock held by `{value}`.")
        }
        TraceKind::Unlocked { value, presented } => {
            format!("{at_start} lets `{presented}` release the lock held by `{value}`.")
        }
        TraceKind::UnlockRefused { presented } => {
            format!("{at_start} rejects the unlock: `{presented}` does not hold its lock.")
        }
        _ => return None,
    };
    Some(text)
}

/// The same in two or three words.
pub(super) fn caption(event: &TraceKind) -> Option<String> {
    let text = match event {
        TraceKind::Locked { .. } => "locked",
        TraceKind::LockRefused { .. } => "rejected",
        TraceKind::Unlocked { .. } => "unlocked",
        TraceKind::UnlockRefused { .. } => "not holder",
        _ => return None,
    };
    Some(text.to_owned())
}

/// What it decided, beside it on the stage.
pub(super) fn verdict(_: &Object, event: &TraceKind) -> Option<Verdict> {
    Some(match event {
        TraceKind::Locked { value, .. } => Verdict::holds(format!("locked by {value}")),
        TraceKind::LockRefused { .. } => Verdict::bad("already locked"),
        TraceKind::Unlocked { .. } => Verdict::soft("unlocked"),
        TraceKind::UnlockRefused { presented } => Verdict::bad(format!("not held by {presented}")),
        _ => return None,
    })
}

/// How it stands, for who cannot see it.
pub(super) fn state(object: &Object, at_ms: u64) -> String {
    let clock_ms = at_ms.saturating_add_signed(object.condition.clock_offset_ms);
    let record = object.record_of::<LockServer>();
    record.and_then(|record| record.held_at(clock_ms)).map_or("free".to_owned(), |held| {
        format!("locked by {}, {} left", held.value, span(held.expires_at_ms - clock_ms))
    })
}

/// What a client can ask of it by hand.
pub(super) fn by_hand(client: &str, server: &str, _: &Scenario) -> Vec<ByHand> {
    let value = format!("value={client}-1");
    vec![
        button(format!("Lock {server}"), format!("{client} lock {server} {value} ttl_ms=10000")),
        button(format!("Unlock {server}"), format!("{client} unlock {server} {value}")),
    ]
}
