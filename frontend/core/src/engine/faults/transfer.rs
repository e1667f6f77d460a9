//! A new transfer with a coordinator of its own, and what it needs before it can run.

use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::transaction::account::{Account, AccountRecord};
use script::{ClientCommand, Command};

use super::lab::is_healthy;
use super::{Experiment, Lab};
use crate::playback::Object;
use crate::playback::transfer::awaited_legs;
use crate::playback::transfer::coordinator;
use crate::wording::capitalize;

const AMOUNT: i64 = 30;
pub(super) const OPENING_BALANCE: i64 = 100;

fn open_request(account: &NodeId) -> String {
    format!("open {} balance={OPENING_BALANCE}", account.name())
}

pub(super) struct Transfer<'a> {
    pub(super) lab: &'a Lab<'a>,
    pub(super) payer: &'a Object,
    pub(super) payee: &'a Object,
    pub(super) amount: i64,
}

impl<'a> Transfer<'a> {
    /// A transfer that its payer can afford, however the transfers in progress end.
    pub(super) fn new(lab: &'a Lab<'a>) -> Option<Self> {
        let affordable = |account: &Object| {
            let debits: i64 = awaited_legs(&lab.state, account).map(|(_, leg)| leg.min(0)).sum();
            (record(account).map_or(OPENING_BALANCE, AccountRecord::available) + debits).min(AMOUNT)
        };
        // An overdrawn account votes no even on a credit.
        let accounts =
            || lab.healthy(ObjectKind::Account).filter(|account| affordable(account) >= 0);
        let payer = accounts().min_by_key(|account| -affordable(account))?;
        let payee = accounts().find(|account| account.node != payer.node)?;
        let amount = affordable(payer);
        (amount > 0).then_some(Self { lab, payer, payee, amount })
    }

    /// Runs the transfer after the commands in `faults`, where `@` stands for the coordinator.
    pub(super) fn with_faults(&self, faults: &[String]) -> Option<Experiment> {
        let (mut experiment, client) = (self.lab.begin(), self.lab.client(None)?);
        let coordinator = self.prepare(&mut experiment, &client)?;
        faults.iter().for_each(|fault| experiment.push(fault.replace('@', &coordinator)));
        experiment.send(&client, self.request(&coordinator));
        experiment.settle();
        Some(experiment)
    }

    /// Runs the transfer with the client's token for `lease`.
    pub(super) fn run_under(
        &self,
        experiment: &mut Experiment,
        client: &NodeId,
        lease: &NodeId,
    ) -> Option<()> {
        let coordinator = self.prepare(experiment, client)?;
        experiment.send(client, format!("{} lease={}", self.request(&coordinator), lease.name()));
        experiment.settle();
        Some(())
    }

    /// Readies the accounts and the network, and returns the name of an unused coordinator.
    fn prepare(&self, experiment: &mut Experiment, client: &NodeId) -> Option<String> {
        let lab = self.lab;
        if experiment.coordinators.is_empty() {
            lab.deliver_held_messages(experiment);
            for account in [self.payer, self.payee] {
                // A fault with a count may still be waiting for its message.
                if !account.host.faults.is_empty() {
                    experiment.push(format!("heal {}", account.node.name()));
                }
                if record(account).is_none() {
                    experiment.send(client, open_request(&account.node));
                }
            }
        }
        let is_free = |name: &str| experiment.coordinators.iter().all(|used| used != name);
        let is_unused = |object: &&Object| {
            let mut involved = lab.log.steps().iter().flat_map(|span| &span.involved);
            object.record().is_none()
                && is_healthy(object)
                && is_free(object.node.name())
                && !involved.any(|node| *node == object.node)
        };
        let node = match lab.placed(ObjectKind::Transaction).find(is_unused) {
            Some(object) => object.node.clone(),
            None => {
                let names = (1_u32..).map(|n| format!("tx-{n}")).filter(|name| is_free(name));
                let node = lab.new_object(ObjectKind::Transaction, names)?;
                if let Some(rules) = self.copy_rules(&node) {
                    experiment.push(rules);
                }
                node
            }
        };
        let name = node.name().to_owned();
        experiment.coordinators.push(name.clone());
        experiment.actors.push(node);
        Some(name)
    }

    /// Gives a new coordinator the rules of the scenario's own, if they differ from the defaults.
    fn copy_rules(&self, coordinator: &NodeId) -> Option<String> {
        let model = self.lab.placed(ObjectKind::Transaction).next()?;
        let defaults = protocol::object::rules(ObjectKind::Transaction, self.lab.log.preset());
        let changed = defaults.iter().filter_map(|(rule, default)| {
            model
                .host
                .rule(rule)
                .filter(|value| *value != default)
                .map(|value| format!(" {rule}={value}"))
        });
        let changed: String = changed.collect();
        (!changed.is_empty()).then(|| format!("rules {}{changed}", coordinator.name()))
    }

    fn request(&self, coordinator: &str) -> String {
        let (payer, payee, amount) = (self.payer.node.name(), self.payee.node.name(), self.amount);
        format!("run {coordinator} {payer}-{amount} {payee}+{amount}{}", self.protocol())
    }

    /// The options that select the scenario's commit protocol.
    fn protocol(&self) -> String {
        let Lab { script, variant, .. } = self.lab;
        let acceptors: Vec<_> =
            self.lab.placed(ObjectKind::Acceptor).map(|object| object.node.name()).collect();
        let mut lines = script.steps_of(variant).flat_map(|step| &step.lines);
        let is_three_phase = lines.any(|line| {
            line.only.includes(variant)
                && matches!(
                    line.command,
                    Command::Client { action: ClientCommand::Run { three_phase: true, .. }, .. }
                )
        });
        match (is_three_phase, acceptors.is_empty()) {
            (true, _) => " three-phase".to_owned(),
            (false, true) => String::new(),
            (false, false) => format!(" acceptors={}", acceptors.join(",")),
        }
    }
}

/// The record of an account that is open.
pub(super) fn record(account: &Object) -> Option<&AccountRecord> {
    account.record_of::<Account>().filter(|record| record.balance.is_some())
}

/// The coordinator of a transaction.
pub(super) fn coordinator_of<'a>(lab: &'a Lab<'_>, transaction: &Name) -> Option<&'a Object> {
    lab.state.object(&coordinator(transaction))
}

pub(super) fn owner(account: &Object) -> String {
    capitalize(account.node.name())
}
