//! Shows a script's jobs on the stage: their listing, each client's place in it, and its controls.

pub mod report;
#[cfg(test)]
mod tests;

use lessons::html::highlight::line_html;
use protocol::ids::{Label, NodeId};
use protocol::trace::{JobState, TraceKind};
use script::job::Interpreter;
use script::{Job, JobLine, Script};

use crate::engine::stage::{Act, Control, Line, Listing, Marker};
use crate::playback::{Client, Playback, Snapshot, Tone};

const KEYWORDS: &[&str] =
    &["job", "stop", "retry", "if", "or", "finally", "continue", "resend", "sleep"];

/// A press on one of a job's controls.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Press {
    /// Runs this script command.
    Command(String),
    /// Runs the client up to the line with this index, and pauses it until its locks have expired.
    PauseBefore(Label, usize),
}

/// Each client that has a job, with its place after `cursor` events.
pub(super) fn places<'a>(
    script: &'a Script,
    variant: &str,
    log: &Playback,
    cursor: usize,
) -> Vec<(Interpreter<'a>, JobState)> {
    let place = |interpreter: Interpreter<'a>| {
        let mut own =
            log.slice(0..cursor).rev().filter(|it| it.node.name() == interpreter.client.as_str());
        let state = own.find_map(|event| match &event.kind {
            TraceKind::JobMoved { state, .. } => Some((**state).clone()),
            _ => None,
        });
        (interpreter, state.unwrap_or_default())
    };
    let clients = script.declarations.clients.iter();
    clients.filter_map(|client| script.interpreter(variant, client.as_str())).map(place).collect()
}

pub(super) fn is_paused(snapshot: &Snapshot, client: &Label) -> bool {
    snapshot.client(&NodeId::Client(client.clone())).is_some_and(Client::is_paused)
}

/// The index in the listing of a job's first line. Several jobs share it, each below its heading.
fn offset(script: &Script, variant: &str, job: &Job) -> usize {
    let earlier = script.jobs_of(variant).take_while(|other| other.name != job.name);
    let has_heading = script.jobs_of(variant).count() > 1;
    earlier.map(|other| other.lines.len() + 1).sum::<usize>() + usize::from(has_heading)
}

/// The jobs' code at the snapshot's cursor, if the script has any.
pub fn listing(
    script: &Script,
    variant: &str,
    log: &Playback,
    snapshot: &Snapshot,
) -> Option<Listing> {
    let line = |code: &str| Line { html: line_html(code, KEYWORDS), ..Line::default() };
    let jobs = Vec::from_iter(script.jobs_of(variant));
    let (mut lines, has_several) = (Vec::new(), jobs.len() > 1);
    for job in &jobs {
        lines.extend(has_several.then(|| line(&format!("job {}", job.name))));
        let indent = if has_several { "  " } else { "" };
        lines.extend(job.lines.iter().map(|own| line(&format!("{indent}{}", own.text))));
    }
    for (interpreter, state) in places(script, variant, log, log.after_response(snapshot.cursor)) {
        let Some(badge) = log.names().badge(interpreter.client.as_str()) else { continue };
        if interpreter.line(&state).is_some() {
            let line = &mut lines[offset(script, variant, interpreter.job) + state.line];
            line.markers.push(Marker::new(badge.letter, Some(badge.color)));
            if is_paused(snapshot, interpreter.client) {
                line.gap_note = Some((Tone::Fault, "paused here".to_owned()));
            }
        }
    }
    let title = if has_several { "Jobs".to_owned() } else { format!("Job {}", jobs.first()?.name) };
    Some(Listing::new(title, lines))
}

/// Step on each client's card, and a pause in each gap, for the lab's `latest` state.
pub fn controls(
    script: &Script,
    variant: &str,
    log: &Playback,
    latest: &Snapshot,
) -> Vec<Control<Press>> {
    let mut all = Vec::new();
    for (interpreter, state) in places(script, variant, log, log.len()) {
        let (client, next) = (interpreter.client, interpreter.line(&state));
        let can_run = next.is_some() && !is_paused(latest, client);
        let detail = next.map_or("done", JobLine::verb);
        let press = Press::Command(format!("{client} next"));
        let step = Control::on_card(Act::Step, client.as_str(), client.as_str(), press);
        all.push(step.with_detail(detail).enabled_if(can_run));
        let requests = interpreter.job.lines.iter().enumerate().skip(1);
        for (index, request) in requests.filter_map(|(index, it)| Some((index, it.request()?))) {
            let (before, moment) = (
                offset(script, variant, interpreter.job) + index,
                format!("before line {}: {}", index + 1, request.verb),
            );
            let press = Press::PauseBefore(client.clone(), index);
            let pause = Control::in_gap(Act::Pause, client.as_str(), before, &moment, press);
            all.push(pause.enabled_if(can_run && index >= state.line));
        }
    }
    all
}
