//! Protects a vote from the presenter's slips: a double press, and a press that came too early.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use room::ClientMessage;

use super::connection::{RoomConnection, RoundChange};

/// How long Next is ignored after voting opens or closes.
const DOUBLE_PRESS_MS: u32 = 1_000;

impl RoomConnection {
    pub(super) fn track_round_changes(self) {
        let round = Memo::new(move |_| {
            let workshop = self.state.read().as_ref().map(|_| self.workshop.get())?;
            Some((workshop.round, self.is_voting_open(), workshop.is_revealed))
        });
        // Replacing the timer cancels it.
        let timer = StoredValue::new_local(None);
        Effect::new(move |previous: Option<Option<_>>| {
            let (id, is_open, is_revealed) = round.get()?;
            let change = match previous.flatten() {
                Some(earlier) if earlier != id && is_open => RoundChange::Opened,
                Some(earlier) if earlier != id => RoundChange::None,
                _ if is_revealed => RoundChange::Revealed,
                Some(_) if !is_open => RoundChange::Closed,
                _ => RoundChange::None,
            };
            self.round_change.set(change);
            timer.set_value(matches!(change, RoundChange::Opened | RoundChange::Closed).then(
                || Timeout::new(DOUBLE_PRESS_MS, move || self.round_change.set(RoundChange::None)),
            ));
            Some(id)
        });
    }

    /// Whether voting has closed and the answer is still hidden.
    pub(crate) fn can_revote(self) -> bool {
        self.poll().is_some_and(|poll| !poll.is_open) && !self.workshop.read().is_revealed
    }

    /// Whether Back reopens voting. It passes over a question that the room has returned to.
    pub(crate) fn can_reopen(self) -> bool {
        self.can_revote()
            || (self.round_change.get() == RoundChange::Revealed && self.is_connected())
    }

    /// Reopens voting. After a reveal, the room starts a new round if the current one has votes.
    pub(crate) fn reopen(self) {
        self.request_for_round(ClientMessage::UndoReveal);
    }
}
