//! The work that a holder does under a lease: an update of a resource, or else a transfer.

use lessons::lesson::Argument;
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::ExperimentKind;

use super::lab::is_healthy;
use super::ledger::{DEPOSIT, Ledger, acquisition};
use super::transfer::Transfer;
use super::update::{Retry, Update, UpdateId};
use super::{Experiment, Lab};
use crate::engine::job::Operation;

/// What a lease protects.
pub(super) enum Protected<'a> {
    Ledger(Ledger<'a>),
    Accounts(Transfer<'a>, &'a NodeId),
}

impl<'a> Protected<'a> {
    /// Returns `None` if the holder of the next grant, which has `next_token`, could not work.
    pub(super) fn find(lab: &'a Lab<'a>, lease: &'a NodeId, next_token: u64) -> Option<Self> {
        if let Some(object) = lab.placed(ObjectKind::Resource).next() {
            let ledger = Ledger::existing(lab, object, lease).filter(|_| is_healthy(object))?;
            return ledger.admits(next_token).then_some(Self::Ledger(ledger));
        }
        match lab.placed(ObjectKind::Account).nth(1) {
            Some(_) => Some(Self::Accounts(Transfer::new(lab)?, lease)),
            None if lab.is_lesson() => None,
            None => Ledger::added(lab, lease).map(Self::Ledger),
        }
    }

    pub(super) fn ledger(&self) -> Option<&Ledger<'a>> {
        match self {
            Self::Ledger(ledger) => Some(ledger),
            Self::Accounts(..) => None,
        }
    }

    /// Has `client` take the lease, and do the part of its work that comes before its write.
    pub(super) fn begin(
        &self,
        experiment: &mut Experiment,
        client: &NodeId,
        amount: i64,
    ) -> UpdateId {
        match self {
            Self::Ledger(ledger) => {
                let id = experiment.next_key();
                let update =
                    ledger.update(&ledger.routine(), client, amount, Operation::Acquire, &id);
                ledger.begin(experiment, client, update)
            }
            Self::Accounts(_, lease) => acquire(experiment, client, lease),
        }
    }

    /// Whether `client` has begun its work, and not finished it.
    pub(super) fn has_begun(&self, client: &NodeId) -> bool {
        match self {
            Self::Ledger(ledger) => ledger.pending_read(client).is_some(),
            Self::Accounts(..) => true,
        }
    }

    /// Has `holder` take the lease and do all of its work. It keeps the lease.
    pub(super) fn update(&self, experiment: &mut Experiment, holder: &NodeId) -> Option<()> {
        let update = self.begin(experiment, holder, DEPOSIT);
        match self {
            Self::Ledger(_) => experiment.run_to(update, Operation::Release),
            Self::Accounts(transfer, lease) => transfer.run_under(experiment, holder, lease)?,
        }
        Some(())
    }

    /// What [`Self::update`] does, as the end of a sentence about the holder.
    pub(super) fn work(&self) -> &'static str {
        match self {
            Self::Ledger(_) => "writes",
            Self::Accounts(..) => "runs a new transfer",
        }
    }

    /// Ends `experiment` with the rest of the work that `client` began before it lost the lease.
    /// `lead` describes the commands so far, and is empty if there are none.
    pub(super) fn finish_late(
        &self,
        mut experiment: Experiment,
        client: &NodeId,
        lead: String,
    ) -> Option<Experiment> {
        let name = client.name();
        let subject = match experiment.paused.contains(client) {
            true => format!("{lead}{name} resumes, and"),
            false => format!("{lead}{name}"),
        };
        experiment.resume(client);
        Some(match self {
            Self::Ledger(ledger) => {
                match experiment.expiring {
                    Some(update) => experiment.attempt(update),
                    None => ledger.finish(&mut experiment, client, Operation::Write),
                }
                let (title, how) = match ledger.routine().sends(Argument::Token) {
                    true => ("Write with a stale token", "with its old token"),
                    false => ("Write after the lease expires", "from its old read"),
                };
                experiment.promising(
                    ExperimentKind::StaleWrite,
                    title,
                    format!("{subject} writes {how}."),
                )
            }
            Self::Accounts(transfer, lease) => {
                transfer.run_under(&mut experiment, client, lease)?;
                let description = format!("{subject} runs a new transfer with its old token.");
                experiment.promising(
                    ExperimentKind::StaleTransfer,
                    "Transfer with a stale token",
                    description,
                )
            }
        })
    }
}

/// Has `client` take `lease` for work on something other than a ledger. An elected leader already has its
/// Lease.
pub(super) fn acquire(experiment: &mut Experiment, client: &NodeId, lease: &NodeId) -> UpdateId {
    let turn = acquisition(client, lease, experiment.ttl_ms, Some(&experiment.next_key()));
    let is_authority = lease.object_kind() == Some(ObjectKind::Lease);
    let requests = Vec::from_iter(is_authority.then_some((Operation::Acquire, turn)));
    let update = experiment.add_update(Update::new(client, requests, Retry::Rerun));
    experiment.run_to(update, Operation::Release);
    update
}
