//! What happens to the messages that objects send each other.

use protocol::trace::{DeliveryMode, TraceKind};

use super::client::reason_words;
use crate::wording::{capital, message_name, named, span};

/// As a sentence; `place` is the object in the middle of one.
pub(super) fn sentence(place: &str, kind: &TraceKind) -> Option<String> {
    let here = capital(place);
    let text = match kind {
        TraceKind::MessageSent { to, summary, .. } => {
            let end = if summary.ends_with('?') { "" } else { "." };
            // It leaves once this is stored, and a crash can come in between.
            format!("{here} queues a message to {}: {summary}{end}", named(to))
        }
        TraceKind::MessageHeld { to, .. } => {
            format!("The message to {} is held for manual delivery.", named(to))
        }
        TraceKind::MessageDelayed { to, delay_ms } => {
            format!("The message to {} is delayed by {}.", named(to), span(*delay_ms))
        }
        TraceKind::MessageDropped { to, .. } => format!("The message to {} is dropped.", named(to)),
        TraceKind::MessageDuplicated { to, .. } => {
            format!("The message to {} is duplicated.", named(to))
        }
        TraceKind::MessageReleased { to, .. } => {
            format!("The message to {} is released.", named(to))
        }
        // The call broke off in the middle: what is lost may be the message, or the answer.
        TraceKind::MessageFailed { to, reason } if reason == "crashed" => {
            let to = named(to);
            format!(
                "{here} gets no response from {to}, which crashed. The message may have arrived."
            )
        }
        TraceKind::MessageFailed { to, reason } => {
            let reason = reason_words(reason);
            format!("{here} cannot deliver its message to {}, which {reason}.", named(to))
        }
        TraceKind::MessageDelivered { from, operation } => {
            let message = match operation.as_str() {
                "vote" => "a vote".to_owned(),
                // The event does not say whether this is an ACK or a NACK.
                "ack" => "a response".to_owned(),
                "state_request" => "a state request".to_owned(),
                other => message_name(other),
            };
            format!("{here} receives {message} from {}.", named(from))
        }
        TraceKind::DeliverySet { mode: DeliveryMode::Auto } => {
            format!("Messages from {place} are delivered automatically.")
        }
        TraceKind::DeliverySet { mode: DeliveryMode::Manual } => {
            format!("Messages from {place} are held for manual delivery.")
        }
        _ => return None,
    };
    Some(text)
}

/// In two or three words.
pub(super) fn caption(kind: &TraceKind) -> Option<String> {
    let text = match kind {
        TraceKind::MessageDropped { .. } => "dropped",
        TraceKind::MessageDuplicated { .. } => "duplicated",
        TraceKind::MessageFailed { reason, .. } if reason == "crashed" => "no reply",
        TraceKind::MessageFailed { .. } => "not delivered",
        _ => return None,
    };
    Some(text.to_owned())
}
