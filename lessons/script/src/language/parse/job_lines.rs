//! Reads the `job` lines of saved scripts, links and plans, and turns them into a model.
//!
//! [`syntax`] has what they say, [`values`] parses their sums, and [`function`] prints the TypeScript.
//!
//! Invariant: the function makes the requests that the lines made, and a step such as `A continue to 4`
//! still counts those lines.

mod function;
mod names;
mod syntax;
#[cfg(test)]
mod tests;
pub(super) mod values;

use std::sync::Arc;

use protocol::ids::{Label, ObjectKind};
use strum::VariantArray as _;

use super::client_commands::parse_client_command;
use super::name_errors::closest_match;
use super::names::client;
use super::value_names::is_word;
use super::{Parsed, duration, is_request, label};
use crate::job::Code;
use crate::language::tokens::Tokens;
use crate::{
    ClientCommand, Declarations, ProviderOperation, Script, ScriptError, ScriptModel,
    VariantFilter, compiler,
};
use function::Printed;
use syntax::JOB_LINES_MAX;
pub use syntax::{Job, JobAction, JobCondition, JobLine, JobRequest, OnFailure};
use values::{BUILT_IN, parse_condition};

const JOBS_MAX: usize = 3;
const REQUESTS: [&str; 14] = [
    "lock", "unlock", "acquire", "renew", "release", "claim", "read", "write", "apply", "charge",
    "call", "create", "confirm", "count",
];
const KEYWORDS: [&str; 5] = ["stop", "retry", "sleep", "finally", "on"];

/// Whether a line can belong to the last job, and is no command.
pub(super) fn is_job_line(script: &Script, tokens: &Tokens<'_>) -> bool {
    let is_job_word = |word: &str| REQUESTS.contains(&word) || KEYWORDS.contains(&word);
    let follows_job = |job: &Job| script.setup.last().is_none_or(|line| line.number < job.number);
    let Some(job) = script.jobs.last().filter(|_| script.steps.is_empty()) else { return false };
    let word = tokens.peek().unwrap_or_default();
    let is_command = super::is_keyword(&word.to_ascii_lowercase())
        || super::lookup::find_ignoring_case(&script.declarations, word).is_some();
    (is_job_word(word) || tokens.peek_second() == Some("=") || follows_job(job) && !is_command)
        && !is_request(&script.declarations, tokens)
}

/// Parses `job bill`, or `job refund for A B`.
pub(super) fn parse_heading(
    script: &mut Script,
    only: VariantFilter,
    tokens: &mut Tokens<'_>,
) -> Parsed<()> {
    tokens.next("job")?;
    let name = tokens.next("the job's name: job bill")?;
    let (name, mut clients) = (label(tokens, name)?, Vec::new());
    if tokens.take("for") {
        clients.push(client(&script.declarations, tokens)?);
        while !tokens.is_empty() {
            clients.push(client(&script.declarations, tokens)?);
        }
    }
    tokens.finish()?;
    let others = Vec::from_iter(variants_of(script, &only).flat_map(|it| script.jobs_of(it)));
    let has_other_job = |it: &&Label| others.iter().any(|job| job.clients.contains(it));
    let problem = if script.declarations.clients.is_empty() {
        "declare the clients that run it first: clients A B".to_owned()
    } else if variants_of(script, &only).any(|it| script.code(it).is_some()) {
        "the script has a model: write this job as a function in it".to_owned()
    } else if others.iter().any(|job| job.name == name) {
        format!("job {name} already exists: choose another name")
    } else if variants_of(script, &only).any(|it| script.jobs_of(it).count() == JOBS_MAX) {
        format!("a script can have at most {JOBS_MAX} jobs: remove one")
    } else if let Some(client) = clients.iter().find(has_other_job) {
        format!("{client} already has a job: a client runs only one")
    } else if clients.is_empty() && others.iter().any(|job| job.clients.is_empty()) {
        format!("say which clients run it: job {name} for {}", script.declarations.clients[0])
    } else {
        let number = tokens.number;
        script.jobs.push(Job { number, only, name, clients, gives_up: false, lines: Vec::new() });
        return Ok(());
    };
    Err(tokens.error(problem))
}

