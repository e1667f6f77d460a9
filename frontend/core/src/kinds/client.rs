//! A client's card and notes in the diagram.

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{JobTurn, Marker, TraceKind};

use super::card::{Card, Moment};
use crate::playback::{Activity, Client, Code, Object, Snapshot, State, Tone};
use crate::wording::{countdown, dollars, token_label};

/// The note for a client's own event.
pub fn note(event: &TraceKind) -> Option<String> {
    Some(match event {
        TraceKind::ClientPaused => "pauses".to_owned(),
        TraceKind::ClientResumed { .. } => "resumes".to_owned(),
        TraceKind::JobMoved { turn, condition, .. } => match (turn, condition) {
            (JobTurn::Begins | JobTurn::Continues, _) => return None,
            (JobTurn::Stops, Some(condition)) => format!("stops: {condition}"),
            (JobTurn::Stops, None) => "gives up".to_owned(),
            (JobTurn::Retries, _) => "starts over".to_owned(),
            (JobTurn::Crashes, _) => "crashes".to_owned(),
        },
        TraceKind::MajorityGained { n_servers: 1, .. } => "has the lock".to_owned(),
        TraceKind::MajorityGained { n_locked, n_servers, .. } => {
            format!("{n_locked} of {n_servers}: has the lock")
        }
        TraceKind::MajorityMissed { n_locked, n_servers, .. } if 2 * n_locked > *n_servers => {
            format!("{n_locked} of {n_servers}, but too late")
        }
        TraceKind::MajorityMissed { n_locked, n_servers, .. } => {
            format!("{n_locked} of {n_servers}: no quorum")
        }
        TraceKind::ClientRefrained { .. } => "skips its request".to_owned(),
        TraceKind::BeliefLost { .. } if Code::of(event) == Code::Deadline => {
            "checks its lease: expired".to_owned()
        }
        _ if let Some(Marker::Follows { leader, .. }) = event.marker() => {
            format!("sees that {leader} leads")
        }
        TraceKind::Noted(_) => match event.conclusion()? {
            Code::Valid => "checks its lease: valid".to_owned(),
            Code::NoRoute => "finds no route".to_owned(),
            _ => return None,
        },
        _ => return None,
    })
}

/// What the client believes that it holds, and whether that is true.
pub fn card(client: &Client, moment: Moment<'_>, transfers: &[NodeId]) -> Card {
    let belief = belief(client, moment);
    let mut card = match client.activity {
        Activity::Paused { since_ms } => paused(client, belief, since_ms, moment),
        _ if client.is_down => Card { is_down: true, ..Card::new("crashed", Tone::Fault) },
        _ => belief.unwrap_or_else(|| without_belief(client, moment, transfers)),
    };
    card.add_clock(client.clock_offset_ms, moment.elapsed_ms());
    card
}

/// What a paused client will act on when it resumes: its last read, and its `belief` in a lock.
fn paused(client: &Client, belief: Option<Card>, since_ms: u64, moment: Moment<'_>) -> Card {
    let mut card = Card { is_down: true, ..Card::new("paused", Tone::Fault) };
    if let Some((read, value)) = client.last_read(&moment.snapshot.emphasis.names) {
        let (text, short) = match moment.snapshot.shows_versions(&read.resource) {
            true => {
                let short = format!("{value}, version {}", read.version);
                (format!("remembers {short}"), short)
            }
            false => (format!("remembers {value}"), format!("read {value}")),
        };
        card.add_either(text, short, Tone::Plain);
    }
    if let Some(Card { value, tone, .. }) = belief {
        let state = if tone == Tone::Held { "valid" } else { "stale" };
        card.add_either(format!("{value}: {state}"), state, tone);
    }
    // On held time, the row of the skip says how long the pause is.
    if moment.is_running && !moment.snapshot.emphasis.hides_timers && !moment.snapshot.holds_time()
    {
        card.add(format!("for {}", countdown(moment.now_ms.saturating_sub(since_ms))), Tone::Fault);
    }
    card
}

