//! Turns an event that a message caused, or suffered, into an arrow.

use protocol::ids::{FencingToken, Label, NodeId};
use protocol::trace::TraceKind;

use super::draft::{Draft, Shape};
use super::history::{History, Sent};
use super::transaction_arrow;
use crate::playback::rejection::rejection_outcome;
use crate::playback::summary::{Ending, weight};
use crate::wording::{capitalize, dollars, is_money, message_name, named, span};

/// An external bucket's version is a hash, which means nothing to a reader.
const VERSION_SHOWN_MAX: u64 = 1_000_000;

/// The arrow for the event at `index`, if it belongs to a message.
pub(super) fn draft(history: History<'_>, index: usize, shows_versions: bool) -> Option<Draft> {
    let kind = &history.at(index).kind;
    // Checked first, because finding the message is the expensive part.
    if matches!(kind, TraceKind::MessageSent { .. } | TraceKind::RequestSent { .. }) {
        return None;
    }
    let sent = history.sent(index)?;
    let name = short_name(&sent);
    let ending = ending_of(kind);
    let mut draft = lost(kind, &sent, &name)
        .or_else(|| batch(history, index, &sent))
        .or_else(|| at_store(kind, &sent, shows_versions))
        .or_else(|| at_lock(kind, &sent))
        .or_else(|| transaction_arrow::draft(history, index, &sent))
        .or_else(|| {
            let is_rejected = ending != Ending::Delivered;
            is_rejected.then(|| Draft::new(sent.summary.clone(), weight::DECISIVE))
        })?;
    if draft.shape == Shape::Note {
        draft.shape = Shape::Request(ending);
    }
    // `PREPARE -$30 · token 2` keeps its token longer than its amount.
    if let (Some((head, tail)), false) = (draft.labels[0].split_once(" · "), sent.from.is_client())
    {
        let last = if tail.starts_with("token") { tail } else { head };
        let shorter = [format!("{name} · {tail}"), last.to_owned()];
        draft.labels.extend(shorter);
    }
    draft.labels.push(name);
    Some(draft)
}

fn ending_of(kind: &TraceKind) -> Ending {
    match rejection_outcome(kind).as_deref() {
        None => Ending::Delivered,
        Some("fenced" | "not_claimed") => Ending::Fenced,
        Some(_) => Ending::Rejected,
    }
}

/// `write`, `PREPARE`, `YES`.
pub(super) fn short_name(sent: &Sent<'_>) -> String {
    match sent.operation {
        "run" => "transfer".to_owned(),
        operation if sent.from.is_client() => operation.replace('-', " "),
        "vote" | "ack" => sent.summary.split(' ').next().unwrap_or_default().to_owned(),
        operation => message_name(operation),
    }
}

/// A message or response that never arrived.
fn lost(kind: &TraceKind, sent: &Sent<'_>, name: &str) -> Option<Draft> {
    let (is_reply, reason) = match kind {
        TraceKind::ReplyDropped { .. } => (true, "lost"),
        TraceKind::RequestDropped { .. } | TraceKind::MessageDropped { .. } => (false, "lost"),
        TraceKind::ReplyFailed { reason, .. } | TraceKind::MessageFailed { reason, .. } => {
            (false, reason.as_str())
        }
        TraceKind::CallDisturbed { is_reply, how, .. } => (*is_reply, how.as_str()),
        _ => return None,
    };
    let (from, to) = (actor(&sent.from), named(&sent.to));
    let subject = if sent.from.is_client() { format!("{from}'s request") } else { name.to_owned() };
    let (label, sentence) = match (reason, is_reply) {
        ("lost", true) => ("response lost".to_owned(), format!("The response to {from} is lost.")),
        ("lost", false) => (format!("{name} lost"), format!("{subject} to {to} is lost.")),
        ("down" | "unreachable", _) => {
            let label = match sent.operation {
                "apply" => format!("{}: {reason}", operation_text(&sent.summary)),
                _ if sent.from.is_client() => format!("{name}: {reason}"),
                _ => format!("{name} fails"),
            };
            (label, format!("{subject} fails: {to} is {reason}."))
        }
        // The object crashed while it handled the request.
        ("crashed", _) if sent.operation == "run" => {
            return Some(Draft::new(name.to_owned(), weight::REQUEST - 1));
        }
        ("crashed", _) if sent.from.is_client() => {
            let draft = Draft::new("no response".to_owned(), weight::FAULT);
            let draft = draft.saying(format!("{from} gets no response."));
            return Some(Draft { shape: Shape::Response(Ending::Lost), ..draft });
        }
        _ => return None,
    };
    let shape = if is_reply { Shape::Response(Ending::Lost) } else { Shape::Request(Ending::Lost) };
    Some(Draft { shape, ..Draft::new(label, weight::FAULT).saying(sentence) })
}

