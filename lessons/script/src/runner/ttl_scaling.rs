//! Scales a script's TTLs and timeouts to the measured latency.
//!
//! A script's `ttl=1s` is meant to outlast a few requests and still expire soon. On a slow network
//! or an overloaded host, those requests take more than a second.

use std::cell::Cell;
use std::collections::VecDeque;

use protocol::ids::{Label, NodeId, OutOfRange, TtlMs};
use protocol::trace::{TraceEvent, TraceKind, Verb};

/// A TTL must cover this many median round trips.
const MEDIAN_RTTS_PER_TTL: u64 = 12;
/// A TTL must also cover this many slow round trips. An overloaded host usually responds quickly
/// but sometimes stalls for a second.
const SLOW_RTTS_PER_TTL: u64 = 8;
/// The upper limit for scaling, so that the user never waits long for an expiry.
const MAX_SCALED_MS: u64 = 10_000;
/// The number of recent round-trip times to keep.
const WINDOW: usize = 9;

#[derive(Debug, Default)]
pub(super) struct TtlScaler {
    /// Round trips up to this long cause no scaling.
    normal_rtt_ms: u64,
    /// Whether durations are used as scripted.
    pub(super) is_suspended: bool,
    rtts_ms: VecDeque<u64>,
    /// The latest TTL that was lengthened: as scripted, and as sent.
    lengthened_ms: Cell<(u64, u64)>,
    /// For each idempotency key of an acquire: its TTL as scripted, and as first sent.
    first_ttls: Vec<(Label, TtlMs, TtlMs)>,
}

impl TtlScaler {
    pub(super) fn new(normal_rtt_ms: u64) -> Self {
        Self { normal_rtt_ms, ..Self::default() }
    }

    /// Recovers the measured round trips after a reload.
    ///
    /// A request counts only if no client or step did anything before its response. Otherwise its
    /// duration can include a pause, or the time that the user spent reading. A duration of
    /// `injected_ms` or more may include an injected delay, so it does not count either.
    pub(super) fn restore(&mut self, log: &[TraceEvent], injected_ms: u64) {
        let events = log.iter().filter(|event| !matches!(event.node, NodeId::Object(..)));
        for (sent, received) in events.clone().zip(events.skip(1)) {
            if let TraceKind::RequestSent { operation, .. } = &sent.kind
                && matches!(received.kind, TraceKind::ReplyReceived { .. })
                && sent.request == received.request
                // A whole transaction takes several round trips.
                && operation != Verb::Run
                && received.at_ms.saturating_sub(sent.at_ms) < injected_ms
            {
                self.record_rtt(received.at_ms.saturating_sub(sent.at_ms));
            }
        }
    }

    pub(super) fn record_rtt(&mut self, rtt_ms: u64) {
        self.rtts_ms.push_back(rtt_ms);
        if self.rtts_ms.len() > WINDOW {
            self.rtts_ms.pop_front();
        }
    }

    /// Returns `script_ms`, increased if round trips are slow.
    pub(super) fn scale<T>(&self, script_ms: u64) -> Result<T, String>
    where
        T: TryFrom<u64, Error = OutOfRange>,
    {
        let scaled_ms = self.scale_ms(script_ms);
        if scaled_ms > script_ms || script_ms == self.lengthened_ms.get().0 {
            self.lengthened_ms.set((script_ms, scaled_ms));
        }
        scaled_ms.try_into().map_err(|error: OutOfRange| error.to_string())
    }

    /// Returns the TTL that this request was first sent with, which is `ttl_ms` if it is new. A
    /// retry with another TTL would be a conflict.
    pub(super) fn first_ttl(&mut self, id: &Label, script_ttl: TtlMs, ttl_ms: TtlMs) -> TtlMs {
        let first = self.first_ttls.iter().find(|first| (&first.0, first.1) == (id, script_ttl));
        if let Some((.., first_ttl)) = first {
            return *first_ttl;
        }
        self.first_ttls.push((id.clone(), script_ttl, ttl_ms));
        ttl_ms
    }

    /// Lengthens a wait, delay or clock jump that outlasts the latest lengthened TTL as scripted,
    /// so that it also outlasts the TTL as sent.
    pub(super) fn stretch(&self, ms: u64) -> u64 {
        let (script_ms, scaled_ms) = self.lengthened_ms.get();
        if !self.is_suspended && (script_ms..=scaled_ms).contains(&ms) {
            ms + scaled_ms - script_ms
        } else {
            ms
        }
    }

    /// The median and the second slowest round trip. The slowest may be a cold start.
    fn median_and_slow_ms(&self) -> (u64, u64) {
        let mut rtts_ms: Vec<u64> = self.rtts_ms.iter().copied().collect();
        rtts_ms.sort_unstable();
        let median_ms = rtts_ms.get(rtts_ms.len() / 2).copied().unwrap_or(0);
        let slow_ms = rtts_ms.iter().nth_back(1).copied().unwrap_or(0);
        (median_ms, slow_ms)
    }

    /// A round trip to plan with, within the limit for scaling.
    pub(super) fn expected_rtt_ms(&self) -> u64 {
        let (median_ms, slow_ms) = self.median_and_slow_ms();
        median_ms.max(slow_ms).min(MAX_SCALED_MS / SLOW_RTTS_PER_TTL)
    }

    pub(super) fn scale_ms(&self, script_ms: u64) -> u64 {
        let (median_ms, slow_ms) = self.median_and_slow_ms();
        if self.is_suspended || median_ms.max(slow_ms) <= self.normal_rtt_ms {
            return script_ms;
        }
        script_ms.max(
            (median_ms * MEDIAN_RTTS_PER_TTL).max(slow_ms * SLOW_RTTS_PER_TTL).min(MAX_SCALED_MS),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_simulator_scales_only_while_its_device_is_overloaded() {
        let mut scaler = TtlScaler::new(80);
        scaler.record_rtt(50);
        assert_eq!(scaler.scale_ms(120), 120);
        scaler.record_rtt(200);
        assert_eq!(scaler.scale_ms(120), 2_400);
    }

    #[test]
    fn ttl_grows_with_round_trip_time() {
        let mut scaler = TtlScaler::new(0);
        assert_eq!(scaler.scale_ms(1_000), 1_000);
        [20, 20, 20, 5_000, 20].into_iter().for_each(|rtt_ms| scaler.record_rtt(rtt_ms));
        assert_eq!(scaler.scale_ms(1_000), 1_000, "a single outlier is ignored");
        scaler.record_rtt(400);
        assert_eq!(scaler.scale_ms(1_000), 3_200, "a second slow round trip counts");
        (0..WINDOW).for_each(|_| scaler.record_rtt(300));
        assert_eq!(scaler.scale_ms(1_000), 3_600);
        assert_eq!(scaler.scale_ms(3_600_000), 3_600_000);
        (0..WINDOW).for_each(|_| scaler.record_rtt(60_000));
        assert_eq!(scaler.scale_ms(1_000), MAX_SCALED_MS);
    }
}
