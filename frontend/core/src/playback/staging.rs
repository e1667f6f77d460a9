//! Prepares a snapshot to show one step of a script.

use std::ops::Range;

use lessons::lesson::StepFocus;
use protocol::ids::{NodeId, ObjectKind};

use super::{Consequence, Playback, Snapshot};

impl Playback {
    /// Focuses `snapshot` on the step with the ID `step`, or on no step. An experiment at the
    /// cursor takes the focus instead.
    ///
    /// `scripted` lists the steps of a lesson's variant. With it, a step has its focus before it
    /// runs, and only the nodes of its scenario are shown. Without it, the focus comes from the log
    /// alone.
    pub fn stage(&self, snapshot: &mut Snapshot, step: Option<&str>, scripted: &[StepFocus]) {
        let experiment = self.experiment_at(snapshot.cursor).map(|(span, _)| span);
        let span = experiment.or_else(|| self.step(step?));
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
        if let Some(first) = scenario.first() {
            // The nodes of this step and of the earlier ones in its scenario.
            let mut introduced = first.nodes.clone();
            let spans = self
                .steps()
                .iter()
                .filter(|span| (earlier_end.unwrap_or(0)..snapshot.cursor).contains(&span.start));
            introduced.extend(spans.flat_map(|span| &span.involved).chain(&involved).cloned());
            keep_scenario(snapshot, &self.checkpoints[0], scenario, &introduced);
        }
        // A held clock does not show how fast the learner reads, so there is nothing to hide.
        let may_hide = experiment.is_none() && !snapshot.holds_time();
        if may_hide && position.is_some_and(|it| scripted[it].hides_timers) {
            snapshot.hide_timers();
        }
        let start_ms =
            self.steps().first().map(|it| self.time_ms(it.start)).or(snapshot.clocks.run_ms());
        let emphasis = &mut snapshot.emphasis;
        let mut begun = scenario
            .iter()
            .filter(|step| self.step(&step.step).is_some_and(|span| span.start < snapshot.cursor));
        emphasis.has_scripted_damage = begun.clone().any(|step| !step.damage.is_empty());
        if let Some(last) = begun.next_back().filter(|_| experiment.is_some()) {
            let scripted_end = self.off_script_start().map_or(0, |marker| marker + 1);
            emphasis.show_earlier_damage(last, &self.imbalances(scripted_end));
        }
        emphasis.hides_epochs = scripted.first().is_some_and(|step| step.hides_epochs);
        if let Some(open) = scripted.get(position.unwrap_or(0)) {
            emphasis.draw_as(open);
            emphasis.is_paced |= open.is_paced && experiment.is_none();
            emphasis.paced_end = self.off_script_start().filter(|_| open.is_paced).unwrap_or(0);
            emphasis.noon_ms = start_ms.filter(|_| open.shows_clocks);
        }
        emphasis.step_start = span.map(|span| span.start).filter(|start| *start < snapshot.cursor);
        emphasis.involved = involved;
    }

    /// The end of the `scripted` step at `position`, in a log that has followed its script.
    pub(crate) fn at_rest(&self, scripted: &[StepFocus], position: usize) -> Option<Snapshot> {
        let (step, spans) = (scripted.get(position)?, self.steps());
        let events =
            spans.get(position)?.start..spans.get(position + 1).map_or(self.len(), |it| it.start);
        let mut snapshot = self.snapshot_at(self.pause_position(self.scripted_end(events, step)));
        self.stage(&mut snapshot, Some(&step.step), scripted);
        self.reword(&mut snapshot, &scripted[..=position]);
        snapshot.emphasis.show_scripted_damage(step);
        Some(snapshot)
    }

    /// Where the step with these `events` ends if it runs as `scripted`. What timers cause after that
    /// belongs to the next step, so that no picture depends on how fast the learner reads.
    pub fn scripted_end(&self, events: Range<usize>, scripted: &StepFocus) -> usize {
        if scripted.waits { events.end } else { self.end_before_timers(events) }
    }

    /// Gives the rows of these `scripted` steps their author's wording.
    pub fn reword(&self, snapshot: &mut Snapshot, scripted: &[StepFocus]) {
        for (position, span) in self.steps().iter().enumerate() {
            let end = self.steps().get(position + 1).map_or(self.len(), |next| next.start);
            let steps = scripted.iter().filter(|step| step.step == span.id);
            let labels = steps.flat_map(|step| &step.row_labels);
            snapshot.emphasis.row_labels.extend(labels.map(|own| (span.start..end, own.clone())));
        }
    }

    /// Where `scenario` starts or will start, unless it is the first of its variant.
    fn scenario_start(&self, scenario: &[StepFocus]) -> Option<usize> {
        let first = scenario.first().filter(|first| first.starts_scenario)?;
        let start = self.step(&first.step).map(|span| span.start);
        Some(start.or(self.off_script_start()).unwrap_or(self.len()))
    }
}

/// The steps of the scenario that contains the step at `position`.
fn scenario_at(scripted: &[StepFocus], position: usize) -> &[StepFocus] {
    let starts = |index: &usize| scripted.get(*index).is_some_and(|step| step.starts_scenario);
    let start = StepFocus::scenario_start(scripted, position);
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
        snapshot.emphasis.consequences.clear();
    }
    for client in &mut snapshot.clients {
        client.forget_before(end, &is_used);
    }
}

/// Keeps the nodes that the scenario uses, in an order that is the same for every step.
fn keep_scenario(
    snapshot: &mut Snapshot,
    initial: &Snapshot,
    scripted: &[StepFocus],
    introduced: &[NodeId],
) {
    let present = std::mem::take(&mut snapshot.objects);
    let used = || scripted.iter().flat_map(|step| &step.nodes);
    // The money total needs every account, or none.
    let has_accounts = used().any(|node| node.object_kind() == Some(ObjectKind::Account));
    let declared = initial.objects.iter().filter(|object| {
        has_accounts && object.kind == ObjectKind::Account
            || used().any(|node| *node == object.node)
    });
    snapshot.clients.retain(|client| used().chain(introduced).any(|node| *node == client.node));
    let opened = present.iter().filter(|it| has_accounts && it.kind == ObjectKind::Account);
    for node in declared.chain(opened).map(|object| &object.node).chain(used()).chain(introduced) {
        if node.is_client() || snapshot.object(node).is_some() {
            continue;
        }
        match present.iter().find(|object| object.node == *node) {
            Some(object) => snapshot.objects.push(object.clone()),
            None => snapshot.add_object(node),
        }
        let is_standing = match node.object_kind() {
            Some(ObjectKind::Account) => present.iter().any(|object| object.node == *node),
            kind => matches!(kind, Some(ObjectKind::Acceptor | ObjectKind::Server)),
        };
        let is_named = scripted.iter().flat_map(|step| &step.names).any(|(own, _)| own == node);
        if !is_standing && !is_named && !introduced.contains(node) {
            snapshot.emphasis.upcoming.push(node.clone());
        }
    }
    // An account that only counts toward the total must not stand between the others.
    snapshot
        .objects
        .sort_by_key(|it| it.kind == ObjectKind::Account && used().all(|node| *node != it.node));
}
