//! Carrying messages between objects, and callers that wait for what they lead to.
//!
//! Invariant: a message leaves only after the turn that sent it is durable, unless it is an
//! inquiry ([`protocol::host::Host::only_inquires`]). Whoever gets it can tell the lab of that
//! turn, so that the log has causes before effects. It stays in the outbox until its object has it;
//! one that a crash forgot is sent again when the alarm rings for it.
//!
//! A message is carried by a task of its own, and whatever it leads to at its object comes
//! back as another message. Where nothing is set to happen to it, an answer takes the way
//! back of the call that asked: that is half the calls, and half the writes to an outbox. Its
//! events come with it, and the asker tells the lab of both. So a transfer between two accounts
//! tells the lab of its votes once, with the decision, and once of its end.

use core::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::Duration;

use futures_channel::oneshot;
use futures_util::future::{Either, select};
use protocol::host::{Arrival, Outgoing, Ticket, Unavailable};
use protocol::ids::NodeId;
use protocol::machine::Machine;
use protocol::object::Addressed;
use serde::{Deserialize, Serialize};
use wasm_bindgen_futures::spawn_local;
use worker::Delay;

use crate::answer::Answer;
use crate::call_error::CallError;
use crate::calls::{Heard, call};
use crate::clock::now_ms;
use crate::object_report::{ObjectReport, WrittenEvent};
use crate::problem::Problem;

use super::Shell;

/// What one object sends to another: the message, and where it belongs.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Parcel {
    pub(crate) lab: String,
    pub(crate) to: NodeId,
    pub(crate) arrival: Arrival,
    /// The sender takes answers from the same call.
    pub(crate) takes_answers: bool,
    /// What has led to this and the lab may not know yet.
    #[serde(default)]
    pub(crate) events: Option<Vec<WrittenEvent>>,
}

/// What the call that carried a message brings back.
#[derive(Debug, Serialize, Deserialize)]
struct Receipt {
    answers: Vec<Arrival>,
    /// What led to the answers.
    #[serde(default)]
    told: ObjectReport,
    /// The lab knows all that came with the message.
    #[serde(default)]
    lab_knows: bool,
}

/// What an object has under way in memory.
pub(crate) struct Carrier<M: Machine> {
    /// Messages that have left, by their numbers.
    leaving: RefCell<BTreeSet<u64>>,
    /// Told when none of them is under way any more.
    has_arrived: RefCell<Option<oneshot::Sender<()>>>,
    /// Callers that wait, each by the way to tell it.
    waiting: RefCell<BTreeMap<Ticket, oneshot::Sender<M::Reply>>>,
}

impl<M: Machine> Carrier<M> {
    pub(crate) fn new() -> Self {
        Self {
            leaving: RefCell::default(),
            has_arrived: RefCell::default(),
            waiting: RefCell::new(BTreeMap::new()),
        }
    }

    /// Begins to wait, in the turn that says so: the answer may come in the very next.
    pub(crate) fn wait(&self, ticket: Ticket) -> oneshot::Receiver<M::Reply> {
        let (caller, reply) = oneshot::channel();
        self.waiting.borrow_mut().insert(ticket, caller);
        reply
    }

    /// Hands out answers to whoever waits for them.
    pub(crate) fn tell(&self, answers: Vec<(Ticket, M::Reply)>) {
        for (ticket, reply) in answers {
            let caller = self.waiting.borrow_mut().remove(&ticket);
            if let Some(caller) = caller {
                // Whoever has gone away needs no answer.
                _ = caller.send(reply);
            }
        }
    }

    /// Whether anything is under way. It keeps the object awake.
    pub(crate) fn is_busy(&self) -> bool {
        !self.leaving.borrow().is_empty() || !self.waiting.borrow().is_empty()
    }

    /// Waits until no message is under way: each has arrived or cannot.
    pub(crate) async fn arrive(&self) {
        while !self.leaving.borrow().is_empty() {
            let (all, arrived) = oneshot::channel();
            *self.has_arrived.borrow_mut() = Some(all);
            _ = arrived.await;
        }
    }

    /// A message is no longer under way. Answers whether it was the last.
    fn end_carrying(&self, id: u64) -> bool {
        let mut leaving = self.leaving.borrow_mut();
        leaving.remove(&id);
        if leaving.is_empty()
            && let Some(all) = self.has_arrived.borrow_mut().take()
        {
            _ = all.send(());
        }
        leaving.is_empty()
    }
}

