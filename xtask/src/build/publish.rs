//! Runs the site generator (`frontend/site`).
//!
//! Lessons and templates are compiled into xtask, so under `dev --watch` the running process holds
//! old versions. The generator is then rebuilt, and runs in a subprocess.
//!
//! This step is never skipped: cargo tracks every included file, and a list of inputs would not.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

use crate::install;
use crate::progress;
use crate::project::{Edit, Project};
use crate::version;

/// Generates the site and returns its folder.
pub(crate) fn run(project: &Project) -> Result<PathBuf> {
    let output = project.scratch("published");
    install::remove(&output)?;
    let Some(edit) = project.edit() else {
        write(project, &output).context("cannot generate the lessons, pages and docs")?;
        return Ok(output);
    };
    if edit == Edit::Anything {
        let mut command = project.cargo();
        command.args(["build", "--package", "xtask"]);
        progress::run(project, "site generator: cargo build", &mut command)?;
    }
    let mut command = project.command(project.target()?.join("debug/xtask"));
    progress::run(project, "lessons, pages and docs", command.arg("publish").arg(&output))?;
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
