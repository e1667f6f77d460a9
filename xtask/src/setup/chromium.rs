//! The browser of the browser tests: the system's own.
//!
//! Invariant: `CHROMIUM` decides if it is set, then the usual names; if there is
//! none we install Debian's package as root, or say in one line how to.

use std::fs;
use std::path::PathBuf;

use anyhow::{Context as _, Result, bail};

use crate::project::Project;
use crate::setup::apt;

const NAMES: &[&str] = &["chromium", "chromium-browser", "google-chrome-stable", "google-chrome"];
const ELSEWHERE: &[&str] = &[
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
        // Its package has no program in it, only a pointer to the snap.
        bail!(
            "no Chromium, and Ubuntu has it as a snap only: run `snap install chromium`, or set CHROMIUM \
             to the path of Chromium or Chrome"
        );
    }
    apt::install(project, "chromium", "CHROMIUM")?;
    find().context("apt-get installed chromium, but it is in none of the usual places")
}

fn find() -> Option<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let in_path = NAMES
        .iter()
        .flat_map(|name| std::env::split_paths(&path).map(move |folder| folder.join(name)));
    in_path.chain(ELSEWHERE.iter().map(PathBuf::from)).find(|candidate| candidate.is_file())
}
