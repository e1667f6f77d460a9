//! Control commands, which act on an object from outside its protocol: crashes, faults, rule
//! changes and manual message delivery.
//!
//! Invariant: a command takes full effect before its response is sent.

use std::rc::Rc;

use protocol::control::{Control, ControlReply, Delivery, HoldTime, OutboxAction};
use protocol::host::Turn;
use protocol::object::ObjectType;
use protocol::trace::DeliveryMode;

use crate::http::response::ApiResponse;
use crate::object::instance::MachineObject;
use crate::object::stored_object::StoredObject;
use crate::problem::Problem;
use crate::rpc::report::ObjectReport;
use crate::runtime::clock::now_ms;

impl<M: ObjectType + 'static> MachineObject<M> {
    pub(super) async fn control(self: &Rc<Self>, control: Control) -> Result<ApiResponse, Problem> {
        let (turn, reply, ordinal) = self.with_running(|stored| {
            let (turn, reply) = self.apply_control(stored, control)?;
            let ordinal = self.persist(stored, &turn)?;
            Ok((turn, reply, ordinal))
        })?;
        // A crash skips this flush, so that no other request is answered in the meantime.
        // `gateway::forward` turns the aborted call into the command's response.
        if turn.crash.is_none() {
            self.report_to_lab(ordinal).await?;
        }
        self.complete_turn(turn, ordinal, None).await?;
        self.json_reply::<ControlReply>(&reply)
    }

    /// Holds or advances the clock, and runs the deadlines that it passes.
    pub(super) async fn hold_time(
        self: &Rc<Self>,
        request: HoldTime,
    ) -> Result<ApiResponse, Problem> {
        let (turn, reply, ordinal) = self.with_running(|stored| {
            stored.check_lab_limits()?;
            let result = stored.host.hold_time(now_ms(), request);
            let (turn, reply) = result.map_err(|rejected| Problem::Malformed(rejected.0))?;
            let ordinal = self.persist(stored, &turn)?;
            Ok((turn, reply, ordinal))
        })?;
        self.complete_turn(turn, ordinal, None).await?;
        self.json_reply(&reply)
    }

    /// Delivers a held message. In storage it stays held until the recipient has it, so delivery
    /// takes one write, and an interrupted delivery leaves the message held.
    pub(super) async fn deliver_manually(self: &Rc<Self>, id: u64) -> Result<ApiResponse, Problem> {
        let control = Control::Outbox { id, action: OutboxAction::Deliver };
        let (reply, written, message) = self.with_running(|stored| {
            let (turn, reply) = self.apply_control(stored, control)?;
            let ready = stored.host.ready(now_ms());
            let message = ready.into_iter().find(|message| message.id == id);
            if message.is_some() && turn.record.is_none() && turn.is_unseen() {
                stored.buffer_turn(turn.events);
                return Ok((reply, None, message));
            }
            let ordinal = self.persist(stored, &turn)?;
            Ok((reply, Some((turn, ordinal)), None))
        })?;
        if let Some(message) = message {
            self.send_and_wait(&message).await?;
        }
        if let Some((turn, ordinal)) = written {
            self.complete_turn(turn, ordinal, None).await?;
        }
        self.json_reply::<ControlReply>(&reply)
    }

    /// Applies the lab's delivery mode, and returns a piggybacked report for the lab.
    pub(super) async fn set_delivery(
        self: &Rc<Self>,
        mode: DeliveryMode,
    ) -> Result<ObjectReport, Problem> {
        if !self.restore()? {
            return Err(Problem::UnknownLab);
        }
        let (turn, ordinal, report) = self.with_running(|stored| {
            let (turn, _) = self.apply_control(stored, Control::Delivery(Delivery { mode }))?;
            let ordinal = self.persist(stored, &turn)?;
            let can_piggyback = turn.crash.is_none() && turn.deferred.is_none();
            let report = if can_piggyback {
                self.piggyback_report(stored, None)
            } else {
                ObjectReport::default()
            };
            Ok((turn, ordinal, report))
        })?;
        if report.events.is_some() {
            self.in_flight.resolve(turn.answers);
            self.send_ready();
            self.persist_if_idle()?;
        } else {
            self.complete_turn(turn, ordinal, None).await?;
        }
        Ok(report)
    }

    fn apply_control(
        &self,
        stored: &mut StoredObject<M>,
        control: Control,
    ) -> Result<(Turn<M>, ControlReply), Problem> {
        stored.check_lab_limits()?;
        self.n_fault_resets.update(|n| n + u64::from(control.heals()));
        let result = stored.host.control(now_ms(), control);
        result.map_err(|rejected| Problem::Malformed(rejected.0))
    }
}
