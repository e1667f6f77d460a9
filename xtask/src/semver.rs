//! `cargo xtask semver`: checks that the public libraries are compatible with the last release.
//!
//! It is not a test stage, because it needs the Git history and a tool that is slow to install.

use anyhow::{Context as _, Result, ensure};

use crate::progress;
use crate::project::Project;
use crate::setup::tools::SEMVER_CHECKS;

/// The crates whose public items are a stable interface.
const PACKAGES: [&str; 3] = ["protocol", "lessons", "search"];

pub(crate) fn check(project: &Project) -> Result<()> {
    let baseline = site::releases::all().pop().context("cli/releases.json is empty")?.commit;
    let mut git = project.command("git");
    git.args(["cat-file", "-e", &format!("{baseline}^{{commit}}")]);
    ensure!(
        git.output().context("could not run git")?.status.success(),
        "release commit {baseline} is not in this checkout: use a full clone, \
         or run `git fetch --unshallow`"
    );
    let mut command = project.command(SEMVER_CHECKS.ensure(project)?);
    // Without `--release-type`, a new 0.x version would allow every breaking change.
    command.args(["semver-checks", "--baseline-rev", baseline, "--release-type", "minor"]);
    command.args(PACKAGES.iter().flat_map(|package| ["--package", package]));
    progress::run(project, &format!("compare the public API with {baseline}"), &mut command)?;
    Ok(())
}
