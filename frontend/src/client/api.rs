//! The HTTP API client. The event WebSocket is in `socket.rs`.
//!
//! A protocol-level rejection is `Ok`. An [`ApiError`] is a network, HTTP or decoding failure.

use core::fmt;

use gloo_timers::callback::Timeout;
use protocol::control::{Control, ControlCall, ControlReply, ControlWord};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::{Reply, Request};
use protocol::room::RoomState;
use protocol::rules::{Preset, RulesUpdate};
use protocol::sim::Answer;
use protocol::trace::TraceEvent;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;
use web_sys::{AbortController, RequestCache, RequestInit, Response};

use crate::browser::clock;

/// The request timeout. It exceeds the longest injected store delay, which is one minute.
const TIMEOUT_MS: u32 = 70_000;

/// Events per page of the log.
const PAGE_LIMIT: u32 = 500;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ApiError {
    /// A network failure, timeout or gateway error.
    Unreachable,
    /// An error response from the server.
    Problem(Problem),
    /// The deployment has reached its daily quota. Holds the reset time in Unix milliseconds.
    QuotaExceeded(u64),
    /// This lab has reached its hourly rate limit. Holds the reset time in Unix milliseconds.
    RateLimited(u64),
    /// The message could not be encoded or decoded, for example because of version skew.
    Malformed(String),
}

/// `application/problem+json`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub(crate) struct Problem {
    /// `urn:fencepost:problem:…`
    #[serde(rename = "type")]
    kind: String,
    pub(crate) status: u16,
    pub(crate) title: String,
    /// The explanation shown to the user.
    pub(crate) detail: String,
    /// The injected fault that made the object unavailable.
    reason: Option<String>,
    /// The Unix time at which the quota or rate limit resets.
    until_ms: Option<u64>,
}

impl fmt::Display for ApiError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unreachable => f.write_str("The server did not respond."),
            Self::QuotaExceeded(until_ms) => write!(
                f,
                "This deployment has reached the free plan's daily quota. It resets at {}.",
                clock::time_of_day(*until_ms)
            ),
            Self::RateLimited(until_ms) => write!(
                f,
                "This lab has reached its hourly limit. Wait until {}, or start over in a new lab.",
                clock::time_of_day(*until_ms)
            ),
            Self::Problem(problem) if problem.detail.is_empty() => f.write_str(&problem.title),
            Self::Problem(problem) => f.write_str(&problem.detail),
            Self::Malformed(what) => {
                write!(f, "Could not read the server's response ({what}). Reload the page.")
            }
        }
    }
}

impl ApiError {
    /// Whether the lab, room or file does not exist. An unknown route does not count: during a
    /// rolling deploy, a Durable Object may run older code than the page.
    pub(crate) fn is_gone(&self) -> bool {
        let Self::Problem(Problem { kind, status: 404 | 410, .. }) = self else { return false };
        let own = kind.strip_prefix("urn:fencepost:problem:");
        matches!(own, None | Some("unknown-lab" | "unknown-room"))
    }
}

/// A new lab.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct LabCreated {
    pub(crate) lab: String,
    pub(crate) now_ms: u64,
}

/// The deployment's usage today. Fields are `None` if it has no usage table.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct Today {
    pub(crate) requests: Option<u64>,
    pub(crate) rows_written: Option<u64>,
    pub(crate) awake_ms: Option<u64>,
    pub(crate) share_of_free_day: Option<f64>,
}

/// The status of an existing lab.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct LabStatus {
    pub(crate) now_ms: u64,
    /// The lab's read-only id, for viewers.
    #[serde(default)]
    pub(crate) view: String,
}

#[derive(Serialize)]
struct NewLab {
    preset: Preset,
}

#[derive(Deserialize)]
struct EventsPage {
    events: Vec<TraceEvent>,
    next_after: u64,
    #[serde(default)]
    more: bool,
}

#[derive(Serialize)]
struct Report<'a> {
    events: &'a [TraceEvent],
}

