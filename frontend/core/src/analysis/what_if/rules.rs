//! Replays any script with one safeguard turned on or off.

use std::collections::BTreeSet;

use protocol::ids::{NodeId, ObjectKind};
use protocol::object::rules;
use protocol::rules::{Preset, RuleValue, RulesUpdate};
use protocol::trace::{TraceEvent, TraceKind, sender_of};
use script::{ClientCommand, Command, Line, ObjectCommand, Script};

use super::advice::worst;
use super::{Outcome, commands, outcome, simulate};
use crate::kinds::rule_info;
use crate::playback::verdict::{Damage, transaction_of};
use crate::playback::{Code, Playback, Tone};
use crate::wording::capitalize;

mod adapt;
mod clients;
#[cfg(test)]
mod tests;

const OFFERS_MAX: usize = 4;
const GUARD: &str = "guard";

/// A changed script, with how the original run ends.
#[derive(Clone, Debug, PartialEq)]
pub struct Replay {
    pub script: Script,
    pub before: Outcome,
}

/// One rule's new value, for every object with the rules of `kind`.
#[derive(Clone, PartialEq)]
struct Change {
    kind: ObjectKind,
    rule: &'static str,
    value: RuleValue,
}

/// Where a change takes effect.
#[derive(Clone, Copy)]
enum Start {
    Setup,
    /// After the setup has stored the opening values, which may carry no token.
    Story,
}

/// The run that a change is compared with.
pub(super) struct Baseline {
    pub(super) script: Script,
    pub(super) log: Playback,
}

/// One variant as a script of its own. Its assertions describe the old outcome, so they go.
pub(super) fn without_assertions(script: &Script, variant: &str) -> Script {
    let mut script = script.clone().of_variant(variant);
    let Script { steps, setup, .. } = &mut script;
    for lines in steps.iter_mut().map(|step| &mut step.lines).chain([setup]) {
        lines.retain(|line| !matches!(line.command, Command::Expect(_)));
        lines.iter_mut().for_each(|line| line.replies.clear());
    }
    script.steps.iter_mut().for_each(|step| step.predicts.clear());
    script
}

impl Change {
    fn name(&self) -> &'static str {
        rule_info(self.kind, self.rule, Some(&self.value)).name
    }

    /// Coordinators and participants share one set of rules.
    fn applies_to(&self, object: &NodeId) -> bool {
        object.object_kind().is_some_and(|kind| family(kind) == family(self.kind))
    }

    /// Changes each object's last rules in the setup, and all of its later ones. Earlier ones stay,
    /// because a setup may turn a fence off to write an opening balance.
    fn apply(&self, script: &mut Script, start: Start) {
        let objects = script.declarations.objects.clone();
        for object in objects.iter().filter(|object| self.applies_to(object)) {
            let position = match start {
                Start::Setup => 0,
                Start::Story => opening_end(&script.setup, object),
            };
            if !script.setup[position..].iter_mut().any(|line| rules_of(object, line).is_some()) {
                let command =
                    Command::Object(object.clone(), ObjectCommand::Rules(RulesUpdate::default()));
                script.setup.insert(position, line(command));
            }
            let last = script.setup.iter_mut().rev().find_map(|line| rules_of(object, line));
            let later = script.steps.iter_mut().flat_map(|step| &mut step.lines);
            for update in last.into_iter().chain(later.filter_map(|line| rules_of(object, line))) {
                update.set.insert(self.rule.to_owned(), self.value.clone());
            }
        }
    }
}

/// The position after the last write in the setup that gives a key of `object` its first value.
fn opening_end(setup: &[Line], object: &NodeId) -> usize {
    let mut keys = BTreeSet::new();
    let mut is_opening = |line: &Line| {
        matches!(&line.command, Command::Client { action: ClientCommand::Write { resource, key, .. }, .. }
            if resource.as_str() == object.name() && keys.insert(key.clone()))
    };
    (1..).zip(setup).filter(|(_, line)| is_opening(line)).last().map_or(0, |(end, _)| end)
}

fn line(command: Command) -> Line {
    Line { number: 0, only: Default::default(), command, replies: Vec::new() }
}

fn family(kind: ObjectKind) -> ObjectKind {
    if kind == ObjectKind::Account { ObjectKind::Transaction } else { kind }
}

