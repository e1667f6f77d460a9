//! Shows a script's jobs on the stage: each client's place in its function, and its controls.

pub(crate) mod controller;
mod operation;
#[cfg(test)]
mod tests;

use lessons::html::highlight::{JAVASCRIPT, line_html};
use lessons::lesson::{Listing, ListingLine};
use protocol::ids::{Label, NodeId};
use protocol::trace::{JobTurn, TraceEvent, TraceKind};
use script::Script;
use script::job::{Gap, Interpreter};

pub(crate) use operation::Operation;

use crate::engine::stage::{Act, Control};
use crate::playback::{Client, Playback, Snapshot};

/// A press on one of a job's controls.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Press {
    /// Runs this script command.
    Command(String),
    /// Runs the client up to the line with this index, and pauses it until its locks have expired.
    PauseBefore(Label, usize),
}

/// A client's place in its job, by the log.
pub(crate) struct Place<'a> {
    pub(crate) interpreter: Interpreter<'a>,
    /// The index of its next line, and the name of the call there. `None` once its job has ended.
    pub(crate) next: Option<(usize, String)>,
    /// Whether it is past the first step of an attempt.
    pub(crate) is_working: bool,
}

impl<'a> Place<'a> {
    pub(crate) fn after<'e>(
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

    /// The gap before its next line.
    pub(crate) fn gap(&self) -> Option<Gap> {
        let (line, _) = self.next.as_ref()?;
        self.interpreter.gaps().into_iter().find(|gap| gap.line == *line)
    }

    fn can_run(&self, latest: &Snapshot) -> bool {
        self.next.is_some() && !is_paused(latest, self.interpreter.client)
    }

    /// Each gap after the first request, and whether the client can still pause in it.
    pub(crate) fn pauses(&self, latest: &Snapshot) -> Vec<(Gap, bool)> {
        let first = self.interpreter.logged_place(None).map(|(line, _)| line);
        let line = self.next.as_ref().map(|(line, _)| *line).filter(|_| self.can_run(latest));
        let with_state = |gap: Gap| {
            let is_open = line.is_some_and(|line| !self.interpreter.is_past(line, gap.line));
            (gap, is_open)
        };
        let gaps = self.interpreter.gaps().into_iter();
        gaps.filter(|gap| Some(gap.line) != first).map(with_state).collect()
    }
}

/// The place of each client that has a job, after `cursor` events.
pub(crate) fn places<'a>(
    script: &'a Script,
    variant: &str,
    log: &Playback,
    cursor: usize,
) -> Vec<Place<'a>> {
    let all = script.interpreters(variant).into_iter();
    all.map(|interpreter| Place::after(interpreter, log.slice(0..cursor))).collect()
}

/// The functions and the rules of the model of `variant`, for a page that has no lesson to list them.
pub fn listing(script: &Script, variant: &str) -> Option<Listing> {
    let code = script.code(variant)?;
    let gaps = Vec::from_iter(script.interpreters(variant).into_iter().flat_map(Interpreter::gaps));
    let line = |html, step_line| ListingLine { html, step_line, ..ListingLine::default() };
    let functions = code.listing().into_iter().map(|(index, text)| {
        let gap = gaps.iter().find(|gap| gap.source_line == index);
        line(line_html(text, JAVASCRIPT), gap.map(|gap| gap.line))
    });
    let rules = script.stated_rules(variant).flat_map(|rule| {
        let end = if rule.is_at_end { ", at the end" } else { "" };
        let expression = rule.code.as_ref().and_then(|code| code.expression.clone());
        let lines = [String::new(), format!("// Rule: {}{end}", rule.title)].into_iter();
        lines.chain(expression).map(|text| line(line_html(&text, JAVASCRIPT), None))
    });
    let lines = functions.chain(rules).collect();
    Some(Listing { id: "model".into(), title: "The code".into(), lines })
}

/// Whether a lesson's listing shows the functions of the model of `variant`.
pub(crate) fn is_model_of(listing: &Listing, script: &Script, variant: &str) -> bool {
    script.code(variant).is_some_and(|code| {
        let own = code.listing().into_iter().map(|(_, text)| line_html(text, JAVASCRIPT));
        own.eq(listing.lines.iter().map(|line| line.html.as_str()))
    })
}

pub(crate) fn is_paused(snapshot: &Snapshot, client: &Label) -> bool {
    snapshot.client(&NodeId::Client(client.clone())).is_some_and(Client::is_paused)
}

/// Step on each client's card, and a pause in each gap, for the lab's `latest` state.
pub fn controls(
    script: &Script,
    variant: &str,
    log: &Playback,
    latest: &Snapshot,
) -> Vec<Control<Press>> {
    let mut all = Vec::new();
    for place in places(script, variant, log, log.len()) {
        let client = place.interpreter.client;
        let detail = place.next.as_ref().map_or("done", |(_, call)| call);
        let press = Press::Command(controller::step(client.as_str()));
        let step = Control::on_card(Act::Step, client.as_str(), client.as_str(), press);
        all.push(step.with_detail(detail).enabled_if(place.can_run(latest)));
        for (gap, is_open) in place.pauses(latest) {
            let moment = format!("before line {}: {}", gap.line + 1, gap.call);
            let press = Press::PauseBefore(client.clone(), gap.line);
            let pause = Control::in_gap(Act::Pause, client.as_str(), gap.listed_at, &moment, press);
            all.push(pause.enabled_if(is_open));
        }
    }
    all
}
