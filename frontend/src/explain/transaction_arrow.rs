//! The arrow for a client's request for a transfer, or for a message of its commit protocol.

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::TraceKind;
use protocol::transaction::Decision;
use protocol::transaction::message::Answer;

use super::arrow::{actor, short_name, with_token};
use super::draft::Draft;
use super::history::{History, Sent};
use crate::playback::summary::weight;
use crate::wording::{capitalize, dollars, named, signed_dollars};

/// The arrow for the event at `index`, which belongs to `sent`.
pub(super) fn draft(history: History<'_>, index: usize, sent: &Sent<'_>) -> Option<Draft> {
    let kind = &history.at(index).kind;
    if sent.from.is_client() {
        return request(history, index, sent);
    }
    let subject = capitalize(&named(&sent.to));
    let summary = with_old_epoch(history, index, sent);
    let message = |weight| Draft::new(summary.clone(), weight);
    let verb = |delta: i64| if delta < 0 { "pays" } else { "receives" };
    Some(match kind {
        TraceKind::Prepared { delta, under, .. } => {
            let detail =
                under.as_ref().map_or(String::new(), |grant| with_token(" with ", grant.token));
            let amount = signed_dollars(*delta);
            message(weight::VOTE).saying(format!("{subject} votes yes on {amount}{detail}."))
        }
        TraceKind::PrepareRefused { reason, delta, available, .. } => {
            let reason = match reason.as_str() {
                "insufficient_funds" => {
                    format!("{} exceeds the {} available", dollars(-delta), dollars(*available))
                }
                "fenced" => "the token is stale".to_owned(),
                "already_aborted" => "it has already aborted".to_owned(),
                "stale_coordinator" => "it has stored a later epoch".to_owned(),
                other => other.replace('_', " "),
            };
            message(weight::DECISIVE).saying(format!("{subject} votes no: {reason}."))
        }
        TraceKind::HoldCommitted { delta, transaction, .. } if sent.operation == "commit" => {
            let label =
                summary.replacen("COMMIT", &format!("COMMIT {}", signed_dollars(*delta)), 1);
            let amount = dollars(delta.abs());
            Draft::new(label, weight::EFFECT).saying(format!(
                "{subject} commits `{transaction}`, and {} {amount}.",
                verb(*delta)
            ))
        }
        TraceKind::HoldAborted { delta, .. } if sent.operation == "abort" => {
            let amount = dollars(delta.abs());
            message(weight::EFFECT)
                .saying(format!("{subject} aborts, and never {} {amount}.", verb(*delta)))
        }
        TraceKind::TombstoneLeft { .. } => {
            Draft::new("ABORT → tombstone".to_owned(), weight::EFFECT)
                .saying(format!("{subject} gets ABORT first, and stores a tombstone."))
        }
        _ if history.is_forgotten_abort(index) => {
            Draft::new("ABORT → not stored".to_owned(), weight::EFFECT)
                .saying(format!("{subject} gets ABORT first, and stores nothing."))
        }
        TraceKind::DecisionRefused { answer, .. } => {
            let (name, state) = (short_name(sent), answer.as_str());
            let (label, reason) = match answer {
                Answer::Stale => (summary, "it has stored a later epoch".to_owned()),
                Answer::Unknown => (summary, "it never voted".to_owned()),
                // With its epoch, the message would seem to have been fenced off.
                _ => (format!("{name} → already {state}"), format!("it has already {state}")),
            };
            Draft::new(label, weight::DECISIVE)
                .saying(format!("{subject} rejects {name}: {reason}."))
        }
        TraceKind::VoteIgnored { .. } => {
            Draft::new(format!("{} → ignored", short_name(sent)), weight::EFFECT)
        }
        TraceKind::HoldResolved { decision, .. } => forced(*decision, sent),
        TraceKind::MessageDelivered { operation, .. } => {
            let weight = match operation.as_str() {
                "ack" | "precommitted" | "accepted" | "promise" => weight::TRAILING,
                "commit" | "abort" | "status" | "state_report" | "precommit" => weight::EFFECT,
                "prepare" => weight::VOTE,
                _ => weight::REQUEST,
            };
            let name = short_name(sent);
            let sentence = format!("{subject} gets {name} from {}.", named(&sent.from));
            let label = match [&sent.from, &sent.to].map(NodeId::object_kind) {
                [_, Some(ObjectKind::Acceptor)] => name,
                // The arrows of a quorum run side by side.
                [Some(ObjectKind::Acceptor), _] => format!("{}: {name}", sent.from.name()),
                _ => summary,
            };
            Draft::new(label, weight).saying(sentence)
        }
        _ => return None,
    })
}

/// A client's request to a coordinator or a participant.
fn request(history: History<'_>, index: usize, sent: &Sent<'_>) -> Option<Draft> {
    let (who, is_run) = (actor(&sent.from), sent.operation == "run");
    let is_retry = || {
        let began = history.last(sent.index.unwrap_or(index), &|earlier| {
            matches!(&earlier.kind, TraceKind::RequestSent { to, operation, .. }
                if *to == sent.to && operation == "run")
        });
        began.is_some()
    };
    Some(match &history.at(index).kind {
        TraceKind::PreparingRecorded { .. } if is_run && is_retry() => {
            Draft::new("retry".to_owned(), weight::EFFECT)
                .saying(format!("{who}'s request starts a second vote."))
        }
        TraceKind::PreparingRecorded { legs, .. } if is_run => {
            let amount = dollars(legs.iter().map(|leg| leg.delta.get().max(0)).sum());
            Draft::new(format!("transfer {amount}"), weight::REQUEST)
                .saying(format!("{who} starts a transfer of {amount}."))
                .or(amount)
        }
        TraceKind::ReplyReceived { outcome, .. } if is_run && is_retry() => {
            Draft::new(format!("retry → {outcome}"), weight::EFFECT).or("retry".to_owned())
        }
        TraceKind::RunRefused { .. } => Draft::new("retry".to_owned(), weight::DECISIVE),
        TraceKind::AccountOpened { .. } => Draft::new(sent.summary.clone(), weight::TRAILING),
        TraceKind::HoldResolved { decision, .. } | TraceKind::ResolveSent { decision, .. } => {
            forced(*decision, sent)
        }
        _ => return None,
    })
}

/// A heuristic decision.
fn forced(decision: Decision, sent: &Sent<'_>) -> Draft {
    let (who, decision) = (capitalize(&actor(&sent.from)), decision.as_str().to_ascii_uppercase());
    Draft::new(format!("{who} forces {decision}"), weight::FAULT)
        .or(format!("force {decision}"))
        .saying(format!("{who} forces {decision} at {}.", named(&sent.to)))
        .or(decision)
}

/// The message's summary. It names the first epoch only if a later one began before it arrived.
fn with_old_epoch(history: History<'_>, index: usize, sent: &Sent<'_>) -> String {
    let later_epoch = || {
        history.last_in(sent.index?, index, &|event| {
            event.node == sent.from
                && matches!(
                    event.kind,
                    TraceKind::PreparingRecorded { fence: 2.., .. }
                        | TraceKind::RecoveryStarted { fence: 2.., .. }
                )
        })
    };
    match sent.summary.contains("epoch") || later_epoch().is_none() {
        true => sent.summary.clone(),
        false => format!("{} · epoch 1", sent.summary),
    }
}
