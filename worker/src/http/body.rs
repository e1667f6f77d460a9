//! Bodies: from text to the wire types, which check everything.
//!
//! The fast path is plain `serde_json`. Only a body that was refused is read a second
//! time, by [`crate::wording`], to say what is wrong with it.

use std::marker::PhantomData;

use protocol::control::{Control, ControlWord};
use protocol::ids::ObjectKind;
use protocol::object::{Operation, Request};
use serde::de::{DeserializeOwned, DeserializeSeed as _};
use serde_json::{Value as Json, json};

use crate::problem::Problem;
use crate::wording::{self, Read, Seed};

const BODY: &str = "The body";

/// The JSON in a body, as people's tools send it: many name another type, or none. What is no
/// text that can be read is refused with the likely cause.
pub(crate) fn json_of(body: &str) -> Result<&str, Problem> {
    if body.contains(['\0', char::REPLACEMENT_CHARACTER]) {
        return Err(Problem::Malformed(
            "The body is no UTF-8; a Windows shell may have written it as UTF-16. Save it as \
             UTF-8, or use `curl.exe --data-binary` with a file that is."
                .to_owned(),
        ));
    }
    // A byte-order mark is no part of the text.
    Ok(body.trim_start_matches('\u{feff}'))
}

/// Reads a body that is an object.
pub(crate) fn parse<T: DeserializeOwned>(body: &str) -> Result<T, Problem> {
    parse_at(BODY, body)
}

/// Reads the body of an operation. One that needs no members need not be sent.
pub(crate) fn parse_request(operation: Operation, body: &str) -> Result<Request, Problem> {
    let request = if body.is_empty() { operation.deserialize(json!({})).ok() } else { None };
    let request = request.map_or_else(|| parse_object(BODY, body, operation), Ok)?;
    request.problem().map_or(Ok(request), |problem| Err(Problem::Malformed(problem)))
}

/// Reads what a person does to an object of this kind. A restart needs no members, and so no body.
pub(crate) fn parse_control(
    kind: ObjectKind,
    word: ControlWord,
    body: &str,
) -> Result<Control, Problem> {
    let control = match word {
        ControlWord::Restart if body.is_empty() => Control::Restart,
        ControlWord::Faults => Control::Faults(parse_list(body)?),
        word => parse_object(BODY, body, word)?,
    };
    control.problem(kind).map_or(Ok(control), |problem| Err(Problem::Malformed(problem)))
}

/// Reads a body that is a list.
pub(crate) fn parse_list<T: DeserializeOwned>(body: &str) -> Result<Vec<T>, Problem> {
    let read = |body: &Json| wording::read(body, PhantomData::<Vec<T>>);
    serde_json::from_str(body).map_err(|error| refuse(BODY, body, &read, &error.to_string()))
}

/// Reads a JSON object; `whole` is what a sentence calls it: `The body`.
pub(crate) fn parse_at<T: DeserializeOwned>(whole: &str, text: &str) -> Result<T, Problem> {
    parse_object(whole, text, PhantomData::<T>)
}

fn parse_object<T>(whole: &str, text: &str, seed: impl Seed<T>) -> Result<T, Problem> {
    let read = |body: &Json| wording::read_object(body, seed);
    // serde would take a list for a struct, by the order of the fields.
    if text.trim_start().starts_with('[') {
        return Err(refuse(whole, text, &read, ""));
    }
    let mut json = serde_json::Deserializer::from_str(text);
    let parsed = seed.deserialize(&mut json).and_then(|parsed| json.end().map(|()| parsed));
    parsed.map_err(|error| refuse(whole, text, &read, &error.to_string()))
}

fn refuse(whole: &str, text: &str, read: &Read<'_>, error: &str) -> Problem {
    if text.trim().is_empty() {
        return Problem::Malformed(format!("{whole} is empty: send JSON"));
    }
    let detail = wording::explain(whole, text, read, error);
    // A member of the body needs no address; of a header, it does.
    let is_placed = whole == BODY || detail.starts_with(whole);
    Problem::Malformed(if is_placed { detail } else { format!("{whole}: {detail}") })
}

#[cfg(test)]
mod tests {
    use protocol::lease::Acquire;

    use super::*;

    #[test]
    fn what_is_no_json_is_refused() {
        let more = r#"{"holder":"A","ttl_ms":1000} more"#;
        for body in ["", "{", "nonsense", "[]", more, "\u{0}"] {
            assert!(parse::<Acquire>(body).is_err(), "{body}");
        }
    }

    #[test]
    fn a_list_is_no_object() {
        assert!(parse::<protocol::lease::Release>("[1]").is_err());
        assert!(parse_list::<u64>("[1]").is_ok() && parse_list::<u64>("{}").is_err());
    }

    #[test]
    fn a_member_of_a_header_is_named_with_it() {
        let refused = parse_at::<Acquire>("The header x", r#"{"holder":7}"#);
        let Err(Problem::Malformed(detail)) = refused else { panic!("{refused:?}") };
        assert!(detail.starts_with("The header x: `holder` is 7"), "{detail}");
    }

    #[test]
    fn bodies_are_read_as_tools_write_them() {
        let json = r#"{"holder":"A","ttl_ms":1000}"#;
        let lines = json.replace(',', ",\r\n");
        for good in [json, lines.as_str(), &format!("\u{feff}{json}\r\n")] {
            assert!(parse::<Acquire>(json_of(good).unwrap()).is_ok(), "{good:?}");
        }
        let wide: String = json.chars().flat_map(|letter| [letter, '\0']).collect();
        let Err(Problem::Malformed(detail)) = json_of(&wide) else { panic!("{wide:?}") };
        assert!(detail.contains("UTF-16"), "{detail}");
    }
}
