//! Installs pinned cargo tools into the per-user cache.
//!
//! They are built unoptimized and without unused features, which halves the install time. Only the
//! crates that process wasm are optimized: that costs 30 s once and saves 15 s per build. A shared
//! target folder would not help, since the tools share only 18 of 150 crates.
//!
//! Copies on `PATH` are ignored, because the versions must match exactly.

use std::path::{Path, PathBuf};

use anyhow::Result;

use crate::progress;
use crate::project::Project;
use crate::setup::cache;

pub(crate) struct Tool {
    name: &'static str,
    version: &'static str,
    binary: &'static str,
    args: &'static [&'static str],
}

/// Must match the version of the `worker` crate.
pub(crate) const WORKER_BUILD: Tool =
    Tool { name: "worker-build", version: "0.8.7", binary: "worker-build", args: &["--locked"] };

/// Must be exactly the version of the crate `wasm-bindgen` in Cargo.toml.
pub(crate) const WASM_BINDGEN: Tool = Tool {
    name: "wasm-bindgen-cli",
    version: "0.2.130",
    binary: "wasm-bindgen",
    // No `--locked`, because its lockfile has a yanked version. The default features only add TLS
    // to its test runner.
    args: &[
        "--no-default-features",
        "--config=profile.dev.package.walrus.opt-level=1",
        "--config=profile.dev.package.wasmparser.opt-level=1",
        "--config=profile.dev.package.wasm-encoder.opt-level=1",
    ],
};

/// Splits the release wasm at the points that Leptos' `wasm_split` macro marks.
pub(crate) const WASM_SPLIT: Tool = Tool {
    name: "wasm_split_cli_support",
    version: "0.2.4",
    binary: "wasm-split-cli",
    args: &["--locked", "--features=build-binary"],
};

/// Must support the rustdoc JSON format of the toolchain in rust-toolchain.toml.
pub(crate) const SEMVER_CHECKS: Tool = Tool {
    name: "cargo-semver-checks",
    version: "0.51.0",
    binary: "cargo-semver-checks",
    args: &["--locked"],
};

impl Tool {
    /// Installs the tool if needed, and returns its path.
    pub(crate) fn ensure(&self, project: &Project) -> Result<PathBuf> {
        cache::ensure(&self.home(), &self.file(), |folder| self.install(project, folder))
    }

    pub(crate) fn is_installed(&self) -> bool {
        cache::has(&self.home(), &self.file())
    }

    fn home(&self) -> String {
        format!("{}-{}", self.name, self.version)
    }

    fn file(&self) -> PathBuf {
        Path::new("bin").join(self.binary)
    }

    fn install(&self, project: &Project, folder: &Path) -> Result<()> {
        let mut command = project.cargo();
        command
            .arg("install")
            .arg(format!("{}@{}", self.name, self.version))
            .args(["--debug", "--bin", self.binary])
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
    use super::*;

    #[test]
    fn pins_what_the_manifest_pins() {
        let manifest = include_str!("../../../Cargo.toml");
        for (name, tool) in [("wasm-bindgen", &WASM_BINDGEN), ("worker", &WORKER_BUILD)] {
            let line = format!("{name} = \"={}\"", tool.version);
            assert!(
                manifest.contains(&line),
                "Cargo.toml must have `{line}`: the tool and the crate go together"
            );
        }
    }
}
