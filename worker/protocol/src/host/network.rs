//! Messaging between Durable Objects: a transactional outbox, manual delivery and fault injection.
//!
//! Invariant: a message is persisted with the step that sent it, and stays in the outbox until
//! delivery succeeds or definitely fails. It is resent after a crash, so recipients must handle
//! duplicates. Only an inquiry may be sent before it is durable ([`Host::only_inquires`]).
//!
//! The shell sends the messages from [`Host::ready`], then calls [`Host::delivered`] or
//! [`Host::undelivered`]. The recipient's shell calls [`Host::receive`].

use serde::{Deserialize, Serialize};

use super::{Host, HostRecord, Turn, Unavailable};
use crate::control::{ControlReply, FaultAction, OutboxAction};
use crate::hash::fnv1a_64;
use crate::ids::{Label, NAME_LENGTH_MAX, NodeId};
use crate::object::ObjectType;
use crate::trace::{DeliveryMode, MessageId, TraceKind};
use crate::transaction::account::is_safe;
use crate::transaction::message::Message;

/// The delay before resending a message that a crash left in the outbox, in ms.
pub const RESEND_MS: u64 = 1_000;

/// The outbox's capacity. On overflow, the oldest message is dropped.
pub const OUTBOX_MAX: usize = 128;

/// A message in the outbox.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Outgoing {
    /// The message's number in this outbox, starting at 1.
    pub id: u64,
    /// The message's ID in the event log. Duplicates share it.
    pub message_id: MessageId,
    /// The recipient.
    pub to: NodeId,
    /// The message that this one responds to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reply_to: Option<MessageId>,
    /// The payload.
    pub body: Message,
    /// The sender's Lamport clock at send time.
    pub lamport: u64,
    /// When the message was sent.
    pub sent_ms: u64,
    /// The earliest delivery time.
    pub due_ms: u64,
    /// Whether the message is held for manual delivery.
    pub held: bool,
}

/// An incoming message.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Arrival {
    /// The message's ID in the event log.
    pub id: MessageId,
    /// The sender.
    pub from: NodeId,
    /// The sender's Lamport clock at send time.
    pub lamport: u64,
    /// The payload.
    pub body: Message,
}

impl Outgoing {
    /// The message as its recipient sees it.
    pub fn arrival(&self, from: &NodeId) -> Arrival {
        Arrival {
            id: self.message_id.clone(),
            from: from.clone(),
            lamport: self.lamport,
            body: self.body.clone(),
        }
    }
}

impl<M: ObjectType> Host<M> {
    /// The messages that are due for delivery, in send order.
    pub fn ready(&self, now_ms: u64) -> Vec<Outgoing> {
        // After a crash, wait until the alarm or a request restarts the object.
        if self.record.down || self.record.crashed {
            return Vec::new();
        }
        let is_ready = |message: &&Outgoing| !message.held && message.due_ms <= now_ms;
        self.record.outbox.iter().filter(is_ready).cloned().collect()
    }

    /// Removes a delivered message. The removal is persisted with the next write, so a crash before
    /// then causes a resend.
    pub fn delivered(&mut self, id: u64) {
        self.record.outbox.retain(|message| message.id != id);
    }

    /// Handles a delivery failure that the sender can observe, like a failed RPC.
    pub fn undelivered(&mut self, now_ms: u64, id: u64, why: Unavailable) -> Turn<M> {
        let mut turn = Turn::empty();
        let Some(index) = self.record.outbox.iter().position(|message| message.id == id) else {
            return turn;
        };
        let message = self.record.outbox.remove(index);
        turn.host_changed = true;
        if self.record.down {
            return turn;
        }
        self.log_restart(now_ms, &mut turn);
        let n_before_step = turn.events.len();
        let request = Some(&message.message_id);
        let kind = TraceKind::MessageFailed { to: message.to.clone(), reason: why.into() };
        self.push(now_ms, request, kind, None, &mut turn);
        if let Some(input) = M::undelivered(&message.to, &message.body, why.as_str()) {
            self.step(now_ms, request, input, &mut turn);
        }
        self.crash_at_passed_point(now_ms, request, n_before_step, &mut turn);
        turn
    }

