//! Describes clients' actions, and network faults in their requests.

use protocol::trace::{JobTurn, Marker, TraceKind};

use crate::playback::{Code, Names};
use crate::wording::{literal, span};

/// The sentence for an event of the client `name`.
pub(super) fn sentence(name: &str, kind: &TraceKind, names: &Names) -> Option<String> {
    let text = match kind {
        TraceKind::RequestSent { to, summary, .. } => {
            format!("Client {name} sends a request to {}: {}.", names.phrase(to), literal(summary))
        }
        TraceKind::RequestDropped { to } => {
            format!("Client {name}'s request to {} is dropped.", names.phrase(to))
        }
        TraceKind::RequestDelayed { to, delay_ms } => {
            format!(
                "Client {name}'s request to {} is delayed by {}.",
                names.phrase(to),
                span(*delay_ms)
            )
        }
        TraceKind::RequestDuplicated { to } => {
            format!("The network duplicates client {name}'s request to {}.", names.phrase(to))
        }
        TraceKind::RequestHeld { to, is_duplicate: false, .. } => format!(
            "Client {name}'s request to {} times out, but it is still in flight.",
            names.phrase(to)
        ),
        TraceKind::RequestHeld { to, .. } => format!(
            "The network duplicates client {name}'s request to {}, and holds the duplicate.",
            names.phrase(to)
        ),
        TraceKind::RequestReleased { to } => format!(
            "The network delivers client {name}'s held request to {}, although the client no \
             longer waits for it.",
            names.phrase(to)
        ),
        TraceKind::ReplyReceived { from, summary, .. } => {
            format!(
                "Client {name} gets a response from {}: {}.",
                names.phrase(from),
                literal(summary)
            )
        }
        TraceKind::ReplyDropped { from } => {
            format!(
                "The response from {} is dropped, so client {name} does not know the outcome.",
                names.phrase(from)
            )
        }
        TraceKind::ReplyFailed { from, reason } => {
            format!(
                "Client {name} gets no response from {}, which {}.",
                names.phrase(from),
                failure_phrase(reason)
            )
        }
        TraceKind::JobMoved { turn, condition, .. } => match (turn, condition) {
            (JobTurn::Begins, _) => format!("Client {name} begins a job."),
            (JobTurn::Continues, _) => format!("Client {name} has run a line of its job."),
            (JobTurn::Stops, Some(condition)) => {
                format!("Client {name} stops its job, because `{}` is true.", literal(condition))
            }
            (JobTurn::Stops, None) => format!("Client {name} gives up after the failure."),
            (JobTurn::Retries, Some(condition)) => {
                format!(
                    "Client {name} starts its job over, because `{}` is true.",
                    literal(condition)
                )
            }
            (JobTurn::Retries, None) => format!("Client {name} starts its job over."),
            (JobTurn::Crashes, _) => {
                format!("Client {name} crashes, and releases nothing that it holds.")
            }
        },
        TraceKind::ClientPaused => {
            format!("Client {name} pauses, as in a long garbage collection.")
        }
        // On held time, a pause without a skip has no length.
        TraceKind::ClientResumed { paused_ms: 0 } => format!("Client {name} resumes."),
        TraceKind::ClientResumed { paused_ms } => {
            format!(
                "Client {name} resumes after {}, unaware that time has passed.",
                span(*paused_ms)
            )
        }
        TraceKind::BeliefGained { lease, token, .. } => {
            format!(
                "Client {name} now believes it holds {}{}.",
                names.lease(lease),
                names.with_token(*token)
            )
        }
        TraceKind::BeliefLost { lease, token, reason } => {
            let cause = match Code::of(kind) {
                Code::Released => "it released the lease",
                Code::Lost => "it learned that the lease was lost",
                Code::Deadline => "its own deadline has passed",
                _ => reason.as_str(),
            };
            format!(
                "Client {name} no longer believes it holds {}{}: {cause}.",
                names.lease(lease),
                names.token_aside(*token)
            )
        }
        TraceKind::MajorityGained { n_servers: 1, .. } => {
            format!("Client {name} now believes it holds the lock.")
        }
        TraceKind::MajorityMissed { n_locked: 0, n_servers: 1, .. } => {
            format!("Client {name} doesn't get the lock.")
        }
        TraceKind::MajorityMissed { n_servers: 1, .. } => {
            format!("Client {name} got the lock, but its TTL expired before the response arrived.")
        }
        TraceKind::MajorityGained { value, n_locked, n_servers, .. } => format!(
            "Client {name} now believes it holds the lock: {n_locked} of {n_servers} \
             servers granted it to `{value}`."
        ),
        TraceKind::MajorityMissed { n_locked, n_servers, .. } if n_locked * 2 > *n_servers => {
            format!(
                "Client {name} got {n_locked} of {n_servers} locks, but their TTL expired before the \
             last response arrived, so it does not hold the lock."
            )
        }
        TraceKind::MajorityMissed { n_locked, n_servers, .. } => {
            format!("Client {name} gets {n_locked} of {n_servers} locks, short of a majority.")
        }
        TraceKind::ClientRefrained { summary } => {
            format!(
                "Client {name} skips a request because its own deadline has passed: {}.",
                literal(summary)
            )
        }
        TraceKind::Noted(note) => match &note.marker {
            Marker::Follows { leader, lease } => {
                format!("Client {name} sees that {} leads `{lease}`.", literal(leader))
            }
            Marker::NoRoute(gateway) => {
                format!("Client {name}'s request fails, because `{gateway}` has no route.")
            }
            _ => format!("Client {name}: {}.", literal(&note.text)),
        },
        _ => return None,
    };
    Some(text)
}

/// Why an object did not respond, as a predicate: `is down`.
pub(super) fn failure_phrase(reason: &Code) -> String {
    match reason {
        Code::Down | Code::Unreachable => format!("is {reason}"),
        Code::Crashed => "crashed while handling the request".to_owned(),
        _ => format!("could not be called ({reason})"),
    }
}
