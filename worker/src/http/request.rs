//! A request as it is read, once, at the entry, and as an object gets it.
//!
//! Invariant: a body is read to its end, or up to a limit, before anything is answered: a
//! client that is still sending when it is answered sees its next request fail.

use futures_util::TryStreamExt as _;
use wasm_bindgen_futures::JsFuture;
use worker::js_sys::Uint8Array;
use worker::worker_sys::web_sys::Request;
use worker::{ByteStream, Response};

use crate::answer::Answer;
use crate::body;
use crate::call_error::is_used_up;
use crate::problem::Problem;
use crate::routes::local_part;

const BODY_BYTES_MAX: usize = 64 * 1024;
/// What is too much is read and dropped up to here.
const DRAINED_BYTES_MAX: usize = 1024 * 1024;

/// Where the calls between objects go. The entry forwards `/api/…` only, so that nobody outside
/// gets here.
pub(crate) const INTERNAL: &str = "/internal/";

/// A request that has been read.
#[derive(Clone, Debug, Default)]
pub(crate) struct Incoming {
    pub(crate) method: String,
    /// The path with its query.
    pub(crate) path: String,
    /// The header `fencepost-trace`.
    pub(crate) trace: Option<String>,
    /// The header `fencepost-from`: who calls.
    pub(crate) from: Option<String>,
    pub(crate) body: String,
}

impl Incoming {
    pub(crate) async fn read(request: &Request, method: &str, path: &str) -> Result<Self, Problem> {
        let body = read_body(request).await?;
        let body = String::from_utf8(body)
            .unwrap_or_else(|broken| String::from_utf8_lossy(broken.as_bytes()).into_owned());
        Self::with_body(request, method, path, body)
    }

    /// The release before asks objects by HTTP, which this one's meet while it spreads. This can go
    /// with the next release.
    pub(crate) async fn read_earlier(mut request: worker::Request) -> Result<Self, Problem> {
        let body = request.text().await?;
        let request = request.inner();
        Self::with_body(request, &request.method(), local_part(&request.url()), body)
    }

    fn with_body(
        request: &Request,
        method: &str,
        path: &str,
        body: String,
    ) -> Result<Self, Problem> {
        let (trace, from) =
            (header(request, "fencepost-trace")?, header(request, "fencepost-from")?);
        Ok(Self { method: method.to_owned(), path: path.to_owned(), trace, from, body })
    }

    /// What only an object can ask of another.
    pub(crate) fn internal(path: &str, body: &str) -> Self {
        Self::post(format!("{INTERNAL}{path}"), body)
    }

    /// What an object asks of another, as anybody may.
    pub(crate) fn post(path: String, body: &str) -> Self {
        Self { method: "POST".to_owned(), path, body: body.to_owned(), ..Self::default() }
    }

    /// The body of a call from outside, which is JSON.
    pub(crate) fn json(&self) -> Result<&str, Problem> {
        body::json_of(&self.body)
    }
}

pub(crate) fn header(request: &Request, name: &str) -> Result<Option<String>, Problem> {
    request.headers().get(name).map_err(|error| worker::Error::from(error).into())
}

/// Reads a body; nothing when there is none.
pub(crate) async fn read_body(request: &Request) -> Result<Vec<u8>, Problem> {
    let declared = header(request, "content-length")?;
    let declared: Option<usize> = declared.and_then(|length| length.parse().ok());
    if declared.is_some_and(|n_bytes| n_bytes <= BODY_BYTES_MAX) {
        let body = JsFuture::from(request.array_buffer().map_err(broken_off)?).await;
        return Ok(Uint8Array::new(&body.map_err(broken_off)?).to_vec());
    }
    let Some(body) = request.body() else { return Ok(Vec::new()) };
    if declared.is_some_and(|n_bytes| n_bytes > DRAINED_BYTES_MAX) {
        return Err(Problem::TooLarge);
    }
    let mut chunks = ByteStream::from(body);
    let mut bytes = Vec::new();
    let mut n_bytes = 0;
    while let Some(chunk) = chunks.try_next().await.map_err(broken_off)? {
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

fn broken_off<E>(_: E) -> Problem {
    Problem::Malformed("The body could not be read to its end; send it again.".to_owned())
}

/// The answer as a response, whatever became of the request.
pub(crate) fn respond(outcome: Result<Answer, Problem>) -> worker::Result<Response> {
    let answer = outcome.unwrap_or_else(|problem| {
        let allow = if let Problem::WrongMethod(allow) = problem { Some(allow) } else { None };
        Answer { allow, ..problem.answer() }
    });
    answer.try_into()
}

impl From<worker::Error> for Problem {
    fn from(error: worker::Error) -> Self {
        if is_used_up(&error) { Self::used_up() } else { Self::Internal(error.to_string()) }
    }
}
