//! The HTTP API client. The event WebSocket is in `socket.rs`.
//!
//! A protocol-level rejection is `Ok`. An [`ApiError`] is a network, HTTP or decoding failure.

mod error;

use std::cell::RefCell;

use frontend_core::requests::exchange::Received;
use gloo_timers::callback::Timeout;
use protocol::api::{
    CreateLab, EventReport, EventsPage, EventsRecorded, Health, LabCreated, LabInfo, Problem,
    RoomCreated,
};
use protocol::control::{Control, ControlCall, ControlReply};
use protocol::host::Envelope;
use protocol::ids::{NodeId, ObjectKind};
use protocol::object::{Reply, Request};
use protocol::rules::Preset;
use protocol::sim::Answer;
use protocol::trace::TraceEvent;
use room::Snapshot;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;
use web_sys::{AbortController, RequestCache, RequestInit, Response};

use crate::browser::{clock, storage};
use crate::client::traffic::Traffic;

use error::response_error;
pub(crate) use error::{ApiError, malformed};

/// The request timeout. It exceeds the longest injected store delay, which is one minute.
const TIMEOUT_MS: u32 = 70_000;
/// The timeout of a request to the lab itself, which no injected fault delays.
const LAB_TIMEOUT_MS: u32 = 15_000;
/// The health check calls no Durable Object, so only a failing network makes it slow.
const HEALTH_TIMEOUT_MS: u32 = 4_000;

/// The most events that the API allows per page of the log.
const PAGE_LIMIT: u64 = 5_000;

/// A response and the log's latest sequence number, if the response has that header.
type WithSeq<T> = (T, Option<u64>);

/// `POST /api/labs`. If the saved access code is rejected, forgets it and retries as a guest.
pub(crate) async fn create_lab(preset: Preset) -> Result<LabCreated, ApiError> {
    let body = to_json(&CreateLab { preset, ..CreateLab::default() })?;
    loop {
        let code = storage::access_code();
        match call("POST", "/api/labs", Some(body.clone()), LAB_TIMEOUT_MS).await {
            Err(ApiError::AccessRequired)
                if code.is_some_and(|it| storage::forget_access_code(&it)) => {}
            response => return json(response?).await,
        }
    }
}

/// `GET /api/labs/{lab}`
pub(crate) async fn lab_status(lab: &str) -> Result<LabInfo, ApiError> {
    json(call("GET", &format!("/api/labs/{lab}"), None, LAB_TIMEOUT_MS).await?).await
}

/// `GET /api/health`
pub(crate) async fn health() -> Result<Health, ApiError> {
    json(call("GET", "/api/health", None, HEALTH_TIMEOUT_MS).await?).await
}

/// Where a server's Durable Objects run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Hosting {
    Local,
    Cloudflare,
}

/// Asks the server where it runs. `wrangler dev` does not report itself as local, so Cloudflare also
/// needs the `CF-Ray` header, which its network adds to every response.
pub(crate) async fn hosting() -> Option<Hosting> {
    let response = call("GET", "/api/health", None, HEALTH_TIMEOUT_MS).await.ok()?;
    let has_ray_id = response.headers().has("cf-ray").unwrap_or_default();
    let health: Health = json(response).await.ok()?;
    if health.is_local { Some(Hosting::Local) } else { has_ray_id.then_some(Hosting::Cloudflare) }
}

/// `POST /api/rooms`
pub(crate) async fn open_room() -> Result<RoomCreated, ApiError> {
    json(call("POST", "/api/rooms", None, TIMEOUT_MS).await?).await
}

/// `GET /api/rooms/{code}`
pub(crate) async fn room(code: &str) -> Result<Snapshot, ApiError> {
    json(call("GET", &format!("/api/rooms/{code}"), None, TIMEOUT_MS).await?).await
}

/// `DELETE /api/rooms/{code}`
pub(crate) async fn delete_room(code: &str, key: &str) -> Result<(), ApiError> {
    let (path, key) = (format!("/api/rooms/{code}"), Some(("fencepost-key-token", key)));
    require_success(fetch(LAB_TIMEOUT_MS, "DELETE", &path, None, key).await?).await.map(drop)
}

/// `DELETE /api/labs/{lab}`
pub(crate) async fn delete_lab(lab: &str) -> Result<(), ApiError> {
    call("DELETE", &format!("/api/labs/{lab}"), None, TIMEOUT_MS).await.map(drop)
}

/// `GET /api/labs/{lab}/events`: fetches all pages after `seq`. Records may be delta-encoded.
pub(crate) async fn events_after(lab: &str, seq: u64) -> Result<Vec<TraceEvent>, ApiError> {
    events_between(lab, seq, u64::MAX).await
}

