//! Reads a request's body as a JSON object.

use futures_util::TryStreamExt;
use serde_json::{Map, Value};
use worker::Request;
use worker::js_sys::JSON;

use crate::error::{Error, Result};

const MAX_BODY_BYTES: usize = 65_536;

pub async fn read(request: &mut Request) -> Result<Map<String, Value>> {
    // Drain an oversized body: a client that is still sending could see a broken connection instead
    // of the error.
    let mut bytes = Vec::new();
    if request.inner().body().is_some() {
        let mut stream = request.stream()?;
        while let Some(chunk) = stream.try_next().await? {
            if bytes.len() <= MAX_BODY_BYTES {
                bytes.extend(chunk);
            }
        }
    }

    // The header counts only if parsing fails, because a client may mislabel plain JSON, for
    // example as `utf-8`.
    let encoding = request.headers().get("Content-Encoding")?;
    let encoding =
        encoding.filter(|name| !name.is_empty() && !name.eq_ignore_ascii_case("identity"));
    parse(&bytes).map_err(|error| encoding.map_or(error, Error::UnsupportedEncoding))
}

fn parse(bytes: &[u8]) -> Result<Map<String, Value>> {
    if bytes.len() > MAX_BODY_BYTES {
        return Err(Error::InvalidInput(format!("body must be at most {MAX_BODY_BYTES} bytes.")));
    }
    if bytes.is_empty() {
        return Ok(Map::new());
    }

    let text = str::from_utf8(bytes).map_err(invalid)?;
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    // This check comes first, because JavaScript would turn a number such as 1e999 into null.
    serde_json::from_str::<Map<_, _>>(text).map_err(invalid)?;
    serde_json::from_str(&normalize(text)?).map_err(invalid)
}

// One spelling per number: serde rejects 1.0 and 1e3 as integers, but a client's serializer may
// write them. JavaScript reads them exactly, and writes them as 1 and 1000.
fn normalize(json: &str) -> worker::Result<String> {
    Ok(JSON::stringify(&JSON::parse(json)?)?.into())
}

fn invalid(error: impl std::fmt::Display) -> Error {
    Error::InvalidInput(format!("body must be a JSON object: {error}"))
}