    /// Whether delivery is automatic and no fault or crash is armed. Only then may a response
    /// piggyback on the request's call. Otherwise it is sent separately, so that it can fail
    /// independently.
    pub fn is_undisturbed(&self) -> bool {
        let HostRecord { delivery, faults, crash, .. } = &self.record;
        *delivery == DeliveryMode::Auto && faults.is_empty() && crash.is_none()
    }

    /// Whether this turn sends a message immediately, with no fault or crash armed.
    pub fn sends_immediately(&self, now_ms: u64, turn: &Turn<M>) -> bool {
        self.is_undisturbed()
            && self.ready(now_ms).iter().any(|message| turn.sent.contains(&message.id))
    }

    /// Whether the turn only sends inquiries, and sends them immediately. These need not be durable
    /// first: after a crash, the participant retries the inquiry when its alarm fires.
    pub fn only_inquires(&self, now_ms: u64, turn: &Turn<M>) -> bool {
        let is_inquiry = |message: &Outgoing| matches!(message.body, Message::Inquire { .. });
        let mut sent = self.record.outbox.iter().filter(|message| turn.sent.contains(&message.id));
        turn.only_sends() && self.sends_immediately(now_ms, turn) && sent.all(is_inquiry)
    }

    /// Takes the responses to `request` out of the outbox, to return them on the same call. The
    /// sender keeps its request until they arrive, so a lost response causes a retry.
    pub fn take_responses(
        &mut self,
        now_ms: u64,
        request: &MessageId,
        turn: &mut Turn<M>,
    ) -> Vec<Arrival> {
        if turn.crash.is_some() {
            return Vec::new();
        }
        let can_piggyback = |message: &mut Outgoing| {
            let is_ready = !message.held && message.due_ms <= now_ms;
            let is_response = message.reply_to.as_ref() == Some(request);
            is_ready && is_response && turn.sent.contains(&message.id)
        };
        let responses: Vec<Outgoing> = self.record.outbox.extract_if(.., can_piggyback).collect();
        turn.sent.retain(|id| responses.iter().all(|response| response.id != *id));
        responses.iter().map(|message| message.arrival(&self.node)).collect()
    }

    /// For an `after_send` crash: marks this turn's due messages to be sent before the crash.
    pub(super) fn send_before_crash(&mut self, now_ms: u64, turn: &mut Turn<M>) {
        let is_due = |message: &mut Outgoing| {
            !message.held && message.due_ms <= now_ms && turn.sent.contains(&message.id)
        };
        turn.sent_before_crash = self.record.outbox.extract_if(.., is_due).collect();
    }

    /// Handles a piggybacked response, and removes its request from the outbox in the same turn.
    pub fn receive_response(&mut self, now_ms: u64, id: u64, arrival: Arrival) -> Turn<M> {
        let mut turn = Turn::empty();
        self.delivered(id);
        turn.host_changed = true;
        if self.record.down {
            turn.unavailable = Some(Unavailable::Down);
            return turn;
        }
        self.handle_message(now_ms, arrival, &mut turn);
        turn
    }

    /// Handles a message from another Durable Object.
    pub fn receive(&mut self, now_ms: u64, arrival: Arrival) -> Turn<M> {
        let mut turn = Turn::empty();
        if self.record.down {
            turn.unavailable = Some(Unavailable::Down);
            return turn;
        }
        let sender = Label::try_from(arrival.from.name()).ok();
        let (fault, operation) = (FaultAction::Unreachable, arrival.body.operation());
        if self.take_fault(fault, operation, sender.as_ref(), &mut turn).is_some() {
            turn.unavailable = Some(Unavailable::Unreachable);
            return turn;
        }
        self.handle_message(now_ms, arrival, &mut turn);
        turn
    }

