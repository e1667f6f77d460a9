//! The line-by-line script parser.
//!
//! Invariant: every name must be declared before use, so a typo is an error with a line number and
//! never creates a new object.

mod client_commands;
pub(super) mod job_lines;
mod lookup;
mod models;
mod name_errors;
mod names;
mod network;
mod object_commands;
pub(super) mod value_names;

use protocol::ids::{Label, Name, NodeId, ObjectKind};
use protocol::invariant::{Invariant, RULES_MAX};
use protocol::provider::Settlement;
use protocol::trace::DeliveryMode;

use super::blocks::{Block, MODEL_FILE_HEADING, blocks, is_model};
use super::normalize;
use super::tokens::{Place, Tokens};
use super::{
    ClientCommand, Colocation, Command, Declarations, Expectation, FieldExpected, JobCommand, Line,
    PlanChange, Predict, ReplyExpected, Script, ScriptError, Step, Value, Variant, VariantFilter,
    parse_duration,
};
use crate::compiler;
use client_commands::{parse_client_command, parse_watchdog};
use lookup::{find_client, find_ignoring_case, find_object, is_name};
use name_errors::{
    CLIENT, closest_match, describe, example_declaration, unresolved, with_later_declarations,
};
pub(super) use names::declared_object;
use names::{client, declared, declared_client, is_client, object};
use object_commands::{accepting_kinds, parse_nth, parse_object_command, parse_offset};
use value_names::{expected_in_reply, expected_of_key, parse_values, value_of_key};

type Parsed<T> = Result<T, ScriptError>;

const MISPLACED_DECLARATION: &str =
    "a declaration is not a command: put it at the top of the script";

/// Parses a script. Returns the first error, with its line number.
pub fn parse(text: &str) -> Parsed<Script> {
    let lines_above_file =
        text.starts_with(MODEL_FILE_HEADING).then_some(1).or_else(|| is_model(text).then_some(0));
    let mut script = Script { lines_above_file, ..Script::default() };
    for (number, block) in blocks(text) {
        let line = match block {
            Block::Line(line) => normalize::normalize_punctuation(line),
            Block::Model { heading, source, is_closed } => {
                let mut tokens = Tokens::new(number, heading.unwrap_or_default())?;
                let only = parse_variant_filter(&script, &mut tokens)?;
                models::add(
                    &mut script,
                    only,
                    (&source, is_closed),
                    heading.map_or(0, |_| number),
                )?;
                continue;
            }
        };
        let mut tokens = Tokens::new(number, &line)?;
        tokens.place = if script.steps.is_empty() { Place::Setup } else { Place::Step };
        tokens.script = text;
        // A rejected line leaves the script unchanged, so retry it with lowercase keywords.
        if let Err(problem) = parse_line(&mut script, &mut tokens) {
            let lowercased =
                normalize::lowercase_keywords(&line, |word| is_name(&script.declarations, word));
            let retry = Tokens::new(number, &lowercased)?;
            parse_line(&mut script, &mut { retry }).map_err(|_| problem)?;
        }
    }
    job_lines::check_jobs(&script)?;
    compiler::convert(&mut script)?;
    script.holds_time |= script.implies_held_time();
    Ok(script)
}

/// Parses a single command, such as one typed into the sandbox.
pub fn parse_command(declarations: &Declarations, text: &str) -> Parsed<Command> {
    let try_parse = |line: &str| {
        let mut tokens = Tokens::new(1, line)?;
        if tokens.peek().is_some_and(is_declaration) && !is_client(declarations, &tokens) {
            parse_declaration(declarations, &mut tokens)?;
            return Err(tokens.error(MISPLACED_DECLARATION));
        }
        let command = parse_command_tokens(declarations, &mut tokens)?;
        tokens.finish()?;
        Ok(command)
    };
    let line = normalize::normalize_punctuation(text);
    try_parse(&line).or_else(|problem| {
        try_parse(&normalize::lowercase_keywords(&line, |word| is_name(declarations, word)))
            .map_err(|_| problem)
    })
}

