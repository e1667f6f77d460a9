//! Words what the search of a model has found. A result keeps its bounds.

use protocol::ids::ObjectKind;
use protocol::trace::{Code, JobTurn, TraceKind};
use script::search::{
    ATTEMPTS_MAX, BYTES_MAX, Caveat, Cue, FAULTS_MAX, Growth, Mishap, Move, Progress, Status,
    TURNS_MAX,
};
use script::{JobFault, PlanChange, Script};
use strum::VariantArray as _;

use super::findings::{Answer, Subject};
use super::{gutter, printout};
use crate::engine::stage::Report;
use crate::playback::{Playback, Tone};
use crate::wording::{capitalize, count, list, literal, plain};

/// What the search never tries.
const UNTRIED: [&str; 2] = ["clock jumps", "a store that loses data"];

pub fn of_answer(subject: &Subject, answer: &Answer) -> Report {
    match answer {
        Answer::Progress(progress) => {
            let mut report = of_search(&subject.script(), &subject.variant, progress);
            if progress.status == Status::Stuck
                && let Some(error) = last_error(subject, &progress.steps)
            {
                report.text = format!("{} {error}", report.text);
            }
            report
        }
        Answer::Failed(problem) => {
            let text = format!("{}.", capitalize(problem.trim_end_matches('.')));
            Report::new(Tone::Warning, "The search can't run.", text)
        }
        Answer::Canceled => {
            Report::new(Tone::Plain, "The search was canceled, so it has no verdict.", "")
        }
    }
}

/// The request that threw in the last attempt that a client has given up. The diagram may not show that,
/// because to a provider, a second confirmation is a harmless duplicate.
fn last_error(subject: &Subject, steps: &str) -> Option<String> {
    let text = subject.with_run(steps);
    let log = printout::preview(&text, &subject.variant)?.log;
    let is_retry = |index: &usize| {
        matches!(log.at(*index).kind, TraceKind::JobMoved { turn: JobTurn::Retries, .. })
    };
    let end = (0..log.len()).rfind(is_retry)?;
    let client = &log.at(end).node;
    let own = |end: usize| (0..=end).rev().filter(|index| log.at(*index).node == *client);
    let mut attempt = own(end).take_while(|index| *index == end || !is_retry(index));
    let (moved, code) = attempt.find_map(|index| match &log.at(index).kind {
        TraceKind::JobMoved { state, .. } => Some((index, state.thrown.as_ref()?)),
        _ => None,
    })?;
    let sent = own(moved).find(|it| matches!(log.at(*it).kind, TraceKind::RequestSent { .. }))?;
    let line = gutter::line_in_file(&text, &subject.variant, &log, sent)?;
    let client = literal(client.name());
    let reason = match Code::from(code.as_str()) {
        Code::Conflict => ", because its key is already stored with another value or operation",
        Code::Duplicate => ", because that draft has already been confirmed",
        Code::Unmatched => ", because the row doesn't match its `where`",
        _ => "",
    };
    Some(format!("Line {line} has thrown `{code}`{reason}. {client} has started over."))
}

/// The verdict above a diagram of the search's own run.
pub fn beside_its_run(subject: &Subject, answer: &Answer) -> Report {
    compared_with("the last version", subject, answer)
}

/// `earlier` names the version whose failure the search's run repeats.
pub(super) fn compared_with(earlier: &str, subject: &Subject, answer: &Answer) -> Report {
    let survivor = answer.progress().filter(|it| !it.status.is_failure() && !it.steps.is_empty());
    let note = survivor.map(|run| {
        let mut faults = Vec::from_iter(run.cues.iter().filter_map(fault_name).map(str::to_owned));
        faults.dedup();
        match (&run.cues[..], &faults[..]) {
            ([], _) => "Below is a run without faults.".to_owned(),
            (_, []) => {
                format!("Below, this version survives the order of events that broke {earlier}.")
            }
            _ => format!("Below, this version survives what broke {earlier}: {}.", list(&faults)),
        }
    });
    Report { note: note.unwrap_or_default(), ..of_answer(subject, answer) }
}