/// Adds a line to the last job.
pub(super) fn parse_job_line(script: &mut Script, tokens: &mut Tokens<'_>) -> Parsed<()> {
    let Script { declarations, jobs, setup, .. } = script;
    let Some(job) = jobs.last_mut() else { return Ok(()) };
    if let Some(line) = setup.iter().find(|line| line.number > job.number) {
        return Err(tokens.error(format!(
            "line {} is a command, which ends job {}. In a job, leave out the client's name, and \
             write sleep instead of wait",
            line.number, job.name
        )));
    }
    if tokens.take("on") {
        if !tokens.take_all(&["failure", "stop"]) {
            return Err(tokens.error("write: on failure stop. Otherwise, a job starts over"));
        }
        tokens.finish()?;
        job.gives_up = true;
        return Ok(());
    }
    let line = parse_line(declarations, job, tokens)?;
    let problem = if job.lines.len() == JOB_LINES_MAX {
        &format!("a job can have at most {JOB_LINES_MAX} lines: remove one")
    } else if job.lines.is_empty()
        && (line.request().is_none() || line.condition.is_some() || line.is_final)
    {
        "start the job with a request that has no condition, such as lock or read"
    } else if job.lines.last().is_some_and(|last| last.is_final) && !line.is_final {
        "move this line above the finally lines, which come last"
    } else {
        job.lines.push(line);
        return Ok(());
    };
    Err(tokens.error(problem))
}

/// The IDs that a filter selects.
fn variants_of<'a>(script: &'a Script, only: &VariantFilter) -> impl Iterator<Item = &'a str> {
    script.variant_ids().filter(|it| only.includes(it))
}

/// Gives each variant that has jobs the model that they stand for. A page without the compiler can
/// still read the script, though not run it.
pub(crate) fn convert(script: &mut Script) -> Parsed<()> {
    let mut models = Vec::new();
    for variant in script.variant_ids() {
        let Some(first) = script.jobs_of(variant).next() else { continue };
        let (line, text) = (first.number, format!("job {}", first.name));
        let failed = |problem: String| ScriptError { line, text: text.clone(), problem };
        let Printed { source, nodes, origins } = function::print(script, variant)?;
        let Some(model) = compiler::compile(&source) else { continue };
        let model = model.map_err(|errors| failed(errors[0].to_string()))?;
        let code =
            Code::converted(&source, model, nodes, origins).map_err(|it| failed(it.message))?;
        let only = VariantFilter(
            script.variants.first().map(|_| variant.to_owned()).into_iter().collect(),
        );
        models.push(ScriptModel { only, code: Arc::new(code) });
    }
    script.models.extend(models);
    Ok(())
}

/// The error for a job that has no lines, or no clients.
pub(super) fn check_jobs(script: &Script) -> Parsed<()> {
    for job in &script.jobs {
        let has_job = |client| {
            variants_of(script, &job.only).any(|it| script.job_of(it, client) == Some(job))
        };
        let problem = if job.lines.is_empty() {
            "add the job's requests on the lines below, as in: read invoices status"
        } else if !script.declarations.clients.iter().any(has_job) {
            "every client has another job: declare one more client"
        } else {
            continue;
        };
        let text = format!("job {}", job.name);
        return Err(ScriptError { line: job.number, text, problem: problem.to_owned() });
    }
    Ok(())
}

