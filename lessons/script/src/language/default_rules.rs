//! The rules that a script's objects get without a `rules` line, where its preset would not fit.

use protocol::fence::Guard;
use protocol::ids::{NodeId, ObjectKind};
use protocol::rules::{Preset, RuleValue, RulesUpdate};

use super::{ClientCommand, Command, JobFault, Line, ObjectCommand, Script};

/// The rule by which a lease's tokens keep rising after it has lost its storage.
const NOTICE_LOST_STORAGE: &str = "notice_lost_storage";

fn rules(node: &NodeId, set: &[(&str, RuleValue)]) -> Line {
    let set = set.iter().map(|(rule, value)| ((*rule).to_owned(), value.clone())).collect();
    Line::of(Command::Object(node.clone(), ObjectCommand::Rules(RulesUpdate { preset: None, set })))
}

fn fence(node: &NodeId, guard: Guard) -> Line {
    let checks_reads = RuleValue::Switch(guard != Guard::None);
    let guard = RuleValue::Choice(guard.as_str().to_owned());
    rules(node, &[("guard", guard), ("fence_reads", checks_reads)])
}

impl Script {
    /// The setup, between the default rules that the script's own lines can override and those that
    /// must wait for its opening values.
    pub(crate) fn setup_with_default_rules(&self, variant: &str) -> Result<Vec<Line>, String> {
        let (mut before, mut after) = (self.rules_without_lease(variant), Vec::new());
        let Some(code) = self.code(variant) else {
            return Ok([before, self.setup.clone()].concat());
        };
        for (object, node) in code.model.objects.iter().zip(&code.nodes) {
            match node.object_kind() {
                Some(ObjectKind::Resource) if code.has_optional_fence(object) => {
                    before.push(fence(node, Guard::AtLeast));
                }
                Some(ObjectKind::Resource)
                    if !(object.is_fenced && self.sets_rules(variant, node)) =>
                {
                    before.push(fence(node, Guard::None));
                    after.extend(object.is_fenced.then(|| fence(node, Guard::Claimed)));
                }
                Some(ObjectKind::Shard) => {
                    before.push(rules(node, &[("check_map_epoch", RuleValue::Switch(false))]));
                }
                Some(ObjectKind::Lease) if self.restarts_tokens(variant, node) => {
                    after.push(rules(node, &[(NOTICE_LOST_STORAGE, RuleValue::Switch(false))]));
                }
                _ => {}
            }
        }
        if let Some(client) = self.declarations.clients.first() {
            let line =
                |action| Line::of(Command::Client { client: client.clone(), action, start: false });
            before.extend(code.opening_requests()?.into_iter().map(line));
        }
        Ok([before, self.setup.clone(), after].concat())
    }

    /// Without a lease, no client has a fencing token, so a fence would reject every write. A
    /// resource then has none, unless the script sets its rules or spells out a request to it.
    pub(crate) fn rules_without_lease(&self, variant: &str) -> Vec<Line> {
        let is_sent_to = |node: &NodeId| {
            self.lines_of(variant).any(|line| {
                matches!(&line.command,
                    Command::Client { action: ClientCommand::Send { object, .. }, .. }
                        if object == node)
            })
        };
        let applies = self.declarations.leases().next().is_none()
            && !self.has_jobs(variant)
            && self.preset(variant) == Preset::Repaired;
        let is_unfenced = |node: &&NodeId| {
            applies
                && node.object_kind() == Some(ObjectKind::Resource)
                && !self.sets_rules(variant, node)
                && !is_sent_to(node)
        };
        let unfenced = self.declarations.objects.iter().filter(is_unfenced);
        unfenced.map(|it| fence(it, Guard::None)).collect()
    }

    fn sets_rules(&self, variant: &str, node: &NodeId) -> bool {
        self.initial_objects(variant).any(|own| own == node)
    }

    /// A real counter restarts with its storage. A preset is no decision about that, so only a line
    /// that names the rule keeps the tokens rising.
    fn restarts_tokens(&self, variant: &str, lease: &NodeId) -> bool {
        let own = self.initial_rules(variant).filter(|(node, _)| *node == lease);
        let mut named = own.flat_map(|(_, update)| &update.set);
        let is_written = self.code(variant).is_some_and(|code| !code.is_converted());
        (is_written || self.faults.contains(&JobFault::LostLock))
            && !named.any(|(rule, _)| rule == NOTICE_LOST_STORAGE)
    }
}
