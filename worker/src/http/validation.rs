//! Turns a serde error into a validation message: the field, its value and what to use instead.
//!
//! serde's messages describe Rust types ("invalid type: string, expected struct Run"), so this
//! module parses and rewrites them. The value comes from the request. The expectation comes from
//! the type. If that is a Rust type name, the body is parsed again with a probe value in that
//! position, which makes serde list the valid fields or variants.

use std::slice;

use serde::de::DeserializeSeed;
use serde_json::Value as Json;
use serde_json::error::Category;
use serde_path_to_error::Segment;

/// The most alternatives that a message lists. There are many more event kinds than this.
const ALTERNATIVES_MAX: usize = 12;
/// The most fields that are probed to find the invalid one. An event has fewer.
const FIELDS_MAX: usize = 20;
/// The longest quoted value, in characters.
const QUOTE_LENGTH_MAX: usize = 40;

/// A serde error message and the path at which it occurred.
pub(crate) struct FieldError {
    path: Vec<Segment>,
    text: String,
}

/// Deserializes a body as its target type, and returns the error if there is one.
pub(crate) type Validator<'a> = dyn Fn(&Json) -> Option<FieldError> + 'a;

/// The deserialization target: a type, or an operation that selects one.
pub(crate) trait Seed<T>: for<'de> DeserializeSeed<'de, Value = T> + Copy {}

impl<T, S: for<'de> DeserializeSeed<'de, Value = T> + Copy> Seed<T> for S {}

/// Explains why `text` was rejected. `subject` names the input, and `error` is serde's message.
pub(crate) fn explain(subject: &str, text: &str, validate: &Validator<'_>, error: &str) -> String {
    match serde_json::from_str(text) {
        Ok(body) => Diagnosis { subject, body, validate }.explain(error),
        Err(error) => syntax_error(subject, text, &error),
    }
}

/// Deserializes any type, tracking the path of the error.
pub(crate) fn validate<T>(body: &Json, seed: impl Seed<T>) -> Option<FieldError> {
    let mut track = serde_path_to_error::Track::new();
    let error = seed.deserialize(serde_path_to_error::Deserializer::new(body, &mut track)).err()?;
    let mut path: Vec<Segment> = track.path().iter().cloned().collect();
    let mut text = error.to_string();
    // A cross-field check puts the invalid field's name at the start of its message.
    while let Some((field, rest)) = split_field_name(&text) {
        path.push(Segment::Map { key: field.to_owned() });
        text = rest.to_owned();
    }
    Some(FieldError { path, text })
}

/// Splits a message into its leading field name and the rest.
fn split_field_name(text: &str) -> Option<(&str, &str)> {
    let (field, rest) = text.strip_prefix('`')?.split_once('`')?;
    Some((field, rest.strip_prefix(": ")?))
}

/// Like [`validate`], but rejects an array, which serde would match to a struct by position.
pub(crate) fn validate_object<T>(body: &Json, seed: impl Seed<T>) -> Option<FieldError> {
    if body.is_array() {
        let text = "invalid type: sequence, expected a map".to_owned();
        return Some(FieldError { path: Vec::new(), text });
    }
    validate(body, seed)
}

struct Diagnosis<'a> {
    subject: &'a str,
    body: Json,
    validate: &'a Validator<'a>,
}

