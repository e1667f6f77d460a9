//! Words a row. What an object did is worded in [`crate::kinds`], and everything else here.

use protocol::ids::{NodeId, ObjectKind};
use protocol::shard::Op;
use protocol::trace::{MessageParams, RequestParams, Storage, TraceEvent, TraceKind, Verb};
use protocol::transaction::Decision;
use protocol::transaction::message::{Answer, Vote};

use super::arrows::needs_own_response;
use super::{Arrow, Call, Content, End, Leg, Loss, Note, Part, Row};
use crate::kinds::{self, Place};
use crate::playback::call::infer_request;
use crate::playback::{Code, Names, Snapshot, State};
use crate::wording::{
    decision_name, dollars, message_name, round_span, short_token, signed_dollars, token_label,
    with_times,
};

/// The label of the row at `position`. An author's wording replaces the derived one.
pub fn label(rows: &[Row<'_>], position: usize, snapshot: &Snapshot) -> String {
    let row = &rows[position];
    let authored = snapshot.emphasis.row_labels.iter().find_map(|(events, own)| {
        let is_meant = |row: &&Row<'_>| {
            events.contains(&row.index) && key(row) == Some((&own.sender, &own.operation))
        };
        let n_before = is_meant(&row).then(|| rows[..position].iter().filter(is_meant).count())?;
        own.labels.get(n_before).filter(|label| !label.is_empty())
    });
    let label = match (authored, row.arrow().map(|arrow| (arrow, arrow.part, &arrow.legs[..]))) {
        // Only the log says whether a request arrived.
        (Some(name), Some((arrow, Part::Request, [Leg { end: End::Lost(loss), .. }]))) => {
            lost(name, arrow.call.operation, *loss)
        }
        (Some(label), _) => label.clone(),
        (None, _) => with_times(&derived(row, snapshot)),
    };
    match row.skipped_ms {
        Some(ms) => format!("{} · {label}", skipped(ms)),
        None => label,
    }
}

fn skipped(ms: u64) -> String {
    format!("{} skipped", round_span(ms))
}

/// A label for a reader who does not see its lifelines: `A to ledger: write $95`.
pub(crate) fn with_names(row: &Row<'_>, label: &str, names: &Names) -> String {
    let list = |nodes: Vec<&NodeId>| {
        let mut names: Vec<_> = nodes.into_iter().map(|node| names.short(node)).collect();
        names.dedup();
        names.join(", ")
    };
    match &row.content {
        Content::Arrow(arrow) => {
            let from = list(arrow.legs.iter().map(|leg| &leg.from).collect());
            let to = list(arrow.legs.iter().map(|leg| &leg.to).collect());
            let took = row.took_ms.filter(|_| arrow.part == Part::Request);
            let took = took.map(|ms| format!(", after {}", round_span(ms)));
            format!("{from} to {to}: {label}{}", took.unwrap_or_default())
        }
        Content::Note(nodes, _) => format!("{}: {label}", list(nodes.iter().collect())),
        Content::Gap(_) | Content::Skip(_) | Content::Remark { .. } => label.to_owned(),
    }
}

/// The class and the text that explain the bar which an arrow begins or ends.
pub(crate) fn bar_name(row: &Row<'_>, arrow: &Arrow<'_>) -> Option<(&'static str, String)> {
    let took_ms = row.took_ms.filter(|_| arrow.part == Part::Request);
    match (took_ms.map(round_span), arrow.legs[0].to.object_kind()) {
        (Some(took), Some(ObjectKind::Account)) => Some(("duration", format!("after {took}"))),
        (Some(took), Some(ObjectKind::Database)) => Some(("duration", format!("open for {took}"))),
        (Some(took), _) => Some(("duration", format!("held for {took}"))),
        (None, _) => row.begins_doubt.then(|| ("duration doubt", "in doubt".to_owned())),
    }
}

/// The sender and the operation by which an author selects a row. A request that is still on its way
/// has none, because the author's wording may give its result.
fn key<'a>(row: &'a Row<'_>) -> Option<(&'a str, &'a str)> {
    match &row.content {
        Content::Arrow(Arrow { part: Part::Request | Part::Response, call, legs, .. }) => {
            (legs[0].end != End::InTransit).then(|| (legs[0].from.name(), call.operation.as_str()))
        }
        Content::Note(nodes, Note::Event(event)) => Some((nodes[0].name(), event.kind.tag())),
        _ => None,
    }
}