/// A client by its name alone, or an object with its role.
pub(super) fn actor(node: &NodeId) -> String {
    if node.is_client() { node.name().to_owned() } else { named(node) }
}

/// `$95`, or `route = 0` for a key that does not hold money.
pub(super) fn value_of(key: &Label, value: i64) -> String {
    if is_money(key.as_str()) { dollars(value) } else { format!("{key} = {value}") }
}

/// `prefix` and the token. Token 0 means that the client has none.
pub(super) fn with_token(prefix: &str, token: FencingToken) -> String {
    if token.get() == 0 { String::new() } else { format!("{prefix}token {token}") }
}

/// A request to a resource or a shard.
fn at_store(kind: &TraceKind, sent: &Sent<'_>, shows_versions: bool) -> Option<Draft> {
    let who = actor(&sent.from);
    let version_of = |version: u64| match shows_versions && version < VERSION_SHOWN_MAX {
        true => format!(" · version {version}"),
        false => String::new(),
    };
    Some(match kind {
        TraceKind::ValueRead { key, value, version, .. } => {
            let value = value.map_or(format!("no {key}"), |value| value_of(key, value));
            let draft = Draft::new(format!("read {value}{}", version_of(*version)), weight::DETAIL);
            let draft = draft.or(format!("read {value}")).saying(format!("{who} reads {value}."));
            Draft { shape: Shape::Response(Ending::Delivered), ..draft }
        }
        TraceKind::WriteApplied { key, value, token, write_id, version, .. } => {
            let value = value_of(key, *value);
            let (detail, clause) = match (write_id, version_of(*version)) {
                (Some(id), _) => (format!(" · key {id}"), format!(" with idempotency key `{id}`")),
                (None, version) if !version.is_empty() => {
                    (version.replace('·', "→"), with_token(" with ", *token))
                }
                _ => (with_token(" · ", *token), with_token(" with ", *token)),
            };
            Draft::new(format!("write {value}{detail}"), weight::EFFECT)
                .or(format!("{value}{detail}"))
                .or(format!("write {value}"))
                .saying(format!("{who} writes {value}{clause}."))
        }
        TraceKind::WriteAdmitted { key, value, token, .. } => {
            let value = value_of(key, *value);
            let label = format!("write {value}{}", with_token(" · ", *token));
            Draft::new(format!("{label} → awaits"), weight::EFFECT)
                .or(label)
                .or(format!("write {value}"))
                .saying(format!(
                    "{who}'s write of {value} passes the check, and awaits an external call."
                ))
        }
        TraceKind::WriteRefused { key, value, presented, high_water_mark, outcome, .. } => {
            let value = value_of(key, *value);
            let token = with_token(" · ", *presented);
            let (detail, reason) = match outcome.as_str() {
                "changed" => (" if unchanged".to_owned(), "the version has changed".to_owned()),
                "gap" => (token, "it is out of sequence".to_owned()),
                "not_claimed" => (token, format!("token {presented} has no claim")),
                _ if presented == high_water_mark => {
                    (token, format!("token {presented} is not above {high_water_mark}"))
                }
                _ => (token, format!("token {presented} is below {high_water_mark}")),
            };
            Draft::new(format!("write {value}{detail}"), weight::DECISIVE)
                .or(format!("{value}{detail}"))
                .saying(format!("{who}'s write of {value} is rejected: {reason}."))
        }
        TraceKind::OperationRepeated { op_id, .. } => {
            Draft::new(format!("retry · ID {op_id} → already applied"), weight::EFFECT)
                .or(format!("retry · ID {op_id}"))
        }
        TraceKind::WriteRepeated { write_id: id, .. } => {
            Draft::new(format!("retry · key {id}"), weight::EFFECT)
                .saying(format!("{who}'s request with key `{id}` is not applied again."))
        }
        TraceKind::WriteConflicted { write_id: id, .. }
        | TraceKind::OperationConflicted { op_id: id } => {
            Draft::new(format!("new value · key {id}"), weight::DECISIVE)
                .saying(format!("{who} reuses key `{id}` for a different write, and is rejected."))
        }
        TraceKind::Claimed { token, .. } => {
            Draft::new(format!("claim · token {token}"), weight::REQUEST)
                .saying(format!("{who} claims {} with token {token}.", named(&sent.to)))
        }
        TraceKind::OperationApplied { summary, op_id, number, .. } => {
            let (text, shard) = (operation_text(summary), capitalize(&named(&sent.to)));
            let detail = match op_id {
                Some(id) => format!("with ID `{id}`"),
                None => format!("as operation {number}"),
            };
            // "Key" would also name what the shard stores.
            let id = op_id.as_ref().map_or(String::new(), |id| format!(" · ID {id}"));
            Draft::new(format!("{text}{id}"), weight::EFFECT)
                .saying(format!("{shard} applies {who}'s `{text}` {detail}."))
                .or(text)
        }
        TraceKind::OperationNumbered { summary, number } => {
            let text = operation_text(summary);
            Draft::new(format!("{text} → awaits a call"), weight::EFFECT)
                .saying(format!(
                    "{who}'s `{text}` gets number {number}, and awaits an external call."
                ))
                .or(text)
        }
        TraceKind::OperationMisplaced { summary, position, .. } => Draft::new(
            format!("{} · request #{position}", operation_text(summary)),
            weight::DECISIVE,
        ),
        TraceKind::OperationRefused { presented_epoch, .. } => {
            let text = operation_text(&sent.summary);
            Draft::new(format!("{text} · epoch {presented_epoch}"), weight::DECISIVE).or(text)
        }
        TraceKind::ShardSealed { .. } | TraceKind::ShardOpened { .. } => {
            Draft::new(sent.summary.clone(), weight::EFFECT)
        }
        _ => return None,
    })
}