impl Diagnosis<'_> {
    fn explain(mut self, error: &str) -> String {
        let Some(FieldError { mut path, text }) = (self.validate)(&self.body) else {
            // The parsed value is valid, so the original text must have had a duplicate field.
            let field = error.split('`').nth(1).unwrap_or("a field");
            return format!("`{field}` appears twice: remove the duplicate");
        };
        if let Some(field) = quoted_after(&text, "missing field ") {
            path.push(Segment::Map { key: field.to_owned() });
            // Probe with `true`, which every required field rejects unless it is a boolean.
            let wanted = self.probe_expectation(&path, Json::Bool(true));
            let wanted = wanted.unwrap_or_else(|| "true or false".to_owned());
            return format!("{} is missing: use {wanted}", self.name(&path));
        }
        if text.starts_with("unknown field ") {
            return format!("{} is not a known field: use {}", self.name(&path), one_of(&text));
        }
        path.extend(self.find_invalid_field(&path, &text));
        let found = self.at(&path).map_or_else(String::new, describe_value);
        match self.expectation(&path, &text) {
            Some(wanted) => format!("{} is {found}: use {wanted}", self.name(&path)),
            None => format!("{}: {text}", self.name(&path)),
        }
    }

    /// Finds the invalid field when serde's path names only the enclosing object.
    ///
    /// serde parses an event in two passes, the common fields and then the kind's fields, and loses
    /// the path in the second. It stops at the first error, so the invalid field is the last one
    /// whose replacement changes that error.
    fn find_invalid_field(&mut self, path: &[Segment], text: &str) -> Option<Segment> {
        let Json::Object(fields) = self.at(path)? else { return None };
        let mut fields: Vec<_> =
            fields.keys().rev().map(|key| Segment::Map { key: key.clone() }).collect();
        // Probe `kind` last, because it determines the types of the other fields.
        fields.sort_by_key(|field| field.to_string() == "kind");
        let original = (self.name(path), text.to_owned());
        fields.into_iter().take(FIELDS_MAX).find(|field| {
            let place = [path, slice::from_ref(field)].concat();
            let found = self.at(&place).cloned().unwrap_or_default();
            self.put(&place, if found.is_null() { Json::Bool(true) } else { Json::Null });
            let other = (self.validate)(&self.body);
            self.put(&place, found);
            other.is_none_or(|other| {
                let name = self.name(&other.path);
                name != self.name(&place) && (name, other.text) != original
            })
        })
    }

    /// Describes the valid values at `path`. Returns `None` if the message already does.
    fn expectation(&mut self, path: &[Segment], text: &str) -> Option<String> {
        if text.starts_with("unknown variant ") {
            return Some(one_of(text));
        }
        let is_about_type = text.starts_with("invalid ");
        let (_, expected) = text.split_once(", expected ").filter(|_| is_about_type)?;
        Some(match expected {
            "a boolean" => "true or false".to_owned(),
            "u64" | "u32" => "a whole number from 0, without quotes or a decimal point".to_owned(),
            "i64" => "a whole number, without quotes or a decimal point".to_owned(),
            "string or map" | "map with a single key" | "variant identifier" => {
                let wanted = self.probe_expectation(path, Json::String(String::new()));
                wanted.unwrap_or_else(|| "a string".to_owned())
            }
            // A name type has further constraints, which an empty string reveals.
            "a string" => match self.probe_expectation(path, Json::String(String::new())) {
                Some(rules) => format!("a string ({rules})"),
                None => "a string".to_owned(),
            },
            "a sequence" => match self.probe_expectation(path, Json::Array(vec![true.into()])) {
                Some(item) => format!("an array in which each item is {item}"),
                None => "an array".to_owned(),
            },
            _ if expected == "a map" || expected.starts_with("struct ") => self.fields(path),
            _ => expected.to_owned(),
        })
    }

    fn fields(&mut self, path: &[Segment]) -> String {
        let unknown = Json::Object([(String::new(), Json::Null)].into_iter().collect());
        self.put(path, unknown);
        match (self.validate)(&self.body) {
            Some(FieldError { text, .. }) if text.starts_with("unknown field ") => {
                match alternatives(&text).as_slice() {
                    [] => "{}".to_owned(),
                    fields => format!("an object with {}", fields.join(", ")),
                }
            }
            _ => "an object".to_owned(),
        }
    }

    /// Puts `probe` at `path`, and derives the valid values from the resulting error.
    fn probe_expectation(&mut self, path: &[Segment], probe: Json) -> Option<String> {
        self.put(path, probe);
        let FieldError { path: place, text } = (self.validate)(&self.body)?;
        // For an event, serde's path may stop short of the field.
        let place = if place.len() < path.len() { path } else { &place };
        let hint = text.rsplit_once(": use ").map_or(text.as_str(), |(_, wanted)| wanted);
        self.expectation(place, &text).or_else(|| Some(hint.to_owned()))
    }

    fn put(&mut self, path: &[Segment], value: Json) {
        let mut place = &mut self.body;
        for segment in path {
            let next = match (segment, place) {
                (Segment::Map { key }, Json::Object(fields)) => {
                    Some(fields.entry(key.clone()).or_insert(Json::Null))
                }
                (Segment::Seq { index }, Json::Array(items)) => items.get_mut(*index),
                _ => None,
            };
            let Some(next) = next else { return };
            place = next;
        }
        *place = value;
    }

    fn at(&self, path: &[Segment]) -> Option<&Json> {
        path.iter().try_fold(&self.body, |place, segment| match segment {
            Segment::Map { key } => place.get(key),
            Segment::Seq { index } => place.get(*index),
            Segment::Enum { .. } | Segment::Unknown => None,
        })
    }

    /// Formats a path, for example `legs[0].delta`.
    fn name(&self, path: &[Segment]) -> String {
        let mut name = String::new();
        for segment in path {
            match segment {
                Segment::Seq { index } => name += &format!("[{index}]"),
                _ if name.is_empty() => name += &segment.to_string(),
                _ => name += &format!(".{segment}"),
            }
        }
        if name.is_empty() { self.subject.to_owned() } else { format!("`{name}`") }
    }
}

