//! Deployment settings, read from the Worker's environment variables.

use worker::Env;

const HOUR_MS: u64 = 3_600_000;

/// The default for `LAB_IDLE_MS`.
const IDLE_MS: u64 = 86_400_000;

/// The default for `LAB_REST_MS`. Dormancy saves quota: an in-doubt participant would otherwise
/// query its coordinator every minute.
const DORMANT_AFTER_MS: u64 = 600_000;

/// A lab's hourly request limit, including calls between its objects. Unlimited by default.
pub(crate) fn requests_per_hour(env: &Env) -> Option<u64> {
    Some(setting(env, "LAB_REQUESTS_PER_HOUR", 0)).filter(|limit| *limit > 0)
}

/// The end of the current rate limit window.
pub(crate) fn next_hour_ms(now_ms: u64) -> u64 {
    (now_ms / HOUR_MS + 1) * HOUR_MS
}

/// How long an unused lab or room is kept before it is deleted.
pub(crate) fn idle_ms(env: &Env) -> u64 {
    setting(env, "LAB_IDLE_MS", IDLE_MS)
}

/// How long after its last activity a lab becomes dormant.
pub(crate) fn dormant_after_ms(env: &Env) -> u64 {
    setting(env, "LAB_REST_MS", DORMANT_AFTER_MS)
}

/// How stale a lab's record of its last activity may be.
pub(crate) fn touch_every_ms(env: &Env) -> u64 {
    (idle_ms(env) / 4).min(dormant_after_ms(env) / 2)
}

fn setting(env: &Env, name: &str, default: u64) -> u64 {
    let setting = env.var(name).ok().and_then(|text| text.to_string().parse().ok());
    setting.filter(|number| *number > 0).unwrap_or(default)
}
