//! Formats and validates request bodies, and builds `curl` commands.

use protocol::object::{Operation, Request};
use serde::de::{DeserializeSeed as _, IgnoredAny};
use serde_json::Value;

/// The server's limit on a request body.
const BODY_BYTES_MAX: usize = 64 * 1024;

/// Indents JSON without reordering its fields, as `serde_json::Value` would. Other text, such as a
/// proxy's error page, is returned unchanged.
pub fn indent(json: &str) -> String {
    if serde_json::from_str::<IgnoredAny>(json).is_err() {
        return json.to_owned();
    }
    let mut text = String::new();
    let (mut depth, mut in_string, mut is_escaped) = (0, false, false);
    for c in json.chars() {
        if in_string {
            in_string = is_escaped || c != '"';
            is_escaped = !is_escaped && c == '\\';
        } else if c.is_whitespace() {
            continue;
        } else {
            let (has_opened, closes) = (text.ends_with(['{', '[']), matches!(c, '}' | ']'));
            depth = depth + usize::from(has_opened) - usize::from(closes);
            if has_opened != closes || text.ends_with(',') {
                text.push('\n');
                text.push_str(&"  ".repeat(depth));
            } else if text.ends_with(':') {
                text.push(' ');
            }
            in_string = c == '"';
        }
        text.push(c);
    }
    text
}

/// Parses a body with the same types and checks as the server.
pub fn parse(operation: Operation, text: &str) -> Result<Request, String> {
    if text.len() > BODY_BYTES_MAX {
        return Err(format!("The body has {} bytes: use at most {BODY_BYTES_MAX}.", text.len()));
    }
    let json: Value =
        serde_json::from_str(text).map_err(|error| format!("Invalid JSON: {error}."))?;
    let Value::Object(fields) = json else {
        return Err(
            "The body must be a JSON object: put its fields between `{` and `}`.".to_owned()
        );
    };
    let read = |fields| {
        operation
            .deserialize(protocol::json::Reader(&Value::Object(fields)))
            .map_err(|e| e.to_string())
    };
    let request = read(fields.clone()).map_err(|error| {
        // serde does not name the field with an invalid value, so try each field alone.
        let is_cause = |(name, value): &(&String, &Value)| {
            let alone = std::iter::once(((*name).clone(), (*value).clone()));
            !error.contains(" field `") && read(alone.collect()).err().as_ref() == Some(&error)
        };
        let subject = fields.iter().find(is_cause).map(|(name, _)| format!("`{name}`"));
        format!(
            "Invalid {}: {}.",
            subject.as_deref().unwrap_or("body"),
            error.trim_end_matches('.')
        )
    })?;
    request.problem().map_or(Ok(request), |problem| Err(format!("Invalid body: {problem}.")))
}

/// A POSIX shell command that sends the request again. It omits the `fencepost-trace` header, so
/// the lab logs a new call, from the client `curl`.
pub fn curl(url: &str, body: &str) -> String {
    let quote = |text: &str| format!("'{}'", text.replace('\'', r"'\''"));
    let headers = "-H 'content-type: application/json' -H 'fencepost-from: curl'";
    format!("curl -sS {} \\\n  {headers} \\\n  --data-raw {}", quote(url), quote(body))
}
