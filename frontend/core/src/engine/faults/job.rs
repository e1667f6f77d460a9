//! The faults of a script's own jobs, and the ways to continue from them.

use protocol::ids::{Label, NodeId, ObjectKind};
use protocol::provider::Provider;
use protocol::trace::{JobState, TraceEvent, TraceKind};
use script::job::Interpreter;
use script::{JobLine, JobRequest, duration_text};

use super::{Experiment, Lab};
use crate::engine::job::{is_paused, places};
use crate::playback::trip::Fate;
use crate::wording::span;

/// How much longer than the longest TTL a wait is.
const MARGIN_MS: u64 = 10_000;

fn entry(lab: &Lab<'_>, title: String, description: String, commands: Vec<String>) -> Experiment {
    let mut experiment = Experiment { title, description, ..lab.begin() };
    commands.into_iter().for_each(|command| experiment.push(command));
    experiment
}

/// The clients that can run, each with the index of its next line.
fn running<'a>(lab: &Lab<'a>) -> Vec<(Interpreter<'a>, JobState)> {
    let all = places(lab.script, lab.variant, lab.log, lab.log.len()).into_iter();
    all.filter(|(it, state)| it.line(state).is_some() && !is_paused(&lab.state, it.client))
        .collect()
}

/// A wait that outlasts every lock of the jobs.
fn long_wait_ms(lab: &Lab<'_>) -> u64 {
    let locks = lab.script.job_requests(lab.variant).filter_map(JobRequest::acquires);
    locks.map(|(_, ttl_ms)| ttl_ms).max().unwrap_or(0) + MARGIN_MS
}

/// Each fault strikes a client's next line, because a response can lead it past any later one. The
/// list may be cut short, so the client that has acted last comes first.
pub(super) fn faults(lab: &Lab<'_>) -> Vec<Experiment> {
    let (mut all, mut clients) = (Vec::new(), running(lab));
    let is_move = |event: &&TraceEvent| matches!(event.kind, TraceKind::JobMoved { .. });
    let last = lab.log.slice(0..lab.log.len()).rfind(is_move).map(|event| event.node.name());
    clients.sort_by_key(|(it, _)| Some(it.client.as_str()) != last);
    for (interpreter, state) in clients {
        let client = interpreter.client;
        if let Some(request) = interpreter.line(&state).and_then(JobLine::request) {
            all.push(entry(
                lab,
                format!("Lose the response to {client}'s {} request", request.verb),
                format!("{client} sends its next request, which arrives, but times out."),
                vec![format!("drop reply to {client}"), format!("{client} next")],
            ));
            all.push(entry(
                lab,
                format!("Hold {client}'s {} request until it times out", request.verb),
                format!("{client} gives up on its next request, which can still arrive later."),
                vec![format!("hold request from {client}"), format!("{client} next")],
            ));
        }
        if interpreter.is_working(&state) {
            all.push(entry(
                lab,
                format!("Crash {client} in its job"),
                format!("{client} forgets its place and its variables, and releases nothing."),
                vec![format!("crash {client}")],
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
    let rest = |(interpreter, _): (Interpreter<'_>, JobState)| {
        let client = interpreter.client;
        let description = format!("{client} runs until it is done, or has to wait for a lock.");
        entry(
            lab,
            format!("Run the rest of {client}'s job"),
            description,
            vec![format!("{client} continue")],
        )
    };
    let mut all = deliveries(lab);
    all.extend(running(lab).into_iter().map(rest));
    if all.is_empty() {
        return all;
    }
    let holds = |client: &Label| {
        lab.shown().any(|lock| {
            lab.state.holds(&NodeId::Client(client.clone()), &lock.node, lab.now_ms)
                || lock.lock_of(client.as_str()).is_some()
        })
    };
    let mut wait = |title: &str, ms: u64| {
        let command = format!("wait {}", duration_text(ms));
        all.push(entry(
            lab,
            title.to_owned(),
            format!("Time skips ahead by {}.", span(ms)),
            vec![command],
        ));
    };
    if lab.script.declarations.clients.iter().any(holds) {
        wait("Wait until the locks expire", long_wait_ms(lab));
    }
    let mut providers =
        lab.placed(ObjectKind::Provider).filter_map(|it| it.record_of::<Provider>());
    if providers.any(|record| record.next_expiry_ms().is_some()) {
        wait("Wait until the keys expire", protocol::provider::KEY_TTL_MS);
    }
    all
}

/// Runs a client up to the line with index `before`, and pauses it for longer than any lock lasts.
pub fn pause_before(lab: &Lab<'_>, client: &Label, before: usize) -> Option<Experiment> {
    lab.script.job_of(lab.variant, client)?;
    let number = before + 1;
    let commands = vec![
        format!("{client} continue to {number}"),
        format!("pause {client}"),
        format!("wait {}", duration_text(long_wait_ms(lab))),
    ];
    Some(entry(lab, format!("Pause {client} before line {number}"), String::new(), commands))
}
