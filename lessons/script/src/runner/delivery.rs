//! Manual delivery of messages between objects: finding, delivering, dropping and duplicating them.
//!
//! Invariant: held messages are identified from the log alone, so a script, the front end and a
//! recording all refer to the same message.

use std::rc::Rc;

use protocol::control::{Control, ControlReply, Delivery, OutboxAction};
use protocol::ids::{Name, NodeId};
use protocol::sorted::SortedMap;
use protocol::trace::{DeliveryMode, MessageId, TraceEvent, TraceKind, Verb};

use super::Runner;
use super::checks::{Check, LOG_POLL_MS, LOG_TIMEOUT_MS};
use crate::driver::Driver;
use crate::{Command, Expectation, FieldExpected, ObjectCommand, WAIT_FIELD_MAX_MS};

/// The log polling interval after a delivery. It is short because the message arrives soon.
const ARRIVAL_POLL_MS: u64 = 20;

/// A message held in its sender's outbox for manual delivery.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeldMessage {
    /// The message's number in that outbox.
    pub number: u64,
    /// The message's ID in the log.
    pub message: MessageId,
    /// The sender.
    pub from: NodeId,
    /// The recipient.
    pub to: NodeId,
    /// The message type: `prepare`.
    pub operation: Verb,
    /// A summary of the contents: `prepare -30`.
    pub summary: String,
}

/// Selects a held message by type, recipient and position among the matches (starting at 1).
type Selector<'a> = (&'a str, Option<&'a Name>, u64);

impl HeldMessage {
    fn matches(&self, from: &NodeId, (message, to, _): Selector<'_>) -> bool {
        self.from == *from
            && (message == "*" || self.operation.as_str() == message)
            && to.is_none_or(|name| self.to.name() == name.as_str())
    }
}

/// Returns the messages that are still held at the end of `log`, oldest first.
pub fn held_messages<'a>(log: impl IntoIterator<Item = &'a TraceEvent>) -> Vec<HeldMessage> {
    let mut messages: Vec<HeldMessage> = Vec::new();
    let mut contents: SortedMap<&MessageId, (&Verb, &str)> = SortedMap::new();
    for event in log {
        let from = &event.node;
        match (&event.kind, &event.request) {
            (TraceKind::MessageSent { operation, summary, .. }, Some(message)) => {
                contents.insert(message, (operation, summary));
            }
            (TraceKind::MessageHeld { to, number }, Some(message)) => {
                let Some((operation, summary)) = contents.get(message) else { continue };
                messages.push(HeldMessage {
                    number: *number,
                    message: message.clone(),
                    from: from.clone(),
                    to: to.clone(),
                    operation: (*operation).clone(),
                    summary: (*summary).to_owned(),
                });
            }
            (
                TraceKind::MessageReleased { number, .. }
                | TraceKind::MessageDropped { number, .. },
                _,
            ) => messages.retain(|held| (&held.from, held.number) != (from, *number)),
            _ => {}
        }
    }
    messages
}

/// Returns the command's outbox action and the message that it selects, if any.
pub fn target_of<'a>(
    messages: &'a [HeldMessage],
    command: &Command,
) -> Option<(OutboxAction, &'a HeldMessage)> {
    let Command::Object(from, ObjectCommand::Waiting { action, message, to, nth }) = command else {
        return None;
    };
    Some((*action, select(messages, from, (message, to.as_ref(), *nth))?))
}

fn select<'a>(
    messages: &'a [HeldMessage],
    from: &NodeId,
    selector: Selector<'_>,
) -> Option<&'a HeldMessage> {
    let nth = usize::try_from(selector.2.saturating_sub(1)).unwrap_or(usize::MAX);
    messages.iter().filter(|held| held.matches(from, selector)).nth(nth)
}

