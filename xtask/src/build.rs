//! Builds the site and the Worker in staging folders, then installs both.
//!
//! Invariant: a failed build does not change what is being served.

mod assets;
mod breakpoints;
mod bundles;
pub(crate) mod checker;
mod chunks;
pub(crate) mod examples;
mod fonts;
pub(crate) mod publish;
mod sheets;
mod site;
pub(crate) mod sizes;
mod worker;

use anyhow::Result;

use crate::parallel::in_parallel;
use crate::project::{Profile, Project};
use crate::setup::{self, tools};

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
    prepare(project, profile)?.install(project, profile)?;
    if profile == Profile::Release {
        sizes::report(project)?;
    }
    Ok(())
}

/// Installs what is missing, and builds incrementally.
pub(crate) fn prepare(project: &Project, profile: Profile) -> Result<Prepared> {
    let javascript = setup::ensure_rust(project)?;
    // It takes seconds, so an error in a lesson or the manual doesn't wait for the compiler.
    let published = publish::run(project)?;
    let (compiled, ()) = in_parallel(
        || bundles::compile(project, profile),
        || {
            javascript.ensure(project)?;
            tools::worker_build(project)?;
            if profile == Profile::Release {
                tools::WASM_SPLIT.ensure(project)?;
            }
            Ok(())
        },
    )?;
    // Both are mostly single-threaded.
    let (page, worker) = in_parallel(
        || bundles::finish(project, profile, compiled),
        || worker::compile(project, profile),
    )?;
    let site = site::assemble(project, profile, &page, &published, worker.digest())?;
    Ok(Prepared { worker, site })
}
