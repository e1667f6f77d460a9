//! The wire: every call of the API is in this file, the socket in `socket.rs`. (The source
//! panel alone reads its static text itself.)
//!
//! Invariant: a refusal of the protocol is an `Ok`. An [`ApiError`] means that the lab
//! could not be reached or did not want the request, and says what a person can do.
//! It knows nothing of lessons or of what is on the screen.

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

/// After this long without an answer a request counts as lost, in ms. The longest that an
/// object may take is a slow store of a minute.
const PATIENCE_MS: u32 = 70_000;

/// How many events one page of the log has.
const PAGE_LIMIT: u32 = 500;

/// Why a call came to nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ApiError {
    /// No answer: no network, no server, or something in between that gave up.
    Unreachable,
    /// The server said no, and why.
    Problem(Problem),
    /// The server's account has used up what it may do in a day; until when, in ms since 1970.
    UsedUp(u64),
    /// This lab has made as many requests as it may in an hour; until when, in ms since 1970. Other
    /// labs go on.
    Busy(u64),
    /// The answer makes no sense: this page and the server are of different builds.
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
    /// What to do.
    pub(crate) detail: String,
    /// For injected unavailability: which one.
    reason: Option<String>,
    /// For a day or an hour that is used up: when it is over, in ms since 1970.
    until_ms: Option<u64>,
}

impl fmt::Display for ApiError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unreachable => f.write_str("The server did not respond."),
            Self::UsedUp(until_ms) => write!(
                f,
                "This deployment has reached the free plan's daily quota. It resets at {}.",
                clock::time_of_day(*until_ms)
            ),
            Self::Busy(until_ms) => write!(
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
    /// What was asked for is gone, or was never there: a lab that expired, a room, a file. A path that
    /// the server does not know says nothing of them: for some minutes after a release an object may
    /// be older than the page.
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

/// What all labs of this copy have used today; nothing where there is no table for it.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct Today {
    pub(crate) requests: Option<u64>,
    pub(crate) rows_written: Option<u64>,
    pub(crate) awake_ms: Option<u64>,
    pub(crate) share_of_free_day: Option<f64>,
}

/// What the page asks of a lab that it knows already.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct LabStatus {
    pub(crate) now_ms: u64,
    /// Its other name, for those who look on.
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
struct Reported {
    last_seq: Option<u64>,
}

/// An answer, and how far the lab's log had come by then. An earlier release does not say that.
type Heard<T> = (T, Option<u64>);

