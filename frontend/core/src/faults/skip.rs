//! Lets held time pass in a lesson whose code has a watchdog.

use lessons::listing::Clock;
use protocol::trace::TraceKind;

use super::{Experiment, Lab};
use crate::playback::Client;
use crate::program::watchdog::{Watchdog, skip};

/// Skips `ms`, while each running holder renews its lease. `None` if the step shows no watchdog.
pub fn skip_with_watchdogs(lab: &Lab<'_>, ms: u64) -> Option<Experiment> {
    let (clock, mut experiment) = (lab.watchdog?, lab.begin());
    let running = lab.clients().filter(|client| !client.is_paused());
    let mut watchdogs: Vec<_> = running.filter_map(|it| watchdog_of(lab, it, clock)).collect();
    skip(ms, &mut watchdogs).into_iter().for_each(|command| experiment.push(command));
    Some(experiment)
}

fn watchdog_of(lab: &Lab<'_>, client: &Client, clock: Clock) -> Option<Watchdog> {
    let lease = &client.beliefs.last()?.lease;
    let renewed = lab.log.events().rposition(|event| {
        event.node == client.node && matches!(event.kind, TraceKind::BeliefGained { .. })
    })?;
    let mut elapsed_ms = (lab.state.clocks.run_ms()? - lab.log.time_ms(renewed)).cast_signed();
    if clock == Clock::Wall {
        let then = lab.log.snapshot_at(renewed);
        elapsed_ms += client.clock_offset_ms - then.client(&client.node)?.clock_offset_ms;
    }
    Some(Watchdog::new(client.node.name(), lease.name(), elapsed_ms))
}
