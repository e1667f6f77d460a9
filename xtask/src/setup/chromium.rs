//! Finds Chromium for the browser tests.
//!
//! Tries `CHROMIUM`, then the usual names and paths, then installing Debian's package.

use std::fs;
use std::path::PathBuf;

use anyhow::{Context as _, Result, bail};

use crate::project::Project;
use crate::setup::{apt, find_in_path};

const NAMES: &[&str] = &["chromium", "chromium-browser", "google-chrome-stable", "google-chrome"];
const FALLBACK_PATHS: &[&str] = &[
    "/snap/bin/chromium",
    "/Applications/Chromium.app/Contents/MacOS/Chromium",
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
];

pub(crate) fn ensure(project: &Project) -> Result<PathBuf> {
    if let Some(chosen) = std::env::var_os("CHROMIUM") {
        let chosen = PathBuf::from(chosen);
        if !chosen.is_file() {
            bail!("CHROMIUM is {}, which is not a file", chosen.display());
        }
        return Ok(chosen);
    }
    if let Some(found) = find() {
        return Ok(found);
    }
    if fs::read_to_string("/etc/os-release").is_ok_and(|about| about.contains("ID=ubuntu")) {
        // Ubuntu's package is only a stub for the snap.
        bail!(
            "no Chromium, and Ubuntu has it as a snap only: run `snap install chromium`, or set CHROMIUM \
             to the path of Chromium or Chrome"
        );
    }
    if cfg!(target_os = "macos") {
        // Homebrew has disabled its Chromium cask.
        bail!("no browser for the tests: install Google Chrome, or set CHROMIUM to its path");
    }
    apt::install(project, "chromium", "CHROMIUM")
        .context("the browser tests need Chromium or Chrome")?;
    find().context("apt-get installed chromium, but it is in none of the usual places")
}

fn find() -> Option<PathBuf> {
    let in_path = NAMES.iter().find_map(|name| find_in_path(name));
    in_path.or_else(|| FALLBACK_PATHS.iter().map(PathBuf::from).find(|file| file.is_file()))
}
