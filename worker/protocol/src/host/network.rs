//! Messages between objects: the durable outbox, delivery by hand, faults on the way.
//!
//! Invariant: a message is durable with the step that sent it, and stays in the outbox until
//! its object has it or is known not to get it. A crash in between sends it again, so an
//! object may see a message twice, and must cope. Only an inquiry may leave before it is durable
//! ([`Host::only_inquires`]).
//!
//! The shell carries what is [`Host::ready`] and reports back: [`Host::delivered`] or
//! [`Host::undelivered`]. At the other end it calls [`Host::receive`].

use serde::{Deserialize, Serialize};

use super::{Host, HostRecord, Turn, Unavailable};
use crate::control::{ControlReply, FaultAction, OutboxAction};
use crate::ids::{Label, NAME_LENGTH_MAX, NodeId};
use crate::object::Addressed;
use crate::trace::{DeliveryMode, MessageId, TraceKind};
use crate::transaction::account::is_safe;
use crate::transaction::message::Message;

/// A message that a crash left in the outbox is sent again after this long, in ms.
pub const RESEND_MS: u64 = 1_000;

/// How many messages can wait in one outbox; the oldest that waits makes room.
pub const OUTBOX_MAX: usize = 128;

/// A message in the outbox.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Outgoing {
    /// Its number in this outbox, from 1.
    pub id: u64,
    /// Its name in the log. A second copy has the same.
    pub message_id: MessageId,
    /// Where it goes.
    pub to: NodeId,
    /// The message that it answers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reply_to: Option<MessageId>,
    /// What it says.
    pub body: Message,
    /// The sender's Lamport clock when it was sent.
    pub lamport: u64,
    /// When it was sent.
    pub sent_ms: u64,
    /// It does not leave before then.
    pub due_ms: u64,
    /// It waits for a person.
    pub held: bool,
}

/// A message as it arrives.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Arrival {
    /// Its name in the log.
    pub id: MessageId,
    /// Who sent it.
    pub from: NodeId,
    /// The sender's Lamport clock when it was sent.
    pub lamport: u64,
    /// What it says.
    pub body: Message,
}

impl Outgoing {
    /// What its object is given.
    pub fn arrival(&self, from: &NodeId) -> Arrival {
        Arrival {
            id: self.message_id.clone(),
            from: from.clone(),
            lamport: self.lamport,
            body: self.body.clone(),
        }
    }
}

impl<M: Addressed> Host<M> {
    /// What the shell has to carry now, in the order in which it was sent.
    pub fn ready(&self, now_ms: u64) -> Vec<Outgoing> {
        // After a crash the alarm, or whoever calls first, starts the object.
        if self.record.down || self.record.crashed {
            return Vec::new();
        }
        let is_ready = |message: &&Outgoing| !message.held && message.due_ms <= now_ms;
        self.record.outbox.iter().filter(is_ready).cloned().collect()
    }

    /// The message has arrived. It leaves the outbox with the next write: if that never
    /// comes, it is sent once more.
    pub fn delivered(&mut self, id: u64) {
        self.record.outbox.retain(|message| message.id != id);
    }

