//! Words what the search of a script's jobs has found. A result keeps its bounds.

use script::search::{ATTEMPTS_MAX, FAULTS_MAX, Progress, Status};
use script::{JobFault, Script};
use strum::VariantArray as _;

use crate::engine::stage::Report;
use crate::playback::Tone;
use crate::wording::{count, list, literal};

/// What the search never tries.
const UNTRIED: [&str; 3] = ["delayed or duplicated requests", "clock jumps", "failures of a store"];

pub fn of_search(script: &Script, variant: &str, progress: &Progress) -> Report {
    let Progress { status, n_states, n_faults, subject, .. } = progress;
    let (n_states, n_faults) = (count(*n_states, "state"), usize::from(*n_faults));
    let faults = if n_faults == 0 { "no fault".to_owned() } else { count(n_faults, "fault") };
    match status {
        Status::Searching => Report::new(
            Tone::Plain,
            "Searching…",
            format!("{n_states} so far, in runs with {faults}."),
        ),
        Status::Broken => Report::new(
            Tone::Harm,
            format!("A run with {faults} breaks “{subject}”."),
            "The script's steps are now the shortest such run. Change the job, and search again.",
        ),
        Status::Stuck => Report::new(
            Tone::Warning,
            format!("No rule breaks, but {subject} can get stuck."),
            format!(
                "The script's steps are now a run with {faults}, after which {} keeps waiting or \
                 starting over, even if nothing else fails. {}",
                literal(subject),
                bounds(script, variant)
            ),
        ),
        Status::Holds => {
            let rules = if script.rules.len() == 1 { "The rule holds" } else { "The rules hold" };
            let text = format!("{} That took {n_states}.", bounds(script, variant));
            Report::new(Tone::Protection, format!("{rules}, within these bounds."), text)
        }
        Status::Incomplete => {
            let covered = match n_faults {
                0 => String::new(),
                1 => " No run without a fault breaks a rule.".to_owned(),
                _ => format!(" No run with fewer than {faults} breaks a rule."),
            };
            let text = format!(
                "It reached its memory limit after {n_states}.{covered} Use fewer clients, or name \
                 fewer kinds of fault in a `faults` line."
            );
            Report::new(Tone::Warning, "The search stopped without a verdict.", text)
        }
    }
}

fn bounds(script: &Script, variant: &str) -> String {
    let clients =
        script.declarations.clients.iter().filter(|it| script.job_of(variant, it).is_some());
    let name = |fault: &&JobFault| match fault {
        JobFault::Pause => "pauses",
        JobFault::LostMessage => "lost messages",
        JobFault::Crash => "crashes",
        JobFault::KeyExpiry => "expired keys",
        JobFault::LostLock => "lost locks",
    };
    let (tried, others): (Vec<_>, Vec<_>) =
        JobFault::VARIANTS.iter().partition(|it| script.searched_faults().contains(it));
    let timeouts = (!script.timeouts_ms(variant).is_empty()).then_some("timeouts");
    let tried = Vec::from_iter(tried.iter().map(name).chain(timeouts).map(str::to_owned));
    let untried = Vec::from_iter(others.iter().map(name).chain(UNTRIED).map(str::to_owned));
    format!(
        "The search tried every order of {}, with up to {ATTEMPTS_MAX} attempts each and \
         {FAULTS_MAX} faults in a run: {}. It left out {}.",
        count(clients.count(), "client"),
        list(&tried),
        list(&untried)
    )
}
