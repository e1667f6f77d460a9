//! Creates the labs under test over HTTP.

use anyhow::{Context as _, Result, bail};
use serde_json::{Value, json};

use crate::bench::load::{Client, ClientFactory, fixed};

/// One initialized lab per client, as in a workshop. This keeps each log well below the event
/// limit.
pub(super) struct Labs {
    urls: Vec<String>,
}

impl Labs {
    pub(super) fn create(
        server: &str,
        tracing: bool,
        preset: &str,
        n_clients: usize,
    ) -> Result<Self> {
        let urls = (0..n_clients).map(|_| create_lab(server, tracing, preset));
        Ok(Self { urls: urls.collect::<Result<_>>()? })
    }

    pub(super) fn clients(&self, plural: &str, operation: &str, body: &str) -> ClientFactory {
        let url = |lab: &String| format!("{lab}/{plural}/bench/{operation}");
        fixed(self.urls.iter().map(|lab| Client::new(url(lab), body)).collect())
    }
}

fn create_lab(server: &str, tracing: bool, preset: &str) -> Result<String> {
    let options = json!({"tracing": tracing, "preset": preset});
    let created = post(&format!("{server}/api/labs"), &options)?;
    let Some(lab) = created["lab"].as_str() else { bail!("no lab: {created}") };
    let url = format!("{server}/api/labs/{lab}");
    post(&format!("{url}/leases/orders/acquire"), &json!({"holder": "A", "ttl_ms": 600_000}))?;
    let guard = if preset == "repaired" { "claimed" } else { "at_least" };
    // The paper's resource awaits I/O between the token check and the write. The baseline does not,
    // so match it.
    let rules = json!({"set": {"atomic_write": true, "guard": guard}});
    put(&format!("{url}/objects/resource/bench/rules"), &rules)?;
    if preset == "repaired" {
        post(&format!("{url}/resources/bench/claim"), &json!({"lease": "orders", "token": 1}))?;
    }
    Ok(url)
}

pub(super) fn post(url: &str, body: &Value) -> Result<Value> {
    let request = ureq::post(url).header("content-type", "application/json");
    read_json(url, request.send(&body.to_string()))
}

fn put(url: &str, body: &Value) -> Result<Value> {
    let request = ureq::put(url).header("content-type", "application/json");
    read_json(url, request.send(&body.to_string()))
}

fn read_json(
    url: &str,
    sent: Result<ureq::http::Response<ureq::Body>, ureq::Error>,
) -> Result<Value> {
    let text = sent.with_context(|| url.to_owned())?.body_mut().read_to_string()?;
    serde_json::from_str(&text).with_context(|| format!("{url} answered {text}"))
}