#[derive(Deserialize)]
struct ReportResponse {
    last_seq: Option<u64>,
}

/// A response and the log's latest sequence number, which older releases omit.
type WithSeq<T> = (T, Option<u64>);

/// `POST /api/labs`
pub(crate) async fn create_lab(preset: Preset) -> Result<LabCreated, ApiError> {
    let body = to_json(&NewLab { preset })?;
    json(call("POST", "/api/labs", Some(body), None).await?).await
}

/// `GET /api/labs/{lab}`
pub(crate) async fn lab_status(lab: &str) -> Result<LabStatus, ApiError> {
    json(call("GET", &format!("/api/labs/{lab}"), None, None).await?).await
}

/// `GET /api/usage`
pub(crate) async fn today() -> Result<Today, ApiError> {
    json(call("GET", "/api/usage", None, None).await?).await
}

#[derive(Clone, Debug, Deserialize)]
pub(crate) struct Health {
    /// A local server's URLs on the LAN.
    #[serde(default)]
    pub(crate) addresses: Vec<String>,
}

/// `GET /api/health`
pub(crate) async fn health() -> Result<Health, ApiError> {
    json(call("GET", "/api/health", None, None).await?).await
}

/// A new room.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct RoomOpened {
    pub(crate) code: String,
    pub(crate) key: String,
}

/// `POST /api/rooms`
pub(crate) async fn open_room() -> Result<RoomOpened, ApiError> {
    json(call("POST", "/api/rooms", None, None).await?).await
}

/// `GET /api/rooms/{code}`
pub(crate) async fn room(code: &str) -> Result<RoomState, ApiError> {
    json(call("GET", &format!("/api/rooms/{code}"), None, None).await?).await
}

/// `DELETE /api/labs/{lab}`
pub(crate) async fn delete_lab(lab: &str) -> Result<(), ApiError> {
    call("DELETE", &format!("/api/labs/{lab}"), None, None).await.map(drop)
}

/// `GET /api/labs/{lab}/events`: fetches all pages after `seq`. Records may be delta-encoded.
pub(crate) async fn events_after(lab: &str, seq: u64) -> Result<Vec<TraceEvent>, ApiError> {
    let mut events = Vec::new();
    let mut after = seq;
    loop {
        let query = format!("after={after}&limit={PAGE_LIMIT}&changes=1");
        let path = format!("/api/labs/{lab}/events?{query}");
        let page: EventsPage = json(call("GET", &path, None, None).await?).await?;
        let is_last = !page.more || page.next_after <= after;
        after = page.next_after;
        events.extend(page.events);
        if is_last {
            return Ok(events);
        }
    }
}

/// `POST /api/labs/{lab}/events`: returns the log's latest sequence number.
pub(crate) async fn report(lab: &str, events: &[TraceEvent]) -> Result<Option<u64>, ApiError> {
    let body = to_json(&Report { events })?;
    let path = format!("/api/labs/{lab}/events");
    let reported: ReportResponse = json(call("POST", &path, Some(body), None).await?).await?;
    Ok(reported.last_seq)
}

/// `POST /api/labs/{lab}/{leases|resources|shards}/{name}/{operation}`
pub(crate) async fn operate(
    lab: &str,
    to: &NodeId,
    envelope: &Envelope,
    request: &Request,
) -> Result<WithSeq<Answer>, ApiError> {
    let kind = request.kind();
    let path =
        format!("/api/labs/{lab}/{}/{}/{}", kind.plural(), to.name(), request.operation().as_str());
    let body = serde_json::to_string(request).map_err(malformed)?;
    // Leave a margin, so that the object's own deadline passes first.
    let timeout_ms = TIMEOUT_MS.max(request.patience_ms() as u32 + TIMEOUT_MS / 4);
    let trace = Some(envelope.to_header());
    let response = match call_with_timeout(timeout_ms, "POST", &path, Some(body), trace).await {
        Err(ApiError::Problem(problem)) if problem.status == 503 => {
            let reason = problem.reason.as_deref().and_then(|word| word.parse().ok());
            let answer = reason.map(Answer::Unavailable).ok_or(ApiError::Problem(problem))?;
            return Ok((answer, None));
        }
        other => other?,
    };
    let lamport = numeric_header(&response, "fencepost-lamport").unwrap_or(0);
    let seq = numeric_header(&response, "fencepost-seq");
    let reply = Reply::read(kind, &text(&response).await?).map_err(malformed)?;
    Ok((Answer::Reply { reply, lamport }, seq))
}

