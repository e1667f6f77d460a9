//! Keeps a copy of the attendees' wins on the pages of hosts and the presenter.

use leptos::prelude::*;
use protocol::room::presentation::{PresentationRequest, Win};

use super::connection::RoomConnection;

impl RoomConnection {
    /// Asks for the next batch whenever the room has a newer win than this page.
    pub(super) fn fetch_wins(self) {
        let deleted = Memo::new(move |_| self.presentation.read().last_deleted_win);
        Effect::new(move |_| {
            let deleted = deleted.get();
            self.wins.update(|wins| wins.retain(|win| win.seq > deleted));
        });
        let missing_after = Memo::new(move |_| {
            let known = self.wins.read().last().map_or(0, |win| win.seq).max(deleted.get());
            (known < self.presentation.read().last_win).then_some(known)
        });
        Effect::new(move |_| {
            // Retry after every reconnect.
            self.session.track();
            if let Some(known) = missing_after.get() {
                self.request_if_connected(&PresentationRequest::GetWins(known));
            }
        });
    }

    pub(super) fn add_wins(self, batch: Vec<Win>) {
        self.wins.update(|wins| {
            for win in batch {
                if wins.last().is_none_or(|last| last.seq < win.seq) {
                    wins.retain(|earlier| !earlier.competes_with(&win));
                    wins.push(win);
                }
            }
        });
    }
}