fn is_declaration(word: &str) -> bool {
    word == "clients" || ObjectKind::from_word(word).is_some()
}

/// Whether a line that starts with `word` is something other than a client's request.
fn is_keyword(word: &str) -> bool {
    is_declaration(word)
        || COMMANDS.contains(&word)
        || STATEMENTS.contains(&word)
        || ["note", "wake", "decline"].contains(&word)
}

/// Adds one line to the script. On error, the script is unchanged.
fn parse_line(script: &mut Script, tokens: &mut Tokens<'_>) -> Parsed<()> {
    if tokens.is_empty() {
        return Ok(());
    }
    let only = parse_variant_filter(script, tokens)?;
    if tokens.take("->") {
        return parse_reply(script, only, tokens);
    }
    match tokens.peek() {
        Some("title") => return parse_title(script, tokens),
        Some("variant") => return parse_variant(script, tokens),
        Some(word) if is_declaration(word) && !is_request(&script.declarations, tokens) => {
            let updated = parse_declaration(&script.declarations, tokens)?;
            if !script.steps.is_empty() {
                return Err(tokens.error("declare it above the first step"));
            }
            script.declarations = updated;
            return Ok(());
        }
        Some("time") if !is_client(&script.declarations, tokens) => {
            return parse_time(script, &only, tokens);
        }
        Some("rule") if !is_request(&script.declarations, tokens) => {
            return parse_rule(script, &only, tokens);
        }
        Some("values") if !is_request(&script.declarations, tokens) => {
            return parse_value_names(script, &only, tokens);
        }
        Some(word @ ("job" | "faults")) if !is_request(&script.declarations, tokens) => {
            return match word {
                _ if !script.steps.is_empty() => {
                    Err(tokens.error("declare it above the first step"))
                }
                "job" => job_lines::parse_heading(script, only, tokens),
                _ if !only.0.is_empty() => Err(tokens.error("declare it for all variants")),
                _ => models::parse_faults(script, tokens),
            };
        }
        _ if only.0.is_empty() && job_lines::is_job_line(script, tokens) => {
            return job_lines::parse_job_line(script, tokens);
        }
        Some("machine") => return parse_colocation(script, only, tokens),
        Some("step") => return parse_step(script, only, tokens),
        Some("predict") => return parse_predict(script, only, tokens),
        _ => {}
    }
    let command = parse_command_tokens(&script.declarations, tokens)?;
    tokens.finish()?;
    if let Command::Job(client, _) = &command {
        models::check_client(script, &only, client).map_err(|problem| tokens.error(problem))?;
    }
    let line = Line { number: tokens.number, only, command, replies: Vec::new() };
    match script.steps.last_mut() {
        Some(step) => step.lines.push(line),
        None => script.setup.push(line),
    }
    Ok(())
}

fn parse_variant_filter(script: &Script, tokens: &mut Tokens<'_>) -> Parsed<VariantFilter> {
    let inner = tokens.peek().and_then(|word| word.strip_prefix('[')?.strip_suffix(']'));
    let Some(inner) = inner.map(str::to_owned) else { return Ok(VariantFilter::default()) };
    tokens.next("a variant")?;
    let ids: Vec<String> = inner.split('|').map(str::to_owned).collect();
    for id in &ids {
        if !script.variants.iter().any(|variant| variant.id == *id) {
            let known: Vec<_> = script.variants.iter().map(|variant| variant.id.as_str()).collect();
            let known = if known.is_empty() { "none yet".to_owned() } else { known.join(", ") };
            return Err(
                tokens.error(format!("[{id}] is not a variant of this script (known: {known})"))
            );
        }
    }
    Ok(VariantFilter(ids))
}

