//! When each event happened, by the real clock and by a held one.

use lessons::lesson::is_timer;
use protocol::control::can_hold;
use protocol::trace::TraceEvent;

use super::{Playback, Snapshot};

/// How long the diagram takes over a skip: two seconds for a whole TTL, and never more.
const SKIP_SPEEDUP: u64 = 15;
const DRAIN_MAX_MS: u64 = 2_000;

#[derive(Clone, Copy, Debug)]
pub(super) struct Timing {
    /// It never decreases, although each node has its own clock.
    real_ms: u64,
    held_ms: Option<u64>,
    skipped_ms: Option<u64>,
}

impl Timing {
    /// `after` already includes `event`.
    pub(super) fn of(event: &TraceEvent, after: &Snapshot) -> Self {
        Self {
            real_ms: after.at_ms,
            held_ms: after.clocks.held_ms(&event.node),
            skipped_ms: after.skip_ms.as_ref().map(|skip| skip.end - skip.start),
        }
    }
}

impl Playback {
    /// The Unix time of the first event in milliseconds, or 0 if the log is empty.
    pub fn start_ms(&self) -> u64 {
        self.timings.first().map_or(0, |timing| timing.real_ms)
    }

    /// The same for the last event.
    pub fn end_ms(&self) -> u64 {
        self.latest.at_ms
    }

    /// Whether any clock in the lab is held.
    pub fn has_held_clock(&self) -> bool {
        self.latest.holds_time() || self.latest.clocks.objects().next().is_some()
    }

    /// The real time from the first event to the one at `index`.
    pub fn elapsed_ms(&self, index: usize) -> u64 {
        self.timings[index].real_ms - self.start_ms()
    }

    /// The event's time as the diagram measures it: held, or else real.
    pub(crate) fn time_ms(&self, index: usize) -> u64 {
        self.timings[index].held_ms.unwrap_or(self.at(index).at_ms)
    }

    /// What the clock of `event`'s node reads at the event `index`, without its skew.
    pub(crate) fn time_at_node_ms(&self, event: &TraceEvent, index: usize) -> u64 {
        self.fold_to(index + 1).clocks.time_ms(&event.node, self.at(index).at_ms)
    }

    /// The held time that the event at `index` skips.
    pub fn skipped_ms(&self, index: usize) -> Option<u64> {
        self.timings.get(index)?.skipped_ms
    }

    /// How long the diagram shows that skip, while the locks drain.
    pub fn drain_ms(&self, index: usize) -> Option<u64> {
        Some(self.skipped_ms(index)?.div_ceil(SKIP_SPEEDUP).min(DRAIN_MAX_MS))
    }

    /// Whether only the passing of real time caused the event. A held lease expires on a command.
    pub fn is_real_timer(&self, index: usize) -> bool {
        self.event(index).is_some_and(|event| {
            let is_held = event.node.object_kind().is_some_and(can_hold)
                && self.timings[index].held_ms.is_some();
            is_timer(event) && !is_held
        })
    }
}
