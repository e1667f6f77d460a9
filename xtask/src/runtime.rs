//! A temporary local runtime, on a free port and with empty storage.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use anyhow::{Context as _, Result, bail};

use crate::install;
use crate::process::Group;
use crate::project::{PROFILE_VARIABLE, Profile, Project};

pub(crate) struct TestServer {
    url: String,
    /// Stops the server on drop.
    _group: Group,
}

impl TestServer {
    pub(crate) fn start(project: &Project, profile: Profile) -> Result<Self> {
        Self::spawn(project, profile, "worker/server.mjs", &[])
    }

    /// Starts a runtime that can evict objects on request, optionally with network latency.
    pub(crate) fn start_harness(
        project: &Project,
        profile: Profile,
        latency: bool,
    ) -> Result<Self> {
        let args: &[&str] = if latency { &["--latency"] } else { &[] };
        Self::spawn(project, profile, "worker/tests/harness/server.mjs", args)
    }

    fn spawn(project: &Project, profile: Profile, script: &str, args: &[&str]) -> Result<Self> {
        let state = project.scratch("test-state");
        install::remove(&state)?;
        let mut command = project.command("node");
        command
            .arg(project.path(script))
            .args(args)
            .arg("--persist")
            .arg(&state)
            .env(PROFILE_VARIABLE, profile.name())
            .stdout(Stdio::piped());
        let mut group = Group::spawn(&mut command).context("could not run node")?;
        let stdout = group.child().stdout.take().context("node has no output")?;
        let mut first_line = String::new();
        let mut lines = BufReader::new(stdout);
        lines.read_line(&mut first_line)?;
        let Some(url) = first_line.trim().strip_prefix("listening on ") else {
            bail!("the test server did not start; see the output above");
        };
        let url = url.to_owned();
        // Keep reading, or a server that logs would block on a full pipe.
        std::thread::spawn(move || lines.lines().for_each(drop));
        Ok(Self { url, _group: group })
    }

    pub(crate) fn url(&self) -> &str {
        &self.url
    }
}
