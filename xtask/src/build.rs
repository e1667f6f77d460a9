//! Builds the site and the Worker in staging folders, then installs both.
//!
//! Invariant: a failed build does not change what is being served.

mod assets;
mod bundles;
pub(crate) mod checker;
mod chunks;
pub(crate) mod examples;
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

/// A staged build.
pub(crate) struct Prepared {
    worker: worker::Built,
    site: site::Built,
}

impl Prepared {
    /// Whether it differs from the installed build.
    pub(crate) fn is_new(&self) -> bool {
        self.worker.is_new() || self.site.is_new()
    }

    pub(crate) fn install(self, project: &Project, profile: Profile) -> Result<()> {
        self.worker.install(project, profile)?;
        self.site.install(project, profile)
    }
}

/// `cargo xtask build`: installs prerequisites, builds, and checks a release's size budgets.
pub(crate) fn build(project: &Project, profile: Profile) -> Result<()> {
    setup::ensure(project)?;
    prepare(project, profile)?.install(project, profile)?;
    if profile == Profile::Release {
        sizes::report(project)?;
    }
    Ok(())
}

/// Builds incrementally. Call [`setup::ensure`] first.
pub(crate) fn prepare(project: &Project, profile: Profile) -> Result<Prepared> {
    let (worker, page) = compile_together(project, profile)?;
    let published = publish::run(project)?;
    let site = site::assemble(project, profile, &page, &published, worker.digest())?;
    Ok(Prepared { worker, site })
}

/// Compiles the Worker and the bundles in parallel. This overlaps compilation with tool
/// installation, and with the single-threaded optimization of release binaries.
fn compile_together(project: &Project, profile: Profile) -> Result<(worker::Built, PathBuf)> {
    thread::scope(|scope| {
        let page = scope.spawn(|| bundles::compile(project, profile));
        let worker = worker::compile(project, profile);
        let page = page.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic));
        Ok((worker?, page?))
    })
}
