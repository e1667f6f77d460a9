//! Deployment settings, read from the Worker's environment variables.

use protocol::ids::MAX_SAFE_INTEGER;
use wasm_bindgen::JsValue;
use worker::js_sys::{self, Reflect};
use worker::{Env, console_warn};

const HOUR_MS: u64 = 3_600_000;

/// The default for `LAB_IDLE_MS`.
const IDLE_MS: u64 = 86_400_000;

/// The default for `LAB_REST_MS`. Dormancy saves quota: an in-doubt participant would otherwise
/// query its coordinator every minute.
const DORMANT_AFTER_MS: u64 = 600_000;

/// The default for `THROTTLE_MS`. It is short enough that clients see the error before a timeout.
const THROTTLE_MS: u64 = 3_000;

/// The secret that creating a lab or room requires, if any. Fails closed: a value that no client
/// could send is an error, which names its flaw.
pub(crate) fn access_code(env: &Env) -> Option<Result<String, &'static str>> {
    let value = Reflect::get(env, &"ACCESS_CODE".into()).unwrap_or(JsValue::NULL);
    // An empty string means no code. `fencepost serve` passes one.
    if value.is_undefined() || value == "" {
        return None;
    }
    let is_exact = |n: &f64| n.fract() == 0.0 && (0.0..=MAX_SAFE_INTEGER as f64).contains(n);
    let digits = value.as_f64().filter(is_exact).map(|number| (number as u64).to_string());
    Some(match value.as_string().or(digits).as_deref().map(trim_code) {
        None => Err("is not text"),
        Some("") => Err("is only whitespace"),
        Some(code) if code.contains(['\r', '\n', '\0']) => Err("contains a line break or a NUL"),
        Some(code) => Ok(code.to_owned()),
    })
}

/// Strips the whitespace and byte-order mark that a shell or an editor adds to an access code.
pub(crate) fn trim_code(code: &str) -> &str {
    code.trim_start_matches('\u{feff}').trim()
}

/// The usage per UTC day after which no lab or room is created.
pub(crate) fn daily_budget(env: &Env) -> Option<u64> {
    Some(setting(env, "DAILY_BUDGET", 0)).filter(|budget| *budget > 0)
}

/// The part of the daily budget for visitors who have no access code. Without one, nobody is a guest.
pub(crate) fn guest_budget(env: &Env) -> Option<u64> {
    Some(setting(env, "GUEST_BUDGET", 0)).filter(|budget| *budget > 0 && access_code(env).is_some())
}

/// Whether a limit depends on the usage counters. Only then are they worth extra calls and writes.
pub(crate) fn is_metered(env: &Env) -> bool {
    requests_per_hour(env).is_some() || daily_budget(env).is_some() || guest_budget(env).is_some()
}

/// How long a 429 response is delayed.
pub(crate) fn throttle_ms(env: &Env) -> u64 {
    setting(env, "THROTTLE_MS", if is_metered(env) { THROTTLE_MS } else { 0 })
}

/// Whether this is a local server, to which Cloudflare's quotas do not apply.
pub(crate) fn is_local(env: &Env) -> bool {
    text(env, "LOCAL_SERVER").is_some()
}

/// The origin of the reverse proxy or tunnel in front of this server.
pub(crate) fn public_url(env: &Env) -> Option<String> {
    text(env, "PUBLIC_URL").map(|url| url.trim_end_matches('/').to_owned())
}

/// The origins at which other devices can reach a self-hosted server, best first.
pub(crate) async fn addresses(env: &Env) -> Vec<String> {
    let (public, mut local) = (public_url(env), local_addresses(env).await.unwrap_or_default());
    local.retain(|url| Some(url) != public.as_ref());
    public.into_iter().chain(local).collect()
}

/// Asks `fencepost serve --host`, which alone provides this service binding.
async fn local_addresses(env: &Env) -> Option<Vec<String>> {
    let mut response = env.service("ADDRESSES").ok()?.fetch("http://host/", None).await.ok()?;
    serde_json::from_str(&response.text().await.ok()?).ok()
}

/// The Git commit. The build appends it to the script, so a new commit needs no recompilation.
pub(crate) fn commit() -> Option<String> {
    text(&js_sys::global(), "FENCEPOST_COMMIT")
}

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
    let Some(text) = text(env, name) else { return default };
    let setting = text.trim().parse().ok();
    if setting.is_none() {
        console_warn!("{name} is ignored, because \"{text}\" is not a whole number in digits");
    }
    setting.filter(|number| *number > 0).unwrap_or(default)
}

/// Reads a nonempty property. Unlike `Env::var`, it accepts a number, so that a value without
/// quotes in `wrangler.toml` does not turn a protection off.
fn text(object: &JsValue, name: &str) -> Option<String> {
    let value = Reflect::get(object, &name.into()).ok()?;
    let text = value.as_string().or_else(|| Some((value.as_f64()? as u64).to_string()))?;
    (!text.is_empty()).then_some(text)
}