/// The first name in backticks after `prefix`.
fn quoted_after<'a>(text: &'a str, prefix: &str) -> Option<&'a str> {
    text.strip_prefix(prefix)?.split('`').nth(1)
}

/// The alternatives that serde lists, truncated if there are many.
fn alternatives(text: &str) -> Vec<String> {
    let (_, list) = text.split_once(", expected ").unwrap_or_default();
    let words = list.split('`').skip(1).step_by(2);
    let mut shown: Vec<_> =
        words.take(ALTERNATIVES_MAX + 1).map(|word| format!("`{word}`")).collect();
    if let Some(last) = shown.get_mut(ALTERNATIVES_MAX) {
        *last = "another from /api/openapi.json".to_owned();
    }
    shown
}

/// Joins serde's alternatives as "a, b or c".
fn one_of(text: &str) -> String {
    match alternatives(text).as_slice() {
        [] => "no fields".to_owned(),
        [word] => word.clone(),
        [most @ .., last] => format!("{} or {last}", most.join(", ")),
    }
}

fn describe_value(found: &Json) -> String {
    match found {
        Json::Array(_) => "an array".to_owned(),
        Json::Object(_) => "an object".to_owned(),
        Json::String(text) if text.chars().count() > QUOTE_LENGTH_MAX => {
            let start: String = text.chars().take(QUOTE_LENGTH_MAX).collect();
            format!("{:?}", start + "…")
        }
        Json::Null | Json::Bool(_) | Json::Number(_) | Json::String(_) => found.to_string(),
    }
}

fn syntax_error(subject: &str, text: &str, error: &serde_json::Error) -> String {
    let (line, column) = (error.line(), error.column());
    let message = error.to_string();
    let what = if error.classify() == Category::Eof {
        "the input ends too early"
    } else if message.starts_with("number out of range") {
        "number out of range"
    } else if message.starts_with("recursion limit") {
        "nesting too deep"
    } else if message.starts_with("trailing characters") {
        "trailing characters"
    } else {
        "syntax error"
    };
    let start = text.lines().nth(line.saturating_sub(1)).and_then(|line| line.get(..column));
    let near: Vec<char> = start.unwrap_or("").chars().rev().take(QUOTE_LENGTH_MAX / 2).collect();
    let near: String = near.into_iter().rev().collect();
    format!("{subject} is not valid JSON: {what} at line {line}, column {column}, near `{near}`")
}

#[cfg(test)]
mod tests {
    use protocol::control::{Crash, Fault};
    use protocol::lease::Acquire;
    use protocol::rules::RulesUpdate;
    use protocol::shard::{Apply, Open};
    use protocol::trace::TraceEvent;
    use protocol::transaction::coordinator::{Recover, ResolveLeg, Run};

    use serde::de::DeserializeOwned;

    use crate::http::body::{parse, parse_list};
    use crate::problem::Problem;

    /// Asserts the error message for each body.
    fn check<T: DeserializeOwned>(cases: &[(&str, &str)]) {
        for (body, expected) in cases {
            let Err(Problem::Malformed(detail)) = parse::<T>(body) else { panic!("{body}") };
            assert_eq!(detail, *expected, "{body}");
        }
    }

