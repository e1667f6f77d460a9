//! The only code that reads data out of an event's display text.
//!
//! An event from an earlier release, or from a user's own client, may hold some data only as text:
//! a request's token inside `write balance = 95 · token 33`. Deserialization fills in the missing
//! fields here, so the rest of the code sees one shape. These parsers match text that is already
//! stored, so they don't change when a summary is reworded. [`note`] does the same for markers.

pub(super) mod note;

use serde_json::Value as Json;

use super::{MessageParams, RequestParams, TraceKind, Verb};
use crate::control::{Fault, FaultAction};
use crate::ids::{FencingToken, Label, Name, ObjectKind, Value};
use crate::shard::Op;
use crate::transaction::message::Vote;
use crate::transaction::{Leg, Legs};

/// Fills in the data that `stored`, the event's JSON, has only as text.
pub(super) fn fill_in(mut kind: TraceKind, stored: &Json) -> TraceKind {
    let lacks = |field: &str| stored[field].is_null();
    match &mut kind {
        TraceKind::RequestSent { operation, summary, params, .. } => {
            if lacks("asked") {
                **params = parse_request(summary);
            }
            // These fields are newer than `asked`.
            let word = |position| summary.split(' ').nth(position);
            match operation {
                Verb::Write if params.value.is_none() => {
                    params.value = word(3).and_then(|word| word.parse().ok());
                }
                Verb::Lock if params.lock_value.is_none() => {
                    params.lock_value = word(2).and_then(|word| word.try_into().ok());
                }
                _ => {}
            }
        }
        TraceKind::ReplyReceived { from, summary, lease_version: version @ None, .. }
            if from.object_kind() == Some(ObjectKind::Apiserver) =>
        {
            *version = summary.rsplit_once(", version ").and_then(|(_, it)| it.parse().ok());
        }
        TraceKind::MessageSent { operation, summary, params, .. } if lacks("params") => {
            *params = parse_message(operation, summary);
        }
        TraceKind::FaultsSet { faults, in_force } if lacks("in_force") => {
            *in_force = faults.iter().filter_map(|summary| parse_fault(summary)).collect();
        }
        _ => {}
    }
    kind
}

/// Parses a summary such as `write balance = 95 · token 33`, `add a + 5` or
/// `run alice -30, bob +30`.
fn parse_request(summary: &str) -> RequestParams {
    let words: Vec<&str> = summary.split(' ').collect();
    let token = words
        .iter()
        .position(|word| *word == "token")
        .and_then(|at| FencingToken::try_from(words.get(at + 1)?.parse::<u64>().ok()?).ok());
    let op = match words[..] {
        [verb @ ("put" | "add"), key, _, number] => parse_op(verb, key, number),
        _ => None,
    };
    let key = match words[..] {
        // A trial names the object first: `write ledger key=counter value=5`.
        ["write" | "read", key, ..] => {
            let named = words.iter().find_map(|word| word.strip_prefix("key="));
            Label::try_from(named.unwrap_or(key)).ok()
        }
        _ => None,
    };
    let legs = summary.strip_prefix("run ").and_then(|legs| {
        let legs = legs.split(", ").map(parse_leg).collect::<Option<Vec<_>>>()?;
        Legs::try_from(legs).ok()
    });
    RequestParams { token, key, op, legs, ..RequestParams::default() }
}

fn parse_op(verb: &str, key: &str, number: &str) -> Option<Op> {
    let key = Label::try_from(key).ok()?;
    let number = Value::try_from(number.parse::<i64>().ok()?).ok()?;
    Some(if verb == "put" {
        Op::Put { key, value: number }
    } else {
        Op::Add { key, amount: number }
    })
}

/// Parses a leg such as `alice -30`.
fn parse_leg(text: &str) -> Option<Leg> {
    let (account, delta) = text.split_once(' ')?;
    let delta = Value::try_from(delta.parse::<i64>().ok()?).ok()?;
    Some(Leg { account: account.try_into().ok()?, delta })
}

/// Parses a summary such as `unreachable: * from B, once`. Only the message and the sender of an
/// `unreachable` fault are recovered, because readers of old logs need nothing else.
fn parse_fault(text: &str) -> Option<Fault> {
    let message = text.strip_prefix("unreachable: ")?;
    let message = message.split(", ").next()?;
    let (message, from) = message.split_once(" from ").unwrap_or((message, ""));
    let from = Label::try_from(from).ok();
    Some(Fault { from, ..Fault::new(FaultAction::Unreachable, message) })
}

/// Parses a summary such as `PREPARE -$30 · token 2 · epoch 3`.
fn parse_message(operation: &Verb, summary: &str) -> MessageParams {
    let (head, detail) = summary.split_once(" · ").unwrap_or((summary, ""));
    let argument = head.split_once(' ').map_or("", |(_, argument)| argument);
    let mut params = MessageParams::default();
    match operation {
        Verb::Prepare | Verb::Commit | Verb::Abort => {
            params.delta = argument.replace('$', "").parse().ok();
            params.token = number_after("token", detail).and_then(|n| n.try_into().ok());
            params.epoch = number_after("epoch", detail).or(Some(1));
        }
        Verb::Vote if head == "YES" => params.vote = Some(Vote::Yes),
        Verb::Vote => params.vote = detail.replace(' ', "_").parse().ok().map(Vote::No),
        Verb::Ack | Verb::Resolve | Verb::Resolved | Verb::Status => {
            params.decision = argument.parse().ok();
            params.answer = detail.parse().ok();
            params.is_log_lost = argument == "log lost";
        }
        Verb::StateReport => params.state = argument.parse().ok(),
        Verb::Ballot => params.ballot = argument.parse().ok(),
        Verb::Promise => params.votes = parse_votes(detail),
        Verb::Accept | Verb::Accepted | Verb::Outvoted => {
            params.votes = parse_votes(argument);
            params.ballot = number_after("ballot", detail);
        }
        _ => {}
    }
    params
}

fn number_after(word: &str, text: &str) -> Option<u64> {
    text.split(' ').skip_while(|other| *other != word).nth(1)?.parse().ok()
}

/// Parses a list such as `alice yes, bob no`.
fn parse_votes(text: &str) -> Vec<(Name, bool)> {
    let parse = |vote: &str| match vote.split_once(' ')? {
        (name, vote @ ("yes" | "no")) => Some((name.try_into().ok()?, vote == "yes")),
        _ => None,
    };
    text.split(", ").filter_map(parse).collect()
}

#[cfg(test)]
mod tests;
