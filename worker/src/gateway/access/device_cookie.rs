//! A device cookie exempts a browser that has sent the correct access code from the limit on
//! guesses, so that a guesser at the same address cannot lock it out. It grants no access.
//!
//! Its value is a hash of the access code and a random secret in D1. Without the secret, a client
//! could compute the cookie for each of its guesses. A new access code invalidates every cookie.

use core::cell::RefCell;

use serde::Deserialize;
use worker::worker_sys::web_sys::Request;
use worker::{Env, console_warn};

use super::{constant_time_eq, hash};
use crate::http::request::header;
use crate::problem::Problem;
use crate::runtime::random;
use crate::storage::external::TABLES;

const PREFIX: &str = "fencepost-device=";
/// The cookie lasts a year. It is not `Secure`, because a local server uses plain HTTP.
const ATTRIBUTES: &str = "Path=/api; Max-Age=31536000; HttpOnly; SameSite=Strict";

const CREATE: &str = "CREATE TABLE IF NOT EXISTS device_cookie \
     (id INTEGER PRIMARY KEY, secret TEXT NOT NULL) STRICT";
const INSERT: &str = "INSERT OR IGNORE INTO device_cookie (id, secret) VALUES (1, ?)";
const SELECT: &str = "SELECT secret FROM device_cookie";

thread_local! {
    /// The secret never changes, so each isolate reads it once.
    static SECRET: RefCell<Option<String>> = const { RefCell::new(None) };
}

#[derive(Deserialize)]
struct Row {
    secret: String,
}

/// The `Set-Cookie` header. `None` if D1 is unavailable.
pub(super) async fn issue(env: &Env, code: &str) -> Option<String> {
    Some(format!("{PREFIX}{}; {ATTRIBUTES}", value(env, code).await?))
}

pub(super) async fn is_valid(request: &Request, env: &Env, code: &str) -> Result<bool, Problem> {
    let cookies = header(request, "cookie")?.unwrap_or_default();
    if !cookies.contains(PREFIX) {
        return Ok(false);
    }
    let Some(expected) = value(env, code).await else { return Ok(false) };
    // The runtime joins repeated headers with commas. A name can repeat, with one cookie per path.
    let mut given =
        cookies.split([';', ',']).filter_map(|cookie| cookie.trim().strip_prefix(PREFIX));
    Ok(given.any(|given| constant_time_eq(given.trim_matches('"'), &expected)))
}

async fn value(env: &Env, code: &str) -> Option<String> {
    if SECRET.with_borrow(Option::is_none) {
        match load_secret(env).await {
            Ok(secret) => SECRET.set(secret),
            Err(error) => console_warn!("could not load the device cookie's secret: {error}"),
        }
    }
    SECRET.with_borrow(|secret| Some(hash(secret.as_ref()?, code)))
}

/// Creates the secret on first use.
async fn load_secret(env: &Env) -> worker::Result<Option<String>> {
    let tables = env.d1(TABLES)?;
    let insert = tables.prepare(INSERT).bind(&[random::secret()?.into()])?;
    let results =
        tables.batch(vec![tables.prepare(CREATE), insert, tables.prepare(SELECT)]).await?;
    let rows = results.last().map(|rows| rows.results::<Row>()).transpose()?;
    Ok(rows.unwrap_or_default().pop().map(|row| row.secret))
}
