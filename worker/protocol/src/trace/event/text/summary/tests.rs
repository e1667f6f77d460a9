use serde_json::json;

use super::*;
use crate::ids::NodeId;
use crate::object::{Reply, Request};
use crate::transaction::message::Message;

/// What the decoder should find in a message, taken from the message's own fields.
fn params_of(message: &Message) -> MessageParams {
    let mut params = MessageParams::default();
    let yes_or_no = |(name, vote): (&Name, &Vote)| (name.clone(), *vote == Vote::Yes);
    match message {
        Message::Prepare { delta, fence, under, .. } => {
            (params.delta, params.epoch) = (Some(*delta), Some(*fence));
            params.token = under.as_ref().map(|grant| grant.token);
        }
        Message::Commit { fence, .. } | Message::Abort { fence, .. } => params.epoch = Some(*fence),
        Message::Resolve { decision, .. } => params.decision = Some(*decision),
        Message::Status { decision, is_lost, .. } => {
            (params.decision, params.is_log_lost) = (*decision, *is_lost);
        }
        Message::Vote { vote, .. } => params.vote = Some(*vote),
        Message::Ack { decision, answer, .. } | Message::Resolved { decision, answer } => {
            (params.decision, params.answer) = (Some(*decision), Some(*answer));
        }
        Message::StateReport { standing, .. } => params.state = Some(*standing),
        Message::Ballot { ballot, .. } | Message::Outvoted { ballot, .. } => {
            params.ballot = Some(*ballot);
        }
        Message::Accept { ballot, votes, .. } => {
            params.ballot = Some(*ballot).filter(|ballot| *ballot > 0);
            params.votes = votes.iter().map(yes_or_no).collect();
        }
        Message::Accepted { votes, .. } => params.votes = votes.iter().map(yes_or_no).collect(),
        Message::Promise { votes, .. } => {
            params.votes = votes.iter().map(|(name, it)| yes_or_no((name, &it.vote))).collect();
        }
        Message::Precommit { .. }
        | Message::Precommitted { .. }
        | Message::Inquire { .. }
        | Message::StateRequest { .. }
        | Message::Forget => {}
    }
    params
}

#[test]
fn every_message_survives_its_summary() {
    // The accounts' names are words that the summaries use too.
    let votes = json!({ "ballot": "yes", "yes": { "no": "fenced" } });
    let bodies = [
        json!({ "delta": -30, "fence": 1, "decision": "commit", "answer": "applied", "vote": "yes",
            "ballot": 0, "standing": "prepared", "votes": {} }),
        json!({ "delta": 5, "fence": 12, "decision": "abort", "answer": "committed", "ballot": 18,
            "vote": { "no": "insufficient_funds" }, "under": { "lease": "pay", "token": 7 },
            "standing": "precommitted", "votes": votes }),
        json!({ "fence": 2, "decision": null, "is_lost": true, "ballot": 3,
            "votes": { "alice": { "ballot": 0, "vote": "yes" } } }),
        json!({ "fence": 2, "decision": null }),
    ];
    let kinds = crate::ids::ObjectKind::ALL;
    for operation in kinds.into_iter().flat_map(Message::sent_by) {
        let messages = bodies.iter().filter_map(|body| {
            let mut all = json!({ "message": operation, "leg": 0, "attempt": 1, "reason": "why",
                "transaction": "t" });
            all.as_object_mut().unwrap().extend(body.as_object().unwrap().clone());
            serde_json::from_str::<Message>(&all.to_string()).ok()
        });
        let messages: Vec<_> = messages.collect();
        assert!(messages.len() >= 2, "{operation}");
        for message in messages {
            let sent = TraceKind::MessageSent {
                to: NodeId::Lab,
                operation: message.operation().into(),
                summary: message.summary_with_epoch(),
                reply_to: None,
            };
            assert_eq!(sent.message_params(), Some(params_of(&message)), "{sent:?}");
        }
    }
}

#[test]
fn requests_and_responses_survive_their_summaries() {
    let write = json!({ "lease": "orders", "token": 3, "key": "balance", "value": -5 });
    let write = Request::Write(serde_json::from_value(write).unwrap()).sent_to(NodeId::Lab);
    assert_eq!((write.written_value(), write.lock_value()), (Some(-5), None));

    let lock = json!({ "value": "web-1-2", "ttl_ms": 1_000 });
    let lock = Request::Lock(serde_json::from_value(lock).unwrap()).sent_to(NodeId::Lab);
    assert_eq!((lock.lock_value(), lock.written_value()), ("web-1-2".try_into().ok(), None));

    let mut world = crate::sim::World::new(0, crate::rules::Preset::Repaired);
    let put = json!({ "name": "jobs", "spec": { "holderIdentity": "A, version 9" } });
    let put = Request::PutLease(serde_json::from_value(put).unwrap());
    let server = NodeId::try_from("apiserver/jobs".to_owned()).unwrap();
    let ticket = world.submit(&server, &crate::host::Envelope::default(), put);
    let Some(crate::sim::Answer::Reply { reply, .. }) = world.answer(ticket) else { panic!() };
    let (outcome, summary) = (reply.code(), Reply::summary(&reply));
    let received = TraceKind::ReplyReceived { from: server, outcome, summary };
    assert_eq!(received.lease_version(), Some(1), "{received:?}");
}

#[test]
fn notes_survive_their_text() {
    assert_eq!(
        TraceKind::leader_seen("a leads b", "jobs").seen_leader(),
        Some(("a leads b", "jobs"))
    );
    assert_eq!(TraceKind::route_missing("gateway").missing_route(), Some("gateway"));
    assert_eq!(TraceKind::noted(TraceKind::divergence_text("Why.")).divergence(), Some("Why."));
    assert_eq!(TraceKind::noted("B leads jobs".to_owned()).seen_leader(), None);
}
