//! From text to script, line by line.
//!
//! Invariant: every name that a script uses has been declared above, so that a slip of the
//! pen is an error with a line number and not a new object.

mod client_commands;
mod object_commands;

use protocol::ids::{Label, Name, NodeId, ObjectKind};
use protocol::invariant::Invariant;
use protocol::trace::DeliveryMode;

use super::decode;
use super::tokens::Words;
use super::{
    Cast, Command, Expectation, FieldExpected, Line, Machine, MessageFault, Only, Predict,
    ReplyExpected, Script, ScriptError, Step, Value, Variant, parse_duration,
};
use client_commands::parse_act;
use object_commands::{parse_object_act, parse_offset};

type Parsed<T> = Result<T, ScriptError>;

/// Reads a script. The first error is reported with its line.
pub fn parse(text: &str) -> Parsed<Script> {
    let mut script = Script::default();
    for (index, line) in decode::lines(text).enumerate() {
        let line = decode::plain(line);
        // A line that is refused has left no trace.
        if let Err(problem) = parse_line(&mut script, &mut Words::new(index + 1, &line)?) {
            let lowered = decode::lowered(&line, |word| is_name(&script.cast, word));
            let again = Words::new(index + 1, &lowered)?;
            parse_line(&mut script, &mut { again }).map_err(|_| problem)?;
        }
    }
    Ok(script)
}

/// Reads one command, as a sandbox needs it.
pub fn parse_command(cast: &Cast, text: &str) -> Parsed<Command> {
    let read = |line: &str| {
        let mut words = Words::new(1, line)?;
        let command = parse_in(cast, &mut words)?;
        words.finish()?;
        Ok(command)
    };
    let line = decode::plain(text);
    read(&line).or_else(|problem| {
        read(&decode::lowered(&line, |word| is_name(cast, word))).map_err(|_| problem)
    })
}

fn is_name(cast: &Cast, word: &str) -> bool {
    find_object(cast, word).is_some() || cast.clients.iter().any(|one| one.as_str() == word)
}

/// Adds what a line says, or nothing of it.
fn parse_line(script: &mut Script, words: &mut Words<'_>) -> Parsed<()> {
    if words.is_empty() {
        return Ok(());
    }
    let only = parse_only(script, words)?;
    if words.take("->") {
        return parse_reply(script, only, words);
    }
    match words.peek() {
        Some("title") => return parse_title(script, words),
        Some("variant") => return parse_variant(script, words),
        Some(word) if word == "clients" || word.parse::<ObjectKind>().is_ok() => {
            if !script.steps.is_empty() {
                return Err(words.error("declare it above the first step"));
            }
            return parse_declaration(&mut script.cast, words);
        }
        Some("machine") => return parse_machine(script, only, words),
        Some("step") => return parse_step(script, only, words),
        Some("predict") => return parse_predict(script, only, words),
        _ => {}
    }
    let command = parse_in(&script.cast, words)?;
    words.finish()?;
    let line = Line { number: words.number, only, command, replies: Vec::new() };
    match script.steps.last_mut() {
        Some(step) => step.lines.push(line),
        None => script.setup.push(line),
    }
    Ok(())
}

fn parse_only(script: &Script, words: &mut Words<'_>) -> Parsed<Only> {
    let inner = words.peek().and_then(|word| word.strip_prefix('[')?.strip_suffix(']'));
    let Some(inner) = inner.map(str::to_owned) else { return Ok(Only::default()) };
    words.next("a variant")?;
    let ids: Vec<String> = inner.split('|').map(str::to_owned).collect();
    for id in &ids {
        if !script.variants.iter().any(|variant| variant.id == *id) {
            let known: Vec<_> = script.variants.iter().map(|one| one.id.as_str()).collect();
            let known = if known.is_empty() { "none yet".to_owned() } else { known.join(", ") };
            return Err(
                words.error(format!("[{id}] is not a variant of this script (known: {known})"))
            );
        }
    }
    Ok(Only(ids))
}

