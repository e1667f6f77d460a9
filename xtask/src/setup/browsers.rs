//! Installs the browsers for the `browser` stage, in the background while earlier stages run.
//!
//! Firefox and WebKit are optional. `frontend/e2e/engines.spec.mjs` skips a missing engine.

use std::path::PathBuf;
use std::sync::Mutex;
use std::thread::{self, JoinHandle};

use anyhow::Result;

use crate::progress;
use crate::project::Project;
use crate::setup::{apt, chromium, find_in_path};

/// A Debian package, and the programs that make it unnecessary.
pub(crate) type Package = (&'static str, &'static [&'static str]);

/// The tests use about a quarter less CPU time with it than with the full browser.
const HEADLESS_SHELL: Package = ("chromium-headless-shell", &["chromium-headless-shell"]);

pub(crate) const FIREFOX: Package = ("firefox-esr", &["firefox-esr", "firefox"]);

pub(crate) const FIREFOX_AND_WEBKIT: &[Package] = &[
    FIREFOX,
    ("webkit2gtk-driver", &["WebKitWebDriver"]),
    // WebKitGTK has no headless mode.
    ("xvfb", &["Xvfb"]),
];

static INSTALLING: Mutex<Option<JoinHandle<()>>> = Mutex::new(None);

/// Fails if the user has to install Chromium, so that a run says so before its first test.
pub(crate) fn check(project: &Project) -> Result<()> {
    if apt::is_available() { Ok(()) } else { chromium::ensure(project).map(drop) }
}

/// Installs Chromium, and these other engines.
pub(crate) fn install_in_background(project: &Project, engines: &'static [Package]) {
    let project = project.clone();
    if let (true, Ok(mut installing)) = (apt::is_available(), INSTALLING.lock()) {
        *installing = Some(thread::spawn(move || install(&project, engines)));
    }
}

/// Waits for the installation, and returns the path of Chromium.
pub(crate) fn ensure(project: &Project) -> Result<PathBuf> {
    if let Some(installing) = INSTALLING.lock().ok().and_then(|mut thread| thread.take()) {
        _ = installing.join();
    }
    chromium::ensure(project)
}

fn install(project: &Project, engines: &[Package]) {
    // `ensure` tries again and reports the error.
    _ = chromium::ensure(project);
    for (package, programs) in [HEADLESS_SHELL].iter().chain(engines) {
        if !programs.iter().any(|program| find_in_path(program).is_some())
            && let Err(error) = apt::install(project, package, "PATH")
        {
            progress::line(&format!("  · continuing without {package}: {error:#}"));
        }
    }
}
