//! Prepares a snapshot to show one step of a script.

use std::ops::Range;

use lessons::focus::StepFocus;
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::TraceKind;

use super::summary::{Scope, without_epoch};
use super::{Consequence, Phase, Playback, Snapshot};

impl Playback {
    /// Focuses `snapshot` on the step with the ID `step`, or on no step. An experiment at the
    /// cursor takes the focus instead.
    ///
    /// `scripted` lists the steps of a lesson's variant. With it, a step has its focus before it
    /// runs, and every object has its place from the start, so that none moves. Without it, the
    /// focus comes from the log alone.
    pub fn stage(&self, snapshot: &mut Snapshot, step: Option<&str>, scripted: &[StepFocus]) {
        let experiment = self.experiment_at(snapshot.cursor).map(|(span, _)| span);
        let span = experiment.or_else(|| self.step(step?));
        let start = span.map_or(snapshot.cursor, |span| span.start);
        let mut involved = span.map(|span| span.involved.clone()).unwrap_or_default();
        let position = scripted.iter().position(|scripted| Some(scripted.step.as_str()) == step);
        if let (Some(position), None) = (position, experiment) {
            involved.extend_from_slice(&scripted[position].nodes);
        }
        let scenario = scenario_at(scripted, position.unwrap_or(0));
        let earlier_end = self.scenario_start(scenario);
        if let Some(end) = earlier_end {
            forget_before(snapshot, end, scenario);
        }
        // Until the step runs, the caption still describes the previous event.
        if !involved.is_empty() && start >= snapshot.cursor {
            involved.extend(snapshot.spotlit_nodes());
        }
        if let Some(first) = scenario.first() {
            // The nodes of this step and of the earlier ones in its scenario.
            let mut introduced = first.nodes.clone();
            let spans = self
                .steps()
                .iter()
                .filter(|span| (earlier_end.unwrap_or(0)..snapshot.cursor).contains(&span.start));
            introduced.extend(spans.flat_map(|span| &span.involved).chain(&involved).cloned());
            reserve_places(snapshot, &self.checkpoints[0], scenario, &introduced);
        }
        let spotlit = snapshot.spotlit_message().map(|message| message.id.clone());
        // A batch ends long after its response, which would still say "queued".
        let spotlight = snapshot.spotlight.as_ref().map(|event| &event.kind);
        let ends_batch = matches!(spotlight, Some(TraceKind::WorkDone { .. }));
        snapshot.messages.retain(|message| {
            let is_lost = matches!(message.phase, Phase::RequestLost | Phase::ReplyLost);
            let is_earlier = step.is_some() && message.is_over() && message.changed_at < start;
            let is_spotlit = spotlit.as_ref() == Some(&message.id);
            is_lost || if is_spotlit { !(ends_batch && message.is_over()) } else { !is_earlier }
        });
        if scripted.first().is_some_and(|step| step.hides_epochs) {
            snapshot.emphasis.hides_epochs = true;
            for message in &mut snapshot.messages {
                message.request = without_epoch(&message.request);
            }
        }
        snapshot.emphasis.involved = involved;
        snapshot.emphasis.places_all = true;
    }

    /// Where `scenario` starts or will start, unless it is the first of its variant.
    fn scenario_start(&self, scenario: &[StepFocus]) -> Option<usize> {
        let first = scenario.first().filter(|first| first.starts_scenario)?;
        let start = self.step(&first.step).map(|span| span.start);
        Some(start.or(self.off_script_start()).unwrap_or(self.len()))
    }