fn parse_title(script: &mut Script, words: &mut Words<'_>) -> Parsed<()> {
    words.next("title")?;
    let title = words.next("the title, in quotation marks: title \"Two at once\"")?;
    words.finish()?;
    script.title = title;
    Ok(())
}

fn parse_variant(script: &mut Script, words: &mut Words<'_>) -> Parsed<()> {
    words.next("variant")?;
    let id = words.next("the variant's ID: variant strict \"The paper's fence\"")?;
    let title = words.next("the variant's title, in quotation marks")?;
    words.finish()?;
    if script.variants.iter().any(|variant| variant.id == id) {
        return Err(words.error(format!("variant {id} already exists: choose another ID")));
    }
    script.variants.push(Variant { id, title });
    Ok(())
}

fn parse_declaration(cast: &mut Cast, words: &mut Words<'_>) -> Parsed<()> {
    let what = words.next("what to declare")?;
    let mut declared = cast.clone();
    let mut n_declared = 0;
    while let Some(name) = words.peek().map(str::to_owned) {
        words.next("a name")?;
        n_declared += 1;
        if is_name(&declared, &name) {
            return Err(words.error(format!("{name} is already declared: choose another name")));
        }
        match ObjectKind::from_word(&what) {
            None => declared.clients.push(label(words, name)?),
            Some(kind) => declared.objects.push(NodeId::Object(kind, object_name(words, &name)?)),
        }
    }
    if n_declared == 0 {
        return Err(words.error(format!("add a name: {what} A")));
    }
    *cast = declared;
    Ok(())
}

fn parse_machine(script: &mut Script, only: Only, words: &mut Words<'_>) -> Parsed<()> {
    words.next("machine")?;
    if !script.steps.is_empty() {
        return Err(words.error("declare it above the first step"));
    }
    let mut objects = vec![object(&script.cast, words)?];
    while words.peek().is_some() {
        objects.push(object(&script.cast, words)?);
    }
    script.machines.push(Machine { only, objects });
    Ok(())
}

fn parse_step(script: &mut Script, only: Only, words: &mut Words<'_>) -> Parsed<()> {
    words.next("step")?;
    let id = words.next("the step's ID: step stale \"A wakes and writes\"")?;
    let title = words.next("the step's title, in quotation marks")?;
    words.finish()?;
    if script.steps.iter().any(|step| step.id == id) {
        return Err(words.error(format!("step {id} already exists: choose another ID")));
    }
    let number = words.number;
    script.steps.push(Step { number, id, title, only, predicts: Vec::new(), lines: Vec::new() });
    Ok(())
}

fn parse_predict(script: &mut Script, only: Only, words: &mut Words<'_>) -> Parsed<()> {
    words.next("predict")?;
    let id = words.next("the question's ID")?;
    let by = if words.take("by") { Some(parse_place(&script.cast, words)?) } else { None };
    words.finish()?;
    let Some(step) = script.steps.last_mut() else {
        return Err(words.error("move this line into a step"));
    };
    if !step.lines.is_empty() {
        return Err(words.error("`predict` must come first: move it directly below `step`"));
    }
    step.predicts.push(Predict { only, id, by });
    Ok(())
}

fn parse_reply(script: &mut Script, only: Only, words: &mut Words<'_>) -> Parsed<()> {
    let lines = script.steps.last_mut().map_or(&mut script.setup, |step| &mut step.lines);
    let answered = |line: &&mut Line| {
        matches!(line.command, Command::Act { start: false, .. } | Command::Finish(_))
    };
    let Some(line) = lines.last_mut().filter(answered) else {
        return Err(words.error("put it below a command that gets a reply: A acquire …, finish A"));
    };
    let outcome = words.next("the outcome: -> applied")?;
    let fields = words.pairs("presented=1")?.into_iter();
    let fields =
        fields.map(|(name, value)| Ok((name, field_expected(&script.cast, words, &value)?)));
    let fields = fields.collect::<Parsed<_>>()?;
    line.replies.push(ReplyExpected { number: words.number, only, outcome, fields });
    Ok(())
}

