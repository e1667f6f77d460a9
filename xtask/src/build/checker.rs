//! Builds the exercise checker's wasm module. Only the npm package needs it.

use std::fs;

use anyhow::{Context as _, Result};

use crate::progress;
use crate::project::{Profile, Project};

const TARGET: &str = "wasm32-unknown-unknown";

/// Writes `.fencepost/checker/checker.wasm`. The crate is small, so it is always optimized.
pub(crate) fn compile(project: &Project) -> Result<()> {
    let mut command = project.cargo();
    command.args(["build", "--release", "--package", "checker", "--target", TARGET]);
    project.set_for_wasm(&mut command, Profile::Release);
    progress::run(project, "checker: cargo build", &mut command)?;

    let compiled = project.target()?.join(TARGET).join("release/checker.wasm");
    let folder = project.scratch("checker");
    fs::create_dir_all(&folder).with_context(|| format!("cannot create {}", folder.display()))?;
    fs::copy(&compiled, folder.join("checker.wasm"))
        .with_context(|| format!("cannot copy {}", compiled.display()))?;
    Ok(())
}
