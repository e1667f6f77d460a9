//! Closes or deletes an idle room, and deletes a room on request.
//!
//! Invariant: only a host deletes a room that has a plan, votes or wins. When such a room has been
//! idle for too long it is *closed*: it admits no attendees, and has no alarm, until a host joins.

use worker::Response;

use crate::problem::Problem;
use crate::room::instance::RoomObject;
use crate::room::stored_room::StoredRoom;
use crate::rpc::room::RoomReply;
use crate::runtime::clock::now_ms;
use crate::runtime::websocket::{CLOSE_GONE, close};
use crate::storage::sql::{AlarmUpdate, Writes, reschedule_failed_alarm};

/// How much longer a room with a plan stays open, so that its invitation can be sent ahead.
const PREPARATION_MS: u64 = 14 * 86_400_000;

impl RoomObject {
    /// How long the room stays open after its last use.
    fn open_for_ms(&self, stored: &StoredRoom) -> u64 {
        self.idle_ms + if stored.room.plan().stops.is_empty() { 0 } else { PREPARATION_MS }
    }

    pub(super) fn is_closed(&self, stored: &StoredRoom) -> bool {
        stored.present.is_empty()
            && now_ms() >= stored.metadata.active_at_ms + self.open_for_ms(stored)
    }

    /// Sets the alarm again, because the host may go on to remove everything that kept the room.
    pub(super) fn reopen(&self, stored: &mut StoredRoom) -> Result<(), Problem> {
        stored.metadata.active_at_ms = now_ms();
        stored.write_metadata(&self.state, Writes::default())?;
        self.set_alarm(now_ms() + self.idle_ms)
    }

    fn set_alarm(&self, at_ms: u64) -> Result<(), Problem> {
        Writes::default().commit(&self.state, AlarmUpdate::At(at_ms)).map(drop)
    }

    /// The alarm handler. Deletes a closed room that has nothing to keep.
    pub(crate) async fn alarm(&self) -> worker::Result<Response> {
        match self.run_alarm().await {
            Ok(()) | Err(Problem::UnknownRoom) => {}
            Err(problem) => reschedule_failed_alarm(&self.state, &problem).await?,
        }
        Response::empty()
    }

    async fn run_alarm(&self) -> Result<(), Problem> {
        self.expire_polling_clients();
        let is_expired = self.with_room(|stored| {
            if self.is_closed(stored) {
                return Ok(!stored.room.has_plan_or_results());
            }
            let is_in_use = !stored.present.is_empty();
            let active_at_ms = if is_in_use { now_ms() } else { stored.metadata.active_at_ms };
            self.set_alarm(active_at_ms + self.open_for_ms(stored))?;
            Ok(false)
        })?;
        if is_expired { self.delete().await } else { Ok(()) }
    }

    pub(super) async fn delete_with(&self, key: &str) -> Result<RoomReply, Problem> {
        self.with_room(|stored| {
            stored.used.requests += 1;
            self.record_usage(stored, None)?;
            if stored.metadata.key == key { Ok(()) } else { Err(Problem::WrongRoomKey) }
        })?;
        self.delete().await.map(|()| RoomReply::Deleted)
    }

    async fn delete(&self) -> Result<(), Problem> {
        *self.borrow_state()? = None;
        self.state.storage().delete_all().await?;
        let reason = "the room was deleted";
        for socket in self.state.get_websockets() {
            close(&socket, CLOSE_GONE, reason);
        }
        for mailbox in self.polling.mailboxes.take().into_values() {
            mailbox.close(CLOSE_GONE, reason);
        }
        Ok(())
    }
}
