//! Formats a log as text, one event per line. Omits details that change between runs or edits:
//! absolute times, message IDs and line numbers.

use protocol::trace::TraceEvent;
use serde_json::Value;

/// Formats the log of one variant under a heading.
pub(crate) fn section(variant: &str, events: &[TraceEvent], start_ms: u64) -> String {
    let mut text = format!("== {variant}\n");
    for event in events {
        text += &format_event(event, start_ms);
        text.push('\n');
    }
    text.push('\n');
    text
}

fn format_event(event: &TraceEvent, start_ms: u64) -> String {
    let json = serde_json::to_value(event).expect("an event is JSON");
    let kind = json["kind"].as_str().unwrap_or("?");
    let mut text = format!(
        "{:>4} {:>5}ms {:<16} {kind:<18}",
        event.seq,
        event.at_ms.saturating_sub(start_ms),
        event.node.to_string(),
    );
    const COMMON_FIELDS: [&str; 9] =
        ["seq", "at_ms", "node", "lamport", "local_seq", "kind", "request", "decided_by", "record"];
    let fields = json.as_object().into_iter().flatten();
    for (name, value) in fields.filter(|(name, _)| !COMMON_FIELDS.contains(&name.as_str())) {
        text += &format!(" {name}={}", format_value(value, start_ms));
    }
    if let Some(request) = &event.request {
        let number = request.as_str().rsplit('.').next().unwrap_or("?");
        let client = request.as_str().split('.').next().unwrap_or("?");
        text += &format!(" ({client}.{number})");
    }
    if let Some(decided_by) = &event.decided_by {
        text += &format!(" by {}", decided_by.rule);
    }
    text.trim_end().to_owned()
}

/// Formats a field value. Timestamps are shown relative to `start_ms`.
fn format_value(value: &Value, start_ms: u64) -> String {
    match value {
        Value::String(text) if text.contains(' ') => format!("{text:?}"),
        Value::String(text) => text.clone(),
        Value::Number(number) => match number.as_u64().filter(|ms| *ms >= start_ms) {
            Some(ms) => format!("+{}ms", ms - start_ms),
            None => number.to_string(),
        },
        other => other.to_string(),
    }
}
