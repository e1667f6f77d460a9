//! A blocking HTTP client for one lab. Unexpected responses are reported as errors.

use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use protocol::api::{CreateLab, EventReport, EventsPage, Health, LabCreated};
use protocol::control::{Control, ControlCall, ControlReply};
use protocol::host::{Envelope, Unavailable};
use protocol::ids::NodeId;
use protocol::object::{Reply, Request};
use protocol::rules::Preset;
use protocol::trace::TraceEvent;
use script::driver::Answer;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use ureq::http::Uri;
use ureq::{Agent, Proxy};

use super::cost::Cost;

/// Exceeds the longest request: a transaction with a ten-minute vote timeout.
const TIMEOUT: Duration = Duration::from_secs(11 * 60);
const ACCESS_HEADER: &str = "fencepost-access-token";
const PAGE: usize = 1_000;

/// A header's name and value.
pub(crate) type Header<'a> = (&'a str, &'a str);

/// A temporary lab for one script.
#[derive(Clone)]
pub(crate) struct Lab {
    agent: Agent,
    /// `http://127.0.0.1:8787/api/labs/…`
    url: String,
    /// Unix time, by the server's clock.
    pub(super) created_at_ms: u64,
}

struct ParsedResponse {
    status: u16,
    lamport: u64,
    body: Value,
}

fn is_loopback(server: &str) -> bool {
    let uri = server.parse::<Uri>().ok();
    matches!(uri.as_ref().and_then(Uri::host), Some("127.0.0.1" | "localhost" | "[::1]"))
}

fn agent(server: &str) -> Agent {
    let proxy = if is_loopback(server) { None } else { Proxy::try_from_env() };
    // Rejections and injected faults are valid responses, so HTTP errors must stay readable.
    let config = Agent::config_builder()
        .proxy(proxy)
        .timeout_global(Some(TIMEOUT))
        // Disable keep-alive: reuse can race with the server closing the connection, and state
        // machine requests are not safe to retry.
        .max_idle_connections(0)
        // A redirect would carry the access code to another host.
        .max_redirects(0)
        .http_status_as_error(false);
    config.build().into()
}

pub(super) fn health(server: &str) -> Result<Health> {
    let url = format!("{server}/api/health");
    let response = agent(server).get(&url).call().with_context(|| format!("GET {url}"))?;
    Ok(serde_json::from_value(ParsedResponse::read(response)?.expect(200)?)?)
}

/// The header with the access code, for a server that asks for one. Fails if the code is missing or
/// wrong, or would cross a network unencrypted.
pub(super) fn access_header<'a>(
    server: &str,
    health: &Health,
    code: Option<&'a str>,
) -> Result<Option<Header<'a>>> {
    const ADVICE: &str = "set FENCEPOST_ACCESS_CODE to the code from its owner";
    if !health.needs_access_code {
        return Ok(None);
    }
    let code = code.with_context(|| format!("{server} needs an access code; {ADVICE}"))?;
    if !server.starts_with("https://") && !is_loopback(server) {
        bail!("{server} needs the access code, which plain HTTP would expose; use its HTTPS URL");
    }
    let url = format!("{server}/api/access");
    let request = agent(server).get(&url).header(ACCESS_HEADER, code);
    let response = ParsedResponse::read(request.call().with_context(|| format!("GET {url}"))?)?;
    if response.status == 401 {
        bail!("{server} rejected the access code; {ADVICE}");
    }
    response.expect(200)?;
    Ok(Some((ACCESS_HEADER, code)))
}

impl Lab {
    pub(crate) fn create(server: &str, preset: Preset, access: Option<Header<'_>>) -> Result<Self> {
        let mut lab =
            Self { agent: agent(server), url: format!("{server}/api/labs"), created_at_ms: 0 };
        let options = json!(CreateLab { preset, ..CreateLab::default() });
        let created: LabCreated =
            serde_json::from_value(lab.post("", &options, access)?.expect(201)?)?;
        lab.url = format!("{}/{}", lab.url, created.lab);
        lab.created_at_ms = created.now_ms;
        Ok(lab)
    }

    /// The lab's usage so far.
    pub(super) fn cost(&self) -> Result<Cost> {
        let body = ParsedResponse::read(self.agent.get(&self.url).call()?)?.expect(200)?;
        serde_json::from_value(body["usage"].clone()).context("a lab without its usage")
    }

