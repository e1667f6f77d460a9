//! The servers under test.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use anyhow::{Context as _, Result};
use serde_json::Value;

use crate::bench::load::Target;
use crate::bench::{operations, transfers};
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

    /// The cases of one group.
    pub(crate) fn targets(&self, group: &str, n_clients: usize) -> Result<Vec<Target>> {
        let (ours, baseline) = (&self.ours, &self.baseline);
        let mut targets = if group.starts_with("transfer") {
            transfers::targets(ours, baseline, n_clients)?
        } else {
            operations::targets(ours, baseline, n_clients)?
        };
        targets.retain(|target| target.group == group);
        Ok(targets)
    }
}
