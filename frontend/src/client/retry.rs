//! Retries with exponential backoff and jitter, for a limited time.
//!
//! Backoff lets a failing server recover. Jitter keeps the tabs of a workshop, which all fail at
//! the same moment, from retrying at the same moment.

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::{ArcRwSignal, Update as _};

use crate::browser::clock::uptime_ms;
use crate::client::api::ApiError;

const FIRST_PAUSE_MS: u32 = 500;
const PAUSE_MAX_MS: u32 = 16_000;
/// Bounds the attempts even if every pause ends early.
const RETRIES_MAX: u32 = 8;
const PATIENT_MS: f64 = 30_000.0;
const BRIEF_MS: f64 = 2_000.0;
/// After this many failures of a patient request, the page says that it is retrying.
const QUIET_FAILURES: u32 = 3;

/// The retries that are left for one request.
pub(crate) struct Retry {
    n_failures: u32,
    deadline_ms: f64,
    is_patient: bool,
}

impl Retry {
    /// Retries for 30 seconds.
    pub(crate) fn patient() -> Self {
        Self { n_failures: 0, deadline_ms: uptime_ms() + PATIENT_MS, is_patient: true }
    }

    /// For a request whose failure the page can handle in another way. An offline browser does not
    /// retry.
    pub(crate) fn brief() -> Self {
        let is_online = web_sys::window().is_some_and(|window| window.navigator().on_line());
        let deadline_ms = uptime_ms() + if is_online { BRIEF_MS } else { 0.0 };
        Self { n_failures: 0, deadline_ms, is_patient: false }
    }

    /// Sends an idempotent request until it succeeds, gets a permanent error, or has no retries left.
    pub(crate) async fn run<T>(
        mut self,
        attempt: impl AsyncFn() -> Result<T, ApiError>,
    ) -> Result<T, ApiError> {
        loop {
            match attempt().await {
                Ok(response) => return Ok(response),
                Err(error) => TimeoutFuture::new(self.pause_after(error)?).await,
            }
        }
    }

    /// How long to wait before the next attempt. Returns the error if there is none.
    pub(super) fn pause_after(&mut self, error: ApiError) -> Result<u32, ApiError> {
        if !error.is_transient() {
            return Err(error);
        }
        self.next_pause_ms(uptime_ms(), js_sys::Math::random()).ok_or(error)
    }

    fn next_pause_ms(&mut self, now_ms: f64, random: f64) -> Option<u32> {
        let left_ms = (self.deadline_ms - now_ms) as u32;
        if left_ms == 0 || self.n_failures == RETRIES_MAX {
            return None;
        }
        let pause_ms = backoff_ms(FIRST_PAUSE_MS, self.n_failures, PAUSE_MAX_MS, random);
        self.n_failures += 1;
        if self.is_patient && self.n_failures == QUIET_FAILURES {
            n_retrying().update(|n| *n += 1);
        }
        Some(pause_ms.min(left_ms))
    }
}

impl Drop for Retry {
    fn drop(&mut self) {
        if self.is_patient && self.n_failures >= QUIET_FAILURES {
            n_retrying().update(|n| *n -= 1);
        }
    }
}

/// The number of this page's requests that have failed repeatedly and are still being retried.
pub(crate) fn n_retrying() -> ArcRwSignal<u32> {
    thread_local!(static N_RETRYING: ArcRwSignal<u32> = ArcRwSignal::new(0));
    N_RETRYING.with(Clone::clone)
}

/// Doubles `first_ms` for each failure, up to `max_ms`. `random`, from 0 to 1, then chooses a
/// duration in the upper half.
pub(super) fn backoff_ms(first_ms: u32, n_failures: u32, max_ms: u32, random: f64) -> u32 {
    let full_ms = first_ms.saturating_mul(2_u32.saturating_pow(n_failures)).min(max_ms);
    (f64::from(full_ms) * (1.0 + random) / 2.0) as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    fn patient_from_zero() -> Retry {
        Retry { n_failures: 0, deadline_ms: PATIENT_MS, is_patient: true }
    }

    fn pauses_ms(random: f64) -> Vec<u32> {
        let (mut retry, mut now_ms) = (patient_from_zero(), 0.0);
        let next = || {
            let pause_ms = retry.next_pause_ms(now_ms, random)?;
            now_ms += f64::from(pause_ms);
            Some(pause_ms)
        };
        std::iter::from_fn(next).collect()
    }

    #[test]
    fn pauses_double_with_jitter_and_end_after_thirty_seconds() {
        assert_eq!(pauses_ms(1.0), [500, 1_000, 2_000, 4_000, 8_000, 14_500]);
        assert_eq!(pauses_ms(0.0), [250, 500, 1_000, 2_000, 4_000, 8_000, 8_000, 6_250]);
    }

    #[test]
    fn retries_are_limited_even_if_no_time_passes() {
        let mut retry = patient_from_zero();
        assert_eq!(std::iter::from_fn(|| retry.next_pause_ms(0.0, 0.5)).count(), 8);
    }
}
