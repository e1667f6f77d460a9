//! Describes the delivery of messages between objects.

use protocol::trace::{DeliveryMode, TraceKind, Verb};

use super::client::failure_phrase;
use crate::playback::{Code, Names};
use crate::wording::{capitalize, message_name, span};

/// The event's sentence. `object` is the object's name in mid-sentence form.
pub(super) fn sentence(object: &str, kind: &TraceKind, names: &Names) -> Option<String> {
    let subject = capitalize(object);
    let text = match kind {
        TraceKind::MessageSent { to, operation, summary, .. } => {
            let end = if operation == Verb::StateRequest { "" } else { "." };
            // "Queues", not "sends": the object may crash between persisting and sending.
            format!("{subject} queues a message to {}: {summary}{end}", names.phrase(to))
        }
        TraceKind::MessageHeld { to, .. } => {
            format!("The message to {} is in flight.", names.phrase(to))
        }
        TraceKind::MessageDelayed { to, delay_ms } => {
            format!("The message to {} is delayed by {}.", names.phrase(to), span(*delay_ms))
        }
        TraceKind::MessageDropped { to, .. } => {
            format!("The message to {} is dropped.", names.phrase(to))
        }
        TraceKind::MessageDuplicated { to, .. } => {
            format!("The message to {} is duplicated.", names.phrase(to))
        }
        TraceKind::MessageReleased { to, .. } => {
            format!("The message to {} is released.", names.phrase(to))
        }
        // The receiver crashed during the call, so either the message or the response was lost.
        TraceKind::MessageFailed { to, .. } if Code::of(kind) == Code::Crashed => {
            let to = names.phrase(to);
            format!(
                "{subject} gets no response from {to}, which crashed. The message may have arrived."
            )
        }
        TraceKind::MessageFailed { to, reason } => {
            let reason = failure_phrase(reason);
            format!("{subject} cannot deliver its message to {}, which {reason}.", names.phrase(to))
        }
        TraceKind::MessageDelivered { from, operation } => {
            let message = match operation {
                Verb::Vote => "a vote".to_owned(),
                // The event does not say whether this is an ACK or a NACK.
                Verb::Ack => "a response".to_owned(),
                Verb::StateRequest => "a state request".to_owned(),
                other => message_name(other),
            };
            format!("{subject} receives {message} from {}.", names.phrase(from))
        }
        TraceKind::DeliverySet { mode: DeliveryMode::Auto } => {
            format!("Messages from {object} are delivered automatically.")
        }
        TraceKind::DeliverySet { mode: DeliveryMode::Manual } => {
            format!("Messages from {object} are held for manual delivery.")
        }
        _ => return None,
    };
    Some(text)
}
