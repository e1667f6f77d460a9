//! Reads the API token from the Worker's secret and from a request.

use worker::Env;
use worker::js_sys::{JSON, Reflect};

use crate::error::{Error, Result};

// Check the secret: one that no header can carry would get every client a 401, as if the client
// were wrong.
pub fn configured(env: &Env) -> Result<String> {
    let invalid = |problem| Err(Error::InvalidSecret(problem));
    let mut secret = Reflect::get(env, &"API_TOKEN".into()).map_err(worker::Error::from)?;
    if secret.is_falsy() {
        return invalid("is not set, or is empty");
    }
    // An unquoted value in wrangler.toml is a number.
    if secret.as_f64().is_some_and(f64::is_finite) {
        secret = JSON::stringify(&secret).map_err(worker::Error::from)?.into();
    }
    let Some(token) = secret.as_string() else { return invalid("is not a string") };
    if token.contains(['\r', '\n', '\0']) {
        return invalid("contains a line break or NUL, which a header cannot carry");
    }
    if token.ends_with([' ', '\t']) {
        return invalid("ends with a space or tab, which a header cannot carry");
    }
    // In a header, leading spaces are part of the separator after `Bearer`.
    Ok(token.trim_start_matches(' ').to_owned())
}

/// The scheme is case-insensitive, and one or more spaces follow it (RFC 9110, section 11).
pub fn bearer(header: &str) -> Option<&str> {
    let (scheme, token) = header.split_once(' ')?;
    scheme.eq_ignore_ascii_case("Bearer").then(|| token.trim_start_matches(' '))
}
