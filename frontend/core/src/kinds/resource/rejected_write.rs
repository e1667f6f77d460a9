//! The words for why a write was rejected.

use protocol::ids::FencingToken;

use crate::playback::Code;
use crate::wording::{short_token, token_label};

/// The end of the transcript's sentence.
pub(super) fn reason(
    subject: &str,
    code: &Code,
    presented: FencingToken,
    mark: FencingToken,
) -> String {
    match code {
        Code::NotClaimed => format!("token {presented} has not claimed {subject}"),
        Code::Gap => "its sequence number is not the next one".to_owned(),
        Code::Changed => "the key has changed since it was read".to_owned(),
        _ => format!("{subject} has seen token {mark}"),
    }
}

/// The label of the diagram's arrow.
pub(super) fn label(code: &Code, presented: FencingToken, mark: FencingToken) -> String {
    match code {
        Code::NotClaimed => format!("rejected: {} has no claim", token_label(presented.get())),
        Code::Gap => "rejected: out of sequence".to_owned(),
        Code::Changed => "rejected: the version has changed".to_owned(),
        _ => fenced(presented, mark),
    }
}

/// The comparison that a token failed. Only a strict fence rejects a token that equals its mark.
pub(in crate::kinds) fn fenced(presented: FencingToken, mark: FencingToken) -> String {
    let relation = if presented == mark { "is not above" } else { "<" };
    format!("rejected: {} {relation} {}", token_label(presented.get()), short_token(mark.get()))
}