impl<M: Addressed + 'static> Shell<M> {
    /// Waits for the answer of a later turn; after `patience_ms` the caller is told how things
    /// stand. While it waits the runtime keeps the object in memory, and with it the votes of a
    /// round that a person delivers one by one.
    pub(crate) async fn await_reply(
        &self,
        ticket: Ticket,
        reply: oneshot::Receiver<M::Reply>,
        patience_ms: u64,
    ) -> Result<M::Reply, Problem> {
        // A timer that ran on would keep the object awake, and its time is paid for: `select`
        // drops it with the answer.
        let patience = Delay::from(Duration::from_millis(patience_ms));
        if let Either::Left((Ok(reply), _)) = select(reply, patience).await {
            return Ok(reply);
        }
        self.carrier.waiting.borrow_mut().remove(&ticket);
        let given_up = self.with_stored(|stored| Ok(stored.host.give_up(now_ms(), ticket)))?;
        self.rest()?;
        given_up.ok_or_else(|| Problem::Internal("a caller that nobody knew of".to_owned()))
    }

    /// Sends off what is ready.
    pub(crate) fn carry(self: &Rc<Self>) {
        let ready =
            self.with_stored(|stored| Ok((stored.lab.clone(), stored.host.ready(now_ms()))));
        let Ok((lab, ready)) = ready else { return };
        for message in ready {
            if self.is_crashing() || !self.carrier.leaving.borrow_mut().insert(message.id) {
                continue;
            }
            let (shell, lab) = (Rc::clone(self), lab.clone());
            spawn_local(async move { shell.carry_to_its_end(&lab, &message).await });
        }
    }

    /// Carries one message alone, and comes back when it has arrived or cannot.
    pub(super) async fn carry_by_hand(self: &Rc<Self>, message: &Outgoing) -> Result<(), Problem> {
        let lab = self.with_stored(|stored| Ok(stored.lab.clone()))?;
        if self.carrier.leaving.borrow_mut().insert(message.id) {
            self.carry_to_its_end(&lab, message).await;
        }
        Ok(())
    }

    async fn carry_to_its_end(self: &Rc<Self>, lab: &str, message: &Outgoing) {
        let _awake = self.awake.stay();
        let id = message.id;
        let carried = self.carry_one(lab, message).await;
        self.carrier.end_carrying(id);
        if let Err(problem) = carried.and_then(|()| self.rest()) {
            worker::console_warn!("message {id} was not carried: {problem:?}");
        }
    }

    async fn carry_one(self: &Rc<Self>, lab: &str, message: &Outgoing) -> Result<(), Problem> {
        let (from, takes_answers) = self
            .with_stored(|stored| Ok((stored.host.node().clone(), stored.host.is_undisturbed())))?;
        let (heard, ordinal) = self.hand_over(lab, &from, message, takes_answers).await?;
        if self.is_crashing() {
            // The answer dies with the object. That something was done is for the log.
            if let Heard::Answer { status: 200, text } = heard {
                let Receipt { told, .. } = serde_json::from_str(&text)?;
                self.with_stored(|stored| stored.take_left(told))?;
            }
            return Ok(());
        }
        let why = match heard {
            Heard::Answer { status: 200, text } => {
                let receipt: Receipt = serde_json::from_str(&text)?;
                if receipt.lab_knows {
                    self.with_stored(|stored| {
                        stored.unsent.acknowledge(ordinal);
                        Ok(())
                    })?;
                }
                return self.arrived(message.id, receipt).await;
            }
            Heard::Answer { status, text } => {
                let reason = reason(status, &text);
                if reason == Unavailable::Down {
                    // It tells the lab nothing, not even that it was asked.
                    self.with_stored(|stored| {
                        stored.used.requests += 1;
                        Ok(())
                    })?;
                }
                reason
            }
            Heard::Nothing(CallError::Crashed) => Unavailable::Crashed,
            // No crash of the lesson's: the alarm sends it again.
            Heard::Nothing(_) => Unavailable::Unreachable,
        };
        self.carrier.end_carrying(message.id);
        let (turn, ordinal) = self.with_running(|stored| {
            let turn = stored.host.undelivered(now_ms(), message.id, why);
            let ordinal = self.written(stored, &turn)?;
            Ok((turn, ordinal))
        })?;
        self.conclude(turn, ordinal, Some(&message.message_id)).await?;
        Ok(())
    }

    /// Messages that were sent before a crash arrive after it, and nobody waits for what comes of
    /// them.
    pub(crate) async fn carry_parting(&self, parting: &[Outgoing]) -> Result<(), Problem> {
        let (lab, from) =
            self.with_stored(|stored| Ok((stored.lab.clone(), stored.host.node().clone())))?;
        for message in parting {
            self.hand_over(&lab, &from, message, false).await?;
        }
        Ok(())
    }

    /// Gives a message to its object, and with it all events up to the batch of this number.
    async fn hand_over(
        &self,
        lab: &str,
        from: &NodeId,
        message: &Outgoing,
        takes_answers: bool,
    ) -> Result<(Heard, u64), Problem> {
        let to = message.to.clone();
        let binding = to.object_kind().map_or("", crate::bindings::binding);
        let object = format!("{lab}/{to}");
        let arrival = message.arrival(from);
        let (events, ordinal) =
            self.with_stored(|stored| Ok((stored.events_so_far()?, stored.unsent.last_ordinal())))?;
        let events = Some(events);
        let parcel = Parcel { lab: lab.to_owned(), to, arrival, takes_answers, events };
        let body = serde_json::to_string(&parcel)?;
        Ok((call(&self.env, binding, &object, "deliver", &body).await, ordinal))
    }

    /// A message has arrived; its answers are taken in with the write that strikes it off.
    async fn arrived(self: &Rc<Self>, id: u64, receipt: Receipt) -> Result<(), Problem> {
        // The end of any other that is under way leads to a write.
        let is_last = self.carrier.end_carrying(id);
        if receipt.answers.is_empty() {
            let ordinal = self.with_stored(|stored| {
                stored.host.delivered(id);
                // Else the object would send it again when it next wakes from a long idleness.
                if is_last {
                    self.or_end(stored.catch_up(&self.state))?;
                }
                Ok(stored.unsent.last_ordinal())
            })?;
            return if is_last { self.tell_lab(ordinal).await } else { Ok(()) };
        }
        let mut told = Some(receipt.told);
        for answer in receipt.answers {
            let request = answer.id.clone();
            let written = self.with_running(|stored| {
                if let Some(told) = told.take() {
                    stored.take_left(told)?;
                }
                let turn = stored.host.answered(now_ms(), id, answer);
                if !is_last && turn.is_unseen() && stored.host.is_undisturbed() {
                    stored.put_off(turn.events);
                    return Ok(None);
                }
                let ordinal = self.written(stored, &turn)?;
                Ok(Some((turn, ordinal)))
            })?;
            if let Some((turn, ordinal)) = written {
                self.conclude(turn, ordinal, Some(&request)).await?;
            }
        }
        Ok(())
    }

    /// A message of another object arrives.
    pub(crate) async fn receive(self: &Rc<Self>, body: &str) -> Result<Answer, Problem> {
        let Parcel { lab, to, arrival, takes_answers, events } = serde_json::from_str(body)?;
        self.ensure(&lab, &to).await?;
        let id = arrival.id.clone();
        let (turn, ordinal, answers, told) = self.with_running(|stored| {
            let now_ms = now_ms();
            stored.fetch_known(&self.state, stored.host.asks_for_message(&arrival))?;
            let mut turn = stored.host.receive(now_ms, arrival);
            if turn.unavailable == Some(Unavailable::Down) {
                return Err(Problem::Unavailable(Unavailable::Down));
            }
            stored.used.requests += 1;
            let came_with = stored.take_others(events)?;
            let only_sends = turn.only_sends();
            let answers = if takes_answers {
                stored.host.take_answers(now_ms, &id, &mut turn)
            } else {
                Vec::new()
            };
            let ordinal = self.written(stored, &turn)?;
            let is_all = only_sends && turn.is_unseen();
            let told = if is_all { self.leave(stored, came_with) } else { ObjectReport::default() };
            Ok((turn, ordinal, answers, told))
        })?;
        if told.events.is_some() {
            self.rest()?;
            return receipt(Receipt { answers, told, lab_knows: false });
        }
        if let Some(reason) = turn.unavailable {
            self.tell_lab(ordinal).await?;
            return Err(Problem::Unavailable(reason));
        }
        if turn.deferred.is_some() {
            // The sender has nothing to do with the second half.
            self.tell_lab(ordinal).await?;
            let shell = Rc::clone(self);
            spawn_local(async move {
                if let Err(problem) = shell.conclude(turn, ordinal, Some(&id)).await {
                    worker::console_warn!("a second half failed: {problem:?}");
                }
            });
        } else {
            self.conclude(turn, ordinal, Some(&id)).await?;
        }
        let lab_knows = self.with_stored(|stored| Ok(stored.unsent.has_sent(ordinal)))?;
        receipt(Receipt { answers, told, lab_knows })
    }
}

fn receipt(receipt: Receipt) -> Result<Answer, Problem> {
    Ok(Answer::ok(serde_json::to_string(&receipt)?))
}

/// Why an object did not take a message: its own word, if it has one.
fn reason(status: u16, text: &str) -> Unavailable {
    #[derive(Deserialize)]
    struct Refused {
        reason: Unavailable,
    }
    let refused = serde_json::from_str::<Refused>(text).ok().filter(|_| status == 503);
    refused.map_or(Unavailable::Unreachable, |refused| refused.reason)
}