/// Fetches the events after `seq`, up to and including `last_seq`, which must be greater.
pub(crate) async fn events_between(
    lab: &str,
    seq: u64,
    last_seq: u64,
) -> Result<Vec<TraceEvent>, ApiError> {
    let mut events = Vec::new();
    let mut after = seq;
    loop {
        let limit = PAGE_LIMIT.min(last_seq - after);
        let query = format!("after={after}&limit={limit}&changes=1");
        let path = format!("/api/labs/{lab}/events?{query}");
        let body = text(&call("GET", &path, None, LAB_TIMEOUT_MS).await?).await?;
        // Parsed like the socket's frames, so that events are compiled for one deserializer.
        let page: EventsPage = serde_json::from_str(&body).map_err(malformed)?;
        let is_last = !page.more || page.next_after <= after || page.next_after >= last_seq;
        after = page.next_after;
        events.extend(page.events);
        if is_last {
            return Ok(events);
        }
    }
}

/// `POST /api/labs/{lab}/events`: returns the log's latest sequence number.
pub(crate) async fn report(lab: &str, events: &[TraceEvent]) -> Result<u64, ApiError> {
    let body = to_json(&EventReport { events: events.to_vec() })?;
    let path = format!("/api/labs/{lab}/events");
    let reported: EventsRecorded =
        json(call("POST", &path, Some(body), LAB_TIMEOUT_MS).await?).await?;
    Ok(reported.last_seq)
}

/// The fields of [`ObjectInfo`](protocol::api::ObjectInfo) that the event log does not record. The
/// simulator reports them too.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub(crate) struct ObjectStatus {
    /// The Durable Object ID. A simulated object has none.
    pub(crate) id: Option<String>,
    pub(crate) alarm_at_ms: Option<u64>,
    #[serde(default)]
    pub(crate) memory: serde_json::Value,
}

/// The path of an object, to which its operations are appended.
pub(crate) fn object_path(lab: &str, object: &NodeId) -> String {
    let kind = object.object_kind().map_or("", ObjectKind::plural);
    format!("/api/labs/{lab}/{kind}/{}", object.name())
}

/// `GET /api/labs/{lab}/{leases|resources|shards}/{name}?passive=1`
pub(crate) async fn object_status(lab: &str, object: &NodeId) -> Result<ObjectStatus, ApiError> {
    json(call("GET", &format!("{}?passive=1", object_path(lab, object)), None, TIMEOUT_MS).await?)
        .await
}

/// `POST /api/labs/{lab}/{leases|resources|shards}/{name}/{operation}`
pub(crate) async fn operate(
    lab: &str,
    to: &NodeId,
    envelope: &Envelope,
    request: &Request,
    traffic: &Traffic,
) -> Result<WithSeq<Answer>, ApiError> {
    let path = format!("{}/{}", object_path(lab, to), request.operation().as_str());
    let json = serde_json::to_string(request).map_err(malformed)?;
    // Leave a margin, so that the object's own deadline passes first.
    let timeout_ms = TIMEOUT_MS.max(request.response_timeout_ms() as u32 + TIMEOUT_MS / 4);
    let trace = envelope.to_header();
    let trace = Some(("fencepost-trace", trace.as_str()));

    let (exchange, started_ms) = (traffic.start(to, envelope, request), clock::uptime_ms());
    let on_error = |_: &ApiError| traffic.finish(exchange, Received::NetworkError);
    let response =
        fetch(timeout_ms, "POST", &path, Some(json), trace).await.inspect_err(on_error)?;
    let body = text(&response).await.inspect_err(on_error)?;
    let (status, duration_ms) = (response.status(), (clock::uptime_ms() - started_ms) as u32);
    traffic.finish(exchange, Received::Http { status, body: body.clone(), duration_ms });

    if !response.ok() {
        let error = response_error(&response, &body);
        let fault = match &error {
            ApiError::Problem(Problem { status: 503, reason: Some(reason), .. }) => {
                reason.parse().ok()
            }
            _ => None,
        };
        return fault.map(|fault| (Answer::Unavailable(fault), None)).ok_or(error);
    }
    let lamport = numeric_header(&response, "fencepost-lamport").unwrap_or(0);
    let seq = numeric_header(&response, "fencepost-seq");
    let reply = Reply::read(request.kind(), &body).map_err(malformed)?;
    Ok((Answer::Reply { reply, lamport }, seq))
}

/// Sends a control command to an object or to the lab's network.
pub(crate) async fn control(
    lab: &str,
    to: &NodeId,
    control: &Control,
) -> Result<WithSeq<ControlReply>, ApiError> {
    control_call(lab, control.to_call(to).map_err(malformed)?).await
}

pub(super) async fn control_call<T: DeserializeOwned>(
    lab: &str,
    ControlCall { method, path, body }: ControlCall,
) -> Result<WithSeq<T>, ApiError> {
    let response = call(method, &format!("/api/labs/{lab}{path}"), Some(body), TIMEOUT_MS).await?;
    let seq = numeric_header(&response, "fencepost-seq");
    Ok((json(response).await?, seq))
}