fn fault_name(cue: &Cue) -> Option<&'static str> {
    let Cue::Other(fault) = cue else { return None };
    Some(match fault {
        Move::Run(_, Some(Mishap::LostResponse)) => "a lost response",
        Move::Run(_, Some(Mishap::Timeout)) => "a request that times out",
        Move::Run(_, Some(Mishap::Duplicate)) => "a duplicated request",
        Move::Pause(_) => "a pause",
        Move::LoseRenewal { .. } => "a lost renewal",
        Move::SlowPayment(..) => "a slow payment",
        Move::Plan(_, PlanChange::Reorder(_)) => "another order of rows",
        Move::Plan(_, PlanChange::Stall(_)) => "a stalled statement",
        Move::Crash(_) | Move::CrashAtEnd(_) => "a crash",
        Move::LoseLock(_) => "a lost lock",
        Move::Down(_) => "an outage",
        Move::Evict(..) => "an eviction",
        Move::Run(_, None) | Move::Deliver(_) | Move::Drop(_) | Move::Restart(_) => return None,
        Move::Wait | Move::ExpireKey | Move::Delay(_) | Move::Skip(_) => return None,
    })
}

/// The verdict above a diagram of any other run. A rule that this run breaks is not said to hold.
pub fn beside_other_run(subject: &Subject, answer: &Answer, log: &Playback) -> Report {
    let report = of_answer(subject, answer);
    let broken = log.verdict_on(0..log.len()).findings().find_map(|it| it.broken_rule());
    match (broken, answer.status()) {
        (Some((rule, _)), Some(Status::Holds | Status::Inconclusive)) => Report {
            details: format!("{} {}", plain(&report.text), report.details),
            ..Report::new(
                Tone::Harm,
                format!("This run breaks “{}”.", rule.title),
                "The search found no such run, so these steps do something that is outside its bounds.",
            )
        },
        (None, Some(Status::Broken | Status::Stuck)) => {
            Report { note: "That is the search's run. Below is your own.".to_owned(), ..report }
        }
        _ => report,
    }
}

/// The kinds of fault that can strike a variant's jobs, each with a checkbox's label.
pub fn possible_faults(script: &Script, variant: &str) -> Vec<(JobFault, &'static str)> {
    let makes = |calls: &[&str]| {
        script.code(variant).is_some_and(|code| calls.iter().any(|it| code.makes_request(it)))
    };
    let named = |fault: &JobFault| {
        let name = match fault {
            JobFault::Pause => "pauses",
            JobFault::LostMessage => "lost or late messages",
            JobFault::Crash => "crashes",
            JobFault::KeyExpiry if has_kind(script, &[ObjectKind::Provider]) => "expired keys",
            JobFault::SlowPayment if makes(&["confirm"]) => "slow payments",
            JobFault::LostLock if has_kind(script, &[ObjectKind::Lease, ObjectKind::Server]) => {
                "lost locks"
            }
            JobFault::Duplicate => "duplicated requests",
            JobFault::Outage => "outages",
            JobFault::Eviction if has_kind(script, &[ObjectKind::Cache]) => "evictions",
            JobFault::KeyExpiry
            | JobFault::SlowPayment
            | JobFault::LostLock
            | JobFault::Eviction => return None,
        };
        Some((*fault, name))
    };
    JobFault::VARIANTS.iter().filter_map(named).collect()
}

/// The labels of those faults that the search tries, and of the others.
pub(super) fn tried_faults(script: &Script, variant: &str) -> [Vec<String>; 2] {
    [true, false].map(|is_tried| {
        let all = possible_faults(script, variant).into_iter();
        let own = all.filter(|it| script.searched_faults(variant).contains(&it.0) == is_tried);
        own.map(|(_, label)| label.to_owned()).collect()
    })
}

fn has_kind(script: &Script, kinds: &[ObjectKind]) -> bool {
    kinds.iter().any(|kind| script.declarations.of_kind(*kind).next().is_some())
}

