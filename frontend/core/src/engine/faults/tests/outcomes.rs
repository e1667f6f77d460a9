//! Checks that the log has what an entry's title and description promise the learner.

use protocol::ids::NodeId;
use protocol::trace::{TraceEvent, TraceKind, Verb, sender_of};

use crate::engine::faults::Experiment;
use crate::playback::Names;
use crate::testing::test_logs::COURSE;

type Check = Result<(), &'static str>;

fn ensure(condition: bool, problem: &'static str) -> Check {
    if condition { Ok(()) } else { Err(problem) }
}

fn is(event: &TraceEvent, name: &str, tags: &str) -> bool {
    let is_on_node = name.is_empty() || event.node.name().eq_ignore_ascii_case(name);
    is_on_node && tags.split('|').any(|tag| tag == event.kind.tag())
}

/// Checks that the events have these nodes and tags, in this order. An empty name matches any node.
fn in_order(events: &[TraceEvent], expected: &[(&str, &str)]) -> Check {
    let mut events = events.iter();
    let is_complete = expected.iter().all(|(name, tags)| events.any(|event| is(event, name, tags)));
    ensure(is_complete, "the promised events are not in the log")
}

pub(super) fn is_transfer(event: &TraceEvent) -> bool {
    matches!(&event.kind, TraceKind::RequestSent { operation, .. } if operation == Verb::Run)
}

