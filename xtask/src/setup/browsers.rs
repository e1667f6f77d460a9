//! Installs the browsers for the `browser` stage, in the background while earlier stages run.
//!
//! Firefox and WebKit are optional. `frontend/e2e/engines.spec.mjs` skips a missing engine.

use std::env;
use std::path::PathBuf;
use std::sync::Mutex;
use std::thread::{self, JoinHandle};

use anyhow::Result;

use crate::progress;
use crate::project::Project;
use crate::setup::{apt, chromium};

/// Each Debian package, with the programs that make it unnecessary.
const OPTIONAL: &[(&str, &[&str])] = &[
    // The tests use about a quarter less CPU time with it than with the full browser.
    ("chromium-headless-shell", &["chromium-headless-shell"]),
    ("firefox-esr", &["firefox-esr", "firefox"]),
    ("webkit2gtk-driver", &["WebKitWebDriver"]),
    // WebKitGTK has no headless mode.
    ("xvfb", &["Xvfb"]),
];

static INSTALLING: Mutex<Option<JoinHandle<()>>> = Mutex::new(None);

pub(crate) fn install_in_background(project: &Project) {
    let project = project.clone();
    if let (true, Ok(mut installing)) = (apt::is_available(), INSTALLING.lock()) {
        *installing = Some(thread::spawn(move || install(&project)));
    }
}

/// Waits for the installation, and returns the path of Chromium.
pub(crate) fn ensure(project: &Project) -> Result<PathBuf> {
    if let Some(installing) = INSTALLING.lock().ok().and_then(|mut thread| thread.take()) {
        _ = installing.join();
    }
    chromium::ensure(project)
}

fn install(project: &Project) {
    // `ensure` tries again and reports the error.
    _ = chromium::ensure(project);
    for (package, programs) in OPTIONAL {
        if !programs.iter().any(|program| is_in_path(program))
            && let Err(error) = apt::install(project, package, "PATH")
        {
            progress::line(&format!("  · continuing without {package}: {error:#}"));
        }
    }
}

fn is_in_path(program: &str) -> bool {
    let path = env::var_os("PATH").unwrap_or_default();
    env::split_paths(&path).any(|folder| folder.join(program).is_file())
}
