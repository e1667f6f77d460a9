//! Explains rejections by a fenced resource.

use protocol::fence::{Claim, FenceInput, FencedResource, Read, Write};
use protocol::ids::{Label, Name, Value};
use protocol::trace::{TraceEvent, TraceKind};

use crate::kinds::fact::{Fact, fact};
use crate::kinds::rerun::Rerun;
use crate::kinds::rule_info::RuleInfo;
use crate::playback::{Code, Names, Object, State};

/// The rejected input and the state that it conflicted with.
pub(crate) fn facts(object: &Object, event: &TraceKind) -> Option<(Fact, Fact)> {
    Some(match event {
        TraceKind::WriteRefused { lease, presented, .. } if Code::of(event) == Code::NotClaimed => {
            (fact("token", presented), fact("claimed by", claiming_token(object, lease)))
        }
        TraceKind::WriteRefused { outcome: Code::Gap, compared, .. } => match compared {
            Some((seq, next)) => (fact("sequence number", seq), fact("expected", next)),
            None => (fact("sequence number", "another"), fact("expected", "the next")),
        },
        TraceKind::WriteRefused { outcome: Code::Changed, compared, .. } => match compared {
            Some((read, stored)) => {
                (fact("based on version", read), fact("stored version", stored))
            }
            None => (fact("based on", "an older version"), fact("stored", "a newer version")),
        },
        TraceKind::WriteRefused { presented, high_water_mark, .. }
        | TraceKind::ClaimRefused { presented, high_water_mark, .. }
        | TraceKind::ReadRefused { presented, high_water_mark, .. } => {
            (fact("token", presented), fact("high-water mark", high_water_mark))
        }
        TraceKind::WriteConflicted { write_id, .. } => {
            (fact("idempotency key", write_id), fact("first used with", "another write"))
        }
        _ => return super::row::facts(event),
    })
}

/// The token that last claimed the fence for `lease`, or `none`.
fn claiming_token(object: &Object, lease: &Label) -> String {
    let State::Resource(resource) = &object.state else { return String::new() };
    let scope = format!("lease/{lease}");
    let fence = resource.marks.get(&scope).filter(|fence| fence.claimed > 0);
    fence.map_or("none".to_owned(), |fence| fence.claimed.to_string())
}

/// Reruns the rejected request with a rule off. `None` if the request cannot be rebuilt.
pub(crate) fn rerun(rerun: &Rerun<'_>, event: &TraceEvent) -> Option<Vec<TraceKind>> {
    rerun.events::<FencedResource>(input(event)?)
}

/// Rebuilds the rejected write, claim or read.
fn input(event: &TraceEvent) -> Option<FenceInput> {
    Some(match &event.kind {
        TraceKind::WriteRefused { lease, key, value, presented, .. } => FenceInput::Write(
            Write::new(name(lease)?, *presented, key.clone(), Value::try_from(*value).ok()?),
        ),
        TraceKind::ClaimRefused { lease, presented, .. } => {
            FenceInput::Claim(Claim { lease: name(lease)?, token: *presented, after_loss: None })
        }
        TraceKind::ReadRefused { lease, key, presented, .. } => {
            FenceInput::Read(Read { lease: name(lease), token: Some(*presented), key: key.clone() })
        }
        _ => return None,
    })
}

fn name(label: &Label) -> Option<Name> {
    Name::try_from(label.as_str()).ok()
}

/// Describes how a write that a rerun applied would change the stored value.
pub(crate) fn consequence(object: &Object, event: &TraceKind, names: &Names) -> Option<String> {
    match (event, &object.state) {
        (TraceKind::WriteApplied { key, value, token, .. }, State::Resource(resource)) => {
            let old = resource.values.get(key.as_str());
            let text = |value| names.literal_value(key.as_str(), value);
            let new = text(*value);
            Some(match old {
                Some(old) if old.token > token.get() => format!(
                    "`{key} = {}` would be overwritten with {new}, losing the update made \
                     with token {}.",
                    text(old.value),
                    old.token
                ),
                Some(old) if old.value == *value => {
                    format!("`{key} = {new}` would be stored again, and nothing would be lost.")
                }
                Some(old) => {
                    format!("`{key} = {}` would be overwritten with {new}.", text(old.value))
                }
                None => {
                    format!("`{key} = {new}` would be stored.")
                }
            })
        }
        _ => None,
    }
}

/// Describes a rule of a fenced resource.
pub(crate) fn rule_info(rule: &str, setting: &str) -> Option<RuleInfo> {
    let (name, sentence, paper, case) = match (rule, setting) {
        ("guard", "strict") => (
            "strict fencing",
            "The resource accepts only tokens above its high-water mark.",
            "Leader paper §5, §6C",
            "C9",
        ),
        ("guard", "at_least") => (
            "fencing tokens",
            "The resource accepts tokens at or above its high-water mark.",
            "Leader paper §5",
            "C9",
        ),
        ("guard", "none") => {
            ("no fencing", "The resource accepts any token.", "Leader paper §3", "C1")
        }
        ("guard", _) => (
            "claimed fencing tokens",
            "The resource accepts only the token that last claimed it, and rejects claims \
             below its high-water mark.",
            "Leader paper §5",
            "C1",
        ),
        ("fence_per_lease", _) => (
            "one fence per lease",
            "One high-water mark covers every key that the lease protects.",
            "Leader paper §5",
            "C5",
        ),
        ("atomic_write", _) => (
            "atomic write",
            "The high-water mark and the value are stored in one commit. The current \
             runtime does this automatically, unless the value goes to an external store.",
            "Leader paper §6C",
            "C4",
        ),
        ("remember_write_ids", _) => (
            "idempotency keys",
            "A key belongs to one write. A retry gets the original result, and any other write is \
             rejected.",
            "Leader paper §6C",
            "C2",
        ),
        ("check_sequence", _) => (
            "sequence check",
            "Writes under one grant are applied in sequence, without gaps.",
            "Leader paper §6C",
            "C3",
        ),
        ("fence_reads", _) => (
            "fenced reads",
            "A read with a token below the high-water mark is rejected. A higher token \
             raises the mark.",
            "Leader paper §5",
            "C8",
        ),
        ("store", "own") => (
            "own storage",
            "The values are in the Durable Object's own storage.",
            "Leader paper §6C",
            "–",
        ),
        ("store", "table") => (
            "fence in the SQL statement",
            "The database does not update a row that was written with a newer token.",
            "Leader paper §6C",
            "–",
        ),
        ("store", _) => (
            "conditional write",
            "The bucket replaces a file only if its content still matches what was read.",
            "Leader paper §6C",
            "–",
        ),
        ("token_in_file", _) => (
            "token in the file",
            "Each file includes the token, so earlier content never recurs (the ABA problem).",
            "Leader paper §6C",
            "–",
        ),
        ("notice_lost_storage", _) => (
            "storage loss detection",
            "After losing its storage, the resource accepts a claim only from a client that \
             has acquired the lease since. This keeps stale holders out.",
            "Leader paper §5",
            "FC-27",
        ),
        ("row_statement", _) => (
            "atomic statement",
            "A statement checks the row and changes it in one step, or changes nothing.",
            "Not in the papers",
            "–",
        ),
        ("row_fence", _) => (
            "claimed fencing tokens",
            "A statement with a token runs only if that token made the latest claim.",
            "Leader paper §5",
            "C1",
        ),
        ("check_version", _) => (
            "version check",
            "A write is rejected if the value it was computed from has changed.",
            "Leader paper §6C",
            "E1",
        ),
        _ => return None,
    };
    Some(RuleInfo { name, sentence, paper, case })
}
