//! What a lab and its objects have agreed on: how one registers, and how long a lab lasts.

use protocol::rules::Preset;
use protocol::trace::DeliveryMode;
use serde::{Deserialize, Serialize};
use worker::Env;

/// What the lab tells an object that registers.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Registration {
    pub(crate) tracing: bool,
    pub(crate) preset: Preset,
    #[serde(default)]
    pub(crate) delivery: DeliveryMode,
}

/// The lab was deleted, and its objects go too. Nothing else is ever answered with this status:
/// while a release spreads, an object may meet a lab that does not know its call, and that is no
/// reason to delete anything.
pub(crate) const LAB_GONE: u16 = 410;

/// Words of refusal for a lab whose log has reached its limit.
pub(crate) const LOG_FULL: &str = "Its log holds as many events as it may.";

const HOUR_MS: u64 = 3_600_000;

/// How long a lab is kept without being used, in ms, unless `LAB_IDLE_MS` says otherwise.
const IDLE_MS: u64 = 86_400_000;

/// How long after the last request, or the last page that showed it, a lab rests, in ms, unless
/// `LAB_REST_MS` says otherwise. An account in doubt asks its coordinator every minute, and on a
/// free account each time counts.
const REST_MS: u64 = 600_000;

/// How many requests one lab may make in an hour, with those between its objects: as many as
/// `LAB_REQUESTS_PER_HOUR` says, and any number without it.
pub(crate) fn requests_per_hour(env: &Env) -> u64 {
    setting(env, "LAB_REQUESTS_PER_HOUR", u64::MAX)
}

/// When the next full hour begins.
pub(crate) fn next_hour_ms(now_ms: u64) -> u64 {
    (now_ms / HOUR_MS + 1) * HOUR_MS
}

/// How long a lab is kept without being used, in ms.
pub(crate) fn idle_ms(env: &Env) -> u64 {
    setting(env, "LAB_IDLE_MS", IDLE_MS)
}

/// How long after it was last used a lab rests, in ms.
pub(crate) fn rest_ms(env: &Env) -> u64 {
    setting(env, "LAB_REST_MS", REST_MS)
}

/// How old the lab's knowledge of its last use may be, in ms.
pub(crate) fn touch_every_ms(env: &Env) -> u64 {
    (idle_ms(env) / 4).min(rest_ms(env) / 2)
}

fn setting(env: &Env, name: &str, otherwise: u64) -> u64 {
    let setting = env.var(name).ok().and_then(|text| text.to_string().parse().ok());
    setting.filter(|number| *number > 0).unwrap_or(otherwise)
}
