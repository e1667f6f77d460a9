//! Faults, and the schedules that place them.

use std::collections::BTreeSet;

use crate::random::Random;
use crate::scenario::StepId;
use crate::time::Millis;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum FaultKind {
    /// Drops a message. The caller gets an error.
    Lose,
    /// Delays a message, timer or alarm. Delaying a client's response pauses that client.
    Delay,
    /// Delays a response until just after the alarm fires, so a longer timeout can't hide a race.
    RaceAlarm,
    /// Gives the caller an error, while its request is still in flight or its handler is paused.
    TimeOut,
    /// Delivers a request twice in a row.
    Duplicate,
    /// Delivers a request again later.
    DuplicateLate,
    /// Makes a participant unreachable for longer than the runtime retries an alarm.
    Outage,
    /// Crashes after a commit, once its messages have left.
    Crash,
    /// Crashes after a commit, before the output gate releases its messages.
    CrashBeforeSend,
}

impl FaultKind {
    /// Whether this fault starts a recovery path that `second` interrupts.
    pub(crate) fn is_interrupted_by(self, second: Self) -> bool {
        matches!(
            (self, second),
            (Self::Crash | Self::RaceAlarm, Self::Lose | Self::CrashBeforeSend)
                | (Self::CrashBeforeSend, Self::Outage)
                | (Self::Lose, Self::Crash | Self::Lose)
        )
    }
}

/// A place for a fault. It is a description, not a step number, so it survives shrinking.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Point {
    /// What happens there, such as `response to prepare`.
    pub(crate) class: String,
    /// Which call it happens to.
    pub(crate) subject: String,
}

impl Point {
    pub(crate) fn of(class: impl Into<String>) -> Self {
        Self { class: class.into(), subject: String::new() }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Fault {
    pub(crate) kind: FaultKind,
    pub(crate) point: Point,
    /// Counts the visits to the point, such as retries.
    pub(crate) occurrence: u32,
    /// Replaces the usual length of a delay or an outage, up to the limit that the contract states.
    pub(crate) duration: Option<Millis>,
}

/// Chooses faults while a schedule runs.
#[derive(Clone)]
pub(crate) struct RandomFaults {
    pub(crate) random: Random,
    /// One point in this many gets a fault.
    pub(crate) odds: usize,
    pub(crate) limit: usize,
}

/// How one run differs from its scenario's fault-free run.
#[derive(Clone, Default)]
pub(crate) struct Schedule {
    pub(crate) faults: Vec<Fault>,
    pub(crate) random_faults: Option<RandomFaults>,
    /// Whether the Durable Object hibernates whenever it can. That is not a fault.
    pub(crate) hibernates: bool,
    /// The steps that shrinking has removed.
    pub(crate) skipped: BTreeSet<StepId>,
}
