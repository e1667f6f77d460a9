//! The labs that an open room allows: its attendees need no access code, and its presenter can
//! finish after the deployment's daily budget has run out.
//!
//! The presenter is exempt only for a fixed number of labs. The count is persisted before the lab is
//! created, and resetting the room does not renew it.

use crate::problem::Problem;
use crate::room::instance::RoomObject;
use crate::room::stored_room::{Allowance, StoredRoom};
use crate::rpc::room::RoomReply;
use crate::storage::sql::Writes;
use crate::storage::usage::today;

/// A lesson takes up to two labs, so this covers the longest built-in plan with reruns.
const LABS_PER_DAY: u32 = 30;

impl RoomObject {
    pub(super) fn admit_attendee(&self) -> Result<RoomReply, Problem> {
        self.with_room(|stored| {
            stored.used.requests += 1;
            self.record_usage(stored, None)?;
            Ok(if self.is_open(stored) { RoomReply::LabAllowed } else { RoomReply::LabDenied })
        })
    }

    /// Takes one lab from today's allowance, if `secret` is the presenter's.
    pub(super) fn allow_lab(&self, secret: &str) -> Result<RoomReply, Problem> {
        self.with_room(|stored| {
            stored.used.requests += 1;
            let day = today();
            let earlier = stored.metadata.allowance.as_ref().filter(|earlier| earlier.day == day);
            let n_labs = earlier.map_or(0, |earlier| earlier.n_labs) + 1;
            let presenter = stored.room.record().presenter();
            let is_presenter = stored
                .secrets
                .get(secret)
                .is_some_and(|attendee_id| presenter == Some(*attendee_id));
            let reply = if n_labs <= LABS_PER_DAY && is_presenter && self.is_open(stored) {
                stored.metadata.allowance = Some(Allowance { day, n_labs });
                stored.write_metadata(&self.state, Writes::default())?;
                RoomReply::LabAllowed
            } else {
                RoomReply::LabDenied
            };
            self.record_usage(stored, None)?;
            Ok(reply)
        })
    }

    fn is_open(&self, stored: &StoredRoom) -> bool {
        !self.is_closed(stored) && !stored.snapshot().workshop.has_ended
    }
}
