//! One lab of a deployment, over blocking HTTP.
//!
//! Invariant: what the server says is understood or reported as it is; nothing is guessed.

use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use lessons::driver::Answer;
use protocol::control::{Control, ControlCall, ControlReply};
use protocol::host::{Envelope, Unavailable};
use protocol::ids::NodeId;
use protocol::object::{Reply, Request};
use protocol::rules::Preset;
use protocol::trace::TraceEvent;
use serde_json::{Value, json};
use ureq::{Agent, Proxy};

use super::cost::Cost;

/// Longer than any caller waits: one that gives the votes ten minutes waits as long itself.
const TIMEOUT: Duration = Duration::from_secs(11 * 60);
const PAGE: usize = 1_000;

/// A lab that was made for one script.
#[derive(Clone)]
pub(super) struct Lab {
    agent: Agent,
    /// `http://127.0.0.1:8787/api/labs/…`
    url: String,
    /// The server's time when the lab was made, in ms since 1970.
    pub(super) created_at_ms: u64,
}

/// Status, Lamport time and body of an answer.
struct Heard {
    status: u16,
    lamport: u64,
    body: Value,
}

fn agent(server: &str) -> Agent {
    let is_here = server.starts_with("http://127.0.0.1") || server.starts_with("http://localhost");
    let proxy = if is_here { None } else { Proxy::try_from_env() };
    // A refusal and a fault are answers: they are read, not turned into errors.
    let config = Agent::config_builder()
        .proxy(proxy)
        .timeout_global(Some(TIMEOUT))
        // A connection used again at the moment in which the server closes it loses its
        // request, and a request to a machine may not be sent twice.
        .max_idle_connections(0)
        .http_status_as_error(false);
    config.build().into()
}

/// Whether the copy at this address has a bucket; one from before there was any says nothing.
pub(super) fn has_bucket(server: &str) -> Result<bool> {
    let url = format!("{server}/api/health");
    let answer = agent(server).get(&url).call().with_context(|| format!("GET {url}"))?;
    Ok(Heard::read(answer)?.expect(200)?["has_bucket"] == true)
}

impl Lab {
    pub(super) fn create(server: &str, preset: Preset) -> Result<Self> {
        let mut lab =
            Self { agent: agent(server), url: format!("{server}/api/labs"), created_at_ms: 0 };
        let made = lab.post("", &json!({ "preset": preset }), None)?.expect(201)?;
        let name = made["lab"].as_str().context("no `lab` in the response")?;
        lab.url = format!("{}/{name}", lab.url);
        lab.created_at_ms = made["now_ms"].as_u64().context("no `now_ms` in the response")?;
        Ok(lab)
    }

    /// What it has cost so far: requests to objects and rows written.
    pub(super) fn cost(&self) -> Result<Cost> {
        let body = Heard::read(self.agent.get(&self.url).call()?)?.expect(200)?;
        serde_json::from_value(body["usage"].clone()).context("a lab without its usage")
    }

    /// Evicts the lab and its idle objects, and returns their number. Only the harness has this route.
    pub(super) fn evict(&self) -> Result<u64> {
        let body = self.ask("POST", "/evict", String::new(), None)?.expect(200)?;
        body["evicted"].as_u64().context("the response has no `evicted`")
    }

    pub(super) fn delete(&self) -> Result<()> {
        let answer = self.agent.delete(&self.url).call()?;
        Heard::read(answer)?.expect(200).map(|_| ())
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
        let heard = self.post(&path, &serde_json::to_value(request)?, Some(&envelope))?;
        if heard.status == 503 {
            let reason = heard.body["reason"].clone();
            let why: Unavailable = serde_json::from_value(reason)
                .with_context(|| format!("a 503 without a known reason: {}", heard.body))?;
            return Ok(Answer::Unavailable(why));
        }
        let lamport = heard.lamport;
        let body = heard.expect(200)?;
        let reply = Reply::read(kind, &body.to_string())?;
        Ok(Answer::Reply { reply, lamport })
    }

    pub(super) fn control(&self, to: &NodeId, control: &Control) -> Result<ControlReply> {
        let ControlCall { method, path, body } = control.to_call(to)?;
        let body = self.ask(method, &path, body, None)?.expect(200)?;
        serde_json::from_value(body).context("an unknown reply to a control")
    }

    pub(super) fn report(&self, events: &[TraceEvent]) -> Result<()> {
        self.post("/events", &json!({ "events": events }), None)?.expect(200).map(|_| ())
    }

    pub(super) fn log_after(&self, seq: u64) -> Result<Vec<TraceEvent>> {
        let (mut after, mut log) = (seq, Vec::new());
        loop {
            let url = format!("{}/events?after={after}&limit={PAGE}", self.url);
            let mut body = Heard::read(self.agent.get(&url).call()?)?.expect(200)?;
            let events: Vec<TraceEvent> = serde_json::from_value(body["events"].take())?;
            log.extend(events);
            if body["more"].as_bool() != Some(true) {
                return Ok(log);
            }
            after = body["next_after"].as_u64().context("no `next_after` in the response")?;
        }
    }

    fn post(&self, path: &str, body: &Value, envelope: Option<&str>) -> Result<Heard> {
        self.ask("POST", path, body.to_string(), envelope)
    }

    fn ask(&self, method: &str, path: &str, body: String, envelope: Option<&str>) -> Result<Heard> {
        let url = format!("{}{path}", self.url);
        let request = if method == "PUT" { self.agent.put(&url) } else { self.agent.post(&url) };
        let mut request = request.header("content-type", "application/json");
        if let Some(envelope) = envelope {
            request = request.header("fencepost-trace", envelope);
        }
        let answer = request.send(body).with_context(|| format!("{method} {url}"))?;
        Heard::read(answer)
    }
}

impl Heard {
    fn read(mut answer: ureq::http::Response<ureq::Body>) -> Result<Self> {
        let status = answer.status().as_u16();
        let lamport = answer.headers().get("fencepost-lamport");
        let lamport = lamport.and_then(|text| text.to_str().ok()?.parse().ok()).unwrap_or(0);
        let text = answer.body_mut().read_to_string()?;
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
