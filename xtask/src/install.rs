//! Replaces an output folder with a staged one.
//!
//! Invariant: readers never see a partly written folder. The path is absent only between two
//! renames.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::project::Project;

/// Replaces `place` with `next`.
pub(crate) fn folder(project: &Project, next: &Path, place: &Path) -> Result<()> {
    let old = project.scratch("old");
    remove(&old)?;
    if let Some(parent) = place.parent() {
        fs::create_dir_all(parent)
            .with_context(|| format!("cannot create {}", parent.display()))?;
    }
    if place.exists() {
        fs::rename(place, &old).with_context(|| format!("cannot move {} away", place.display()))?;
    }
    fs::rename(next, place)
        .with_context(|| format!("cannot move {} into place", place.display()))?;
    remove(&old)
}

/// Removes a folder if it exists.
pub(crate) fn remove(folder: &Path) -> Result<()> {
    if folder.exists() {
        fs::remove_dir_all(folder)
            .with_context(|| format!("cannot remove {}", folder.display()))?;
    }
    Ok(())
}

/// Recursively copies the files that match `wanted`, preserving their relative paths.
pub(crate) fn copy_below(from: &Path, to: &Path, wanted: impl Fn(&Path) -> bool) -> Result<()> {
    for file in crate::fingerprint::files_below(from)? {
        let below = file.strip_prefix(from)?;
        if wanted(below) {
            let target = to.join(below);
            if let Some(parent) = target.parent() {
                fs::create_dir_all(parent)?;
            }
            fs::copy(&file, &target).with_context(|| format!("cannot copy {}", file.display()))?;
        }
    }
    Ok(())
}
