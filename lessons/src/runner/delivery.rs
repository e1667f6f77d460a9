//! Messages between objects, by hand: which one waits, and what is done to it.
//!
//! Invariant: a message is found in the log and nowhere else, so that a script, the page and
//! a recording mean the same one.

use std::collections::BTreeMap;
use std::rc::Rc;

use protocol::control::{Control, ControlReply, Delivery, OutboxAction};
use protocol::ids::{Name, NodeId};
use protocol::trace::{DeliveryMode, MessageId, TraceEvent, TraceKind};

use super::Runner;
use super::checks::{AGAIN_MS, Check, PATIENCE_MS};
use crate::driver::Driver;
use crate::script::{Command, Expectation, FieldExpected, ObjectAct, WAIT_FIELD_MAX_MS};

/// The same as [`AGAIN_MS`] while a delivered message is on its way: it arrives soon.
const ARRIVAL_MS: u64 = 20;

/// A message in the outbox of its sender, held for a person.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Waiting {
    /// Its number in that outbox.
    pub number: u64,
    /// Its name in the log.
    pub message: MessageId,
    /// Who sent it.
    pub from: NodeId,
    /// Where it goes.
    pub to: NodeId,
    /// What it is: `prepare`.
    pub operation: String,
    /// What it says: `prepare -30`.
    pub summary: String,
}

/// Which message a command means: its word, whom it goes to, and which of several.
type Which<'a> = (&'a str, Option<&'a Name>, u64);

impl Waiting {
    fn is_meant(&self, from: &NodeId, (message, to, _): Which<'_>) -> bool {
        self.from == *from
            && (message == "*" || self.operation == message)
            && to.is_none_or(|name| self.to.name() == name.as_str())
    }
}

/// The messages that wait at the end of this log, oldest first.
pub fn waiting<'a>(log: impl IntoIterator<Item = &'a TraceEvent>) -> Vec<Waiting> {
    let mut waiting: Vec<Waiting> = Vec::new();
    let mut said: BTreeMap<&MessageId, (&str, &str)> = BTreeMap::new();
    for event in log {
        let from = &event.node;
        match (&event.kind, &event.request) {
            (TraceKind::MessageSent { operation, summary, .. }, Some(message)) => {
                said.insert(message, (operation, summary));
            }
            (TraceKind::MessageHeld { to, number }, Some(message)) => {
                let Some((operation, summary)) = said.get(message) else { continue };
                waiting.push(Waiting {
                    number: *number,
                    message: message.clone(),
                    from: from.clone(),
                    to: to.clone(),
                    operation: (*operation).to_owned(),
                    summary: (*summary).to_owned(),
                });
            }
            (
                TraceKind::MessageReleased { number, .. }
                | TraceKind::MessageDropped { number, .. },
                _,
            ) => waiting.retain(|one| (&one.from, one.number) != (from, *number)),
            _ => {}
        }
    }
    waiting
}

/// What a command does to one of these messages, and to which; nothing if it is about none.
pub fn meant<'a>(all: &'a [Waiting], command: &Command) -> Option<(OutboxAction, &'a Waiting)> {
    let Command::Object(from, ObjectAct::Waiting { action, message, to, nth }) = command else {
        return None;
    };
    Some((*action, nth_meant(all, from, (message, to.as_ref(), *nth))?))
}

fn nth_meant<'a>(all: &'a [Waiting], from: &NodeId, which: Which<'_>) -> Option<&'a Waiting> {
    let nth = usize::try_from(which.2.saturating_sub(1)).unwrap_or(usize::MAX);
    all.iter().filter(|one| one.is_meant(from, which)).nth(nth)
}