    /// What the diagram summarizes after the step at `position` has run as `scripted`.
    pub fn scope_of(&self, events: Range<usize>, scripted: &[StepFocus], position: usize) -> Scope {
        let step = &scripted[position];
        let end = if step.waits { events.end } else { self.end_before_timers(events.clone()) };
        // A step that waits has already drawn what its timers caused.
        let previous =
            scripted[..position].last().filter(|previous| !previous.waits && !step.starts_scenario);
        let previous = previous.and_then(|previous| self.step(&previous.step));
        let idle_start =
            previous.map_or(events.start, |span| self.end_before_timers(span.start..events.start));
        Scope {
            idle: idle_start..events.start,
            scenario_start: self.scenario_start(scenario_at(scripted, position)).unwrap_or(0),
            damaged: step.damage.as_ref().map(|(node, _)| node.clone()),
            arrows: step.arrows.clone(),
            labels: step.labels.clone(),
            hides_epochs: step.hides_epochs,
            ..(events.start..end).into()
        }
    }

    /// What the diagram summarizes after a challenge's zero-based move. The last move includes any
    /// earlier damage, because a win can come some moves after it.
    pub fn scope_of_move(&self, position: usize, has_ledger_harm: bool) -> Option<Scope> {
        let start = self.steps().get(position)?.start;
        if let Some(next) = self.steps().get(position + 1) {
            return Some((start..next.start).into());
        }
        let damaged = self.latest.first_resource().filter(|_| has_ledger_harm);
        let first_violation = self.violations_in(0..start).next().map(|(index, _)| index);
        let start = if damaged.is_some() { 0 } else { first_violation.unwrap_or(start) };
        Some(Scope { damaged, ..(start..self.len()).into() })
    }
}

/// The steps of the scenario that contains the step at `position`.
fn scenario_at(scripted: &[StepFocus], position: usize) -> &[StepFocus] {
    let starts = |index: &usize| scripted.get(*index).is_some_and(|step| step.starts_scenario);
    let start = (0..=position).rfind(starts).unwrap_or(0);
    &scripted[start..(position + 1..scripted.len()).find(starts).unwrap_or(scripted.len())]
}

/// Removes what the events before `end` left on the nodes that `scenario` goes on to use.
fn forget_before(snapshot: &mut Snapshot, end: usize, scenario: &[StepFocus]) {
    let is_used = |node: &NodeId| scenario.iter().any(|step| step.nodes.contains(node));
    snapshot.emphasis.scenario_start = end;
    snapshot.emphasis.verdict_start = end.max(snapshot.emphasis.verdict_start);
    // A participant that is stuck has no single event, and stays stuck.
    let is_current = |shown: &Consequence| shown.since.is_none_or(|since| since >= end);
    snapshot.emphasis.consequences.retain(is_current);
    if snapshot.cursor <= end + 1 {
        snapshot.spotlight = None;
        snapshot.violations.clear();
        snapshot.emphasis.consequences.clear();
    }
    snapshot.messages.retain(|message| message.changed_at >= end || !message.is_over());
    for client in &mut snapshot.clients {
        client.forget_before(end, &is_used);
    }
}

/// Keeps the nodes that the scenario uses, in an order that is the same for every step.
fn reserve_places(
    snapshot: &mut Snapshot,
    initial: &Snapshot,
    scripted: &[StepFocus],
    introduced: &[NodeId],
) {
    let present = std::mem::take(&mut snapshot.objects);
    let used = || scripted.iter().flat_map(|step| &step.nodes);
    // The money line needs every account, or none.
    let has_accounts = used().any(|node| node.object_kind() == Some(ObjectKind::Account));
    let declared = initial.objects.iter().filter(|object| {
        has_accounts && object.kind == ObjectKind::Account
            || used().any(|node| *node == object.node)
    });
    snapshot.clients.retain(|client| used().chain(introduced).any(|node| *node == client.node));
    for node in declared.map(|object| &object.node).chain(used()).chain(introduced) {
        if node.is_client() || snapshot.object(node).is_some() {
            continue;
        }
        match present.iter().find(|object| object.node == *node) {
            Some(object) => snapshot.objects.push(object.clone()),
            None => snapshot.add_object(node),
        }
        let is_standing = matches!(
            node.object_kind(),
            Some(ObjectKind::Account | ObjectKind::Acceptor | ObjectKind::Server)
        );
        if !is_standing && !introduced.contains(node) {
            snapshot.emphasis.upcoming.push(node.clone());
        }
    }
}
