//! Installs Redis and PgBouncer if needed, for the tests that run the recipes.

use anyhow::Result;

use crate::project::Project;
use crate::setup::{apt, find_in_path};

/// Makes sure that both programs are on the `PATH`. The tests start their own servers.
pub(crate) fn ensure(project: &Project) -> Result<()> {
    let redis = if cfg!(target_os = "macos") { "redis" } else { "redis-server" };
    for (program, package) in [("redis-server", redis), ("pgbouncer", "pgbouncer")] {
        if find_in_path(program).is_none() {
            apt::install(project, package, "PATH")?;
        }
    }
    Ok(())
}
