//! Finds or installs PostgreSQL, for the tests that run the lessons' SQL.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

use crate::project::Project;
use crate::setup::apt;

/// Returns the folder that contains `initdb`. The tests start their own server.
pub(crate) fn ensure(project: &Project) -> Result<PathBuf> {
    if let Some(chosen) = std::env::var_os("POSTGRES_BIN") {
        return Ok(chosen.into());
    }
    if let Some(found) = find() {
        return Ok(found);
    }
    apt::install(project, "postgresql", "POSTGRES_BIN")?;
    find().context("apt-get installed postgresql, but initdb is in none of the usual places")
}

fn find() -> Option<PathBuf> {
    let versions = Path::new("/usr/lib/postgresql").read_dir().into_iter().flatten().flatten();
    let path = std::env::var_os("PATH").unwrap_or_default();
    versions
        .map(|version| version.path().join("bin"))
        .chain(std::env::split_paths(&path))
        .find(|folder| folder.join("initdb").is_file())
}
