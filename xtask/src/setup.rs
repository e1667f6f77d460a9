//! Checks and installs build prerequisites.
//!
//! Missing tools and disk space are reported together, and an unreachable registry is
//! detected before the build starts. Node, the wasm target and npm packages are installed
//! automatically.

mod apt;
pub(crate) mod browsers;
mod cache;
pub(crate) mod chromium;
mod node;
pub(crate) mod postgres;
pub(crate) mod servers;
pub(crate) mod tools;

use std::env;
use std::ffi::OsStr;
use std::fs;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result, bail};
use nix::sys::statvfs::statvfs;

use crate::fingerprint::{self, Fingerprint, Stamp};
use crate::progress;
use crate::project::Project;
use crate::report;

const WASM_TARGET: &str = "wasm32-unknown-unknown";
/// Disk space for a first `cargo xtask test`, rounded up. A first `dev` needs less than half.
const FIRST_BUILD_GB: u64 = 10;
/// Stored in `node_modules`, so that deleting the folder invalidates it.
const PACKAGES_STAMP: &str = "node_modules/.fencepost-stamp";
/// These flags override a user's `.npmrc`. Every tool is a development dependency, and their native
/// executables are optional ones.
const NPM_CI: [&str; 6] =
    ["ci", "--include=dev", "--include=optional", "--bin-links", "--no-audit", "--no-fund"];

/// Checks or installs everything that a build needs.
pub(crate) fn ensure(project: &Project) -> Result<()> {
    ensure_rust(project)?.ensure(project)
}

/// Checks all prerequisites, and installs what cargo needs. The rest can install while it compiles.
pub(crate) fn ensure_rust(project: &Project) -> Result<JavaScriptTools> {
    let node_version = check(project)?;
    let lockfile = fs::read_to_string(project.path("package-lock.json"))
        .context("package-lock.json is missing: the clone is not complete")?;
    let digest = Fingerprint::new(&NPM_CI.join(" ")).text(&lockfile).finish();
    let stamp = fs::read_to_string(project.path(PACKAGES_STAMP));
    let new_stamp = stamp.ok().is_none_or(|stored| stored != digest).then_some(digest);
    if new_stamp.is_some() || node::needs_install(&node_version) {
        check_npm_registry(project)?;
    }
    add_wasm_target(project)?;
    fetch_crates(project)?;
    Ok(JavaScriptTools { node_version, new_stamp })
}

/// Node and the npm packages, which may not be installed yet.
#[must_use]
pub(crate) struct JavaScriptTools {
    node_version: String,
    /// The hash of the lockfile and npm's flags, or `None` if the installed packages match it.
    new_stamp: Option<String>,
}

impl JavaScriptTools {
    pub(crate) fn ensure(self, project: &Project) -> Result<()> {
        node::ensure(project, &self.node_version)?;
        let Some(digest) = self.new_stamp else { return Ok(()) };
        let mut command = project.command("npm");
        command.args(NPM_CI);
        progress::run(project, "install the npm packages", &mut command)?;
        fs::write(project.path(PACKAGES_STAMP), digest)
            .with_context(|| format!("cannot write {PACKAGES_STAMP}"))
    }
}

/// Finds a program in the folders of `PATH`.
fn find_in_path(program: &str) -> Option<PathBuf> {
    find_in(&env::var_os("PATH")?, program)
}

/// `path` has the format of `PATH`.
pub(crate) fn find_in(path: &OsStr, program: &str) -> Option<PathBuf> {
    env::split_paths(path).map(|folder| folder.join(program)).find(|file| file.is_file())
}

/// Reports all missing prerequisites at once. Returns the system's Node version.
fn check(project: &Project) -> Result<String> {
    let mut missing = Vec::new();
    let mut need = |program: &str, advice: &str| {
        let version = version_of(program);
        if version.is_none() {
            missing.push(format!("{program} is missing: {advice}"));
        }
        version.unwrap_or_default()
    };
    need("rustup", "install it from https://rustup.rs");
    need("git", "install it from https://git-scm.com");
    let node_version = need("node", "install Node.js from https://nodejs.org");
    need("npm", "it comes with Node.js, or as the package `npm`");
    missing.extend(missing_disk_space(project));
    if missing.is_empty() {
        return Ok(node_version);
    }
    bail!("{}", missing.join("\n       "))
}

/// The output of `program --version`, if it succeeds.
fn version_of(program: &str) -> Option<String> {
    let output = Command::new(program).arg("--version").output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Checks free disk space, before the first build only.
fn missing_disk_space(project: &Project) -> Option<String> {
    if project.scratch("stamps").exists() {
        return None;
    }
    let disk = statvfs(&project.path("")).ok()?;
    #[allow(clippy::useless_conversion, reason = "the block count is a u32 on macOS")]
    let free_gb =
        u64::from(disk.blocks_available()) * u64::from(disk.fragment_size()) / 1_000_000_000;
    (free_gb < FIRST_BUILD_GB).then(|| {
        format!(
            "{free_gb} GB are free where this clone is, and the first build needs \
             {FIRST_BUILD_GB}: free some space, or clone to another disk"
        )
    })
}

/// Fails fast if the registry is unreachable. `npm ci` would retry for minutes.
fn check_npm_registry(project: &Project) -> Result<()> {
    let mut command = project.command("npm");
    command.args(["view", "binaryen", "name", "--fetch-retries=1", "--fetch-timeout=15000"]);
    // Shortens the default retry delay of ten seconds.
    command.args(["--fetch-retry-mintimeout=1000", "--prefer-online"]);
    let outcome = progress::attempt(project, "check the npm registry", &mut command)?;
    if outcome.success {
        return Ok(());
    }
    bail!(
        "the npm registry is unreachable: check the network, the proxy and ~/.npmrc, then retry ({})",
        report::error_excerpt(&outcome.output, 1)
    )
}

/// rust-toolchain.toml names the target, so rustup has usually installed it.
fn add_wasm_target(project: &Project) -> Result<()> {
    let output = project
        .command("rustup")
        .args(["target", "list", "--installed"])
        .output()
        .context("could not run rustup")?;
    let installed = String::from_utf8_lossy(&output.stdout);
    if installed.lines().any(|target| target == WASM_TARGET) {
        return Ok(());
    }
    let mut command = project.command("rustup");
    command.args(["target", "add", WASM_TARGET]);
    progress::run(project, "install the wasm target", &mut command)?;
    Ok(())
}

/// Prefetches all crates, so that builds work offline.
fn fetch_crates(project: &Project) -> Result<()> {
    let digest = fingerprint::of_bytes(&fs::read(project.path("Cargo.lock"))?);
    let stamp = Stamp::new(project, "crates", digest);
    if stamp.is_fresh(&cache::folder()?) {
        return Ok(());
    }
    let mut command = project.cargo();
    command
        .args(["fetch", "--locked", "--target", WASM_TARGET, "--target", "host-tuple"])
        .env("CARGO_NET_RETRY", "1");
    let outcome = progress::attempt(project, "fetch the crates", &mut command)?;
    if !outcome.success {
        bail!(
            "the crates cannot be fetched: check the network and the proxy, then retry \
             ({})",
            report::error_excerpt(&outcome.output, 1)
        );
    }
    stamp.write()
}
