//! Model checker throughput in states per second, natively and in the browser, on the same model.

use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, bail};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::progress;
use crate::project::{Profile, Project};
use crate::runtime::TestServer;
use crate::setup::chromium;

/// The JSON output of one run.
#[derive(Clone, Copy, Debug, Deserialize)]
struct SearchStats {
    n_states: u64,
    seconds: f64,
}

/// Runs both benchmarks, prints the results, and returns them as JSON.
pub(super) fn report(project: &Project) -> Result<Value> {
    progress::line("search: native, then in the browser");
    let mut command = project.cargo();
    command.args([
        "run",
        "--quiet",
        "--release",
        "--package",
        "model-checker",
        "--example",
        "explore",
    ]);
    let native = run(&mut command)?;
    let server = TestServer::start(project, Profile::Release)?;
    let mut command = project.command("node");
    command
        .arg(project.path("xtask/bench/search.mjs"))
        .env("CHROMIUM", chromium::ensure(project)?)
        .env("FENCEPOST_URL", server.url());
    let browser = run(&mut command)?;
    if native.n_states != browser.n_states {
        bail!("{} states native, {} in the browser", native.n_states, browser.n_states);
    }
    let per_second = |stats: SearchStats| stats.n_states as f64 / stats.seconds.max(0.001);
    println!(
        "\nsearch: {} states, {:.0} a second native, {:.0} in the browser",
        native.n_states,
        per_second(native),
        per_second(browser)
    );
    Ok(json!({
        "n_states": native.n_states,
        "native_per_second": per_second(native),
        "browser_per_second": per_second(browser),
    }))
}

fn run(command: &mut Command) -> Result<SearchStats> {
    let output = command.stderr(Stdio::inherit()).output().context("the search did not start")?;
    let text = String::from_utf8_lossy(&output.stdout);
    if !output.status.success() {
        bail!("the search ended with {}", output.status);
    }
    serde_json::from_str(text.trim()).with_context(|| format!("the search said {text}"))
}