pub(super) fn of_search(script: &Script, variant: &str, progress: &Progress) -> Report {
    let Progress { status, n_states, n_faults, subject, .. } = progress;
    let (n_states, n_faults) = (count(*n_states, "state"), usize::from(*n_faults));
    let faults = if n_faults == 0 { "no fault".to_owned() } else { count(n_faults, "fault") };
    match status {
        Status::Searching => Report::new(
            Tone::Plain,
            "Searching…",
            format!("{n_states} so far, in runs with {faults}."),
        ),
        Status::Broken => {
            Report::new(Tone::Harm, format!("A run with {faults} breaks “{subject}”."), "")
        }
        Status::Stuck => Report::new(
            Tone::Warning,
            format!("{subject} can get stuck."),
            format!(
                "After a run with {faults}, {} keeps waiting or starting over with work left to do, \
                 even if nothing else fails.",
                literal(subject)
            ),
        ),
        Status::Holds | Status::Inconclusive => {
            let caveats = progress.caveats.iter().filter_map(|it| caveat(script, variant, it));
            let caveats = Vec::from_iter(caveats).join(" ");
            let (bounds, assumptions) = bounds(script, variant, progress);
            let details = format!("{assumptions} That took {n_states}.");
            if *status == Status::Inconclusive {
                let report = Report::new(Tone::Warning, "The search is inconclusive.", caveats);
                return Report { details: format!("{bounds} {details}"), ..report };
            }
            let rules = match script.stated_rules(variant).count() {
                1 => "The rule holds",
                _ => "The rules hold",
            };
            let exercised =
                if caveats.is_empty() { "Every request and rule was exercised." } else { &caveats };
            let headline = format!("{rules}, within these bounds.");
            Report {
                details,
                ..Report::new(Tone::Protection, headline, format!("{bounds} {exercised}"))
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

/// What the search has tried, and then what it has assumed.
fn bounds(script: &Script, variant: &str, progress: &Progress) -> (String, String) {
    let code = script.code(variant);
    let [mut tried, mut untried] = tried_faults(script, variant);
    let reads_clock = code.is_some_and(|it| it.model.has_deadlines());
    tried.extend(reads_clock.then(|| "passing deadlines".to_owned()));
    let (has_database, has_other_faults) =
        (code.is_some_and(|it| it.database().is_some()), !tried.is_empty());
    tried.extend(has_database.then(|| "statements that stall or reorder their rows".to_owned()));
    untried.extend(UNTRIED.map(str::to_owned));
    let (faults, kinds) = match tried.is_empty() {
        true => ("without faults".to_owned(), String::new()),
        false if !has_other_faults => (
            format!("with no fault but up to {FAULTS_MAX} stalled or reordered statements"),
            String::new(),
        ),
        false => (
            format!("with up to {FAULTS_MAX} faults in a run"),
            format!("It tried {}. ", list(&tried)),
        ),
    };
    let iterations = match progress.n_iterations {
        0 => String::new(),
        n => format!(", beyond the {n} that the loops need"),
    };
    let clients = code.map_or(&[][..], |code| &code.model.clients);
    let once = Vec::from_iter(clients.iter().filter(|it| !it.retries).map(|it| it.name.clone()));
    let retries = match once.len() {
        0 => "After an error or a crash, a client runs its function again".to_owned(),
        n if n == clients.len() => "After an error or a crash, a client gives up".to_owned(),
        _ => format!(
            "After an error or a crash, a client runs its function again, except for {}",
            list(&once)
        ),
    };
    let atomic = match has_database {
        true => "SQL runs at READ COMMITTED, and any other request is atomic",
        false => "Each request is atomic",
    };
    (
        format!("The search tried every order of {}, {faults}.", count(clients.len(), "client")),
        format!(
            "{kinds}It left out {}. {atomic}. {retries}. Once a client had started over or \
             looped {ATTEMPTS_MAX} times{iterations}, the rest of that run had no faults and only one order.",
            list(&untried)
        ),
    )
}