impl<D: Driver + 'static> Runner<D> {
    pub(super) async fn set_delivery(
        &mut self,
        mode: DeliveryMode,
    ) -> Result<ControlReply, String> {
        let driver = Rc::clone(&self.driver);
        let control = Control::Delivery(Delivery { mode });
        Ok(self.meanwhile(driver.control(&NodeId::Lab, &control)).await?)
    }

    /// Acts on a waiting message; one that is delivered has arrived, or has failed to, when
    /// this returns, so that the next line of a script finds what it led to.
    pub(super) async fn act_on_waiting(
        &mut self,
        from: &NodeId,
        action: OutboxAction,
        which: Which<'_>,
    ) -> Result<ControlReply, String> {
        if let Some(reply) = self.done_by_hand(from, action, which)? {
            return Ok(reply);
        }
        let found = self.await_waiting(from, which).await?;
        if self.is_by_hand {
            self.by_hand.push((action, found.clone()));
        }
        let n_arrived = self.n_arrivals(&found.message);
        let driver = Rc::clone(&self.driver);
        let control = Control::Outbox { id: found.number, action };
        let reply = self.meanwhile(driver.control(from, &control)).await?;
        if action == OutboxAction::Deliver {
            let give_up_ms = self.driver.now_ms() + PATIENCE_MS;
            while self.n_arrivals(&found.message) == n_arrived && self.driver.now_ms() < give_up_ms
            {
                self.await_news(give_up_ms, ARRIVAL_MS).await;
                self.read_log().await?;
            }
        }
        Ok(reply)
    }

    /// What a person has done already, out of impatience or curiosity, is not asked for again.
    fn done_by_hand(
        &mut self,
        from: &NodeId,
        action: OutboxAction,
        which: Which<'_>,
    ) -> Result<Option<ControlReply>, String> {
        let is_meant = |(_, one): &(OutboxAction, Waiting)| one.is_meant(from, which);
        let found = self.by_hand.iter().position(is_meant).filter(|_| !self.is_by_hand);
        let Some(index) = found else { return Ok(None) };
        let (done, one) = self.by_hand.remove(index);
        let id = one.number;
        match (done, action) {
            (OutboxAction::Deliver, OutboxAction::Deliver) => {
                Ok(Some(ControlReply::MessageReleased { id }))
            }
            (OutboxAction::Drop, OutboxAction::Drop) => {
                Ok(Some(ControlReply::MessageDropped { id }))
            }
            // A copy more or less: the message itself still waits.
            (OutboxAction::Duplicate, _) => Ok(None),
            _ => {
                let (summary, to) = (one.summary, one.to.name().to_owned());
                Err(format!(
                    "this step needs the message `{summary}` to {to}, which you already delivered or dropped"
                ))
            }
        }
    }

    /// The message may still be on its way into the log.
    async fn await_waiting(&mut self, from: &NodeId, which: Which<'_>) -> Result<Waiting, String> {
        let give_up_ms = self.driver.now_ms() + PATIENCE_MS;
        loop {
            self.read_log().await?;
            let all = waiting(&self.log);
            if let Some(found) = nth_meant(&all, from, which) {
                return Ok(found.clone());
            }
            if self.driver.now_ms() >= give_up_ms {
                let name = |one: &Waiting| {
                    format!("{} of {} to {}", one.summary, one.from.name(), one.to.name())
                };
                let all: Vec<_> = all.iter().map(name).collect();
                let all = if all.is_empty() { "nothing".to_owned() } else { all.join(", ") };
                return Err(format!("no such message is pending; pending messages: {all}"));
            }
            self.await_news(give_up_ms, AGAIN_MS).await;
        }
    }

    /// How often a message has come to its end: arrived, or known not to arrive.
    fn n_arrivals(&self, message: &MessageId) -> usize {
        let is_end = |event: &&TraceEvent| {
            event.request.as_ref() == Some(message)
                && matches!(
                    event.kind,
                    TraceKind::MessageDelivered { .. } | TraceKind::MessageFailed { .. }
                )
        };
        self.log.iter().filter(is_end).count()
    }

    /// Waits until a record says so; a check that fails if it does not in time.
    pub(super) async fn wait_field(
        &mut self,
        (object, field, value): (&NodeId, &str, &FieldExpected),
    ) -> Result<Check, String> {
        let (object, value) = (object.clone(), value.clone());
        let expectation = Expectation::Field { object, field: field.to_owned(), value };
        self.check_within(&expectation, WAIT_FIELD_MAX_MS).await
    }
}