/// A batch of operations at a shard.
fn batch(history: History<'_>, index: usize, sent: &Sent<'_>) -> Option<Draft> {
    let event = history.at(index);
    Some(match &event.kind {
        TraceKind::WorkBegun { n, .. } => Draft::new(format!("{n} operations"), weight::EFFECT),
        // A busy shard logs nothing until the work begins.
        TraceKind::ReplyReceived { outcome, .. }
            if sent.operation == "work" && outcome == "queued" =>
        {
            Draft::new("another batch → queued".to_owned(), weight::EFFECT).or("queued".to_owned())
        }
        TraceKind::WorkDone { n, took_ms, .. } => {
            let since_sent = |sent| event.at_ms.saturating_sub(history.at(sent).at_ms);
            let took = span(sent.index.map_or(*took_ms, since_sent));
            let draft = Draft::new(format!("{n} done after {took}"), weight::EFFECT);
            Draft { shape: Shape::Response(Ending::Delivered), ..draft.or(format!("{n} done")) }
        }
        _ => return None,
    })
}

/// `add views + 1` as `views + 1`, and `put hall = 0` as `hall = 0`.
fn operation_text(summary: &str) -> String {
    let text = summary.split_once(' ').map_or(summary, |(_, rest)| rest).replace("+ -", "- ");
    match text.split(' ').collect::<Vec<_>>()[..] {
        [key, sign, amount] if is_money(key) => format!("{key} {sign} ${amount}"),
        _ => text,
    }
}

