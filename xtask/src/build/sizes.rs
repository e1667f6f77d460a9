//! Size budgets for the release build. Exceeding one fails `cargo xtask test`.
//!
//! A page's size is what it downloads before it is interactive. The budgets catch accidents, such as
//! a lazy chunk that lands in the main bundle, so each leaves about 5% of room. Raise one when a
//! feature needs it, and give the reason.

use std::process::Stdio;

use anyhow::{Context as _, Result, ensure};
use serde::Deserialize;

use crate::progress;
use crate::project::{Profile, Project};

const WORKER_GZIP_BYTES_MAX: u64 = 1_345_000;
const FIRST_LOAD_GZIP_BYTES_MAX: u64 = 1_080_000;
const LESSON_GZIP_BYTES_MAX: u64 = 1_240_000;
const HOME_AND_LESSON_GZIP_BYTES_MAX: u64 = 1_385_000;
/// A temporary deployment rejects any static asset above 5 MiB.
const LARGEST_FILE_BYTES_MAX: u64 = 5 * 1024 * 1024;
/// A temporary deployment allows 1,000.
const FILES_MAX: u64 = 830;

const SCRIPT: &str = "xtask/src/build/sizes.mjs";

#[derive(Deserialize)]
struct Sizes {
    worker_gzip_bytes: u64,
    first_load_gzip_bytes: u64,
    lesson_gzip_bytes: u64,
    home_and_lesson_gzip_bytes: u64,
    offline_copy_gzip_bytes: u64,
    largest_file_bytes: u64,
    n_files: u64,
}

/// Measures the installed release build.
fn measure(project: &Project) -> Result<Sizes> {
    let (worker, dist) = (project.worker_build(Profile::Release), project.dist(Profile::Release));
    let mut command = project.command("node");
    command.args([project.path(SCRIPT), worker, dist]).stderr(Stdio::inherit());
    let output = command.output().context("could not run node")?;
    ensure!(output.status.success(), "could not measure the build; see the output above");
    Ok(serde_json::from_slice(&output.stdout)?)
}

/// Prints the sizes, and fails if one exceeds its budget.
pub(crate) fn report(project: &Project) -> Result<()> {
    let sizes = measure(project)?;
    let mut exceeded = Vec::new();
    for (name, bytes, budget) in [
        ("Worker (gzip)", sizes.worker_gzip_bytes, WORKER_GZIP_BYTES_MAX),
        ("home page (gzip)", sizes.first_load_gzip_bytes, FIRST_LOAD_GZIP_BYTES_MAX),
        ("lesson (gzip)", sizes.lesson_gzip_bytes, LESSON_GZIP_BYTES_MAX),
        ("both pages (gzip)", sizes.home_and_lesson_gzip_bytes, HOME_AND_LESSON_GZIP_BYTES_MAX),
        ("largest file", sizes.largest_file_bytes, LARGEST_FILE_BYTES_MAX),
    ] {
        progress::line(&format!("  {name:<20}{:>5} kB of {} kB", bytes / 1000, budget / 1000));
        exceeded.extend((bytes > budget).then_some(name));
    }
    let offline_kb = sizes.offline_copy_gzip_bytes / 1000;
    progress::line(&format!("  {:<20}{offline_kb:>5} kB", "offline copy (gzip)"));
    progress::line(&format!("  {:<20}{:>5} of {FILES_MAX}", "files", sizes.n_files));
    exceeded.extend((sizes.n_files > FILES_MAX).then_some("files"));
    ensure!(exceeded.is_empty(), "over the size budget: {}", exceeded.join(", "));
    Ok(())
}