/// `POST /api/labs`
pub(crate) async fn create_lab(preset: Preset) -> Result<LabCreated, ApiError> {
    let body = text_of(&NewLab { preset })?;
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

/// How the server is.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct Health {
    /// By which others on the network reach it, if it is on this machine.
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

/// `GET /api/labs/{lab}/events`: everything after `seq`. Events may say only what is new in their
/// object's record.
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

/// `POST /api/labs/{lab}/events`; how far the log has come by that.
pub(crate) async fn report(lab: &str, events: &[TraceEvent]) -> Result<Option<u64>, ApiError> {
    let body = text_of(&Report { events })?;
    let path = format!("/api/labs/{lab}/events");
    let reported: Reported = json(call("POST", &path, Some(body), None).await?).await?;
    Ok(reported.last_seq)
}

/// `POST /api/labs/{lab}/{leases|resources|shards}/{name}/{operation}`
pub(crate) async fn operate(
    lab: &str,
    to: &NodeId,
    envelope: &Envelope,
    request: &Request,
) -> Result<Heard<Answer>, ApiError> {
    let kind = request.kind();
    let path =
        format!("/api/labs/{lab}/{}/{}/{}", kind.plural(), to.name(), request.operation().as_str());
    let body = serde_json::to_string(request).map_err(malformed)?;
    // The object answers a little before its caller gives up.
    let patience_ms = PATIENCE_MS.max(request.patience_ms() as u32 + PATIENCE_MS / 4);
    let trace = Some(envelope.to_header());
    let response = match call_for(patience_ms, "POST", &path, Some(body), trace).await {
        Err(ApiError::Problem(problem)) if problem.status == 503 => {
            let reason = problem.reason.as_deref().and_then(|word| word.parse().ok());
            let answer = reason.map(Answer::Unavailable).ok_or(ApiError::Problem(problem))?;
            return Ok((answer, None));
        }
        other => other?,
    };
    let lamport = number_in(&response, "fencepost-lamport").unwrap_or(0);
    let seq = number_in(&response, "fencepost-seq");
    let reply = Reply::read(kind, &text(&response).await?).map_err(malformed)?;
    Ok((Answer::Reply { reply, lamport }, seq))
}

/// What a person does to an object, or to the network of the whole lab.
pub(crate) async fn control(
    lab: &str,
    to: &NodeId,
    control: &Control,
) -> Result<Heard<ControlReply>, ApiError> {
    let response = ask_control(lab, control.to_call(to)).await?;
    let seq = number_in(&response, "fencepost-seq");
    Ok((json(response).await?, seq))
}

/// The same for rules alone, so that the first page's program can do without all other controls.
pub(crate) async fn set_rules(
    lab: &str,
    to: &NodeId,
    update: &RulesUpdate,
) -> Result<(), ApiError> {
    ask_control(lab, ControlWord::Rules.call(to, update)).await.map(drop)
}

async fn ask_control(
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

/// The same for a file that is no text.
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
    call_for(PATIENCE_MS, method, path, body, trace).await
}

/// A request on its way. When nobody waits for it any more it is given up, and its connection is
/// free for others: a browser has few.
struct Unanswered(Option<AbortController>);

impl Drop for Unanswered {
    fn drop(&mut self) {
        if let Some(abort) = &self.0 {
            abort.abort();
        }
    }
}

/// Calls and waits so long, in ms.
async fn call_for(
    patience_ms: u32,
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
    let mut unanswered = Unanswered(Some(abort.clone()));
    let deadline = Timeout::new(patience_ms, move || abort.abort());
    let done = JsFuture::from(window.fetch_with_str_and_init(path, &init)).await;
    deadline.cancel();
    // From here on it would cut off what is still to be read of the answer.
    unanswered.0 = None;
    let response: Response =
        done.map_err(|_| ApiError::Unreachable)?.dyn_into().map_err(|_| ApiError::Unreachable)?;
    if response.ok() {
        return Ok(response);
    }
    let status = response.status();
    let kind = response.headers().get("content-type").ok().flatten().unwrap_or_default();
    // Our own server's refusals are problems. A proxy that lost its connection to it says
    // 502 or 503 in words of its own, which is a connection lost and no outcome.
    if status >= 500 && !kind.starts_with("application/problem+json") {
        return Err(ApiError::Unreachable);
    }
    let problem = json(response).await.unwrap_or_default();
    Err(refused(status, problem, clock::next_day_ms()))
}

/// What a refusal means for the page. A day that is used up ends with this one, if nobody says when.
fn refused(status: u16, mut problem: Problem, next_day_ms: u64) -> ApiError {
    problem.status = status;
    let own = problem.kind.strip_prefix("urn:fencepost:problem:");
    match (status, own, problem.until_ms) {
        // The platform lost the way to the object, which is a connection lost, too.
        (_, Some("interrupted"), _) => return ApiError::Unreachable,
        (429, Some("busy"), Some(until_ms)) => return ApiError::Busy(until_ms),
        // Past the limit of requests the platform answers itself, in words of its own.
        (429, Some("used-up") | None, until_ms) => {
            return ApiError::UsedUp(until_ms.unwrap_or(next_day_ms));
        }
        _ => {}
    }
    if problem.title.is_empty() {
        problem.title = format!("The server returned HTTP {status}.");
    }
    ApiError::Problem(problem)
}

fn number_in(response: &Response, header: &str) -> Option<u64> {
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

fn text_of<T: Serialize>(value: &T) -> Result<String, ApiError> {
    serde_json::to_string(value).map_err(malformed)
}

pub(crate) fn malformed(error: impl fmt::Display) -> ApiError {
    ApiError::Malformed(error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Only a day that is used up ends all labs of a copy, and lets a lesson go on simulated.
    #[test]
    fn a_busy_or_full_lab_is_no_used_up_day() {
        let refused = |status, word: &str, until_ms| {
            let kind = format!("urn:fencepost:problem:{word}");
            refused(status, Problem { kind, until_ms, ..Problem::default() }, 9)
        };
        assert_eq!(refused(429, "busy", Some(7)), ApiError::Busy(7));
        assert_eq!(refused(429, "used-up", Some(7)), ApiError::UsedUp(7));
        assert_eq!(refused(503, "interrupted", None), ApiError::Unreachable);
        assert!(refused(404, "unknown-lab", None).is_gone());
        assert!(
            !refused(404, "unknown-route", None).is_gone(),
            "the object is older than the page"
        );
        for (status, word) in [(429, "quota"), (429, "something-new"), (404, "unknown-lab")] {
            let error = refused(status, word, None);
            assert!(matches!(&error, ApiError::Problem(one) if one.status == status), "{error:?}");
        }
        // The platform names its problems otherwise, or sends a page for people.
        for kind in ["", "https://example.com/error-1027"] {
            let problem = Problem { kind: kind.to_owned(), ..Problem::default() };
            assert_eq!(super::refused(429, problem, 9), ApiError::UsedUp(9), "{kind}");
        }
    }
}
