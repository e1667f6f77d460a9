//! What an experiment sets out to show.

use super::TraceKind;

use strum::{EnumString, IntoStaticStr};

/// The outcome that an experiment names in its marker. Stored logs and saved scripts contain the
/// keywords, such as `stale_write`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum ExperimentKind {
    /// A holder pauses, and another client takes over.
    Pause,
    /// A candidate deletes a Kubernetes Lease, and takes over.
    DeleteLease,
    /// A former holder writes.
    StaleWrite,
    /// A former holder starts a transfer.
    StaleTransfer,
    /// A client retries after a lost response.
    LostResponse,
    /// A lock server loses its lock, and another client requests the lock.
    LostLock,
    /// An object crashes.
    Crash,
    /// The coordinator of a new transfer crashes.
    CoordinatorCrash,
    /// An acceptor crashes before a new transfer.
    AcceptorCrash,
    /// A participant is cut off from the transfer that is in progress.
    Partition,
    /// A participant is cut off from a new transfer.
    NewPartition,
    /// A new transfer asks a participant for more than it has available.
    Overspend,
    /// A participant that is in doubt times out.
    Timeout,
    /// A crashed object restarts.
    Restart,
    /// A paused client resumes.
    Resume,
    /// A partition ends.
    Heal,
    /// Clients run their program through any number of calls and faults.
    Program,
}

impl ExperimentKind {
    /// Whether each client retries its operation until it receives a successful response.
    pub fn has_retries(self) -> bool {
        matches!(self, Self::LostResponse | Self::Program)
    }

    /// Whether the experiment is about the last transfer that it starts.
    pub fn starts_transfer(self) -> bool {
        use ExperimentKind::*;
        matches!(self, StaleTransfer | CoordinatorCrash | AcceptorCrash | NewPartition | Overspend)
    }
}

/// The step ID of an experiment in a lesson, which is not recorded. Stored logs contain it.
pub const OFF_SCRIPT_STEP: &str = "(off script)";

impl TraceKind {
    /// What the experiment that starts at this event sets out to show.
    pub fn experiment_kind(&self) -> Option<ExperimentKind> {
        self.step_outcome()?.parse().ok()
    }
}
