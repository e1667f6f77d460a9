//! What a person does to an object from outside its protocol.
//!
//! Invariant: it is carried out whole before the person is answered.

use std::rc::Rc;

use protocol::control::{Control, ControlReply, Delivery, OutboxAction};
use protocol::host::Turn;
use protocol::object::Addressed;
use protocol::trace::DeliveryMode;

use crate::answer::Answer;
use crate::clock::now_ms;
use crate::object_report::ObjectReport;
use crate::problem::Problem;
use crate::shell::stored_object::StoredObject;

use super::Shell;

impl<M: Addressed + 'static> Shell<M> {
    pub(super) async fn control(self: &Rc<Self>, control: Control) -> Result<Answer, Problem> {
        let (turn, reply, ordinal) = self.with_running(|stored| {
            let (turn, reply) = self.act(stored, control)?;
            let ordinal = self.written(stored, &turn)?;
            Ok((turn, reply, ordinal))
        })?;
        // A crash comes at once, so that nobody else is answered meanwhile; the entry tells
        // whoever asked for it (see `without_answer` in front.rs).
        if turn.crash.is_none() {
            self.tell_lab(ordinal).await?;
        }
        self.conclude(turn, ordinal, None).await?;
        self.reply::<ControlReply>(&reply)
    }

    /// Lets a message go. On disk it waits until its object has it, so that all this is one write:
    /// if it never comes to that, the message still waits.
    pub(super) async fn deliver_by_hand(self: &Rc<Self>, id: u64) -> Result<Answer, Problem> {
        let control = Control::Outbox { id, action: OutboxAction::Deliver };
        let (reply, written, message) = self.with_running(|stored| {
            let (turn, reply) = self.act(stored, control)?;
            let ready = stored.host.ready(now_ms());
            let message = ready.into_iter().find(|message| message.id == id);
            if message.is_some() && turn.record.is_none() && turn.is_unseen() {
                stored.put_off(turn.events);
                return Ok((reply, None, message));
            }
            let ordinal = self.written(stored, &turn)?;
            Ok((reply, Some((turn, ordinal)), None))
        })?;
        if let Some(message) = message {
            self.carry_by_hand(&message).await?;
        }
        if let Some((turn, ordinal)) = written {
            self.conclude(turn, ordinal, None).await?;
        }
        self.reply::<ControlReply>(&reply)
    }

    /// The lab sets how messages leave, and takes what there is to tell from the answer.
    pub(super) async fn set_delivery(
        self: &Rc<Self>,
        mode: DeliveryMode,
    ) -> Result<Answer, Problem> {
        let (turn, ordinal, told) = self.with_running(|stored| {
            let (turn, _) = self.act(stored, Control::Delivery(Delivery { mode }))?;
            let ordinal = self.written(stored, &turn)?;
            let is_whole = turn.crash.is_none() && turn.deferred.is_none();
            let told = if is_whole { self.leave(stored, None) } else { ObjectReport::default() };
            Ok((turn, ordinal, told))
        })?;
        if told.events.is_some() {
            self.carrier.tell(turn.answers);
            self.carry();
            self.rest()?;
        } else {
            self.conclude(turn, ordinal, None).await?;
        }
        Ok(Answer::ok(serde_json::to_string(&told)?))
    }

    fn act(
        &self,
        stored: &mut StoredObject<M>,
        control: Control,
    ) -> Result<(Turn<M>, ControlReply), Problem> {
        stored.check_lab()?;
        stored.used.requests += 1;
        self.n_heals.update(|n| n + u64::from(control.heals()));
        let acted = stored.host.control(now_ms(), control);
        acted.map_err(|refused| Problem::Malformed(refused.0))
    }
}
