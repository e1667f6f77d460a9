//! Adds a model to a script, and parses the commands that run its jobs.

use std::sync::Arc;

use function::{Error, Span};
use protocol::ids::{Label, NodeId};
use protocol::invariant::RULES_MAX;
use strum::VariantArray as _;

use super::Parsed;
use crate::job::{Code, Invocation};
use crate::language::blocks::END;
use crate::language::tokens::Tokens;
use crate::{JobCommand, JobFault, Script, ScriptError, ScriptModel, VariantFilter, compiler};

/// Adds the model that starts after `n_lines` of the script.
pub(super) fn add(
    script: &mut Script,
    only: VariantFilter,
    (source, is_closed): (&str, bool),
    n_lines: usize,
) -> Parsed<()> {
    let at_heading = |problem: &str| ScriptError {
        line: n_lines.max(1),
        text: "model".to_owned(),
        problem: problem.to_owned(),
    };
    if !is_closed {
        return Err(at_heading(&format!("add the line `{END}` after its code")));
    } else if !script.steps.is_empty() {
        return Err(at_heading("declare it above the first step"));
    } else if script.variant_ids().any(|it| only.includes(it) && script.has_jobs(it)) {
        return Err(at_heading("a variant has one model: move these clients into the other one"));
    }
    let at = |errors: &[Error]| report(errors, source, n_lines);
    let model = compiler::compile(source).ok_or_else(|| at_heading(compiler::MISSING))?;
    let code =
        Code::written(source, model.map_err(|it| at(&it))?, n_lines).map_err(|it| at(&[it]))?;
    if code.model.clients.is_empty() {
        return Err(at_heading("the model has no clients: add `clients({ A: yourFunction })`"));
    } else if script.rules.len() + code.rules.len() > RULES_MAX {
        return Err(at_heading(&format!("use at most {RULES_MAX} rules and assertions")));
    }
    let clients = code.interpreters().map(|it| NodeId::Client(it.client.clone()));
    let spans = code.model.clients.iter().map(|it| it.span);
    let spans = spans.chain(code.model.objects.iter().map(|it| it.span));
    let mut own = Vec::new();
    for (node, span) in clients.chain(code.nodes.iter().cloned()).zip(spans) {
        let twin = script.declarations.nodes().find(|other| other.name() == node.name());
        match (&twin, &node) {
            (Some(twin), _) if *twin != node || own.contains(twin) => {
                let message = format!("`{}` is already declared: choose another name", node.name());
                return Err(at(&[Error { span, message }]));
            }
            (Some(_), _) => {}
            (None, NodeId::Client(client)) => script.declarations.clients.push(client.clone()),
            (None, _) => script.declarations.objects.push(node.clone()),
        }
        own.push(node);
    }
    script.models.push(ScriptModel { only, code: Arc::new(code) });
    Ok(())
}

/// The first error is the script's, and each other one follows on a line of its own.
fn report(errors: &[Error], source: &str, n_lines: usize) -> ScriptError {
    let line_of = |span: Span| span.position(source).0;
    let first = errors.first().map_or(1, |error| line_of(error.span));
    let text = source.lines().nth(first - 1).unwrap_or_default().trim().to_owned();
    let problem = |(index, Error { span, message }): (usize, &Error)| match index {
        0 => message.clone(),
        _ => format!("Line {}: {message}", n_lines + line_of(*span)),
    };
    let problem = Vec::from_iter(errors.iter().enumerate().map(problem)).join(".\n");
    ScriptError { line: n_lines + first, text, problem }
}

/// Fails unless `client` has a job wherever the next line of the script runs.
pub(super) fn check_client(
    script: &Script,
    only: &VariantFilter,
    client: &Label,
) -> Result<(), String> {
    let has_step = |it: &&str| script.steps.last().is_none_or(|step| step.only.includes(it));
    let lacks_job = |it: &&str| {
        script.interpreter(it, client.as_str()).is_none() && script.job_of(it, client).is_none()
    };
    let mut variants = script.variant_ids().filter(|it| only.includes(it)).filter(has_step);
    let Some(variant) = variants.find(lacks_job) else { return Ok(()) };
    let place = if script.variants.len() > 1 { format!(" in {variant}") } else { String::new() };
    Err(format!("{client} has no job{place}: give it a function in a model above the first step"))
}

/// Parses `faults pause crash`.
pub(super) fn parse_faults(script: &mut Script, tokens: &mut Tokens<'_>) -> Parsed<()> {
    tokens.next("faults")?;
    let known = Vec::from_iter(JobFault::VARIANTS.iter().map(JobFault::to_string)).join(" ");
    let mut faults = Vec::new();
    while faults.is_empty() || !tokens.is_empty() {
        let word = tokens.next(&format!("the faults to search for: faults {known}"))?;
        let fault = word.trim_end_matches(',').parse();
        faults.push(
            fault.map_err(|_| tokens.error(format!("{word:?} is not a fault: use {known}")))?,
        );
    }
    script.faults = faults;
    Ok(())
}

/// Parses what follows a client's name, if it is `begin`, `next` or `continue`.
pub(super) fn parse_job_command(tokens: &mut Tokens<'_>) -> Parsed<Option<JobCommand>> {
    if tokens.take("begin") {
        let invocation = Invocation::parse(&tokens.take_rest()).map_err(|it| tokens.error(it))?;
        return Ok(Some(JobCommand::Begin(invocation)));
    }
    if tokens.take_all(&["continue", "to"]) {
        let word = tokens.next("the number of a line in the model: A continue to 3")?;
        let index = word.parse::<usize>().ok().and_then(|number| number.checked_sub(1));
        let problem = || tokens.error(format!("{word:?} is not a line: count from 1"));
        return Ok(Some(JobCommand::Continue(Some(index.ok_or_else(problem)?))));
    }
    let next = tokens.take("next").then_some(JobCommand::Next);
    Ok(next.or_else(|| tokens.take("continue").then_some(JobCommand::Continue(None))))
}