fn parse_title(script: &mut Script, tokens: &mut Tokens<'_>) -> Parsed<()> {
    tokens.next("title")?;
    let title = tokens.next("the title, in quotation marks: title \"Two at once\"")?;
    tokens.finish()?;
    script.title = title;
    Ok(())
}

fn parse_time(script: &mut Script, only: &VariantFilter, tokens: &mut Tokens<'_>) -> Parsed<()> {
    tokens.next("time")?;
    if !tokens.take("held") {
        return Err(tokens.error("write: time held. For real time, remove this line"));
    }
    tokens.finish()?;
    if !script.steps.is_empty() || !only.0.is_empty() {
        return Err(tokens.error("declare it above the first step, for all variants"));
    }
    script.holds_time = true;
    Ok(())
}

/// Whether the line is the request of a client that has a keyword's name.
fn is_request(declarations: &Declarations, tokens: &Tokens<'_>) -> bool {
    is_client(declarations, tokens)
        && parse_command_tokens(declarations, &mut tokens.clone()).is_ok()
}

fn parse_value_names(
    script: &mut Script,
    only: &VariantFilter,
    tokens: &mut Tokens<'_>,
) -> Parsed<()> {
    tokens.next("values")?;
    let named = parse_values(&script.declarations, tokens)?;
    if !script.steps.is_empty() || !only.0.is_empty() {
        return Err(tokens.error("declare it above the first step, for all variants"));
    }
    script.declarations.values.push(named);
    Ok(())
}

/// A rule can stand anywhere, and applies to the whole run.
fn parse_rule(script: &mut Script, only: &VariantFilter, tokens: &mut Tokens<'_>) -> Parsed<()> {
    tokens.next("rule")?;
    let rule = super::rule::parse(&script.declarations, tokens)?;
    let problem = if !only.0.is_empty() {
        "a rule applies to all variants: remove the prefix".to_owned()
    } else if script
        .variant_ids()
        .flat_map(|it| script.stated_rules(it))
        .any(|it| it.title == rule.title)
    {
        format!("rule {:?} already exists: choose another title", rule.title)
    } else if script.variant_ids().any(|it| script.stated_rules(it).count() == RULES_MAX) {
        format!("a script can have at most {RULES_MAX} rules: remove one")
    } else {
        script.rules.push(rule);
        return Ok(());
    };
    Err(tokens.error(problem))
}

fn parse_variant(script: &mut Script, tokens: &mut Tokens<'_>) -> Parsed<()> {
    tokens.next("variant")?;
    let id = tokens.next("the variant's ID: variant strict \"The paper's fence\"")?;
    let title = tokens.next("the variant's title, in quotation marks")?;
    tokens.finish()?;
    if script.variants.iter().any(|variant| variant.id == id) {
        return Err(tokens.error(format!("variant {id} already exists: choose another ID")));
    }
    script.variants.push(Variant { id, title });
    Ok(())
}

/// Returns `declarations` with the line's names added.
fn parse_declaration(declarations: &Declarations, tokens: &mut Tokens<'_>) -> Parsed<Declarations> {
    let kind = ObjectKind::from_word(&tokens.next("what to declare")?.to_ascii_lowercase());
    if tokens.is_empty() {
        let example = example_declaration(declarations, kind, tokens);
        return Err(tokens.error(format!("add a name: {example}")));
    }
    let mut updated = declarations.clone();
    while !tokens.is_empty() {
        let name = tokens.next("a name")?;
        if is_name(&updated, &name) {
            let existing = describe(find_object(&updated, &name).and_then(NodeId::object_kind));
            let problem = format!("{name} is already declared as {existing}: choose another name");
            return Err(tokens.error(problem));
        }
        match kind {
            None => updated.clients.push(label(tokens, name)?),
            Some(kind) => updated.objects.push(NodeId::Object(kind, object_name(tokens, &name)?)),
        }
    }
    Ok(updated)
}