fn belief(client: &Client, Moment { snapshot, now_ms, .. }: Moment<'_>) -> Option<Card> {
    // A paused client's card appends whether the value is valid.
    let is_paused = matches!(client.activity, Activity::Paused { .. });
    let (value, role, is_true) = match (client.beliefs.last(), &client.majority) {
        (Some(latest), _) => {
            let is_elected = latest.lease.object_kind() == Some(ObjectKind::Apiserver);
            let is_true = |belief| snapshot.is_belief_true(&client.node, belief, now_ms);
            let role = if is_elected { "leader" } else { "holder" };
            let is_true = client.beliefs.iter().all(is_true);
            let value = match snapshot.emphasis.names.hides_tokens {
                true if is_paused => "lease".to_owned(),
                true => return Some(without_token("lease", is_true)),
                false => token_label(client.token_for(latest).get()),
            };
            (value, role, is_true)
        }
        (None, Some(majority)) => {
            let is_true = snapshot.has_majority(majority, now_ms);
            let value = match majority.n_servers {
                1 if is_paused => "lock".to_owned(),
                1 => return Some(without_token("lock", is_true)),
                n_servers => format!("{} of {n_servers}", majority.n_locked),
            };
            (value, "holder", is_true)
        }
        (None, None) => return None,
    };
    let mut card = Card::new(value, if is_true { Tone::Held } else { Tone::Warning });
    match is_true {
        // Its consequence, such as "two holders", says more.
        true if snapshot.emphasis.consequence(&client.node).is_some() => {}
        true => card.add(role, card.tone),
        false => card.add(format!("stale {role}"), card.tone),
    }
    Some(card)
}

fn without_token(lock: &str, is_valid: bool) -> Card {
    match is_valid {
        true => Card::new(format!("has the {lock}"), Tone::Held),
        false => Card::new(format!("lost its {lock}"), Tone::Warning),
    }
}

fn without_belief(
    client: &Client,
    Moment { snapshot, now_ms, .. }: Moment<'_>,
    transfers: &[NodeId],
) -> Card {
    let plain = |value: &str| Card::new(value, Tone::Plain);
    if is_awaiting_outcome(client, snapshot) {
        return plain("waiting");
    }
    let outcomes = client.outcomes.iter().filter(|it| transfers.contains(&it.transaction));
    if let Some(outcome) = outcomes.max_by_key(|it| it.index) {
        let mut card = plain(&outcome.label);
        if transfers.iter().any(|other| *other != outcome.transaction) {
            let name = snapshot.emphasis.names.short(&outcome.transaction);
            let amount = amount_of(snapshot, &outcome.transaction);
            card.add_either(format!("from {name}"), amount.unwrap_or(name), Tone::Plain);
        }
        return card;
    }
    let has = |kind| snapshot.objects.iter().any(|object| object.kind == kind);
    let has_open_request = snapshot.open_trips_from(&client.node).next().is_some();
    match snapshot.objects.iter().any(|lease| snapshot.holds(&client.node, &lease.node, now_ms)) {
        // The grant is on its way, and the card must not deny what the lease's card shows.
        true if client.has_new_grant || has_open_request => plain("waiting"),
        true if client.has_given_up => {
            let mut card = plain("backs off");
            card.add_either("still the lease's holder", "still holder", Tone::Warning);
            card
        }
        true => {
            let mut card = plain(if snapshot.emphasis.names.hides_tokens {
                "no response"
            } else {
                "no token"
            });
            card.add_either("unaware of its grant", "unaware", Tone::Warning);
            card
        }
        false if let Some(status) = &client.job_status => plain(status),
        false if has(ObjectKind::Lease) || has(ObjectKind::Apiserver) => plain("no lease"),
        false if has(ObjectKind::Server) => plain("no lock"),
        false => plain("idle"),
    }
}

/// The largest leg of a transfer, which tells it from another where its name doesn't fit.
fn amount_of(snapshot: &Snapshot, transfer: &NodeId) -> Option<String> {
    let State::Transaction(state) = &snapshot.object(transfer)?.state else { return None };
    state.legs.iter().map(|leg| leg.delta.abs()).max().map(dollars)
}

/// The object whose response the diagram has yet to draw for `client`.
pub fn awaited<'a>(client: &'a Client, snapshot: &Snapshot) -> Option<&'a NodeId> {
    let Activity::Waiting { on } = &client.activity else { return None };
    let is_waiting = match on.object_kind() {
        Some(ObjectKind::Transaction) => is_awaiting_outcome(client, snapshot),
        _ => snapshot.open_trips_from(&client.node).any(|trip| trip.result.is_none()),
    };
    is_waiting.then_some(on)
}

/// A script may collect a transfer's outcome only in a later step, long after it has ended.
fn is_awaiting_outcome(client: &Client, snapshot: &Snapshot) -> bool {
    let Activity::Waiting { on } = &client.activity else { return false };
    let is_answered =
        client.outcomes.last().is_some_and(|outcome| outcome.index + 1 == snapshot.cursor);
    on.object_kind() == Some(ObjectKind::Transaction)
        && !is_answered
        && !snapshot.object(on).is_some_and(Object::is_finished)
}
