//! `cargo xtask dev`: builds and serves the site. `--watch` rebuilds on every change.
//!
//! After a failed build, the last good build keeps running. A new build restarts the server,
//! because the runtime may stop firing alarms after a hot reload.
//!
//! Changes are detected by polling modification times, which takes a few milliseconds.

pub(crate) mod server;

use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::{Duration, SystemTime};

use anyhow::{Result, bail};

use crate::build;
use crate::fingerprint;
use crate::launch::Launch;
use crate::process;
use crate::progress;
use crate::project::{Edit, Profile, Project};

const POLL_INTERVAL: Duration = Duration::from_millis(400);

const WATCHED: &[&str] = &[
    "cli",
    "frontend",
    "lessons",
    "model-checker",
    "worker",
    "assets",
    "docs",
    "Cargo.toml",
    "Cargo.lock",
];

/// What is not compiled into anything that the build runs.
const CONTENT: &[&str] = &["assets", lessons::publish::FOLDER];
/// What the server itself loads. An edit here needs a restart, even if the build is the same.
const SERVER: &[&str] = &["cli", "worker/server.mjs", "worker/wrangler.toml"];

pub(crate) fn dev(project: &Project, profile: Profile, port: u16, watch: bool) -> Result<()> {
    if watch && profile == Profile::Release {
        bail!("--watch is for development builds: a release build takes minutes each time");
    }
    let launch = Launch::read();
    let project = &project.after(watch.then_some(Edit::Anything));
    server::check_port(port)?;
    // Snapshot first, so that edits made during the build trigger another one.
    let mut seen = snapshot(project)?;
    build::prepare(project, profile)?.install(project, profile)?;
    let mut server = server::start(project, profile, port)?;
    progress::line(&format!(
        "\n  serving on http://127.0.0.1:{port} after {} (Ctrl-C to stop{})\n",
        progress::seconds(launch.elapsed()),
        if watch { "; watching for changes" } else { "" }
    ));

    let mut has_failed = false;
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
        let is_in = |file: &Path, paths: &[&str]| {
            paths.iter().any(|path| file.starts_with(project.path(path)))
        };
        // After a failed build, an earlier edit may still be missing.
        let needs_compile = has_failed || differ(&seen, &now, |file| !is_in(file, CONTENT));
        let needs_restart = has_failed || differ(&seen, &now, |file| is_in(file, SERVER));
        let edit = if needs_compile { Edit::Anything } else { Edit::Content };
        seen = now;
        let prepared = build::prepare(&project.after(Some(edit)), profile);
        has_failed = prepared.is_err();
        match prepared {
            Err(error) => {
                progress::line(&format!("  ✗ {error:#}; still serving the previous build"));
            }
            Ok(prepared) if prepared.is_new() || needs_restart => {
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

/// Whether a file that `is_relevant` accepts was added, removed or modified.
fn differ(before: &Snapshot, after: &Snapshot, is_relevant: impl Fn(&Path) -> bool) -> bool {
    let is_relevant = |(file, ..): &&(PathBuf, _, _)| is_relevant(file);
    before.iter().filter(is_relevant).ne(after.iter().filter(is_relevant))
}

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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_relevant_files_make_snapshots_differ() {
        let snapshot = |files: &[(&str, u64)]| -> Snapshot {
            files.iter().map(|(file, length)| (file.into(), None, *length)).collect()
        };
        let before = snapshot(&[("cli/a", 1), ("docs/b", 1)]);
        let differs = |after| differ(&before, &snapshot(after), |file| file.starts_with("cli"));
        assert!(!differs(&[("cli/a", 1), ("docs/b", 2)]));
        assert!(differs(&[("cli/a", 2), ("docs/b", 1)]));
        assert!(differs(&[("docs/b", 1)]));
        assert!(differs(&[("cli/a", 1), ("cli/c", 1), ("docs/b", 1)]));
    }
}