/// Sends a control command to an object or to the lab's network.
pub(crate) async fn control(
    lab: &str,
    to: &NodeId,
    control: &Control,
) -> Result<WithSeq<ControlReply>, ApiError> {
    let response = send_control(lab, control.to_call(to)).await?;
    let seq = numeric_header(&response, "fencepost-seq");
    Ok((json(response).await?, seq))
}

/// Like [`control`], but only for rules, which keeps the other commands out of the home bundle.
pub(crate) async fn set_rules(
    lab: &str,
    to: &NodeId,
    update: &RulesUpdate,
) -> Result<(), ApiError> {
    send_control(lab, ControlWord::Rules.call(to, update)).await.map(drop)
}

async fn send_control(
    lab: &str,
    request: serde_json::Result<ControlCall>,
) -> Result<Response, ApiError> {
    let ControlCall { method, path, body } = request.map_err(malformed)?;
    call(method, &format!("/api/labs/{lab}{path}"), Some(body), None).await
}

/// `GET` of a static file.
pub(crate) async fn file(path: &str) -> Result<String, ApiError> {
    text(&call("GET", path, None, None).await?).await
}

/// `GET` of a static binary file.
pub(crate) async fn bytes(path: &str) -> Result<Vec<u8>, ApiError> {
    let answer = call("GET", path, None, None).await?;
    let reading = answer.array_buffer().map_err(|_| ApiError::Unreachable)?;
    let buffer = JsFuture::from(reading).await.map_err(|_| ApiError::Unreachable)?;
    Ok(js_sys::Uint8Array::new(&buffer).to_vec())
}

/// `GET` of a static JSON file.
pub(crate) async fn json_file<T: DeserializeOwned>(path: &str) -> Result<T, ApiError> {
    serde_json::from_str(&file(path).await?).map_err(malformed)
}

async fn call(
    method: &str,
    path: &str,
    body: Option<String>,
    trace: Option<String>,
) -> Result<Response, ApiError> {
    call_with_timeout(TIMEOUT_MS, method, path, body, trace).await
}

/// Aborts a pending request on drop, to free one of the browser's few connections.
struct AbortOnDrop(Option<AbortController>);

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        if let Some(abort) = &self.0 {
            abort.abort();
        }
    }
}

async fn call_with_timeout(
    timeout_ms: u32,
    method: &str,
    path: &str,
    body: Option<String>,
    trace: Option<String>,
) -> Result<Response, ApiError> {
    let js = |_| ApiError::Malformed("the browser rejected the request".to_owned());
    let window = web_sys::window().ok_or(ApiError::Unreachable)?;
    let headers = web_sys::Headers::new().map_err(js)?;
    headers.set("accept", "application/json").map_err(js)?;
    if body.is_some() {
        headers.set("content-type", "application/json").map_err(js)?;
    }
    if let Some(trace) = &trace {
        headers.set("fencepost-trace", trace).map_err(js)?;
    }
    let abort = AbortController::new().map_err(js)?;
    let init = RequestInit::new();
    init.set_method(method);
    init.set_headers_headers(&headers);
    init.set_signal(Some(&abort.signal()));
    if path.starts_with("/api/") {
        init.set_cache(RequestCache::NoStore);
    }
    if let Some(body) = &body {
        init.set_body_opt_str(Some(body));
    }
    let mut guard = AbortOnDrop(Some(abort.clone()));
    let deadline = Timeout::new(timeout_ms, move || abort.abort());
    let done = JsFuture::from(window.fetch_with_str_and_init(path, &init)).await;
    deadline.cancel();
    // Disarm the guard: aborting now would cancel the response body.
    guard.0 = None;
    let response: Response =
        done.map_err(|_| ApiError::Unreachable)?.dyn_into().map_err(|_| ApiError::Unreachable)?;
    if response.ok() {
        return Ok(response);
    }
    let status = response.status();
    let kind = response.headers().get("content-type").ok().flatten().unwrap_or_default();
    // Our server always sends problem+json. Any other 5xx comes from a proxy, so treat it as a lost
    // connection.
    if status >= 500 && !kind.starts_with("application/problem+json") {
        return Err(ApiError::Unreachable);
    }
    let problem = json(response).await.unwrap_or_default();
    Err(classify_error(status, problem, clock::next_day_ms()))
}