const COMMANDS: [&str; 20] = [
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
    "wait",
    "expect",
];

fn parse_in(cast: &Cast, words: &mut Words<'_>) -> Parsed<Command> {
    let first = words.next("a command")?;
    Ok(match first.as_str() {
        "start" => {
            let client = client(cast, words)?;
            Command::Act { client, act: parse_act(cast, words)?, start: true }
        }
        "finish" => Command::Finish(client(cast, words)?),
        "pause" => Command::Pause(client(cast, words)?),
        // What the button in the picture says.
        "resume" | "wake" => Command::Resume(client(cast, words)?),
        "drop" | "delay" | "duplicate" if matches!(words.peek(), Some("request" | "reply")) => {
            parse_message(cast, &first, words)?
        }
        "drop" | "duplicate" if words.take("waiting") => {
            parse_object(cast, &format!("{first} waiting"), words)?
        }
        "clock" if is_client(cast, words) => {
            Command::SetClock(client(cast, words)?, parse_offset(words)?)
        }
        "rules" | "crash" | "restart" | "clock" | "unreachable" | "slow" | "heal" | "alarm"
        | "hold" | "drop" | "delay" | "duplicate" | "deliver" => parse_object(cast, &first, words)?,
        "delivery" if words.take("manual") => Command::Delivery(DeliveryMode::Manual),
        "delivery" if words.take("auto") => Command::Delivery(DeliveryMode::Auto),
        "delivery" => return Err(words.error("write: delivery manual, or delivery auto")),
        "wait" if words.take("until") => parse_wait_until(cast, words)?,
        "wait" => Command::Wait(duration(words, "a duration: wait 500ms")?),
        "expect" => Command::Expect(parse_expectation(cast, words)?),
        "note" => Command::Note(words.next("the text, in quotation marks")?),
        name if cast.clients.iter().any(|client| client.as_str() == name) => {
            let client = label(words, first.clone())?;
            Command::Act { client, act: parse_act(cast, words)?, start: false }
        }
        other => {
            let kinds = ObjectKind::ALL.map(ObjectKind::as_str);
            let names = cast.clients.iter().map(Label::as_str);
            let known = COMMANDS.into_iter().chain(kinds).chain(["clients", "step"]).chain(names);
            let advice = match meant(other, known) {
                Some(word) => format!("did you mean {word}?"),
                None => format!("use a client's name, {} or note", COMMANDS.join(", ")),
            };
            return Err(words.error(format!("there is no command {other:?}: {advice}")));
        }
    })
}

fn parse_object(cast: &Cast, verb: &str, words: &mut Words<'_>) -> Parsed<Command> {
    let object = object(cast, words)?;
    let act = parse_object_act(cast, verb, &object, words)?;
    Ok(Command::Object(object, act))
}

fn parse_wait_until(cast: &Cast, words: &mut Words<'_>) -> Parsed<Command> {
    if words.peek().is_some_and(|word| word.contains('=')) {
        let (object, field, value) = parse_field(cast, words, "wait until t1.phase=done_commit")?;
        return Ok(Command::WaitField { object, field, value });
    }
    let is_next = |name: &Name| words.peek() == Some(name.as_str());
    let names_server = cast.of_kind(ObjectKind::Server).any(is_next);
    let kind = if names_server { ObjectKind::Server } else { ObjectKind::Lease };
    let lease = object_of(cast, kind, words)?;
    if !words.take("expires") {
        return Err(words.error("write: wait until orders expires"));
    }
    Ok(Command::WaitExpiry(lease))
}

