//! The faults of a script's own jobs, and the ways to continue from them.

use protocol::ids::{Label, NodeId, ObjectKind};
use protocol::provider::Provider;
use protocol::trace::{TraceEvent, TraceKind};

use super::{Experiment, Lab};
use crate::engine::job::controller::{Action, outlasting_ms, wait};
use crate::engine::job::{Place, is_paused, places};
use crate::playback::trip::Fate;
use crate::wording::span;

fn entry(lab: &Lab<'_>, title: String, description: String, commands: Vec<String>) -> Experiment {
    let mut experiment = Experiment { title, description, ..lab.begin() };
    commands.into_iter().for_each(|command| experiment.push(command));
    experiment
}

/// The clients that can run.
fn running<'a>(lab: &Lab<'a>) -> Vec<Place<'a>> {
    let all = places(lab.script, lab.variant, lab.log, lab.log.len()).into_iter();
    all.filter(|it| it.next.is_some() && !is_paused(&lab.state, it.interpreter.client)).collect()
}

/// A wait that outlasts every lock that has been granted, or that the functions ask for.
fn long_wait_ms(lab: &Lab<'_>) -> u64 {
    let ttls_ms = lab.log.slice(0..lab.log.len()).filter_map(|event| match event.kind {
        TraceKind::LeaseGranted { ttl_ms, .. } | TraceKind::Locked { ttl_ms, .. } => Some(ttl_ms),
        TraceKind::KeyChanged { ttl_ms, .. } => ttl_ms,
        _ => None,
    });
    let stated_ms = lab.script.code(lab.variant).map(|code| code.longest_ttl_ms());
    outlasting_ms(ttls_ms.chain(stated_ms).max().unwrap_or(0))
}

/// Each fault strikes a client's next line, because a response can lead it past any later one. The
/// list may be cut short, so the client that has acted last comes first.
pub(super) fn faults(lab: &Lab<'_>) -> Vec<Experiment> {
    let (mut all, mut clients) = (Vec::new(), running(lab));
    let is_move = |event: &&TraceEvent| matches!(event.kind, TraceKind::JobMoved { .. });
    let last = lab.log.slice(0..lab.log.len()).rfind(is_move).map(|event| event.node.name());
    clients.sort_by_key(|it| Some(it.interpreter.client.as_str()) != last);
    for Place { interpreter, next, is_working } in clients {
        let client = interpreter.client.as_str();
        if let Some((_, call)) = next.filter(|(_, call)| !["sleep", "clock"].contains(&&**call)) {
            all.push(entry(
                lab,
                format!("Lose the response to {client}'s {call} request"),
                format!("{client} sends its next request, which arrives, but times out."),
                Action::LoseResponse.commands(client),
            ));
            all.push(entry(
                lab,
                format!("Hold {client}'s {call} request until it times out"),
                format!("{client} gives up on its next request, which can still arrive later."),
                Action::DelayRequest.commands(client),
            ));
            all.extend((call == "confirm").then(|| {
                entry(
                    lab,
                    format!("Decline {client}'s payment"),
                    "The confirmation leaves the payment processing, and it fails later."
                        .to_owned(),
                    Action::DeclinePayment.commands(client),
                )
            }));
        }
        if is_working {
            all.push(entry(
                lab,
                format!("Crash {client} in its job"),
                format!("{client} forgets its place and its variables, and releases nothing."),
                Action::Crash.commands(client),
            ));
        }
    }
    all
}

/// Each client's oldest held request. It outlasts its job, and any script can have one.
fn deliveries(lab: &Lab<'_>) -> Vec<Experiment> {
    let of_client = |client: &Label| {
        let mut held = lab.state.open_trips.iter().filter(|trip| trip.fate == Fate::Held);
        let trip =
            held.find(|it| it.message.client().is_some_and(|it| it.name() == client.as_str()))?;
        let request = if trip.copy > 0 { "duplicate" } else { "request" };
        Some(entry(
            lab,
            format!("Deliver {client}'s held {request}"),
            format!(
                "It reaches {} now, and {client} never learns of that.",
                lab.name(&trip.message.to)
            ),
            vec![format!("deliver request from {client}")],
        ))
    };
    lab.script.declarations.clients.iter().filter_map(of_client).collect()
}

pub(super) fn follow_ups(lab: &Lab<'_>) -> Vec<Experiment> {
    let rest = |Place { interpreter, .. }| {
        let client = interpreter.client.as_str();
        let description = format!("{client} runs until it is done, or has to wait for a lock.");
        entry(
            lab,
            format!("Run the rest of {client}'s job"),
            description,
            Action::Finish.commands(client),
        )
    };
    let mut all = deliveries(lab);
    all.extend(running(lab).into_iter().filter(|_| lab.has_own_jobs()).map(rest));
    if all.is_empty() {
        return all;
    }
    let holds = |client: &Label| {
        lab.shown().any(|lock| {
            lab.state.holds(&NodeId::Client(client.clone()), &lock.node, lab.now_ms)
                || lock.lock_of(client.as_str()).is_some()
        })
    };
    let mut skip = |title: &str, ms: u64| {
        all.push(entry(
            lab,
            title.to_owned(),
            format!("Time skips ahead by {}.", span(ms)),
            vec![wait(ms)],
        ));
    };
    if lab.script.declarations.clients.iter().any(holds) {
        skip("Wait until the locks expire", long_wait_ms(lab));
    }
    let providers = || lab.placed(ObjectKind::Provider).filter_map(|it| it.record_of::<Provider>());
    if providers().any(|record| record.next_settlement_ms().is_some()) {
        skip("Wait until the payment settles", protocol::provider::PROCESSING_MS);
    }
    if providers().any(|record| record.next_expiry_ms().is_some()) {
        skip("Wait until the keys expire", protocol::provider::KEY_TTL_MS);
    }
    all
}

/// Runs a client up to the line with index `before`, and pauses it for longer than any lock lasts.
pub fn pause_before(lab: &Lab<'_>, client: &Label, before: usize) -> Option<Experiment> {
    lab.script.interpreter(lab.variant, client.as_str())?;
    let actions = [Action::RunTo(before), Action::Pause].into_iter();
    let commands = actions.flat_map(|action| action.commands(client.as_str()));
    let commands = commands.chain([wait(long_wait_ms(lab))]).collect();
    Some(entry(lab, format!("Pause {client} before line {}", before + 1), String::new(), commands))
}