/// Classifies an error response. The daily quota's reset time defaults to `next_day_ms`.
fn classify_error(status: u16, mut problem: Problem, next_day_ms: u64) -> ApiError {
    problem.status = status;
    let own = problem.kind.strip_prefix("urn:fencepost:problem:");
    match (status, own, problem.until_ms) {
        // The platform lost its connection to the Durable Object.
        (_, Some("interrupted"), _) => return ApiError::Unreachable,
        (429, Some("busy"), Some(until_ms)) => return ApiError::RateLimited(until_ms),
        // Over the request quota, the platform sends its own 429 without our problem type.
        (429, Some("used-up") | None, until_ms) => {
            return ApiError::QuotaExceeded(until_ms.unwrap_or(next_day_ms));
        }
        _ => {}
    }
    if problem.title.is_empty() {
        problem.title = format!("The server returned HTTP {status}.");
    }
    ApiError::Problem(problem)
}

fn numeric_header(response: &Response, header: &str) -> Option<u64> {
    response.headers().get(header).ok().flatten()?.parse().ok()
}

async fn json<T: DeserializeOwned>(response: Response) -> Result<T, ApiError> {
    serde_json::from_str(&text(&response).await?).map_err(malformed)
}

async fn text(response: &Response) -> Result<String, ApiError> {
    let promise = response.text().map_err(|_| ApiError::Unreachable)?;
    let text = JsFuture::from(promise).await.map_err(|_| ApiError::Unreachable)?;
    text.as_string().ok_or_else(|| ApiError::Malformed("the body is not text".to_owned()))
}

fn to_json<T: Serialize>(value: &T) -> Result<String, ApiError> {
    serde_json::to_string(value).map_err(malformed)
}

pub(crate) fn malformed(error: impl fmt::Display) -> ApiError {
    ApiError::Malformed(error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Only the daily quota affects every lab and triggers the fallback to the simulator.
    #[test]
    fn lab_limits_are_distinct_from_the_daily_quota() {
        let classify_error = |status, word: &str, until_ms| {
            let kind = format!("urn:fencepost:problem:{word}");
            classify_error(status, Problem { kind, until_ms, ..Problem::default() }, 9)
        };
        assert_eq!(classify_error(429, "busy", Some(7)), ApiError::RateLimited(7));
        assert_eq!(classify_error(429, "used-up", Some(7)), ApiError::QuotaExceeded(7));
        assert_eq!(classify_error(503, "interrupted", None), ApiError::Unreachable);
        assert!(classify_error(404, "unknown-lab", None).is_gone());
        assert!(
            !classify_error(404, "unknown-route", None).is_gone(),
            "the object is older than the page"
        );
        for (status, word) in [(429, "quota"), (429, "something-new"), (404, "unknown-lab")] {
            let error = classify_error(status, word, None);
            assert!(matches!(&error, ApiError::Problem(one) if one.status == status), "{error:?}");
        }
        // The platform uses its own problem types, or sends an HTML page.
        for kind in ["", "https://example.com/error-1027"] {
            let problem = Problem { kind: kind.to_owned(), ..Problem::default() };
            assert_eq!(
                super::classify_error(429, problem, 9),
                ApiError::QuotaExceeded(9),
                "{kind}"
            );
        }
    }
}