fn rules_of<'a>(object: &NodeId, line: &'a mut Line) -> Option<&'a mut RulesUpdate> {
    match &mut line.command {
        Command::Object(node, ObjectCommand::Rules(update)) if node == object => Some(update),
        _ => None,
    }
}

impl Baseline {
    /// The changes that remove the damage, and the recipe if the change is to the clients.
    pub(super) async fn fixes(
        &self,
        between_runs: impl AsyncFn(),
    ) -> (Vec<(String, Replay)>, Option<&'static str>) {
        let (mut offers, mut recipe) = (Vec::new(), None);
        let disabled = self.disabled_rules();
        for change in &disabled {
            if offers.len() < OFFERS_MAX {
                between_runs().await;
                let starts = [Start::Setup, Start::Story];
                offers.extend(starts.into_iter().find_map(|start| self.fix(change, start)));
            }
        }
        // A change to the objects alone is the smaller one.
        let client_fixes = if offers.is_empty() { &clients::FIXES[..] } else { &[] };
        for fix in client_fixes {
            between_runs().await;
            let mut script = self.script.clone();
            (fix.apply)(&mut script);
            if script == self.script {
                continue;
            }
            let changes =
                Vec::from_iter(disabled.iter().filter(|it| fix.rules.contains(&it.rule)).cloned());
            if let Some((replay, log)) = self.replay(script, &changes, Start::Setup)
                && self.is_fixed_by(&log)
            {
                offers.push((fix.label.to_owned(), replay));
                recipe = Some(fix.recipe.url());
                break;
            }
        }
        (offers, recipe)
    }

    /// Each way to turn on a rule that the script may have off.
    fn disabled_rules(&self) -> Vec<Change> {
        let updates = || {
            commands(&self.script).filter_map(|command| match command {
                Command::Object(_, ObjectCommand::Rules(update)) => Some(update),
                _ => None,
            })
        };
        let has_published = updates().any(|update| update.preset == Some(Preset::Published));
        let mut changes = Vec::new();
        for kind in
            self.script.declarations.objects.iter().filter_map(NodeId::object_kind).map(family)
        {
            for (rule, on) in rules(kind, Preset::Repaired) {
                let mut values = updates().filter_map(|update| update.set.get(rule));
                let may_be_off = has_published || values.any(|value| *value != on);
                let values = match on {
                    _ if rule == GUARD => vec![RuleValue::Choice("at_least".to_owned()), on],
                    RuleValue::Switch(_) => vec![on],
                    // Where the values are stored is no safeguard.
                    RuleValue::Choice(_) => Vec::new(),
                };
                for change in values.into_iter().map(|value| Change { kind, rule, value }) {
                    if may_be_off && !changes.contains(&change) {
                        changes.push(change);
                    }
                }
            }
        }
        changes
    }

    /// The changed script, and the log to judge it by.
    fn replay(
        &self,
        mut script: Script,
        changes: &[Change],
        start: Start,
    ) -> Option<(Replay, Playback)> {
        changes.iter().for_each(|change| change.apply(&mut script, start));
        let log = simulate(&script).or_else(|| {
            adapt::skip_impossible_commands(&mut script)?;
            // Skipping a delivery may only have put the damage off.
            simulate(&adapt::with_everything_delivered(&script))
        })?;
        Some((
            Replay { script, before: outcome(&self.log) },
            log.checking(self.log.requested_invariants()),
        ))
    }

    fn fix(&self, change: &Change, start: Start) -> Option<(String, Replay)> {
        let has_opening = |object: &NodeId| {
            change.applies_to(object) && opening_end(&self.script.setup, object) > 0
        };
        if matches!(start, Start::Story)
            && !self.script.declarations.objects.iter().any(has_opening)
        {
            return None;
        }
        let (replay, log) =
            self.replay(self.script.clone(), std::slice::from_ref(change), start)?;
        self.is_fixed_by(&log).then(|| (capitalize(change.name()), replay))
    }

    /// Whether a changed run has no damage, and still accepts the valid requests.
    fn is_fixed_by(&self, log: &Playback) -> bool {
        let known: BTreeSet<_> = self.log.events().filter_map(rejected_request).collect();
        let rejects_valid_request = log.events().enumerate().any(|(index, event)| {
            rejected_request(event).is_some_and(|request| !known.contains(&request))
                && self.is_valid_request(log, index)
        });
        // A key can also hide a possible duplicate, by giving it another key.
        let is_suspect = worst(&self.log).is_none();
        outcome(log).tone == Tone::Protection
            && !rejects_valid_request
            && (!is_suspect || n_stopped(log) > n_stopped(&self.log))
    }

