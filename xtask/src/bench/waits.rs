//! Runs the table of waits, which calls the pages, the HTTP API and the CLI as users do.

use anyhow::{Context as _, Result, ensure};

use crate::project::{Profile, Project};
use crate::release::package;
use crate::runtime::TestServer;
use crate::setup::chromium;

/// Without a `seed`, the script draws one and prints it.
pub(super) fn run(project: &Project, seed: Option<u32>) -> Result<()> {
    let package = package::assemble(project, Profile::Release)?;
    let server = TestServer::start(project, Profile::Release)?;
    let mut command = project.command("node");
    command
        .arg(project.path("xtask/bench/waits.mjs"))
        .args(["--url", server.url(), "--package"])
        .arg(package)
        .args(seed.map(|seed| format!("--seed={seed}")))
        .env("CHROMIUM", chromium::ensure(project)?);
    let status = command.status().context("could not run node")?;
    ensure!(status.success(), "a row has failed; see the table above");
    Ok(())
}
