//! `cargo xtask dev`: builds and serves the site. `--watch` rebuilds on every change.
//!
//! After a failed build, the last good build keeps running. A new build restarts the server,
//! because the runtime may stop firing alarms after a hot reload.
//!
//! Changes are detected by polling modification times, which takes a few milliseconds.

pub(crate) mod server;

use std::path::PathBuf;
use std::thread::sleep;
use std::time::{Duration, Instant, SystemTime};

use anyhow::{Result, bail};

use crate::build;
use crate::fingerprint;
use crate::process;
use crate::progress;
use crate::project::{Profile, Project};
use crate::setup;

const POLL_INTERVAL: Duration = Duration::from_millis(400);

const WATCHED: &[&str] = &[
    "frontend",
    "lessons",
    "model-checker",
    "worker",
    "assets",
    "docs",
    "Cargo.toml",
    "Cargo.lock",
];

pub(crate) fn dev(project: &Project, profile: Profile, port: u16, watch: bool) -> Result<()> {
    if watch && profile == Profile::Release {
        bail!("--watch is for development builds: a release build takes minutes each time");
    }
    let project = &project.watched(watch);
    let started_at = Instant::now();
    server::check_port(port)?;
    setup::ensure(project)?;
    // Snapshot first, so that edits made during the build trigger another one.
    let mut seen = snapshot(project)?;
    build::prepare(project, profile)?.install(project, profile)?;
    let mut server = server::start(project, profile, port)?;
    progress::line(&format!(
        "\n  serving on http://127.0.0.1:{port} after {} (Ctrl-C to stop{})\n",
        progress::seconds(started_at.elapsed()),
        if watch { "; watching for changes" } else { "" }
    ));

    loop {
        sleep(POLL_INTERVAL);
        process::stop_here_if_interrupted();
        if let Some(status) = server.try_wait()? {
            bail!("the server exited ({status}); see the output above");
        }
        if !watch {
            continue;
        }
        let now = settled(project)?;
        if now == seen {
            continue;
        }
        seen = now;
        match build::prepare(project, profile) {
            Err(error) => {
                progress::line(&format!("  ✗ {error:#}; still serving the previous build"));
            }
            Ok(prepared) if prepared.is_new() => {
                server.end();
                prepared.install(project, profile)?;
                server = server::start(project, profile, port)?;
                progress::line("  ✓ serving the new build; open pages reload");
            }
            Ok(_) => {}
        }
    }
}

type Snapshot = Vec<(PathBuf, Option<SystemTime>, u64)>;

/// Debounces changes, so that a checkout or a formatter run triggers only one build.
fn settled(project: &Project) -> Result<Snapshot> {
    let mut before = snapshot(project)?;
    loop {
        sleep(Duration::from_millis(60));
        let now = snapshot(project)?;
        if now == before {
            return Ok(now);
        }
        before = now;
    }
}

fn snapshot(project: &Project) -> Result<Snapshot> {
    let mut seen = Snapshot::new();
    for path in WATCHED {
        for file in fingerprint::files_below(&project.path(path))? {
            // The next poll detects a file that was just deleted.
            if let Ok(metadata) = file.metadata() {
                seen.push((file, metadata.modified().ok(), metadata.len()));
            }
        }
    }
    Ok(seen)
}
