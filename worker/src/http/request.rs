//! [`ApiRequest`]: an HTTP request that the gateway has read into memory.
//!
//! Invariant: the body is drained, up to a limit, before any response is sent. If a client is still
//! sending when the response arrives, its next request fails.

use futures_util::TryStreamExt as _;
use wasm_bindgen_futures::JsFuture;
use worker::ByteStream;
use worker::js_sys::Uint8Array;
use worker::worker_sys::web_sys::Request;

use crate::http::body;
use crate::problem::Problem;

const BODY_BYTES_MAX: usize = 64 * 1024;
/// An oversized body is read and discarded up to this size.
const DRAINED_BYTES_MAX: usize = 1024 * 1024;

/// A buffered request, as passed to a Durable Object over RPC.
#[derive(Clone, Debug, Default)]
pub(crate) struct ApiRequest {
    pub(crate) method: String,
    /// The path, including the query string.
    pub(crate) path: String,
    /// The `fencepost-trace` header.
    pub(crate) trace: Option<String>,
    /// The `fencepost-from` header, which names the caller.
    pub(crate) from: Option<String>,
    pub(crate) body: String,
}

impl ApiRequest {
    pub(crate) async fn read(request: &Request, method: &str, path: &str) -> Result<Self, Problem> {
        let body = read_body(request).await?;
        let body = String::from_utf8(body)
            .unwrap_or_else(|broken| String::from_utf8_lossy(broken.as_bytes()).into_owned());
        let (trace, from) =
            (header(request, "fencepost-trace")?, header(request, "fencepost-from")?);
        Ok(Self { method: method.to_owned(), path: path.to_owned(), trace, from, body })
    }

    /// A POST request without headers.
    pub(crate) fn post(path: String, body: &str) -> Self {
        Self { method: "POST".to_owned(), path, body: body.to_owned(), ..Self::default() }
    }

    /// The body as JSON text, with its encoding checked.
    pub(crate) fn json(&self) -> Result<&str, Problem> {
        body::json_text(&self.body)
    }
}

pub(crate) fn header(request: &Request, name: &str) -> Result<Option<String>, Problem> {
    request.headers().get(name).map_err(|error| worker::Error::from(error).into())
}

/// Reads the body. Returns no bytes if the request has none.
pub(crate) async fn read_body(request: &Request) -> Result<Vec<u8>, Problem> {
    let declared = header(request, "content-length")?;
    let declared: Option<usize> = declared.and_then(|length| length.parse().ok());
    if declared.is_some_and(|n_bytes| n_bytes <= BODY_BYTES_MAX) {
        let body = JsFuture::from(request.array_buffer().map_err(incomplete_body)?).await;
        return Ok(Uint8Array::new(&body.map_err(incomplete_body)?).to_vec());
    }
    let Some(body) = request.body() else { return Ok(Vec::new()) };
    if declared.is_some_and(|n_bytes| n_bytes > DRAINED_BYTES_MAX) {
        return Err(Problem::TooLarge);
    }
    let mut chunks = ByteStream::from(body);
    let mut bytes = Vec::new();
    let mut n_bytes = 0;
    while let Some(chunk) = chunks.try_next().await.map_err(incomplete_body)? {
        n_bytes += chunk.len();
        if n_bytes > DRAINED_BYTES_MAX {
            break;
        }
        if n_bytes <= BODY_BYTES_MAX {
            bytes.extend(chunk);
        }
    }
    if n_bytes > BODY_BYTES_MAX { Err(Problem::TooLarge) } else { Ok(bytes) }
}

fn incomplete_body<E>(_: E) -> Problem {
    Problem::Malformed("The request body could not be read completely. Send it again.".to_owned())
}
