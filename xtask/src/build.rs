//! One build: the page and the Worker, prepared beside the running ones and
//! then put in place together.
//!
//! Invariant: a failed build changes nothing that is being served.

mod assets;
mod bundles;
mod fonts;
pub(crate) mod publish;
mod site;
pub(crate) mod sizes;
mod worker;

use std::path::PathBuf;
use std::thread;

use anyhow::Result;

use crate::project::{Profile, Project};
use crate::setup;

/// A build that is finished but not in its place.
pub(crate) struct Prepared {
    worker: worker::Built,
    site: site::Built,
}

impl Prepared {
    /// Whether anything differs from what is in place.
    pub(crate) fn is_new(&self) -> bool {
        self.worker.is_new() || self.site.is_new()
    }

    pub(crate) fn install(self, project: &Project, profile: Profile) -> Result<()> {
        self.worker.install(project, profile)?;
        self.site.install(project, profile)
    }
}

/// `cargo xtask build`: sets up, builds, and says how large it is.
pub(crate) fn build(project: &Project, profile: Profile) -> Result<()> {
    setup::ensure(project)?;
    prepare(project, profile)?.install(project, profile)?;
    if profile == Profile::Release {
        sizes::report(project)?;
    }
    Ok(())
}

/// Compiles what has changed. Prerequisites must be there.
pub(crate) fn prepare(project: &Project, profile: Profile) -> Result<Prepared> {
    let (worker, page) = compile_together(project, profile)?;
    let published = publish::run(project)?;
    let site = site::assemble(project, profile, &page, &published, worker.digest())?;
    Ok(Prepared { worker, site })
}

/// Both at once: the page's crates are compiled while the tools are installed, and in a
/// release build optimizing each whole program keeps one core busy.
fn compile_together(project: &Project, profile: Profile) -> Result<(worker::Built, PathBuf)> {
    thread::scope(|scope| {
        let page = scope.spawn(|| bundles::compile(project, profile));
        let worker = worker::compile(project, profile);
        let page = page.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic));
        Ok((worker?, page?))
    })
}
