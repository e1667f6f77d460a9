//! Checks the access code, and rate limits guesses.
//!
//! Invariant: while an address is rate limited, the response does not depend on whether its code is
//! correct. The exception is a browser whose device cookie proves that it already knew the code.

mod device_cookie;
mod guess_limit;

use core::hint::black_box;

use sha2::{Digest as _, Sha256};
use worker::Env;
use worker::worker_sys::web_sys::Request;

use crate::http::request::header;
use crate::http::response::ApiResponse;
use crate::problem::Problem;
use crate::runtime::settings;

/// Succeeds if the request has the access code, or if the deployment has none.
pub(super) async fn check(request: &Request, env: &Env) -> Result<(), Problem> {
    let Some(expected) = settings::access_code(env) else { return Ok(()) };
    let expected = expected.map_err(Problem::MisconfiguredAccessCode)?;
    let given = credential(request, "fencepost-access")?;
    let given = given.as_deref().map(settings::trim_code);
    // Only a client that sends UTF-8 can match such a code, and a browser cannot. A guess that
    // could match must still be counted, or guessing would be unlimited.
    let cannot_match =
        |code: &str| is_printable_ascii(code) || code.contains(char::REPLACEMENT_CHARACTER);
    if !is_printable_ascii(&expected) && given.is_none_or(cannot_match) {
        return Err(Problem::MisconfiguredAccessCode("is not printable ASCII"));
    }
    let given = given.ok_or(Problem::MissingAccessCode)?;
    let is_correct = constant_time_eq(given, &expected);
    if !device_cookie::is_valid(request, env, &expected).await? {
        // The hash includes the access code, so that a client cannot find guesses that collide.
        let hash = hash(&expected, given);
        let address = header(request, "cf-connecting-ip")?.unwrap_or_default();
        guess_limit::attempt(env, &address, (!is_correct).then_some(hash.as_str())).await?;
    }
    if is_correct { Ok(()) } else { Err(Problem::WrongAccessCode) }
}

/// `GET /api/access`. A correct code earns a device cookie.
pub(super) async fn verify(request: &Request, env: &Env) -> Result<ApiResponse, Problem> {
    check(request, env).await?;
    let mut response = ApiResponse::ok(r#"{"ok":true}"#);
    if let Some(Ok(code)) = settings::access_code(env) {
        response.set_cookie = device_cookie::issue(env, &code).await;
    }
    Ok(response)
}

/// Reads the header `{name}-token`, or else `{name}`, which older clients send. Cloudflare redacts
/// a header in its logs if the header's name contains `token`.
pub(super) fn credential(request: &Request, name: &str) -> Result<Option<String>, Problem> {
    let values = [header(request, &format!("{name}-token"))?, header(request, name)?];
    Ok(values.into_iter().flatten().find(|value| !value.is_empty()))
}

fn is_printable_ascii(code: &str) -> bool {
    code.bytes().all(|byte| matches!(byte, b' '..=b'~'))
}

/// The SHA-256 hash of a secret and a text, in hexadecimal.
fn hash(secret: &str, text: &str) -> String {
    format!("{:x}", Sha256::new().chain_update(secret).chain_update(text).finalize())
}

/// The running time does not depend on where the strings differ. An empty string matches nothing.
fn constant_time_eq(given: &str, expected: &str) -> bool {
    let pairs = given.bytes().zip(expected.bytes().cycle());
    let difference = pairs.fold(0, |difference, (a, b)| black_box(difference | (a ^ b)));
    difference == 0 && given.len() == expected.len() && !given.is_empty()
}