/// The entry has run from `log[start]` on.
pub(super) fn check(entry: &Experiment, names: &Names, log: &[TraceEvent], start: usize) -> Check {
    let (title, description, events) = (&*entry.title, &*entry.description, &log[start..]);
    let transfer = events.iter().rposition(is_transfer).map(|index| &events[index..]);
    let announces_transfer = description.contains("new transfer");
    ensure(announces_transfer == transfer.is_some(), "the description hides a new transfer")?;
    let coordinator = match transfer.map(|events| &events[0].kind) {
        Some(TraceKind::RequestSent { to, .. }) => to.name(),
        _ => "",
    };
    let is_own = |event: &&TraceEvent| match &event.kind {
        TraceKind::Prepared { transaction, .. }
        | TraceKind::PrepareRefused { transaction, .. }
        | TraceKind::HoldCommitted { transaction, .. } => transaction.as_str() == coordinator,
        _ => true,
    };
    let transfer = &transfer.unwrap_or_default().iter().filter(is_own).cloned().collect::<Vec<_>>();
    let moves_clock = events.iter().any(|event| is(event, "", "clock_set"));
    ensure(!moves_clock || title.starts_with("Jump"), "a clock was moved")?;
    let object = object_in(title, events, names).unwrap_or("no such object");
    let both_vote = [("", "prepared"), ("", "prepared")];
    let crashed = (coordinator, "crashed");
    match title.split(' ').collect::<Vec<_>>()[..] {
        ["Pause", .., client, "until", "it", "is", "replaced"] => takeover(client, log, start),
        ["Write", ..] => stale_request(description, log, "write_applied|write_refused"),
        ["Transfer", ..] => stale_request(description, log, "prepared|prepare_refused"),
        ["Lose", .., client, _, "request"] => {
            let client = client.trim_end_matches("'s");
            in_order(events, &[(client, "request_sent"), (client, "reply_dropped")])
        }
        ["Hold", client, _, "request", ..] => {
            let client = client.trim_end_matches("'s");
            in_order(events, &[(client, "request_sent"), (client, "request_held")])?;
            ensure(in_order(events, &[(client, "reply_received")]).is_err(), "it got a response")
        }
        ["Deliver", client, "held", _] => {
            in_order(events, &[(client.trim_end_matches("'s"), "request_released")])
        }
        ["Crash", client, "in", "its", "job"] => in_order(events, &[(client, "job_moved")]),
        ["Run", "the", "rest", "of", client, "job"] => {
            in_order(events, &[(client.trim_end_matches("'s"), "request_sent")])
        }
        ["Wait", "until", "the", "locks", "expire"] => {
            let expiry = |event: &TraceEvent| match event.kind {
                TraceKind::Locked { expires_at_ms, .. }
                | TraceKind::LeaseGranted { expires_at_ms, .. } => Some(expires_at_ms),
                _ => None,
            };
            let now_ms = events.last().map(|event| event.at_ms);
            ensure(log.iter().filter_map(expiry).max() < now_ms, "a lock is still held")
        }
        ["Wait", "until", "the", "keys", "expire"] => in_order(events, &[("", "key_forgotten")]),
        ["Lose", ..] => {
            let object = if title.contains(" from ") { object } else { "" };
            let handled = "write_applied|operation_applied";
            in_order(events, &[(object, handled), ("", "reply_dropped"), ("", "reply_received")])
        }
        ["Crash", "the", "coordinator", "before", "it", "decides"] => {
            in_order(transfer, &[both_vote[0], both_vote[1], crashed])?;
            ensure(in_order(transfer, &[(coordinator, "decision_recorded")]).is_err(), "it decided")
        }
        ["Crash", "the", "coordinator", "before", "it", "tells", "anyone"] => {
            in_order(transfer, &[both_vote[0], both_vote[1], crashed])?;
            in_order(transfer, &[(coordinator, "decision_recorded"), crashed])
        }
        ["Crash", "the", "coordinator", "before", payee, "is", "told"] => {
            in_order(transfer, &[(payee, "prepared"), ("", "hold_committed"), crashed])?;
            ensure(in_order(transfer, &[(payee, "hold_committed")]).is_err(), "the payee was told")
        }
        [verb, "the", "shared", "node", ..] => {
            let tag = if verb == "Crash" { "crashed" } else { "restarted" };
            in_order(events, &["tx-1", "tx-2", "tx-3"].map(|name| (name, tag)))
        }
        ["Crash", ..] if description.contains("lock") => {
            lost_lock(description, object, "crashed", log)
        }
        ["Jump", ..] => lost_lock(description, object, "clock_set", log),
        ["Crash", ..] => in_order(events, &[(object, "crashed")]),
        ["Partition", account] => partition(account, announces_transfer, log, start),
        [account, "votes", "no"] => in_order(transfer, &[(account, "prepare_refused")]),
        ["Try", "to", "spend", owner, ..] => {
            in_order(transfer, &[(owner.trim_end_matches("'s"), "prepared|prepare_refused")])
        }
        ["Restart", ..] => in_order(events, &[(object, "restarted")]),
        ["Resume", client] if description.contains("its update") => {
            in_order(events, &[(client, "client_resumed"), (client, "request_sent")])
        }
        ["Resume", client] => in_order(events, &[(client, "client_resumed")]),
        ["Heal", ..] => in_order(events, &[(object, "faults_set")]),
        ["Let", account, "time", "out"] => in_order(events, &[(account, "alarm_fired")]),
        ["Delete", ..] => {
            in_order(events, &[("", "election_deleted"), ("", "belief_gained")])?;
            successor_works(log, start)
        }
        _ => panic!("no check for {title}"),
    }
}

/// The ID of the object that `title` names, by its ID, its role or its name in a lesson.
fn object_in<'a>(title: &str, events: &'a [TraceEvent], names: &Names) -> Option<&'a str> {
    let mut roles = names.clone();
    roles.set_story(&[]);
    let is_named = |node: &&NodeId| {
        let story = COURSE.lessons.iter().flat_map(|it| &it.focus).flat_map(|step| &step.names);
        let own = story.filter(|(other, _)| other == *node).map(|(_, name)| name.clone());
        own.chain([names.phrase(node), roles.phrase(node)]).any(|name| title.contains(&name))
    };
    events.iter().map(|event| &event.node).find(is_named).map(NodeId::name)
}

fn tokens(log: &[TraceEvent]) -> impl DoubleEndedIterator<Item = (&str, u64)> {
    log.iter().filter_map(|event| match event.kind {
        TraceKind::BeliefGained { token, .. } => Some((event.node.name(), token.get())),
        _ => None,
    })
}

