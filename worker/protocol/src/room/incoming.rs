//! Parses an attendee's message, which can have any of five wire types.

use std::collections::BTreeMap;

use serde::de::IgnoredAny;
use serde_json::from_str;
use strum::VariantNames as _;

use super::presentation::PresentationRequest;
use super::{Acknowledgment, ClientMessage, Request, RoundRequest};

/// A message from an attendee who has joined.
#[derive(Debug, PartialEq, Eq)]
pub enum Incoming {
    /// A message without a reply.
    Action(ClientMessage),
    /// A request about the plan, the position or a vote.
    Request(Request),
    /// A request to reopen voting.
    Round(RoundRequest),
    /// A request about the presenter's screen, wins or notes.
    Presentation(PresentationRequest),
    /// An acknowledgment, which concerns only the transport.
    Acknowledgment(Acknowledgment),
}

impl Incoming {
    /// Parses `text` as the wire type that has a variant with the message's name.
    pub fn parse(text: &str) -> serde_json::Result<Self> {
        let name = name_of(text)?;
        let is_in = |variants: &[&str]| variants.contains(&name.as_str());
        if is_in(ClientMessage::VARIANTS) {
            from_str(text).map(Self::Action)
        } else if is_in(RoundRequest::VARIANTS) {
            from_str(text).map(Self::Round)
        } else if is_in(PresentationRequest::VARIANTS) {
            from_str(text).map(Self::Presentation)
        } else if is_in(Acknowledgment::VARIANTS) {
            from_str(text).map(Self::Acknowledgment)
        } else {
            from_str(text).map(Self::Request)
        }
    }
}

/// A message is either its name as a string, or an object whose only key is its name.
fn name_of(text: &str) -> serde_json::Result<String> {
    if text.trim_start().starts_with('"') {
        return from_str(text);
    }
    let fields: BTreeMap<String, IgnoredAny> = from_str(text)?;
    Ok(fields.into_keys().next().unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_name_selects_the_wire_type() {
        let parse = |text| Incoming::parse(text).unwrap();
        assert_eq!(parse(r#" "close""#), Incoming::Action(ClientMessage::Close));
        assert_eq!(parse(r#""my_votes""#), Incoming::Request(Request::MyVotes));
        assert_eq!(parse(r#""received""#), Incoming::Acknowledgment(Acknowledgment::Received));
        let vote = parse(r#"{"vote":{"question":"late","answer":1}}"#);
        assert!(matches!(vote, Incoming::Action(ClientMessage::Vote { answer: 1, .. })));
    }

    #[test]
    fn a_known_name_with_invalid_content_is_not_reported_as_unknown() {
        let types = [
            ClientMessage::VARIANTS,
            Request::VARIANTS,
            RoundRequest::VARIANTS,
            PresentationRequest::VARIANTS,
            Acknowledgment::VARIANTS,
        ];
        for name in types.concat() {
            let error = Incoming::parse(&format!(r#"{{"{name}":-0.5}}"#)).unwrap_err();
            assert!(!error.to_string().contains(&format!("variant `{name}`")), "{name}: {error}");
        }
    }

    #[test]
    fn malformed_messages_are_rejected() {
        for text in ["", "7", "{}", "[]", r#""close" x"#, r#"{"close":null,"my_votes":null}"#] {
            assert!(Incoming::parse(text).is_err(), "{text}");
        }
        let error = Incoming::parse(r#""dance""#).unwrap_err();
        assert!(error.to_string().contains("`dance`"), "{error}");
    }
}