fn parse_message(cast: &Cast, verb: &str, words: &mut Words<'_>) -> Parsed<Command> {
    let problem = "write: drop request from A, drop reply to A, delay request from A 800ms, \
         delay reply to A 800ms, duplicate request from A";
    let is_request = words.take_all(&["request", "from"]);
    if !is_request && !words.take_all(&["reply", "to"]) {
        return Err(words.error(problem));
    }
    let client = client(cast, words)?;
    let fault = match (verb, is_request) {
        ("drop", true) => MessageFault::DropRequest,
        ("drop", false) => MessageFault::DropReply,
        ("delay", true) => MessageFault::DelayRequest(duration(words, "a duration: 800ms")?),
        ("delay", false) => MessageFault::DelayReply(duration(words, "a duration: 800ms")?),
        ("duplicate", true) => MessageFault::DuplicateRequest,
        _ => return Err(words.error(problem)),
    };
    Ok(Command::Message(client, fault))
}

fn parse_expectation(cast: &Cast, words: &mut Words<'_>) -> Parsed<Expectation> {
    if words.take_all(&["all", "invariants", "hold"]) {
        return Ok(Expectation::AllHold);
    }
    for (word, make) in [
        ("broken", Expectation::Broken as fn(Invariant) -> Expectation),
        ("holds", Expectation::Holds),
    ] {
        if words.take(word) {
            let known: Vec<_> = Invariant::ALL.iter().copied().map(Invariant::word).collect();
            let found = words.next("an invariant")?.parse();
            let problem = || words.error(format!("use one of: {}", known.join(", ")));
            return Ok(make(found.map_err(|_| problem())?));
        }
    }
    let example = "expect ledger.balance=110, expect broken no_lost_update, \
         expect holds one_holder, or expect all invariants hold";
    let (object, field, value) = parse_field(cast, words, example)?;
    Ok(Expectation::Field { object, field, value })
}

fn parse_field(
    cast: &Cast,
    words: &mut Words<'_>,
    example: &str,
) -> Parsed<(NodeId, String, FieldExpected)> {
    let word = words.next(&format!("what: {example}"))?;
    let field = word.split_once('=').and_then(|(left, want)| Some((left.split_once('.')?, want)));
    let Some(((name, field), want)) = field else {
        return Err(words.error(format!("write: {example}")));
    };
    let object = find_object(cast, name)
        .cloned()
        .ok_or_else(|| words.error(format!("{name} is not declared above")))?;
    let value = field_expected(cast, words, want)?;
    Ok((object, field.to_owned(), value))
}

fn parse_place(cast: &Cast, words: &mut Words<'_>) -> Parsed<(NodeId, String)> {
    let example = "predict told by bob.balance";
    let word = words.next(&format!("the field that holds the answer: {example}"))?;
    let place = word.split_once('.');
    let Some((name, field)) = place else { return Err(words.error(format!("write: {example}"))) };
    let object = find_object(cast, name).cloned();
    let object = object.ok_or_else(|| words.error(format!("{name} is not declared above")))?;
    Ok((object, field.to_owned()))
}

fn field_expected(cast: &Cast, words: &Words<'_>, text: &str) -> Parsed<FieldExpected> {
    let looks_like_number = text.starts_with(|c: char| c.is_ascii_digit() || c == '-');
    if looks_like_number || text.contains('.') {
        return value(cast, words, text).map(FieldExpected::Number);
    }
    Ok(FieldExpected::Word(text.to_owned()))
}

fn assignment(cast: &Cast, words: &mut Words<'_>, example: &str) -> Parsed<(Label, Value)> {
    let word = words.next(&format!("key and value: {example}"))?;
    let Some((key, text)) = word.split_once('=') else {
        return Err(words.error(format!("write key and value as in: {example}")));
    };
    Ok((label(words, key.to_owned())?, value(cast, words, text)?))
}

fn value(cast: &Cast, words: &Words<'_>, text: &str) -> Parsed<Value> {
    let value = Value::parse(text).map_err(|problem| words.error(problem))?;
    for client in value.clients() {
        declared_client(cast, client.as_str(), words)?;
    }
    Ok(value)
}

fn duration(words: &mut Words<'_>, what: &str) -> Parsed<u64> {
    let text = words.next(what)?;
    parse_duration(&text).map_err(|problem| words.error(problem))
}