/// Sends a request of the polling transport, and returns the response body.
pub(super) async fn exchange(
    method: &str,
    path: &str,
    body: Option<String>,
) -> Result<String, ApiError> {
    text(&call(method, path, body, TIMEOUT_MS).await?).await
}

thread_local! {
    /// The files that [`preload`] has fetched, with their paths.
    static PRELOADED: RefCell<Vec<(String, String)>> = const { RefCell::new(Vec::new()) };
}

/// `GET` of a static file.
pub(crate) async fn file(path: &str) -> Result<String, ApiError> {
    match preloaded(path) {
        Some(text) => Ok(text),
        None => text(&call("GET", path, None, TIMEOUT_MS).await?).await,
    }
}

/// Keeps a static file in memory, so that [`file()`] no longer needs the network for it.
pub(crate) async fn preload(path: &str) -> Result<(), ApiError> {
    if preloaded(path).is_none() {
        let text = file(path).await?;
        PRELOADED.with_borrow_mut(|files| files.push((path.to_owned(), text)));
    }
    Ok(())
}

fn preloaded(path: &str) -> Option<String> {
    PRELOADED.with_borrow(|files| Some(files.iter().find(|(known, _)| known == path)?.1.clone()))
}

/// `GET` of a static binary file.
pub(crate) async fn bytes(path: &str) -> Result<Vec<u8>, ApiError> {
    let response = call("GET", path, None, TIMEOUT_MS).await?;
    let reading = response.array_buffer().map_err(|_| ApiError::Unreachable)?;
    let buffer = JsFuture::from(reading).await.map_err(|_| ApiError::Unreachable)?;
    Ok(js_sys::Uint8Array::new(&buffer).to_vec())
}

/// `GET` of a static JSON file.
pub(crate) async fn json_file<T: DeserializeOwned>(path: &str) -> Result<T, ApiError> {
    protocol::json::from_str(&file(path).await?).map_err(malformed)
}

async fn call(
    method: &str,
    path: &str,
    body: Option<String>,
    timeout_ms: u32,
) -> Result<Response, ApiError> {
    require_success(fetch(timeout_ms, method, path, body, None).await?).await
}

async fn require_success(response: Response) -> Result<Response, ApiError> {
    if response.ok() {
        return Ok(response);
    }
    Err(response_error(&response, &text(&response).await.unwrap_or_default()))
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

/// Sends a request and returns the response, whatever its status.
async fn fetch(
    timeout_ms: u32,
    method: &str,
    path: &str,
    body: Option<String>,
    header: Option<(&str, &str)>,
) -> Result<Response, ApiError> {
    let js = |_| ApiError::Malformed("the browser rejected the request".to_owned());
    let window = web_sys::window().ok_or(ApiError::Unreachable)?;
    let headers = web_sys::Headers::new().map_err(js)?;
    headers.set("accept", "application/json").map_err(js)?;
    if body.is_some() {
        headers.set("content-type", "application/json").map_err(js)?;
    }
    if let Some((name, value)) = header {
        headers.set(name, value).map_err(js)?;
    }
    if matches!(path, "/api/labs" | "/api/rooms") {
        add_credentials(&headers);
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
    done.map_err(|_| ApiError::Unreachable)?.dyn_into().map_err(|_| ApiError::Unreachable)
}

thread_local!(static PRESENTER_TOKEN: RefCell<Option<String>> = const { RefCell::new(None) });

/// Sets the credential of a room's presenter. It is kept in memory, so that other tabs do not spend
/// the room's allowance of labs.
pub(crate) fn set_presenter_token(token: Option<String>) {
    PRESENTER_TOKEN.set(token);
}

/// Adds what a deployment with an access code or a budget needs to create a lab or room.
fn add_credentials(headers: &web_sys::Headers) {
    let credentials = [
        ("fencepost-access-token", storage::access_code()),
        ("fencepost-room-token", storage::last_room()),
        ("fencepost-presenter-token", PRESENTER_TOKEN.with_borrow(Clone::clone)),
    ];
    for (name, value) in credentials {
        if let Some(value) = value {
            // A value that is not a valid header cannot be the right code, so it is left out.
            _ = headers.set(name, &value);
        }
    }
}

fn numeric_header(response: &Response, header: &str) -> Option<u64> {
    response.headers().get(header).ok().flatten()?.parse().ok()
}

async fn json<T: DeserializeOwned>(response: Response) -> Result<T, ApiError> {
    protocol::json::from_str(&text(&response).await?).map_err(malformed)
}

async fn text(response: &Response) -> Result<String, ApiError> {
    let promise = response.text().map_err(|_| ApiError::Unreachable)?;
    let text = JsFuture::from(promise).await.map_err(|_| ApiError::Unreachable)?;
    text.as_string().ok_or_else(|| ApiError::Malformed("the body is not text".to_owned()))
}

fn to_json<T: Serialize>(value: &T) -> Result<String, ApiError> {
    serde_json::to_string(value).map_err(malformed)
}
