//! Installs Redis if needed, for the tests that run the recipes' commands.

use anyhow::Result;

use crate::project::Project;
use crate::setup::{apt, find_in_path};

/// Makes sure that `redis-server` is on the `PATH`. The tests start their own server.
pub(crate) fn ensure(project: &Project) -> Result<()> {
    if find_in_path("redis-server").is_some() {
        return Ok(());
    }
    let package = if cfg!(target_os = "macos") { "redis" } else { "redis-server" };
    apt::install(project, package, "PATH")
}