fn derived(row: &Row<'_>, snapshot: &Snapshot) -> String {
    let label = match &row.content {
        Content::Arrow(arrow) if arrow.part == Part::Response => {
            response(arrow, row.took_ms, &snapshot.emphasis.names)
        }
        Content::Arrow(arrow) if row.is_stale_write() => request(arrow, snapshot) + " (stale)",
        Content::Arrow(arrow) => request(arrow, snapshot),
        Content::Note(nodes, note) => {
            let took_ms = row.took_ms.filter(|ms| Some(*ms) != row.skipped_ms);
            let after = took_ms.map(|ms| format!(" after {}", round_span(ms)));
            note_label(nodes, note, snapshot) + &after.unwrap_or_default()
        }
        Content::Gap(ms) => format!("{} later", round_span(*ms)),
        Content::Skip(ms) => skipped(*ms),
        Content::Remark { text, .. } => text.clone(),
    };
    if row.n_times > 1 { format!("{label} ×{}", row.n_times) } else { label }
}

/// What a message says: `write $95 · token 2`, `PREPARE -$30`.
fn message(arrow: &Arrow<'_>, snapshot: &Snapshot) -> String {
    match arrow.call.sent.kind.message_params() {
        Some(params) => object_message(&arrow.call, params, snapshot),
        None => client_request(&arrow.call, &arrow.legs[0], snapshot),
    }
}

/// The idempotency key of an update that had no result, whose event would have named it.
fn unused_key(arrow: &Arrow<'_>) -> String {
    let has_failed = |leg: &Leg<'_>| {
        leg.result.is_none_or(|it| matches!(it.kind, TraceKind::Crashed { .. }))
            && matches!(leg.end, End::Arrived | End::Lost(_))
    };
    let id = arrow.call.sent.kind.request_params().and_then(|params| params.id.as_ref());
    match (id.filter(|_| has_failed(&arrow.legs[0])), arrow.call.operation) {
        (Some(id), Verb::Write) => format!(" · key {id}"),
        (Some(id), Verb::Apply) => format!(" · ID {id}"),
        _ => String::new(),
    }
}

fn request(arrow: &Arrow<'_>, snapshot: &Snapshot) -> String {
    let prefix = if arrow.call.is_duplicate { "duplicate " } else { "" };
    let name = format!("{prefix}{}", message(arrow, snapshot)) + &unused_key(arrow);
    let [leg] = arrow.legs.as_slice() else { return name + &tally(&arrow.legs) };
    let is_hidden = |result: &TraceEvent| {
        snapshot.emphasis.names.hides_tokens
            && matches!(result.kind, TraceKind::LeaseGranted { .. })
    };
    let result = leg
        .result
        .filter(|result| arrow.call.reports.is_none() && !is_hidden(result))
        .and_then(|result| kinds::label(Place::Request, result, &snapshot.emphasis.names));
    let result =
        result.or_else(|| routine_response(&arrow.call)).unwrap_or_default() + &version(arrow);
    let has_timed_out = arrow.call.is_abandoned && !arrow.call.is_duplicate;
    match leg.end {
        End::Arrived if arrow.departure.is_some() => format!("late {name}{result}"),
        End::Arrived => name + &result,
        End::InTransit if has_timed_out => name + " times out, still in flight",
        End::Late if has_timed_out => name + " times out",
        End::InTransit if arrow.call.is_abandoned => name + " in flight",
        End::InTransit => name,
        End::Held(_) if snapshot.object(&leg.from).is_some_and(|it| it.host.is_down()) => {
            name + ": not delivered"
        }
        End::Held(_) => name + " in flight",
        End::Late => name + " sent",
        End::Lost(loss) => lost(&name, arrow.call.operation, loss),
    }
}

fn lost(name: &str, operation: &Verb, loss: Loss) -> String {
    match (loss, operation) {
        // These labels can end with a token, a key or a draft, which is not what is lost.
        (
            Loss::Dropped,
            Verb::Write
            | Verb::Modify
            | Verb::Retrieve
            | Verb::Claim
            | Verb::Release
            | Verb::Renew
            | Verb::Call
            | Verb::Confirm,
        ) => {
            format!("lost: {name}")
        }
        (Loss::Dropped, _) => format!("{name} is lost"),
        (Loss::Withdrawn, _) => format!("{name} is withdrawn"),
        _ => format!("{name} fails: {}", loss_name(loss)),
    }
}

