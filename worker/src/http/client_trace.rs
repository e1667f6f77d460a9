//! Validates trace data from clients: the `fencepost-trace` header and reported events.
//!
//! Invariant: a client cannot forge an object's event. Its events must be at a client node, be of a
//! client kind, carry no record, and use safe integers. At the lab's node it may only add notes
//! (`noted`).

use protocol::api::EventReport;
use protocol::host::Envelope;
use protocol::ids::{Label, MAX_SAFE_INTEGER, NodeId};
use protocol::object::{Operation, Request};
use protocol::trace::{NOTE_LENGTH_MAX, Note, TraceEvent, TraceKind, VALUE_NAMES_MAX};

use crate::http::body;
use crate::http::request::ApiRequest;
use crate::problem::Problem;

/// The largest Lamport time accepted from a client. It is half the safe integer range, so later
/// increments stay in range.
const LAMPORT_MAX: u64 = MAX_SAFE_INTEGER / 2;

/// Parses a request for an operation, and the headers that say who sent it.
pub(crate) fn parse_operation(
    operation: Operation,
    incoming: &ApiRequest,
) -> Result<(Request, Envelope), Problem> {
    let request = body::parse_request(operation, incoming.json()?)?;
    let envelope = parse_envelope(incoming.trace.as_deref(), incoming.from.as_deref(), &request)?;
    Ok((request, envelope))
}

/// Builds a request's envelope. Without a trace header, the sender is taken from `fencepost-from`,
/// or else from the holder in the request.
pub(crate) fn parse_envelope(
    trace: Option<&str>,
    from: Option<&str>,
    request: &Request,
) -> Result<Envelope, Problem> {
    let Some(header) = trace else {
        let named = from.map(Label::try_from).transpose();
        let named =
            named.map_err(|bad| Problem::Malformed(format!("The header fencepost-from: {bad}")))?;
        let holder = match request {
            Request::Acquire(acquire) => Some(acquire.holder.clone()),
            Request::Renew(renew) => Some(renew.holder.clone()),
            Request::Leave(leave) => leave.holder.clone(),
            Request::PutLease(put) => {
                put.spec.holder_identity.as_deref().and_then(Label::short_for)
            }
            _ => None,
        };
        return Ok(Envelope { from: named.or(holder), ..Envelope::default() });
    };
    let mut envelope: Envelope = body::parse_at("The header fencepost-trace", header)?;
    check_max("lamport", envelope.lamport, LAMPORT_MAX)
        .and_then(|()| check_events(&mut envelope.events))
        .map_err(|what| Problem::Malformed(format!("The header fencepost-trace: {what}")))?;
    Ok(envelope)
}

/// Parses and validates a batch of client events.
pub(crate) fn parse_events(body: &str) -> Result<Vec<TraceEvent>, Problem> {
    let mut report: EventReport = body::parse(body)?;
    check_events(&mut report.events).map_err(Problem::Malformed)?;
    Ok(report.events)
}

fn check_max(field: &str, value: u64, max: u64) -> Result<(), String> {
    if value > max {
        return Err(format!("`{field}` is {value}: use a whole number from 0 to {max}."));
    }
    Ok(())
}

fn check_events(events: &mut [TraceEvent]) -> Result<(), String> {
    for (index, event) in events.iter_mut().enumerate() {
        event.seq = 0;
        check_event(event).map_err(|what| format!("`events[{index}]`: {what}"))?;
    }
    Ok(())
}

fn check_event(event: &TraceEvent) -> Result<(), String> {
    let is_note = matches!(event.kind, TraceKind::Noted { .. });
    let is_script_event = matches!(
        event.kind,
        TraceKind::RuleStated { .. } | TraceKind::ValuesNamed { .. } | TraceKind::RunEnded
    );
    match event.node {
        NodeId::Client(_) if is_note || is_client_event(&event.kind) => {}
        NodeId::Lab if is_note || is_script_event => {}
        _ => {
            return Err(format!(
                "a client cannot report this kind of event at node `{}`: report client events at \
                 `client/NAME`, or `noted` at `lab`. Objects report their own events.",
                event.node
            ));
        }
    }
    check_max("lamport", event.lamport, LAMPORT_MAX)?;
    check_max("local_seq", event.local_seq, MAX_SAFE_INTEGER)?;
    check_max("at_ms", event.at_ms, MAX_SAFE_INTEGER)?;
    if event.record.is_some() || event.changes.is_some() {
        return Err("a client event cannot have `record` or `changes`: remove it.".to_owned());
    }
    match &event.kind {
        TraceKind::RuleStated { rule } => rule.problem().map_or(Ok(()), Err),
        TraceKind::ValuesNamed { names, .. } if names.len() > VALUE_NAMES_MAX => {
            Err(format!("`names` has {} items: use at most {VALUE_NAMES_MAX}.", names.len()))
        }
        TraceKind::Noted(Note { text, .. }) if text.chars().count() > NOTE_LENGTH_MAX => {
            let length = text.chars().count();
            Err(format!("`text` has {length} characters: use at most {NOTE_LENGTH_MAX}."))
        }
        _ => Ok(()),
    }
}