    fn handle_message(&mut self, now_ms: u64, arrival: Arrival, turn: &mut Turn<M>) {
        let Arrival { id, from, lamport, body } = arrival;
        let operation = body.operation();
        self.record.lamport = self.record.lamport.max(lamport);
        self.log_restart(now_ms, turn);
        let n_before_step = turn.events.len();
        let kind = TraceKind::MessageDelivered { from: from.clone(), operation: operation.into() };
        self.push(now_ms, Some(&id), kind, None, turn);
        // Keep numbers outside the safe integer range away from the state machine.
        let input = if is_safe(&body) { M::received(&from, body) } else { None };
        if let Some(input) = input {
            self.step(now_ms, Some(&id), input, turn);
        }
        let sender = Label::try_from(from.name()).ok();
        self.crash_if_triggered(
            now_ms,
            Some(&id),
            (operation, sender.as_ref()),
            n_before_step,
            turn,
        );
    }

    /// Adds a message to the outbox and applies any matching fault.
    pub(super) fn send(
        &mut self,
        now_ms: u64,
        request: Option<&MessageId>,
        to: NodeId,
        body: Message,
        turn: &mut Turn<M>,
    ) {
        self.record.n_messages += 1;
        turn.host_changed = true;
        let message_id = self.message_id(self.record.n_messages);
        let reply_to = body.answers().and(request.cloned());
        let kind = TraceKind::MessageSent {
            to: to.clone(),
            operation: body.operation().into(),
            summary: body.summary_with_epoch(),
            params: (&body).into(),
            reply_to: reply_to.clone(),
        };
        self.push(now_ms, Some(&message_id), kind, None, turn);
        let mut message = Outgoing {
            id: self.record.n_messages,
            message_id: message_id.clone(),
            to: to.clone(),
            reply_to,
            body,
            lamport: self.record.lamport,
            sent_ms: now_ms,
            due_ms: now_ms,
            held: self.record.delivery == DeliveryMode::Manual,
        };
        let faults = &self.record.faults;
        let index = faults.iter().position(|fault| fault.matches_outgoing(&message.body, &to));
        let fault = index.map(|index| self.consume_fault(index, turn));
        let id = Some(&message_id);
        match fault.as_ref().map(|fault| fault.action) {
            Some(FaultAction::Drop) => {
                let kind = TraceKind::MessageDropped { to, number: message.id };
                self.push(now_ms, id, kind, None, turn);
                return;
            }
            Some(FaultAction::Hold) => message.held = true,
            Some(FaultAction::Delay) => {
                let delay_ms = fault.and_then(|fault| fault.delay_ms).unwrap_or(0);
                message.due_ms += delay_ms;
                let kind = TraceKind::MessageDelayed { to: to.clone(), delay_ms };
                self.push(now_ms, id, kind, None, turn);
            }
            Some(FaultAction::Duplicate) => {
                self.record.n_messages += 1;
                let number = self.record.n_messages;
                let kind = TraceKind::MessageDuplicated { to: to.clone(), number };
                self.push(now_ms, id, kind, None, turn);
                self.enqueue(now_ms, message.clone(), turn);
                message.id = number;
            }
            Some(FaultAction::Unreachable | FaultAction::SlowStore) | None => {}
        }
        self.enqueue(now_ms, message, turn);
    }

    /// Drops held and delayed messages. Messages already in flight still arrive.
    pub(super) fn withdraw(&mut self, now_ms: u64, turn: &mut Turn<M>) {
        let is_waiting = |message: &mut Outgoing| message.held || message.due_ms > now_ms;
        let withdrawn: Vec<Outgoing> = self.record.outbox.extract_if(.., is_waiting).collect();
        for Outgoing { id, message_id, to, .. } in withdrawn {
            turn.host_changed = true;
            let kind = TraceKind::MessageDropped { to, number: id };
            self.push(now_ms, Some(&message_id), kind, None, turn);
        }
    }

    fn enqueue(&mut self, now_ms: u64, message: Outgoing, turn: &mut Turn<M>) {
        if message.held {
            let kind = TraceKind::MessageHeld { to: message.to.clone(), number: message.id };
            self.push(now_ms, Some(&message.message_id), kind, None, turn);
        }
        turn.sent.push(message.id);
        self.record.outbox.push(message);
        if self.record.outbox.len() > OUTBOX_MAX {
            // The outbox is full: drop the oldest message and log it.
            let Outgoing { id, message_id, to, .. } = self.record.outbox.remove(0);
            turn.sent.retain(|sent| *sent != id);
            let kind = TraceKind::MessageDropped { to, number: id };
            self.push(now_ms, Some(&message_id), kind, None, turn);
        }
    }