    #[test]
    fn a_wrong_value_is_named_with_what_to_use() {
        check::<Acquire>(&[
            (
                r#"{"holder":"A","ttl_ms":"1000"}"#,
                r#"`ttl_ms` is "1000": use a whole number from 100 to 3600000"#,
            ),
            (
                r#"{"holder":"A","ttl_ms":1000.5}"#,
                "`ttl_ms` is 1000.5: use a whole number from 100 to 3600000",
            ),
            (
                r#"{"holder":"A","ttl_ms":null}"#,
                "`ttl_ms` is null: use a whole number from 100 to 3600000",
            ),
            (
                r#"{"holder":7,"ttl_ms":1000}"#,
                "`holder` is 7: use a string (1 to 64 of A-Z a-z 0-9 - _ . :)",
            ),
            (
                r#"{"holder":"a b","ttl_ms":1000}"#,
                r#"`holder`: "a b" is not a name: use 1 to 64 of A-Z a-z 0-9 - _ . :"#,
            ),
        ]);
        check::<Crash>(&[(r#"{"at":"now","stay_down":1}"#, "`stay_down` is 1: use true or false")]);
        check::<Open>(&[(r#"{"map_epoch":1,"state":7}"#, "`state` is 7: use an object")]);
        check::<RulesUpdate>(&[(
            r#"{"set":{"fifo_queue":1}}"#,
            "`set.fifo_queue` is 1: use true, false or a word in quotes",
        )]);
    }

    #[test]
    fn a_nested_field_is_named_by_its_path() {
        let range = "use a whole number from -9007199254740991 to 9007199254740991";
        check::<Run>(&[
            (
                r#"{"legs":[{"account":"a","delta":"-30"}]}"#,
                &format!(r#"`legs[0].delta` is "-30": {range}"#),
            ),
            (r#"{"legs":["a"]}"#, r#"`legs[0]` is "a": use an object with `account`, `delta`"#),
            (
                r#"{"legs":7}"#,
                "`legs` is 7: use an array in which each item is an object with `account`, `delta`",
            ),
            (r#"{"legs":[]}"#, "`legs`: there are 0 legs: use 1 to 16"),
        ]);
        check::<Apply>(&[
            (
                r#"{"op":{"type":"add","key":"a","amount":0.5}}"#,
                &format!("`op.amount` is 0.5: {range}"),
            ),
            (r#"{"op":{"type":"add","key":"a"}}"#, &format!("`op.amount` is missing: {range}")),
            (
                r#"{"op":{"type":"put","key":"a","value":1,"amount":1}}"#,
                "`op.amount`: not valid in `put`: use `value`",
            ),
            (r#"{"op":null}"#, "`op` is null: use an object with `type`, `key`, `value`, `amount`"),
        ]);
    }

    #[test]
    fn a_string_error_states_the_field_constraints() {
        let rules = "use a string (give a reason of 1 to 200 characters)";
        check::<ResolveLeg>(&[
            (r#"{"account":"a","decision":"abort"}"#, &format!("`reason` is missing: {rules}")),
            (
                r#"{"account":"a","decision":"abort","reason":7}"#,
                &format!("`reason` is 7: {rules}"),
            ),
            (
                r#"{"account":"a","decision":"abort","reason":" "}"#,
                "`reason`: give a reason of 1 to 200 characters",
            ),
        ]);
    }

    #[test]
    fn variants_are_listed() {
        check::<Apply>(&[
            (r#"{"op":{"type":"remove"}}"#, r#"`op.type` is "remove": use `put` or `add`"#),
            (r#"{"op":{"type":7}}"#, "`op.type` is 7: use `put` or `add`"),
            (r#"{"op":{"type":{}}}"#, "`op.type` is an object: use `put` or `add`"),
            (r#"{"op":{}}"#, "`op.type` is missing: use `put` or `add`"),
        ]);
    }

    /// serde reports no path for fields that depend on the event's kind.
    #[test]
    fn a_wrong_event_is_explained_like_any_body() {
        let event =
            |change: &str| format!(r#"{{"at_ms":1,"node":"client/A","lamport":1,{change}}}"#);
        let kinds = "use `request_sent`,";
        for (body, expected) in [
            (
                event(r#""local_seq":1,"kind":"nonsense""#),
                format!(r#"`kind` is "nonsense": {kinds}"#),
            ),
            (
                event(r#""local_seq":-1,"kind":"client_paused""#),
                "`local_seq` is -1: use a whole".into(),
            ),
            (
                event(r#""kind":"client_paused""#),
                "`local_seq` is missing: use a whole number".into(),
            ),
            (event(r#""local_seq":1"#), format!("`kind` is missing: {kinds}")),
            (event(r#""local_seq":1,"kind":true"#), format!("`kind` is true: {kinds}")),
            (
                event(r#""local_seq":1,"kind":"request_dropped""#),
                "`to` is missing: use a string (lab, client/NAME, lease/NAME,".into(),
            ),
            (
                event(r#""local_seq":1,"kind":"request_dropped","to":7"#),
                "`to` is 7: use a string (lab, client/NAME, lease/NAME,".into(),
            ),
            (
                event(r#""local_seq":1,"kind":"request_dropped","to":null,"seq":null"#),
                "`to` is null: use a string (lab, client/NAME, lease/NAME,".into(),
            ),
            (
                event(r#""local_seq":1,"kind":"request_dropped","to":"lease""#),
                r#"`to`: "lease" is not a name: use lab, client/NAME,"#.into(),
            ),
            (
                event(r#""local_seq":1,"kind":"request_delayed","to":"lab","delay_ms":-1"#),
                "`delay_ms` is -1: use a whole number from 0".into(),
            ),
            ("[]".to_owned(), "The body is an array: use an object".into()),
        ] {
            let Err(Problem::Malformed(detail)) = parse::<TraceEvent>(&body) else {
                panic!("{body}")
            };
            assert!(detail.starts_with(&expected), "{body}: {detail}");
        }
        let good = event(r#""local_seq":1,"kind":"client_paused""#);
        for (change, expected) in [
            (r#""kind":"nonsense""#, format!(r#"`[1].kind` is "nonsense": {kinds}"#)),
            (r#""kind":"request_dropped","to":7"#, "`[1].to` is 7: use a string (lab,".into()),
            (r#""kind":"request_dropped""#, "`[1].to` is missing: use a string (lab,".into()),
        ] {
            let bad = event(&format!(r#""local_seq":1,{change}"#));
            let rejected = parse_list::<TraceEvent>(&format!("[{good},{bad},{bad}]"));
            let Err(Problem::Malformed(detail)) = rejected else { panic!("{bad}") };
            assert!(detail.starts_with(&expected), "{bad}: {detail}");
        }
    }

    #[test]
    fn fields_are_listed() {
        let fields = "`holder`, `nonce`, `ttl_ms`, `request_id`, `wait_ms`";
        check::<Acquire>(&[
            (
                r#"{"ttl":1}"#,
                &format!(
                    "`ttl` is not a known field: use {fields}, `not_after_ms` or `lock_delay_ms`"
                ),
            ),
            (
                "null",
                &format!(
                    "The body is null: use an object with {fields}, `not_after_ms`, `lock_delay_ms`"
                ),
            ),
            (
                "[]",
                &format!(
                    "The body is an array: use an object with {fields}, `not_after_ms`, `lock_delay_ms`"
                ),
            ),
            (
                r#"{"holder":"A","holder":"B","ttl_ms":1000}"#,
                "`holder` appears twice: remove the duplicate",
            ),
        ]);
        check::<Recover>(&[("7", "The body is 7: use {}")]);
        let Err(Problem::Malformed(detail)) = parse_list::<Fault>("{}") else { panic!("a list") };
        assert!(
            detail.starts_with("The body is an object: use an array in which each item"),
            "{detail}"
        );
    }

    #[test]
    fn a_syntax_error_quotes_its_position() {
        check::<Acquire>(&[
            ("", "The body is empty: send JSON"),
            (
                "{",
                "The body is not valid JSON: the input ends too early at line 1, column 1, near `{`",
            ),
            (
                "{'holder':'A'}",
                "The body is not valid JSON: syntax error at line 1, column 2, near `{'`",
            ),
            (
                "{} more",
                "The body is not valid JSON: trailing characters at line 1, column 4, near `{} m`",
            ),
            (
                r#"{"ttl_ms":1e400}"#,
                "The body is not valid JSON: number out of range at line 1, column 15, near \
                 `{\"ttl_ms\":1e400`",
            ),
        ]);
    }
}
