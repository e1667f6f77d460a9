//! How large the release build is, and how large it may be.
//!
//! The limits notice accidents, a crate too many or a file that is there twice, and are moved
//! when the product grows: the Worker is less than half of what a free account may upload, and the
//! first visit to `/` shows its page before the program is there. That visit counts with its
//! program, styles and fonts, and the list of lessons. What the first lesson loads besides is
//! fetched while the visitor looks at that, and is only told. Past either limit, the test command
//! fails.

use std::process::Stdio;

use anyhow::{Context as _, Result, bail};
use serde_json::Value;

use crate::progress;
use crate::project::{Profile, Project};

const WORKER_GZIP_BYTES_MAX: u64 = 1_400_000;
const FIRST_LOAD_BROTLI_BYTES_MAX: u64 = 500_000;

pub(crate) struct Sizes {
    pub(crate) worker_gzip_bytes: u64,
    pub(crate) first_load_brotli_bytes: u64,
    /// What the first lesson loads besides.
    first_lesson_brotli_bytes: u64,
    /// The first load taken apart: html, js, css, wasm, json, fonts.
    pub(crate) parts: Value,
}

/// Measures the release build that is in place.
pub(crate) fn measure(project: &Project) -> Result<Sizes> {
    let output = project
        .command("node")
        .arg(project.path("xtask/src/build/sizes.mjs"))
        .arg(project.worker_build(Profile::Release))
        .arg(project.dist(Profile::Release))
        .stderr(Stdio::inherit())
        .output()
        .context("could not run node")?;
    if !output.status.success() {
        bail!(
            "the sizes cannot be measured; is there a release build? `cargo xtask build --release`"
        );
    }
    let sizes: Value = serde_json::from_slice(&output.stdout)?;
    let number =
        |name: &str| sizes[name].as_u64().with_context(|| format!("sizes.mjs prints no {name}"));
    Ok(Sizes {
        worker_gzip_bytes: number("worker_gzip_bytes")?,
        first_load_brotli_bytes: number("first_load_brotli_bytes")?,
        first_lesson_brotli_bytes: number("first_lesson_brotli_bytes")?,
        parts: sizes["parts"].clone(),
    })
}

/// Prints the sizes; an error if one is past its limit.
pub(crate) fn report(project: &Project) -> Result<()> {
    let sizes = measure(project)?;
    progress::line(&format!(
        "  worker {} kB gzip (limit {}) · first load {} kB brotli (limit {}): {} · \
         first lesson {} kB more",
        sizes.worker_gzip_bytes / 1000,
        WORKER_GZIP_BYTES_MAX / 1000,
        sizes.first_load_brotli_bytes / 1000,
        FIRST_LOAD_BROTLI_BYTES_MAX / 1000,
        sizes.parts,
        sizes.first_lesson_brotli_bytes / 1000
    ));
    if sizes.worker_gzip_bytes > WORKER_GZIP_BYTES_MAX {
        bail!("the Worker exceeds its size budget");
    }
    if sizes.first_load_brotli_bytes > FIRST_LOAD_BROTLI_BYTES_MAX {
        bail!("the first load of the page exceeds its size budget");
    }
    Ok(())
}