    /// Builds an ID such as `transaction.t1:5`. A long name is truncated and given a hash suffix.
    fn message_id(&self, number: u64) -> MessageId {
        let (kind, name) = match &self.node {
            NodeId::Object(kind, name) => (kind.as_str(), name.as_str()),
            NodeId::Client(_) | NodeId::Lab => ("lab", "lab"),
        };
        let id = format!("{kind}.{name}:{number}");
        let id = if id.len() > NAME_LENGTH_MAX {
            let sum = fnv1a_64(name.bytes());
            format!("{kind}.{}_{sum:016x}:{number}", &name[..12])
        } else {
            id
        };
        MessageId::try_from(id).expect("a kind, a name and a number make a label")
    }

    /// When the alarm must fire to send delayed or leftover messages. Inquiries are skipped if the
    /// participant's own alarm will retry them, because each one is billed.
    pub(super) fn outbox_alarm_at_ms(&self) -> Option<u64> {
        let will_retry = self.deadline_at_ms().is_some();
        let at_ms = |message: &Outgoing| match message {
            Outgoing { held: true, .. } => None,
            Outgoing { due_ms, sent_ms, .. } if due_ms > sent_ms => Some(*due_ms),
            Outgoing { body: Message::Inquire { .. }, .. } if will_retry => None,
            Outgoing { sent_ms, .. } => Some(sent_ms + RESEND_MS),
        };
        self.record.outbox.iter().filter_map(at_ms).min()
    }

    // ---- manual delivery ---------------------------------------------------------------

    pub(super) fn set_delivery(&mut self, now_ms: u64, mode: DeliveryMode, turn: &mut Turn<M>) {
        if self.record.delivery == mode {
            turn.host_changed = false;
            return;
        }
        self.record.delivery = mode;
        self.push(now_ms, None, TraceKind::DeliverySet { mode }, None, turn);
        if mode == DeliveryMode::Auto {
            let held = self.record.outbox.iter().filter(|message| message.held);
            let ids: Vec<u64> = held.map(|message| message.id).collect();
            for id in ids {
                self.act_on_message(now_ms, id, OutboxAction::Deliver, turn);
            }
            if let Some(input) = M::delivery_resumed() {
                self.step(now_ms, None, input, turn);
            }
        }
    }

