//! Sends messages from the durable outbox to other objects, and receives theirs.
//!
//! Invariant: a message is sent only after its turn is durable, unless it is an inquiry
//! ([`protocol::host::Host::only_inquires`]). It carries the sender's unreported events, so the log
//! stays in causal order whichever side reports first. It remains in the outbox until it is
//! delivered. If a crash interrupts delivery, the alarm sends it again.
//!
//! Each message is sent by its own task, and a reply is another message. If no fault applies, the
//! reply and its events are piggybacked on the RPC response. That halves the calls and outbox
//! writes: a transfer between two accounts reports to the lab once with its votes and decision, and
//! once at the end.

use std::rc::Rc;

use protocol::host::{Outgoing, Unavailable};
use protocol::ids::NodeId;
use protocol::object::ObjectType;
use wasm_bindgen_futures::spawn_local;

use crate::object::instance::MachineObject;
use crate::problem::Problem;
use crate::rpc::internal::{RpcError, RpcResult};
use crate::rpc::lab::Origin;
use crate::rpc::object::{ObjectCall, ObjectReply, Packet, Receipt};
use crate::rpc::report::ObjectReport;
use crate::runtime::call_error::CallError;
use crate::runtime::clock::now_ms;

impl<M: ObjectType + 'static> MachineObject<M> {
    /// Spawns a task for each outbox message that is ready to send.
    pub(super) fn send_ready(self: &Rc<Self>) {
        let ready =
            self.with_stored(|stored| Ok((stored.lab.clone(), stored.host.ready(now_ms()))));
        let Ok((lab, ready)) = ready else { return };
        for message in ready {
            if self.is_crashing() || !self.in_flight.start_sending(message.id) {
                continue;
            }
            let (object, lab) = (Rc::clone(self), lab.clone());
            spawn_local(async move { object.send_task(&lab, &message).await });
        }
    }

    /// Sends one message, and waits until it is delivered or has failed.
    pub(super) async fn send_and_wait(self: &Rc<Self>, message: &Outgoing) -> Result<(), Problem> {
        let lab = self.with_stored(|stored| Ok(stored.lab.clone()))?;
        if self.in_flight.start_sending(message.id) {
            self.send_task(&lab, message).await;
        }
        Ok(())
    }

    async fn send_task(self: &Rc<Self>, lab: &str, message: &Outgoing) {
        let _awake = self.awake.guard();
        let id = message.id;
        let result = self.send_message(lab, message).await;
        self.in_flight.finish_sending(id);
        if let Err(problem) = result.and_then(|()| self.persist_if_idle()) {
            worker::console_warn!("could not send message {id}: {problem:?}");
        }
    }

    async fn send_message(self: &Rc<Self>, lab: &str, message: &Outgoing) -> Result<(), Problem> {
        let (from, accepts_replies) = self
            .with_stored(|stored| Ok((stored.host.node().clone(), stored.host.is_undisturbed())))?;
        let (result, ordinal) = self.transmit(lab, &from, message, accepts_replies).await?;
        if self.is_crashing() {
            // The crash loses the reply, but the recipient's events still belong in the log.
            if let Ok(ObjectReply::Delivered(Receipt { report, .. })) = result {
                self.with_stored(|stored| stored.merge_report(report))?;
            }
            return Ok(());
        }
        let reason = match result {
            Ok(ObjectReply::Delivered(receipt)) => {
                if receipt.is_reported {
                    self.with_stored(|stored| {
                        stored.unsent.acknowledge(ordinal);
                        Ok(())
                    })?;
                }
                return self.on_delivered(message.id, receipt).await;
            }
            Err(RpcError::Unavailable(reason)) => {
                if reason == Unavailable::Down {
                    // An object that is down reports no usage, so count its request here.
                    self.with_stored(|stored| {
                        stored.used.requests += 1;
                        Ok(())
                    })?;
                }
                reason
            }
            Err(RpcError::Transport(CallError::Crashed)) => Unavailable::Crashed,
            Err(RpcError::Codec(problem)) => return Err(problem),
            // Not an injected fault. The alarm retries the message.
            _ => Unavailable::Unreachable,
        };
        self.in_flight.finish_sending(message.id);
        let (turn, ordinal) = self.with_running(|stored| {
            let turn = stored.host.undelivered(now_ms(), message.id, reason);
            let ordinal = self.persist(stored, &turn)?;
            Ok((turn, ordinal))
        })?;
        self.complete_turn(turn, ordinal, Some(&message.message_id)).await?;
        Ok(())
    }

    /// Sends a turn's messages just before an `after_send` crash, and ignores the results.
    pub(super) async fn send_before_crash(
        &self,
        sent_before_crash: &[Outgoing],
    ) -> Result<(), Problem> {
        let (lab, from) =
            self.with_stored(|stored| Ok((stored.lab.clone(), stored.host.node().clone())))?;
        for message in sent_before_crash {
            _ = self.transmit(&lab, &from, message, false).await?;
        }
        Ok(())
    }

    /// Calls the recipient with the message and all unreported events. Also returns the ordinal of
    /// the last batch included.
    async fn transmit(
        &self,
        lab: &str,
        from: &NodeId,
        message: &Outgoing,
        accepts_replies: bool,
    ) -> Result<(RpcResult<ObjectReply>, u64), Problem> {
        let (packet, ordinal) = self.with_stored(|stored| {
            let packet = Packet {
                lab: lab.to_owned(),
                to: message.to.clone(),
                arrival: message.arrival(from),
                accepts_replies,
                events: Some(stored.unreported_events()?),
                requests: Some(core::mem::take(&mut stored.used.requests)),
                logged_seq: stored.unsent.logged_seq(&message.to.to_string()),
            };
            Ok((packet, stored.unsent.last_ordinal()))
        })?;
        let n_requests = packet.requests.unwrap_or(0);
        let result = ObjectCall::Deliver(Box::new(packet)).send(&self.env, lab, &message.to).await;
        let has_recipient_counted = match &result {
            Ok(_) | Err(RpcError::Transport(CallError::Crashed)) => true,
            Err(RpcError::Unavailable(reason)) => *reason != Unavailable::Down,
            Err(_) => false,
        };
        if !has_recipient_counted {
            self.with_stored(|stored| {
                stored.used.requests += n_requests;
                Ok(())
            })?;
        }
        Ok((result, ordinal))
    }

    /// Removes a delivered message from the outbox and applies its replies, in the same write.
    async fn on_delivered(self: &Rc<Self>, id: u64, receipt: Receipt) -> Result<(), Problem> {
        // If another message is still in flight, its completion will write for both.
        let is_last = self.in_flight.finish_sending(id);
        if receipt.replies.is_empty() {
            let ordinal = self.with_stored(|stored| {
                stored.host.delivered(id);
                // Otherwise the object would send the message again after an eviction.
                if is_last {
                    self.abort_on_error(stored.flush(&self.state))?;
                }
                Ok(stored.unsent.last_ordinal())
            })?;
            return if is_last { self.report_to_lab(ordinal).await } else { Ok(()) };
        }
        let mut report = Some(receipt.report);
        for reply in receipt.replies {
            let request = reply.id.clone();
            let written = self.with_running(|stored| {
                if let Some(report) = report.take() {
                    stored.merge_report(report)?;
                }
                let turn = stored.host.receive_response(now_ms(), id, reply);
                if !is_last && turn.is_unseen() && stored.host.is_undisturbed() {
                    stored.buffer_turn(turn.events);
                    return Ok(None);
                }
                let ordinal = self.persist(stored, &turn)?;
                Ok(Some((turn, ordinal)))
            })?;
            if let Some((turn, ordinal)) = written {
                self.complete_turn(turn, ordinal, Some(&request)).await?;
            }
        }
        Ok(())
    }

    /// Runs the turn for a message from another object.
    pub(super) async fn receive(self: &Rc<Self>, packet: Packet) -> Result<Receipt, Problem> {
        let Packet { lab, to, arrival, accepts_replies, events, requests, logged_seq } = packet;
        self.load_or_create(&lab, &to, Origin::Message).await?;
        let id = arrival.id.clone();
        let (turn, ordinal, replies, report) = self.with_running(|stored| {
            let now_ms = now_ms();
            stored.load_known_id(&self.state, stored.host.message_archive_key(&arrival))?;
            let mut turn = stored.host.receive(now_ms, arrival);
            if turn.unavailable == Some(Unavailable::Down) {
                return Err(Problem::Unavailable(Unavailable::Down));
            }
            stored.used.requests += 1 + requests.unwrap_or(0);
            if let Some(local_seq) = logged_seq {
                stored.unsent.acknowledge_logged(&to.to_string(), local_seq);
            }
            let received_batch = stored.queue_foreign_events(events)?;
            let only_sends = turn.only_sends();
            let replies = if accepts_replies {
                stored.host.take_responses(now_ms, &id, &mut turn)
            } else {
                Vec::new()
            };
            let ordinal = self.persist(stored, &turn)?;
            let can_piggyback = only_sends && turn.is_unseen();
            let report = if can_piggyback {
                self.piggyback_report(stored, received_batch)
            } else {
                ObjectReport::default()
            };
            Ok((turn, ordinal, replies, report))
        })?;
        if report.events.is_some() {
            self.persist_if_idle()?;
            return Ok(Receipt { replies, report, is_reported: false });
        }
        if let Some(reason) = turn.unavailable {
            self.report_to_lab(ordinal).await?;
            return Err(Problem::Unavailable(reason));
        }
        if turn.deferred.is_some() {
            // The sender does not wait for the deferred step.
            self.report_to_lab(ordinal).await?;
            let object = Rc::clone(self);
            spawn_local(async move {
                if let Err(problem) = object.complete_turn(turn, ordinal, Some(&id)).await {
                    worker::console_warn!("a deferred step failed: {problem:?}");
                }
            });
        } else {
            self.complete_turn(turn, ordinal, Some(&id)).await?;
        }
        let is_reported = self.with_stored(|stored| Ok(stored.unsent.is_acknowledged(ordinal)))?;
        Ok(Receipt { replies, report, is_reported })
    }
}
