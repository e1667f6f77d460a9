//! The servers under test and their workloads.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use anyhow::{Context as _, Result};
use serde_json::Value;

use crate::bench::labs::Labs;
use crate::bench::load::{Client, Clients, Target, fixed};
use crate::bench::transfers;
use crate::install;
use crate::process::Group;
use crate::project::{Profile, Project};

/// Whether our Worker also serves the site.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Assets {
    Served,
    /// Requests skip the static-assets router, as the baseline's do.
    Omitted,
}

pub(crate) struct Servers {
    ours: String,
    baseline: String,
    /// Stops the servers on drop.
    _group: Group,
}

impl Servers {
    pub(crate) fn start(project: &Project, assets: Assets) -> Result<Self> {
        let state = project.scratch("bench-state");
        install::remove(&state)?;
        let mut command = project.command("node");
        command
            .arg(project.path("xtask/bench/serve.mjs"))
            .arg(project.worker_build(Profile::Release))
            .arg(&state)
            .args((assets == Assets::Served).then(|| project.dist(Profile::Release)))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped());
        let mut group = Group::spawn(&mut command).context("could not run node")?;
        let stdout = group.child().stdout.take().context("node has no output")?;
        let mut line = String::new();
        BufReader::new(stdout).read_line(&mut line)?;
        let addresses: Value = serde_json::from_str(&line)
            .context("the servers of the bench did not start; see the output above")?;
        let address = |name: &str| -> Result<String> {
            let text = addresses[name].as_str().context("serve.mjs printed no URL")?;
            Ok(text.trim_end_matches('/').to_owned())
        };
        Ok(Self { ours: address("ours")?, baseline: address("rival")?, _group: group })
    }

    /// The URLs of our Worker and of the baseline.
    pub(crate) fn addresses(&self) -> [&str; 2] {
        [&self.ours, &self.baseline]
    }

    /// The cases of one group. The first is its baseline.
    pub(crate) fn targets(&self, group: &str, n_clients: usize) -> Result<Vec<Target>> {
        let mut targets = if group.starts_with("transfer") {
            transfers::targets(&self.ours, &self.baseline, n_clients)?
        } else {
            self.single_object_targets(n_clients)?
        };
        targets.retain(|target| target.group == group);
        Ok(targets)
    }

    fn single_object_targets(&self, n_clients: usize) -> Result<Vec<Target>> {
        let quiet = Labs::create(&self.ours, false, "published", n_clients)?;
        let traced = Labs::create(&self.ours, true, "published", n_clients)?;
        let repaired = Labs::create(&self.ours, true, "repaired", n_clients)?;
        let baseline = |operation: &str, body: &str| -> Clients {
            let url = |n: usize| format!("{}/bench-{n}/{operation}", self.baseline);
            fixed((0..n_clients).map(|n| Client::of(url(n), body)).collect())
        };
        let acquire = r#"{"holder":"A","ttl_ms":60000}"#;
        let write = r#"{"lease":"orders","token":{n},"key":"balance","value":{n}}"#;
        let target = |name, group, clients, expected| Target {
            name,
            group,
            clients,
            expected,
            needs_restart: false,
        };
        Ok(vec![
            target("a no-op object", "floor", baseline("nothing", "{}"), "nothing"),
            // Measures per-request overhead.
            target(
                "a read, which stores nothing · tracing off",
                "floor",
                quiet.clients("resources", "read", r#"{"key":"balance"}"#),
                "value",
            ),
            target(
                "acquire · the paper's TypeScript",
                "acquire",
                baseline("acquire", r#"{"candidate":"A","ttlMs":60000}"#),
                "\"granted\":true",
            ),
            target(
                "acquire · the same, with an event log",
                "acquire",
                baseline("acquire-and-tell", r#"{"candidate":"A","ttlMs":60000}"#),
                "\"granted\":true",
            ),
            target(
                "acquire · tracing off",
                "acquire",
                quiet.clients("leases", "acquire", acquire),
                "granted",
            ),
            target(
                "acquire · tracing on",
                "acquire",
                traced.clients("leases", "acquire", acquire),
                "granted",
            ),
            target(
                "fenced write · the paper's TypeScript",
                "write",
                baseline("write", r#"{"key":"balance","token":{n},"value":{n}}"#),
                "applied",
            ),
            target(
                "fenced write · the same, with an event log",
                "write",
                baseline("write-and-tell", r#"{"key":"balance","token":{n},"value":{n}}"#),
                "applied",
            ),
            target(
                "fenced write · tracing off",
                "write",
                quiet.clients("resources", "write", write),
                "applied",
            ),
            target(
                "fenced write · tracing on",
                "write",
                traced.clients("resources", "write", write),
                "applied",
            ),
            target(
                "claimed write, idempotency key · repaired, tracing on",
                "write",
                repaired.clients(
                    "resources",
                    "write",
                    r#"{"lease":"orders","token":1,"key":"balance","value":{n},"write_id":"w{n}"}"#,
                ),
                "applied",
            ),
        ])
    }
}