fn parse_colocation(
    script: &mut Script,
    only: VariantFilter,
    tokens: &mut Tokens<'_>,
) -> Parsed<()> {
    tokens.next("machine")?;
    if !script.steps.is_empty() {
        return Err(tokens.error("declare it above the first step"));
    }
    let mut objects = vec![object(&script.declarations, tokens)?];
    while tokens.peek().is_some() {
        objects.push(object(&script.declarations, tokens)?);
    }
    script.colocations.push(Colocation { only, objects });
    Ok(())
}

fn parse_step(script: &mut Script, only: VariantFilter, tokens: &mut Tokens<'_>) -> Parsed<()> {
    tokens.next("step")?;
    let id = tokens.next("the step's ID: step stale \"A wakes and writes\"")?;
    let title = tokens.next("the step's title, in quotation marks")?;
    tokens.finish()?;
    if script.steps.iter().any(|step| step.id == id) {
        return Err(tokens.error(format!("step {id} already exists: choose another ID")));
    }
    let number = tokens.number;
    script.steps.push(Step { number, id, title, only, predicts: Vec::new(), lines: Vec::new() });
    Ok(())
}

fn parse_predict(script: &mut Script, only: VariantFilter, tokens: &mut Tokens<'_>) -> Parsed<()> {
    tokens.next("predict")?;
    let id = tokens.next("the question's ID")?;
    let by = if tokens.take("by") {
        Some(parse_field_path(&script.declarations, tokens)?)
    } else {
        None
    };
    tokens.finish()?;
    let Some(step) = script.steps.last_mut() else {
        return Err(tokens.error("move this line into a step"));
    };
    if !step.lines.is_empty() {
        return Err(tokens.error("`predict` must come first: move it directly below `step`"));
    }
    step.predicts.push(Predict { only, id, by });
    Ok(())
}

fn parse_reply(script: &mut Script, only: VariantFilter, tokens: &mut Tokens<'_>) -> Parsed<()> {
    let lines = script.steps.last_mut().map_or(&mut script.setup, |step| &mut step.lines);
    let expects_reply = |line: &&mut Line| {
        matches!(
            line.command,
            Command::Client { start: false, .. }
                | Command::Finish(_)
                | Command::Job(_, JobCommand::Next | JobCommand::Continue(_))
        )
    };
    let Some(line) = lines.last_mut().filter(expects_reply) else {
        return Err(tokens.error("put it below a command that gets a reply: A acquire …, finish A"));
    };
    let outcome = tokens.next("the outcome: -> applied")?;
    let fields = tokens.pairs("presented=1")?.into_iter();
    let fields = fields.map(|(name, text)| {
        let expected = match name.as_str() {
            "value" => expected_in_reply(&script.declarations, tokens, &line.command, &text),
            _ => field_expected(&script.declarations, tokens, &text),
        };
        Ok((name, expected?))
    });
    let fields = fields.collect::<Parsed<_>>()?;
    line.replies.push(ReplyExpected { number: tokens.number, only, outcome, fields });
    Ok(())
}

/// The other lines that are no commands.
const STATEMENTS: [&str; 10] =
    ["title", "time", "rule", "variant", "machine", "values", "job", "faults", "step", "predict"];

const COMMANDS: [&str; 21] = [
    "start",
    "finish",
    "pause",
    "resume",
    "drop",
    "delay",
    "duplicate",
    "hold",
    "deliver",
    "delivery",
    "rules",
    "crash",
    "restart",
    "clock",
    "unreachable",
    "slow",
    "heal",
    "alarm",
    "evict",
    "wait",
    "expect",
];