    /// Whether the request that a changed run rejects at `index` did no damage in the original run,
    /// and does not come from a client that has lost the lease.
    fn is_valid_request(&self, log: &Playback, index: usize) -> bool {
        let event = log.at(index);
        let verdict = self.log.verdict_on(0..self.log.len());
        let mut violations = verdict.findings();
        if let TraceKind::PrepareRefused { .. } = event.kind {
            // Of two transfers that overdraw an account, either may be the one to show it.
            return !violations.any(|finding| {
                finding.node == event.node
                    || transaction_of(self.log.at(finding.violated_at)) == transaction_of(event)
            });
        }
        let code = event.kind.rejection();
        // A sequence check holds back the request that came too early, and its client resends it.
        if code == Some(&Code::Gap) {
            return !violations.any(|finding| {
                matches!(finding.damage, Damage::Reordered | Damage::OutOfSequence)
            });
        }
        // A client that never claims is rejected whatever it sends.
        let lacks_claim = code == Some(&Code::NotClaimed);
        // A conditional write fails only if it was based on an outdated read.
        if code == Some(&Code::Changed) {
            return false;
        }
        let did_damage =
            violations.any(|finding| self.log.at(finding.violated_at).request == event.request);
        !is_from_former_holder(log, index) && (lacks_claim || !did_damage)
    }

    /// Turns off the rule behind the last step's last rejection, if that lets the request through.
    pub(super) fn reverse(&self) -> Option<(String, Replay)> {
        let step = self.log.steps().last().map_or(0, |span| span.start)..self.log.len();
        let event = self.log.slice(step).rfind(|event| event.kind.is_stopped())?;
        let (kind, decided_by) = (event.node.object_kind()?, event.decided_by.as_ref()?);
        let (rule, _) =
            rules(kind, Preset::Repaired).into_iter().find(|(rule, _)| *rule == decided_by.rule)?;
        let on = self.log.snapshot_at(self.log.len()).object(&event.node)?.host.rule(rule)?.clone();
        let off = |rule| Change { kind, rule, value: RuleValue::Switch(false) };
        let changes = match on {
            // Fenced reads would still reject the stale client.
            _ if rule == GUARD => {
                vec![
                    Change { kind, rule, value: RuleValue::Choice("none".to_owned()) },
                    off("fence_reads"),
                ]
            }
            RuleValue::Switch(_) => vec![off(rule)],
            RuleValue::Choice(_) => return None,
        };
        let (replay, log) = self.replay(self.script.clone(), &changes, Start::Setup)?;
        let label = format!("Replay without {}", Change { kind, rule, value: on }.name());
        (n_stopped(&log) < n_stopped(&self.log)).then_some((label, replay))
    }
}

/// Whether the request at `index` names a lease that has passed from its client to another.
fn is_from_former_holder(log: &Playback, index: usize) -> bool {
    let event = log.at(index);
    let lease = match &event.kind {
        TraceKind::WriteRefused { lease, .. }
        | TraceKind::ClaimRefused { lease, .. }
        | TraceKind::ReadRefused { lease, .. } => lease.as_str(),
        _ => event.node.name(),
    };
    let grants = log.slice(0..index).rev().filter(|earlier| earlier.node.name() == lease);
    let mut holders = grants.filter_map(|earlier| match &earlier.kind {
        TraceKind::LeaseGranted { holder, .. } => Some(holder.as_str()),
        TraceKind::ElectionStored { holder, .. } => holder.as_deref(),
        _ => None,
    });
    let Some(sender) = event.request.as_ref().and_then(sender_of) else { return false };
    holders.position(|holder| holder == sender.as_str()).is_some_and(|n_later| n_later > 0)
}

fn n_stopped(log: &Playback) -> usize {
    log.events().filter(|event| event.kind.is_stopped()).count()
}

/// Identifies a rejected request across runs: a client's by its ID, and a PREPARE by its transaction.
fn rejected_request(event: &TraceEvent) -> Option<(&NodeId, &str)> {
    match &event.kind {
        TraceKind::PrepareRefused { transaction, .. } => Some((&event.node, transaction.as_str())),
        TraceKind::DecisionRefused { .. } | TraceKind::BallotRefused { .. } => None,
        kind => kind.rejection().and(Some((&event.node, event.request.as_ref()?.as_str()))),
    }
}
