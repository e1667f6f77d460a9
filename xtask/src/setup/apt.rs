//! Installs system packages that tests need.
//!
//! Installs only as root on Debian or Ubuntu. Otherwise it fails with instructions.

use std::path::Path;

use anyhow::{Result, bail};
use nix::unistd::Uid;

use crate::progress;
use crate::project::Project;

/// Installs a package. The error suggests the environment variable `variable` as an alternative.
pub(crate) fn install(project: &Project, package: &str, variable: &str) -> Result<()> {
    if !Uid::effective().is_root() || !Path::new("/usr/bin/apt-get").is_file() {
        bail!(
            "no {package}: install it (Debian: `sudo apt-get install {package}`) \
             or set {variable} to its path"
        );
    }
    for args in [&["update"][..], &["install", "--yes", "--no-install-recommends", package]] {
        let mut command = project.command("apt-get");
        command.args(args).env("DEBIAN_FRONTEND", "noninteractive");
        progress::run(project, &format!("apt-get {}", args.join(" ")), &mut command)?;
    }
    Ok(())
}
