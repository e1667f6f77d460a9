//! Finds or installs Redis and PgBouncer, for the tests that run the recipes.

use std::ffi::OsString;

use anyhow::Result;

use crate::project::Project;
use crate::setup::{apt, find_in};

/// Returns a `PATH` that has both programs. The tests start their own servers.
pub(crate) fn ensure(project: &Project) -> Result<OsString> {
    let path = with_system_folders(project.tool_path());
    let redis = if cfg!(target_os = "macos") { "redis" } else { "redis-server" };
    for (program, package) in [("redis-server", redis), ("pgbouncer", "pgbouncer")] {
        if find_in(&path, program).is_none() {
            apt::install(project, package, "PATH")?;
        }
    }
    Ok(path)
}

/// Debian installs PgBouncer in `/usr/sbin`, which is not on an ordinary user's `PATH`.
fn with_system_folders(mut path: OsString) -> OsString {
    path.push(":/usr/local/sbin:/usr/sbin");
    path
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_is_found_outside_an_ordinary_users_path() {
        // Linux and macOS both have this program in `/usr/sbin`.
        assert!(find_in(&with_system_folders("/nowhere".into()), "chroot").is_some());
    }
}