fn parse_line(declarations: &Declarations, job: &Job, tokens: &mut Tokens<'_>) -> Parsed<JobLine> {
    let text = tokens.rest();
    let variables = job.requests().filter_map(|request| request.variable.clone());
    tokens.variables = Some(variables.collect());
    let on_failure = tokens.clause("or", "if").map(|word| parse_on_failure(&word, tokens));
    let condition = tokens.clause("if", "or").map(|it| parse_condition(declarations, &it, tokens));
    let (on_failure, condition) = (on_failure.transpose()?, condition.transpose()?);
    let is_final = tokens.take("finally");
    let action = if tokens.take("sleep") {
        JobAction::Sleep(duration(tokens, "a duration: sleep 10s")?)
    } else if tokens.take("stop") {
        JobAction::Stop
    } else if tokens.take("retry") {
        JobAction::Retry
    } else {
        let request = parse_request(declarations, &job.name, tokens)?;
        JobAction::Request(Box::new(JobRequest { on_failure, ..request }))
    };
    tokens.finish()?;
    let problem = match action {
        JobAction::Request(_) => None,
        _ if is_final => Some("only a request can follow finally"),
        _ if on_failure.is_some() => Some("only a request can fail: remove the part after or"),
        JobAction::Stop | JobAction::Retry if condition.is_none() => Some(
            "add a condition, as in: stop if status=paid. After a failure, a job starts over by itself",
        ),
        _ => None,
    };
    let line = JobLine { number: tokens.number, text, is_final, condition, action };
    problem.map_or(Ok(line), |problem| Err(tokens.error(problem)))
}

fn parse_on_failure(word: &str, tokens: &Tokens<'_>) -> Parsed<OnFailure> {
    word.parse().map_err(|_| {
        let known = Vec::from_iter(OnFailure::VARIANTS.iter().map(|it| format!("or {it}")));
        tokens.error(format!(
            "after a failure, a job can do one of these: {}. For two conditions, use two lines",
            known.join(", ")
        ))
    })
}

fn parse_request(
    declarations: &Declarations,
    job: &Label,
    tokens: &mut Tokens<'_>,
) -> Parsed<JobRequest> {
    let mut named = None;
    if tokens.peek_second() == Some("=") {
        named = Some(parse_variable(declarations, tokens)?);
        tokens.next("=")?;
    }
    let word = tokens.peek().unwrap_or_default();
    let Some(verb) = REQUESTS.into_iter().find(|verb| *verb == word) else {
        let advice = match closest_match(word, &[&REQUESTS[..], &KEYWORDS].concat()) {
            Some(similar) => format!("did you mean {similar}?"),
            None => format!("use {}, sleep, stop if or retry if", REQUESTS.join(", ")),
        };
        return Err(tokens.error(format!("a job has no request {word:?}: {advice}")));
    };
    let has_watchdog = tokens.flag("watchdog");
    if has_watchdog && verb != "acquire" {
        return Err(tokens.error("a watchdog renews a lease: acquire orders ttl=30s watchdog"));
    }
    let command = parse_client_command(declarations, job, tokens)?;
    let default = match &command {
        ClientCommand::Read { key, .. } => Some(key.as_str()),
        ClientCommand::Provider { operation: ProviderOperation::Create, .. } => Some("draft"),
        ClientCommand::Provider { operation: ProviderOperation::Count, .. } => Some("count"),
        ClientCommand::Acquire { wait_ms: None, within_ms: None, .. } => Some("token"),
        ClientCommand::Acquire { .. } => {
            return Err(tokens.error("a job already waits for its lease: remove wait= and within="));
        }
        _ => None,
    };
    if named.is_some() && default.is_none() {
        let problem = format!("{verb} returns no value: only read, create, count and acquire do");
        return Err(tokens.error(problem));
    }
    let variable = named.or_else(|| Label::try_from(default?).ok());
    let is_to_resource = matches!(&command, ClientCommand::Apply { object, .. }
        if declarations.of_kind(ObjectKind::Resource).any(|it| it == object));
    Ok(JobRequest { verb, command, variable, on_failure: None, has_watchdog, is_to_resource })
}

fn parse_variable(declarations: &Declarations, tokens: &mut Tokens<'_>) -> Parsed<Label> {
    let name = tokens.next("a name")?;
    if !is_word(&name) || name.starts_with(|c: char| c.is_ascii_digit()) {
        return Err(
            tokens.error(format!("{name:?} is not a name: use letters, digits and underscores"))
        );
    }
    if BUILT_IN.contains(&name.as_str()) || declarations.named_value(&name).is_some() {
        return Err(tokens.error(format!("{name} already has a meaning: choose another name")));
    }
    label(tokens, name)
}
