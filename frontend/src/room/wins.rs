//! Sends an attendee's win until the room has it, and keeps a copy of all wins on the pages of hosts
//! and the presenter.

use leptos::prelude::*;
use protocol::ids::Name;
use room::ClientMessage;
use room::presentation::Win;

use super::connection::RoomConnection;
use super::storage::Scope;

/// A challenge's slug and the IDs of the moves.
type PendingWin = (Name, Vec<String>);

impl RoomConnection {
    /// Saves the win in the browser first, so that it outlives a tab that is closed while offline.
    pub(crate) fn submit_win(self, challenge: Name, moves: Vec<String>) {
        let is_better =
            |(other, shorter): &PendingWin| *other == challenge && shorter.len() <= moves.len();
        let win = self.pending_win().filter(is_better).unwrap_or((challenge, moves));
        Scope::Browser.save(&self.win_slot(), &win);
        self.send_win(win);
    }

    /// Sends the pending win of the room's current run after each connection.
    pub(super) fn resend_win(self) {
        let has_state = Memo::new(move |_| self.state.read().is_some());
        Effect::new(move |_| {
            self.session.track();
            has_state.get().then(|| self.pending_win())?.map(|win| self.send_win(win))
        });
    }

    /// The room has counted or rejected a win with this many moves.
    pub(super) fn settle_win(self, n_moves: u32) {
        if self.pending_win().is_some_and(|(_, moves)| moves.len() == n_moves as usize) {
            Scope::Browser.remove(&self.win_slot());
        }
    }

    fn send_win(self, (challenge, moves): PendingWin) {
        let run = self.workshop.read_untracked().run;
        self.transmit(&ClientMessage::SubmitWin { run, challenge, moves: moves.join(".") });
        self.transmit(&ClientMessage::Sync(moves.len() as u32));
    }

    fn pending_win(self) -> Option<PendingWin> {
        Scope::Browser.load(&self.win_slot())
    }

    fn win_slot(self) -> String {
        self.slot_in_run(format!("win.{}", self.identity.slot(&self.code.get_value())))
    }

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
                self.request_if_connected(&ClientMessage::GetWins(known));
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