impl<D: Driver + 'static> Runner<D> {
    pub(super) async fn set_delivery(
        &mut self,
        mode: DeliveryMode,
    ) -> Result<ControlReply, String> {
        let driver = Rc::clone(&self.driver);
        let control = Control::Delivery(Delivery { mode });
        Ok(self.while_polling(driver.control(&NodeId::Lab, &control)).await?)
    }

    /// Applies `action` to a held message. A delivery waits until the message arrives or fails, so
    /// that the script's next line sees its effects.
    pub(super) async fn act_on_held(
        &mut self,
        from: &NodeId,
        action: OutboxAction,
        selector: Selector<'_>,
    ) -> Result<ControlReply, String> {
        if let Some(reply) = self.take_manual_action(from, action, selector)? {
            return Ok(reply);
        }
        let found = self.await_held(from, selector).await?;
        if self.is_manual {
            self.manual_actions.push((action, found.clone()));
        }
        let n_before = self.n_finished_attempts(&found.message);
        let driver = Rc::clone(&self.driver);
        let control = Control::Outbox { id: found.number, action };
        let reply = self.while_polling(driver.control(from, &control)).await?;
        if action == OutboxAction::Deliver {
            let deadline_ms = self.driver.now_ms() + LOG_TIMEOUT_MS;
            while self.n_finished_attempts(&found.message) == n_before
                && self.driver.now_ms() < deadline_ms
            {
                self.await_events(deadline_ms, ARRIVAL_POLL_MS).await;
                self.read_log().await?;
            }
        }
        Ok(reply)
    }

    /// If the user already applied this scripted action, returns its reply so that it is not
    /// repeated. Fails if the user's action conflicts with the script's.
    fn take_manual_action(
        &mut self,
        from: &NodeId,
        action: OutboxAction,
        selector: Selector<'_>,
    ) -> Result<Option<ControlReply>, String> {
        let is_match = |(_, held): &(OutboxAction, HeldMessage)| held.matches(from, selector);
        let found = self.manual_actions.iter().position(is_match).filter(|_| !self.is_manual);
        let Some(index) = found else { return Ok(None) };
        let (manual_action, held) = self.manual_actions.remove(index);
        let id = held.number;
        match (manual_action, action) {
            (OutboxAction::Deliver, OutboxAction::Deliver) => {
                Ok(Some(ControlReply::MessageReleased { id }))
            }
            (OutboxAction::Drop, OutboxAction::Drop) => {
                Ok(Some(ControlReply::MessageDropped { id }))
            }
            // Duplicating leaves the original message held.
            (OutboxAction::Duplicate, _) => Ok(None),
            _ => {
                let (summary, to) = (held.summary, held.to.name().to_owned());
                Err(format!(
                    "this step needs the message `{summary}` to {to}, which you already delivered or dropped"
                ))
            }
        }
    }

    /// Finds a held message, waiting briefly in case it has not been logged yet.
    pub(super) async fn await_held(
        &mut self,
        from: &NodeId,
        selector: Selector<'_>,
    ) -> Result<HeldMessage, String> {
        let deadline_ms = self.driver.now_ms() + LOG_TIMEOUT_MS;
        loop {
            self.read_log().await?;
            let messages = held_messages(self.log.iter());
            if let Some(found) = select(&messages, from, selector) {
                return Ok(found.clone());
            }
            if self.driver.now_ms() >= deadline_ms {
                let describe = |held: &HeldMessage| {
                    format!("{} of {} to {}", held.summary, held.from.name(), held.to.name())
                };
                let messages: Vec<_> = messages.iter().map(describe).collect();
                let messages =
                    if messages.is_empty() { "nothing".to_owned() } else { messages.join(", ") };
                return Err(format!("no such message is pending; pending messages: {messages}"));
            }
            self.await_events(deadline_ms, LOG_POLL_MS).await;
        }
    }

    /// Counts the message's finished delivery attempts, successful or failed.
    fn n_finished_attempts(&self, message: &MessageId) -> usize {
        let is_end = |event: &&TraceEvent| {
            event.request.as_ref() == Some(message)
                && matches!(
                    event.kind,
                    TraceKind::MessageDelivered { .. } | TraceKind::MessageFailed { .. }
                )
        };
        self.log.iter().filter(is_end).count()
    }

    /// Waits until a field of an object's record has a value. The check fails on timeout.
    pub(super) async fn wait_field(
        &mut self,
        (object, field, value): (&NodeId, &str, &FieldExpected),
    ) -> Result<Check, String> {
        let (field, value) = (field.to_owned(), value.clone());
        let expectation = Expectation::Field { object: object.clone(), field, value };
        self.skip_until(object, &expectation).await?;
        self.check_within(&expectation, WAIT_FIELD_MAX_MS).await
    }
}
