//! Shows a script's jobs on the stage: their listing, each client's place in it, and its controls.

pub(crate) mod controller;
mod operation;
pub mod report;
#[cfg(test)]
mod tests;

use lessons::html::highlight::{JAVASCRIPT, line_html};
use protocol::ids::{Label, NodeId};
use protocol::trace::{JobTurn, TraceEvent, TraceKind};
use script::Script;
use script::job::{Gap, Interpreter};

pub(crate) use operation::Operation;

use crate::engine::stage::{Act, Control, Line, Listing, Marker};
use crate::playback::{Client, Playback, Snapshot, Tone};

/// A press on one of a job's controls.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Press {
    /// Runs this script command.
    Command(String),
    /// Runs the client up to the line with this index, and pauses it until its locks have expired.
    PauseBefore(Label, usize),
}

/// A client's place in its job, by the log.
pub(super) struct Place<'a> {
    pub(super) interpreter: Interpreter<'a>,
    /// The index of its next line, and the name of the call there. `None` once its job has ended.
    pub(super) next: Option<(usize, String)>,
    /// Whether it is past the first step of an attempt.
    pub(super) is_working: bool,
}

impl<'a> Place<'a> {
    pub(super) fn after<'e>(
        interpreter: Interpreter<'a>,
        events: impl DoubleEndedIterator<Item = &'e TraceEvent>,
    ) -> Self {
        let mut own = events.rev().filter(|it| it.node.name() == interpreter.client.as_str());
        let latest = own.find_map(|event| match &event.kind {
            TraceKind::JobMoved { turn, state, .. } => Some((*turn, &**state)),
            _ => None,
        });
        let next = interpreter.logged_place(latest.map(|(_, state)| state));
        let goes_on = matches!(latest, Some((JobTurn::Continues | JobTurn::Stops, _)));
        Self { interpreter, is_working: goes_on && next.is_some(), next }
    }
}

/// The place of each client that has a job, after `cursor` events.
pub(super) fn places<'a>(
    script: &'a Script,
    variant: &str,
    log: &Playback,
    cursor: usize,
) -> Vec<Place<'a>> {
    let all = script.interpreters(variant).into_iter();
    all.map(|interpreter| Place::after(interpreter, log.slice(0..cursor))).collect()
}

/// Whether a lesson's listing shows the functions of the model of `variant`.
pub(crate) fn is_model_of(
    listing: &lessons::lesson::Listing,
    script: &Script,
    variant: &str,
) -> bool {
    script.code(variant).is_some_and(|code| {
        let own = code.listing().into_iter().map(|(_, text)| line_html(text, JAVASCRIPT));
        own.eq(listing.lines.iter().map(|line| line.html.as_str()))
    })
}

pub(super) fn is_paused(snapshot: &Snapshot, client: &Label) -> bool {
    snapshot.client(&NodeId::Client(client.clone())).is_some_and(Client::is_paused)
}

/// The index in the listing of a gap's line.
fn position(shown: &[(usize, &str)], gap: &Gap) -> usize {
    shown.partition_point(|(index, _)| *index < gap.source_line)
}

/// The clients' functions at the snapshot's cursor, if the script has any.
pub fn listing(
    script: &Script,
    variant: &str,
    log: &Playback,
    snapshot: &Snapshot,
) -> Option<Listing> {
    let shown = script.code(variant)?.listing();
    let line =
        |(_, code): &(usize, &str)| Line { html: line_html(code, JAVASCRIPT), ..Line::default() };
    let mut lines = Vec::from_iter(shown.iter().map(line));
    for Place { interpreter, next, .. } in
        places(script, variant, log, log.after_response(snapshot.cursor))
    {
        let Some(badge) = log.names().badge(interpreter.client.as_str()) else { continue };
        let gap =
            next.and_then(|(line, _)| interpreter.gaps().into_iter().find(|it| it.line == line));
        if let Some(line) = gap.and_then(|gap| lines.get_mut(position(&shown, &gap))) {
            line.markers.push(Marker::new(badge.letter, Some(badge.color)));
            if is_paused(snapshot, interpreter.client) {
                line.gap_note = Some((Tone::Fault, "paused here".to_owned()));
            }
        }
    }
    Some(Listing::new("Your code".to_owned(), lines))
}

/// Step on each client's card, and a pause in each gap, for the lab's `latest` state.
pub fn controls(
    script: &Script,
    variant: &str,
    log: &Playback,
    latest: &Snapshot,
) -> Vec<Control<Press>> {
    let mut all = Vec::new();
    for Place { interpreter, next, .. } in places(script, variant, log, log.len()) {
        let (client, shown) = (interpreter.client, interpreter.code.listing());
        let can_run = next.is_some() && !is_paused(latest, client);
        let (line, detail) = next.as_ref().map_or((0, "done"), |(line, call)| (*line, call));
        let press = Press::Command(controller::step(client.as_str()));
        let step = Control::on_card(Act::Step, client.as_str(), client.as_str(), press);
        all.push(step.with_detail(detail).enabled_if(can_run));
        let first = interpreter.logged_place(None).map(|(line, _)| line);
        for gap in interpreter.gaps().into_iter().filter(|gap| Some(gap.line) != first) {
            let moment = format!("before line {}: {}", gap.line + 1, gap.call);
            let (before, press) =
                (position(&shown, &gap), Press::PauseBefore(client.clone(), gap.line));
            let pause = Control::in_gap(Act::Pause, client.as_str(), before, &moment, press);
            all.push(pause.enabled_if(can_run && !interpreter.is_past(line, gap.line)));
        }
    }
    all
}