fn takeover(client: &str, log: &[TraceEvent], start: usize) -> Check {
    in_order(&log[start..], &[(client, "client_paused"), ("", "belief_gained")])?;
    let last = log.iter().rfind(|event| is(event, client, "client_paused|client_resumed"));
    ensure(last.is_some_and(|event| event.kind == TraceKind::ClientPaused), "it is not paused")?;
    successor_works(log, start)
}

/// The last client to gain the lease has a new token, and no fence rejects it.
fn successor_works(log: &[TraceEvent], start: usize) -> Check {
    let (successor, token) = tokens(log).next_back().ok_or("no takeover")?;
    let is_newest = tokens(log).all(|(client, other)| client == successor || other < token);
    // A lease authority chooses its tokens, but an elected leader derives its own.
    let is_election = in_order(&log[start..], &[("", "election_stored")]).is_ok();
    ensure(is_newest || !is_election, "the successor has an old token")?;
    let gained = log.iter().rposition(|event| is(event, "", "belief_gained")).unwrap_or(start);
    let rejected = ("", "claim_refused|read_refused|write_refused|loss_noticed");
    ensure(in_order(&log[gained..], &[rejected]).is_err(), "the successor is rejected")
}

fn stale_request(description: &str, log: &[TraceEvent], tags: &str) -> Check {
    let sent = log.iter().rposition(|event| is(event, "", "request_sent")).ok_or("no request")?;
    let handled = log[sent..].iter().find(|event| is(event, "", tags)).ok_or("it never arrived")?;
    let client = log[sent].node.name();
    ensure(description.split(' ').any(|word| word == client), "another client sent it")?;
    let token = match &handled.kind {
        TraceKind::WriteApplied { token, .. }
        | TraceKind::WriteRefused { presented: token, .. } => token,
        TraceKind::Prepared { under: Some(grant), .. }
        | TraceKind::PrepareRefused { under: Some(grant), .. } => &grant.token,
        _ => return Err("it has no token"),
    };
    match description.contains("token") {
        true => ensure(tokens(log).any(|it| it == (client, token.get())), "the token is forged")?,
        false => ensure(token.get() == 0, "the description hides a token")?,
    }
    let holder = log.iter().rev().find_map(|event| match &event.kind {
        TraceKind::LeaseGranted { holder, .. } => Some(holder.as_str()),
        TraceKind::ElectionStored { holder, .. } => holder.as_deref(),
        _ => None,
    });
    ensure(holder != Some(client), "the token is not stale")
}

/// The server held the lock of the client that the description names, until the fault.
fn lost_lock(description: &str, server: &str, fault: &str, log: &[TraceEvent]) -> Check {
    let at = log.iter().rposition(|event| is(event, server, fault)).ok_or("no fault")?;
    let changes = "locked|unlocked|clock_set|crashed";
    let keeps_storage = |it: &TraceEvent| matches!(it.kind, TraceKind::Crashed { storage, .. } if storage != Some(protocol::trace::Storage::Lost));
    let lock = log[..at]
        .iter()
        .rfind(|it| is(it, server, changes) && !keeps_storage(it))
        .ok_or("no lock")?;
    let TraceKind::Locked { ttl_ms, .. } = lock.kind else { return Err("no lock") };
    let holder = lock.request.as_ref().and_then(sender_of).ok_or("no holder")?;
    ensure(lock.at_ms + ttl_ms > log[at].at_ms, "the lock had expired")?;
    ensure(description.contains(&format!("{holder}'s lock")), "it was another client's lock")?;
    in_order(&log[at..], &[("", "majority_gained|majority_missed")])
}

fn partition(account: &str, is_new: bool, log: &[TraceEvent], start: usize) -> Check {
    in_order(&log[start..], &[(account, "faults_set")])?;
    let last = |log: &[TraceEvent], tags| log.iter().rposition(|event| is(event, account, tags));
    let is_in_doubt = |log| last(log, "prepared") > last(log, "hold_committed|hold_aborted");
    match is_new {
        true => {
            ensure(!is_in_doubt(&log[..start]), "it ignores the transfer on screen")?;
            ensure(is_in_doubt(log), "the participant is not in doubt")
        }
        false => {
            ensure(last(&log[start..], "message_delivered").is_none(), "a message got through")
        }
    }
}
