//! What a script says about its clients' jobs: their model, and the commands that run them.

use std::sync::Arc;

pub use function::Fault as JobFault;
use protocol::provider::Settlement;
use serde::{Deserialize, Serialize};

use super::{Script, VariantFilter};
use crate::job::{Code, Invocation};

/// The code that the clients of some variants run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScriptModel {
    /// The variants that have it.
    pub only: VariantFilter,
    /// The compiled model.
    pub code: Arc<Code>,
}

/// What a script's step tells a client that has a job.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum JobCommand {
    /// `A begin adjust amount=20`: makes that call the client's job, and takes no step.
    Begin(Invocation),
    /// `A next`: takes one step.
    Next,
    /// `A continue`, or `A continue to 4`: runs until the job ends, waits for a lock, or has got to
    /// the line with this index.
    Continue(Option<usize>),
    /// `crash A`: the process loses its memory, and skips its `finally` blocks.
    Crash,
    /// `crash A after next`: the next step takes effect, and the process crashes before it goes on.
    /// After the last step, the job therefore runs again.
    CrashAfterNext,
    /// `delay payment from A`, or `decline payment from A`: if the next request is a confirmation, it
    /// leaves its payment processing.
    SlowPayment(Settlement),
    /// If the next request is a statement, it departs from its default plan.
    Plan(PlanChange),
}

/// One departure from a statement's default [plan](sql::Plan).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum PlanChange {
    /// `reorder statement from A by=1`: it visits this many of its rows last instead of first.
    Reorder(u8),
    /// `stall statement from A after=1`: it stalls after this many rows.
    Stall(u8),
}

impl Script {
    /// The code that the clients of `variant` run.
    pub fn code(&self, variant: &str) -> Option<&Arc<Code>> {
        self.models.iter().find(|model| model.only.includes(variant)).map(|model| &model.code)
    }

    /// Whether any client of `variant` has a job.
    pub fn has_jobs(&self, variant: &str) -> bool {
        self.code(variant).is_some() || self.jobs_of(variant).next().is_some()
    }

    /// The kinds of fault that the search injects in `variant`.
    pub fn searched_faults(&self, variant: &str) -> &[JobFault] {
        let of_model = self.code(variant).and_then(|code| code.model.faults.as_deref());
        if self.faults.is_empty() { of_model.unwrap_or(&JobFault::USUAL) } else { &self.faults }
    }

    /// The ID of each variant. A script without variants has one with an empty ID.
    pub fn variant_ids(&self) -> impl Iterator<Item = &str> {
        let unnamed = self.variants.is_empty().then_some("");
        self.variants.iter().map(|variant| variant.id.as_str()).chain(unnamed)
    }
}
