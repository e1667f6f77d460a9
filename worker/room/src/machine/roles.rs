//! Assigns the presenter role and the client roles. Receiving a role lowers an attendee's hand.

use super::Room;
use crate::{AttendeeId, Rejection};
use protocol::ids::Label;

impl Room {
    pub(super) fn set_presenter(&mut self, next: AttendeeId) -> Result<(), Rejection> {
        self.call_on(next)?;
        self.record.presenter = Some(next);
        Ok(())
    }

    /// Gives the role of `client` to an attendee, who loses any other, or to nobody.
    pub(super) fn assign_role(
        &mut self,
        client: Label,
        attendee: Option<AttendeeId>,
    ) -> Result<(), Rejection> {
        let Some(attendee) = attendee else {
            self.record.roles.remove(&client);
            return Ok(());
        };
        self.call_on(attendee)?;
        self.record.roles.retain(|_, holder| *holder != attendee);
        self.record.roles.insert(client, attendee);
        Ok(())
    }

    /// The client that an attendee controls.
    pub(super) fn role_of(&self, attendee: AttendeeId) -> Result<Label, Rejection> {
        let role = self.record.roles.iter().find(|(_, holder)| **holder == attendee);
        role.map(|(client, _)| client.clone()).ok_or(Rejection::NoRole)
    }

    pub(super) fn lower_hand(&mut self, attendee: AttendeeId) {
        self.record.hands.retain(|other| *other != attendee);
    }

    fn call_on(&mut self, attendee: AttendeeId) -> Result<(), Rejection> {
        if !self.connections.contains_key(&attendee) {
            return Err(Rejection::NoSuchAttendee(attendee));
        }
        self.lower_hand(attendee);
        Ok(())
    }
}
