//! Assembles the static assets in `dist/`: generated pages and JSON, bundles, styles, fonts, state
//! machine sources for the Source tab, the search index, and the contents of `assets/`.
//!
//! Invariant: a content-hashed file is immutable and cached indefinitely. All other files are
//! revalidated on each request.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Result;

use crate::build::assets;
use crate::build::bundles::SCRIPTS;
use crate::fingerprint::{Fingerprint, Stamp};
use crate::project::{Profile, Project};
use crate::{install, progress};

const SOURCES: &[&str] = &[
    "assets",
    "frontend/site",
    "lessons/recipes",
    "worker/protocol/src",
    "worker/room/src",
    "package-lock.json",
    "xtask/src/build",
];

/// A staged site.
pub(crate) struct Built {
    stamp: Stamp,
    /// The staging folder, or `None` if the installed site is up to date.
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

/// Assembles the site in a staging folder, if any input changed.
pub(crate) fn assemble(
    project: &Project,
    profile: Profile,
    page: &Path,
    published: &Path,
    worker_digest: &str,
) -> Result<Built> {
    let mut fingerprint = Fingerprint::new(concat!(file!(), " 2"))
        .inputs(project, SOURCES)?
        .folder(page)?
        .folder(published)?;
    if profile == Profile::Dev {
        // Changes the build id, so that a new Worker also triggers a live reload.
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
    install::copy_below(&project.path("lessons/recipes"), &next, |_| true)?;
    install::copy_below(published, &next, |_| true)?;
    install::copy_below(
        &project.path("worker/protocol/src"),
        &next.join("source"),
        is_shown_source,
    )?;
    if profile == Profile::Dev {
        fs::copy(project.path(SCRIPTS).join("reload.js"), next.join("reload.js"))?;
        fs::write(next.join("build-id.txt"), stamp.digest())?;
    }
    let mut indexer = project.command("node");
    indexer.arg(project.path("xtask/src/build/search.mjs")).arg(&next);
    progress::run(project, "search index", &mut indexer)?;
    assets::write(project, profile, page, &next)?;
    Ok(Built { stamp, next: Some(next) })
}

/// Whether an event or a lesson can name this file of the protocol crate. A deployment has a limit on
/// its number of files, so the tests and the modules around the state machines stay out.
fn is_shown_source(below: &Path) -> bool {
    const UNNAMED: [&str; 5] = ["api", "json", "sim", "trace", "trial"];
    let module = below.with_extension("");
    below.extension().is_some_and(|extension| extension == "rs")
        && !module.to_string_lossy().ends_with("tests")
        && !UNNAMED.iter().any(|name| module.starts_with(name))
}