    /// Evicts the lab and its idle objects, and returns their number. Needs the test harness.
    pub(super) fn evict(&self) -> Result<u64> {
        let body = self.fetch("POST", "/evict", String::new(), None)?.expect(200)?;
        body["evicted"].as_u64().context("the response has no `evicted`")
    }

    pub(crate) fn delete(&self) -> Result<()> {
        let response = self.agent.delete(&self.url).call()?;
        ParsedResponse::read(response)?.expect(200).map(|_| ())
    }

    pub(super) fn send(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &Request,
    ) -> Result<Answer> {
        let kind = request.kind();
        let path = format!("/{}/{}/{}", kind.plural(), to.name(), request.operation().as_str());
        let envelope = envelope.to_header();
        let parsed = self.post(
            &path,
            &serde_json::to_value(request)?,
            Some(("fencepost-trace", &envelope)),
        )?;
        if parsed.status == 503 {
            let reason = parsed.body["reason"].clone();
            let why: Unavailable = serde_json::from_value(reason)
                .with_context(|| format!("a 503 without a known reason: {}", parsed.body))?;
            return Ok(Answer::Unavailable(why));
        }
        let lamport = parsed.lamport;
        let body = parsed.expect(200)?;
        let reply = Reply::read(kind, &body.to_string())?;
        Ok(Answer::Reply { reply, lamport })
    }

    pub(super) fn control(&self, to: &NodeId, control: &Control) -> Result<ControlReply> {
        self.call(control.to_call(to)?)
    }

    pub(super) fn call<T: DeserializeOwned>(
        &self,
        ControlCall { method, path, body }: ControlCall,
    ) -> Result<T> {
        let body = self.fetch(method, &path, body, None)?.expect(200)?;
        serde_json::from_value(body).context("an unknown reply to a control")
    }

    pub(super) fn report(&self, events: &[TraceEvent]) -> Result<()> {
        self.post("/events", &json!(EventReport { events: events.to_vec() }), None)?
            .expect(200)
            .map(|_| ())
    }

    pub(crate) fn log_after(&self, seq: u64) -> Result<Vec<TraceEvent>> {
        let (mut after, mut log) = (seq, Vec::new());
        loop {
            let url = format!("{}/events?after={after}&limit={PAGE}", self.url);
            let body = ParsedResponse::read(self.agent.get(&url).call()?)?.expect(200)?;
            let page: EventsPage = serde_json::from_value(body)?;
            log.extend(page.events);
            if !page.more {
                return Ok(log);
            }
            after = page.next_after;
        }
    }

    fn post(&self, path: &str, body: &Value, header: Option<Header<'_>>) -> Result<ParsedResponse> {
        self.fetch("POST", path, body.to_string(), header)
    }

    fn fetch(
        &self,
        method: &str,
        path: &str,
        body: String,
        header: Option<Header<'_>>,
    ) -> Result<ParsedResponse> {
        let url = format!("{}{path}", self.url);
        let request = if method == "PUT" { self.agent.put(&url) } else { self.agent.post(&url) };
        let mut request = request.header("content-type", "application/json");
        if let Some((name, value)) = header {
            request = request.header(name, value);
        }
        let response = request.send(body).with_context(|| format!("{method} {url}"))?;
        ParsedResponse::read(response)
    }
}

impl ParsedResponse {
    fn read(mut response: ureq::http::Response<ureq::Body>) -> Result<Self> {
        let status = response.status().as_u16();
        let lamport = response.headers().get("fencepost-lamport");
        let lamport = lamport.and_then(|text| text.to_str().ok()?.parse().ok()).unwrap_or(0);
        let text = response.body_mut().read_to_string()?;
        let body = serde_json::from_str(&text)
            .with_context(|| format!("status {status}, and no JSON: {text}"))?;
        Ok(Self { status, lamport, body })
    }

    fn expect(self, status: u16) -> Result<Value> {
        if self.status != status {
            let detail = self.body["detail"].as_str().unwrap_or("no `detail`");
            bail!("status {} instead of {status}: {detail}", self.status);
        }
        Ok(self.body)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_access_code_is_not_sent_unasked_or_over_plain_http() {
        let header = |server, needs_access_code| {
            access_header(
                server,
                &Health { needs_access_code, ..Health::default() },
                Some("sesame"),
            )
        };
        assert_eq!(header("https://lab.invalid", false).unwrap(), None);
        for server in ["http://lab.invalid", "http://localhost.invalid", "http://127.0.0.1.invalid"]
        {
            let error = header(server, true).unwrap_err().to_string();
            assert!(error.contains("plain HTTP"), "{error}");
        }
    }
}
