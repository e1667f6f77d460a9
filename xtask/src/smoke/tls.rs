//! Recompiles xtask with TLS when `smoke` gets an HTTPS URL.
//!
//! TLS is off by default, because it takes longer to compile than the rest of xtask.

use std::process::Stdio;

use anyhow::{Context as _, Result, bail};

use crate::progress;
use crate::project::Project;

/// Whether the URL needs TLS and this binary lacks it.
pub(crate) fn is_needed(url: &str) -> bool {
    url.starts_with("https:") && !cfg!(feature = "tls")
}

/// Compiles xtask with TLS and reruns the same command line.
pub(crate) fn run(project: &Project) -> Result<()> {
    const PACKAGE: [&str; 4] = ["--package", "xtask", "--features", "tls"];
    let mut build = project.cargo();
    build.arg("build").args(PACKAGE);
    progress::run(project, "smoke: compile with TLS (once)", &mut build)?;
    let mut smoke = project.cargo();
    smoke.args(["run", "--quiet"]).args(PACKAGE);
    smoke.arg("--").args(std::env::args_os().skip(1)).current_dir(std::env::current_dir()?);
    let status = smoke.stdout(Stdio::inherit()).status().context("could not run cargo")?;
    if !status.success() {
        bail!("the smoke test failed");
    }
    Ok(())
}
