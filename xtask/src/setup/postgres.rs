//! Finds or installs PostgreSQL, for the tests that run the lessons' SQL.

use std::fs;
use std::path::PathBuf;
use std::sync::Mutex;

use anyhow::{Context as _, Result};

use crate::project::Project;
use crate::setup::{apt, find_in_path};

/// Debian and Homebrew (on Apple silicon and on Intel) install each version in a subfolder of
/// these, and do not add it to `PATH`.
const VERSION_FOLDERS: &[&str] = &["/usr/lib/postgresql", "/opt/homebrew/opt", "/usr/local/opt"];

/// Returns the folder that contains `initdb`. The tests start their own server.
pub(crate) fn ensure(project: &Project) -> Result<PathBuf> {
    if let Some(chosen) = std::env::var_os("POSTGRES_BIN") {
        return Ok(chosen.into());
    }
    // Two stages can ask at once, and neither may find a half-installed server.
    static INSTALLING: Mutex<()> = Mutex::new(());
    let _turn = INSTALLING.lock();
    if let Some(found) = find() {
        return Ok(found);
    }
    apt::install(project, "postgresql", "POSTGRES_BIN")?;
    find().context("apt-get installed postgresql, but initdb is in none of the usual places")
}

fn find() -> Option<PathBuf> {
    let versions = VERSION_FOLDERS.iter().flat_map(fs::read_dir).flatten().flatten();
    let initdb = versions
        .map(|version| version.path().join("bin/initdb"))
        .find(|file| file.is_file())
        .or_else(|| find_in_path("initdb"))?;
    initdb.parent().map(PathBuf::from)
}
