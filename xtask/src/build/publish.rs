//! Runs the site generator (`frontend/site`).
//!
//! Lessons and templates are compiled into xtask, so under `dev --watch` the running process holds
//! old versions. The generator then runs in a subprocess, through cargo.
//!
//! This step is never skipped: cargo tracks every included file, and a list of inputs would not.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

use crate::install;
use crate::progress;
use crate::project::Project;
use crate::version;

/// Generates the site and returns its folder.
pub(crate) fn run(project: &Project) -> Result<PathBuf> {
    let output = project.scratch("published");
    install::remove(&output)?;
    if project.is_watched() {
        let mut command = project.cargo();
        command.args(["run", "--quiet", "--package", "xtask", "--", "publish"]).arg(&output);
        progress::run(project, "lessons, pages and docs", &mut command)?;
    } else {
        write(project, &output).context("cannot generate the lessons, pages and docs")?;
    }
    Ok(output)
}

/// Writes the generated files into `folder`.
pub(crate) fn write(project: &Project, folder: &Path) -> Result<()> {
    let label = version::label(project);
    for (path, mut text) in site::generate(&project.path(""))? {
        if path.ends_with(".html") {
            text = text.replace(version::PLACEHOLDER, &label);
        }
        let file = folder.join(path);
        if let Some(parent) = file.parent() {
            fs::create_dir_all(parent)
                .with_context(|| format!("cannot create {}", parent.display()))?;
        }
        fs::write(&file, text).with_context(|| format!("cannot write {}", file.display()))?;
    }
    Ok(())
}