fn parse_command_tokens(declarations: &Declarations, tokens: &mut Tokens<'_>) -> Parsed<Command> {
    let first = tokens.next("a command")?;
    Ok(match first.as_str() {
        "start" => {
            let client = client(declarations, tokens)?;
            let action = parse_client_command(declarations, &client, tokens)?;
            // A check is local, so it has no reply to wait for.
            let start = !matches!(action, ClientCommand::Check { .. });
            Command::Client { client, action, start }
        }
        "finish" => Command::Finish(client(declarations, tokens)?),
        "pause" => Command::Pause(client(declarations, tokens)?),
        // `wake` is an alias for `resume`.
        "resume" | "wake" => Command::Resume(client(declarations, tokens)?),
        "drop" | "delay" | "duplicate" if matches!(tokens.peek(), Some("request" | "reply")) => {
            network::parse_fault(declarations, &first, tokens)?
        }
        "delay" | "decline" if tokens.take_all(&["payment", "from"]) => {
            let settlement =
                if first == "delay" { Settlement::Succeeds } else { Settlement::Fails };
            Command::Job(client(declarations, tokens)?, JobCommand::SlowPayment(settlement))
        }
        "reorder" | "stall" if tokens.take_all(&["statement", "from"]) => {
            let client = client(declarations, tokens)?;
            let name = if first == "stall" { "after" } else { "by" };
            let n_rows = optional_number(tokens, name)?.unwrap_or(1).try_into().unwrap_or(u8::MAX);
            let change = if first == "stall" { PlanChange::Stall } else { PlanChange::Reorder };
            Command::Job(client, JobCommand::Plan(change(n_rows)))
        }
        "hold" if tokens.peek_second() == Some("from") => {
            network::parse_fault(declarations, &first, tokens)?
        }
        "deliver" if tokens.take_all(&["request", "from"]) => {
            Command::DeliverRequest(client(declarations, tokens)?, parse_nth(tokens)?)
        }
        "drop" if tokens.take_all(&["held", "request", "from"]) => {
            Command::DropHeldRequest(client(declarations, tokens)?, parse_nth(tokens)?)
        }
        "evict" if find_client(declarations, &first).is_none() => {
            let name = tokens.next("a cache: evict redis user:1")?;
            let cache = declared(declarations, &[ObjectKind::Cache], &name, tokens)?;
            let key = tokens.next("a key")?;
            Command::Evict(cache, label(tokens, key)?)
        }
        "drop" | "duplicate" if tokens.take("waiting") => {
            parse_object(declarations, &format!("{first} waiting"), tokens)?
        }
        "crash" if is_client(declarations, tokens) && tokens.peek_second().is_none() => {
            Command::Job(client(declarations, tokens)?, JobCommand::Crash)
        }
        "crash" if is_client(declarations, tokens) && tokens.peek_second() == Some("after") => {
            let client = client(declarations, tokens)?;
            if !tokens.take_all(&["after", "next"]) {
                return Err(tokens.error(format!("write: crash {client} after next")));
            }
            Command::Job(client, JobCommand::CrashAfterNext)
        }
        "clock" if is_client(declarations, tokens) => {
            Command::SetClock(client(declarations, tokens)?, parse_offset(tokens)?)
        }
        "rules" | "crash" | "restart" | "clock" | "unreachable" | "slow" | "heal" | "alarm"
        | "hold" | "drop" | "delay" | "duplicate" | "deliver" => {
            parse_object(declarations, &first, tokens)?
        }
        "delivery" if tokens.take("manual") => Command::Delivery(DeliveryMode::Manual),
        "delivery" if tokens.take("auto") => Command::Delivery(DeliveryMode::Auto),
        "delivery" => return Err(tokens.error("write: delivery manual, or delivery auto")),
        "wait" if tokens.take("until") => parse_wait_until(declarations, tokens)?,
        "wait" => Command::Wait(duration(tokens, "a duration: wait 500ms")?),
        "expect" => Command::Expect(parse_expectation(declarations, tokens)?),
        "note" => Command::Note(tokens.next("the text, in quotation marks")?),
        name if find_client(declarations, name).is_some() => {
            let client = label(tokens, first.clone())?;
            if let Some(command) = models::parse_job_command(tokens)? {
                return Ok(Command::Job(client, command));
            }
            if tokens.take("watchdog") {
                return parse_watchdog(declarations, client, tokens);
            }
            let action = parse_client_command(declarations, &client, tokens)?;
            Command::Client { client, action, start: false }
        }
        "time" | "rule" | "values" | "job" | "faults" => {
            return Err(tokens.error(MISPLACED_DECLARATION));
        }
        other => return Err(unknown_command(declarations, other, tokens)),
    })
}

