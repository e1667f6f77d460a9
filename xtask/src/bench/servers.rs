//! The servers under load, and what is asked of each.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::Value;

use crate::bench::labs::Labs;
use crate::bench::load::{Client, Clients, Target, fixed};
use crate::bench::transfers;
use crate::install;
use crate::process::Group;
use crate::project::{Profile, Project};

pub(crate) struct Servers {
    ours: String,
    rival: String,
    /// Ends the servers when it is dropped.
    _group: Group,
}

impl Servers {
    pub(crate) fn start(project: &Project) -> Result<Self> {
        let state = project.scratch("bench-state");
        install::remove(&state)?;
        let mut command = project.command("node");
        command
            .arg(project.path("xtask/bench/serve.mjs"))
            .arg(project.worker_build(Profile::Release))
            .arg(project.dist(Profile::Release))
            .arg(&state)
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
        Ok(Self { ours: address("ours")?, rival: address("rival")?, _group: group })
    }

    /// Of our Worker, and of the rival.
    pub(crate) fn addresses(&self) -> [&str; 2] {
        [&self.ours, &self.rival]
    }

    /// Everything that is measured, in the order of the table.
    pub(crate) fn targets(&self, n_clients: usize) -> Result<Vec<Target>> {
        let quiet = Labs::create(&self.ours, false, "published", n_clients)?;
        let traced = Labs::create(&self.ours, true, "published", n_clients)?;
        let repaired = Labs::create(&self.ours, true, "repaired", n_clients)?;
        let rival = |operation: &str, body: &str| -> Clients {
            let url = |n: usize| format!("{}/bench-{n}/{operation}", self.rival);
            fixed((0..n_clients).map(|n| Client::of(url(n), body)).collect())
        };
        let acquire = r#"{"holder":"A","ttl_ms":60000}"#;
        let write = r#"{"lease":"orders","token":{n},"key":"balance","value":{n}}"#;
        let pause = Duration::ZERO;
        let target =
            |name, group, clients, expected| Target { name, group, clients, expected, pause };
        let mut targets = vec![
            target("a no-op object", "floor", rival("nothing", "{}"), "nothing"),
            // What a request costs before a machine has done anything.
            target(
                "a read, which stores nothing · tracing off",
                "floor",
                quiet.clients("resources", "read", r#"{"key":"balance"}"#),
                "value",
            ),
            target(
                "acquire · the paper's TypeScript",
                "acquire",
                rival("acquire", r#"{"candidate":"A","ttlMs":60000}"#),
                "\"granted\":true",
            ),
            target(
                "acquire · the same, with an event log",
                "acquire",
                rival("acquire-and-tell", r#"{"candidate":"A","ttlMs":60000}"#),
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
                rival("write", r#"{"key":"balance","token":{n},"value":{n}}"#),
                "applied",
            ),
            target(
                "fenced write · the same, with an event log",
                "write",
                rival("write-and-tell", r#"{"key":"balance","token":{n},"value":{n}}"#),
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
        ];
        targets.extend(transfers::targets(&self.ours, &self.rival, n_clients)?);
        Ok(targets)
    }
}