/// A request to a lease authority, a lock server or an API server.
fn at_lock(kind: &TraceKind, sent: &Sent<'_>) -> Option<Draft> {
    let (who, operation) = (actor(&sent.from), sent.operation);
    Some(match kind {
        // A queued client gets the lease through another client's request.
        TraceKind::LeaseGranted { token, holder, .. }
        | TraceKind::LeaseRenewed { token, holder, .. }
            if matches!(operation, "acquire" | "renew") =>
        {
            Draft::new(format!("{operation} → token {token}"), weight::REQUEST)
                .or(match operation {
                    "acquire" => format!("gets token {token}"),
                    _ => format!("{operation} → {token}"),
                })
                .saying(format!("{holder} {operation}s the lease, and gets token {token}."))
        }
        TraceKind::LeaseRefused { holder, has_lapsed, .. } => {
            let reason = match has_lapsed {
                true => "the lock-delay has not ended".to_owned(),
                false => format!("{holder} holds the lease"),
            };
            Draft::new(operation.to_owned(), weight::DECISIVE)
                .saying(format!("{who}'s request is rejected: {reason}."))
        }
        TraceKind::RenewalRefused { presented, current }
        | TraceKind::ReleaseRefused { presented, current } => Draft::new(
            format!("{operation} · token {presented}"),
            weight::DECISIVE,
        )
        .saying(format!(
            "{who}'s request with token {presented} is rejected: the latest token is {current}."
        )),
        TraceKind::RequestExpired { .. } => {
            Draft::new("acquire + deadline".to_owned(), weight::DECISIVE)
                .saying(format!("{who}'s request is rejected: its deadline has passed."))
        }
        TraceKind::RequestRepeated { request_id } => {
            Draft::new(format!("retry · key {request_id}"), weight::EFFECT)
        }
        TraceKind::LeaseReleased { holder, token, .. } if holder.as_str() != sent.from.name() => {
            Draft::new(format!("release · token {token}"), weight::EFFECT)
                .saying(format!("{who} releases token {token}, which ends {holder}'s lease."))
        }
        TraceKind::LeaseReleased { .. } => Draft::new("release".to_owned(), weight::MINOR)
            .saying(format!("{who} releases the lease.")),
        TraceKind::WaiterQueued { .. } => {
            Draft::new("acquire → queued".to_owned(), weight::REQUEST)
        }
        TraceKind::WaiterLeft { .. } => Draft::new("leave the queue".to_owned(), weight::REQUEST),
        TraceKind::Locked { .. } => Draft::new("lock".to_owned(), weight::EFFECT)
            .saying(format!("{who} locks {}.", named(&sent.to))),
        TraceKind::LockRefused { .. } => Draft::new("lock rejected".to_owned(), weight::DECISIVE)
            .saying(format!("{} rejects {who}: its lock is taken.", capitalize(&named(&sent.to)))),
        TraceKind::Unlocked { .. } => Draft::new("unlock".to_owned(), weight::TRAILING),
        TraceKind::ElectionStored { holder: Some(_), version, since, .. } if version != since => {
            Draft::new(format!("renew · version {version}"), weight::REQUEST)
                .or("renew".to_owned())
                .saying(format!("{who} renews the Lease at version {version}."))
        }
        TraceKind::ElectionStored { holder: Some(_), version, .. } => {
            Draft::new(format!("elected · version {version}"), weight::EFFECT)
                .or("elected".to_owned())
                .saying(format!("{who} is the leader at version {version}."))
        }
        TraceKind::ElectionStored { .. } => Draft::new("release".to_owned(), weight::MINOR),
        TraceKind::ElectionDeleted { .. } => {
            Draft::new("delete the Lease".to_owned(), weight::EFFECT)
                .saying(format!("{who} deletes the Lease."))
        }
        TraceKind::ReplyReceived { .. } if operation == "get" => {
            let draft = Draft::new("read the Lease".to_owned(), weight::MINOR);
            Draft { shape: Shape::Response(Ending::Delivered), ..draft }
        }
        _ => return None,
    })
}
