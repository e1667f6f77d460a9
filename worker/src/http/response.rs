//! [`ApiResponse`], and its conversion to an HTTP response.

use serde::Serialize;
use serde_json::json;
use worker::{Headers, Response, ResponseBuilder};

use crate::problem::Problem;
use crate::runtime::clock::now_ms;

/// The `Retry-After` of a 429 whose body names no reset time.
const RETRY_AFTER_DEFAULT_S: u64 = 5;

/// A buffered response, as returned by a Durable Object over RPC.
#[derive(Clone, Debug)]
pub(crate) struct ApiResponse {
    pub(crate) status: u16,
    /// May be empty.
    pub(crate) body: String,
    /// The object's Lamport clock, if tracing is on.
    pub(crate) lamport: Option<u64>,
    /// The last sequence number of the lab's log, as far as the object knows.
    pub(crate) log_seq: Option<u64>,
    /// The `Allow` header of a 405 response.
    pub(crate) allow: Option<&'static str>,
    /// The `Set-Cookie` header. Only the gateway sets it.
    pub(crate) set_cookie: Option<String>,
}

impl ApiResponse {
    /// A 200 response.
    pub(crate) fn ok(body: impl Into<String>) -> Self {
        Self::with_status(200, body)
    }

    /// A 200 response with one of the bodies in [`protocol::api`].
    pub(crate) fn json(body: &impl Serialize) -> Self {
        Self::ok(json!(body).to_string())
    }

    pub(crate) fn with_status(status: u16, body: impl Into<String>) -> Self {
        let body = body.into();
        Self { status, body, lamport: None, log_seq: None, allow: None, set_cookie: None }
    }

    /// An error response. The cause of an internal error is logged, not sent.
    pub(crate) fn from_problem(problem: &Problem) -> Self {
        if let Problem::Internal(cause) = problem {
            worker::console_error!("{cause}");
        }
        let allow = if let Problem::WrongMethod(allow) = problem { Some(*allow) } else { None };
        Self { allow, ..Self::with_status(problem.status(), problem.to_json()) }
    }
}

/// Converts a handler's result to an HTTP response.
pub(crate) fn respond(result: Result<ApiResponse, Problem>) -> worker::Result<Response> {
    result.unwrap_or_else(|problem| ApiResponse::from_problem(&problem)).try_into()
}

thread_local! {
    /// Built once, because each string must be copied from wasm to JavaScript.
    static COMMON_HEADERS: Headers = Headers::from_iter([
        ("access-control-allow-origin", "*"),
        ("access-control-expose-headers", "fencepost-lamport, fencepost-seq, allow, retry-after"),
        ("cache-control", "no-store"),
        ("x-content-type-options", "nosniff"),
    ]);
}

impl TryFrom<ApiResponse> for Response {
    type Error = worker::Error;

    fn try_from(api: ApiResponse) -> worker::Result<Self> {
        let headers = COMMON_HEADERS.with(Headers::clone);
        let is_problem = api.status >= 400;
        let json = if is_problem { "application/problem+json" } else { "application/json" };
        headers.set("content-type", json)?;
        if let Some(lamport) = api.lamport {
            headers.set("fencepost-lamport", &lamport.to_string())?;
        }
        if let Some(log_seq) = api.log_seq {
            headers.set("fencepost-seq", &log_seq.to_string())?;
        }
        if let Some(allow) = api.allow {
            headers.set("allow", allow)?;
        }
        if let Some(cookie) = &api.set_cookie {
            headers.set("set-cookie", cookie)?;
        }
        match api.status {
            401 => headers.set("www-authenticate", "Fencepost-Access")?,
            429 => headers.set("retry-after", &retry_after_s(&api.body).to_string())?,
            _ => {}
        }
        let response = ResponseBuilder::new().with_status(api.status).with_headers(headers);
        // A 204 response must not have a body.
        let is_empty = api.status == 204;
        Ok(if is_empty { response.empty() } else { response.fixed(api.body.into_bytes()) })
    }
}

/// Reads the reset time from the body, because headers do not cross the RPC boundary.
fn retry_after_s(problem: &str) -> u64 {
    let problem: protocol::api::Problem = serde_json::from_str(problem).unwrap_or_default();
    let seconds_until = |until_ms: u64| until_ms.saturating_sub(now_ms()).div_ceil(1_000).max(1);
    problem.until_ms.map_or(RETRY_AFTER_DEFAULT_S, seconds_until)
}
