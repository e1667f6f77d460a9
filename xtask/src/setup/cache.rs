//! What all clones of a user share: the cargo tools and, where it is needed, Node.
//!
//! Invariant: a thing is at `<cache>/fencepost/tools/<name>-<version>/` only when it is
//! complete: it is installed beside that place and renamed. A file lock keeps two clones, or
//! two steps of one build, from making the same thing at once.

use std::fs::{self, File, TryLockError};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};

use crate::install;
use crate::progress;

/// The path of `file` in the thing called `name`, which `make` puts into the folder that it is
/// given if it is not there yet.
pub(crate) fn ensure(
    name: &str,
    file: &Path,
    make: impl FnOnce(&Path) -> Result<()>,
) -> Result<PathBuf> {
    let cache = folder()?;
    let home = cache.join(name);
    let wanted = home.join(file);
    if wanted.is_file() {
        return Ok(wanted);
    }

    fs::create_dir_all(&cache).with_context(|| format!("cannot create {}", cache.display()))?;
    let lock_path = cache.join(format!(".{name}.lock"));
    let lock = File::create(&lock_path)
        .with_context(|| format!("cannot write {}", lock_path.display()))?;
    match lock.try_lock() {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => {
            progress::line(&format!("  … waiting for {name}, which is being installed"));
            lock.lock()?;
        }
        Err(TryLockError::Error(error)) => return Err(error.into()),
    }
    // Whoever had the lock may have done our work.
    if wanted.is_file() {
        return Ok(wanted);
    }

    let partial = cache.join(format!(".{name}.partial"));
    install::remove(&partial)?;
    fs::create_dir_all(&partial)?;
    make(&partial)?;
    install::remove(&home)?;
    fs::rename(&partial, &home)
        .with_context(|| format!("cannot move {} into place", home.display()))?;
    if !wanted.is_file() {
        bail!("{name} was installed, but has no {}", file.display());
    }
    Ok(wanted)
}

/// Whether `ensure` would have nothing to do.
pub(crate) fn has(name: &str, file: &Path) -> bool {
    folder().is_ok_and(|cache| cache.join(name).join(file).is_file())
}

/// `<cache>/fencepost/tools`.
pub(crate) fn folder() -> Result<PathBuf> {
    let set = |name: &str| std::env::var_os(name).filter(|value| !value.is_empty());
    let base = match (set("XDG_CACHE_HOME"), set("HOME")) {
        (Some(cache), _) => PathBuf::from(cache),
        (None, Some(home)) => PathBuf::from(home).join(".cache"),
        (None, None) => {
            bail!("neither XDG_CACHE_HOME nor HOME is set: set one to choose the tool cache")
        }
    };
    Ok(base.join("fencepost/tools"))
}
