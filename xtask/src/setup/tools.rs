//! Installs pinned cargo tools into the per-user cache, each with its own lockfile.
//!
//! They are built unoptimized, which halves the install time. Copies on `PATH` are ignored, because
//! the versions must match exactly.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

use crate::fingerprint::Fingerprint;
use crate::install;
use crate::progress;
use crate::project::{Priority, Project};
use crate::setup::cache;

/// The workspace of the tools that every build needs.
pub(crate) const WORKSPACE: &str = "xtask/tools";

/// The executables in [`WORKSPACE`]. Each has the name of its package.
const WORKER_BUILD: &str = "worker-build";
const WASM_BINDGEN: &str = "bindgen-command";

pub(crate) fn worker_build(project: &Project) -> Result<PathBuf> {
    from_workspace(project, WORKER_BUILD)
}

pub(crate) fn wasm_bindgen(project: &Project) -> Result<PathBuf> {
    from_workspace(project, WASM_BINDGEN)
}

/// Compiles both executables unless they are cached, and returns the path of one.
fn from_workspace(project: &Project, executable: &str) -> Result<PathBuf> {
    let digest = Fingerprint::new("").inputs(project, &[WORKSPACE])?.finish();
    cache::ensure(&format!("build-tools-{digest}"), Path::new(executable), |folder| {
        let target = folder.join("target");
        // The wasm compiles at the same time, and ends with a long single-threaded step.
        let mut command = project.cargo_at(Priority::Idle);
        command.current_dir(project.path(WORKSPACE));
        command.args(["build", "--locked", "--target-dir"]).arg(&target);
        for name in [WORKER_BUILD, WASM_BINDGEN] {
            command.args(["--package", name, "--bin", name]);
        }
        let label = "compile worker-build and wasm-bindgen (once per user)";
        progress::run(project, label, &mut command)?;
        for name in [WORKER_BUILD, WASM_BINDGEN] {
            fs::rename(target.join("debug").join(name), folder.join(name))
                .with_context(|| format!("cargo did not write {name} to {}", target.display()))?;
        }
        install::remove(&target)
    })
}

/// A tool from crates.io that only some commands need.
pub(crate) struct Tool {
    name: &'static str,
    version: &'static str,
    binary: &'static str,
    args: &'static [&'static str],
}

/// Splits the release wasm at the points that Leptos' `wasm_split` macro marks.
pub(crate) const WASM_SPLIT: Tool = Tool {
    name: "wasm_split_cli_support",
    version: "0.2.4",
    binary: "wasm-split-cli",
    args: &["--features=build-binary"],
};

impl Tool {
    /// Installs the tool if needed, and returns its path.
    pub(crate) fn ensure(&self, project: &Project) -> Result<PathBuf> {
        let entry = format!("{}-{}", self.name, self.version);
        let file = Path::new("bin").join(self.binary);
        cache::ensure(&entry, &file, |folder| self.install(project, folder))
    }

    fn install(&self, project: &Project, folder: &Path) -> Result<()> {
        let mut command = project.cargo();
        command
            .arg("install")
            .arg(format!("{}@{}", self.name, self.version))
            .args(["--locked", "--debug", "--bin", self.binary])
            .args(self.args)
            .arg("--root")
            .arg(folder)
            .env("CARGO_PROFILE_DEV_DEBUG", "false")
            // The project's own target folder is locked by other builds.
            .env_remove("CARGO_TARGET_DIR");
        let label = format!("install {} {} (once per user)", self.name, self.version);
        progress::run(project, &label, &mut command)?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn each_tool_has_the_version_of_its_crate() {
        let pinned = |manifest: &'static str, name: &str| {
            let prefix = format!("{name} = \"=");
            manifest.lines().find_map(|line| line.strip_prefix(&prefix)).expect(name)
        };
        for (library, tool) in
            [("wasm-bindgen", "wasm-bindgen-cli-support"), ("worker", "worker-build")]
        {
            assert_eq!(
                pinned(include_str!("../../../Cargo.toml"), library),
                pinned(include_str!("../../tools/Cargo.toml"), tool),
                "upgrade {library} and {tool} together"
            );
        }
    }
}
