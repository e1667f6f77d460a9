//! The work that a holder does under a lease: an update of a resource, or else a transfer.

use protocol::ids::{NodeId, ObjectKind};

use super::ledger::Ledger;
use super::transfer::Transfer;
use super::{Experiment, Lab};
use crate::playback::verdict::Promise;

/// What a lease protects.
pub(super) enum Protected<'a> {
    Ledger(Ledger<'a>),
    Accounts(Transfer<'a>, &'a NodeId),
}

impl<'a> Protected<'a> {
    /// Returns `None` if the holder of the next grant, which has `next_token`, could not work.
    pub(super) fn find(lab: &'a Lab<'a>, lease: &'a NodeId, next_token: u64) -> Option<Self> {
        if let Some(object) = lab.placed(ObjectKind::Resource).next() {
            let ledger = Ledger::existing(lab, object, lease)?;
            return ledger.admits(next_token).then_some(Self::Ledger(ledger));
        }
        match lab.placed(ObjectKind::Account).nth(1) {
            Some(_) => Some(Self::Accounts(Transfer::new(lab)?, lease)),
            None => Ledger::added(lab, lease).map(Self::Ledger),
        }
    }

    /// Has the holder do the part of its work that comes before its write.
    pub(super) fn begin(&self, experiment: &mut Experiment, holder: &NodeId) {
        if let Self::Ledger(ledger) = self {
            ledger.read(experiment, holder);
        }
    }

    /// Whether `client` has begun its work, and not finished it.
    pub(super) fn has_begun(&self, client: &NodeId) -> bool {
        match self {
            Self::Ledger(ledger) => ledger.pending_read(client).is_some(),
            Self::Accounts(..) => true,
        }
    }

    /// Has the holder do all of its work.
    pub(super) fn update(&self, experiment: &mut Experiment, holder: &NodeId) -> Option<()> {
        self.begin(experiment, holder);
        match self {
            Self::Ledger(ledger) => experiment.require(holder, ledger.deposit(holder), "applied"),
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
        Some(match self {
            Self::Ledger(ledger) => {
                let read = ledger.pending_read(client).filter(|_| experiment.commands.is_empty());
                experiment.send(client, ledger.late_debit(client, read));
                let description = format!("{subject} writes with its old token.");
                experiment.promising(Promise::StaleWrite, "Write with a stale token", description)
            }
            Self::Accounts(transfer, lease) => {
                transfer.run_under(&mut experiment, client, lease)?;
                let description = format!("{subject} runs a new transfer with its old token.");
                experiment.promising(
                    Promise::StaleTransfer,
                    "Transfer with a stale token",
                    description,
                )
            }
        })
    }
}