    /// The message has not arrived and will not, and its sender knows, as of a failed call.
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
        self.note_start(now_ms, &mut turn);
        let n_before_step = turn.events.len();
        let request = Some(&message.message_id);
        let reason = why.as_str().to_owned();
        let kind = TraceKind::MessageFailed { to: message.to.clone(), reason };
        self.push(now_ms, request, kind, None, &mut turn);
        if let Some(input) = M::undelivered(&message.to, &message.body, why.as_str()) {
            self.step(now_ms, request, input, &mut turn);
        }
        self.crash_at_passed_point(now_ms, request, n_before_step, &mut turn);
        turn
    }

    /// Whether nothing is set to happen here, neither to a message nor to the object. Only
    /// then may an answer come back with the call that asked for it: else it is a message of
    /// its own, which can fail by itself.
    pub fn is_undisturbed(&self) -> bool {
        let HostRecord { delivery, faults, crash, .. } = &self.record;
        *delivery == DeliveryMode::Auto && faults.is_empty() && crash.is_none()
    }

    /// Whether a message of this turn leaves at once, and nothing is set to happen to it.
    pub fn lets_leave(&self, now_ms: u64, turn: &Turn<M>) -> bool {
        self.is_undisturbed()
            && self.ready(now_ms).iter().any(|message| turn.sent.contains(&message.id))
    }

    /// Whether all that the turn sends are inquiries, which leave at once. They promise nothing: an
    /// object that a crash makes forget them asks again when its alarm rings.
    pub fn only_inquires(&self, now_ms: u64, turn: &Turn<M>) -> bool {
        let is_inquiry = |message: &Outgoing| matches!(message.body, Message::Inquire { .. });
        let mut sent = self.record.outbox.iter().filter(|message| turn.sent.contains(&message.id));
        turn.only_sends() && self.lets_leave(now_ms, turn) && sent.all(is_inquiry)
    }

    /// Takes the turn's answers to a message out of the outbox, for the call that brought it.
    /// The asker keeps its message until it has them, so that a lost one is asked for again.
    pub fn take_answers(
        &mut self,
        now_ms: u64,
        request: &MessageId,
        turn: &mut Turn<M>,
    ) -> Vec<Arrival> {
        if turn.crash.is_some() {
            return Vec::new();
        }
        let goes_back = |message: &mut Outgoing| {
            let is_ready = !message.held && message.due_ms <= now_ms;
            let answers = message.reply_to.as_ref() == Some(request);
            is_ready && answers && turn.sent.contains(&message.id)
        };
        let answers: Vec<Outgoing> = self.record.outbox.extract_if(.., goes_back).collect();
        turn.sent.retain(|id| answers.iter().all(|answer| answer.id != *id));
        answers.iter().map(|message| message.arrival(&self.node)).collect()
    }

    /// A crash that comes after everything was sent: what this turn has sent is on its way.
    pub(super) fn let_part(&mut self, now_ms: u64, turn: &mut Turn<M>) {
        let parts = |message: &mut Outgoing| {
            !message.held && message.due_ms <= now_ms && turn.sent.contains(&message.id)
        };
        turn.parting = self.record.outbox.extract_if(.., parts).collect();
    }

    /// The answer to a message of this object's own came back with the call. The message
    /// leaves the outbox in the same turn.
    pub fn answered(&mut self, now_ms: u64, id: u64, arrival: Arrival) -> Turn<M> {
        let mut turn = Turn::empty();
        self.delivered(id);
        turn.host_changed = true;
        if self.record.down {
            turn.unavailable = Some(Unavailable::Down);
            return turn;
        }
        self.take_in(now_ms, arrival, &mut turn);
        turn
    }

    /// A message of another object.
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
        self.take_in(now_ms, arrival, &mut turn);
        turn
    }

    fn take_in(&mut self, now_ms: u64, arrival: Arrival, turn: &mut Turn<M>) {
        let Arrival { id, from, lamport, body } = arrival;
        let operation = body.operation();
        self.record.lamport = self.record.lamport.max(lamport);
        self.note_start(now_ms, turn);
        let n_before_step = turn.events.len();
        let kind = TraceKind::MessageDelivered { from: from.clone(), operation: operation.into() };
        self.push(now_ms, Some(&id), kind, None, turn);
        // A number that would be rounded is none that a machine may see.
        let input = if is_safe(&body) { M::received(&from, body) } else { None };
        if let Some(input) = input {
            self.step(now_ms, Some(&id), input, turn);
        }
        let sender = Label::try_from(from.name()).ok();
        self.crash_at_point(now_ms, Some(&id), (operation, sender.as_ref()), n_before_step, turn);
    }

    /// Puts a message into the outbox, and does to it what a fault says.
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
            operation: body.operation().to_owned(),
            summary: body.summary_of_round(),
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
        let fault = index.map(|index| self.use_up_fault(index, turn));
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
                self.keep(now_ms, message.clone(), turn);
                message.id = number;
            }
            Some(FaultAction::Unreachable | FaultAction::SlowStore) | None => {}
        }
        self.keep(now_ms, message, turn);
    }

    /// Throws away what waits, for a person or for its time. What is under way arrives.
    pub(super) fn withdraw(&mut self, now_ms: u64, turn: &mut Turn<M>) {
        let waits = |message: &mut Outgoing| message.held || message.due_ms > now_ms;
        let withdrawn: Vec<Outgoing> = self.record.outbox.extract_if(.., waits).collect();
        for Outgoing { id, message_id, to, .. } in withdrawn {
            turn.host_changed = true;
            let kind = TraceKind::MessageDropped { to, number: id };
            self.push(now_ms, Some(&message_id), kind, None, turn);
        }
    }

    fn keep(&mut self, now_ms: u64, message: Outgoing, turn: &mut Turn<M>) {
        if message.held {
            let kind = TraceKind::MessageHeld { to: message.to.clone(), number: message.id };
            self.push(now_ms, Some(&message.message_id), kind, None, turn);
        }
        turn.sent.push(message.id);
        self.record.outbox.push(message);
        if self.record.outbox.len() > OUTBOX_MAX {
            // The oldest gives way, and the log says so.
            let Outgoing { id, message_id, to, .. } = self.record.outbox.remove(0);
            turn.sent.retain(|sent| *sent != id);
            let kind = TraceKind::MessageDropped { to, number: id };
            self.push(now_ms, Some(&message_id), kind, None, turn);
        }
    }

    /// `transaction.t1:5`; a name too long for a label gives way to its own checksum.
    fn message_id(&self, number: u64) -> MessageId {
        let (kind, name) = match &self.node {
            NodeId::Object(kind, name) => (kind.as_str(), name.as_str()),
            NodeId::Client(_) | NodeId::Lab => ("lab", "lab"),
        };
        let id = format!("{kind}.{name}:{number}");
        let id = if id.len() > NAME_LENGTH_MAX {
            let fnv = |sum: u64, byte: u8| (sum ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
            let sum = name.bytes().fold(0xcbf2_9ce4_8422_2325, fnv);
            format!("{kind}.{}_{sum:016x}:{number}", &name[..12])
        } else {
            id
        };
        MessageId::try_from(id).expect("a kind, a name and a number make a label")
    }

    /// When the outbox needs the shell again, should it have been forgotten by then. Whoever inquires
    /// does so again by itself if its own alarm is set, and each one is paid for.
    pub(super) fn outbox_alarm_at_ms(&self) -> Option<u64> {
        let asks_again = self.deadline_at_ms().is_some();
        let at_ms = |message: &Outgoing| match message {
            Outgoing { held: true, .. } => None,
            Outgoing { due_ms, sent_ms, .. } if due_ms > sent_ms => Some(*due_ms),
            Outgoing { body: Message::Inquire { .. }, .. } if asks_again => None,
            Outgoing { sent_ms, .. } => Some(sent_ms + RESEND_MS),
        };
        self.record.outbox.iter().filter_map(at_ms).min()
    }

    // ---- by hand -----------------------------------------------------------------------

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
                self.keep(now_ms, copy, turn);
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

    fn host<M: Addressed>(kind: ObjectKind, name: &str) -> Host<M> {
        let node = NodeId::Object(kind, name.try_into().expect("a name"));
        Host::restore(node, HostRecord::new(M::Rules::repaired(), true), None)
    }

    /// A coordinator that has asked two accounts, and the first of them.
    fn asked() -> (Host<TxnCoordinator>, Outgoing, Host<Account>) {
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

    fn control<M: Addressed>(host: &mut Host<M>, control: Control) {
        host.control(1, control).expect("a control that fits");
    }

    /// The answers that go back with the call.
    fn deliver(txn: &Host<TxnCoordinator>, prepare: &Outgoing, to: &mut Host<Account>) -> usize {
        let mut turn = to.receive(2, prepare.arrival(txn.node()));
        to.take_answers(2, &prepare.message_id, &mut turn).len()
    }

    #[test]
    fn an_answer_goes_back_with_the_call_that_asked() {
        let (mut txn, prepare, mut account) = asked();
        assert!(txn.is_undisturbed());
        let mut turn = account.receive(2, prepare.arrival(txn.node()));
        let vote = account.take_answers(2, &prepare.message_id, &mut turn).remove(0);
        assert!(account.record().outbox.is_empty(), "it is not sent a second time");
        assert_eq!(txn.record().outbox.len(), 2, "until then the question is kept");
        let turn = txn.answered(3, prepare.id, vote);
        assert!(turn.host_changed && txn.record().outbox.len() == 1);
        assert!(
            turn.events.iter().any(|event| matches!(event.kind, TraceKind::VoteReceived { .. }))
        );
    }

    #[test]
    fn an_answer_that_something_happens_to_is_a_message_of_its_own() {
        let manual = Control::Delivery(Delivery { mode: DeliveryMode::Manual });
        let crash = |at| Control::Crash(Crash::new(at, false));
        let (txn, prepare, mut account) = asked();
        control(&mut account, manual.clone());
        assert_eq!(deliver(&txn, &prepare, &mut account), 0);
        assert_eq!(account.record().outbox.len(), 1);
        for act in [manual, crash(CrashPoint::AfterDecision)] {
            let (mut txn, ..) = asked();
            control(&mut txn, act);
            assert!(!txn.is_undisturbed());
        }
    }

    #[test]
    fn an_inquiry_needs_no_alarm_but_its_own() {
        let (txn, prepare, mut account) = asked();
        deliver(&txn, &prepare, &mut account);
        let first_ms = account.alarm_at_ms().expect("it is in doubt");
        let turn = account.alarm(first_ms, false);
        assert!(account.ready(first_ms).iter().any(|message| turn.sent.contains(&message.id)));
        assert_eq!(account.alarm_at_ms(), account.deadline_at_ms());
    }

    #[test]
    fn w4_what_was_sent_is_on_its_way_when_its_sender_crashes() {
        let (txn, prepare, mut account) = asked();
        let crash = Crash::new(CrashPoint::AfterSend, true);
        control(&mut account, Control::Crash(crash));
        let turn = account.receive(2, prepare.arrival(txn.node()));
        let [vote] = &turn.parting[..] else { panic!("{:?}", turn.parting) };
        assert_eq!((vote.body.summary().as_str(), &vote.to), ("YES", txn.node()));
        assert_eq!(account.record().outbox, [], "nobody sends it again");
    }
}
