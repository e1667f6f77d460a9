//! Words what the search of a script's jobs has found. A result keeps its bounds.

use script::search::{
    ATTEMPTS_MAX, BYTES_MAX, Caveat, FAULTS_MAX, Growth, Progress, Status, TURNS_MAX,
};
use script::{JobFault, Script};
use strum::VariantArray as _;

use crate::engine::stage::Report;
use crate::playback::Tone;
use crate::wording::{capitalize, count, list, literal};

/// What the search never tries.
const UNTRIED: [&str; 2] = ["clock jumps", "a store that loses or evicts data"];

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
            "The script's steps are now the shortest such run. Change the code, and search again.",
        ),
        Status::Stuck => Report::new(
            Tone::Warning,
            format!("{subject} can get stuck."),
            format!(
                "The script's steps are now a run with {faults}, after which {} keeps waiting or \
                 starting over with work left to do, even if nothing else fails.",
                literal(subject)
            ),
        ),
        Status::Holds | Status::Inconclusive => {
            let rules = if script.stated_rules(variant).count() == 1 {
                "The rule holds"
            } else {
                "The rules hold"
            };
            let (tone, headline) = match status {
                Status::Holds => (Tone::Protection, format!("{rules}, within these bounds.")),
                _ => (Tone::Warning, "The search is inconclusive.".to_owned()),
            };
            let caveats = progress.caveats.iter().filter_map(|it| caveat(script, variant, it));
            let bounds = format!("{} That took {n_states}.", bounds(script, variant, progress));
            match Vec::from_iter(caveats).join(" ") {
                caveats if caveats.is_empty() => Report::new(tone, headline, bounds),
                caveats => Report { note: bounds, ..Report::new(tone, headline, caveats) },
            }
        }
        Status::Incomplete => {
            let covered = match n_faults {
                0 => String::new(),
                1 => " No run without a fault breaks a rule.".to_owned(),
                _ => format!(" No run with fewer than {faults} breaks a rule."),
            };
            let cause = progress.growth.as_ref().map(growth).unwrap_or_default();
            let text = format!(
                "It reached its limit of {} MB after {n_states}.{covered}{cause} Use fewer clients, or \
                 name fewer kinds of fault with `faults([…])`.",
                BYTES_MAX / 1_000_000
            );
            Report::new(Tone::Warning, "The search stopped without a verdict.", text)
        }
    }
}

fn growth(Growth { name, n_states, n_held, revealed_at }: &Growth) -> String {
    let largest = match n_held > n_states {
        true => format!("It met {} of requests in flight.", count(*n_held, "set")),
        false => format!("`{}` alone had {}.", literal(name), count(*n_states, "state")),
    };
    let ids = revealed_at.as_ref().map(|place| {
        let subject = place.strip_suffix(": ").map_or("The model".to_owned(), capitalize);
        format!(
            " {subject} depends on an ID's value, so runs that differ only in their IDs all count."
        )
    });
    format!(" {largest}{}", ids.unwrap_or_default())
}

fn caveat(script: &Script, variant: &str, caveat: &Caveat) -> Option<String> {
    let line = |number: &usize| {
        let text = script.code(variant)?.text_of_line(*number)?;
        Some(format!("Line {number}, `{}`,", literal(text)))
    };
    Some(match caveat {
        Caveat::NeverEnds(client) => format!(
            "In one run, {} was still at work after {TURNS_MAX} more turns, so that run never \
             ended.",
            literal(client)
        ),
        Caveat::RuleNeverApplied(title) => {
            format!("No run tested “{}”, because the rule never applied.", literal(title))
        }
        Caveat::RuleNeverChanged(title) => {
            format!("No run tested “{}”, because its values never changed.", literal(title))
        }
        Caveat::LineBeyondBound(number) => {
            format!("{} ran only past the search's bounds, without faults.", line(number)?)
        }
        Caveat::LineNeverRan(number) => format!("{} never ran.", line(number)?),
        Caveat::ExitNeverTaken(number) => format!("{} never had its condition met.", line(number)?),
        Caveat::RequestNeverSucceeded(number) => format!("{} never took effect.", line(number)?),
        Caveat::EndsIdle(client) => {
            format!("Some runs ended while {} was polling with nothing to do.", literal(client))
        }
    })
}

fn bounds(script: &Script, variant: &str, progress: &Progress) -> String {
    let code = script.code(variant);
    let name = |fault: &&JobFault| match fault {
        JobFault::Pause => "pauses",
        JobFault::LostMessage => "lost or late messages",
        JobFault::Crash => "crashes",
        JobFault::KeyExpiry => "expired keys",
        JobFault::SlowPayment => "slow payments",
        JobFault::LostLock => "lost locks",
        JobFault::Duplicate => "duplicated requests",
        JobFault::Outage => "outages",
    };
    let confirms = code.is_some_and(|code| code.makes_request("confirm"));
    let possible = JobFault::VARIANTS.iter().filter(|it| confirms || **it != JobFault::SlowPayment);
    let (tried, others): (Vec<_>, Vec<_>) =
        possible.partition(|it| script.searched_faults(variant).contains(it));
    let deadlines = code.filter(|it| it.model.program.reads_clock()).map(|_| "passing deadlines");
    let tried = Vec::from_iter(tried.iter().map(name).chain(deadlines).map(str::to_owned));
    let untried = Vec::from_iter(others.iter().map(name).chain(UNTRIED).map(str::to_owned));
    let iterations = match progress.n_iterations {
        0 => String::new(),
        n => format!(", {n} more for their loops,"),
    };
    format!(
        "The search tried every order of {}, with up to {ATTEMPTS_MAX} attempts each{iterations} and \
         {FAULTS_MAX} faults in a run: {}. It finished any longer run without more faults, and left \
         out {}.",
        count(script.interpreters(variant).len(), "client"),
        list(&tried),
        list(&untried)
    )
}