fn is_client_event(kind: &TraceKind) -> bool {
    matches!(
        kind,
        TraceKind::RequestSent { .. }
            | TraceKind::RequestDropped { .. }
            | TraceKind::RequestDelayed { .. }
            | TraceKind::RequestDuplicated { .. }
            | TraceKind::RequestHeld { .. }
            | TraceKind::RequestReleased { .. }
            | TraceKind::ReplyReceived { .. }
            | TraceKind::ReplyDropped { .. }
            | TraceKind::ReplyFailed { .. }
            | TraceKind::JobMoved { .. }
            | TraceKind::ClientPaused
            | TraceKind::ClientResumed { .. }
            | TraceKind::BeliefGained { .. }
            | TraceKind::BeliefLost { .. }
            | TraceKind::MajorityGained { .. }
            | TraceKind::MajorityMissed { .. }
            | TraceKind::ClockSet { .. }
            | TraceKind::ClientRefrained { .. }
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(node: &str, kind: &str, more: &str) -> String {
        format!(
            r#"{{"events":[{{"at_ms":1,"node":"{node}","lamport":1,"local_seq":1,"kind":"{kind}"{more}}}]}}"#
        )
    }

    #[test]
    fn clients_cannot_forge_object_events() {
        assert!(parse_events(&event("client/A", "client_paused", "")).is_ok());
        assert!(parse_events(&event("lab", "noted", r#","text":"step: 1""#)).is_ok());
        for (node, kind, more) in [
            ("lease/orders", "client_paused", ""),
            ("client/A", "lab_created", ""),
            ("lab", "lab_created", ""),
            ("client/A", "client_paused", r#","changes":{}"#),
            ("client/A", "restarted", r#","incarnation":2"#),
            (
                "client/A",
                "client_paused",
                r#","record":{"lease":{"holder":null,"token":9,"expires_at_ms":0,"max_seen_ms":0,"counter":0,"waiters":[],"replies":[]}}"#,
            ),
        ] {
            assert!(parse_events(&event(node, kind, more)).is_err(), "{node} {kind} {more}");
        }
    }

    #[test]
    fn a_script_can_name_a_bounded_number_of_values() {
        let named = |n: usize| {
            let fields = format!(r#","key":"status","names":{:?}"#, vec!["paid"; n]);
            parse_events(&event("lab", "values_named", &fields))
        };
        assert!(named(VALUE_NAMES_MAX).is_ok());
        assert!(named(VALUE_NAMES_MAX + 1).is_err());
    }

    #[test]
    fn a_number_out_of_range_is_named_with_its_own_limit() {
        for (field, max) in
            [("lamport", LAMPORT_MAX), ("local_seq", MAX_SAFE_INTEGER), ("at_ms", MAX_SAFE_INTEGER)]
        {
            let value = max + 1;
            let body = event("client/A", "client_paused", "")
                .replace(&format!(r#""{field}":1"#), &format!(r#""{field}":{value}"#));
            let detail =
                format!("`events[0]`: `{field}` is {value}: use a whole number from 0 to {max}.");
            assert_eq!(parse_events(&body).unwrap_err(), Problem::Malformed(detail));
        }
    }

    #[test]
    fn a_malformed_or_out_of_range_trace_header_is_rejected() {
        let header = format!(r#"{{"lamport":{}}}"#, u64::MAX);
        let request = body::parse_request(Operation::Read, r#"{"key":"a"}"#).unwrap();
        assert!(parse_envelope(Some(&header), None, &request).is_err());
        assert!(parse_envelope(Some(r#"{"lamport":7}"#), None, &request).is_ok());
        assert!(parse_envelope(Some("{"), None, &request).is_err());
    }

    #[test]
    fn without_a_header_the_holder_is_the_sender() {
        let request = body::parse_request(Operation::Acquire, r#"{"holder":"A","ttl_ms":1000}"#);
        let request = request.unwrap();
        let from =
            |header| parse_envelope(None, header, &request).map(|envelope| envelope.from.unwrap());
        assert_eq!(from(None).unwrap().as_str(), "A");
        assert_eq!(from(Some("host-2")).unwrap().as_str(), "host-2");
        assert!(from(Some("two words")).is_err());
    }
}