fn optional_label(words: &mut Words<'_>, name: &str) -> Parsed<Option<Label>> {
    let text = words.named(name);
    text.map(|text| label(words, text)).transpose()
}

fn optional_number(words: &mut Words<'_>, name: &str) -> Parsed<Option<u64>> {
    let Some(text) = words.named(name) else { return Ok(None) };
    let number = text.parse().ok().filter(|n| *n <= protocol::ids::MAX_SAFE_INTEGER);
    let problem = || words.error(format!("{name}={text}: use a whole number, 0 or greater"));
    number.map(Some).ok_or_else(problem)
}

fn label(words: &Words<'_>, text: String) -> Parsed<Label> {
    text.try_into().map_err(|bad: protocol::ids::BadName| words.error(bad.to_string()))
}

fn object_name(words: &Words<'_>, text: &str) -> Parsed<Name> {
    text.try_into().map_err(|bad: protocol::ids::BadName| words.error(bad.to_string()))
}

fn client(cast: &Cast, words: &mut Words<'_>) -> Parsed<Label> {
    let name = words.next("a client")?;
    declared_client(cast, &name, words)
}

fn is_client(cast: &Cast, words: &Words<'_>) -> bool {
    words.peek().is_some_and(|name| cast.clients.iter().any(|client| client.as_str() == name))
}

fn declared_client(cast: &Cast, name: &str, words: &Words<'_>) -> Parsed<Label> {
    let found = cast.clients.iter().find(|client| client.as_str() == name);
    found.cloned().ok_or_else(|| {
        undeclared(words, name, "client", "clients", cast.clients.iter().map(Label::as_str))
    })
}

fn find_object<'a>(cast: &'a Cast, name: &str) -> Option<&'a NodeId> {
    cast.objects.iter().find(|node| node.name() == name)
}

fn object(cast: &Cast, words: &mut Words<'_>) -> Parsed<NodeId> {
    let name = words.next("an object")?;
    find_object(cast, &name).cloned().ok_or_else(|| {
        undeclared(words, &name, "object", "resource", cast.objects.iter().map(NodeId::name))
    })
}

fn object_of(cast: &Cast, kind: ObjectKind, words: &mut Words<'_>) -> Parsed<Name> {
    let name = words.next(&format!("a {}", kind.as_str()))?;
    declared(cast, kind, &name, words)
}

fn declared_lease(cast: &Cast, name: &str, words: &Words<'_>) -> Parsed<Name> {
    let found = cast.leases().find(|one| one.as_str() == name);
    found.cloned().map_or_else(|| declared(cast, ObjectKind::Lease, name, words), Ok)
}

fn declared(cast: &Cast, kind: ObjectKind, name: &str, words: &Words<'_>) -> Parsed<Name> {
    let found = cast.of_kind(kind).find(|one| one.as_str() == name);
    found.cloned().ok_or_else(|| {
        let names = cast.of_kind(kind).map(Name::as_str);
        undeclared(words, name, kind.as_str(), kind.as_str(), names)
    })
}

/// Nobody has this name: somebody has one like it, or it is still to be declared.
fn undeclared<'a>(
    words: &Words<'_>,
    name: &str,
    what: &str,
    declares: &str,
    known: impl Iterator<Item = &'a str>,
) -> ScriptError {
    let near = meant(name, known);
    let near = near.map_or(String::new(), |near| format!("use {near}, or "));
    words.error(format!(
        "{name} is not a declared {what}: {near}declare it above with `{declares} {name}`"
    ))
}

/// The known word that somebody most likely meant, if one is near enough.
fn meant<'a>(word: &str, known: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let near = known.map(|one| (strsim::osa_distance(word, one), one));
    // With more than a third of its letters wrong it is another word.
    let near = near.filter(|(n_wrong, one)| *n_wrong > 0 && n_wrong * 3 <= one.len());
    near.min_by_key(|(n_wrong, _)| *n_wrong).map(|(_, one)| one)
}