/// The version that a read saw or a write made, where writes compare versions.
fn version(Arrow { call, legs, .. }: &Arrow<'_>) -> String {
    match (call.version, legs[0].result.map(|result| &result.kind)) {
        (Some(version), Some(TraceKind::ValueRead { .. })) => format!(" · version {version}"),
        (Some(version), Some(TraceKind::WriteApplied { .. })) => format!(": now version {version}"),
        _ => String::new(),
    }
}

fn loss_name(loss: Loss) -> &'static str {
    match loss {
        Loss::Dropped => "lost",
        Loss::Withdrawn => "withdrawn",
        Loss::Down => "down",
        Loss::Unreachable => "unreachable",
        Loss::Crashed => "crashed",
    }
}

/// How a message to a quorum fared, unless it simply arrived: `: 3 of 5 granted`.
fn tally(legs: &[Leg<'_>]) -> String {
    let is_grant = |result: &TraceEvent| matches!(result.kind, TraceKind::Locked { .. });
    let n_granted = legs.iter().filter(|leg| leg.result.is_some_and(is_grant)).count();
    let n_arrived = legs.iter().filter(|leg| !matches!(leg.end, End::Lost(_))).count();
    match (n_granted, n_arrived, legs.len()) {
        (0, 0, _) => " is lost".to_owned(),
        (0, n_arrived, n) if n_arrived == n => String::new(),
        (0, n_arrived, n) => format!(" · reaches {n_arrived} of {n}"),
        (n_granted, _, n) => format!(": {n_granted} of {n} granted"),
    }
}

/// What a response adds to its request's row.
fn routine_response(call: &Call<'_>) -> Option<String> {
    let response = &call.response?.kind;
    if let TraceKind::ReplyReceived { outcome, .. } = response {
        let is_news = matches!(
            Code::of(response),
            Code::Queued | Code::Missing | Code::OutOfRange | Code::Full
        );
        let is_decision = matches!(call.operation, Verb::Commit | Verb::Abort);
        return match Code::of(response) {
            Code::Prepared => Some(": YES".to_owned()),
            Code::Duplicate if is_decision => Some(": already applied".to_owned()),
            _ => is_news.then(|| format!(": {}", outcome.label())),
        };
    }
    let params = response.message_params()?;
    let text = match (call.operation, params.state) {
        (Verb::Abort, _) if params.answer == Some(Answer::Unknown) => "not stored",
        (Verb::Commit, _) if params.answer == Some(Answer::Already) => "already applied",
        (Verb::Inquire, _) => "undecided",
        (_, state) => state?.into(),
    };
    Some(format!(": {text}"))
}

fn response(Arrow { call, legs, .. }: &Arrow<'_>, took_ms: Option<u64>, names: &Names) -> String {
    let rejection = legs[0].result.filter(|result| needs_own_response(&result.kind));
    let label = match (legs[0].end, rejection, call.response.map(|response| &response.kind)) {
        (End::Lost(Loss::Dropped), Some(it), _) if it.kind.rejection().is_some() => {
            "rejection is lost".to_owned()
        }
        (End::Lost(Loss::Dropped), ..) => "response is lost".to_owned(),
        (End::Lost(_), ..) => "no response".to_owned(),
        (_, Some(_), _) if legs.len() > 1 => return format!("{} rejected", legs.len()),
        (_, Some(_), _) if let Some(version) = call.version => {
            format!("rejected: the version is now {version}")
        }
        (_, Some(rejection), _) => {
            kinds::label(Place::Response, rejection, names).unwrap_or("rejected".to_owned())
        }
        (.., Some(TraceKind::ReplyReceived { outcome, .. })) if call.operation == Verb::Run => {
            outcome.label()
        }
        _ => format!("the response takes {}", round_span(took_ms.unwrap_or(0))),
    };
    if legs.len() > 1 { format!("{label} ×{}", legs.len()) } else { label }
}

fn client_request(
    call: &Call<'_>,
    Leg { to, result, .. }: &Leg<'_>,
    snapshot: &Snapshot,
) -> String {
    use TraceKind::*;
    let result = result.map(|result| &result.kind);
    let (summary, params) = match &call.sent.kind {
        RequestSent { summary, params, .. } => (summary.clone(), (**params).clone()),
        first => {
            let (_, summary, params) = infer_request(result.unwrap_or(first));
            (summary, params)
        }
    };
    let RequestParams { token, key, value, op, legs, change, .. } = params;
    // Token 0 means that the client has none.
    let token = token.filter(|token| token.get() > 0 && !snapshot.emphasis.names.hides_tokens);
    let with_token = |name: &str| match token {
        Some(token) => format!("{name} · {}", token_label(token.get())),
        None => name.to_owned(),
    };
    let value = match result {
        Some(
            WriteApplied { value, .. } | WriteAdmitted { value, .. } | WriteRefused { value, .. },
        ) => Some(*value),
        _ => value,
    };
    match (call.operation, result) {
        _ if to.object_kind() == Some(ObjectKind::Cache) => summary,
        (Verb::Write, _) => match key.zip(value) {
            Some((key, value)) => with_token(&format!(
                "write {}",
                snapshot.emphasis.names.keyed_value(key.as_str(), value)
            )),
            None => with_token("write"),
        },
        (Verb::Modify, _) if let Some(change) = change => with_token(&change.to_string()),
        (Verb::Select, Some(RowRejected { .. })) => with_token("read"),
        (Verb::Select, _) => "read".to_owned(),
        (Verb::Renew, _) if snapshot.emphasis.renews_to_check => "check (renew)".to_owned(),
        // The token of a read or a release matters only if the request goes wrong.
        (Verb::Read, Some(ReadRefused { .. }))
        | (Verb::Release, Some(ReleaseRefused { .. }))
        | (Verb::Claim | Verb::Renew, _) => with_token(call.operation.as_str()),
        (Verb::Acquire | Verb::Read | Verb::Release | Verb::Lock | Verb::Unlock, _) => {
            call.operation.to_string()
        }
        (Verb::Apply, _) if let Some(op) = op => shard_operation(&op, &snapshot.emphasis.names),
        (Verb::Run, _) if call.is_retry => "retry the transfer".to_owned(),
        (Verb::Run, _) => match legs {
            Some(legs) => {
                let amount = legs.as_slice().iter().map(|leg| leg.delta.get().max(0)).sum();
                format!("transfer {}", dollars(amount))
            }
            None => "transfer".to_owned(),
        },
        (_, Some(HoldResolved { decision, .. } | ResolveSent { decision, .. })) => {
            forced(*decision)
        }
        (Verb::Prepare, _) if let Some(delta) = value => {
            format!("PREPARE {}", signed_dollars(delta))
        }
        (Verb::Commit | Verb::Abort, _) => message_name(call.operation),
        (Verb::Get, _) => "read the Lease".to_owned(),
        (Verb::Put, _) => "update the Lease".to_owned(),
        (Verb::Delete, _) => "delete the Lease".to_owned(),
        _ => summary,
    }
}

fn forced(decision: Decision) -> String {
    format!("force {}", decision_name(decision))
}

/// `views + 1`, `hall = 0`.
fn shard_operation(op: &Op, names: &Names) -> String {
    let (key, sign, number) = match op {
        Op::Put { key, value } => (key, '=', value.get()),
        Op::Add { key, amount } => {
            (key, if amount.get() < 0 { '-' } else { '+' }, amount.get().abs())
        }
    };
    format!("{key} {sign} {}", names.stored_value(key.as_str(), number))
}

fn object_message(call: &Call<'_>, params: &MessageParams, snapshot: &Snapshot) -> String {
    if let Some(rejection) = call
        .reports
        .and_then(|event| kinds::label(Place::Response, event, &snapshot.emphasis.names))
    {
        return rejection;
    }
    let name = message_name(call.operation);
    let voters = |(is_yes, vote): (bool, &str)| {
        let names = params.votes.iter().filter(|(_, own)| *own == is_yes);
        let names: Vec<_> = names.map(|(name, _)| snapshot.name_of(name.as_str())).collect();
        (!names.is_empty()).then(|| format!("{} voted {vote}", names.join(", ")))
    };
    let votes = [(true, "yes"), (false, "no")].into_iter().filter_map(voters);
    let votes = votes.collect::<Vec<_>>().join("; ");
    let mut label = match (call.operation, params.decision) {
        (Verb::Vote, _) => if params.vote == Some(Vote::Yes) { "YES" } else { "NO" }.to_owned(),
        (Verb::Ack, _) if params.is_nack() => "NACK".to_owned(),
        (Verb::Resolve, Some(decision)) => forced(decision),
        (Verb::Status, Some(decision)) => format!("{name}: {}", decision_name(decision)),
        (Verb::Status, None) => {
            format!("{name}: {}", if params.is_log_lost { "log lost" } else { "undecided" })
        }
        (Verb::Promise, _) if votes.is_empty() => format!("{name}: no votes"),
        _ if !votes.is_empty() => format!("{name}: {votes}"),
        _ if let Some(state) = params.state => format!("{name}: {}", <&str>::from(state)),
        _ if let Some(ballot) = params.ballot => format!("{name} {ballot}"),
        _ if let Some(delta) = params.delta => format!("{name} {}", signed_dollars(delta)),
        _ => name,
    };
    if let Some(token) = params.token {
        label += &format!(" · {}", token_label(token.get()));
    }
    // The first epoch is worth a mention once there is a second.
    let sender = snapshot.object(&call.sent.node).map(|object| &object.state);
    let has_epochs =
        matches!(sender, Some(State::Transaction(transaction)) if transaction.fence > 1);
    if let Some(epoch) =
        params.epoch.filter(|it| !snapshot.emphasis.hides_epochs && (has_epochs || *it > 1))
    {
        label += &format!(" · epoch {epoch}");
    }
    label
}

fn has_several_fences(node: &NodeId, snapshot: &Snapshot) -> bool {
    let state = snapshot.object(node).map(|object| &object.state);
    matches!(state, Some(State::Resource(resource)) if resource.marks.len() > 1)
}

fn note_label(nodes: &[NodeId], note: &Note<'_>, snapshot: &Snapshot) -> String {
    let names = &snapshot.emphasis.names;
    let is_whole_host = snapshot
        .host_groups
        .iter()
        .any(|host| host.len() > 1 && host.iter().all(|node| nodes.contains(node)));
    match note {
        Note::Event(event) => match event.kind {
            TraceKind::Crashed { .. } | TraceKind::Restarted { .. } if is_whole_host => {
                format!("the node {}", event_label(event, names))
            }
            _ if nodes.len() > 1 => format!("{} ×{}", event_label(event, names), nodes.len()),
            _ => event_label(event, names),
        },
        Note::FenceRises(mark, Some(key)) if has_several_fences(&nodes[0], snapshot) => {
            format!("{key} row: fence rises to {}", short_token(*mark))
        }
        Note::FenceRises(mark, _) => format!("fence rises to {}", short_token(*mark)),
        Note::Expiry(holder) => {
            let what = match (nodes[0].object_kind(), nodes.len()) {
                (Some(ObjectKind::Apiserver), _) => "Lease expires".to_owned(),
                (_, 1) => "lock expires".to_owned(),
                (_, n) => format!("{n} locks expire"),
            };
            format!("{holder}'s {what}")
        }
        Note::Partition(Some(sender)) => format!("partitioned from {}", snapshot.name_of(sender)),
        Note::Partition(None) => "partitioned".to_owned(),
        Note::Healed => "partition heals".to_owned(),
        Note::Damage(shown) => shown.label.clone(),
    }
}

fn event_label(event: &TraceEvent, names: &Names) -> String {
    let label = match event.kind {
        TraceKind::Crashed { storage: Some(Storage::Lost), .. } => "crashes and loses its storage",
        TraceKind::Crashed { .. } => "crashes",
        TraceKind::Restarted { .. } => "restarts",
        TraceKind::ClockSet { offset_ms: 0 } => "clock is reset",
        TraceKind::ClockSet { offset_ms } => {
            let direction = if offset_ms > 0 { "ahead" } else { "behind" };
            return format!("clock is set {} {direction}", round_span(offset_ms.unsigned_abs()));
        }
        _ => {
            let own = kinds::label(Place::Note, event, names)
                .or_else(|| kinds::client::note(&event.kind));
            return own.unwrap_or_default();
        }
    };
    label.to_owned()
}