fn unknown_command(declarations: &Declarations, word: &str, tokens: &Tokens<'_>) -> ScriptError {
    if !is_keyword(&word.to_ascii_lowercase())
        && find_ignoring_case(&with_later_declarations(declarations, tokens), word).is_some()
    {
        return unresolved(declarations, CLIENT, word, tokens);
    }
    let mut known = COMMANDS.to_vec();
    if tokens.place != Place::CommandLine {
        known.extend_from_slice(&ObjectKind::ALL.map(ObjectKind::as_str));
        known.extend_from_slice(&["clients", "values", "job", "step"]);
    }
    known.extend(declarations.clients.iter().map(Label::as_str));
    let advice = match closest_match(word, &known) {
        Some(similar) => format!("did you mean {similar}?"),
        None => format!("use a client's name, {} or note", COMMANDS.join(", ")),
    };
    tokens.error(format!("there is no command {word:?}: {advice}"))
}

fn parse_object(
    declarations: &Declarations,
    verb: &str,
    tokens: &mut Tokens<'_>,
) -> Parsed<Command> {
    let name = tokens.next("an object")?;
    let Some(object) = find_object(declarations, &name).cloned() else {
        // `clock` also takes a client.
        let means_client = verb == "clock"
            && matches!(
                find_ignoring_case(&with_later_declarations(declarations, tokens), &name),
                Some((_, None))
            );
        let kinds =
            if means_client { CLIENT } else { &accepting_kinds(declarations, verb, tokens) };
        return Err(unresolved(declarations, kinds, &name, tokens));
    };
    let action = parse_object_command(declarations, verb, &object, tokens)?;
    Ok(Command::Object(object, action))
}

fn parse_wait_until(declarations: &Declarations, tokens: &mut Tokens<'_>) -> Parsed<Command> {
    if tokens.peek().is_some_and(|word| word.contains('=')) {
        let (object, field, value) =
            parse_field(declarations, tokens, "wait until t1.phase=done_commit")?;
        return Ok(Command::WaitField { object, field, value });
    }
    let name = tokens.next("a lease")?;
    let lease = declared(declarations, &[ObjectKind::Lease, ObjectKind::Server], &name, tokens)?;
    if !tokens.take("expires") {
        return Err(tokens.error("write: wait until orders expires"));
    }
    Ok(Command::WaitExpiry(lease))
}

fn parse_expectation(declarations: &Declarations, tokens: &mut Tokens<'_>) -> Parsed<Expectation> {
    if tokens.take_all(&["all", "invariants", "hold"]) {
        return Ok(Expectation::AllHold);
    }
    for (word, make) in [
        ("broken", Expectation::Broken as fn(Invariant) -> Expectation),
        ("holds", Expectation::Holds),
    ] {
        if tokens.take(word) {
            let known: Vec<_> = Invariant::ALL.iter().copied().map(Invariant::keyword).collect();
            let found = tokens.next("an invariant")?.parse();
            let problem = || tokens.error(format!("use one of: {}", known.join(", ")));
            return Ok(make(found.map_err(|_| problem())?));
        }
    }
    let example = "expect ledger.balance=110, expect broken no_lost_update, \
         expect holds one_holder, or expect all invariants hold";
    let (object, field, value) = parse_field(declarations, tokens, example)?;
    Ok(Expectation::Field { object, field, value })
}

