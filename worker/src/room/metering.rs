//! Adds a room's usage to the deployment's daily totals, in batches.

use core::mem::take;

use room::AttendeeId;

use crate::problem::Problem;
use crate::room::instance::RoomObject;
use crate::room::stored_room::{Attendee, StoredRoom};
use crate::storage::usage::{self, Audience};

/// This many incoming WebSocket messages are billed as one request.
const MESSAGES_PER_REQUEST: u32 = 20;
/// A batch ends at this many requests, seconds awake or written rows.
const BATCH_SIZE: u64 = 100;

impl RoomObject {
    /// Saves the counters in an attachment, preferably that of `attendee_id`. Flushes them instead if the
    /// batch is full or the room is empty.
    pub(super) fn record_usage(
        &self,
        stored: &mut StoredRoom,
        attendee_id: Option<AttendeeId>,
    ) -> Result<(), Problem> {
        // A flush rewrites the attachments, so a larger room uses larger batches.
        let batch_size = BATCH_SIZE.max(stored.present.len() as u64);
        if !stored.present.is_empty()
            && stored.used.against_budget().max(stored.used.rows_written) < batch_size
        {
            return stored.save_counters(attendee_id);
        }
        stored.used.requests += u64::from(take(&mut stored.n_messages) / MESSAGES_PER_REQUEST);
        self.state.wait_until(usage::add(
            self.env.clone(),
            Audience::Members,
            take(&mut stored.used),
        ));
        // An outdated copy would be counted again after hibernation.
        for Attendee { attachment, socket } in stored.present.values_mut() {
            if take(&mut attachment.used) != stored.used || attachment.n_messages > 0 {
                attachment.n_messages = 0;
                socket.set_attachment(attachment)?;
            }
        }
        Ok(())
    }
}
