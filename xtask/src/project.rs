//! Project paths and command builders.
//!
//! Release output goes to `dist/` and `worker/build/`, as configured in `wrangler.toml`.
//! Development output goes to `.fencepost/dev/`. A release test run therefore cannot disturb a
//! development server, and a development build cannot be deployed by accident.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

use anyhow::{Context as _, Result, bail};

use crate::environment;

/// Names the [`Profile`] to test. The local server and the JavaScript tests read it too.
pub(crate) const PROFILE_VARIABLE: &str = "FENCEPOST_PROFILE";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Profile {
    Dev,
    Release,
}

impl Profile {
    pub(crate) fn from_release_flag(release: bool) -> Self {
        if release { Self::Release } else { Self::Dev }
    }

    /// Also the name of cargo's profile.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Dev => "dev",
            Self::Release => "release",
        }
    }

    /// The folder that cargo writes to, below its target directory.
    pub(crate) fn cargo_folder(self) -> &'static str {
        match self {
            Self::Dev => "debug",
            Self::Release => "release",
        }
    }
}

/// The CPU priority of a child process.
#[derive(Clone, Copy)]
pub(crate) enum Priority {
    Normal,
    /// Uses only the CPU time that other processes leave.
    Idle,
}

/// What has changed since the last build under `dev --watch`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Edit {
    /// Only assets and lessons' prose, which the build reads at run time.
    Content,
    Anything,
}

#[derive(Clone)]
pub(crate) struct Project {
    root: PathBuf,
    /// Overrides `PATH` for child processes.
    path: OnceLock<OsString>,
    edit: Option<Edit>,
}

impl Project {
    pub(crate) fn locate() -> Result<Self> {
        // Read at run time: a compile-time path would be stale after the repository moves.
        let manifest = std::env::var_os("CARGO_MANIFEST_DIR")
            .context("xtask must be run through cargo: `cargo xtask <command>`")?;
        match Path::new(&manifest).parent() {
            Some(root) => Ok(Self::at(root)),
            None => bail!("xtask's manifest has no folder above it"),
        }
    }

    pub(crate) fn at(root: &Path) -> Self {
        Self { root: root.into(), path: OnceLock::new(), edit: None }
    }

    pub(crate) fn after(&self, edit: Option<Edit>) -> Self {
        Self { edit, ..self.clone() }
    }

    /// What may have changed since xtask was compiled. It is `None` except under `dev --watch`.
    pub(crate) fn edit(&self) -> Option<Edit> {
        self.edit
    }

    /// Resolves a path relative to the repository root.
    pub(crate) fn path(&self, below: impl AsRef<Path>) -> PathBuf {
        self.root.join(below)
    }

    /// A path in `.fencepost/`, which holds stamps, logs, development output and local state.
    pub(crate) fn scratch(&self, below: impl AsRef<Path>) -> PathBuf {
        self.root.join(".fencepost").join(below)
    }

    /// The static assets folder.
    pub(crate) fn dist(&self, profile: Profile) -> PathBuf {
        match profile {
            Profile::Dev => self.scratch("dev/dist"),
            Profile::Release => self.path("dist"),
        }
    }

    /// The Worker's output folder.
    pub(crate) fn worker_build(&self, profile: Profile) -> PathBuf {
        match profile {
            Profile::Dev => self.scratch("dev/worker"),
            Profile::Release => self.path("worker/build"),
        }
    }

    /// An executable in `node_modules`.
    pub(crate) fn node_bin(&self, name: &str) -> PathBuf {
        self.path("node_modules/.bin").join(name)
    }

    /// The `PATH` of child processes.
    pub(crate) fn tool_path(&self) -> OsString {
        self.path.get().cloned().or_else(|| std::env::var_os("PATH")).unwrap_or_default()
    }

    /// Prepends a folder to `PATH` for later child processes.
    pub(crate) fn prepend_to_path(&self, folder: &Path) {
        let path = self.tool_path();
        let folders = [folder.to_owned()].into_iter().chain(std::env::split_paths(&path));
        if let Ok(path) = std::env::join_paths(folders) {
            _ = self.path.set(path);
        }
    }

    /// A tool that runs in the repository root, with no standard input.
    pub(crate) fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = self.command_with_shell_settings(program);
        environment::set_for_tool(&mut command);
        command
    }

    /// Sets the environment of a `command` that compiles wasm.
    pub(crate) fn set_for_wasm(&self, command: &mut Command, profile: Profile) {
        environment::set_for_wasm(command);
        // Incremental compilation slows down the first build, and only pays off after an edit. It starts
        // with the second development build, or with `--watch`.
        if profile == Profile::Release || (self.edit().is_none() && !self.dist(profile).exists()) {
            command.env("CARGO_INCREMENTAL", "0");
        }
        if profile == Profile::Release {
            environment::remap_registry_paths(command);
        }
    }

    /// Like [`Self::command`], for a program that runs the user's own code.
    pub(crate) fn command_with_shell_settings(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new(program);
        command.current_dir(&self.root).stdin(std::process::Stdio::null());
        // Saves a second of parsing each time Node loads Wrangler or Miniflare.
        command.env("NODE_COMPILE_CACHE", self.scratch("node-cache"));
        if let Some(path) = self.path.get() {
            command.env("PATH", path);
        }
        command
    }

    pub(crate) fn cargo(&self) -> Command {
        self.cargo_at(Priority::Normal)
    }

    pub(crate) fn cargo_at(&self, priority: Priority) -> Command {
        // Reuse the invoking cargo, to get the same toolchain.
        let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
        let mut command = match priority {
            Priority::Normal => self.command(cargo),
            Priority::Idle => {
                let mut nice = self.command("nice");
                nice.args(["-n", "19"]).arg(cargo);
                nice
            }
        };
        // Inheriting this variable makes a nested cargo rerun build scripts.
        command.env_remove("CARGO_MANIFEST_DIR");
        command
    }

    /// Wrangler, without telemetry or update checks.
    pub(crate) fn wrangler(&self) -> Command {
        let mut command = self.command("node");
        command
            // Run the CLI directly. Its `bin` wrapper only adds a process.
            .arg("--no-warnings")
            .arg(self.path("node_modules/wrangler/wrangler-dist/cli.js"))
            .env("WRANGLER_SEND_METRICS", "false")
            .env("WRANGLER_SEND_ERROR_REPORTS", "false")
            // Also disables the update check.
            .env("WRANGLER_HIDE_BANNER", "true")
            .env("WRANGLER_LOG_PATH", self.scratch("logs/wrangler"))
            // Avoids a three-second wait for data center metadata when offline.
            .env("CLOUDFLARE_CF_FETCH_ENABLED", "false");
        command
    }

    /// Cargo's target directory, which is configurable.
    pub(crate) fn target(&self) -> Result<PathBuf> {
        let output = self
            .cargo()
            .args(["metadata", "--no-deps", "--format-version", "1"])
            .output()
            .context("could not run `cargo metadata`")?;
        if !output.status.success() {
            bail!("`cargo metadata` failed:\n{}", String::from_utf8_lossy(&output.stderr));
        }
        let metadata: serde_json::Value = serde_json::from_slice(&output.stdout)?;
        metadata["target_directory"]
            .as_str()
            .map(PathBuf::from)
            .context("`cargo metadata` names no target directory")
    }
}
