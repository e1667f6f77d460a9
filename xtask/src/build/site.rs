//! Everything that the static assets serve, put together from what was built.
//!
//! Invariant: a file with a hash in its name never changes and is cached for
//! ever; everything else is asked for again each time.
//!
//! `dist/`: the HTML pages, home-*.{js,wasm}, app-*.{js,css,wasm}, searcher-*.{js,wasm}, early-*.js, fonts/,
//! lessons/, source/ (the machines, for the source panel), openapi.json, offline.js, again.js,
//! `_headers`, `_redirects`, all of `assets/`.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Result;

use crate::build::assets;
use crate::build::bundles::SCRIPTS;
use crate::fingerprint::{Fingerprint, Stamp};
use crate::install;
use crate::project::{Profile, Project};

const SOURCES: &[&str] =
    &["assets", "frontend/site", "worker/protocol/src", "package-lock.json", "xtask/src/build"];

/// A site that is not in its place yet.
pub(crate) struct Built {
    stamp: Stamp,
    /// `None`: nothing had changed, what is in place is current.
    next: Option<PathBuf>,
}

impl Built {
    pub(crate) fn is_new(&self) -> bool {
        self.next.is_some()
    }

    pub(crate) fn install(self, project: &Project, profile: Profile) -> Result<()> {
        if let Some(next) = self.next {
            install::folder(project, &next, &project.dist(profile))?;
            self.stamp.write()?;
        }
        Ok(())
    }
}

/// Puts the site together beside the one in place, if anything has changed.
pub(crate) fn assemble(
    project: &Project,
    profile: Profile,
    page: &Path,
    published: &Path,
    worker_digest: &str,
) -> Result<Built> {
    let mut fingerprint = Fingerprint::new(concat!(file!(), " 1"))
        .inputs(project, SOURCES)?
        .folder(page)?
        .folder(published)?;
    if profile == Profile::Dev {
        // A new Worker reloads the page too, by way of the build id.
        fingerprint = fingerprint.text(worker_digest);
    }
    let stamp = Stamp::new(project, &format!("site-{}", profile.name()), fingerprint.finish());
    let place = project.dist(profile);
    if stamp.is_fresh(&place.join("index.html")) {
        return Ok(Built { stamp, next: None });
    }

    let next = project.scratch(profile.name()).join("dist-next");
    install::remove(&next)?;
    fs::create_dir_all(&next)?;
    install::copy_below(&project.path("assets"), &next, |below| !below.starts_with("styles"))?;
    install::copy_below(published, &next, |_| true)?;
    install::copy_below(&project.path("worker/protocol/src"), &next.join("source"), |below| {
        below.extension().is_some_and(|extension| extension == "rs")
    })?;
    if profile == Profile::Dev {
        fs::copy(project.path(SCRIPTS).join("reload.js"), next.join("reload.js"))?;
        fs::write(next.join("build-id.txt"), stamp.digest())?;
    }
    assets::write(project, profile, page, &next)?;
    Ok(Built { stamp, next: Some(next) })
}
