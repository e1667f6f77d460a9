//! Faults, and the schedules that place them.

use crate::call::Request;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum FaultKind {
    /// Drops a message. The caller gets an error.
    Lose,
    /// Delays a message, timer or alarm. Delaying a client's response pauses that client.
    Delay,
    /// Delays a response until just after the alarm fires, so a longer timeout can't hide a race.
    RaceAlarm,
    /// Gives the caller an error, then delivers its request anyway.
    TimeOut,
    Duplicate,
    DuplicateLate,
    /// Makes a participant unreachable for longer than the runtime retries an alarm.
    Outage,
    /// Crashes after a commit, once its messages have left.
    Crash,
    /// Crashes after a commit, before the output gate releases its messages.
    CrashBeforeSend,
}

impl FaultKind {
    /// Whether the search tries `second` after this fault. The first fault of each pair starts a
    /// recovery path, and the second one interrupts it.
    pub(crate) fn pairs_with(self, second: Self) -> bool {
        matches!(
            (self, second),
            (Self::Crash | Self::RaceAlarm, Self::Lose | Self::CrashBeforeSend)
                | (Self::CrashBeforeSend, Self::Outage)
                | (Self::Lose, Self::Crash | Self::Lose)
        )
    }
}

/// A fault is placed by description, not by step number, so it stays in place during shrinking.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Fault {
    pub(crate) kind: FaultKind,
    pub(crate) point: String,
    /// Counts the points with the same description, such as retries.
    pub(crate) occurrence: u32,
}

/// A client's name and one of its requests.
pub(crate) type ClientCall = (&'static str, Request);

/// How one run differs from its scenario's fault-free run.
#[derive(Clone, Default)]
pub(crate) struct Schedule {
    pub(crate) faults: Vec<Fault>,
    /// The calls that shrinking has removed. The calls that depend on them never start.
    pub(crate) skipped: Vec<ClientCall>,
}

impl Schedule {
    pub(crate) fn with(&self, fault: &Fault) -> Self {
        let mut schedule = self.clone();
        schedule.faults.push(fault.clone());
        schedule
    }
}