    pub(super) fn act_on_message(
        &mut self,
        now_ms: u64,
        id: u64,
        action: OutboxAction,
        turn: &mut Turn<M>,
    ) -> ControlReply {
        let Some(index) = self.record.outbox.iter().position(|message| message.id == id) else {
            turn.host_changed = false;
            return ControlReply::NoSuchMessage { id };
        };
        let message = &mut self.record.outbox[index];
        let (message_id, to) = (message.message_id.clone(), message.to.clone());
        let (kind, reply) = match action {
            OutboxAction::Deliver => {
                message.held = false;
                message.sent_ms = now_ms;
                message.due_ms = now_ms;
                let kind = TraceKind::MessageReleased { to, number: id };
                (kind, ControlReply::MessageReleased { id })
            }
            OutboxAction::Drop => {
                self.record.outbox.remove(index);
                let kind = TraceKind::MessageDropped { to, number: id };
                (kind, ControlReply::MessageDropped { id })
            }
            OutboxAction::Duplicate => {
                self.record.n_messages += 1;
                let copy = Outgoing { id: self.record.n_messages, ..message.clone() };
                let id = copy.id;
                let kind = TraceKind::MessageDuplicated { to, number: id };
                self.push(now_ms, Some(&message_id), kind, None, turn);
                self.enqueue(now_ms, copy, turn);
                return ControlReply::MessageDuplicated { id };
            }
        };
        self.push(now_ms, Some(&message_id), kind, None, turn);
        reply
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::control::{Control, Crash, Delivery};
    use crate::host::Envelope;
    use crate::ids::ObjectKind;
    use crate::rules::Rules;
    use crate::trace::CrashPoint;
    use crate::transaction::account::{Account, AccountInput, OpenAccount};
    use crate::transaction::coordinator::{Run, TxnCoordinator, TxnInput};

    fn host<M: ObjectType>(kind: ObjectKind, name: &str) -> Host<M> {
        let node = NodeId::Object(kind, name.try_into().expect("a name"));
        Host::restore(node, HostRecord::new(M::Rules::repaired(), true), None)
    }

    /// A coordinator that has sent PREPARE to two accounts, its first PREPARE, and that account.
    fn preparing() -> (Host<TxnCoordinator>, Outgoing, Host<Account>) {
        let legs = r#"{"legs":[{"account":"a","delta":-1},{"account":"b","delta":1}]}"#;
        let run: Run = serde_json::from_str(legs).expect("a run");
        let mut txn = host(ObjectKind::Transaction, "t");
        txn.request(1, &Envelope::default(), "run", TxnInput::Run(run));
        let mut account = host(ObjectKind::Account, "a");
        let open: OpenAccount = serde_json::from_str(r#"{"balance":5}"#).expect("a balance");
        account.request(1, &Envelope::default(), "open", AccountInput::Open(open));
        let prepare = txn.ready(1).remove(0);
        (txn, prepare, account)
    }

    fn control<M: ObjectType>(host: &mut Host<M>, control: Control) {
        host.control(1, control).expect("a valid control");
    }

    /// Delivers the PREPARE and returns the number of piggybacked responses.
    fn deliver(txn: &Host<TxnCoordinator>, prepare: &Outgoing, to: &mut Host<Account>) -> usize {
        let mut turn = to.receive(2, prepare.arrival(txn.node()));
        to.take_responses(2, &prepare.message_id, &mut turn).len()
    }

    #[test]
    fn a_response_piggybacks_on_its_request() {
        let (mut txn, prepare, mut account) = preparing();
        assert!(txn.is_undisturbed());
        let mut turn = account.receive(2, prepare.arrival(txn.node()));
        let vote = account.take_responses(2, &prepare.message_id, &mut turn).remove(0);
        assert!(account.record().outbox.is_empty(), "it is not sent a second time");
        assert_eq!(txn.record().outbox.len(), 2, "the request stays until its response arrives");
        let turn = txn.receive_response(3, prepare.id, vote);
        assert!(turn.host_changed && txn.record().outbox.len() == 1);
        assert!(
            turn.events.iter().any(|event| matches!(event.kind, TraceKind::VoteReceived { .. }))
        );
    }

    #[test]
    fn manual_delivery_or_an_armed_crash_disables_piggybacking() {
        let manual = Control::Delivery(Delivery { mode: DeliveryMode::Manual });
        let crash = |at| Control::Crash(Crash::new(at, false));
        let (txn, prepare, mut account) = preparing();
        control(&mut account, manual.clone());
        assert_eq!(deliver(&txn, &prepare, &mut account), 0);
        assert_eq!(account.record().outbox.len(), 1);
        for command in [manual, crash(CrashPoint::AfterDecision)] {
            let (mut txn, ..) = preparing();
            control(&mut txn, command);
            assert!(!txn.is_undisturbed());
        }
    }

    #[test]
    fn an_inquiry_does_not_set_a_resend_alarm() {
        let (txn, prepare, mut account) = preparing();
        deliver(&txn, &prepare, &mut account);
        let first_ms = account.alarm_at_ms().expect("it is in doubt");
        let turn = account.alarm(first_ms, false);
        assert!(account.ready(first_ms).iter().any(|message| turn.sent.contains(&message.id)));
        assert_eq!(account.alarm_at_ms(), account.deadline_at_ms());
    }

    #[test]
    fn w4_a_sent_message_stays_in_flight_when_its_sender_crashes() {
        let (txn, prepare, mut account) = preparing();
        let crash = Crash::new(CrashPoint::AfterSend, true);
        control(&mut account, Control::Crash(crash));
        let turn = account.receive(2, prepare.arrival(txn.node()));
        let [vote] = &turn.sent_before_crash[..] else { panic!("{:?}", turn.sent_before_crash) };
        assert_eq!((vote.body.summary().as_str(), &vote.to), ("YES", txn.node()));
        assert_eq!(account.record().outbox, [], "the vote is not resent");
    }
}
