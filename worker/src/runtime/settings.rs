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

/// The default for `DAILY_BUDGET` on Cloudflare. It leaves a fifth of the free quota to open labs.
const DAILY_BUDGET: u64 = 80_000;

/// A shorter code could be guessed within the limit on wrong codes.
const ACCESS_CODE_LENGTH_MIN: usize = 8;

/// Where this Worker runs. Only its configuration decides that, because a request can claim anything.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Hosting {
    Cloudflare,
    /// A local server that listens on 127.0.0.1.
    Loopback,
    /// A local server that listens on all of its computer's addresses.
    Network,
}

/// Who can create labs and rooms.
pub(crate) enum Access {
    Open,
    Code(String),
    /// Nobody, because `ACCESS_CODE` has this flaw.
    Closed(&'static str),
}

pub(crate) fn hosting(env: &Env) -> Hosting {
    match text(env, "LOCAL_SERVER").as_deref() {
        None => Hosting::Cloudflare,
        Some("network") => Hosting::Network,
        Some(_) => Hosting::Loopback,
    }
}

/// Fails closed: a site without a code is open only if its owner set `OPEN_ACCESS`, or if no other
/// computer can reach it.
pub(crate) fn access(env: &Env) -> Access {
    let value = Reflect::get(env, &"ACCESS_CODE".into()).unwrap_or(JsValue::NULL);
    if value.is_undefined() || value == "" {
        let is_private = hosting(env) == Hosting::Loopback && public_url(env).is_none();
        let is_open = is_private || text(env, "OPEN_ACCESS").as_deref() == Some("true");
        return if is_open { Access::Open } else { Access::Closed("is not set") };
    }
    let is_exact = |n: &f64| n.fract() == 0.0 && (0.0..=MAX_SAFE_INTEGER as f64).contains(n);
    let digits = value.as_f64().filter(is_exact).map(|number| (number as u64).to_string());
    match value.as_string().or(digits).as_deref().map(trim_code) {
        None => Access::Closed("is not text"),
        Some("") => Access::Closed("is only whitespace"),
        // A browser cannot send other characters in a header.
        Some(code) if !code.bytes().all(|byte| matches!(byte, b' '..=b'~')) => {
            Access::Closed("is not printable ASCII")
        }
        Some(code) if code.len() < ACCESS_CODE_LENGTH_MIN => Access::Closed("is too short"),
        Some(code) => Access::Code(code.to_owned()),
    }
}

/// Strips the whitespace and byte-order mark that a shell or an editor adds to an access code.
pub(crate) fn trim_code(code: &str) -> &str {
    code.trim_start_matches('\u{feff}').trim()
}

/// The usage per UTC day after which no lab or room is created. A local server has no quota to
/// protect, so it has no default.
pub(crate) fn daily_budget(env: &Env) -> Option<u64> {
    if text(env, "DAILY_BUDGET").is_some_and(|budget| budget.trim() == "off") {
        return None;
    }
    let default = if hosting(env) == Hosting::Cloudflare { DAILY_BUDGET } else { 0 };
    Some(setting(env, "DAILY_BUDGET", default)).filter(|budget| *budget > 0)
}

/// The part of the daily budget for visitors who have no access code. Without one, nobody is a guest.
pub(crate) fn guest_budget(env: &Env) -> Option<u64> {
    Some(setting(env, "GUEST_BUDGET", 0))
        .filter(|budget| *budget > 0 && matches!(access(env), Access::Code(_)))
}

/// Whether a limit depends on the usage counters. Only then are they worth extra calls and writes.
pub(crate) fn is_metered(env: &Env) -> bool {
    requests_per_hour(env).is_some() || daily_budget(env).is_some() || guest_budget(env).is_some()
}

/// How long a 429 response is delayed.
pub(crate) fn throttle_ms(env: &Env) -> u64 {
    setting(env, "THROTTLE_MS", if is_metered(env) { THROTTLE_MS } else { 0 })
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

/// How long an unused lab or room is kept before it expires.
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

/// Reads a nonempty property. Unlike `Env::var`, it accepts a number or a boolean, which is what a
/// value without quotes in `wrangler.toml` becomes.
fn text(object: &JsValue, name: &str) -> Option<String> {
    let value = Reflect::get(object, &name.into()).ok()?;
    let number = || Some((value.as_f64()? as u64).to_string());
    let text = value.as_string().or_else(number).or_else(|| Some(value.as_bool()?.to_string()))?;
    (!text.is_empty()).then_some(text)
}
