//! Programs of the system that tests need: found, or installed as Debian's package.
//!
//! Invariant: nothing is installed unless we are root on Debian or Ubuntu; else one line says how.

use std::path::Path;

use anyhow::{Result, bail};
use nix::unistd::Uid;

use crate::progress;
use crate::project::Project;

/// Installs a package; `variable` is the other way to say where the program is.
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