fn parse_field(
    declarations: &Declarations,
    tokens: &mut Tokens<'_>,
    example: &str,
) -> Parsed<(NodeId, String, FieldExpected)> {
    let word = tokens.next(&format!("what: {example}"))?;
    let field = word.split_once('=').and_then(|(left, want)| Some((left.split_once('.')?, want)));
    let Some(((name, field), want)) = field else {
        return Err(tokens.error(format!("write: {example}")));
    };
    let object = declared_object(declarations, name, tokens)?;
    let value = match object.object_kind() {
        Some(ObjectKind::Resource | ObjectKind::Shard) => {
            expected_of_key(declarations, tokens, field, want)?
        }
        _ => field_expected(declarations, tokens, want)?,
    };
    Ok((object, field.to_owned(), value))
}

fn parse_field_path(
    declarations: &Declarations,
    tokens: &mut Tokens<'_>,
) -> Parsed<(NodeId, String)> {
    let example = "predict told by bob.balance";
    let word = tokens.next(&format!("the field that holds the answer: {example}"))?;
    let path = word.split_once('.');
    let Some((name, field)) = path else { return Err(tokens.error(format!("write: {example}"))) };
    Ok((declared_object(declarations, name, tokens)?, field.to_owned()))
}

fn field_expected(
    declarations: &Declarations,
    tokens: &Tokens<'_>,
    text: &str,
) -> Parsed<FieldExpected> {
    let text = text.strip_prefix('$').unwrap_or(text);
    let looks_like_number = text.starts_with(|c: char| c.is_ascii_digit() || c == '-');
    if looks_like_number || text.contains('.') {
        return value(declarations, tokens, text).map(FieldExpected::Number);
    }
    Ok(FieldExpected::Word(text.to_owned()))
}

fn assignment(
    declarations: &Declarations,
    tokens: &mut Tokens<'_>,
    example: &str,
) -> Parsed<(Label, Value)> {
    let word = tokens.next(&format!("key and value: {example}"))?;
    let Some((key, text)) = word.split_once('=') else {
        return Err(tokens.error(format!("write key and value as in: {example}")));
    };
    if key.ends_with(['+', '-']) {
        return Err(
            tokens.error("a write only sets a value: read it first, or use apply on a shard")
        );
    }
    Ok((label(tokens, key.to_owned())?, value_of_key(declarations, tokens, key, text)?))
}

fn value(declarations: &Declarations, tokens: &Tokens<'_>, text: &str) -> Parsed<Value> {
    if let Some(variables) = &tokens.variables {
        return job_lines::values::job_value(declarations, variables, tokens, text);
    }
    let value = Value::parse(text).map_err(|problem| tokens.error(problem))?;
    for client in value.clients() {
        declared_client(declarations, client.as_str(), tokens)?;
    }
    Ok(value)
}

fn duration(tokens: &mut Tokens<'_>, what: &str) -> Parsed<u64> {
    let text = tokens.next(what)?;
    parse_duration(&text).map_err(|problem| tokens.error(problem))
}

fn optional_label(tokens: &mut Tokens<'_>, name: &str) -> Parsed<Option<Label>> {
    let text = tokens.named(name);
    text.map(|text| label(tokens, text)).transpose()
}

fn optional_number(tokens: &mut Tokens<'_>, name: &str) -> Parsed<Option<u64>> {
    let Some(text) = tokens.named(name) else { return Ok(None) };
    let number = text.parse().ok().filter(|n| *n <= protocol::ids::MAX_SAFE_INTEGER);
    let problem = || tokens.error(format!("{name}={text}: use a whole number, 0 or greater"));
    number.map(Some).ok_or_else(problem)
}

fn label(tokens: &Tokens<'_>, text: String) -> Parsed<Label> {
    text.try_into().map_err(|error: protocol::ids::BadName| tokens.error(error.to_string()))
}

fn object_name(tokens: &Tokens<'_>, text: &str) -> Parsed<Name> {
    text.try_into().map_err(|error: protocol::ids::BadName| tokens.error(error.to_string()))
}
