//! The model checker beside stateright, natively, on the same model and one thread each.

use std::process::Stdio;

use anyhow::{Context as _, Result, ensure};
use serde::Deserialize;

use crate::progress;
use crate::project::Project;

/// The arguments of the example `explore`. Ours comes first.
const CHECKERS: [&str; 3] = ["ours", "stateright", "stateright-tables"];

/// The JSON output of one run.
#[derive(Clone, Copy, Debug, Deserialize)]
struct SearchStats {
    n_states: u64,
    seconds: f64,
    peak_mb: Option<f64>,
}

/// Prints each checker's median run.
pub(super) fn run(project: &Project, n_rounds: usize) -> Result<()> {
    let mut runs = CHECKERS.map(|_| Vec::new());
    for round in 1..=n_rounds {
        progress::line(&format!("search: round {round} of {n_rounds}"));
        for (checker, own) in CHECKERS.iter().zip(&mut runs) {
            own.push(explore(project, checker)?);
        }
    }
    let medians = runs.map(|mut own| {
        own.sort_by(|a, b| a.seconds.total_cmp(&b.seconds));
        own[own.len() / 2]
    });
    println!("\n{:<20} {:>8} {:>8} {:>8} {:>7}", "", "states", "seconds", "peak MB", "ratio");
    let ours = medians[0];
    for (checker, SearchStats { n_states, seconds, peak_mb }) in CHECKERS.iter().zip(medians) {
        ensure!(n_states == ours.n_states, "{checker} has counted {n_states} states");
        let (peak_mb, ratio) = (peak_mb.unwrap_or(f64::NAN), seconds / ours.seconds);
        println!("{checker:<20} {n_states:>8} {seconds:>8.2} {peak_mb:>8.0} {ratio:>7.2}");
    }
    println!("\nratio: time relative to ours.");
    Ok(())
}

/// Each run has its own process, so that its peak memory is its own.
fn explore(project: &Project, checker: &str) -> Result<SearchStats> {
    let mut command = project.cargo();
    command.args(["run", "--quiet", "--profile=bench", "--package=model-checker"]);
    command.args(["--example=explore", "--", checker]);
    let output = command.stderr(Stdio::inherit()).output().context("the search did not start")?;
    ensure!(output.status.success(), "the search ended with {}", output.status);
    let text = String::from_utf8_lossy(&output.stdout);
    serde_json::from_str(text.trim()).with_context(|| format!("the search printed {text}"))
}
